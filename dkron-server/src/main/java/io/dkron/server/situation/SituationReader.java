package io.dkron.server.situation;

import static io.dkron.server.situation.SituationState.CANCELLED;
import static io.dkron.server.situation.SituationState.FAILED;
import static io.dkron.server.situation.SituationState.MISSED;
import static io.dkron.server.situation.SituationState.NOT_REACHED;
import static io.dkron.server.situation.SituationState.PARTIALLY_FAILED;
import static io.dkron.server.situation.SituationState.RUNNING;
import static io.dkron.server.situation.SituationState.SKIPPED;
import static io.dkron.server.situation.SituationState.SUCCESS;
import static io.dkron.server.situation.SituationState.UNKNOWN;
import static io.dkron.server.situation.SituationState.UNTRIGGERED;

import io.dkron.core.chain.StepReason;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.store.StoreException;
import io.dkron.server.situation.ChainRunCache.Chain;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The situations of jobs, as one caller may see them at one moment. For one request. */
public final class SituationReader {
    private final JobFacts facts;
    private final TimeFormatter times;
    private final WaitExplainer waits;
    private final OutcomeExplainer outcomes;
    private final StepExplainer steps;
    private final NextRunExplainer next;

    SituationReader(
            JobFacts facts,
            QueueSnapshot queue,
            List<QueueSnapshot.Item> items,
            Function<Job, Optional<Chain>> chains) {
        this.facts = facts;
        times = new TimeFormatter(facts);
        waits = new WaitExplainer(facts, times, queue, items);
        outcomes = new OutcomeExplainer(facts, times);
        steps = new StepExplainer(facts, times, chains);
        next = new NextRunExplainer(facts, times);
    }

    public Situation of(Job job) {
        Optional<Instant> nextRun = upcoming(job, 1).stream().findFirst();
        return new Situation(
                job.name(),
                reasons(job).stream().map(reason -> withChain(job, reason)).toList(),
                times.zone(job),
                nextRun,
                next.message(job, nextRun),
                waits.nextRetry(job),
                JobFacts.lastRun(job),
                queued(job));
    }

    /** When its next runs will start; fewer if no more are known. */
    public List<Instant> upcoming(Job job, int count) {
        return next.upcoming(job, count);
    }

    public int queued(Job job) {
        return waits.queued(job).size();
    }

    /** Never empty. What goes on now comes first, then what stops the job, then its past. */
    public List<Reason> reasons(Job job) {
        List<Reason> reasons = new ArrayList<>();
        outcomes.ofQuarantine(job).ifPresent(reasons::add);
        reasons.addAll(waits.ofUnended(job, waits.unsettled(job)));
        reasons.addAll(waits.ofQueued(waits.queued(job)));
        waits.ofOverdue(job)
                .filter(any -> facts.quarantineOf(job).isEmpty()
                        && facts.suspensionsOf(job).isEmpty())
                .ifPresent(reasons::add);
        reasons.addAll(outcomes.ofInactivity(job));
        reasons.addAll(past(job));
        waits.ofLost(waits.unsettled(job)).ifPresent(reasons::add);
        if (reasons.stream().allMatch(SituationReader::isSideNote)) {
            reasons.add(0, withoutResult(job));
        }
        return reasons;
    }

    private static Reason withoutResult(Job job) {
        if (job.state().status() == JobStatus.RUNNING) {
            return new Reason(RUNNING, "Running."); // it started or ended while this request read
        }
        return new Reason(
                UNTRIGGERED,
                job.state().lastNumber() == 0
                        ? "It has not run yet."
                        : "It has had no regular run yet; backfills and reruns do not count here.");
    }

    /** A success is left out once a later run did not happen, so that no filter or count shows the job as healthy. */
    private List<Reason> past(Job job) {
        Optional<Reason> miss = OutcomeExplainer.openMiss(job)
                .filter(open -> open.reason() != MissedFirings.Reason.SUSPENDED
                        || facts.suspensionsOf(job).isEmpty())
                .map(open -> outcomes.ofMiss(job, open));
        Optional<Reason> step = step(job);
        if (miss.isPresent() && step.filter(its -> its.state() == SKIPPED).isPresent()) { // two records of one skip
            Map<String, Object> details = new LinkedHashMap<>(miss.get().details());
            details.putAll(step.get().details());
            miss = miss.map(its -> new Reason(its.state(), its.code(), its.message(), details));
            step = Optional.empty();
        }
        List<Reason> all = Stream.of(miss, step, outcomes.ofLastResult(job))
                .flatMap(Optional::stream)
                .sorted(Comparator.comparingInt(SituationReader::rank))
                .toList();
        boolean behind = all.stream().anyMatch(each -> each.state() == NOT_REACHED || each.state() == MISSED);
        return all.stream().filter(each -> !behind || each.state() != SUCCESS).toList();
    }

    private static int rank(Reason reason) {
        return switch (reason.state()) {
            case NOT_REACHED -> 0;
            case FAILED, PARTIALLY_FAILED -> 1;
            case SUCCESS, CANCELLED -> 3;
            default -> isSideNote(reason) ? 4 : 2;
        };
    }

    private static boolean isSideNote(Reason reason) {
        return reason.code().equals(StepExplainer.NOT_NEEDED) || reason.code().equals(StepReason.PERIOD_JOINED);
    }

    private Optional<Reason> step(Job job) {
        try {
            return steps.ofFollower(job);
        } catch (StoreException e) {
            return Optional.of(
                    new Reason(UNKNOWN, "store", "Unknown: the runs of its pipeline cannot be read at present."));
        }
    }

    private Reason withChain(Job job, Reason reason) {
        try {
            return Set.of(FAILED, PARTIALLY_FAILED, CANCELLED).contains(reason.state())
                    ? steps.withCurrentChain(job, reason)
                    : reason;
        } catch (StoreException e) {
            return reason; // still true, only without the link
        }
    }

    InstantExplainer instants(JobArchive archive) {
        return new InstantExplainer(facts, times, waits, steps, archive);
    }
}
