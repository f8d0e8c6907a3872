package io.dkron.core.verdict;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.PipelineHead;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Plans the repair of a pipeline's instants: it starts the topmost jobs whose work is missing, and the others follow. For one use. */
public final class RepairPlanner {
    private static final String BLOCKED = "a job above it is disabled or not done, and is not repaired";
    private static final String CUT_OFF = "since an edit it depends on a join whose other parent has no such instant; ";

    private final VerdictReader verdicts;
    private final Caller caller;
    private final Set<VerdictState> included;
    private final Predicate<Job> suspended;
    private final Set<JobName> start;
    private final RepairStartPlanner starts;
    private final RerunAdvisor advisor;

    /**
     * What is done, but has to run: added jobs above undone work, and jobs that the rerun of a former parent would make stale.
     * Shared by the drafts of one plan.
     */
    private final Set<Verdict> required;

    /** Why the steps of a day with {@code after_previous} do not start. Shared by the drafts of one plan. */
    private final Map<Verdict, String> held;

    private final Set<Verdict> reached = new HashSet<>();

    /** The successes that the repair outdates and cannot repeat. */
    private final Set<Verdict> outdatedSuccesses = new HashSet<>();

    private final Map<ChangedDay, List<Verdict>> chosen = new HashMap<>();
    private final List<Verdict> follows = new ArrayList<>();
    private final Set<Verdict> conditional = new HashSet<>();
    private final List<RepairPlan.Left> left = new ArrayList<>();

    /**
     * @param included those of {@code UNKNOWN} and {@code CANCELLED} that the caller wants run too, and {@code NOT_NEEDED} for added jobs
     * @param start the jobs from which the caller wants the changed days to run
     */
    public RepairPlanner(
            VerdictReader verdicts,
            Caller caller,
            Set<VerdictState> included,
            Set<JobName> start,
            Predicate<Job> suspended) {
        this(verdicts, caller, included, start, suspended, new HashSet<>(), new HashMap<>());
    }

    private RepairPlanner(
            VerdictReader verdicts,
            Caller caller,
            Set<VerdictState> included,
            Set<JobName> start,
            Predicate<Job> suspended,
            Set<Verdict> required,
            Map<Verdict, String> held) {
        this.verdicts = verdicts;
        this.caller = caller;
        this.included = included;
        this.start = start;
        this.suspended = suspended;
        this.required = required;
        this.held = held;
        advisor = new RerunAdvisor(verdicts, caller);
        starts = new RepairStartPlanner(verdicts, advisor, this::isWanted, reached);
    }

    /** @param selected the units to repair, in order, for each job after those of its parents */
    public RepairPlan plan(Map<Job, List<WorkUnit>> selected) {
        return plan(selected, false);
    }

    /** @param asOneRequest all its days are queued at once. Otherwise the caller starts them in turn, and missed ones can share a backfill */
    public RepairPlan plan(Map<Job, List<WorkUnit>> selected, boolean asOneRequest) {
        RepairPlan plan;
        int known;
        do { // a draft can find that jobs further up have to run, or that a day has to wait
            known = required.size() + held.size();
            plan = new RepairPlanner(verdicts, caller, included, start, suspended, required, held)
                    .draft(selected, asOneRequest);
        } while (required.size() + held.size() > known);
        return plan;
    }

    private RepairPlan draft(Map<Job, List<WorkUnit>> selected, boolean asOneRequest) {
        selected.forEach((job, units) -> Stream.concat(
                        units.stream().map(unit -> verdicts.of(job, unit)),
                        required.stream().filter(verdict -> verdict.job().equals(job.name())))
                .distinct()
                .sorted(Comparator.comparing(Verdict::at))
                .toList()
                .forEach(verdict -> add(job, verdict)));
        selected.forEach((job, units) -> units.stream()
                .map(unit -> verdicts.of(job, unit))
                .filter(verdict -> verdict.state() == VerdictState.SUCCESS && !reached.contains(verdict))
                .filter(verdict -> verdicts.formerParents(verdict).anyMatch(reached::contains))
                .forEach(required::add));
        selected.forEach(this::holdDaysOutOfOrder);
        Stream<Verdict> all = selected.entrySet().stream()
                .flatMap(each -> each.getValue().stream().map(unit -> verdicts.of(each.getKey(), unit)));
        List<ChangedDay> changed = verdicts.changedDays(all).stream()
                .filter(day -> chosenSteps(day).isEmpty())
                .toList();
        if (asOneRequest) {
            starts.keepOrderOfDays();
        }
        return new RepairPlan(starts.resumes(), starts.backfills(), follows, conditional, left, changed);
    }

    /** Such a day would stay in the queue, and whoever waits for the repair would wait with it. */
    private void holdDaysOutOfOrder(Job head, List<WorkUnit> units) {
        if (!head.definition().isSet(JobFields.AFTER_PREVIOUS)) {
            return;
        }
        PreviousDayRule rule = new PreviousDayRule(verdicts);
        Predicate<Verdict> runs = step -> reached.contains(step) && !held.containsKey(step);
        for (WorkUnit unit : units) {
            Verdict day = verdicts.of(head, unit);
            List<Verdict> steps = rule.steps(day);
            if (steps.stream().anyMatch(runs)) {
                rule.awaitedBy(day)
                        .filter(before -> !before.undone().stream().allMatch(runs)
                                || rule.steps(before.day()).stream().noneMatch(runs))
                        .map(before -> "it runs only after " + before.name() + ", which is not done"
                                + before.repairCommand().map(": "::concat).orElse(""))
                        .ifPresent(why -> steps.forEach(step -> held.put(step, why)));
            }
        }
    }

    private boolean isWanted(Verdict verdict) {
        return verdict.state().needsRepair()
                || required.contains(verdict)
                || (included.contains(verdict.state())
                        && (verdict.isAdded() || !verdict.state().isDone()))
                || (start.contains(verdict.job())
                        && verdicts.changedDays()
                                .of(verdict)
                                .anyMatch(day -> chosenSteps(day).contains(verdict)));
    }

    /** The steps from which the caller wants this day to run. Empty if today's conditions would then still drop undone work. */
    private List<Verdict> chosenSteps(ChangedDay day) {
        return chosen.computeIfAbsent(day, any -> {
            List<Verdict> steps = verdicts.changedDays().stepsOf(day.first());
            List<Verdict> named =
                    steps.stream().filter(step -> start.contains(step.job())).toList();
            return new LeftOutRule(verdicts).bypassedFork(steps.stream(), named).isEmpty() ? named : List.of();
        });
    }

    private boolean awaitsChoice(Verdict verdict) {
        return verdicts.changedDays()
                .of(verdict)
                .anyMatch(day -> chosenSteps(day).isEmpty());
    }

    /** Why the work cannot start on a changed day: no step is chosen, or a chosen one above it does not run. */
    private Optional<String> whyChanged(Verdict verdict) {
        return verdicts.changedDays()
                .of(verdict)
                .flatMap(day -> {
                    if (chosenSteps(day).isEmpty()) {
                        return Stream.of("the day has changed: " + day.cause().description());
                    }
                    Set<Verdict> above = Lineage.reachable(verdicts.above(verdict), verdicts::above);
                    return chosenSteps(day).stream().filter(above::contains).map(any -> BLOCKED);
                })
                .findFirst();
    }

    private void add(Job job, Verdict verdict) {
        if (verdict.state().isUnderWay()
                || (verdict.state() == VerdictState.NOT_NEEDED && !verdict.isAdded() && !verdict.isUntaken())) {
            return;
        }
        if (verdicts.joinEdits().isCutOff(verdict)) {

            left.add(new RepairPlan.Left(verdict, CUT_OFF + verdicts.joinEdits().advice(verdict)));
            return;
        }
        ParentVerdicts parents = verdicts.parentsOf(job, verdict.unit());
        boolean isSuccess = verdict.state().isDone() && !isWanted(verdict);
        // A run above it starts it whatever its state, so a success is repeated too.
        boolean isFollowing =
                parents.all().anyMatch(reached::contains) && (!isSuccess || parents.restartsJobOnSuccess());
        if ((isWanted(verdict) || (isFollowing && !verdict.isAdded() && !verdict.isUntaken()))
                && whySkipped(job).isEmpty()
                && (isFollowing || !awaitsChoice(verdict))) {
            require(parents);
        }
        boolean lacksParent = (isFollowing && parents.staysBrokenWithout(reached, this::mayHaveSucceeded))
                || needsStaleParent(parents, isFollowing);
        if (lacksParent && (verdict.state() == VerdictState.SUCCESS || verdict.state() == VerdictState.STALE)) {
            outdatedSuccesses.add(verdict);
        }
        if (isSuccess
                && (!isFollowing
                        || lacksParent
                        || (verdict.isUntaken() && whySkipped(job).isPresent()))) {
            return;
        } else if (lacksParent) {
            left.add(new RepairPlan.Left(verdict, whyBlocked(parents)));
            return;
        }
        Optional<String> why = isFollowing ? whySkipped(job) : plan(job, verdict, parents);
        if (why.isPresent()) {
            left.add(new RepairPlan.Left(verdict, why.get()));
            return;
        }
        reached.add(verdict);
        if (isFollowing) {
            follows.add(verdict);
            if (BranchRule.appliesTo(job.definition())
                    || joinsNewestRuns(job, verdict)
                    || mayNeedOwnChainRun(job, verdict, parents)
                    || followsEarlierInstant(job, parents)
                    || parents.all().anyMatch(conditional::contains)) {
                conditional.add(verdict);
            }
        }
    }

    /** A job that follows another parent still starts with a result that is not stale yet. */
    private boolean needsStaleParent(ParentVerdicts parents, boolean isFollowing) {
        return !ParentVerdicts.needsAny(parents.job())
                && parents.all()
                        .filter(outdatedSuccesses::contains)
                        .anyMatch(parent -> !isFollowing || parent.state() == VerdictState.STALE);
    }

    /** Such a join starts only if its other parents have ended since its last start, and no later run has overtaken this one. */
    private boolean joinsNewestRuns(Job job, Verdict verdict) {
        return verdicts.index().of(job).axis.joinsNewestRuns(job)
                && !verdict.unit().isPlainDate();
    }

    /** A chain run has one step for each job, and starts a join by period only for that step's period, by today's setting. */
    private boolean mayNeedOwnChainRun(Job job, Verdict verdict, ParentVerdicts parents) {
        return job.definition().isSet(JobFields.JOIN_PERIOD)
                && (verdict.unit().differsFrom(job.definition().get(JobFields.JOIN_PERIOD))
                        || parents.all()
                                .filter(reached::contains)
                                .flatMap(verdicts::firstJobs)
                                .map(first -> verdicts.below(job, verdicts.jobOf(first), first.unit()))
                                .anyMatch(step -> !step.unit().equals(verdict.unit())));
    }

    /** Only a job with a period of its own is started by the rerun of an instant that is not the last of that period. */
    private boolean followsEarlierInstant(Job job, ParentVerdicts parents) {
        return !job.definition().isSet(JobFields.JOIN_PERIOD)
                && parents.byParent().values().stream()
                        .anyMatch(instants -> instants.stream().anyMatch(reached::contains)
                                && !reached.contains(instants.get(instants.size() - 1)));
    }

    private boolean mayHaveSucceeded(Verdict unknown) {
        return unknown.isForgotten()
                && (!unknown.runs().isEmpty()
                        || !verdicts.jobOf(unknown).state().anchor().isAfter(unknown.at()));
    }

    private static String whyBlocked(ParentVerdicts parents) {

        return parents.fulfilment() == ParentVerdicts.Fulfilment.UNKNOWN ? RepairStartPlanner.UNKNOWN_ABOVE : BLOCKED;
    }

    private void require(ParentVerdicts parents) {
        parents.added()
                .filter(parent -> !reached.contains(parent) && required.add(parent))
                .forEach(parent -> require(verdicts.parentsOf(verdicts.jobOf(parent), parent.unit())));
    }

    /** Returns why it is left as it is. */
    private Optional<String> plan(Job job, Verdict verdict, ParentVerdicts parents) {
        if (verdict.reason().equals(StepReason.LOST) && !isWanted(verdict)) {
            return Optional.of(
                    "its outcome is unknown; include unknown instants to run it again, after settling its run if that is still lost");
        } else if (!isWanted(verdict)) {
            return Optional.of(
                    verdict.state() == VerdictState.CANCELLED
                            ? "it was cancelled, and runs only if you include cancelled instants"
                            : "it may have run already, and runs only if you include unknown instants");
        }
        Optional<String> changed = whyChanged(verdict);
        if (changed.isPresent()) {
            return changed;
        } else if (verdicts.changedDays().lacksFiles(verdict)) {
            return Optional.of(
                    ChangedDay.Cause.FILES_OVERWRITTEN.description() + "; run the first job for that instant");
        } else if (isBlocked(job, verdict, parents)) {
            return Optional.of(whyBlocked(parents));
        } else if (parentsDiffer(job, verdict, parents)) {
            return Optional.of(
                    "its parents ran with different values of an inherited parameter; run all with the same");
        }
        return whyKeyIsMissing(verdict, parents)
                .or(() -> Optional.ofNullable(held.get(verdict)))
                .or(() -> whyNotStartable(job))
                .or(() -> starts.start(job, verdict, parents));
    }

    /** Only if the leader has failed the job for that, since with {@code join: any} another parent may do. */
    private Optional<String> whyKeyIsMissing(Verdict verdict, ParentVerdicts parents) {
        return verdicts.decisionOf(verdict)
                .filter(decision -> decision.reason().code().equals(StepReason.MISSING_KEY))
                .flatMap(decision -> parents.missingKey())
                .map(missing -> advisor.whereToBegin(missing.getKey(), "lacks the key " + missing.getValue()));
    }

    /** A resume would start the join whatever its parents had. */
    private boolean parentsDiffer(Job job, Verdict verdict, ParentVerdicts parents) {
        return verdicts.index().of(job).find(verdict.unit()).stream()
                .flatMap(JobOutcomes.UnitRecords::records)
                .filter(record -> record.reason().code().equals(StepReason.PARAMS_DIFFER))
                .anyMatch(refusal -> Stream.concat(parents.all(), Stream.of(verdict))
                        .flatMap(each -> each.run().stream())
                        .noneMatch(
                                run -> run.stamp().at().isAfter(refusal.stamp().at())));
    }

    /** A job that has run before can run again although its parents' records have expired. */
    private static boolean isBlocked(Job job, Verdict verdict, ParentVerdicts parents) {
        if (!job.definition().hasParents()) {
            return false;
        }
        ParentVerdicts.Fulfilment fulfilment = parents.fulfilment();
        boolean forgotten = fulfilment == ParentVerdicts.Fulfilment.UNKNOWN
                && !verdict.runs().isEmpty()
                && parents.all()
                        .noneMatch(parent -> parent.state() == VerdictState.UNKNOWN
                                && (!parent.isForgotten()
                                        || verdict.runs().get(0).ranWithout(parent.job())));
        // A join of the newest runs has no verdict of each parent for its instant.
        boolean joinedBefore = fulfilment == ParentVerdicts.Fulfilment.NOT_NEEDED
                && !verdict.runs().isEmpty();
        return parents.hasStale()
                || parents.added().findAny().isPresent()
                || !(fulfilment == ParentVerdicts.Fulfilment.MET || forgotten || joinedBefore);
    }

    private Optional<String> whyNotStartable(Job job) {
        return caller.may(Role.RUN, job.definition())
                ? whySkipped(job).or(() -> whyPaused(job))
                : Optional.of("you lack the role run for it");
    }

    private Optional<String> whyPaused(Job step) {
        return PipelineHead.of(step.definition(), verdicts.source().graph().jobs())
                .filter(head -> head.definition().disabled() || suspended.test(head))
                .map(head -> "its pipeline is " + (head.definition().disabled() ? "disabled" : "suspended"));
    }

    private Optional<String> whySkipped(Job job) {
        if (job.definition().disabledOrRetired()) {
            return Optional.of("the job is disabled");
        }
        return Optional.of("the job is suspended").filter(any -> suspended.test(job));
    }
}
