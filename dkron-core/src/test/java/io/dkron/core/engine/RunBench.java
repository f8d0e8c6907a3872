package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.secret.Secret;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** A {@link Bench} with two nodes on the smallest store, and each way to start a run. JSON may have ' for ". */
final class RunBench {
    static final String HOOK = "'hook':{'secret':'s','verify':'token'}";
    static final String FAR = "'tags':{'n':'far'}";
    static final String NEAR = "'tags':{'n':'node1'}";
    static final String DAILY = "'schedule':'0 0 6 * * *'";

    final ChainBench chains;
    final Bench bench;
    final QueueBench queue;
    final WorkerBench worker;

    RunBench() {
        this(new Limits(32, 256 << 10, 128 << 10));
    }

    RunBench(Limits limits) {
        chains = new ChainBench(limits);
        bench = chains.bench;
        queue = new QueueBench(bench);
        worker = new WorkerBench(bench, "w");
        far(MemberStatus.ALIVE);
        Secret secret = new Secret("s", "sealed", "key", List.of(), Bench.START, "");
        queue.ask(request -> new Event.ChangeRecord(
                bench.now, request, RecordChange.of(StoredKinds.SECRETS, "s", Optional.of(secret))));
    }

    void far(MemberStatus status) {
        bench.members(bench.member("node1"), bench.member("far", status));
    }

    void loseFar() {
        far(MemberStatus.FAILED);
        bench.pass(bench.settings.lostAfter().plusSeconds(1));
    }

    void restart() {
        bench.restart(MissedFirings.Reason.NO_LEADER);
    }

    /** A manual job on node1, unless the fields say otherwise. */
    void save(String name, String... fields) {
        Map<String, Object> job = new TreeMap<>(
                WorkerBench.json("{'name':'" + name + "','schedule':'@manually','executor':'shell'," + NEAR + "}"));
        job.putAll(WorkerBench.json("{" + String.join(",", fields) + "}"));
        JobDefinition definition = JobJson.parse(Json.write(job), JobJson.Reading.of(Profile.V4, any -> false))
                .definition();
        assertThat(bench.save(definition.with())).isInstanceOf(Outcome.Saved.class);
    }

    Outcome deliver(String job, String id) {
        bench.pass(Duration.ofMillis(1));
        Request request = Request.system(id, true);
        HookDelivery delivery =
                new HookDelivery(bench.now, id, "::1", HookDelivery.Result.STARTED, "", OptionalLong.empty());
        bench.step(new Event.DeliverHook(
                bench.now, request, new JobName(job), bench.job(job).state().uid(), "s", delivery, Map.of()));
        return bench.answers(request).stream().reduce((first, last) -> last).orElse(new Outcome.Done());
    }

    /** Newest first, such as {@code b queued}. */
    List<String> deliveries(String job) {
        return StoredKinds.HOOK_LOGS.find(bench.store, bench.layout.keys(), job).orElseThrow().deliveries().stream()
                .map(each -> each.label() + " " + each.result().text())
                .toList();
    }

    /** Of the first days of February. Returns its id. */
    String backfill(String job, int days, boolean chain) {
        BackfillRequest wanted = new BackfillRequest(
                "2026-02-01", "2026-02-%02d".formatted(days), 1, BackfillRequest.Only.ALL, chain, Map.of());
        return ((Outcome.BackfillStored) queue.ask(
                        request -> new Event.StartBackfill(bench.now, request, new JobName(job), wanted, false)))
                .backfill()
                .id();
    }

    /** Such as {@code finished succeeded=2 failed=0}. */
    String progress(String backfill) {
        Backfill stored = StoredKinds.BACKFILLS
                .find(bench.store, bench.layout.keys(), backfill)
                .orElseThrow();
        return stored.state().text() + " succeeded=" + stored.cursor().succeeded() + " failed="
                + stored.cursor().failed().size();
    }

    Outcome cancel(String job, boolean settle, boolean queued) {
        return queue.ask(request ->
                new Event.CancelExecutions(bench.now, request, new JobName(job), Optional.empty(), settle, queued));
    }

    List<ExecutionState> states(String job) {
        return bench.executions(job).stream().map(Execution::state).toList();
    }

    /** The worker runs all that it is offered, with success, until there is no more. Returns the runs' ids. */
    List<String> work() {
        List<String> done = new ArrayList<>();
        for (List<String> offers = worker.offers(worker.poll(200));
                !offers.isEmpty();
                offers = worker.offers(worker.poll(200))) {
            assertThat(worker.claim("work", offers.toArray(String[]::new))).hasSameSizeAs(offers);
            offers.forEach(run -> worker.report(run, "'state':'success'"));
            done.addAll(offers);
        }
        return done;
    }
}
