package io.dkron.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.node.NodeData;
import io.dkron.core.access.Account;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Timetable;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.DropReason;
import io.dkron.core.store.Layout;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.Store;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.Credentials;
import io.dkron.server.access.Identification;
import io.dkron.server.leader.Engines;
import io.dkron.server.live.EventFilter;
import io.dkron.server.live.LiveEvent;
import io.dkron.server.service.cluster.Installed;
import io.dkron.server.service.execution.RunAnswer;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.service.queue.ManualRunService.Progress;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A whole server without a container: real engine, loop and services over a store in memory and a fake agent. */
@Tag("slow")
class ServerTest {
    private final ExecutorService workers = Executors.newCachedThreadPool();
    private final ScheduledExecutorService later = Executors.newScheduledThreadPool(2);
    private final AtomicInteger exit = new AtomicInteger(-1);
    private final AtomicInteger requests = new AtomicInteger();
    private final FlakyStore store = new FlakyStore(new MemoryStore());
    private FakeAgent agent = new FakeAgent();
    private Server server;

    @BeforeEach
    void start() {
        server = make();
        server.start();
        await("the lead")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> server.cluster().readiness().reasons().isEmpty());
    }

    @AfterEach
    void stop() {
        server.stop();
        workers.shutdownNow();
        later.shutdownNow();
    }

    @Test
    void aSavedJobIsReadBackAtOnceAndRunsOnItsSchedule() {
        Outcome saved = save(
                JobDefinition.named("a").schedule("@every 1s").executor("shell").build());
        assertThat(saved).isInstanceOf(Outcome.Saved.class);
        assertThat(server.jobs().list(JobQuery.ALL).total()).isEqualTo(1);

        await("two runs")
                .atMost(20, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(executions("a"))
                        .filteredOn(e -> e.state() == ExecutionState.SUCCESS)
                        .hasSizeGreaterThanOrEqualTo(2));
        await("both to count") // lists of executions hear of a commit before the jobs do
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> server.jobs()
                                .find(new JobName("a"))
                                .orElseThrow()
                                .job()
                                .state()
                                .successCount()
                        >= 2);
        assertThat(server.metrics().text()).contains("dkron_jobs 1\n").contains("dkron_is_leader 1\n");
        assertThat(agent.acknowledged).isNotEmpty();
    }

    @Test
    void f22ARunWaitsForItsGroupButNoLongerThanAsked() {
        save(JobDefinition.named("a").schedule("@manually").executor("shell").build());
        RunAnswer ended = run("a", Duration.ofSeconds(10));
        assertThat(ended.ended()).isTrue();
        assertThat(ended.job().orElseThrow().state().status()).isEqualTo(JobStatus.SUCCESS);

        agent.hold();
        RunAnswer waiting = run("a", Duration.ofMillis(50));
        assertThat(waiting.ended()).isFalse();
        assertThat(waiting.job().orElseThrow().state().status()).isEqualTo(JobStatus.RUNNING);
        assertThat(server.executions().busy()).hasSize(1);
        assertThat(server.metrics().text()).contains("dkron_executions_running 1\n");
        agent.release();
        await().atMost(10, TimeUnit.SECONDS)
                .until(() -> server.executions().busy().isEmpty());
    }

    @Test
    void p16ARepeatedRequestLearnsTheOutcomeOfItsQueuedRunWithoutExecutions() {
        JobName job = blockedJob();
        String droppedId = join(runInTurn("dropped", Duration.ZERO)).queueId().orElseThrow();
        join(server.queue().cancel(request(), job, droppedId));
        Progress queued = join(runInTurn("ran", Duration.ZERO));
        assertThat(queued.state()).isEqualTo(Progress.State.QUEUED);
        agent.release();
        assertThat(join(runInTurn("ran", Duration.ofSeconds(20))).run().ended()).isTrue();
        long group = executions("a").get(1).group();
        join(server.executions().deleteAll(request(), job));
        assertThat(executions("a")).isEmpty();

        Progress again = join(runInTurn("ran", Duration.ofSeconds(20)));

        assertThat(again.state()).isEqualTo(Progress.State.DECIDED);
        assertThat(again.queueId()).isEqualTo(queued.queueId());
        assertThat(((Outcome.Repeated) again.run().outcome()).before().group()).hasValue(group);
        assertThat(join(runInTurn("dropped", Duration.ZERO)).reason()).contains(DropReason.CANCELLED);
        assertThat(agent.accepted).hasSize(2);
    }

    @Test
    void aWaitingClientLearnsThatItsJobWasDeleted() {
        JobName job = blockedJob();
        CompletionStage<Progress> waiting = runInTurn("late", Duration.ofSeconds(20));
        await().until(() -> server.queue().count(job) == 1);

        join(server.jobs().delete(Request.system("delete", false), job, Condition.NONE, false));

        assertThat(join(waiting).reason()).contains(DropReason.JOB_DELETED);
    }

    /** The job a, whose runs wait for one that the agent holds. */
    private JobName blockedJob() {
        save(JobDefinition.named("a")
                .schedule("@manually")
                .executor("shell")
                .concurrency(Concurrency.FORBID)
                .build());
        agent.hold();
        run("a", Duration.ZERO);
        await().until(() -> agent.accepted.size() == 1);
        return new JobName("a");
    }

    private CompletionStage<Progress> runInTurn(String key, Duration wait) {
        Request request = Request.system(key, true);
        return server.manualRuns()
                .run(request, now -> new Event.Run(now, request, new JobName("a"), false, RunInput.NONE, true), wait);
    }

    @Test
    void f43WhileTheStoreIsAwayNothingEndsAndEverythingComesBack() {
        save(JobDefinition.named("a").schedule("@every 1s").executor("shell").build());
        store.away("disk full");
        await().atMost(20, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(server.cluster().readiness().reasons())
                        .anySatisfy(r -> assertThat(r).contains("disk full")));
        assertThat(save(JobDefinition.named("b").schedule("@manually").build()))
                .isInstanceOfAny(Outcome.NoLeader.class, Outcome.Unavailable.class);
        assertThat(server.jobs().find(new JobName("a"))).isPresent();

        int before = agent.accepted.size();
        store.back();
        await().atMost(30, TimeUnit.SECONDS).untilAsserted(() -> {
            assertThat(agent.accepted.size()).isGreaterThan(before + 1);
            assertThat(server.cluster().readiness().reasons()).isEmpty();
        });
        assertThat(save(JobDefinition.named("b").schedule("@manually").build())).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void aWaitingFiringLeavesTheServerReadyButAHangingCommitDoesNot() {
        save(JobDefinition.named("a")
                .schedule("@every 1s")
                .executor(WorkerTarget.EXECUTOR)
                .executorConfig(new TreeMap<>(new WorkerTarget("billing", "invoices").config()))
                .build());
        await("an overdue firing")
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> next("a").isBefore(Instant.now().minusSeconds(6)));
        assertThat(server.cluster().readiness().reasons()).isEmpty();
        assertThat(server.metrics().text()).contains("dkron_firings_held 0\n");

        store.commits.acquireUninterruptibly();
        try {
            server.jobs()
                    .save(
                            request(),
                            JobDefinition.named("b").schedule("@manually").build(),
                            List.of(),
                            Condition.NONE,
                            JobService.SaveMode.STORE);
            await().atMost(60, TimeUnit.SECONDS)
                    .untilAsserted(() -> assertThat(server.cluster().readiness().reasons())
                            .contains("store: a commit has not finished for 5 s"));
            assertThat(server.metrics().text()).contains("dkron_firings_held 1\n");
        } finally {
            store.commits.release();
        }
        await().atMost(60, TimeUnit.SECONDS)
                .until(() -> server.cluster().readiness().reasons().isEmpty());
    }

    private Instant next(String job) {
        return server.jobs()
                .find(new JobName(job))
                .orElseThrow()
                .job()
                .state()
                .next()
                .orElseThrow();
    }

    @Test
    void anErrorInTheStoreEndsTheLeadAndNothingElse() {
        store.fail(new StackOverflowError());
        assertThat(save(JobDefinition.named("a").schedule("@manually").build()))
                .isInstanceOfAny(Outcome.NoLeader.class, Outcome.Unavailable.class);
        store.back();
        await().atMost(30, TimeUnit.SECONDS)
                .until(() -> save(JobDefinition.named("b").schedule("@manually").build())
                        .done());
        assertThat(server.alive()).isTrue();
        assertThat(exit).hasValue(-1);
    }

    @Test
    void aServerThatLostAThreadItLivesByIsNotReadyAndEnds() {
        store.fail(new OutOfMemoryError("of a test"));
        save(JobDefinition.named("a").schedule("@manually").build());
        await().atMost(30, TimeUnit.SECONDS).until(() -> exit.get() == 1);
        assertThat(server.cluster().readiness().reasons())
                .anySatisfy(
                        r -> assertThat(r).contains("store-writer has ended").contains("of a test"));
    }

    @Test
    void whatIsInstalledIsListedWithItsKeysAndWithWhoHasIt() {
        List<String> here = List.of(server.cluster().self().name());
        assertThat(server.cluster().executors())
                .containsExactly(
                        new Installed("shell", List.of(new ConfigKey("command", true, false, "What to run.")), here));
        assertThat(server.cluster().processors()).containsExactly(new Installed("log", List.of(), here));
        assertThat(server.cluster().hasExecutor("shell")).isTrue();
        assertThat(server.cluster().hasExecutor("she")).isFalse();
    }

    @Test
    void aSecondStopLeavesTheElectionAlone() {
        int killed = server.stop();
        assertThat(server.stop()).isEqualTo(killed);
    }

    @Test
    void theTermIsRaisedAtEachStartAndJobsAreThereAgain() {
        save(JobDefinition.named("a").schedule("@manually").build());
        long term = server.cluster().term();
        server.stop();
        agent = new FakeAgent();
        server = make();
        server.start();
        await().atMost(20, TimeUnit.SECONDS).until(() -> server.cluster().leads());
        assertThat(server.cluster().term()).isEqualTo(term + 1);
        assertThat(server.jobs().find(new JobName("a"))).isPresent();
    }

    @Test
    void p14OnAStoreThatWentBackNobodyLeadsUntilAnOperatorAcceptsIt() {
        save(JobDefinition.named("a").schedule("@every 1s").executor("shell").build());
        assertThat(join(server.store().acceptRollback(request()))).isInstanceOf(Outcome.NotRolledBack.class);
        long term = server.cluster().term();
        server.stop();
        agent = new FakeAgent().sawBefore(new Fence(clusterId(), term + 5));
        server = make();
        server.start();
        await().atMost(20, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(server.cluster().readiness().reasons())
                        .anySatisfy(r -> assertThat(r).contains("went back in time")));
        assertThat(server.cluster().leads()).isFalse();
        assertThat(save(JobDefinition.named("b").schedule("@manually").build())).isInstanceOf(Outcome.NoLeader.class);
        assertThat(agent.accepted).isEmpty();

        assertThat(join(server.store().acceptRollback(request()))).isEqualTo(new Outcome.RollbackAccepted(term + 6));

        await().atMost(20, TimeUnit.SECONDS).until(() -> server.cluster().leads());
        assertThat(server.cluster().term()).isEqualTo(term + 6);
        assertThat(server.cluster().readiness().reasons()).isEmpty();
        assertThat(save(JobDefinition.named("b").schedule("@manually").build())).isInstanceOf(Outcome.Saved.class);
        await().atMost(20, TimeUnit.SECONDS).until(() -> !agent.accepted.isEmpty());
    }

    private String clusterId() {
        return LeaderRecords.JSON
                .read(store.get(Layout.json("dkron").keys().leader())
                        .orElseThrow()
                        .value())
                .clusterId();
    }

    @Test
    void whoWatchesSeesJobsAndExecutionsInOrder() {
        var watcher = server.live()
                .subscribe(EventFilter.ALL, Optional.empty(), () -> {})
                .orElseThrow();
        save(JobDefinition.named("a").schedule("@manually").executor("shell").build());
        run("a", Duration.ofSeconds(10));
        List<LiveEvent> seen = watcher.drain();
        assertThat(seen).extracting(LiveEvent::type).contains(LiveEvent.Type.JOB, LiveEvent.Type.EXECUTION);
        assertThat(seen).extracting(e -> e.id().n()).isSorted();
    }

    @Test
    void theLastUseOfATokenIsStoredBeforeTheServerStops() {
        AccessService access = server.access();
        String token = join(access.createAdmin(request())).secret().orElseThrow();
        assertThat(lastUses()).containsExactly(Optional.empty());
        Instant before = Instant.now().truncatedTo(ChronoUnit.HOURS);
        assertThat(access.authentication().identify(new Credentials.Token(token, false), "a"))
                .isInstanceOf(Identification.Known.class);
        List<Optional<Instant>> used = lastUses();
        assertThat(used.get(0).orElseThrow()).isBetween(before, Instant.now());
        server.stop();
        server = make();
        server.start();
        await().atMost(20, TimeUnit.SECONDS).until(() -> server.cluster().leads());
        assertThat(lastUses()).isEqualTo(used);
    }

    private List<Optional<Instant>> lastUses() {
        return server.access().all(Account.Kind.TOKEN).stream()
                .map(Account::lastUsed)
                .toList();
    }

    @Test
    void aLeaveDrainsAnswersAndEndsTheProcess() {
        join(server.cluster().leave());
        await().atMost(10, TimeUnit.SECONDS).until(() -> exit.get() == 0);
        assertThat(server.cluster().readiness().stopping()).isTrue();
        assertThat(save(JobDefinition.named("a").schedule("@manually").build())).isInstanceOf(Outcome.NoLeader.class);
    }

    @Test
    void theProcessEndsAfterAFatalErrorEvenIfNoThreadCanBeStarted() {
        server.stop();
        AtomicBoolean limited = new AtomicBoolean();
        List<Thread> loops = new CopyOnWriteArrayList<>();
        server = make(
                loop -> {
                    Thread thread = new Thread(loop);
                    loops.add(thread);
                    thread.start();
                },
                work -> limited.get() ? new UnstartableThread() : new Thread(work));
        server.start();
        await("the lead")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> server.cluster().leads());

        limited.set(true);
        loops.forEach(Thread::interrupt);

        await("the exit").atMost(20, TimeUnit.SECONDS).until(() -> exit.get() == 1);
    }

    /** Fails as a thread does at a limit on processes. */
    private static final class UnstartableThread extends Thread {
        @Override
        public synchronized void start() {
            throw new OutOfMemoryError("unable to create native thread");
        }
    }

    private Server make() {
        return make(task -> new Thread(task).start(), Thread::new);
    }

    private Server make(Executor loops, ThreadFactory threads) {
        return new Server(new ServerParts(
                Settings.from(name -> Optional.ofNullable(
                                Map.of("dkron.server", "true", "dkron.node-name", "node1", "dkron.backup-keep", "0")
                                        .get(name)))
                        .orThrow(),
                new NodeData.Identity("id", 1),
                "1.0.0",
                new SoleCluster(store),
                agent,
                (settings, node, layout) -> Engines.leader(
                        settings, node, layout, (job, anchor, calendars) -> new Every(job.schedule(), anchor)),
                workers,
                workers,
                loops,
                threads,
                later,
                later,
                exit::set));
    }

    private Outcome save(JobDefinition job) {
        return join(server.jobs().save(request(), job, List.of(), Condition.NONE, JobService.SaveMode.STORE));
    }

    private RunAnswer run(String job, Duration wait) {
        return join(server.executions().run(request(), new JobName(job), false, RunInput.NONE, Condition.NONE, wait));
    }

    private List<Execution> executions(String job) {
        return server.executions().list(new JobName(job)).orElseThrow();
    }

    private Request request() {
        return Request.system("r" + requests.incrementAndGet(), false);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
    }

    /** {@code @every 1s}, or never. */
    private record Every(String schedule, Instant anchor) implements Timetable {
        @Override
        public ZoneId zone() {
            return ZoneOffset.UTC;
        }

        @Override
        public boolean followsRuns() {
            return false;
        }

        @Override
        public Optional<Instant> next(Instant after) {
            return schedule.equals("@every 1s")
                    ? Optional.of(Instant.ofEpochSecond(after.getEpochSecond() + 1))
                    : Optional.empty();
        }

        @Override
        public Span between(Instant after, Instant until) {
            long count = schedule.equals("@every 1s") ? until.getEpochSecond() - after.getEpochSecond() : 0;
            return count <= 0
                    ? Span.NONE
                    : new Span(
                            count,
                            Instant.ofEpochSecond(after.getEpochSecond() + 1),
                            Instant.ofEpochSecond(until.getEpochSecond()));
        }
    }

    /** A store that can be away for commits. */
    private static final class FlakyStore extends ForwardingStore {
        private final Semaphore commits = new Semaphore(1); // they hang while a test holds it
        private volatile Optional<String> trouble = Optional.empty();
        private volatile Optional<Error> error = Optional.empty();

        private FlakyStore(Store store) {
            super(store);
        }

        private void away(String why) {
            trouble = Optional.of(why);
        }

        private void fail(Error thrown) {
            error = Optional.of(thrown);
        }

        private void back() {
            trouble = Optional.empty();
            error = Optional.empty();
        }

        @Override
        public io.dkron.core.store.CommitResult commit(io.dkron.core.store.Batch batch) {
            commits.acquireUninterruptibly();
            commits.release();
            error.ifPresent(thrown -> {
                throw thrown;
            });
            return trouble.<io.dkron.core.store.CommitResult>map(io.dkron.core.store.CommitResult.Failed::new)
                    .orElseGet(() -> super.commit(batch));
        }
    }
}
