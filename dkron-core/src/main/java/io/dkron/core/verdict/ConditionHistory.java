package io.dkron.core.verdict;

import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.BranchRule.TestedValue;
import io.dkron.core.history.Change;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How edits have changed the conditions of steps since their work began, by the jobs' revisions (protocol P52). For one request. */
final class ConditionHistory {
    private final VerdictReader verdicts;
    private final StepHistory steps;
    private final Map<Verdict, List<TestedValue>> retired = new HashMap<>();
    private final Map<Verdict, Optional<Instant>> starts = new HashMap<>();
    private final Map<Verdict, Set<String>> addedKeys = new HashMap<>();

    ConditionHistory(VerdictReader verdicts) {
        this.verdicts = verdicts;
        steps = new StepHistory(verdicts);
    }

    /** The job's definitions that were replaced after this work had begun. */
    Stream<JobDefinition> definitions(Verdict step) {
        return changesSinceStart(step)
                .flatMap(change -> change.before().stream())
                .map(Job::definition);
    }

    /**
     * Those of its {@link #definitions} that tell whether the work was needed. One without a {@code when} does so only if the job
     * has run, since a first condition is meant to leave out work that has not started.
     */
    Stream<JobDefinition> conditions(Verdict step) {
        return definitions(step)
                .filter(old -> BranchRule.appliesTo(old)
                        || hasRunForPresentInput(step)
                        || (!step.runs().isEmpty() && !addedKeys(step).isEmpty()));
    }

    /** Whether the job was created after this work had begun. */
    boolean wasCreated(Verdict step) {
        return changesSinceStart(step).anyMatch(change -> change.action().equals(Change.CREATED));
    }

    /**
     * The values that the step's {@code when} has listed, and no longer does. If the step no longer tests the key at all, its
     * condition may have moved to another step of the path. So its values stay, unless the path never took them.
     */
    Stream<TestedValue> retiredOnPath(Verdict step, Set<Verdict> path) {
        return retired(step)
                .filter(value -> testsKey(today(step), value)
                        || path.stream().noneMatch(each -> hasAlwaysExcluded(each, value)));
    }

    /** The values that the followers of this job have listed, and that take none of those branches now. */
    Stream<TestedValue> retiredBelow(Verdict fork) {
        List<Verdict> branches = verdicts.followers(fork).toList();
        Set<TestedValue> listed = branches.stream()
                .flatMap(branch -> BranchRule.listedValues(today(branch)))
                .collect(Collectors.toSet());
        return branches.stream()
                .flatMap(branch -> retired(branch).filter(value -> testsKey(today(branch), value)))
                .filter(value -> !listed.contains(value));
    }

    /**
     * The digests of the keys that the work and the steps above it test only since they, or the work, first ran. The work was
     * needed whatever their values are. A key that has only moved from one of the steps to another is not among them.
     */
    Set<String> addedKeys(Verdict work) {
        return addedKeys.computeIfAbsent(work, this::findAddedKeys);
    }

    private Set<String> findAddedKeys(Verdict work) {
        Set<Verdict> steps = withAllAbove(work);
        Set<String> keys = steps.stream()
                .flatMap(step -> firstStart(Stream.of(step, work)).stream().flatMap(since -> addedSince(step, since)))
                .map(TestedValue::keyDigest)
                .collect(Collectors.toCollection(HashSet::new));
        if (!keys.isEmpty()) {
            steps.stream().flatMap(this::removed).map(TestedValue::keyDigest).forEach(keys::remove);
        }
        return Set.copyOf(keys);
    }

    /**
     * The digests of the keys that decide whether the work's new or optional parents run, if an edit has removed the parent that led
     * to it. The values that took the removed branch went with its definition.
     */
    Set<String> keysInPlaceOfRemovedParent(Verdict work) {
        JobDefinition job = today(work);
        List<JobDefinition> earlier = definitions(work).toList();
        List<JobName> former = earlier.stream()
                .flatMap(old -> old.parents().stream())
                .filter(parent -> !job.parents().contains(parent))
                .distinct()
                .toList();
        if (former.isEmpty()) {
            return Set.of();
        }
        Set<JobName> above = withAllAbove(work).stream().map(Verdict::job).collect(Collectors.toSet());
        if (former.stream().noneMatch(parent -> !above.contains(parent) && steps.mayHaveStarted(parent, work, above))) {
            return Set.of();
        }
        ParentVerdicts parents = verdicts.parentsOf(verdicts.jobOf(work), work.unit());
        return job.needs().stream()
                .filter(need -> need.optional()
                        || job.get(JobFields.JOIN) == Join.ANY
                        || !earlier.stream().allMatch(old -> isRequired(old, need.job())))
                .flatMap(need -> parents.last(need.job()).stream())
                .flatMap(parent -> withAllAbove(parent).stream())
                .flatMap(step -> BranchRule.listedValues(today(step)))
                .map(TestedValue::keyDigest)
                .collect(Collectors.toSet());
    }

    private static boolean isRequired(JobDefinition job, JobName parent) {
        return job.get(JobFields.JOIN) == Join.ALL
                && job.needs().stream().anyMatch(need -> need.job().equals(parent) && !need.optional());
    }

    /** The values that take another branch below this fork for certain, and did not take it when the work began. */
    Stream<TestedValue> takenOverBelow(Verdict fork, Set<Verdict> path) {
        return verdicts.followers(fork)
                .filter(branch -> !path.contains(branch) && branch.runs().isEmpty() && testsOneKey(today(branch)))
                .filter(branch -> !wasCreated(branch) || !steps.mayBeRenamed(branch))
                .flatMap(branch -> start(branch).stream()
                        .flatMap(since -> firstEdit(branch, since))
                        .flatMap(edit -> BranchRule.listedValues(today(branch))
                                .filter(value -> edit.before().stream()
                                        .map(Job::definition)
                                        .allMatch(old -> excludes(old, value)))));
    }

    private static boolean testsOneKey(JobDefinition job) {
        return job.needs().size() == 1
                && job.needs().get(0).on() == Need.Outcome.SUCCESS
                && job.needs().get(0).when().allowed().size() == 1
                && !job.isSet(JobFields.WHEN);
    }

    /**
     * The values that a condition has lost while it moved down to this step, as the step would test them. It may read the
     * same key from another job now.
     */
    Stream<TestedValue> lostInMoveTo(Verdict step) {
        return start(step).stream()
                .flatMap(since -> addedSince(step, since))
                .flatMap(added -> lostInMoveTo(step, added));
    }

    private Stream<TestedValue> lostInMoveTo(Verdict step, TestedValue added) {
        Set<Verdict> steps = Lineage.reachable(verdicts.above(step), verdicts::above);
        return steps.stream()
                .flatMap(above -> removed(above)
                        .filter(old -> old.key().equals(added.key()) && !isListedBelow(above, old))
                        .filter(old -> steps.stream().noneMatch(each -> hasAlwaysExcluded(each, old)))
                        .map(old -> new TestedValue(added.source(), old.key(), old.value(), true))
                        .filter(value -> !isListedBelow(above, value)));
    }

    Set<Verdict> withAllAbove(Verdict step) {
        return Lineage.reachable(List.of(step), verdicts::above);
    }

    /** The values that its {@code when} lists under keys that it did not test at that time. */
    private Stream<TestedValue> addedSince(Verdict step, Instant since) {
        if (!BranchRule.appliesTo(today(step))) {
            return Stream.empty();
        }
        return firstEdit(step, since)
                .flatMap(first -> BranchRule.listedValues(today(step))
                        .filter(value -> first.before().stream().noneMatch(old -> testsKey(old.definition(), value))));
    }

    /** The change that replaced the definition of that time, or that created the job later. */
    private Stream<Change> firstEdit(Verdict step, Instant since) {
        return verdicts.changesAfter(step.job(), since)
                .filter(change -> change.before().isPresent() || change.action().equals(Change.CREATED))
                .limit(1);
    }

    /** The values that it has listed under keys that it no longer tests. */
    private Stream<TestedValue> removed(Verdict step) {
        return retired(step).filter(value -> !testsKey(today(step), value));
    }

    private boolean isListedBelow(Verdict step, TestedValue value) {
        return verdicts.source().withDescendants(step.job()).stream()
                .flatMap(job -> BranchRule.listedValues(job.definition()))
                .anyMatch(value::equals);
    }

    private Stream<TestedValue> retired(Verdict step) {
        return retired.computeIfAbsent(step, this::findRetired).stream();
    }

    private List<TestedValue> findRetired(Verdict step) {
        Set<TestedValue> listed = BranchRule.listedValues(today(step)).collect(Collectors.toSet());
        return definitions(step)
                .flatMap(BranchRule::listedValues)
                .filter(value -> !listed.contains(value))
                .toList();
    }

    private boolean hasAlwaysExcluded(Verdict step, TestedValue value) {
        return excludes(today(step), value) && definitions(step).allMatch(old -> excludes(old, value));
    }

    private static boolean excludes(JobDefinition job, TestedValue value) {
        return testsKey(job, value) && BranchRule.listedValues(job).noneMatch(value::equals);
    }

    private static boolean testsKey(JobDefinition job, TestedValue value) {
        return BranchRule.listedValues(job)
                .anyMatch(listed ->
                        listed.source().equals(value.source()) && listed.key().equals(value.key()));
    }

    private boolean hasRunForPresentInput(Verdict step) {
        return step.runs().stream()
                .anyMatch(own -> verdicts.above(step).stream()
                        .flatMap(parent -> parent.run().stream())
                        .noneMatch(run -> run.stamp().at().isAfter(own.stamp().at())));
    }

    private Stream<Change> changesSinceStart(Verdict step) {
        return start(step).stream().flatMap(since -> verdicts.changesAfter(step.job(), since));
    }

    /** When the pipeline began the work that this step belongs to. */
    private Optional<Instant> start(Verdict step) {
        return starts.computeIfAbsent(step, any -> firstStart(verdicts.firstJobs(step)));
    }

    private static Optional<Instant> firstStart(Stream<Verdict> steps) {
        return steps.flatMap(step -> step.runs().stream())
                .map(run -> run.run()
                        .map(own -> own.times().startedAt())
                        .orElse(run.stamp().at()))
                .min(Comparator.naturalOrder());
    }

    private JobDefinition today(Verdict step) {
        return verdicts.jobOf(step).definition();
    }
}
