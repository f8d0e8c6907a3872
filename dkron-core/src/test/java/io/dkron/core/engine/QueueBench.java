package io.dkron.core.engine;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueuedRun;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** What tests of the queue do with a {@link Bench}. */
record QueueBench(Bench bench) {
    static JobDefinition.Builder using(String job, String pool, int slots) {
        return Bench.manual(job).set(JobFields.POOLS, new TreeMap<>(Map.of(pool, slots)));
    }

    Outcome pool(String name, int slots, String... scopes) {
        return change(name, Optional.of(new Pool(name, slots, List.of(scopes))));
    }

    Outcome deletePool(String name) {
        return change(name, Optional.empty());
    }

    private Outcome change(String name, Optional<Pool> pool) {
        return ask(
                request -> new Event.ChangeRecord(bench.now, request, RecordChange.of(StoredKinds.POOLS, name, pool)));
    }

    Outcome ask(Function<Request, Event.Command> command) {
        Request request = bench.request();
        bench.step(command.apply(request));
        return bench.answer(request);
    }

    Outcome runInTurn(String job) {
        return ask(request -> new Event.Run(bench.now, request, new JobName(job), false, RunInput.NONE, true));
    }

    Outcome force(String job) {
        return ask(request ->
                new Event.Run(bench.now, request, new JobName(job), false, RunInput.NONE, false, true, Condition.NONE));
    }

    /** Asks for a run that has to wait, and returns its id. */
    String enqueue(String job) {
        return ((Outcome.RunQueued) bench.run(job)).id();
    }

    /** The runs in the store, oldest first. */
    List<QueuedRun> stored() {
        return RecordSet.read(bench.store, bench.layout.keys(), List.of(StoredKinds.QUEUED_RUNS))
                .of(StoredKinds.QUEUED_RUNS)
                .values()
                .stream()
                .sorted(Comparator.comparingLong(QueuedRun::position))
                .toList();
    }

    /** The jobs of the orders that have not ended, oldest first. */
    List<String> running() {
        return bench.orders.stream().map(order -> order.job().value()).toList();
    }

    /** Ends the job's oldest order. */
    void finish(String job, ExecutionState state) {
        bench.finish(bench.orders.remove(running().indexOf(job)), state);
    }

    void finish(String job) {
        finish(job, ExecutionState.SUCCESS);
    }

    /** Such as {@code queue-full 2}. */
    List<String> missed(String job) {
        return bench.job(job).state().missed().stream()
                .map(missed -> missed.reason().text() + " " + missed.count())
                .toList();
    }
}
