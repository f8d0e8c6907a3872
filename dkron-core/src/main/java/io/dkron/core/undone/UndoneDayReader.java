package io.dkron.core.undone;

import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Dismissal.DaySummary;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.time.Nanos;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictProvider;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which verdicts count as undone. For one reading of one pipeline. Throws {@link io.dkron.core.store.StoreException}. */
public final class UndoneDayReader {
    /** 30 days of an hourly job. Of a more frequent one, only the missed runs are looked at before these. */
    private static final int MAX_INSTANTS = 750;

    private static final Set<String> INTENDED_REASONS = Stream.of(MissedFirings.Reason.values())
            .filter(MissedFirings.Reason::isIntended)
            .map(MissedFirings.Reason::text)
            .collect(Collectors.toSet());

    private final VerdictReader verdicts;
    private final Instant now;
    private final Instant since;
    private final Map<JobName, Job> jobs = new HashMap<>();
    private final Set<Map.Entry<JobName, Instant>> intended = new HashSet<>();

    public UndoneDayReader(VerdictProvider provider, Instant now) {
        this.verdicts = provider.forDefaults();
        this.now = now;
        this.since = now.minus(UndonePipelineFinder.WINDOW);
    }

    /**
     * Returns only the jobs that have undone days.
     *
     * @param pipeline all of its jobs, each after its parents
     */
    public Map<JobName, UndoneDays> read(List<Job> pipeline) {
        Map<JobName, UndoneDays> found = new HashMap<>();
        for (Job job : pipeline) {
            jobs.put(job.name(), job);
            List<Verdict> recent = recentVerdicts(job);
            recent.stream().filter(verdict -> isIntended(job, verdict)).forEach(verdict -> intended.add(key(verdict)));
            List<Verdict> undone = recent.stream()
                    .filter(verdict -> isUndone(job, verdict) && !intended.contains(key(verdict)))
                    .toList();
            if (!undone.isEmpty()) {
                found.put(job.name(), summarize(job, undone, pipeline.size() == 1));
            }
        }
        return Map.copyOf(found);
    }

    private List<Verdict> recentVerdicts(Job job) {
        Instant to = verdicts.latest(job);
        Instant from = Collections.max(List.of(since, verdicts.startOfLast(job, MAX_INSTANTS, to)));
        Stream<Verdict> earlier = JobHealth.misses(job.state())
                .flatMap(miss -> Stream.of(miss.first(), miss.last()))
                .filter(at -> at.isBefore(from) && !at.isBefore(since))
                .distinct()
                .map(at -> verdicts.of(job, at));
        Stream<Verdict> last =
                verdicts.instants(job, from, to, 2 * MAX_INSTANTS).stream().map(at -> verdicts.ofInstant(job, at));
        return Stream.concat(earlier, last).toList();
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
                        .orElseGet(() -> JobHealth.misses(job.state()).anyMatch(miss -> contains(miss, verdict.at())));
    }

    /** A miss that users asked for, or a step that only such misses kept from running. */
    private boolean isIntended(Job job, Verdict verdict) {
        if (verdict.state() != VerdictState.NOT_REACHED) {
            return verdict.state() == VerdictState.MISSED && INTENDED_REASONS.contains(verdict.reason());
        }
        List<Verdict> causes = job.definition().parents().stream()
                .filter(jobs::containsKey)
                .map(parent -> verdicts.of(jobs.get(parent), verdict.at()))
                .filter(parent -> !parent.state().isDone())
                .toList();
        return !causes.isEmpty() && causes.stream().allMatch(cause -> intended.contains(key(cause)));
    }

    private UndoneDays summarize(Job job, List<Verdict> undone, boolean alone) {
        ZoneId zone = verdicts.zoneOf(job);
        SortedMap<LocalDate, DaySummary> days = new TreeMap<>();
        for (Verdict verdict : undone) {
            Instant newest =
                    verdict.run().map(run -> Nanos.instant(run.group())).orElse(verdict.at());
            days.merge(LocalDate.ofInstant(verdict.at(), zone), new DaySummary(1, newest), DaySummary::plus);
        }
        return new UndoneDays(
                days,
                undone.stream().map(Verdict::state).collect(Collectors.toSet()),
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
                        .filter(miss -> contains(miss, verdict.at()))
                        .isPresent());
    }

    private static boolean isInFailingStreak(Job job, long group) {
        return JobHealth.isFailing(job)
                && job.state().reruns().stream().map(RecentGroup::group).noneMatch(rerun -> rerun == group)
                && job.state()
                        .lastSuccess()
                        .filter(Nanos.instant(group)::isBefore)
                        .isEmpty();
    }

    private static boolean contains(MissedFirings miss, Instant at) {
        return !at.isBefore(miss.first()) && !at.isAfter(miss.last());
    }

    private static Map.Entry<JobName, Instant> key(Verdict verdict) {
        return Map.entry(verdict.job(), verdict.at());
    }
}
