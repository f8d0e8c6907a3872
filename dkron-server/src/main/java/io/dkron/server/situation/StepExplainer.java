package io.dkron.server.situation;

import static io.dkron.server.situation.SituationState.NOT_REACHED;
import static io.dkron.server.situation.SituationState.SKIPPED;
import static io.dkron.server.situation.SituationState.SUCCESS;
import static io.dkron.server.situation.SituationState.UNKNOWN;
import static io.dkron.server.situation.SituationState.WAITING;

import io.dkron.core.access.Role;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.Need;
import io.dkron.core.queue.DropReason;
import io.dkron.server.situation.ChainRunCache.Chain;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/** Explains why a job of a pipeline has not started. For one request. */
final class StepExplainer {
    static final String NOT_NEEDED = "not-needed";

    private final JobFacts facts;
    private final TimeFormatter times;
    private final AncestorFold<Chain> chains;
    private final AncestorFold<Instant> activity;
    private final AncestorFold<Miss> misses;
    private final AncestorFold<Job> failures;

    private record Miss(Job job, MissedFirings record) {
        Instant at() {
            return JobHealth.missedAt(job, record);
        }
    }

    /** @param current the current chain run of a root; may throw {@link StoreException} */
    StepExplainer(JobFacts facts, TimeFormatter times, Function<Job, Optional<Chain>> current) {
        this.facts = facts;
        this.times = times;
        chains = new AncestorFold<>(
                facts,
                facts::parents,
                current,
                BinaryOperator.maxBy(Comparator.comparing(Chain::run, ChainRunCache.CURRENT_LAST)));
        activity = new AncestorFold<>(
                facts,
                facts::parents,
                job -> Optional.of(job.state().status() == JobStatus.RUNNING ? Instant.MAX : JobFacts.lastEnd(job)),
                BinaryOperator.maxBy(Instant::compareTo));
        misses = new AncestorFold<>(
                facts,
                this::regularParents,
                job -> OutcomeExplainer.openMiss(job)
                        .filter(miss -> miss.reason() != MissedFirings.Reason.FORBID
                                && (miss.isScheduled() || job.definition().hasParents()))
                        .map(miss -> new Miss(job, miss)),
                BinaryOperator.maxBy(Comparator.comparing(Miss::at)));
        failures = new AncestorFold<>(
                facts,
                this::regularParents,
                job -> Optional.of(job).filter(JobHealth::isFailing),
                BinaryOperator.maxBy(Comparator.comparing(JobFacts::lastStart)));
    }

    private List<JobName> regularParents(JobName name) {
        return facts.jobs()
                .apply(name)
                .map(job -> regular(job.definition().needs()))
                .orElse(List.of());
    }

    /** The parents whose success starts the job. A handler of failures is not expected to run. */
    private static List<JobName> regular(List<Need> needs) {
        return needs.stream()
                .filter(need -> need.on().isMetBySuccess())
                .map(Need::job)
                .toList();
    }

    /** What has happened above the job since it last ran. It reads no chain run for a job that ran after all its ancestors. */
    Optional<Reason> ofFollower(Job job) {
        if (!job.definition().hasParents() || job.definition().disabledOrRetired()) {
            return Optional.empty();
        }
        Instant lastStart = JobFacts.lastStart(job);
        Optional<Chain> chain =
                activity.above(job.name()).filter(lastStart::isBefore).flatMap(any -> chains.above(job.name()));
        Optional<Reason> step = chain.flatMap(its -> ofStep(job, its)
                .filter(reason -> lastStart.isBefore(
                        reason.state() == NOT_REACHED
                                ? its.run().finishedAt().orElse(its.run().startedAt())
                                : its.run().startedAt())));
        Instant expectedSince = Collections.max(List.of(lastStart, job.state().anchor()));
        Instant explainedUntil =
                step.isPresent() ? chain.orElseThrow().run().finishedAt().orElse(Instant.MAX) : expectedSince;
        return misses.above(job.name())
                .filter(miss -> miss.at().isAfter(explainedUntil))
                .map(miss -> ofMissAbove(job, miss))
                .or(() -> chain.isPresent() ? step : ofFailureAbove(job, expectedSince));
    }

    /** No chain run is kept, as after a restore. The job must not look healthy for that. */
    private Optional<Reason> ofFailureAbove(Job job, Instant since) {
        return failures.above(job.name())
                .filter(above -> JobFacts.lastStart(above).isAfter(since))
                .map(above -> new Reason(
                                NOT_REACHED,
                                StepReason.CONDITION,
                                "Not reached: " + facts.name(above.name()) + " failed.")
                        .with("jobs", facts.visible(List.of(above.name()))));
    }

    private Reason ofMissAbove(Job job, Miss miss) {
        JobName above = miss.job().name();
        return new Reason(
                        NOT_REACHED,
                        "parent-not-run",
                        "Not reached for "
                                + times.format(
                                        job,
                                        miss.record()
                                                .worksFor()
                                                .orElse(miss.record().last())) + ": " + facts.name(above)
                                + " did not run"
                                + (facts.isVisible(above)
                                        ? ", since "
                                                + OutcomeExplainer.cause(
                                                                miss.record().reason())
                                                        .replace("the job was", "it was")
                                        : "")
                                + ".")
                .with("jobs", facts.visible(List.of(above)));
    }

    /** Adds the chain run to the result of the job's last run, if that was a step of the current one. */
    Reason withCurrentChain(Job job, Reason result) {
        return chains.including(job.name())
                .filter(chain -> chain.stepOf(job)
                        .flatMap(ChainStep::run)
                        .filter(run -> Long.toString(run.group())
                                .equals(result.details().get("group")))
                        .isPresent())
                .map(chain -> withChain(job, chain.run(), result))
                .orElse(result);
    }

    Reason withChain(Job job, ChainRun run, Reason reason) {
        boolean resumable = run.finishedAt().isPresent()
                && run.state() != ChainRun.State.SUCCESS
                && !Set.of(SUCCESS, WAITING).contains(reason.state())
                && !reason.code().equals(NOT_NEEDED)
                && mayRestart(job, reason);
        Reason linked = reason.with("chain_run", run.id());
        return resumable
                ? linked.with("resumable", true).withAdvice("Once the cause is fixed: dkron chain resume " + run.id())
                : linked;
    }

    /** A resume starts at the jobs that broke the chain run, so it needs the role for one of those. */
    private boolean mayRestart(Job job, Reason reason) {
        Stream<Job> broken = reason.state() == NOT_REACHED && reason.details().get("jobs") instanceof List<?> names
                ? names.stream().flatMap(name -> facts.jobs().apply(new JobName(name.toString())).stream())
                : Stream.of(job);
        return facts.caller().mayAlways(Role.RUN)
                || broken.anyMatch(each -> facts.caller().may(Role.RUN, each.definition()));
    }

    /** Empty if the job has a run in this chain run, or takes no part in it. */
    Optional<Reason> ofStep(Job job, Chain chain) {
        // A step gets its record when its first parent ends.
        Optional<ChainStep> found = chain.stepOf(job)
                .or(() -> Optional.of(ChainStep.of(job, StepState.WAITING, StepReason.NONE))
                        .filter(any -> chain.run().finishedAt().isEmpty()));
        String when = " for " + times.format(job, chain.run().at()) + ": ";
        return found.filter(step -> step.run().isEmpty())
                .flatMap(step -> switch (step.state()) {
                    case READY, QUEUED, RUNNING, SUCCESS -> Optional.<Reason>empty();
                    case WAITING -> ofWaiting(step, chain);
                    case DEFERRED -> Optional.of(ofDeferred(job, step, when));
                    case NOT_REACHED -> Optional.of(ofUnreached(step, chain, when));
                    case SKIPPED, FAILED -> Optional.of(stated(SKIPPED, "Skipped" + when, step));
                    case CANCELLED ->
                        Optional.of(new Reason(
                                SKIPPED, "cancelled", "Skipped" + when + DropReason.CANCELLED.description() + "."));
                    case UNKNOWN ->
                        Optional.of(
                                new Reason(UNKNOWN, "no-record", "Unknown" + when + "its outcome was not recorded."));
                })
                .map(reason -> withChain(job, chain.run(), reason));
    }

    private Optional<Reason> ofWaiting(ChainStep step, Chain chain) {
        List<JobName> awaited = step.needs().stream()
                .map(Need::job)
                .filter(parent -> !chain.steps().containsKey(parent)
                        || !chain.steps().get(parent).state().ended())
                .toList();
        return awaited.isEmpty() ? Optional.empty() : Optional.of(waitingFor(awaited));
    }

    private Reason waitingFor(List<JobName> parents) {
        return new Reason(WAITING, StepReason.PARENTS, "Waiting for " + facts.names(parents) + ".")
                .with("jobs", facts.visible(parents));
    }

    /** The parents end in other chain runs. One that has failed since will not come by itself. */
    private Reason ofDeferred(Job job, ChainStep step, String when) {
        if (!step.reason().code().equals(StepReason.PARENTS)) {
            return stated(WAITING, "Not started" + when, step);
        }
        List<JobName> failed = regular(step.needs()).stream()
                .filter(step.reason().parents()::contains)
                .filter(name -> facts.jobs()
                        .apply(name)
                        .filter(parent -> JobHealth.isFailing(parent)
                                && parent.state().live().isEmpty()
                                && JobFacts.lastStart(parent).isAfter(JobFacts.lastStart(job)))
                        .isPresent())
                .toList();
        return failed.isEmpty()
                ? waitingFor(step.reason().parents())
                : new Reason(NOT_REACHED, StepReason.CONDITION, "Not reached" + when + facts.names(failed) + " failed.")
                        .with("jobs", facts.visible(failed));
    }

    /** Names the jobs at which the chain run broke, however far above they are. */
    private Reason ofUnreached(ChainStep step, Chain chain, String when) {
        if (!isBlocked(step)) {
            return stated(
                    step.isUnjudged() || !step.reason().parents().isEmpty() ? NOT_REACHED : SKIPPED,
                    "Not reached" + when,
                    step);
        }
        Function<JobName, Optional<ChainStep>> steps =
                name -> Optional.ofNullable(chain.steps().get(name));
        List<JobName> causes = Lineage.reachable(
                        List.of(step.job()),
                        name -> steps.apply(name)
                                .filter(StepExplainer::isBlocked)
                                .map(its -> regular(its.needs()).stream()
                                        .filter(its.reason().parents()::contains)
                                        .toList())
                                .orElse(List.of()))
                .stream()
                .filter(name -> steps.apply(name)
                        .filter(its -> isBlocked(its) || its.state() == StepState.SUCCESS)
                        .isEmpty())
                .toList();
        if (causes.isEmpty()) {
            return new Reason(
                    SKIPPED,
                    NOT_NEEDED,
                    "Not needed" + when
                            + step.reason().describe(facts.names(step.reason().parents())) + ".");
        }
        List<String> phrases = causes.stream()
                .map(name -> facts.name(name) + " "
                        + steps.apply(name)
                                .filter(any -> facts.isVisible(name))
                                .map(StepExplainer::verb)
                                .orElse("did not succeed"))
                .distinct()
                .toList();
        return new Reason(NOT_REACHED, step.reason().code(), "Not reached" + when + Phrases.list(phrases) + ".")
                .with("jobs", facts.visible(causes));
    }

    private static boolean isBlocked(ChainStep step) {
        return step.state() == StepState.NOT_REACHED
                && Set.of(StepReason.CONDITION, StepReason.CANCELLED)
                        .contains(step.reason().code());
    }

    private static String verb(ChainStep step) {
        return switch (step.state()) {
            case FAILED -> "failed";
            case CANCELLED -> "was cancelled";
            case SKIPPED -> "was skipped";
            default -> "did not run";
        };
    }

    private Reason stated(SituationState state, String head, ChainStep step) {
        StepReason why = step.reason();
        return new Reason(
                        state,
                        why.code(),
                        head + why.describe(why.parents().isEmpty() ? "its parents" : facts.names(why.parents())) + ".")
                .with("jobs", facts.visible(why.parents()));
    }
}
