package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Joins the newest run of each independent parent, once all have ended since the job last started. */
record LatestJoiner(Jobs jobs, PendingJoins pending, EndCollector collector) {
    /** @param alone the verdict without the ends that are kept */
    JoinDecision judge(JoinArrival arrival, JoinRule.Verdict alone) {
        JobEntry job = arrival.job();
        boolean backfill = arrival.run().backfill().isPresent();
        List<JobName> independent = arrival.rule().at(JoinRule.Position.INDEPENDENT);
        if (backfill && alone.state() == StepState.DEFERRED && !independent.isEmpty()) {
            return new JoinDecision(StepState.NOT_REACHED, new StepReason(StepReason.INDEPENDENT_PARENT, independent));
        }
        if (backfill || alone.state() != StepState.DEFERRED || isOvertaken(arrival)) {
            return new JoinDecision(alone); // it must neither use nor replace the ends that newer runs join
        }
        Map<JobName, ParentEnd> ends = collector.merged(job, usableEnds(arrival), arrival.own());
        JoinRule.Verdict verdict = arrival.rule().judge(Join.ALL, ends);
        pending.set(job, verdict.state() == StepState.READY ? Map.of() : ends);
        return new JoinDecision(verdict, () -> pending.set(job, ends));
    }

    /** The rerun of an old day waits only for reruns of the other parents. */
    private Map<JobName, ParentEnd> usableEnds(JoinArrival arrival) {
        Map<JobName, ParentEnd> ends = new TreeMap<>(pending.of(arrival.job()));
        if (!arrival.run().isRerun()) {
            ends.entrySet()
                    .removeIf(end -> jobs.find(end.getKey())
                            .filter(parent -> isRerunOfThePast(parent, end.getValue(), arrival.now()))
                            .isPresent());
        }
        return ends;
    }

    /** A recent run was the newest when it began, and still counts if a later one was missed or has not ended. */
    private boolean isRerunOfThePast(JobEntry parent, ParentEnd end, Instant now) {
        return parent.state().recent().stream().noneMatch(run -> run.group() == end.group())
                && parent.state()
                        .newestInstant()
                        .filter(newest -> !newest.isAfter(now))
                        .flatMap(newest -> end.at().filter(at -> jobs.graph().isOlder(parent.name(), at, newest)))
                        .isPresent();
    }

    /** Whether a parent has a run for a newer instant. One in the future is from before the clock was set back. */
    private boolean isOvertaken(JoinArrival arrival) {
        ChainRun run = arrival.run();
        // Reruns of all parents for one day join each other, as long as no end of a later day waits.
        boolean guarded = run.resumes() > 0
                || (run.isRerun()
                        && pending.of(arrival.job()).values().stream()
                                .flatMap(end -> end.at().stream())
                                .anyMatch(
                                        at -> jobs.graph().isOlder(arrival.job().name(), run.at(), at)));
        Function<JobName, Optional<Instant>> newest =
                parent -> Optional.ofNullable(pending.of(arrival.job()).get(parent))
                        .flatMap(ParentEnd::at)
                        .or(() -> jobs.find(parent)
                                .filter(any -> guarded)
                                .flatMap(entry -> entry.state().newestInstant()));
        return arrival.own().keySet().stream()
                .anyMatch(parent -> newest.apply(parent)
                        .filter(at -> !at.isAfter(arrival.now()) && jobs.graph().isOlder(parent, run.at(), at))
                        .isPresent());
    }
}
