package io.dkron.core.engine.run;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.placement.RunsByNode;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.engine.state.Unreadable;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.task.TaskResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Takes the results that agents report, and has the job's processors handle the output first. Each result counts once: a
 * report of a run that has ended is acknowledged, and nothing else happens (protocol P19).
 */
public final class Reports {
    private static final String NO_AGENT = "";
    private static final Duration SILENCE = Duration.ofSeconds(2);
    private static final Pattern EXIT_STATUS = Pattern.compile("exit status (\\d{1,3})");

    /** Is told that an agent no longer follows a run whose work may go on (protocol P48). */
    interface ReleaseListener {
        void released(Execution execution, RunReport report, Instant now);
    }

    /** A result whose processors are at work. */
    private record Processing(Execution ended, String reporter) {}

    private final Duration processFor;
    private final int outputLimit;
    private final SizeLimits sizes;
    private final Jobs jobs;
    private final Timers timers;
    private final Writes writes;
    private final Delivery delivery;
    private final RunsByNode runs;
    private final Results results;
    private final OrphanTracker orphans;
    private final SupersededRunTracker superseded;
    private final ReleaseListener releases;
    private final Map<RunKey, Processing> processing = new HashMap<>();

    /**
     * @param processFor how long processors may take for one execution
     * @param outputLimit most bytes of output stored with an execution, if the store has room for them
     */
    Reports(
            Duration processFor,
            int outputLimit,
            SizeLimits sizes,
            Jobs jobs,
            Timers timers,
            Writes writes,
            Delivery delivery,
            RunsByNode runs,
            Results results,
            OrphanTracker orphans,
            SupersededRunTracker superseded,
            ReleaseListener releases) {
        this.processFor = processFor;
        this.outputLimit = outputLimit;
        this.sizes = sizes;
        this.jobs = jobs;
        this.timers = timers;
        this.writes = writes;
        this.delivery = delivery;
        this.runs = runs;
        this.results = results;
        this.orphans = orphans;
        this.superseded = superseded;
        this.releases = releases;
    }

    /** As {@link #reported}. A worker gets no acknowledgement: it repeats its report until the execution has ended. */
    public void reportedByWorker(RunReport report, Instant now) {
        reported(NO_AGENT, report, now);
    }

    /** A report came in, perhaps not for the first time. */
    public void reported(String node, RunReport report, Instant now) {
        Optional<JobEntry> entry = jobs.find(report.job())
                .filter(e -> e.state().uid().equals(report.key().jobUid()));
        Optional<Execution> execution = entry.flatMap(e -> e.find(report.id()))
                .filter(e -> !e.state().settled()) // a lost one takes the late result
                .filter(e -> isAbout(report, e) || Unreadable.maybe(e.key(), report.key()));
        if (execution.isEmpty()) {
            orphans.reported(report, now);
            superseded.reported(report, stored -> sizes.output(outputLimit, stored));
            acknowledgement(node, report.key()).ifPresent(writes::afterLeadershipConfirmed);
            return;
        }
        if (processing.containsKey(execution.get().key())) {
            return; // acknowledged when it is stored
        }
        if (report.details().isReleased()) {
            if (!jobs.quarantine().isFrozen(report.job())) {
                WorkOwner.of(report.job()).run(() -> releases.released(execution.get(), report, now));
                acknowledgement(node, report.key()).ifPresent(writes::afterLeadershipConfirmed);
            }
            return;
        }
        delivery.forget(execution.get());
        if (jobs.quarantine().isFrozen(report.job())) {
            jobs.quarantine().ended(execution.get()); // not acknowledged, so the agent keeps the result
        } else {
            WorkOwner.of(report.job())
                    .run(() -> take(entry.get(), execution.get(), node, asTimeout(report, execution.get()), now));
        }
    }

    /** The result of an earlier owner counts: it has seen the same work end, and removes that once it is acknowledged. */
    private static boolean isAbout(RunReport report, Execution execution) {
        return report.details().isReleased()
                ? execution.key().equals(report.key())
                : execution.key().original().equals(report.key().original());
    }

    /** The node only knows of a cancellation or a time limit. A run that ended in another way before that keeps its result. */
    private static RunReport asTimeout(RunReport report, Execution execution) {
        boolean byLeader = report.state() == ExecutionState.CANCELLED && ChainTimeoutEnforcer.hasStopped(execution);
        boolean byNode = report.termination().isAnyOf(Termination.Reason.TIMEOUT)
                && execution.input().context().hasExpired(report.finishedAt());
        if (!byLeader && !byNode) {
            return report;
        }
        return new RunReport(
                report.id(),
                report.key(),
                report.job(),
                ExecutionState.FAILED,
                report.startedAt(),
                report.finishedAt(),
                "stopped: its chain_timeout has passed",
                report.output(),
                report.lost(),
                byNode ? report.termination() : Termination.of(Termination.Reason.TIMEOUT),
                report.result(),
                report.details());
    }

    private void take(JobEntry entry, Execution execution, String node, RunReport sent, Instant now) {
        Execution known = execution.with().key(sent.key()).build();
        entry.update(known); // one whose record was unreadable has its key again
        runs.add(known);
        results.books().watch().started(entry, known, now);
        RunReport report = sent.with(storable(known, sent.result()));
        Execution withResult = known.with().result(report.result().values()).build();
        OutputTail output = Outputs.withError(report.error(), report.output(), sizes.output(outputLimit, withResult));
        Instant started = start(known, report);
        Duration behind = behind(known.startedAt(), started);
        Execution ended = withResult
                .ended(report.state(), started.plus(behind), report.finishedAt().plus(behind), output)
                .with()
                .termination(termination(report))
                .details(report.details())
                .processorErrors(losses(report))
                .build();
        if (entry.definition().processors().isEmpty()) {
            store(entry, ended, node, now);
        } else {
            process(entry, ended, node, now);
        }
    }

    private ResultValues storable(Execution execution, ResultValues sent) {
        ResultValues result = TaskResult.checked(execution, sent);
        return result.values().isEmpty()
                        || sizes.holdsResult(
                                execution.with().result(result.values()).build())
                ? result
                : ResultValues.invalid("it is too large for the store");
    }

    private static List<String> losses(RunReport report) {
        List<String> losses = new ArrayList<>(0);
        if (!report.lost().isEmpty()) {
            losses.add("output: " + report.lost());
        }
        report.result().note().ifPresent(losses::add);
        return losses;
    }

    /** Reports in the journal of a preview name the exit code only in the error line, which does not show whether a timeout caused the exit. */
    private static Termination termination(RunReport report) {
        if (!report.termination().equals(Termination.NONE)) {
            return report.termination();
        }
        if (report.state() != ExecutionState.FAILED) {
            return Termination.impliedBy(report.state());
        }
        Matcher exit = EXIT_STATUS.matcher(report.error());
        return exit.matches()
                ? new Termination(Optional.empty(), OptionalInt.of(Integer.parseInt(exit.group(1))))
                : Termination.NONE;
    }

    /** A start after the end is by a clock that was set back since; the record's start was moved to the new time. */
    private static Instant start(Execution known, RunReport report) {
        if (!report.startedAt().isAfter(report.finishedAt())) {
            return report.startedAt();
        }
        return known.startedAt().isBefore(report.finishedAt()) ? known.startedAt() : report.finishedAt();
    }

    /** How far the agent's clock is behind at least: nothing starts before it was recorded. */
    private static Duration behind(Instant recorded, Instant started) {
        return started.isBefore(recorded) ? Duration.between(started, recorded) : Duration.ZERO;
    }

    private void process(JobEntry entry, Execution ended, String node, Instant now) {
        Instant deadline = now.plus(processFor);
        processing.put(ended.key(), new Processing(ended, node));
        writes.afterCommit(new Effect.Process(ended, entry.definition().processors(), deadline));
        // Whoever runs the processors answers at the deadline. This is for the case that no answer comes.
        timers.at(deadline.plus(SILENCE), at -> {
            if (processing.containsKey(ended.key())) {
                writes.warn("processors took too long, the original output is stored job=" + entry.name()
                        + " execution=" + ended.id());
                String late = "processors took longer than " + processFor.toSeconds() + "s";
                processed(new Event.Processed(at, ended.key(), Optional.empty(), List.of(late)));
            }
        });
    }

    /** The processors are done, or their time is over. */
    public void processed(Event.Processed event) {
        Processing done = processing.remove(event.key());
        if (done != null) {
            WorkOwner.of(done.ended().job()).run(() -> processed(done, event));
        }
    }

    private void processed(Processing done, Event.Processed event) {
        List<String> errors = new ArrayList<>(done.ended().processorErrors()); // of an output that came incomplete
        errors.addAll(event.errors());
        Execution.Builder handled = done.ended().with().processorErrors(errors);
        event.output()
                .ifPresent(o -> handled.output(Outputs.withError("", o, sizes.output(outputLimit, done.ended()))));
        Execution ended = handled.build();
        Optional<JobEntry> entry = jobs.find(ended.job())
                .filter(e -> e.find(ended.id())
                        .filter(known -> known.key().equals(event.key())
                                && !known.state().settled())
                        .isPresent());
        if (entry.isEmpty()) {
            acknowledgement(done.reporter(), event.key()).ifPresent(writes::afterLeadershipConfirmed);
        } else {
            store(entry.get(), ended, done.reporter(), event.now());
        }
    }

    private void store(JobEntry entry, Execution ended, String reporter, Instant now) {
        Optional<Execution> known = entry.find(ended.id()); // it may have changed while the processors were at work
        Execution.Builder stored =
                ended.with().cancelAsked(known.map(Execution::cancelAsked).orElse(false));
        known.ifPresent(k -> stored.notifications(k.notifications()).cancelledBy(k.cancelledBy()));
        results.finish(entry, stored.build(), true, now);
        acknowledgement(reporter, ended.key()).ifPresent(writes::afterCommit);
    }

    private static Optional<Effect> acknowledgement(String node, RunKey key) {
        return node.equals(NO_AGENT) ? Optional.empty() : Optional.of(new Effect.Acknowledge(node, List.of(key)));
    }

    /** Whether the result of this run is in, and its processors are at work. */
    public boolean processing(RunKey key) {
        return processing.containsKey(key);
    }
}
