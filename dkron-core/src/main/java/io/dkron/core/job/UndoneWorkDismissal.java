package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonNumber;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The undone work of one job that a person has taken off the overview. It describes the days instead of naming a time, since
 * a run that was due before the dismissal can be missed or lost after it.
 *
 * @param tasksUntil tasks that failed up to this time are dismissed
 */
public record UndoneWorkDismissal(JobName job, SortedMap<LocalDate, DaySummary> days, Optional<Instant> tasksUntil) {
    /**
     * What is undone of one day. A repair of some instants lowers these values, and a new failure raises one of them.
     *
     * @param newest the latest of those instants and of the starts of their runs
     */
    public record DaySummary(int instants, Instant newest) {
        public DaySummary plus(DaySummary other) {
            return new DaySummary(instants + other.instants, newest.isAfter(other.newest) ? newest : other.newest);
        }

        boolean covers(DaySummary current) {
            return current.instants <= instants && !current.newest.isAfter(newest);
        }
    }

    public UndoneWorkDismissal {
        days = Collections.unmodifiableSortedMap(new TreeMap<>(days));
    }

    /** One that hides nothing. */
    public static UndoneWorkDismissal none(JobName job) {
        return new UndoneWorkDismissal(job, new TreeMap<>(), Optional.empty());
    }

    public UndoneWorkDismissal withDays(SortedMap<LocalDate, DaySummary> undone) {
        return new UndoneWorkDismissal(job, undone, tasksUntil);
    }

    /** Of the undone days, only those that a person has seen or has dismissed before. */
    public UndoneWorkDismissal withDays(SortedMap<LocalDate, DaySummary> undone, Predicate<LocalDate> seen) {
        SortedMap<LocalDate, DaySummary> dismissed = new TreeMap<>(undone);
        dismissed.entrySet().removeIf(day -> !seen.test(day.getKey()) && !covers(Map.ofEntries(day)));
        return withDays(dismissed);
    }

    public UndoneWorkDismissal withTasksUntil(Instant time) {
        return new UndoneWorkDismissal(job, days, Optional.of(time));
    }

    /** Whether none of these days has a failure that is new. */
    public boolean covers(Map<LocalDate, DaySummary> undone) {
        return undone.entrySet().stream()
                .allMatch(day ->
                        days.containsKey(day.getKey()) && days.get(day.getKey()).covers(day.getValue()));
    }

    /** Whether a run that began at this time, or was missed then, is no newer than the dismissed ones. */
    public boolean covers(Instant time) {
        return days.values().stream().anyMatch(day -> !day.newest().isBefore(time));
    }

    public byte[] write() {
        Map<String, Object> byDay = new TreeMap<>();
        days.forEach((day, summary) -> byDay.put(
                day.toString(),
                Map.of(
                        "instants",
                        summary.instants(),
                        "newest",
                        summary.newest().toString())));
        Map<String, Object> fields = new HashMap<>(Map.of("job", job.value(), "days", byDay));
        tasksUntil.ifPresent(time -> fields.put("tasks_until", time.toString()));
        return Json.write(fields);
    }

    /** Ignores unknown fields, and throws if the record is damaged. */
    public static UndoneWorkDismissal read(byte[] stored) {
        Map<String, Object> fields = Json.readObject(stored);
        SortedMap<LocalDate, DaySummary> days = new TreeMap<>();
        Json.object(fields.get("days")).forEach((day, value) -> {
            Map<String, Object> summary = Json.object(value);
            days.put(
                    LocalDate.parse(day),
                    new DaySummary(
                            ((JsonNumber) summary.get("instants")).value().intValueExact(),
                            Instant.parse(Json.text(summary, "newest"))));
        });
        return new UndoneWorkDismissal(
                new JobName(Json.text(fields, "job")),
                days,
                Optional.ofNullable(fields.get("tasks_until")).map(time -> Instant.parse(time.toString())));
    }
}
