package io.dkron.core.maintenance;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.InputLimits;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Why, for how long and by whom a node is cordoned or jobs are suspended.
 *
 * @param since for display only: a record is in force as long as it is stored, whatever the clock shows
 * @param until when the leader deletes the record; empty if somebody has to
 * @param by the caller's name or address; empty if the leader decided it
 */
public record MaintenanceWindow(String reason, Instant since, Optional<Instant> until, String by) {
    private static final int MAX_REASON = 200;

    public MaintenanceWindow {
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(since, "since");
        Objects.requireNonNull(until, "until");
        Objects.requireNonNull(by, "by");
    }

    /** Reads {@code reason} and {@code until} of a request, and adds what is wrong with them to the problems. */
    public static MaintenanceWindow requested(JsonFields in, String by, Instant now, Problems problems) {
        String reason = in.text("reason", "").strip();
        Optional<Instant> until = in.time("until");
        problems.unless(!reason.isEmpty(), "reason", "is required, so that others know why nothing starts")
                .unless(
                        reason.length() <= MAX_REASON && reason.chars().noneMatch(Character::isISOControl),
                        "reason",
                        "must be one line of at most " + MAX_REASON + " characters");
        until.ifPresent(end -> InputLimits.checkMaintenanceEnd("until", end, now, problems));
        return new MaintenanceWindow(reason, now, until, by);
    }

    /** Whether its end has come. */
    public boolean isOver(Instant now) {
        return until.filter(end -> !now.isBefore(end)).isPresent();
    }

    /** The reason and the end, for the audit log. */
    public String summary() {
        return reason + until.map(end -> ", until " + end).orElse("");
    }

    /** Its fields in the store and in the API, after those of its record. */
    Map<String, Object> after(Map<String, Object> first) {
        Map<String, Object> fields = new LinkedHashMap<>(first);
        fields.put("reason", reason);
        fields.put("since", since.toString());
        fields.put("until", until.<Object>map(Instant::toString).orElse(Json.NULL));
        fields.put("by", by);
        return fields;
    }

    static MaintenanceWindow of(Map<String, Object> fields) {
        return new MaintenanceWindow(
                Json.text(fields, "reason"),
                Instant.parse(Json.text(fields, "since")),
                Optional.ofNullable(fields.get("until"))
                        .filter(end -> end != Json.NULL)
                        .map(end -> Instant.parse(end.toString())),
                Json.text(fields, "by"));
    }
}
