package io.dkron.core.verdict;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.ParameterValues;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Plans the repair of a pipeline's instants: it starts the topmost jobs whose work is missing, and the others follow. For one use. */
public final class RepairPlanner {
    private static final int MAX_SALT = 1_000_000; // in nanoseconds of a group number
    private static final String BLOCKED = "a job above it is disabled or not done, and is not repaired";

    private final VerdictReader verdicts;
    private final Caller caller;
    private final Set<VerdictState> included;
    private final Predicate<Job> suspended;
    private final OverlapScopeRule.Decision scopes;
    private final Set<Verdict> reached = new HashSet<>();
    private final Map<String, RepairPlan.Resume> resumes = new LinkedHashMap<>();
    private final Map<JobName, RepairPlan.Range> backfills = new LinkedHashMap<>();
    private final List<Verdict> follows = new ArrayList<>();
    private final List<RepairPlan.Left> left = new ArrayList<>();

    /** @param included those of {@code UNKNOWN} and {@code CANCELLED} that the caller wants run too */
    public RepairPlanner(VerdictReader verdicts, Caller caller, Set<VerdictState> included, Predicate<Job> suspended) {
        this(verdicts, caller, included, suspended, OverlapScopeRule.Decision.NONE);
    }

    private RepairPlanner(
            VerdictReader verdicts,
            Caller caller,
            Set<VerdictState> included,
            Predicate<Job> suspended,
            OverlapScopeRule.Decision scopes) {
        this.scopes = scopes;
        this.verdicts = verdicts;
        this.caller = caller;
        this.included = included;
        this.suspended = suspended;
    }

    /** @param selected the instants to repair, in order, for each job after those of its parents */
    public RepairPlan plan(Map<Job, List<Instant>> selected) {
        RepairPlan plan = draft(selected);
        OverlapScopeRule.Decision decision = new OverlapScopeRule(
                        verdicts,
                        caller,
                        plan,
                        first -> canRestart(first, selected),
                        job -> whySkipped(job).isPresent())
                .decide();
        return decision.equals(OverlapScopeRule.Decision.NONE)
                ? plan
                : new RepairPlanner(verdicts, caller, included, suspended, decision).draft(selected);
    }

    private boolean canRestart(Verdict first, Map<Job, List<Instant>> selected) {
        return first.state() == VerdictState.SUCCESS
                && selected.entrySet().stream()
                        .anyMatch(each -> each.getKey().name().equals(first.job())
                                && each.getValue().contains(first.at())
                                && whyNotStartable(each.getKey()).isEmpty());
    }

    private RepairPlan draft(Map<Job, List<Instant>> selected) {
        selected.forEach((job, instants) -> instants.forEach(at -> add(job, verdicts.ofInstant(job, at))));
        List<RepairPlan.Resume> oldestFirst = resumes.values().stream()
                .sorted(Comparator.comparing(resume -> resume.verdicts().get(0).at()))
                .toList();
        return new RepairPlan(oldestFirst, List.copyOf(backfills.values()), follows, left);
    }

    private boolean isWanted(Verdict verdict) {
        return verdict.state().needsRepair()
                || included.contains(verdict.state())
                || scopes.restarted().contains(verdict);
    }

    private void add(Job job, Verdict verdict) {
        if (verdict.state().isUnderWay() || verdict.state() == VerdictState.NOT_NEEDED) {
            return;
        }
        ParentVerdicts parents = verdicts.parentsOf(job, verdict.at());
        boolean isSuccess =
                verdict.state() == VerdictState.SUCCESS && !scopes.restarted().contains(verdict);
        // A run above it starts it whatever its state, so a success is repeated too.
        boolean isFollowing =
                parents.all().anyMatch(reached::contains) && (!isSuccess || parents.restartsJobOnSuccess());
        boolean lacksParent = isFollowing && parents.staysBrokenWithout(reached);
        if (isSuccess && (!isFollowing || lacksParent)) {
            return;
        } else if (lacksParent) {
            left.add(new RepairPlan.Left(verdict, BLOCKED));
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
        }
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
        } else if (isBlocked(job, verdict, parents)) {
            return Optional.of(BLOCKED);
        }
        return whyNotStartable(job)
                .or(() -> Optional.ofNullable(scopes.withheld().get(verdict)))
                .or(() -> start(job, verdict));
    }

    /** A job that has run before can run again although its parents' records have expired. */
    private static boolean isBlocked(Job job, Verdict verdict, ParentVerdicts parents) {
        if (!job.definition().hasParents()) {
            return false;
        }
        ParentVerdicts.Fulfilment fulfilment = parents.fulfilment();
        boolean forgotten = fulfilment == ParentVerdicts.Fulfilment.UNKNOWN
                && !verdict.runs().isEmpty()
                && parents.all().noneMatch(parent -> parent.state() == VerdictState.UNKNOWN && !parent.isForgotten());
        // A join of the newest runs has no verdict of each parent for its instant.
        boolean joinedBefore = fulfilment == ParentVerdicts.Fulfilment.NOT_NEEDED
                && !verdict.runs().isEmpty();
        return parents.hasStale() || !(fulfilment == ParentVerdicts.Fulfilment.MET || forgotten || joinedBefore);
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

    private Optional<String> start(Job job, Verdict verdict) {
        Optional<ChainRunSteps> chain = chainOf(job, verdict);
        if (chain.isPresent()) {
            return resume(chain.get(), verdict);
        } else if (job.definition().hasParents()) {
            Optional<ChainRunSteps> created = newChain(job, verdict.at());
            created.ifPresent(its -> add(its, true, verdict));
            return Optional.of("the results of the jobs above it are not kept; run the first job for that instant")
                    .filter(any -> created.isEmpty());
        } else if (!verdicts.isScheduled(job, verdict.at())) {
            return Optional.of("the schedule does not have this instant; run the job with at");
        }
        backfills
                .computeIfAbsent(job.name(), name -> new RepairPlan.Range(name, new ArrayList<>()))
                .verdicts()
                .add(verdict);
        return Optional.empty();
    }

    /** One that began at a first job has all branches. A chain run that deferred the job for an earlier instant has old results. */
    private Optional<ChainRunSteps> chainOf(Job job, Verdict verdict) {
        return verdicts.chainsOf(job, verdict.at()).stream()
                .filter(chain -> chain.stepOf(job).isPresent())
                .max(Comparator.comparing((ChainRunSteps chain) ->
                                resumes.containsKey(chain.run().id()))
                        .thenComparing(chain -> chain.steps().values().stream().anyMatch(ChainStep::isEntryPoint))
                        .thenComparing(chain ->
                                !chain.stepOf(job).orElseThrow().reason().code().equals(StepReason.LATER_INSTANT))
                        .thenComparing(chain -> chain.run().startedAt()));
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
        resumes.computeIfAbsent(chain.run().id(), id -> new RepairPlan.Resume(chain, isNew, new ArrayList<>()))
                .verdicts()
                .add(verdict);
    }

    /** A chain run for a first job's success that did not start this job, as if it had not reached any follower. */
    private Optional<ChainRunSteps> newChain(Job job, Instant at) {
        VerdictSource source = verdicts.source();
        // After a restore, the nodes would refuse the run keys of a chain run that the store has forgotten.
        long salt = source.archive()
                .restoredAt()
                .map(time -> time.getEpochSecond() % MAX_SALT + 1)
                .orElse(0L);
        Set<String> taken = verdicts.chainsOf(job, at).stream()
                .map(chain -> chain.run().id())
                .collect(Collectors.toSet());
        return source.graph().roots(job.name()).stream()
                .flatMap(root -> verdicts
                        .lastOfAncestor(root, job, at)
                        .flatMap(verdict -> ResumePreparer.success(verdict)
                                .map(run -> ChainRunIds.late(root.state().uid(), run.group() + salt))
                                .map(id -> unreached(id, root, verdict.at(), source)))
                        .stream())
                .filter(chain -> !taken.contains(chain.run().id()))
                .findFirst();
    }

    private static ChainRunSteps unreached(String id, Job root, Instant at, VerdictSource source) {
        Map<JobName, ChainStep> steps = source.withDescendants(root.name()).stream()
                .collect(Collectors.toMap(
                        Job::name, each -> ChainStep.of(each, StepState.NOT_REACHED, StepReason.NONE)));
        ChainRun.Origin origin = new ChainRun.Origin(
                Trigger.MANUAL,
                "",
                at,
                ParameterValues.withDefaults(root.definition(), new TreeMap<>()),
                Optional.empty(),
                true);
        return new ChainRunSteps(
                ChainRun.opened(id, root.name(), origin, source.now()).ended(steps.values(), source.now()), steps);
    }

    /** A resume starts all steps that did not succeed, unless a later run has. */
    private boolean isUnwanted(ChainStep step, ChainRun chain) {
        return ResumePlan.isResumable(step)
                && verdicts.source()
                        .graph()
                        .jobs()
                        .apply(step.job())
                        .flatMap(job -> verdicts.of(job, chain))
                        .filter(verdict -> !verdict.state().isDone() && !isWanted(verdict))
                        .isPresent();
    }
}
