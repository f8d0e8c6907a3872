package io.dkron.core.report;

import io.dkron.core.job.Job;
import io.dkron.core.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * For which hours the store has the result counters of all jobs. The counters only grow, so the runs of a period are the
 * difference between its record and the one before. No run ended in an hour that belongs to no period. Hours are numbered
 * since 1970. Immutable.
 *
 * @param closed oldest first
 * @param open the period that is being counted; its counters are those in the jobs' own records
 */
public record ClosedHours(List<Period> closed, Period open) {
    /** How many hours can be read. */
    public static final int KEPT = 192;

    private static final long SECONDS_PER_HOUR = 3_600;

    /** The end of a run is by its node's clock, which may be ahead of the leader's. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

    /**
     * Usually one hour. It is longer if an earlier version led, which closes no hours.
     *
     * @param pages how many records hold the counters at its end
     */
    public record Period(long first, long last, int pages) {
        public Period {
            if (first < 0 || last < first || pages < 0) {
                throw new IllegalArgumentException("hours " + first + " to " + last + " in " + pages + " pages");
            }
        }

        /** The name of one of its records. */
        public String page(int number) {
            return last + "-" + number;
        }
    }

    public ClosedHours {
        closed = List.copyOf(closed);
    }

    public static long hour(Instant at) {
        return Math.floorDiv(at.getEpochSecond(), SECONDS_PER_HOUR);
    }

    public static Instant start(long hour) {
        return Instant.ofEpochSecond(hour * SECONDS_PER_HOUR);
    }

    /** The stored list, corrected for results that an earlier version counted since, and for a clock that was set back. */
    public static ClosedHours resume(Optional<ClosedHours> stored, Collection<Job> jobs, Instant now) {
        long current = hour(now);
        Optional<Instant> lastEnd =
                jobs.stream().flatMap(job -> lastEnd(job).stream()).max(Instant::compareTo);
        if (stored.isEmpty()) {
            return new ClosedHours(
                    List.of(),
                    lastEnd.map(end -> new Period(0, Math.min(current, hour(end)), 0))
                            .orElse(new Period(current, current, 0)));
        }
        ClosedHours hours = stored.get().until(current);
        Period open = hours.open;
        return lastEnd.filter(end -> hour(end.minus(CLOCK_TOLERANCE)) > open.last)
                .map(end -> new ClosedHours(hours.closed, new Period(open.first, Math.min(current, hour(end)), 0)))
                .orElse(hours);
    }

    private static Optional<Instant> lastEnd(Job job) {
        Instant last = job.state().tally().isEmpty() ? Instant.MIN : Instant.EPOCH;
        for (var group : job.state().recent()) {
            Instant end = group.at().plus(group.took());
            last = end.isAfter(last) ? end : last;
        }
        return last.equals(Instant.MIN) ? Optional.empty() : Optional.of(last);
    }

    /** Opens the periods again that have not ended by this hour. Their runs count in it. */
    private ClosedHours until(long current) {
        if (open.last <= current) {
            return this;
        }
        List<Period> past = closed.stream().filter(each -> each.last < current).toList();
        long first = periods().get(past.size()).first;
        return new ClosedHours(past, new Period(Math.min(first, current), current, 0));
    }

    /** Closes the open period, whose counters take so many pages, opens that hour, and drops the oldest periods. */
    public ClosedHours close(int pages, long hour) {
        List<Period> all = new ArrayList<>(closed);
        all.add(new Period(open.first, open.last, pages));
        // By the closed hour, so that one leap of the clock deletes nothing. One old period stays, to subtract from.
        while (all.size() > 1 && all.get(1).last <= open.last - KEPT) {
            all.remove(0);
            all.set(0, new Period(0, all.get(0).last, all.get(0).pages));
        }
        return new ClosedHours(all, new Period(hour, hour, 0));
    }

    /** The closed periods, then the open one. */
    public List<Period> periods() {
        return Stream.concat(closed.stream(), Stream.of(open)).toList();
    }

    /** The names of all records that it refers to. */
    public List<String> pages() {
        List<String> names = new ArrayList<>();
        for (Period period : closed) {
            for (int number = 0; number < period.pages; number++) {
                names.add(period.page(number));
            }
        }
        return names;
    }

    public byte[] write() {
        return Json.write(Map.of(
                "periods",
                periods().stream()
                        .map(each -> List.of(each.first, each.last, (long) each.pages))
                        .toList()));
    }

    /** Throws any {@link RuntimeException} if the record is damaged. */
    public static ClosedHours read(byte[] stored) {
        List<Period> all = new ArrayList<>();
        for (Object each : (List<?>) Json.readObject(stored).get("periods")) {
            List<String> numbers =
                    ((List<?>) each).stream().map(Object::toString).toList();
            all.add(new Period(
                    Long.parseLong(numbers.get(0)), Long.parseLong(numbers.get(1)), Short.parseShort(numbers.get(2))));
        }
        return new ClosedHours(all.subList(0, all.size() - 1), all.get(all.size() - 1));
    }
}
