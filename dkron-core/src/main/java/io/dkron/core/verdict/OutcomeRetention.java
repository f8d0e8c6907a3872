package io.dkron.core.verdict;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.RetentionLimits;
import io.dkron.core.outcome.DayRecord;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeRecord;
import io.dkron.core.outcome.ScheduleChange;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which outcomes of one job are no longer kept. A unit's records go together. For one use. */
final class OutcomeRetention {
    private static final int DONE = 400;
    private static final int UNDONE = 1_000;
    private static final int EDITS = 20;

    /** Deciding takes all verdicts of the job, so a few more records than the limit are left alone. */
    private static final int SLACK = DONE / 4;

    private record Candidate(
            JobOutcomes.UnitRecords records, List<OutcomeRecord> stored, Instant written, boolean done) {}

    private final VerdictReader verdicts;
    private final Job job;
    private final JobOutcomes own;
    private final Map<String, Integer> sizes;
    private final List<Job> below;
    private final OutcomeChanges changes;
    private long horizon;

    /** @param sizes the bytes of the job's stored entries, by their keys */
    OutcomeRetention(VerdictReader verdicts, Job job, Map<String, Integer> sizes, OutcomeChanges changes) {
        this.verdicts = verdicts;
        this.job = job;
        this.sizes = sizes;
        this.changes = changes;
        own = verdicts.index().of(job);
        horizon = own.horizon;
        below = verdicts.source().withDescendants(job.name());
    }

    /** Whether a job with so many entries can have any to delete. */
    static boolean isDue(Job job, int entries) {
        RetentionLimits keep = job.definition().get(JobFields.KEEP);
        return keep.age().isPresent() || entries > Math.max(DONE, keep.runs().orElse(0)) + SLACK;
    }

    /** @param maxBytes the job's share while the store has too many outcomes */
    void apply(long maxBytes) {
        List<Candidate> kept = new ArrayList<>();
        List<Candidate> dropped = new ArrayList<>();
        Predicate<Candidate> keeps = byLimits();
        for (Candidate candidate : newestFirst()) {
            (keeps.test(candidate) ? kept : dropped).add(candidate);
        }
        kept.sort(Comparator.comparing(Candidate::done));
        long bytes = 0;
        for (Candidate candidate : kept) {
            List<OutcomeRecord> current = current(candidate);
            bytes +=
                    current.stream().mapToInt(record -> sizes.get(record.key())).sum();
            if (bytes > maxBytes) {
                dropped.add(candidate);
            } else {
                candidate.stored().stream()
                        .filter(record -> !current.contains(record))
                        .forEach(this::delete);
            }
        }
        dropped.forEach(this::drop);
        if (horizon != own.horizon) {
            changes.put(job, new OutcomeEntry.Horizon(job.name(), horizon));
        }
        deleteOldEdits();
        deleteDoneDays();
    }

    /** The leader writes without reading, so it cannot know which records a day has, or when other runs have completed it. */
    void deleteDoneDays() {
        own.days.values().stream()
                .flatMap(List::stream)
                .filter(day -> !isUndone(day.unit()) && !wasInterrupted(day))
                .forEach(this::delete);
    }

    /** Whether a restore has left it unknown what became of a step. */
    private boolean wasInterrupted(DayRecord day) {
        return verdicts.restoredAt().filter(day.written()::isBefore).isPresent()
                && verdicts.withAllBelow(job, day.unit()).anyMatch(step -> step.state() == VerdictState.UNKNOWN);
    }

    private boolean isUndone(WorkUnit unit) {
        return hasChanged(unit)
                || verdicts.withAllBelow(job, unit)
                        .anyMatch(step -> step.isUndone() || step.state().isUnderWay());
    }

    private boolean hasChanged(WorkUnit unit) {
        return own.days.containsKey(unit.name())
                && verdicts.changedDays().of(verdicts.of(job, unit)).findAny().isPresent();
    }

    private List<Candidate> newestFirst() {
        List<Candidate> all = new ArrayList<>();
        for (JobOutcomes.UnitRecords unit : own.all().toList()) {
            List<OutcomeRecord> stored = unit.records()
                    .filter(record -> sizes.containsKey(record.key()))
                    .toList();
            if (!stored.isEmpty() && !verdicts.of(job, unit.unit()).state().isUnderWay()) {
                Instant written = stored.stream()
                        .map(record -> record.stamp().at())
                        .max(Comparator.naturalOrder())
                        .orElseThrow();
                all.add(new Candidate(unit, stored, written, isDone(unit.unit())));
            }
        }
        all.sort(Comparator.comparing(Candidate::written).reversed());
        return all;
    }

    /** The repair of a job below needs this one's result and parameters. And a miss that is not made up would count again. */
    private boolean isDone(WorkUnit unit) {
        return verdicts.of(job, unit).state().isDone()
                && !hasChanged(unit)
                && verdicts.missOf(job, unit).filter(miss -> !miss.madeUp()).isEmpty()
                && below.stream()
                        .map(each -> verdicts.below(each, job, unit))
                        .allMatch(verdict ->
                                verdict.state().isDone() || verdict.reason().equals(Verdict.NO_RECORD));
    }

    /** Work with other parameters, or beside the schedule, has limits of its own. Ask for the newest first. */
    private Predicate<Candidate> byLimits() {
        RetentionLimits keep = job.definition().get(JobFields.KEEP);
        Instant oldest = keep.age().map(verdicts.source().now()::minus).orElse(Instant.MIN);
        int runs = keep.runs().orElse(0);
        int undone = Math.max(UNDONE, Math.max(runs, keep.failures().orElse(0)));
        Set<String> backfills = own.axis.roots().stream()
                .flatMap(root -> verdicts.source().backfills().apply(root).earlier().stream())
                .map(Backfill::id)
                .collect(Collectors.toSet());
        Map<List<Boolean>, Integer> counts = new HashMap<>();
        return candidate -> !candidate.written().isBefore(oldest)
                && (candidate.stored().stream()
                                .flatMap(record -> record.run().flatMap(OutcomeRecord.Run::backfill).stream())
                                .anyMatch(backfills::contains)
                        || counts.merge(
                                        List.of(
                                                candidate.done(),
                                                UnitFinder.isListed(
                                                        candidate.records().unit())),
                                        1,
                                        Integer::sum)
                                <= (candidate.done() ? Math.max(DONE, runs) : undone));
    }

    /** The newest run, and the decisions since. */
    private static List<OutcomeRecord> current(Candidate candidate) {
        Optional<OutcomeRecord> newest = candidate.stored().stream()
                .filter(record -> !record.isUnstarted())
                .findFirst();
        return candidate.stored().stream()
                .filter(record -> newest.isEmpty()
                        || record == newest.get()
                        || (record.isUnstarted()
                                && record.version() >= newest.get().version()))
                .toList();
    }

    /** A follower that is stale by this unit has to say so itself from now on. */
    private void drop(Candidate candidate) {
        for (Job follower : below) {
            Verdict verdict = verdicts.below(follower, job, candidate.records().unit());
            if (verdict.state() == VerdictState.STALE
                    && follower.definition().parents().contains(job.name())) {
                OutcomeRecord run = verdict.run().orElseThrow();
                changes.put(
                        follower, run.become(run.state(), StepReason.OUTDATED).storable());
            }
        }
        own.days.getOrDefault(candidate.records().unit().name(), List.of()).forEach(this::delete);
        for (OutcomeRecord record : candidate.stored()) {
            horizon = Math.max(
                    horizon, Math.max(record.version(), Nanos.of(record.stamp().at())));
            delete(record);
        }
    }

    private void deleteOldEdits() {
        Set<ScheduleChange> needed = MissIndex.firingsOf(job)
                .flatMap(miss -> Stream.concat(
                        Stream.of(miss.first(), miss.last()),
                        own.changes.stream().map(ScheduleChange::at).filter(at -> miss.covers(at))))
                .flatMap(at -> own.changeAfter(at).stream())
                .collect(Collectors.toSet());
        own.changes.stream()
                .limit(Math.max(0, own.changes.size() - EDITS))
                .filter(change -> !needed.contains(change))
                .forEach(this::delete);
    }

    private void delete(OutcomeEntry entry) {
        changes.delete(OutcomeEntry.prefixOf(job.state().uid()) + entry.key());
    }
}
