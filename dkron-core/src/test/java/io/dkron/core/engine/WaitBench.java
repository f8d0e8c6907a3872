package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.store.Limits;
import io.dkron.core.worker.WorkerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** One run of a given kind, which meets a given obstacle. */
final class WaitBench {
    private static final String JOB = "job";
    private static final JobName NAME = new JobName(JOB);
    private static final int MAX_UNCLAIMED = 1_000;

    private final RunBench runs = new RunBench(Limits.NONE);
    private final Bench bench = runs.bench;
    private final RunKind kind;
    private final WaitReason reason;
    private final List<String> fields = new ArrayList<>(List.of("'queue_timeout':'10m'"));
    private final boolean onWorker;
    private final Set<String> others = new HashSet<>(); // executions that are not of the run in question
    private String suspension = "";
    private boolean workerIsThere;

    /** @param queued the run waits at a pool until the obstacle has arisen */
    WaitBench(RunKind kind, WaitReason reason, boolean queued, String overlap) {
        this.kind = kind;
        this.reason = reason;
        onWorker = reason.text().equals("workers");
        far(MemberStatus.ALIVE, reason == WaitReason.NODE_FULL);
        runs.queue.pool("db", 1);
        runs.queue.pool("gate", 10_000);
        fields.add("'pools':{" + (reason == WaitReason.POOL ? "'db':1," : "") + "'gate':1}");
        fields.add(
                onWorker
                        ? "'executor':'worker','executor_config':{'app':'shop','method':'m'},'tags':{}"
                        : RunBench.FAR);
        if (reason == WaitReason.OVERLAP && kind != RunKind.TASK) { // a job with tasks cannot forbid overlap
            fields.add("'overlap':'" + overlap + "'");
        }
        if (onWorker) {
            register();
        }
        bench.passInSeconds(11); // until a new leader expects no more workers
        prepare();
        if (reason == WaitReason.WORKERS_BUSY) {
            startAllButOne();
        }
        if (queued) {
            runs.save("keeper", "'pools':{'gate':1}");
            bench.run("keeper");
            runs.queue.pool("gate", 1);
            ignoreExecutions();
            submit();
            assertThat(runs.queue.stored()).as("the run is queued").hasSize(1);
            obstruct();
            runs.queue.pool("gate", 10_000);
        } else {
            obstruct();
            submit();
        }
    }

    /** The retry of a method is recorded as running while it is only on offer. */
    boolean hasStarted() {
        boolean needsClaim = kind == RunKind.EXECUTION && onWorker;
        return bench.executions(JOB).stream()
                .filter(run -> !others.contains(run.id().toString()))
                .anyMatch(run -> run.state() == ExecutionState.RUNNING
                        && (!needsClaim || WorkerClaim.of(run).isPresent()));
    }

    /** Whether the run starts if the obstacle goes after this time. */
    boolean startsAfter(Duration wait) {
        for (long left = wait.toSeconds(); left > 0; left -= 10) {
            if (workerIsThere) {
                runs.worker.poll(0);
            }
            bench.pass(Duration.ofSeconds(10));
        }
        clear();
        bench.passInSeconds(1);
        return hasStarted();
    }

    private void far(MemberStatus status, boolean oneSlot) {
        bench.members(
                bench.member("node1"),
                bench.member("far", oneSlot ? Map.of(Member.SLOTS_TAG, "1") : Map.of())
                        .in(status));
    }

    private void register() {
        runs.worker.send(WorkerRequest.Kind.REGISTER, "{'version':'1','tasks':true,'jobs':[{'name':'m'}]}");
        workerIsThere = true;
    }

    private void save(String... more) {
        fields.addAll(List.of(more));
        runs.save(JOB, fields.toArray(String[]::new));
    }

    private Outcome ask(Function<Request, Event.Command> command) {
        return runs.queue.ask(command);
    }

    private void ignoreExecutions() {
        bench.executions(JOB).stream()
                .filter(run -> kind != RunKind.EXECUTION || run.attempt() == 1)
                .forEach(run -> others.add(run.id().toString()));
    }

    private void prepare() {
        switch (kind) {
            case SCHEDULED -> save("'schedule':'@at " + bench.now.plusSeconds(2) + "'");
            case FOLLOWER, RERUN -> {
                runs.save("parent");
                save("'schedule':'','parent_job':'parent'");
                runs.chains.run("parent", kind == RunKind.RERUN ? RunInput.NONE.withAt(Bench.START) : RunInput.NONE);
            }
            case WEBHOOK -> save(RunBench.HOOK);
            case MANUAL, MANUAL_IN_TURN, IMPLIED -> save();
            case RESUME -> {
                save();
                runs.save("child", "'schedule':'','parent_job':'job'");
                fail();
            }
            case BACKFILL -> save(RunBench.DAILY);
            case TASK -> save("'tasks':{}");
            case EXECUTION -> {
                save("'retries':1,'retry_delay':'1s','retry_max_delay':'1s'");
                fail();
            }
        }
    }

    private void fail() {
        if (onWorker) {
            runs.worker.report(runs.worker.take(JOB), "'state':'failed'");
        } else {
            bench.run(JOB);
            runs.queue.finish(JOB, ExecutionState.FAILED);
        }
    }

    private void submit() {
        switch (kind) {
            case SCHEDULED, EXECUTION -> bench.passInSeconds(2);
            case FOLLOWER, RERUN -> runs.queue.finish("parent");
            case WEBHOOK -> runs.deliver(JOB, "delivery");
            case MANUAL -> bench.run(JOB);
            case MANUAL_IN_TURN -> runs.queue.runInTurn(JOB);
            case IMPLIED ->
                ask(request -> new Event.Save(
                        bench.now, request, bench.job(JOB).definition(), List.of(), Condition.NONE, true, false));
            case RESUME ->
                ask(request -> new Event.ResumeChainRun(
                        bench.now,
                        request,
                        runs.chains.stored.records(runs.chains.all().stream()
                                .filter(run -> run.finishedAt().isPresent())
                                .findFirst()
                                .orElseThrow())));
            case BACKFILL -> runs.backfill(JOB, 1, false);
            case TASK ->
                ask(request -> new Event.ChangeTasks(bench.now, request, NAME, TaskFixture.adding(false, "'key':'a'")));
        }
    }

    private void obstruct() {
        switch (reason) {
            case QUARANTINE, INACTIVE -> throw new IllegalArgumentException("not in the table");
            case SUSPENSION ->
                ask(request -> {
                    suspension = request.id();
                    return MaintenanceSamples.suspend(bench.now, request, JOB, Optional.empty());
                });
            case OVERLAP, WORKERS_BUSY -> startOther();
            case POOL, NODE_FULL -> {
                runs.save("hog", reason == WaitReason.POOL ? "'pools':{'db':1}" : RunBench.FAR);
                bench.run("hog");
            }
            case NODE_AWAY -> far(MemberStatus.FAILED, false);
            case CORDON -> ask(request -> MaintenanceSamples.cordon(bench.now, request, "far", Optional.empty()));
            case NO_WORKER -> {
                runs.worker.leave();
                workerIsThere = false;
            }
            case WORKERS_UNKNOWN -> {
                runs.restart();
                workerIsThere = false;
            }
        }
        ignoreExecutions();
    }

    private void startAllButOne() {
        bench.holdCommits = true; // so that they share a few commits
        for (int i = 1; i < MAX_UNCLAIMED; i++) {
            bench.step(new Event.Run(bench.now, bench.request(), NAME, false));
        }
        bench.releaseCommits();
    }

    private void claimAll() {
        for (List<String> offers = runs.worker.offers(runs.worker.poll(2 * MAX_UNCLAIMED));
                !offers.isEmpty();
                offers = runs.worker.offers(runs.worker.poll(2 * MAX_UNCLAIMED))) {
            runs.worker.claim("all", offers.toArray(String[]::new));
        }
    }

    private void startOther() {
        if (runs.queue.force(JOB) instanceof Outcome.RunQueued queued) {
            ask(request -> new Event.StartQueued(bench.now, request, NAME, queued.id()));
        }
    }

    private void clear() {
        switch (reason) {
            case QUARANTINE, INACTIVE -> throw new IllegalArgumentException("not in the table");
            case SUSPENSION -> ask(request -> new Event.Resume(bench.now, request, suspension));
            case OVERLAP -> runs.queue.finish(JOB);
            case POOL, NODE_FULL -> runs.queue.finish("hog");
            case NODE_AWAY -> far(MemberStatus.ALIVE, false);
            case CORDON -> ask(request -> MaintenanceSamples.uncordon(bench.now, request, "far"));
            case NO_WORKER, WORKERS_UNKNOWN, WORKERS_BUSY -> {
                register();
                claimAll();
            }
        }
    }
}
