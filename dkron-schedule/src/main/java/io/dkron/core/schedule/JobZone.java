package io.dkron.core.schedule;

import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRulesProvider;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The time zone of a job: a zone of the IANA database, or that of the server.
 *
 * @param named empty for the zone of the leader
 */
public record JobZone(Optional<ZoneId> named) {
    /** The zone of the leader, written as an empty text or {@code Local}. */
    public static final JobZone SERVER = new JobZone(Optional.empty());

    /** Names of the IANA database that some JDKs lack. */
    private static final Map<String, ZoneId> FURTHER = Map.of(
            "UTC", ZoneOffset.UTC,
            "EST", ZoneOffset.ofHours(-5),
            "MST", ZoneOffset.ofHours(-7),
            "HST", ZoneOffset.ofHours(-10),
            "ROC", ZoneId.of("Asia/Taipei"));

    /**
     * Parses a {@code timezone} field. Offsets such as {@code +01:00} are invalid, as in Dkron.
     *
     * @return the zone, or a problem of the field {@code timezone}
     */
    public static Validated<JobZone> parse(String text) {
        Optional<JobZone> found = find(text);
        return new Problems()
                .unless(found.isPresent(), "timezone", "unknown time zone " + CronField.shown(text))
                .orValue(found::get);
    }

    /** Corrects the case of a zone's name and removes surrounding white space. Returns an unknown name unchanged. */
    public static String plain(String text) {
        String name = text.strip();
        if (find(text).isPresent() || find(name).isPresent()) {
            return find(text).isPresent() ? text : name;
        }
        return Stream.concat(ZoneRulesProvider.getAvailableZoneIds().stream(), FURTHER.keySet().stream())
                .filter(each -> each.equalsIgnoreCase(name) && find(each).isPresent())
                .findFirst()
                .orElse(text);
    }

    /** The zone with this name; empty if it is unknown. */
    static Optional<JobZone> find(String text) {
        if (text.isEmpty() || text.equals("Local")) {
            return Optional.of(SERVER);
        }
        ZoneId further = FURTHER.get(text);
        if (further != null) {
            return Optional.of(new JobZone(Optional.of(further)));
        }
        return ZoneRulesProvider.getAvailableZoneIds().contains(text) && !text.startsWith("SystemV/")
                ? Optional.of(new JobZone(Optional.of(ZoneId.of(text))))
                : Optional.empty();
    }

    /** The zone to use on a server in the given zone. */
    public ZoneId in(ZoneId server) {
        return named.orElse(server);
    }
}
