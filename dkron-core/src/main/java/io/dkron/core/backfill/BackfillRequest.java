package io.dkron.core.backfill;

import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import io.dkron.core.text.UnknownNames;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a client asks a backfill to do.
 *
 * @param from a time, or a date whose first moment in the job's zone counts
 * @param to a time, or a date whose last moment counts; inclusive
 * @param parallel how many instants may be under way at once
 * @param chain whether the job's followers run too
 * @param params JSON values for the job's parameters, not checked yet
 */
public record BackfillRequest(
        String from, String to, int parallel, Only only, boolean chain, Map<String, Object> params) {
    private static final int MAX_PARALLEL = 100;
    private static final List<String> FIELDS = List.of("from", "to", "parallel", "only", "chain", "params");
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d{2}-\\d{2}");

    /** Which instants of its time it runs. */
    public enum Only {
        ALL,
        MISSED,
        /** Those that failed in the job's earlier backfills. */
        FAILED;

        /** The form in JSON. */
        public String text() {
            return this == ALL ? "" : name().toLowerCase(Locale.ROOT);
        }

        static Optional<Only> named(String text) {
            return Stream.of(values()).filter(each -> each.text().equals(text)).findFirst();
        }
    }

    public BackfillRequest {
        params = Collections.unmodifiableMap(new TreeMap<>(params));
    }

    /** Reads the body of a request, or {@link #json}, and reports all wrong fields. */
    public static Validated<BackfillRequest> parse(Map<String, Object> json) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(json, FIELDS, "", problems);
        problems.addAll(UnknownNames.problems(in.unknown(), FIELDS, "a backfill"));
        String from = bound(in, "from");
        String to = bound(in, "to");
        Optional<Only> only = Only.named(in.text("only", ""));
        problems.unless(only.isPresent(), "only", "must be missed or failed, or left out");
        int parallel = (int) in.integer("parallel", 1, MAX_PARALLEL, 1);
        boolean chain = in.bool("chain", false);
        Map<String, Object> params = in.object("params").orElse(Map.of());
        return problems.orValue(() -> new BackfillRequest(from, to, parallel, only.orElseThrow(), chain, params));
    }

    private static String bound(JsonFields in, String name) {
        String text = in.raw(name).orElse("") instanceof String given ? given.strip() : "";
        if (Rfc3339.parse(DATE.matcher(text).matches() ? text + "T00:00:00Z" : text)
                .isEmpty()) {
            in.wrong(name, "must be a date such as 2026-03-01, or a time such as 2026-03-01T06:00:00Z");
        }
        return text;
    }

    public Instant start(ZoneId zone) {
        return Rfc3339.parse(from)
                .orElseGet(() -> LocalDate.parse(from).atStartOfDay(zone).toInstant());
    }

    public Instant end(ZoneId zone) {
        return Rfc3339.parse(to)
                .orElseGet(() -> LocalDate.parse(to)
                        .plusDays(1)
                        .atStartOfDay(zone)
                        .toInstant()
                        .minusNanos(1));
    }

    /** For a backfill, which has the checked values instead. */
    public BackfillRequest withoutParams() {
        return new BackfillRequest(from, to, parallel, only, chain, Map.of());
    }

    public Map<String, Object> json() {
        return Map.of(
                "from", from, "to", to, "parallel", parallel, "only", only.text(), "chain", chain, "params", params);
    }

    @Override
    public String toString() {
        return "BackfillRequest[" + from + " to " + to + "]";
    }
}
