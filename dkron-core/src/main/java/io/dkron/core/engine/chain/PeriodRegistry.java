package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRunJson;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.MissedRunReporter;
import io.dkron.core.engine.state.DueQueue;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.Timetable;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Keeps the ends of parents by period, within the limits of {@link PeriodJoin}, and records the periods that are missed. */
public final class PeriodRegistry implements LeaderTask {
    private record Sized(PeriodJoin join, int bytes) {}

    private final Jobs jobs;
    private final Writes writes;
    private final MissedRunReporter misses;
    private final Map<JobName, Map<String, Sized>> byJob = new HashMap<>(); // then by the name of the record
    private final DueQueue reviews = new DueQueue();

    public PeriodRegistry(Collection<PeriodJoin> stored, Jobs jobs, Writes writes, MissedRunReporter misses) {
        this.jobs = jobs;
        this.writes = writes;
        this.misses = misses;
        stored.forEach(this::index);
    }

    boolean hasRecords(JobName job) {
        return byJob.containsKey(job);
    }

    List<PeriodJoin> all(JobEntry entry) {
        return of(entry.name()).values().stream()
                .map(Sized::join)
                .filter(join -> belongs(join, entry))
                .toList();
    }

    /** The stored record for the same job and period, also if an edit has moved the range of its date. */
    Optional<PeriodJoin> find(PeriodJoin like) {
        return byName(like)
                .filter(join -> !join.isForOtherDate(like))
                .or(() -> of(like.job()).values().stream()
                        .map(Sized::join)
                        .filter(join -> !like.date().isEmpty()
                                && join.date().equals(like.date())
                                && join.period() == like.period()
                                && join.uid().equals(like.uid()))
                        .min(Comparator.comparing(PeriodJoin::joined)));
    }

    private Optional<PeriodJoin> byName(PeriodJoin like) {
        return Optional.ofNullable(of(like.job()).get(like.name())).map(Sized::join);
    }

    /** The job's round that contained the start of this one when it began, whatever its schedules are now. */
    Optional<PeriodJoin> round(JobEntry entry, PeriodJoin like) {
        Instant at = like.range().from();
        return all(entry).stream()
                .filter(join ->
                        join.period() == JoinPeriod.NONE && join.range().contains(at) && !join.isForOtherDate(like))
                .max(Comparator.comparing(join -> join.range().from()));
    }

    /** The unused ends in the job's records that overlap this one, as they do after its period or zone was changed. */
    Stream<Map<JobName, ParentEnd>> overlapping(PeriodJoin wanted) {
        return of(wanted.job()).values().stream()
                .map(Sized::join)
                .filter(join -> join.uid().equals(wanted.uid())
                        && !join.joined()
                        && !join.isForOtherDate(wanted)
                        && join.range().from().isBefore(wanted.range().until())
                        && wanted.range().from().isBefore(join.range().until()))
                .map(PeriodJoin::ends);
    }

    private Map<String, Sized> of(JobName job) {
        return byJob.getOrDefault(job, Map.of());
    }

    private static boolean belongs(PeriodJoin join, JobEntry entry) {
        return join.uid().equals(entry.state().uid());
    }

    void put(PeriodJoin join) {
        if (!byName(join).equals(Optional.of(join))) {
            index(join);
            writes.put(StoredKinds.PERIOD_JOINS, join.name(), join);
        }
    }

    private void index(PeriodJoin join) {
        byJob.computeIfAbsent(join.job(), job -> new TreeMap<>())
                .put(join.name(), new Sized(join, ChainRunJson.write(join).length));
        review(join.job());
    }

    private void delete(PeriodJoin join) {
        byJob.computeIfPresent(join.job(), (job, own) -> {
            own.remove(join.name());
            return own.isEmpty() ? null : own;
        });
        writes.delete(StoredKinds.PERIOD_JOINS, join.name());
    }

    /** Has the job's records checked after the present step, which has no room for so many deletions. */
    void review(JobName job) {
        if (byJob.containsKey(job)) {
            reviews.set(job, Optional.of(Instant.EPOCH));
        }
    }

    @Override
    public Optional<Instant> nextDue() {
        return reviews.first();
    }

    @Override
    public boolean advance(Instant now) {
        Optional<JobName> due = reviews.pollDue(now);
        due.ifPresent(job -> jobs.quarantine().guard(job, () -> prune(job, now)));
        return due.isPresent();
    }

    /** The newest periods stay, so a backfill never evicts today's. */
    private void prune(JobName job, Instant now) {
        List<Sized> newestFirst = of(job).values().stream()
                .sorted(Comparator.comparing(each -> each.join().range().until(), Comparator.reverseOrder()))
                .toList();
        Deque<Runnable> oldestFirst = new ArrayDeque<>();
        int open = 0;
        int joined = 0;
        long bytes = 0;
        for (Sized each : newestFirst) {
            PeriodJoin join = each.join();
            bytes += each.bytes();
            boolean kept = jobOf(join).isPresent()
                    && bytes <= PeriodJoin.MAX_BYTES
                    && (join.joined() ? ++joined <= PeriodJoin.MAX_JOINED : ++open <= PeriodJoin.MAX_OPEN);
            if (!kept || join.deadline().filter(at -> !at.isAfter(now)).isPresent()) {
                oldestFirst.push(() -> expire(join, kept, now));
            }
        }
        oldestFirst.forEach(Runnable::run);
        reviews.set(
                job,
                of(job).values().stream()
                        .flatMap(each -> each.join().deadline().stream())
                        .min(Instant::compareTo));
    }

    private Optional<JobEntry> jobOf(PeriodJoin join) {
        return jobs.find(join.job()).filter(entry -> belongs(join, entry));
    }

    private void expire(PeriodJoin join, boolean kept, Instant now) {
        jobOf(join)
                .filter(entry -> join.deadline().isPresent() && wasDue(entry.definition(), join))
                .ifPresent(entry -> {
                    Instant from = join.range().from();
                    misses.missed(
                            entry, new Timetable.Span(1, from, from), MissedFirings.Reason.INCOMPLETE_PERIOD, now);
                    writes.put(entry.job());
                });
        if (kept) {
            put(join.withDeadline(Optional.empty()));
        } else {
            delete(join);
        }
        writes.endStep();
    }

    /** A job that handles failures is not expected to run, nor is one on a day off of a parent. */
    private boolean wasDue(JobDefinition job, PeriodJoin join) {
        return !job.disabledOrRetired()
                && job.get(JobFields.JOIN_PERIOD) == join.period()
                && job.startsAt().filter(join.range().from()::isBefore).isEmpty()
                && job.expiresAt().filter(join.range().until()::isAfter).isEmpty()
                && job.needs().stream().allMatch(need -> need.on().isMetBySuccess())
                && !JoinRule.elsewhere(job.needs(), join.ends())
                        .judge(Join.ALL, Map.of())
                        .isNotNeeded()
                && !jobs.graph().isIdle(job.name(), scheduledRange(join));
    }

    /** A round's range begins with its first end, which may be after its opener's instant. The next one stands in for that. */
    private static JoinPeriod.Range scheduledRange(PeriodJoin join) {
        JoinPeriod.Range range = join.range();
        return join.period() == JoinPeriod.NONE
                ? new JoinPeriod.Range(range.from(), range.until().plusSeconds(1))
                : range;
    }
}
