package io.dkron.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.gossip.LeaderClaim;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.journal.Journal;
import io.dkron.agent.node.AgentSettings;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.agent.telemetry.Telemetry;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Event;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.server.leader.OwnAgent;
import io.dkron.server.live.OutputChunk;
import io.dkron.server.service.cluster.ClusterService.LeaveAnswer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AgentPartTest {
    @TempDir
    Path directory;

    private final InstantSource clock = () -> Instant.now().minus(Duration.ofHours(1));
    private final List<RunReport> reported = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(10);
    private final RpcClients clients = new RpcClients(workers);
    private AgentPart part;

    @AfterEach
    void stop() throws Exception {
        part.stop(false); // returns even if a result was never acknowledged
        clients.close();
        workers.shutdownNow();
    }

    @Test
    void p17AWallClockAheadOfTheEnginesRefusesNoRunAndDatesNone() throws Exception {
        start("leave");
        Instant recorded = clock.instant();
        RunReport report = run(order(recorded));
        assertThat(report.startedAt()).isAfterOrEqualTo(recorded);
        assertThat(report.finishedAt()).isAfterOrEqualTo(report.startedAt()).isBeforeOrEqualTo(clock.instant());
    }

    @Test
    void aStopThatWaitsKeepsReportingUntilTheLastResultIsStored() throws Exception {
        start("wait");
        RunReport report = run(order(clock.instant()));

        Future<Integer> stopped = workers.submit(() -> part.stop(false));
        await("repeated reports").atMost(20, TimeUnit.SECONDS).until(() -> {
            part.led();
            return reported.size() > 5;
        });
        assertThat(stopped).isNotDone();
        part.calls().acknowledge("node1", List.of(report.key()));

        assertThat(stopped.get(20, TimeUnit.SECONDS)).isZero();
        try (Journal journal = Journal.open(settings("wait").journal(), clock)) {
            assertThat(journal.unreported()).isEmpty();
        }
    }

    private void start(String stopJobs) {
        part = new AgentPart(settings(stopJobs), "node1", new Led(), clients, workers, workers, Telemetry.NONE);
        part.start(new Taken(), List.of(), clock);
    }

    private AgentSettings settings(String stopJobs) {
        Map<String, String> given = Map.of(
                "dkron.node-name", "node1",
                "dkron.data-dir", directory.toString(),
                "dkron.bind-addr", "127.0.0.1",
                "dkron.rpc-port", "0",
                "dkron.stop-jobs", stopJobs);
        return AgentSettings.from(
                Settings.from(name -> Optional.ofNullable(given.get(name))).orThrow());
    }

    private RunReport run(RunOrder order) throws Exception {
        List<Event.Handover> answers = part.calls()
                .run(new Fence("c", 1), "node1", List.of(order))
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
        assertThat(answers)
                .singleElement()
                .extracting(Event.Handover::result)
                .isEqualTo(Event.Handover.Result.ACCEPTED);
        await().atMost(20, TimeUnit.SECONDS).until(() -> !reported.isEmpty());
        return reported.get(0);
    }

    private static RunOrder order(Instant recorded) {
        return new RunOrder(
                new ExecutionId(1, "node1"),
                new RunKey("uid", "due:1", "node1", 1),
                new JobName("a"),
                1,
                "shell",
                new TreeMap<>(Map.of("command", "true")),
                Optional.empty(),
                recorded.plusSeconds(10));
    }

    private final class Taken implements OwnAgent.Reports {
        @Override
        public boolean event(Function<Instant, ? extends Event> event) {
            if (event.apply(clock.instant()) instanceof Event.Reported results) {
                reported.addAll(results.reports());
            }
            return true;
        }

        @Override
        public boolean leads() {
            return true;
        }

        @Override
        public Optional<String> leader() {
            return Optional.of("node1");
        }

        @Override
        public void output(JobName job, ExecutionId id, OutputChunk chunk) {
            throw new AssertionError("no output was asked for");
        }

        @Override
        public CompletionStage<LeaveAnswer> leave() {
            return CompletableFuture.completedStage(LeaveAnswer.LEFT);
        }
    }

    /** A cluster of this node, which leads. */
    private static final class Led implements Peers {
        private final Peer self = new Peer(
                new Member("id1", "node1", "127.0.0.1", 1, 1, true, new TreeMap<>(), MemberStatus.ALIVE, "journal"),
                1,
                Optional.of("c"),
                new TreeMap<>());

        @Override
        public Peer self() {
            return self;
        }

        @Override
        public List<Peer> all() {
            return List.of(self);
        }

        @Override
        public Optional<LeaderClaim> lead() {
            return Optional.of(new LeaderClaim(new Fence("c", 1), "id1"));
        }

        @Override
        public void update(UnaryOperator<Peer> change) {
            throw new AssertionError("nothing changes here");
        }

        @Override
        public void claim(Optional<LeaderClaim> lead) {
            throw new AssertionError("nothing changes here");
        }

        @Override
        public AutoCloseable onChange(Runnable callback) {
            callback.run();
            return () -> {};
        }
    }
}
