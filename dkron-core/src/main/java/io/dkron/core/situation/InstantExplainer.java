package io.dkron.core.situation;

import static io.dkron.core.situation.SituationState.MISSED;
import static io.dkron.core.situation.SituationState.NOT_REACHED;
import static io.dkron.core.situation.SituationState.NOT_SCHEDULED;
import static io.dkron.core.situation.SituationState.SCHEDULED;
import static io.dkron.core.situation.SituationState.SKIPPED;
import static io.dkron.core.situation.SituationState.SUSPENDED;
import static io.dkron.core.situation.SituationState.UNKNOWN;
import static io.dkron.core.situation.SituationState.WAITING;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.GroupResult;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.outcome.OutcomeRecord;
import io.dkron.core.time.Rfc3339;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Says what became of an instant of a job. Records of runs count before anything that follows from the schedule. For one request. */
final class InstantExplainer {
    private static final int MAX_ANCESTORS = 200; // each costs reads of the store
    private static final int MAX_RUNS = 10;

    private final JobFacts facts;
    private final TimeFormatter times;
    private final WaitExplainer waits;
    private final StepExplainer steps;
    private final JobArchive archive;
    private final VerdictReader verdicts;
    private final OutcomeExplainer outcomes;
    private final ScheduleExplainer schedules;
    private final BackfillExplainer backfills;

    /** @param day the work of the date that was asked for. After an edit of the zone, another date can have the same instant */
    private record Window(Instant from, long seconds, Optional<WorkUnit> day) {
        Window(Instant from, long seconds) {
            this(from, seconds, Optional.empty());
        }

        boolean has(Instant at, Optional<WorkUnit> unit) {
            return has(at)
                    && day.flatMap(asked -> unit.filter(own -> own.isDated()
                                    && own.span().isEmpty()
                                    && !own.day().equals(asked.day())))
                            .isEmpty();
        }

        boolean has(Instant at) {
            return !at.isBefore(from) && at.isBefore(from.plusSeconds(seconds));
        }
    }

    InstantExplainer(
            JobFacts facts,
            TimeFormatter times,
            WaitExplainer waits,
            StepExplainer steps,
            JobArchive archive,
            VerdictReader verdicts) {
        this.facts = facts;
        this.times = times;
        this.waits = waits;
        this.steps = steps;
        this.archive = archive;
        this.verdicts = verdicts;
        outcomes = new OutcomeExplainer(facts, times);
        schedules = new ScheduleExplainer(facts, times, archive);
        backfills = new BackfillExplainer(facts, times);
    }

    /** People name minutes. So a whole minute stands for the schedule's first instant in it, or else for any run in it. */
    List<SituationReason> explain(Job job, Instant at) {
        Optional<WorkUnit> day = workOfDate(job, at);
        if (day.filter(unit -> !unit.hasZone(times.zone(job))).isPresent()) {
            return ofDateInFormerZone(job, day.get());
        }
        Window asked = new Window(at.truncatedTo(ChronoUnit.SECONDS), at.getEpochSecond() % 60 == 0 ? 60 : 1);
        Optional<Instant> first = roots(job)
                .map(root -> schedules.asOf(root, at).orElse(root))
                .flatMap(then -> schedules.firstFrom(then, asked.from()).stream())
                .min(Comparator.naturalOrder());
        Optional<Instant> due = first.filter(asked::has);
        List<SituationReason> reasons =
                explain(job, due.map(instant -> new Window(instant, 1)).orElse(asked), due.isPresent());
        if (due.isPresent()
                || !Set.of(NOT_SCHEDULED, UNKNOWN).contains(reasons.get(0).state())) {
            return reasons;
        }
        // A follower or a queued run starts later than the instant that it works for.
        List<SituationReason> started = runs(job, run -> asked.has(run.startedAt()), List.of(), List.of());
        // Midnight is what a date without a time becomes, so that day's first run is added.
        first.filter(next -> next.atZone(times.zone(job))
                        .truncatedTo(ChronoUnit.DAYS)
                        .toInstant()
                        .equals(at))
                .ifPresent(next -> {
                    reasons.removeIf(reason -> reason.state() == UNKNOWN); // nobody meant midnight itself
                    reasons.addAll(explain(job, new Window(next, 1, day), true));
                });
        return started.isEmpty() ? reasons : started;
    }

    /** Only a repair can make it up: a backfill would give its instant another date. */
    private List<SituationReason> ofDateInFormerZone(Job job, WorkUnit day) {
        String repair = "To make it up: dkron chain repair " + MessageText.argument(job.name()) + " --from " + day.day()
                + " --to " + day.day();
        return new InstantExplainer(facts, times.in(day.zone()), waits, steps, archive, verdicts)
                .explain(job, new Window(day.at(), 1, Optional.of(day)), true).stream()
                        .map(reason -> reason.state() == MISSED ? reason.withAdvice(repair) : reason)
                        .toList();
    }

    /** Midnight stands for its date. Empty unless the job has one piece of work for that. */
    private Optional<WorkUnit> workOfDate(Job job, Instant at) {
        LocalDate date = LocalDate.ofInstant(at, times.zone(job));
        Function<ZoneId, Instant> start = zone -> date.atStartOfDay(zone).toInstant();
        Function<ZoneId, Instant> end =
                zone -> date.plusDays(1).atStartOfDay(zone).toInstant().minusNanos(1);
        return start.apply(times.zone(job)).equals(at)
                ? verdicts.units(job, start, end, 1).stream()
                        .filter(WorkUnit::isDated)
                        .findFirst()
                : Optional.empty();
    }

    /** @param isDue whether a first job of its pipeline was scheduled for that time */
    private List<SituationReason> explain(Job job, Window window, boolean isDue) {
        Instant at = window.from();
        List<ChainRunSteps> chains = lineage(job)
                .flatMap(archive::chainRuns)
                .filter(run -> window.has(run.at(), run.unit()))
                .sorted(Comparator.comparing(ChainRun::startedAt).reversed())
                .limit(MAX_RUNS)
                .map(archive::withSteps)
                .toList();
        Optional<Job> then = schedules.asOf(job, at);
        Optional<SituationReason> notDue = then.flatMap(its -> schedules.whyNotDue(its, at));

        List<SituationReason> reasons = new ArrayList<>(waits.ofQueued(waits.queued(job).stream()
                .filter(item -> window.has(
                        item.run().run().input().at().orElse(item.run().run().dueAt())))
                .toList()));
        // The runs that stand for a scheduled instant may have worked for another time of its day or period.
        Optional<Verdict> verdict = window.day()
                .map(unit -> verdicts.of(job, unit))
                .or(() -> Optional.of(at).filter(any -> isDue).map(due -> verdicts.of(job, due)));
        List<Long> groups = verdict.map(Verdict::groups).orElse(List.of());
        verdict.flatMap(its -> ofVerdict(job, its)).ifPresent(reasons::add);
        // A task that was due at the same time is not the scheduled run.
        reasons.addAll(runs(
                job,
                run -> groups.contains(run.group())
                        || (window.has(run.worksFor(), run.input().unit())
                                && (run.runClass().servesSchedule() || notDue.isPresent())),
                groups,
                chains));
        Predicate<MissedFirings> exact = miss ->
                window.has(miss.worksFor().orElse(miss.first())) || (miss.count() > 1 && window.has(miss.last()));
        // Queued runs are dropped out of order, so a range can span an instant that has a record of its own.
        boolean byRange = notDue.isEmpty() && job.state().missed().stream().noneMatch(exact);
        for (MissedFirings miss : job.state().missed()) {
            if (exact.test(miss)
                    || (byRange && miss.isScheduled() && at.isAfter(miss.first()) && at.isBefore(miss.last()))) {
                if (miss.reason() == MissedFirings.Reason.SUSPENDED && !miss.madeUp()) {
                    suspension(then.orElse(job), miss.count() == 1 ? miss.first() : at)
                            .ifPresent(reasons::add);
                }
                boolean isOpen = verdict.filter(its -> its.state() == VerdictState.MISSED)
                        .isPresent();
                reasons.add(outcomes.ofMiss(job, isOpen ? miss.asOpen() : miss));
            }
        }
        Optional<SituationReason> backfilled = backfills.ofInstant(job, at, false);
        if (reasons.isEmpty()) {
            reasons.add(ofSteps(job, chains)
                    .or(() -> backfilled)
                    .or(() -> ofBackfillAbove(job, at))
                    .or(() -> notDue)
                    .or(() -> ofAloneAbove(job, window))
                    .or(() -> then.flatMap(its -> ofFutureStop(job, at)
                            .or(() -> its.definition().hasParents() ? ofRoots(job, window) : ofUndecided(job, at))))
                    .orElseGet(() -> unknown(job, at, then.isPresent())));
        } else {
            backfilled.filter(reason -> reason.state() == SCHEDULED).ifPresent(reasons::add);
        }
        return reasons;
    }

    /** What the runs alone do not tell. */
    private Optional<SituationReason> ofVerdict(Job job, Verdict verdict) {
        String time = times.format(job, verdict.at(), Optional.of(verdict.unit()));
        String subject = "The run for " + time;
        Optional<String> mark =
                verdict.run().flatMap(OutcomeRecord::mark).filter(any -> verdict.state() == VerdictState.SUCCESS);
        if (verdict.isUntaken() && verdict.run().isPresent()) {
            return Optional.of(new SituationReason(
                    SKIPPED,
                    StepExplainer.NOT_NEEDED,
                    "Not needed for " + time + ": a later run above it has taken another branch."));
        }
        if (verdict.state() == VerdictState.STALE) {
            return Optional.of(new SituationReason(
                            SituationState.STALE, subject + " succeeded, but a job above it has run again since.")
                    .withAdvice("To run it with the newer results: dkron chain repair " + job.name() + " --from "
                            + Rfc3339.format(verdict.at()) + " --to " + Rfc3339.format(verdict.at())));
        }
        if (verdict.state() == VerdictState.UNKNOWN
                && (verdict.run().filter(run -> run.state().ended()).isPresent()
                        || verdict.reason().equals(Verdict.EXPIRED))) {
            return Optional.of(
                    verdict.isForgotten()
                            ? new SituationReason(
                                    UNKNOWN,
                                    "no-record",
                                    "The records no longer tell whether the work for " + time + " is done.")
                            : new SituationReason(
                                    UNKNOWN, "lost", subject + " has an unknown outcome, and may have done its work."));
        }
        return mark.map(note -> new SituationReason(
                SituationState.SUCCESS, StepReason.MARKED, subject + " failed, and was marked as done " + note + "."));
    }

    /** A backfill that has yet to come to the instant, or whose run for it is queued. */
    private Optional<SituationReason> ofBackfillAbove(Job job, Instant at) {
        return ancestors(job)
                .flatMap(above -> backfills
                        .ofInstant(above, at, true)
                        .filter(its -> its.state() == SCHEDULED)
                        .or(() -> waits
                                .ofQueued(waits.queued(above).stream()
                                        .filter(item -> !item.run()
                                                        .run()
                                                        .input()
                                                        .alone()
                                                && item.run().run().input().at().equals(Optional.of(at)))
                                        .toList())
                                .stream()
                                .findFirst())
                        .map(its -> below(job, above.name(), its, at))
                        .stream())
                .findFirst();
    }

    /** An ancestor whose only runs for that time were told to start no followers. */
    private Optional<SituationReason> ofAloneAbove(Job job, Window window) {
        return ancestors(job)
                .filter(above -> {
                    List<Execution> its = archive.executions(above.name()).stream()
                            .filter(run -> window.has(run.worksFor()))
                            .toList();
                    return !its.isEmpty()
                            && its.stream().allMatch(run -> run.input().alone());
                })
                .findFirst()
                .map(above -> MissedParentExplainer.reason(
                                times.format(job, window.from()),
                                facts.name(above.name()) + " was run without its dependent jobs.")
                        .with("jobs", facts.visible(List.of(above.name()))));
    }

    private Stream<Job> ancestors(Job job) {
        return lineage(job).filter(each -> !each.name().equals(job.name()));
    }

    /** The job and its ancestors, the topmost first. */
    private Stream<Job> lineage(Job job) {
        return Lineage.reachable(List.of(job.name()), facts::parents).stream()
                .limit(MAX_ANCESTORS)
                .flatMap(name -> facts.jobs().apply(name).stream());
    }

    private Stream<Job> roots(Job job) {
        return lineage(job).filter(each -> !each.definition().hasParents());
    }

    /**
     * The groups with such an execution, newest first, so that a rerun counts before what it repaired.
     *
     * @param decisive the groups of the instant's verdict, which come before those with other parameters
     */
    private List<SituationReason> runs(
            Job job, Predicate<Execution> wanted, List<Long> decisive, List<ChainRunSteps> chains) {
        Map<Long, List<Execution>> groups = new TreeMap<>(Comparator.<Long, Boolean>comparing(decisive::contains)
                .thenComparing(Comparator.naturalOrder())
                .reversed());
        archive.executions(job.name()).stream()
                .filter(run -> run.input().item().isEmpty())
                .forEach(run -> groups.computeIfAbsent(run.group(), any -> new ArrayList<>())
                        .add(run));
        List<List<Execution>> found = groups.values().stream()
                .filter(group -> group.stream().anyMatch(wanted))
                .limit(MAX_RUNS)
                .toList();
        // Only the newest links to its chain run: resuming an older one would do the work twice.
        return IntStream.range(0, found.size())
                .boxed()
                .flatMap(i -> ofGroup(job, found.get(i), i == 0 ? chains : List.of()))
                .toList();
    }

    private Stream<SituationReason> ofGroup(Job job, List<Execution> group, List<ChainRunSteps> chains) {
        GroupResult result = new GroupResult(group);
        if (result.status() == JobStatus.RUNNING) {
            return waits.ofUnended(job, group).stream();
        }
        Execution first = Collections.min(group, Comparator.comparing(Execution::id));
        Execution decisive = result.lastAttempts().stream()
                .min(Comparator.comparing(Execution::success))
                .orElse(first);
        String why = decisive.termination()
                .reason()
                .filter(reason -> reason != Termination.Reason.CANCELLED)
                .map(reason -> " (" + reason.text().replace('-', ' ')
                        + (reason == Termination.Reason.EXIT_CODE
                                        && decisive.termination().exitCode().isPresent()
                                ? " " + decisive.termination().exitCode().getAsInt()
                                : "")
                        + ")")
                .orElse("");
        String late = first.startedAt().isAfter(first.worksFor().plusSeconds(60))
                ? " It started at " + times.format(job, first.startedAt()) + "."
                : "";
        String subject = first.input()
                .task()
                .map(task -> "Attempt " + task.attempt() + " of the task " + task.key())
                .orElse(first.input().servedTask().isPresent() ? "The run of a task" : "The run");
        SituationReason ran = WaitExplainer.about(
                decisive,
                ofResult(
                        subject,
                        times.format(job, first.worksFor(), first.input().unit()),
                        result.status(),
                        why + "." + late));
        SituationReason linked = chains.stream()
                .filter(chain -> chain.run().id().equals(first.input().chain()))
                .findFirst()
                .map(chain -> steps.withChain(job, chain, ran))
                .orElse(ran);
        return Stream.concat(Stream.of(linked), new LostRunExplainer(facts).ofLost(job, group).stream());
    }

    private SituationReason ofResult(String subject, String time, JobStatus status, String end) {
        return new SituationReason(
                SituationState.of(status), subject + " for " + time + " " + OutcomeExplainer.verb(status) + end);
    }

    /** Of the chain runs of independent parents, the one that decided counts. */
    private Optional<SituationReason> ofSteps(Job job, List<ChainRunSteps> chains) {
        return chains.stream()
                .flatMap(chain -> ofStep(job, chain).stream())
                .min(Comparator.comparing(reason -> reason.state() == WAITING || reason.state() == UNKNOWN));
    }

    private Optional<SituationReason> ofStep(Job job, ChainRunSteps chain) {
        StepState state = chain.stepOf(job).map(ChainStep::state).orElse(StepState.WAITING);
        Instant at = chain.run().at();
        if (state == StepState.DEFERRED
                && JobFacts.lastStart(job).isAfter(chain.run().startedAt())) {
            return Optional.of(new SituationReason(
                            UNKNOWN,
                            "deferred",
                            "For " + times.format(job, at)
                                    + " the job waited for other parents. These records do not tell whether they came; ask about their times.")
                    .with("chain_run", chain.run().id()));
        }
        Optional<JobStatus> ended = Optional.ofNullable(Map.of(
                        StepState.SUCCESS,
                        JobStatus.SUCCESS,
                        StepState.FAILED,
                        JobStatus.FAILED,
                        StepState.CANCELLED,
                        JobStatus.CANCELLED)
                .get(state));
        return steps.ofStep(job, chain)
                .or(() -> ended.map(status -> steps.withChain(
                        job,
                        chain,
                        ofResult(
                                "The run",
                                times.format(job, at, chain.stepOf(job).flatMap(ChainStep::unit)),
                                status,
                                ". Its output is no longer kept."))));
    }

    /** A follower without a chain run for that instant: the answer lies with the first jobs of its pipeline. */
    private Optional<SituationReason> ofRoots(Job job, Window window) {
        Set<JobName> required = Lineage.reachable(facts.requiredParents(job.name()), facts::requiredParents);
        List<SituationReason> verdicts = new ArrayList<>();
        for (Job above : ancestors(job).toList()) {
            boolean isRequired = required.contains(above.name());
            Optional<SituationReason> its = above.definition().hasParents()
                    ? ofFutureStop(above, window.from()).filter(any -> isRequired)
                    : Optional.of(ofRoot(above, window));
            Optional<SituationReason> own = its.map(reason -> below(job, above.name(), reason, window.from()));
            if (isRequired
                    && own.filter(reason -> reason.state() == NOT_REACHED).isPresent()) {
                return own;
            }
            own.ifPresent(verdicts::add);
        }
        return verdicts.stream()
                .min(Comparator.comparingInt(reason -> List.of(WAITING, SCHEDULED, UNKNOWN, NOT_REACHED, NOT_SCHEDULED)
                        .indexOf(reason.state())));
    }

    /** Its miss counts even if it was made up, since that happened without a chain run. */
    private SituationReason ofRoot(Job root, Window window) {
        List<SituationReason> all = explain(
                root,
                window,
                schedules.firstFrom(root, window.from()).filter(window::has).isPresent());
        return all.stream()
                .filter(each -> Set.of(SUSPENDED, MISSED, SKIPPED).contains(each.state()))
                .findFirst()
                .orElse(all.get(0));
    }

    /** What the fate of an ancestor means for the job. */
    private SituationReason below(Job job, JobName above, SituationReason its, Instant at) {
        String time = times.format(job, at);
        String name = facts.name(above);
        SituationReason own = switch (its.state()) {
            case NOT_SCHEDULED ->
                new SituationReason(NOT_SCHEDULED, "No run of its pipeline was scheduled for " + time + ".");
            case SCHEDULED ->
                new SituationReason(
                        SCHEDULED,
                        "It follows the run of " + name + " for " + time + "."
                                + (facts.isVisible(above) && its.code().equals(BackfillExplainer.CODE)
                                        ? " " + its.message()
                                        : ""));
            case QUEUED, WAITING -> new SituationReason(WAITING, StepReason.PARENTS, "Waiting for " + name + ".");
            case QUARANTINED, RETIRED, DISABLED, EXPIRED, SUSPENDED, MISSED, SKIPPED, EXCLUDED ->
                MissedParentExplainer.reason(
                        time,
                        name + " has no run at that time."
                                + (facts.isVisible(above) ? " For " + name + ": " + its.message() : ""));
            default -> unknown(job, at, true);
        };
        return own.with("jobs", facts.visible(List.of(above)));
    }

    private Optional<SituationReason> ofFutureStop(Job job, Instant at) {
        return at.isAfter(facts.now())
                ? outcomes.ofQuarantine(job)
                        .or(() -> schedules.whyNotDue(job, at))
                        .or(() -> presentSuspension(job, at).map(its -> outcomes.ofSuspension(job, its)))
                : Optional.empty();
    }

    private Optional<SituationReason> ofUndecided(Job job, Instant at) {
        return job.state()
                .next()
                .filter(next -> !next.isAfter(at))
                .map(next -> waits.ofOverdue(job)
                        .filter(any -> at.isBefore(facts.now()))
                        .orElseGet(() -> new SituationReason(
                                SCHEDULED,
                                "The run is scheduled to start at "
                                        + times.format(job, at.plus(Jitter.delay(job.definition()))) + ".")));
    }

    private Optional<Suspension> presentSuspension(Job job, Instant at) {
        return facts.suspensionsOf(job).stream()
                .filter(each -> !each.window().since().isAfter(at)
                        && each.window().until().filter(at::isAfter).isEmpty())
                .findFirst();
    }

    private Optional<SituationReason> suspension(Job job, Instant at) {
        return presentSuspension(job, at)
                .or(() -> archive.suspension(job, at))
                .map(its -> outcomes.ofSuspension(job, its));
    }

    private SituationReason unknown(Job job, Instant at, boolean existed) {
        String time = times.format(job, at);
        return existed
                ? new SituationReason(UNKNOWN, "no-record", "The records no longer tell what became of " + time + ".")
                        .withAdvice("The job's field keep says how many runs are kept.")
                : new SituationReason(
                        UNKNOWN,
                        "no-definition",
                        "The job did not exist at " + time + ", or its records do not go back that far.");
    }
}
