package io.dkron.core.verdict;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Plans the repair of a pipeline's instants: it starts the topmost jobs whose work is missing, and the others follow. For one use. */
public final class RepairPlanner {
    private static final String BLOCKED = "a job above it is disabled or not done, and is not repaired";
    private static final String REPLACED =
            "a new job above it may be a renamed one whose work is done; to run that job too,"
                    + " repair only this instant and include added steps";
    private static final String CUT_OFF = "since an edit it depends on a join whose other parent has no such instant; ";
    private static final String UNKNOWN_ABOVE =
            "a job above it has no record of that work; repair the time of that job too, and include unknown instants";

    private final VerdictReader verdicts;
    private final Caller caller;
    private final Set<VerdictState> included;
    private final Predicate<Job> suspended;
    private final OverlapScopeRule.Decision scopes;
    private final ChainRunChooser chains;
    private final PipelineEditRule edits;
    private final RerunAdvisor advisor;

    /**
     * What is done, but has to run: added jobs above undone work, and jobs that the rerun of a former parent would make stale.
     * Shared by the drafts of one plan.
     */
    private final Set<Verdict> required;

    private final Set<Verdict> reached = new HashSet<>();

    /** The successes that the repair outdates and cannot repeat. */
    private final Set<Verdict> turningStale = new HashSet<>();

    private final Map<String, RepairPlan.Resume> resumes = new LinkedHashMap<>();
    private final Map<JobName, RepairPlan.Range> backfills = new LinkedHashMap<>();
    private final List<Verdict> follows = new ArrayList<>();
    private final Set<Verdict> conditional = new HashSet<>();
    private final List<RepairPlan.Left> left = new ArrayList<>();

    /** @param included those of {@code UNKNOWN} and {@code CANCELLED} that the caller wants run too, and {@code NOT_NEEDED} for added jobs */
    public RepairPlanner(VerdictReader verdicts, Caller caller, Set<VerdictState> included, Predicate<Job> suspended) {
        this(
                verdicts,
                new PipelineEditRule(verdicts),
                caller,
                included,
                suspended,
                OverlapScopeRule.Decision.NONE,
                new HashSet<>());
    }

    private RepairPlanner(
            VerdictReader verdicts,
            PipelineEditRule edits,
            Caller caller,
            Set<VerdictState> included,
            Predicate<Job> suspended,
            OverlapScopeRule.Decision scopes,
            Set<Verdict> required) {
        this.required = required;
        chains = new ChainRunChooser(verdicts);
        advisor = new RerunAdvisor(verdicts, edits, caller);
        this.edits = edits;
        this.scopes = scopes;
        this.verdicts = verdicts;
        this.caller = caller;
        this.included = included;
        this.suspended = suspended;
    }

    /** @param selected the units to repair, in order, for each job after those of its parents */
    public RepairPlan plan(Map<Job, List<WorkUnit>> selected) {
        RepairPlan plan = draft(selected, OverlapScopeRule.Decision.NONE);
        OverlapScopeRule.Decision decision = new OverlapScopeRule(
                        verdicts,
                        caller,
                        plan,
                        first -> canRestart(first, selected),
                        job -> whySkipped(job).isPresent())
                .decide();
        return decision.equals(OverlapScopeRule.Decision.NONE) ? plan : draft(selected, decision);
    }

    private boolean canRestart(Verdict first, Map<Job, List<WorkUnit>> selected) {
        return first.state() == VerdictState.SUCCESS
                && selected.entrySet().stream()
                        .anyMatch(each -> each.getKey().name().equals(first.job())
                                && each.getValue().contains(first.unit())
                                && whyNotStartable(each.getKey()).isEmpty());
    }

    /** A draft can find that jobs further up have to run, so it is repeated until it finds no more. */
    private RepairPlan draft(Map<Job, List<WorkUnit>> selected, OverlapScopeRule.Decision decision) {
        RepairPlan plan;
        int known;
        do {
            known = required.size();
            plan = new RepairPlanner(verdicts, edits, caller, included, suspended, decision, required).draft(selected);
        } while (required.size() > known);
        return plan;
    }

    private RepairPlan draft(Map<Job, List<WorkUnit>> selected) {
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
        List<RepairPlan.Resume> oldestFirst = resumes.values().stream()
                .sorted(Comparator.comparing(resume -> resume.verdicts().get(0).at()))
                .toList();
        return new RepairPlan(oldestFirst, List.copyOf(backfills.values()), follows, conditional, left);
    }

    private boolean isWanted(Verdict verdict) {
        return verdict.state().needsRepair()
                || required.contains(verdict)
                || (included.contains(verdict.state())
                        && (verdict.isAdded() || !verdict.state().isDone()))
                || scopes.restarted().contains(verdict);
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
                && !wouldRepeatParent(verdict, parents)) {
            require(parents);
        }
        boolean lacksParent = (isFollowing && parents.staysBrokenWithout(reached, this::mayHaveSucceeded))
                || needsStaleParent(parents, isFollowing);
        if (lacksParent && (verdict.state() == VerdictState.SUCCESS || verdict.state() == VerdictState.STALE)) {
            turningStale.add(verdict);
        }
        if (isSuccess
                && (!isFollowing
                        || lacksParent
                        || (verdict.isUntaken() && whySkipped(job).isPresent()))) {
            return;
        } else if (lacksParent) {
            left.add(new RepairPlan.Left(verdict, whyBlocked(verdict, parents)));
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
                    || parents.all().anyMatch(conditional::contains)) {
                conditional.add(verdict);
            }
        }
    }

    /** A job that follows another parent still starts with a result that is not stale yet. */
    private boolean needsStaleParent(ParentVerdicts parents, boolean isFollowing) {
        return !ParentVerdicts.needsAny(parents.job())
                && parents.all()
                        .filter(turningStale::contains)
                        .anyMatch(parent -> !isFollowing || parent.state() == VerdictState.STALE);
    }

    /** Such a join starts only if its other parents have ended since its last start, and no later run has overtaken this one. */
    private boolean joinsNewestRuns(Job job, Verdict verdict) {
        return verdicts.index().of(job).axis.joinsNewestRuns(job)
                && !verdict.unit().isPlainDate();
    }

    private boolean mayHaveSucceeded(Verdict unknown) {
        return unknown.isForgotten()
                && (!unknown.runs().isEmpty()
                        || !verdicts.jobOf(unknown).state().anchor().isAfter(unknown.at()));
    }

    private boolean wouldRepeatParent(Verdict verdict, ParentVerdicts parents) {
        return !included.contains(VerdictState.NOT_NEEDED) && edits.hasReplacedParent(verdict, parents);
    }

    private String whyBlocked(Verdict verdict, ParentVerdicts parents) {
        if (parents.fulfilment() == ParentVerdicts.Fulfilment.UNKNOWN && !wouldRepeatParent(verdict, parents)) {
            return UNKNOWN_ABOVE;
        }
        return wouldRepeatParent(verdict, parents) ? REPLACED : BLOCKED;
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
        Optional<PipelineEditRule.CutOff> cutOff = edits.cutOff(verdict);
        if (cutOff.isPresent() && !parents.hasStale()) {
            return Optional.of(advisor.describe(cutOff.get()));
        } else if (isBlocked(job, verdict, parents)) {
            return Optional.of(whyBlocked(verdict, parents));
        } else if (parentsDiffer(job, verdict, parents)) {
            return Optional.of(
                    "its parents ran with different values of an inherited parameter; run all with the same");
        }
        return whyKeyIsMissing(verdict, parents)
                .or(() -> whyNotStartable(job))
                .or(() -> Optional.ofNullable(scopes.withheld().get(verdict)))
                .or(() -> whyWorkIsDropped(List.of(verdict)))
                .or(() -> start(job, verdict, parents));
    }

    /** It gives the same command as for that work itself, since following two would repeat jobs. */
    private Optional<String> whyWorkIsDropped(List<Verdict> restarted) {
        return edits.droppedBy(restarted)
                .map(cut -> "starting it would leave out other undone work: " + advisor.describe(cut));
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
        return caller.may(Role.RUN, job.definition()) ? whySkipped(job) : Optional.of("you lack the role run for it");
    }

    private Optional<String> whySkipped(Job job) {
        if (job.definition().disabledOrRetired()) {
            return Optional.of("the job is disabled");
        }
        return Optional.of("the job is suspended").filter(any -> suspended.test(job));
    }

    private Optional<String> start(Job job, Verdict verdict, ParentVerdicts parents) {
        Optional<RepairPlan.Resume> planned = plannedFor(job, verdict);
        Optional<ChainRunSteps> kept = planned.isPresent()
                ? planned.filter(resume -> !resume.isNew()).map(RepairPlan.Resume::chain)
                : chains.kept(job, verdict, resumes::containsKey);
        if (kept.isEmpty() && !job.definition().hasParents() && chains.suitsBackfill(job, verdict)) {
            backfills
                    .computeIfAbsent(job.name(), name -> new RepairPlan.Range(name, new ArrayList<>()))
                    .verdicts()
                    .add(verdict);
            return Optional.empty();
        }
        Optional<ChainRunSteps> chain =
                planned.map(RepairPlan.Resume::chain).or(() -> kept).or(() -> chains.created(job, verdict));
        if (chain.isEmpty()
                || (kept.isEmpty()
                        && job.definition().hasParents()
                        && parents.fulfilment() == ParentVerdicts.Fulfilment.UNKNOWN)) {
            return Optional.of(
                    job.definition().hasParents()
                            ? "the results of the jobs above it are not kept; run the first job for that instant"
                            : "its parameters are not kept; run the job with them for that instant");
        }
        if (parents.fulfilment() == ParentVerdicts.Fulfilment.UNKNOWN
                && !chains.keepsUnknownParents(chain.get(), job, parents)) {
            return Optional.of(UNKNOWN_ABOVE);
        }
        Optional<Verdict> lacking = chains.parentWithoutResult(chain.get(), job, parents);
        if (lacking.isPresent()) {
            return Optional.of(advisor.whereToBegin(lacking.get(), "is not kept"));
        }
        Optional<String> dropping = planned.isPresent() ? Optional.empty() : whyWorkIsDropped(undoneIn(chain.get()));
        if (dropping.isPresent()) {
            return dropping;
        } else if (kept.isPresent()) {
            return resume(kept.get(), verdict);
        }
        add(chain.get(), true, verdict);
        return Optional.empty();
    }

    /** A resume also starts the outdated siblings of its jobs, so two for the same work would both run them. */
    private Optional<RepairPlan.Resume> plannedFor(Job job, Verdict verdict) {
        if (verdict.unit().span().isPresent()) {
            return Optional.empty(); // a period has several chain runs, of which the last counts
        }
        return resumes.values().stream()
                .filter(resume -> resume.verdicts()
                                .get(0)
                                .unit()
                                .name()
                                .equals(verdict.unit().name())
                        && resume.chain().stepOf(job).isPresent()
                        && verdicts.of(job, resume.chain().run()).unit().equals(verdict.unit()))
                .findFirst();
    }

    private Optional<String> resume(ChainRunSteps chain, Verdict verdict) {
        if (chain.run().finishedAt().isEmpty()) {
            return Optional.of("its chain run is still running; repair it when that has ended");
        }
        if (chain.steps().values().stream().anyMatch(step -> isUnwanted(step, chain.run()))) {
            return Optional.of("resuming its chain run would also start a job that is cancelled, unknown or under way");
        }
        add(chain, false, verdict);
        return Optional.empty();
    }

    private void add(ChainRunSteps chain, boolean isNew, Verdict verdict) {
        resumes.computeIfAbsent(chain.run().id(), id -> new RepairPlan.Resume(chain, isNew, new ArrayList<>(), reached))
                .verdicts()
                .add(verdict);
    }

    /** A resume may start any of them, not only the job that it is made for. */
    private List<Verdict> undoneIn(ChainRunSteps chain) {
        return chain.steps().values().stream()
                .flatMap(step -> verdicts.source().graph().jobs().apply(step.job()).stream())
                .map(job -> verdicts.of(job, chain.run()))
                .filter(verdict -> !verdict.state().isDone())
                .toList();
    }

    /** A resume starts all steps that did not succeed, unless a later run has. */
    private boolean isUnwanted(ChainStep step, ChainRun chain) {
        return ResumePlan.isResumable(step)
                && verdicts.source()
                        .graph()
                        .jobs()
                        .apply(step.job())
                        .map(job -> verdicts.of(job, chain))
                        .filter(verdict -> !verdict.state().isDone() && !isWanted(verdict))
                        .isPresent();
    }
}
