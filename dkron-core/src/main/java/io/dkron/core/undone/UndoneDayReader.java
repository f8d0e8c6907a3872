package io.dkron.core.undone;

import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.job.UndoneWorkDismissal.DaySummary;
import io.dkron.core.queue.DropReason;
import io.dkron.core.time.Nanos;
import io.dkron.core.verdict.ChangedDay;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictProvider;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which verdicts count as undone. For one reading of one pipeline. Throws {@link io.dkron.core.store.StoreException}. */
public final class UndoneDayReader {
    /** 30 days of an hourly job. Of further missed runs, only the last of each range is looked at. */
    private static final int MAX_MISSED = 750;

    /** A first job has the reason of its miss, and a follower that of its dropped run. */
    private static final Set<String> INTENDED_REASONS = Stream.concat(
                    Stream.of(MissedFirings.Reason.values())
                            .filter(MissedFirings.Reason::isIntended)
                            .map(MissedFirings.Reason::text),
                    Stream.of(DropReason.OVERLAP, DropReason.SUPERSEDED).map(DropReason::text))
            .collect(Collectors.toSet());

    private final VerdictReader verdicts;
    private final Instant now;

    private final Set<Map.Entry<JobName, String>> intended = new HashSet<>();

    public UndoneDayReader(VerdictProvider provider, Instant now) {
        this.verdicts = provider.reader();
        this.now = now;
    }

    /**
     * Returns only the jobs that have undone days.
     *
     * @param pipeline all of its jobs, each after its parents
     */
    public Map<JobName, UndoneDays> read(List<Job> pipeline) {
        Map<JobName, UndoneDays> found = new HashMap<>();
        Optional<Job> head =
                pipeline.stream().filter(job -> job.definition().isHead()).findFirst();
        // Days from long before it got its head had left the list already.
        Instant since = head.map(job -> verdicts.firstRecorded(job)
                        .map(first -> first.isBefore(now) ? first : now)
                        .orElse(Instant.EPOCH))
                .orElse(now)
                .minus(UndonePipelineFinder.WINDOW);
        for (Job job : pipeline) {
            List<Verdict> recent = verdicts.recordedSince(job, since, MAX_MISSED);
            recent.stream()
                    .filter(verdict -> isIntended(verdict)
                            && !(head.isPresent() && verdict.reason().equals(MissedFirings.Reason.SUSPENDED.text())))
                    .forEach(verdict -> intended.add(key(verdict)));
            // If the undone step itself is gone, the first job stands for it.
            Set<Verdict> changed =
                    verdicts
                            .changedDays(recent.stream()
                                    .filter(verdict -> verdict.state().isDone()))
                            .stream()
                            .map(ChangedDay::first)
                            .collect(Collectors.toSet());
            List<Verdict> undone = recent.stream()
                    .filter(verdict ->
                            changed.contains(verdict) || (isUndone(job, verdict) && !intended.contains(key(verdict))))
                    .toList();
            if (!undone.isEmpty()) {
                found.put(job.name(), summarize(job, undone, pipeline.size() == 1));
            }
        }
        return Map.copyOf(found);
    }

    private boolean isUndone(Job job, Verdict verdict) {
        return verdict.state().needsRepair()
                || (verdict.state() == VerdictState.UNKNOWN
                        && (verdict.reason().equals(StepReason.LOST) || failedBeforeRestore(job, verdict)));
    }

    private boolean failedBeforeRestore(Job job, Verdict verdict) {
        return verdict.reason().equals(Verdict.EXPIRED)
                && verdicts.restoredAt().filter(verdict.at()::isBefore).isPresent()
                && verdict.run()
                        .map(run -> run.state() == StepState.FAILED)
                        .orElseGet(() -> JobHealth.misses(job.state()).anyMatch(miss -> miss.covers(verdict.at())));
    }

    /** A miss that users asked for, or a step that only such misses kept from running. */
    private boolean isIntended(Verdict verdict) {
        if (verdict.state() != VerdictState.NOT_REACHED) {
            return verdict.state() == VerdictState.MISSED && INTENDED_REASONS.contains(verdict.reason());
        }
        List<Verdict> causes = verdicts.above(verdict).stream()
                .filter(parent -> !parent.state().isDone())
                .toList();
        return !causes.isEmpty() && causes.stream().allMatch(cause -> intended.contains(key(cause)));
    }

    private UndoneDays summarize(Job job, List<Verdict> undone, boolean alone) {
        SortedMap<LocalDate, DaySummary> days = new TreeMap<>();
        for (Verdict verdict : undone) {
            Instant newest =
                    verdict.run().map(run -> Nanos.instant(run.group())).orElse(verdict.at());
            days.merge(verdict.day(), new DaySummary(1, newest), DaySummary::plus);
        }
        return new UndoneDays(
                days,
                undone.stream()
                        .map(verdict -> verdict.state().isDone() ? VerdictState.NOT_REACHED : verdict.state())
                        .collect(Collectors.toSet()),
                alone && undone.stream().allMatch(verdict -> isAlreadyListed(job, verdict)));
    }

    private boolean isAlreadyListed(Job job, Verdict verdict) {
        if (verdict.reason().equals(StepReason.LOST)
                && job.state().watch().open(Alert.Kind.RUN_LOST).isPresent()) {
            return true;
        }
        return verdict.run()
                .map(run -> isInFailingStreak(job, run.group()))
                .orElseGet(() -> JobHealth.notableMiss(job, now)
                        .filter(miss -> miss.covers(verdict.at()))
                        .isPresent());
    }

    private static boolean isInFailingStreak(Job job, long group) {
        return JobHealth.hasLastRunFailed(job)
                && job.state().reruns().stream().map(RecentGroup::group).noneMatch(rerun -> rerun == group)
                && job.state()
                        .lastSuccess()
                        .filter(Nanos.instant(group)::isBefore)
                        .isEmpty();
    }

    private static Map.Entry<JobName, String> key(Verdict verdict) {
        return Map.entry(verdict.job(), verdict.unit().name());
    }
}
