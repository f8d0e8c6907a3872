package io.dkron.core.situation;

import static io.dkron.core.situation.SituationState.NOT_REACHED;
import static io.dkron.core.situation.SituationState.SKIPPED;
import static io.dkron.core.situation.SituationState.SUCCESS;
import static io.dkron.core.situation.SituationState.UNKNOWN;
import static io.dkron.core.situation.SituationState.WAITING;

import io.dkron.core.chain.BlockerRule;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Need;
import io.dkron.core.queue.DropReason;
import io.dkron.core.time.Nanos;
import io.dkron.core.verdict.ChangedDay;
import io.dkron.core.verdict.VerdictState;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** Explains why a job of a pipeline has not started. For one request. */
final class StepExplainer {
    static final String NOT_NEEDED = "not-needed";

    private final JobFacts facts;
    private final TimeFormatter times;
    private final AncestorFold<ChainRunSteps> chains;
    private final AncestorFold<Instant> activity;
    private final AncestorFold<Job> failures;
    private final AncestorFold<Job> held;
    private final MissedParentExplainer misses;
    private final ChainRunExplainer resumes;
    private final JobArchive archive;
    private final boolean isDetailed;

    /** @param isDetailed whether it reads what is too costly for a list of jobs */
    StepExplainer(JobFacts facts, TimeFormatter times, WaitExplainer waits, JobArchive archive, boolean isDetailed) {
        this.isDetailed = isDetailed;
        this.facts = facts;
        this.times = times;
        this.archive = archive;
        chains = new AncestorFold<>(
                facts,
                facts::parents,
                root -> facts.dependents().apply(root.name()).isEmpty()
                        ? Optional.empty()
                        : archive.currentChainRun(root),
                BinaryOperator.maxBy(Comparator.comparing(ChainRunSteps::run, ChainRunSteps.CURRENT_LAST)));
        activity = new AncestorFold<>(
                facts,
                facts::parents,
                job -> Optional.of(job.state().status() == JobStatus.RUNNING ? Instant.MAX : JobFacts.lastEnd(job)),
                BinaryOperator.maxBy(Instant::compareTo));
        failures = new AncestorFold<>(
                facts,
                facts::regularParents,
                job -> Optional.of(job).filter(above -> JobHealth.hasLastRunFailed(above) && !showsTasks(above)),
                BinaryOperator.maxBy(Comparator.comparing(JobFacts::lastStart)));
        held = new AncestorFold<>(
                facts,
                facts::regularParents,
                job -> Optional.of(job).filter(waits::holdsPipeline),
                (nearest, other) -> nearest);
        misses = new MissedParentExplainer(facts, times);
        resumes = new ChainRunExplainer(facts, archive);
    }

    /** Whether it is a head whose status may be that of a task. Such a failure leaves no day of a step undone. */
    private static boolean showsTasks(Job job) {
        return job.definition().isHead()
                && job.definition().takesTasks()
                && !job.definition().startsByItself();
    }

    /** What is going on above the job outside a chain run: a run that has yet to start, or one that gave way to another. */
    Stream<SituationReason> ofPipelineStart(Job job) {
        if (!job.definition().hasParents() || job.definition().disabledOrRetired()) {
            return Stream.empty();
        }
        return Stream.concat(
                held
                        .above(job.name())
                        .map(above -> new SituationReason(
                                        WAITING,
                                        StepReason.PARENTS,
                                        "Waiting for " + facts.name(above.name()) + ", whose run has not started yet.")
                                .with("jobs", facts.visible(List.of(above.name()))))
                        .stream(),
                misses.ofOverlap(job, expectedSince(job)).stream());
    }

    private static Instant expectedSince(Job job) {
        return Collections.max(List.of(JobFacts.lastStart(job), job.state().anchor()));
    }

    /** What has happened above the job since it last ran. It reads no chain run for a job that ran after all its ancestors. */
    Optional<SituationReason> ofFollower(Job job) {
        if (!job.definition().hasParents() || job.definition().disabledOrRetired()) {
            return Optional.empty();
        }
        Instant lastStart = isBehindFailure(job) ? Instant.MIN : JobFacts.lastStart(job);
        Optional<ChainRunSteps> chain =
                activity.above(job.name()).filter(lastStart::isBefore).flatMap(any -> chains.above(job.name()));
        Optional<SituationReason> step = chain.flatMap(its -> ofStep(job, its)
                .filter(reason -> lastStart.isBefore(
                        reason.state() == NOT_REACHED
                                ? its.run().finishedAt().orElse(its.run().startedAt())
                                : its.run().startedAt()))
                .filter(any -> !isDoneSince(job, its.run())));
        Instant expectedSince = expectedSince(job);
        Instant explainedUntil =
                step.isPresent() ? chain.orElseThrow().run().finishedAt().orElse(Instant.MAX) : expectedSince;
        return misses.ofMiss(job, explainedUntil)
                .or(() -> chain.isPresent() ? step : ofFailureAbove(job, expectedSince));
    }

    /** A backfill changes no status, so only the verdict tells. That is read only if the job has run at all since. */
    private boolean isDoneSince(Job job, ChainRun chain) {
        return chain.finishedAt()
                        .filter(Nanos.instant(job.state().lastNumber())::isAfter)
                        .isPresent()
                && facts.verdicts(archive, List.of()).reader().of(job, chain).state() == VerdictState.SUCCESS;
    }

    /** A rerun for an old instant can be the job's last run. It says nothing about a newer instant that failed above. */
    private boolean isBehindFailure(Job job) {
        PipelineGraph graph = new PipelineGraph(facts.jobs(), facts::timetable);
        return failures.above(job.name())
                .flatMap(above -> above.state().lastInstant())
                .flatMap(failed -> job.state().lastInstant().filter(own -> graph.isOlder(job.name(), own, failed)))
                .isPresent();
    }

    /** No chain run is kept, as after a restore. The job must not look healthy for that. */
    private Optional<SituationReason> ofFailureAbove(Job job, Instant since) {
        return failures.above(job.name())
                .filter(above -> JobFacts.lastStart(above).isAfter(since))
                .map(above -> new SituationReason(
                                NOT_REACHED,
                                StepReason.CONDITION,
                                "Not reached: " + facts.name(above.name()) + " failed.")
                        .with("jobs", facts.visible(List.of(above.name()))));
    }

    /** Adds the chain run to the result of the job's last run, if that was a step of the current one. */
    SituationReason withCurrentChain(Job job, SituationReason result) {
        return chains.including(job.name())
                .filter(chain -> chain.stepOf(job)
                        .flatMap(ChainStep::run)
                        .filter(run -> JobFacts.lastResult(job)
                                .filter(last -> last.group() == run.group())
                                .isPresent())
                        .isPresent())
                .map(chain -> withChain(
                        job,
                        chain,
                        resumes.failedBeforeCancel(chain.stepOf(job).orElseThrow())
                                ? result.followedBy("It was then cancelled.")
                                : result))
                .orElse(result);
    }

    /** @param chain the newest one for its instant */
    SituationReason withChain(Job job, ChainRunSteps chain, SituationReason reason) {
        ChainRun run = chain.run();
        Optional<ChainStep> own = chain.stepOf(job);
        SituationReason linked = own.filter(any -> isDetailed)
                .flatMap(resumes::listProblem)
                .map(problem -> reason.followedBy("It did not start: " + problem + "."))
                .orElse(reason)
                .with("chain_run", run.id());
        if (own.filter(step -> step.status().isTolerated()).isPresent()) {
            return new SituationReason(linked.state(), StepReason.TOLERATED, linked.message(), linked.details())
                    .followedBy("The failure is tolerated (allow_failure).");
        }
        if (Set.of(SUCCESS, WAITING).contains(reason.state()) || reason.code().equals(NOT_NEEDED)) {
            return linked;
        }
        Optional<ChangedDay> changed = changedDay(chain);
        if (changed.isPresent()) {
            return linked.withAdvice("Its day has changed: " + resumes.advisor().describe(changed.get()));
        }
        String command = "dkron chain resume " + run.id()
                + own.flatMap(resumes::parentToRepeat)
                        .map(parent -> " --from " + parent)
                        .orElse("");
        if (own.filter(step -> resumes.resumeReaches(run, chain.steps(), step)).isPresent()) {
            return linked.with("resumable", true).withAdvice("Once the cause is fixed: " + command);
        }
        List<JobName> suspended = resumes.suspended(run, chain.steps().values());
        return suspended.isEmpty()
                ? linked
                : linked.withAdvice("Once " + facts.names(suspended) + " is no longer suspended: " + command);
    }

    /** A plain resume is refused then. That takes the verdicts, so a list asks only if a step gives it cause. */
    private Optional<ChangedDay> changedDay(ChainRunSteps chain) {
        Collection<ChainStep> steps = chain.steps().values();
        return isDetailed
                        || steps.stream().anyMatch(step -> step.reason().code().equals(StepReason.WORKSPACE_GONE))
                ? resumes.changedDay(chain.run(), steps)
                : Optional.empty();
    }

    /** Empty if the job has a run in this chain run, or takes no part in it. */
    Optional<SituationReason> ofStep(Job job, ChainRunSteps chain) {
        // A step gets its record when its first parent ends.
        Optional<ChainStep> found = chain.stepOf(job)
                .or(() -> Optional.of(ChainStep.of(job, StepState.WAITING, StepReason.NONE))
                        .filter(any -> chain.run().finishedAt().isEmpty()));
        String when = " for "
                + times.format(
                        job, chain.run().at(), found.flatMap(ChainStep::unit).or(chain.run()::unit))
                + ": ";
        return found.filter(step -> step.run().isEmpty())
                .flatMap(step -> switch (step.state()) {
                    case READY, QUEUED, RUNNING, SUCCESS -> Optional.<SituationReason>empty();
                    case WAITING -> ofWaiting(step, chain);
                    case DEFERRED -> Optional.of(ofDeferred(job, step, when));
                    case NOT_REACHED -> Optional.of(ofUnreached(step, chain, when));
                    case SKIPPED -> Optional.of(stated(SKIPPED, "Skipped" + when, step));
                    case FAILED -> Optional.of(stated(SKIPPED, "Failed without a start" + when, step));
                    case CANCELLED ->
                        Optional.of(new SituationReason(
                                SKIPPED, "cancelled", "Skipped" + when + DropReason.CANCELLED.description() + "."));
                    case UNKNOWN ->
                        Optional.of(new SituationReason(
                                UNKNOWN, "no-record", "Unknown" + when + "its outcome was not recorded."));
                })
                .map(reason -> withChain(job, chain, reason));
    }

    private Optional<SituationReason> ofWaiting(ChainStep step, ChainRunSteps chain) {
        List<JobName> awaited = step.needs().stream()
                .map(Need::job)
                .filter(parent -> !chain.steps().containsKey(parent)
                        || !chain.steps().get(parent).state().ended())
                .toList();
        return awaited.isEmpty() ? Optional.empty() : Optional.of(waitingFor(awaited));
    }

    private SituationReason waitingFor(List<JobName> parents) {
        return new SituationReason(WAITING, StepReason.PARENTS, "Waiting for " + facts.names(parents) + ".")
                .with("jobs", facts.visible(parents));
    }

    /** The parents end in other chain runs. One that has failed since will not come by itself. */
    private SituationReason ofDeferred(Job job, ChainStep step, String when) {
        if (!step.reason().code().equals(StepReason.PARENTS)) {
            return stated(WAITING, "Not started" + when, step);
        }
        List<JobName> failed = JobFacts.regular(step.needs()).stream()
                .filter(step.reason().parents()::contains)
                .filter(name -> facts.jobs()
                        .apply(name)
                        .filter(parent -> JobHealth.hasLastRunFailed(parent)
                                && parent.state().live().isEmpty()
                                && JobFacts.lastStart(parent).isAfter(JobFacts.lastStart(job)))
                        .isPresent())
                .toList();
        return failed.isEmpty()
                ? waitingFor(step.reason().parents())
                : new SituationReason(
                                NOT_REACHED,
                                StepReason.CONDITION,
                                "Not reached" + when + facts.names(failed) + " failed.")
                        .with("jobs", facts.visible(failed));
    }

    /** Names the jobs at which the chain run broke, however far above they are. */
    private SituationReason ofUnreached(ChainStep step, ChainRunSteps chain, String when) {
        if (!BlockerRule.isBlocked(step)) {
            return stated(
                    step.isUnjudged() || !step.reason().parents().isEmpty() ? NOT_REACHED : SKIPPED,
                    "Not reached" + when,
                    step);
        }
        List<JobName> causes = new BlockerRule(chain.steps()).blockers(step);
        if (causes.isEmpty()) {
            return new SituationReason(
                    SKIPPED,
                    NOT_NEEDED,
                    "Not needed" + when
                            + step.reason()
                                    .visibleTo(facts::isVisible)
                                    .describe(facts.names(step.reason().parents())) + ".");
        }
        List<String> phrases = causes.stream()
                .map(name -> facts.name(name) + " "
                        + Optional.ofNullable(chain.steps().get(name))
                                .filter(any -> facts.isVisible(name))
                                .map(this::verb)
                                .orElse("did not succeed"))
                .distinct()
                .toList();
        return new SituationReason(
                        NOT_REACHED, step.reason().code(), "Not reached" + when + MessageText.list(phrases) + ".")
                .with("jobs", facts.visible(causes));
    }

    private String verb(ChainStep step) {
        return switch (step.state()) {
            case FAILED -> "failed";
            case CANCELLED -> resumes.failedBeforeCancel(step) ? "failed, and was then cancelled" : "was cancelled";
            case SKIPPED -> "was skipped";
            default -> "did not run";
        };
    }

    private SituationReason stated(SituationState state, String head, ChainStep step) {
        StepReason why = step.reason().visibleTo(facts::isVisible);
        return new SituationReason(
                        state,
                        why.code(),
                        head + why.describe(why.parents().isEmpty() ? "its parents" : facts.names(why.parents())) + ".")
                .with("jobs", facts.visible(why.parents()));
    }
}
