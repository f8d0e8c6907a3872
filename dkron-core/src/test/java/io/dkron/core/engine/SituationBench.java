package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.situation.ChainRunExplainer;
import io.dkron.core.situation.Situation;
import io.dkron.core.situation.SituationReason;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Drives a real engine, and explains what it has stored. It starts at 2026-03-01 10:00 UTC with the nodes {@code node1}
 * and {@code far}, which has one slot. JSON may have ' for ".
 */
public final class SituationBench {
    public static final String FAR = RunBench.FAR;
    public static final String NIGHTLY = PipelineBench.daily(2);

    private final PipelineBench days = new PipelineBench();
    private final Bench bench = days.bench;
    private final BenchReader reader = new BenchReader(bench, days.chains.stored);
    private Caller caller = Caller.SYSTEM;

    public SituationBench() {
        far(MemberStatus.ALIVE);
    }

    /** When a {@link #NIGHTLY} job is due on that day of March. */
    public static Instant night(int day) {
        return PipelineBench.march(day, 2);
    }

    /** A manual job in UTC on node1, unless the fields say otherwise. */
    public void save(String job, String... fields) {
        String zone = String.join(",", fields).contains("'timezone'") ? "" : "'timezone':'UTC'";
        days.runs.save(
                job,
                Stream.concat(Stream.of(fields), Stream.of(zone))
                        .filter(field -> !field.isEmpty())
                        .toArray(String[]::new));
    }

    /** Saves a dependent job, which has the zone of its parents. */
    public void follower(String job, String parent) {
        days.runs.save(job, "'schedule':'','parent_job':'" + parent + "'");
    }

    public void delete(String job) {
        done(bench.delete(job, false));
    }

    /** Registers the job {@code shop-mail}, whose only worker then leaves. */
    public void methodWithoutWorker() {
        done(days.runs.worker.register("1", "{'name':'mail','misfire_grace':'1h'}"));
        days.runs.worker.leave();
    }

    public void pool(String name, int slots) {
        done(days.runs.queue.pool(name, slots));
    }

    public void calendar(String name, String... dates) {
        WorkCalendar calendar = WorkCalendar.of(name, Map.of("days", List.of(dates)));
        ask(request -> EngineSamples.changeCalendar(bench.now, request, name, Optional.of(calendar), Condition.NONE));
    }

    /** By anna, with the reason "upgrade". */
    public void suspend(String jobs) {
        ask(request -> MaintenanceSamples.suspend(bench.now, request, jobs, Optional.empty()));
    }

    public void cordon(String node) {
        ask(request -> MaintenanceSamples.cordon(bench.now, request, node, Optional.empty()));
    }

    public void far(MemberStatus status) {
        bench.members(
                bench.member("node1"),
                bench.member("far", Map.of(Member.SLOTS_TAG, "1")).in(status));
    }

    /** Starts or queues a run. */
    public void run(String job) {
        run(job, RunInput.NONE);
    }

    public void run(String job, RunInput input) {
        pass(Duration.ofMillis(1)); // explanations compare the times of saves, starts and ends
        ask(request -> new Event.Run(bench.now, request, new JobName(job), false, input, true));
    }

    public void addTask(String job) {
        ask(request ->
                new Event.ChangeTasks(bench.now, request, new JobName(job), TaskFixture.adding(false, "'key':'a'")));
    }

    /** With the dependent jobs. */
    public void backfill(String job, String from, String to) {
        done(days.startBackfill(job, from, to));
    }

    /** Ends the oldest execution of each job, in this order. */
    public void finish(ExecutionState state, String... jobs) {
        for (String job : jobs) {
            RunOrder order = days.chains.take(job);
            Instant start = bench.now;
            pass(Duration.ofMillis(100));
            Termination termination = state == ExecutionState.FAILED
                    ? Termination.parse("exit-code", OptionalInt.of(1))
                    : Termination.impliedBy(state);
            RunReport report = new RunReport(
                    order.id(),
                    order.key(),
                    order.job(),
                    state,
                    start,
                    bench.now,
                    "",
                    OutputTail.EMPTY,
                    "",
                    termination);
            bench.step(new Event.Reported(bench.now, order.key().node(), List.of(report)));
        }
    }

    public void succeed(String... jobs) {
        finish(ExecutionState.SUCCESS, jobs);
    }

    public void succeedWith(String job, Map<String, String> result) {
        days.chains.succeed(job, result);
    }

    public void fail(String... jobs) {
        finish(ExecutionState.FAILED, jobs);
    }

    /** Its node finds the workspace of its oldest execution gone. */
    public void loseWorkspace(String job) {
        RunOrder order = days.chains.take(job);
        RunReport report = new RunReport(
                order.id(),
                order.key(),
                order.job(),
                ExecutionState.FAILED,
                bench.now,
                bench.now,
                "gone",
                OutputTail.EMPTY,
                "",
                Termination.of(Termination.Reason.NOT_STARTED),
                ResultValues.NONE,
                RunDetails.NONE.withWorkspaceGone());
        bench.step(new Event.Reported(bench.now, order.key().node(), List.of(report)));
    }

    public void cancel(String job) {
        done(days.runs.cancel(job, false, false));
    }

    public void resume(ChainRun run) {
        done(days.resume(run));
    }

    public void pass(Duration time) {
        bench.pass(time);
    }

    public void passInSeconds(int seconds) {
        bench.passInSeconds(seconds);
    }

    /** Up to that hour of March, every run succeeds. */
    public void workUntil(int day, int hour) {
        days.until(day, hour);
    }

    public void outageUntil(int day, int hour) {
        days.outageUntil(day, hour);
    }

    /** Replaces the job's missed runs without the engine's knowledge, so it must be a test's last change. */
    public void storeMisses(String name, MissedFirings... missed) {
        Job job = bench.job(name);
        Batch batch = new Batch();
        bench.layout
                .jobs(bench.store)
                .put(
                        batch,
                        new Job(
                                job.definition(),
                                job.state().with().missed(List.of(missed)).build()));
        commit(batch);
    }

    /** Must be a test's last change, like {@link #storeMisses}. */
    public void storeQuarantine(String name) {
        Job job = bench.job(name);
        WorkFault fault = new WorkFault(
                WorkOwner.of(job.name()), job.version(), WorkFault.QUARANTINED, "IllegalStateException", bench.now);
        commit(new Batch()
                .put(
                        StoredKinds.QUARANTINE.key(
                                bench.layout.keys(), fault.owner().key()),
                        fault.write()));
    }

    /** The events leave no chain run in the store. */
    public void withoutChainRuns(Runnable events) {
        days.chains.asOlderLeader(events);
    }

    /** From now on, explanations are for a caller with only this grant. */
    public void readAs(String grant) {
        caller = new Caller("ben", List.of(Grant.parse(grant).orElseThrow()));
    }

    public Situation situation(String job) {
        return reader.situations(caller).of(bench.job(job));
    }

    public List<SituationReason> reasons(String job) {
        return situation(job).reasons();
    }

    /** As {@code job explain} gives them. */
    public List<SituationReason> reasonsInDetail(String job) {
        return reader.situations(caller).inDetail(bench.job(job)).reasons();
    }

    public List<SituationReason> reasonsAt(String job, Instant at) {
        return reader.situations(caller).at(bench.job(job), at);
    }

    /** State and message of the first reason, such as {@code disabled: The job is disabled.} */
    public String explain(String job) {
        return headline(reasons(job));
    }

    public String explainAt(String job, Instant at) {
        return headline(reasonsAt(job, at));
    }

    public ChainRunExplainer chainRunExplainer() {
        return new ChainRunExplainer(reader.facts(caller), reader);
    }

    public ChainRunSteps newestChainRun() {
        return reader.withSteps(days.chains.newest());
    }

    public List<Execution> executions(String job) {
        return bench.executions(job);
    }

    private static String headline(List<SituationReason> reasons) {
        return reasons.get(0).state().text() + ": " + reasons.get(0).message();
    }

    private void commit(Batch batch) {
        assertThat(bench.store.commit(batch)).isInstanceOf(CommitResult.Committed.class);
    }

    private void ask(Function<Request, Event.Command> command) {
        done(days.runs.queue.ask(command));
    }

    private static void done(Outcome outcome) {
        assertThat(outcome.done()).as("%s", outcome).isTrue();
    }
}
