package io.dkron.core.engine.state;

import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.Timetable;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Edits a job's records of missed runs, which are ordered oldest first. Pure. */
public final class MissedRecords {
    private static final int MAX_RECORDS = 100;

    private MissedRecords() {}

    /**
     * Consecutive misses with the same reason are one record. Firings share none with other runs, or a backfill could not tell
     * their instants from the schedule.
     */
    static List<MissedFirings> add(JobState state, MissedFirings miss) {
        List<MissedFirings> all = new ArrayList<>(state.missed());
        int index = all.size() - 1;
        while (index >= 0 && all.get(index).isScheduled() != miss.isScheduled()) {
            index--;
        }
        all.add(
                index >= 0 && continues(all.get(index), miss, state)
                        ? all.remove(index).plus(miss)
                        : miss);
        return bounded(all);
    }

    private static boolean continues(MissedFirings before, MissedFirings miss, JobState state) {
        return before.reason() == miss.reason()
                && miss.reason() != MissedFirings.Reason.INCOMPLETE_PERIOD
                && !before.madeUp()
                && Nanos.of(before.last()) > state.lastGroup()
                && !miss.last().isBefore(before.last());
    }

    /** The records after a success for this instant. One that has further instants is split. */
    public static List<MissedFirings> makeUp(List<MissedFirings> records, Instant at, Timetable timetable) {
        List<MissedFirings> all = new ArrayList<>();
        for (MissedFirings each : records) {
            all.addAll(each.madeUp() ? List.of(each) : split(each, at, timetable));
        }
        for (int i = all.size() - 1; i > 0; i--) {
            MissedFirings before = all.get(i - 1);
            MissedFirings after = all.get(i);
            if (before.madeUp()
                    && after.madeUp()
                    && before.reason() == after.reason()
                    && (before.last().equals(at) || after.first().equals(at))
                    && timetable.next(before.last()).equals(Optional.of(after.first()))) {
                all.set(i - 1, before.plus(all.remove(i)));
            }
        }
        return bounded(all);
    }

    private static List<MissedFirings> split(MissedFirings miss, Instant at, Timetable timetable) {
        if (miss.count() == 1) {
            boolean same = miss.worksFor()
                    .map(its -> its.getEpochSecond() == at.getEpochSecond())
                    .orElse(miss.first().equals(at));
            return List.of(same ? miss.asMadeUp() : miss);
        }
        if (!miss.isScheduled() || at.isBefore(miss.first()) || at.isAfter(miss.last())) {
            return List.of(miss);
        }
        MissedFirings done = new MissedFirings(miss.reason(), 1, at, at).asMadeUp();
        if (miss.count() == 2) { // its instants are known, whatever the schedule is now
            return Stream.of(miss.first(), miss.last()).noneMatch(at::equals)
                    ? List.of(miss)
                    : Stream.of(miss.first(), miss.last())
                            .map(each -> each.equals(at) ? done : new MissedFirings(miss.reason(), 1, each, each))
                            .toList();
        }
        Timetable.Span earlier = timetable.between(miss.first().minusNanos(1), at.minusNanos(1));
        long later = miss.count() - earlier.count() - 1;
        Optional<Instant> next = timetable.next(at).filter(its -> !its.isAfter(miss.last()));
        if (!timetable.next(at.minusNanos(1)).equals(Optional.of(at)) || (next.isPresent() && later < 1)) {
            return List.of(miss); // it is none of them, or the schedule has changed
        }
        List<MissedFirings> parts = new ArrayList<>();
        if (earlier.count() > 0) {
            parts.add(new MissedFirings(miss.reason(), earlier.count(), earlier.first(), earlier.last()));
        }
        parts.add(done);
        next.ifPresent(first -> parts.add(new MissedFirings(miss.reason(), later, first, miss.last())));
        return parts;
    }

    /** What was made up is forgotten first. */
    private static List<MissedFirings> bounded(List<MissedFirings> all) {
        while (all.size() > MAX_RECORDS) {
            all.remove(all.stream().filter(MissedFirings::madeUp).findFirst().orElse(all.get(0)));
        }
        return all;
    }
}
