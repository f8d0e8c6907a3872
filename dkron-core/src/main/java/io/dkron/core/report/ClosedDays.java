package io.dkron.core.report;

import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * For which days the store has the tallies of all jobs. Days are in UTC. Immutable.
 *
 * @param open the day that is being counted
 * @param pages how many records each closed day has
 */
public record ClosedDays(LocalDate open, NavigableMap<LocalDate, Integer> pages) {
    /** How many days a report can go back. */
    public static final int KEPT = 400;

    public ClosedDays {
        pages = Collections.unmodifiableNavigableMap(new TreeMap<>(pages));
    }

    public static LocalDate day(Instant at) {
        return LocalDate.ofInstant(at, ZoneOffset.UTC);
    }

    public byte[] write() {
        Map<String, Object> fields = new TreeMap<>(Map.of("open", open.toString()));
        pages.forEach((day, count) -> fields.put(day.toString(), count));
        return Json.write(fields);
    }

    /** Empty, after a complaint, if the record is broken. */
    public static Optional<ClosedDays> read(byte[] stored, Consumer<String> complain) {
        try {
            Map<String, Object> fields = Json.readObject(stored);
            LocalDate open = LocalDate.parse(String.valueOf(fields.remove("open")));
            NavigableMap<LocalDate, Integer> pages = new TreeMap<>();
            fields.forEach(
                    (day, count) -> pages.put(LocalDate.parse(day), Math.max(1, Integer.parseInt(count.toString()))));
            return Optional.of(new ClosedDays(open, pages));
        } catch (InvalidInputException | DateTimeException | NumberFormatException e) {
            complain.accept(e.getMessage());
            return Optional.empty();
        }
    }
}
