package io.dkron.core.verdict;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a repair from reading the files of another instant. The steps below a first job with {@code overlap_scope} are likely to
 * share files, so a resume that comes after another chain run has to write them again. For one plan.
 */
final class OverlapScopeRule {
    private static final String OVERWRITTEN = "a later run may have overwritten the files that it reads, and ";
    private static final String CANNOT_START = OVERWRITTEN + "this repair cannot run all jobs above it again";

    private final VerdictReader verdicts;
    private final Caller caller;
    private final RepairPlan plan;
    private final Predicate<Verdict> canRestart;
    private final Predicate<Job> isOff;
    private final Set<Verdict> planned;

    /**
     * @param restarted the verdicts of first jobs that run again although they have succeeded
     * @param withheld the verdicts whose jobs may only follow such a run, with the reason
     */
    record Decision(Set<Verdict> restarted, Map<Verdict, String> withheld) {
        static final Decision NONE = new Decision(Set.of(), Map.of());
    }

    /**
     * @param plan as it would be without this rule
     * @param canRestart whether this repair may start the first job of that verdict
     * @param isOff whether a job would be skipped
     */
    OverlapScopeRule(
            VerdictReader verdicts,
            Caller caller,
            RepairPlan plan,
            Predicate<Verdict> canRestart,
            Predicate<Job> isOff) {
        this.verdicts = verdicts;
        this.caller = caller;
        this.plan = plan;
        this.canRestart = canRestart;
        this.isOff = isOff;
        planned = Stream.concat(plan.starts(), plan.follows().stream()).collect(Collectors.toSet());
    }

    static boolean sharesFiles(Job root) {
        return root.definition().isSet(JobFields.OVERLAP_SCOPE)
                && root.definition().startsByItself();
    }

    Decision decide() {
        Map<Verdict, List<Verdict>> resumed = resumedByFirstJob();
        Set<Verdict> overwritten = resumed.keySet().stream()
                .filter(first -> isOverwritten(first, resumed.get(first)))
                .collect(Collectors.toCollection(HashSet::new));
        // The repair's own runs of a first job overwrite the files of its newest instant too.
        Set<JobName> starting = new HashSet<>(plan.startedJobs());
        overwritten.stream()
                .filter(first -> whyNotRestarted(first, resumed.get(first)).isEmpty())
                .forEach(first -> starting.add(first.job()));
        resumed.keySet().stream()
                .filter(first -> starting.contains(first.job()))
                .forEach(overwritten::add);

        Set<Verdict> restarted = new HashSet<>();
        Map<Verdict, String> withheld = new HashMap<>();
        for (Verdict first : overwritten) {
            Optional<String> why = whyNotRestarted(first, resumed.get(first));
            if (why.isEmpty()) {
                restarted.add(first);
            }
            resumed.get(first).forEach(step -> withheld.put(step, why.orElse(CANNOT_START) + remedy(first)));
        }
        return new Decision(restarted, withheld);
    }

    /** The topmost undone steps below each scheduled first job with a scope, by that job's verdict. */
    private Map<Verdict, List<Verdict>> resumedByFirstJob() {
        Map<Verdict, List<Verdict>> resumed = new LinkedHashMap<>();
        plan.starts()
                .forEach(step -> verdicts.source().graph().roots(step.job()).stream()
                        .filter(root -> !root.name().equals(step.job()) && sharesFiles(root))
                        .flatMap(root -> verdicts.lastOfAncestor(root, jobOf(step), step.unit()).stream())
                        .filter(first -> !planned.contains(first))
                        .forEach(first -> resumed.computeIfAbsent(first, any -> new ArrayList<>())
                                .add(step)));
        return resumed;
    }

    /** Whether a job above the steps has run for other work since it ran for theirs, or waits to do so. */
    private boolean isOverwritten(Verdict first, List<Verdict> steps) {
        Set<JobName> inScope = names(verdicts.source().withDescendants(first.job()));
        return steps.stream()
                .anyMatch(step -> above(step).stream()
                        .filter(job -> inScope.contains(job.name()))
                        .anyMatch(job -> verdicts.lastOfAncestor(job, jobOf(step), step.unit())
                                .filter(own -> own.state() != VerdictState.NOT_NEEDED && !verdicts.isLastRun(job, own))
                                .isPresent()));
    }

    private Optional<String> whyNotRestarted(Verdict first, List<Verdict> steps) {
        if (!canRestart.test(first)) {
            return Optional.of(CANNOT_START);
        }
        List<Job> between = steps.stream().flatMap(step -> above(step).stream()).toList();
        if (between.stream().anyMatch(isOff)) {
            return Optional.of(CANNOT_START);
        }
        Set<JobName> needed = names(between);
        boolean repeatsOtherWork = verdicts.source().withDescendants(first.job()).stream()
                .filter(job -> !needed.contains(job.name()))
                .map(job -> verdicts.below(job, jobOf(first), first.unit()))
                .anyMatch(other -> !planned.contains(other)
                        && !other.state().needsRepair()
                        && other.state() != VerdictState.NOT_NEEDED
                        && !other.state().isUnderWay());
        return repeatsOtherWork
                ? Optional.of(OVERWRITTEN + "starting from the first job would repeat other work")
                : Optional.empty();
    }

    private String remedy(Verdict first) {
        if (!caller.may(Role.READ, jobOf(first).definition())) {
            return "";
        }
        return (caller.may(Role.RUN, jobOf(first).definition())
                        ? "; to run it all again: "
                        : "; somebody with the role run for " + first.job() + " can run it all again: ")
                + first.chainRun()
                        .map(id -> "dkron chain resume " + id + " --from " + first.job())
                        .orElse("dkron job run " + first.job() + " --at " + first.at());
    }

    private List<Job> above(Verdict step) {
        return verdicts.source().withAncestors(jobOf(step).definition().parents());
    }

    private Job jobOf(Verdict verdict) {
        return verdicts.jobOf(verdict);
    }

    private static Set<JobName> names(List<Job> jobs) {
        return jobs.stream().map(Job::name).collect(Collectors.toSet());
    }
}
