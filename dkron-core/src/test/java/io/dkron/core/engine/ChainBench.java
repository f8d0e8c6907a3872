package io.dkron.core.engine;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Need;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A {@link Bench} with pipelines. It reads chain runs from the store, as the API does. */
final class ChainBench {
    final Bench bench;
    final ChainRunRepository stored;

    ChainBench(Limits limits) {
        bench = Bench.led(limits);
        stored = new ChainRunRepository(bench.store, bench.layout.keys());
    }

    /** @param needs each a job, or a job and a condition: {@code load always} */
    static JobDefinition.Builder needing(String name, String... needs) {
        return JobDefinition.named(name)
                .executor("shell")
                .set(
                        JobFields.NEEDS,
                        Stream.of(needs)
                                .map(need -> (need + " success").split(" ", -1))
                                .map(words -> new Need(
                                        new JobName(words[0]),
                                        Need.Condition.parse(words[1]).orElseThrow()))
                                .toList());
    }

    void save(String name, String... needs) {
        if (!bench.save(needing(name, needs)).done()) {
            throw new AssertionError("not saved: " + name);
        }
    }

    void diamond() {
        bench.save(Bench.manual("root"));
        bench.save(Bench.manual("left").parent(new JobName("root")));
        save("right", "root");
        save("join", "left", "right");
        save("cleanup", "join always");
    }

    void twoRoots() {
        bench.save(Bench.manual("a"));
        bench.save(Bench.manual("b"));
        save("join", "a", "b");
        save("cleanup", "join always");
    }

    void run(String job, RunInput input) {
        bench.step(new Event.Run(bench.now, bench.request(), new JobName(job), false, input));
    }

    void runToSuccess(String job, Map<String, String> result) {
        bench.pass(Duration.ofSeconds(1));
        bench.run(job);
        succeed(job, result);
    }

    /** The job's oldest order that has not been reported. */
    RunOrder order(String job) {
        return bench.orders.stream()
                .filter(order -> order.job().value().equals(job))
                .findFirst()
                .orElseThrow(() -> new AssertionError(job + " does not run: " + states()));
    }

    RunOrder take(String job) {
        RunOrder order = order(job);
        bench.orders.remove(order);
        return order;
    }

    void succeed(String job) {
        succeed(job, Map.of());
    }

    void succeed(String job, Map<String, String> result) {
        report(take(job), 0, result);
    }

    void fail(String job, int exitCode) {
        report(take(job), exitCode, Map.of());
    }

    void report(RunOrder order, int exitCode, Map<String, String> result) {
        RunReport report = new RunReport(
                order.id(),
                order.key(),
                order.job(),
                exitCode == 0 ? ExecutionState.SUCCESS : ExecutionState.FAILED,
                bench.now,
                bench.now,
                exitCode == 0 ? "" : "exit status " + exitCode,
                OutputTail.EMPTY);
        bench.step(new Event.Reported(bench.now, order.key().node(), List.of(report.with(ResultValues.of(result)))));
    }

    /** Performs so many held commits, one after the other. If that is all of them, later ones are not held. */
    void commit(int most) {
        for (int i = 0; i < most && !bench.held.isEmpty(); i++) {
            bench.commit(bench.held.remove(0));
        }
        bench.holdCommits = !bench.held.isEmpty();
    }

    Event.ResumeChainRun resumeEvent(Request request) {
        return new Event.ResumeChainRun(bench.now, request, stored.records(newest()));
    }

    /** Resumes the newest chain run. */
    Outcome resume() {
        Request request = bench.request();
        bench.step(resumeEvent(request));
        return bench.answer(request);
    }

    Outcome resumeAs(String... grants) {
        Caller caller = new Caller(
                "anna",
                Stream.of(grants).map(grant -> Grant.parse(grant).orElseThrow()).toList());
        Request request =
                new Request(bench.request().id(), false, Instant.MAX, caller, Optional.empty(), Optional.empty());
        bench.step(resumeEvent(request));
        return bench.answer(request);
    }

    /** Leaves the store as a version without chain runs would after these events, and takes over from it. */
    void asOlderLeader(Runnable events) {
        List<Entry> before = chainEntries();
        events.run();
        Batch undo = new Batch();
        chainEntries().stream()
                .filter(entry -> before.stream().noneMatch(old -> old.key().equals(entry.key())))
                .forEach(entry -> undo.delete(entry.key()));
        before.forEach(entry -> undo.put(entry.key(), entry.value()));
        CommitResult unused = bench.store.commit(undo);
        bench.restart(Reason.DOWN);
    }

    private List<Entry> chainEntries() {
        return Stream.of(StoredKinds.OPEN_CHAIN_RUNS, StoredKinds.CHAIN_RUNS, StoredKinds.CHAIN_STEPS)
                .flatMap(kind -> entries(kind).stream())
                .toList();
    }

    private List<Entry> entries(StoredKind<?> kind) {
        List<Entry> all = new ArrayList<>();
        kind.entries(bench.store, bench.layout.keys()).forEachRemaining(all::add);
        return all;
    }

    List<String> keys(StoredKind<?> kind) {
        return entries(kind).stream().map(Entry::key).toList();
    }

    /** Newest first. */
    List<ChainRun> all() {
        return stored.list("", Integer.MAX_VALUE)
                .sorted(Comparator.comparing(run -> run.id().substring(run.id().indexOf('-'))))
                .toList();
    }

    ChainRun newest() {
        return all().get(0);
    }

    List<ChainStep> steps() {
        return stored.records(newest()).steps();
    }

    ChainStep step(String job) {
        return steps().stream()
                .filter(step -> step.job().value().equals(job))
                .findFirst()
                .orElseThrow();
    }

    /** Of the newest chain run, by name: {@code a=success b=running}. */
    String states() {
        return steps().stream()
                .sorted(Comparator.comparing(ChainStep::job))
                .map(step -> step.job() + "=" + step.state().text())
                .collect(Collectors.joining(" "));
    }
}
