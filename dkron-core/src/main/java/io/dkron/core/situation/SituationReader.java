package io.dkron.core.situation;

import static io.dkron.core.situation.SituationState.CANCELLED;
import static io.dkron.core.situation.SituationState.FAILED;
import static io.dkron.core.situation.SituationState.MISSED;
import static io.dkron.core.situation.SituationState.NOT_REACHED;
import static io.dkron.core.situation.SituationState.PARTIALLY_FAILED;
import static io.dkron.core.situation.SituationState.RUNNING;
import static io.dkron.core.situation.SituationState.SKIPPED;
import static io.dkron.core.situation.SituationState.SUCCESS;
import static io.dkron.core.situation.SituationState.UNKNOWN;
import static io.dkron.core.situation.SituationState.UNTRIGGERED;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.store.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The situations of jobs, as one caller may see them at one moment. For one request. */
public final class SituationReader {
    /** These never give the job's state. */
    private static final Set<String> SIDE_NOTES =
            Set.of(StepExplainer.NOT_NEEDED, StepReason.PERIOD_JOINED, BackfillExplainer.CODE, StallExplainer.STALLED);

    private static final String STEPS = "steps";
    private static final int MAX_HOLDING_STEPS = 10;

    private final JobFacts facts;
    private final TimeFormatter times;
    private final WaitExplainer waits;
    private final OutcomeExplainer outcomes;
    private final StepExplainer briefSteps;
    private final StepExplainer detailedSteps;
    private final NextRunExplainer next;
    private final ScheduleExplainer schedules;
    private final BackfillExplainer backfills;
    private final TaskExplainer tasks;
    private final OrphanExplainer orphans;
    private final LostRunExplainer lost;
    private final JobArchive archive;

    public SituationReader(
            JobFacts facts,
            QueueSnapshot queue,
            List<QueueSnapshot.Item> items,
            JobArchive archive,
            TaskSource taskSource) {
        this.archive = archive;
        this.facts = facts;
        times = new TimeFormatter(facts);
        waits = new WaitExplainer(facts, times, archive, queue, items);
        outcomes = new OutcomeExplainer(facts, times);
        briefSteps = new StepExplainer(facts, times, waits, archive, false);
        detailedSteps = new StepExplainer(facts, times, waits, archive, true);
        schedules = new ScheduleExplainer(facts, times, archive);
        backfills = new BackfillExplainer(facts, times);
        next = new NextRunExplainer(facts, times);
        tasks = new TaskExplainer(facts, times, taskSource, waits::poolShortage);
        lost = new LostRunExplainer(facts);
        orphans = new OrphanExplainer(facts, queue.orphans(), waits);
    }

    public Situation of(Job job) {
        return of(job, reasons(job), briefSteps);
    }

    /** As {@link #of}, with causes that are too costly for a list of jobs. */
    public Situation inDetail(Job job) {
        List<SituationReason> reasons =
                new ArrayList<>(new KubernetesExplainer(archive).addCauses(job, reasons(job, detailedSteps)));
        reasons.addAll(1, ofOpenChainRuns(job));
        try {
            return of(job, withGaps(job, reasons, gaps -> gaps.ofRecentPeriods(job)), detailedSteps);
        } catch (StoreException e) {
            archive.unavailable(e);
            return of(job, reasons, detailedSteps); // still true, only without these causes
        }
    }

    /** They come after the first reason, so that a job has the same state here as in the list. */
    private List<SituationReason> withGaps(
            Job job, List<SituationReason> reasons, Function<PeriodGapExplainer, List<SituationReason>> gaps) {
        if (!PeriodGapExplainer.appliesTo(job)) {
            return reasons;
        }
        List<SituationReason> all = new ArrayList<>(reasons);
        all.addAll(
                1,
                gaps.apply(new PeriodGapExplainer(
                        facts, times, facts.verdicts(archive, waits.queued(job)).reader())));
        return all;
    }

    private Situation of(Job job, List<SituationReason> reasons, StepExplainer steps) {
        Optional<Instant> nextRun = upcoming(job, 1).stream().findFirst();
        return new Situation(
                job.name(),
                orphans.addedTo(
                        reasons.stream()
                                .map(reason -> withChain(job, reason, steps))
                                .toList(),
                        job.definition()),
                times.zone(job),
                facts.scheduleDescription(job),
                nextRun,
                next.message(job, nextRun),
                waits.nextRetry(job),
                JobFacts.lastRun(job),
                queued(job),
                tasks.summary(job));
    }

    /** When its next runs will start; fewer if no more are known. */
    public List<Instant> upcoming(Job job, int count) {
        return next.upcoming(job, count);
    }

    /** Its next retry, or else its next run; the due time of its first task if that is earlier. */
    public Optional<Instant> nextStart(Job job) {
        Optional<Instant> run =
                waits.nextRetry(job).or(() -> upcoming(job, 1).stream().findFirst());
        return Stream.concat(run.stream(), tasks.summary(job).flatMap(TaskSummary::firstDue).stream())
                .min(Comparator.naturalOrder());
    }

    public int queued(Job job) {
        return waits.queued(job).size();
    }

    /** Never empty. What goes on now comes first, then what stops the job, then its past. */
    public List<SituationReason> reasons(Job job) {
        return reasons(job, briefSteps);
    }

    private List<SituationReason> reasons(Job job, StepExplainer steps) {
        List<SituationReason> reasons = new ArrayList<>();
        outcomes.ofQuarantine(job).ifPresent(reasons::add);
        reasons.addAll(waits.ofUnended(job, waits.unsettled(job)));
        if (job.definition().isHead()
                && job.state().status() == JobStatus.RUNNING
                && waits.unsettled(job).isEmpty()) {
            reasons.add(new SituationReason(RUNNING, "Running its steps."));
        }
        reasons.addAll(items(job, waits.unsettled(job)));
        StallExplainer stalls = new StallExplainer(facts);
        stalls.ofOverdue(job, waits.unsettled(job)).forEach(reasons::add);
        reasons.addAll(waits.ofQueued(waits.queued(job)));
        waits.ofOverdue(job).ifPresent(reasons::add);

        reasons.addAll(outcomes.ofInactivity(job));
        reasons.addAll(tasks.reasons(job));
        reasons.addAll(past(job, steps));
        reasons.replaceAll(reason -> lost.withBlocker(reason, waits.unsettled(job)));
        lost.ofLost(job, waits.unsettled(job)).ifPresent(reasons::add);
        stalls.ofMissingTarget(job).ifPresent(reasons::add);
        schedules.ofExclusion(job).ifPresent(reasons::add);
        backfills.ofWaiting(job, waits::queuedFor).ifPresent(reasons::add);
        if (reasons.stream().allMatch(SituationReader::isSideNote)) {
            reasons.add(0, withoutResult(job));
        }
        return reasons;
    }

    /** The run of a head ends at once, so only the jobs below it tell what its open chain runs are waiting for. */
    private List<SituationReason> ofOpenChainRuns(Job head) {
        if (!head.definition().isHead()) {
            return List.of();
        }
        return Lineage.reachable(facts.dependents().apply(head.name()), facts.dependents()::apply).stream()
                .flatMap(name -> facts.jobs().apply(name).stream())
                .flatMap(step -> holdOf(step, head).stream())
                .distinct()
                .limit(MAX_HOLDING_STEPS)
                .toList();
    }

    /** Empty unless the step has a run in a chain run of that head. What waits counts before what runs. */
    private Optional<SituationReason> holdOf(Job step, Job head) {
        Predicate<RunInput> isOwn = input -> !input.chain().isEmpty()
                && (PipelineHead.isStepOf(step.definition(), head.name())
                        || input.chain()
                                .startsWith(ChainRunIds.prefixOf(head.state().uid())));
        List<Execution> runs = waits.unsettled(step).stream()
                .filter(run -> isOwn.test(run.input()))
                .toList();
        List<QueueSnapshot.Item> queued = waits.queued(step).stream()
                .filter(item -> isOwn.test(item.run().run().input()))
                .toList();
        String opening = "Its chain run is still open, and waits for " + facts.name(step.name()) + ".";
        return Stream.of(
                        lost.ofLost(step, runs).stream().toList(),
                        items(step, runs),
                        waits.ofUnended(step, runs),
                        waits.ofQueued(queued))
                .flatMap(List::stream)
                .min(Comparator.comparing(reason -> reason.state() == RUNNING))
                .map(own -> facts.isVisible(step.name())
                        ? new SituationReason(
                                        own.state() == RUNNING ? RUNNING : SituationState.WAITING,
                                        STEPS,
                                        opening + " " + own.message())
                                .with("jobs", facts.visible(List.of(step.name())))
                                .withAdvice("See more: dkron job explain " + MessageText.argument(step.name()))
                        : new SituationReason(RUNNING, STEPS, opening));
    }

    /** Of the step's oldest run, and of its newest, whose items wait longest. */
    private List<SituationReason> items(Job job, List<Execution> unsettled) {
        List<Execution> runs = unsettled.isEmpty()
                ? unsettled
                : unsettled.stream().filter(CompositeRun.ITEMS::matches).toList();
        try {
            return runs.isEmpty()
                    ? List.of()
                    : Stream.of(runs.getFirst(), runs.getLast())
                            .distinct()
                            .flatMap(run -> archive.items(run).stream())
                            .map(items -> tasks.ofItems(job, items, waits.unsettled(job)))
                            .toList();
        } catch (StoreException e) {
            archive.unavailable(e);
            return List.of(); // that it runs is still told
        }
    }

    private SituationReason withoutResult(Job job) {
        if (job.state().status() == JobStatus.RUNNING) {
            return new SituationReason(RUNNING, "Running."); // it started or ended while this request read
        }
        if (job.state().lastNumber() != 0 && facts.servesTasks(job)) {
            return new SituationReason(
                    UNTRIGGERED, "It has no result of its own: the tasks of its pipeline have the results.");
        }
        return job.state().lastNumber() == 0
                ? new SituationReason(UNTRIGGERED, "It has not run yet.")
                : new SituationReason(SituationState.BACKFILLED, "It has run only for backfills so far.");
    }

    /** A success is left out once a later run did not happen, so that no filter or count shows the job as healthy. */
    private List<SituationReason> past(Job job, StepExplainer steps) {
        Optional<SituationReason> miss = OutcomeExplainer.openMiss(job)
                .filter(open -> open.reason() != MissedFirings.Reason.SUSPENDED
                        || facts.suspensionsOf(job).isEmpty())
                .map(open -> outcomes.ofMiss(job, open));
        Optional<SituationReason> step = step(job, steps);
        if (miss.isPresent() && step.filter(its -> its.state() == SKIPPED).isPresent()) { // two records of one skip
            miss = Optional.of(miss.get().withDetailsOf(step.get()));
            step = Optional.empty();
        }
        boolean awaitsStep =
                step.filter(its -> its.state() == SituationState.WAITING).isPresent();
        // No streams of streams here: the overview and the list of jobs call this for every job.
        List<SituationReason> all = new ArrayList<>();
        miss.ifPresent(all::add);
        step.ifPresent(all::add);
        steps.ofPipelineStart(job)
                .filter(its -> !awaitsStep || its.state() == NOT_REACHED)
                .forEach(all::add);
        outcomes.ofLastResult(job).or(() -> outcomes.ofStepsBeforeHead(job)).ifPresent(all::add);
        all.sort(Comparator.comparingInt(SituationReader::rank));
        if (all.stream().anyMatch(each -> each.state() == NOT_REACHED || each.state() == MISSED)) {
            all.removeIf(each -> each.state() == SUCCESS);
        }
        return all;
    }

    private static int rank(SituationReason reason) {
        return switch (reason.state()) {
            case NOT_REACHED -> 0;
            case FAILED, PARTIALLY_FAILED -> 1;
            case SUCCESS, CANCELLED -> 3;
            default -> isSideNote(reason) ? 4 : 2;
        };
    }

    private static boolean isSideNote(SituationReason reason) {
        return reason.state() == SituationState.EXCLUDED || SIDE_NOTES.contains(reason.code());
    }

    private Optional<SituationReason> step(Job job, StepExplainer steps) {
        try {
            return steps.ofFollower(job);
        } catch (StoreException e) {
            archive.unavailable(e);
            return Optional.of(new SituationReason(
                    UNKNOWN, "store", "Unknown: the runs of its pipeline cannot be read at present."));
        }
    }

    private SituationReason withChain(Job job, SituationReason reason, StepExplainer steps) {
        try {
            return Set.of(FAILED, PARTIALLY_FAILED, CANCELLED).contains(reason.state())
                    ? steps.withCurrentChain(job, reason)
                    : reason;
        } catch (StoreException e) {
            archive.unavailable(e);
            return reason; // still true, only without the link
        }
    }

    /**
     * What became of that instant; never empty.
     *
     * @throws StoreException if the store cannot be read
     */
    public List<SituationReason> at(Job job, Instant at) {
        List<SituationReason> reasons = new InstantExplainer(
                        facts,
                        times,
                        waits,
                        detailedSteps,
                        archive,
                        facts.verdicts(archive, waits.queued(job)).reader())
                .explain(job, at);
        return withGaps(
                job, new KubernetesExplainer(archive).addCauses(job, reasons), gaps -> gaps.ofPeriodAt(job, at));
    }
}
