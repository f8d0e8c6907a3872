package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.RoundRule;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Joins the runs of independent parents whose schedules have equal intervals, by the rounds that this root opens. */
record RoundJoiner(
        Jobs jobs,
        PeriodRegistry periods,
        EndCollector collector,
        JoinStarter starter,
        RoundRule rounds,
        Job opener,
        OpenChainRuns chains) {
    JoinDecision judge(JoinArrival arrival) {
        ChainRun run = arrival.run();
        JoinPeriod.Range range = rangeOf(run);
        Optional<PeriodJoin> stored = find(arrival.chain(), arrival.job());
        if (stored.isPresent() && arrival.chain().held().contains(arrival.job().name())) {
            // Its own ends are stored already, and may have been replaced by newer ones.
            return stored.get().joined()
                    ? JoinStarter.alreadyJoined()
                    : start(arrival, JoinStarter.byStoredEnds(arrival, stored.get()), stored.get());
        }
        PeriodJoin before = stored.filter(join ->
                        !join.joined() || run.resumes() > 0) // a resume repeats the join, whichever parent ended last
                .orElseGet(() -> emptyRecord(arrival.chain(), arrival.job())
                        .withDeadline(stored.isPresent() ? Optional.empty() : deadline(arrival, range)));
        PeriodJoin after = collector.add(
                arrival,
                before,
                (parent, end) -> arrival.joined().containsValue(end)
                        || end.at()
                                .map(its -> rounds.end(opener, its).equals(range.until()))
                                .orElseGet(() -> range.until().isAfter(arrival.now())));
        periods.put(after);
        return start(arrival, arrival.verdict(arrival.rule(), after), after);
    }

    /** Each resume would repeat the join, so one waits for the others of its round. A repair starts them together. */
    private JoinDecision start(JoinArrival arrival, JoinRule.Verdict verdict, PeriodJoin join) {
        Instant end = rangeOf(arrival.run()).until();
        return starter.start(
                arrival,
                verdict,
                join,
                other -> arrival.run().resumes() > 0
                        && other.resumes() > 0
                        && rangeOf(other).until().equals(end),
                false,
                List.of());
    }

    /**
     * Stores the ends of a job that was judged by this chain run alone. A new record has no deadline, since no parent is awaited.
     *
     * @param starts whether the job starts with them
     */
    void keep(OpenChainRun chain, JobEntry job, Map<JobName, ParentEnd> own, boolean starts) {
        if (own.values().stream().allMatch(end -> end.variant().isEmpty())) {
            PeriodJoin before = find(chain, job).orElseGet(() -> emptyRecord(chain, job));
            PeriodJoin after = collector.withOwn(job, before, own);
            periods.put(starts ? after.asJoined() : after);
        }
    }

    PeriodJoin emptyRecord(OpenChainRun chain, JobEntry job) {
        return PeriodJoin.empty(job.job(), rangeOf(chain.run()), chains.dateOfJoin(chain, job));
    }

    /** The record of the job's round that the chain run belongs to. */
    Optional<PeriodJoin> find(OpenChainRun chain, JobEntry job) {
        PeriodJoin like = emptyRecord(chain, job);
        return periods.find(like)
                .or(() -> chain.run().root().equals(opener.name()) ? Optional.empty() : periods.round(job, like));
    }

    /**
     * The record of the round that a parent's unit belongs to, or a new one.
     *
     * @param own the job's unit for it
     */
    PeriodJoin recordFor(JobEntry job, WorkUnit unit, WorkUnit own) {
        PeriodJoin empty = PeriodJoin.empty(
                job.job(),
                new JoinPeriod.Range(unit.at(), rounds.end(opener, unit.at())),
                jobs.namer().dateOfJoin(job.job(), own));
        return periods.find(empty).or(() -> periods.round(job, empty)).orElse(empty);
    }

    private JoinPeriod.Range rangeOf(ChainRun run) {
        Instant at = run.origin().rerun() ? rounds.graph().scheduledFor(run.root(), run.at()) : run.at();
        return new JoinPeriod.Range(at, rounds.end(opener, at));
    }

    /** None for the last round of a schedule that ends. */
    private Optional<Instant> deadline(JoinArrival arrival, JoinPeriod.Range range) {
        return rounds.graph()
                .next(opener, range.from())
                .flatMap(end -> arrival.deadline(range, rounds.graph().next(opener, end)));
    }
}
