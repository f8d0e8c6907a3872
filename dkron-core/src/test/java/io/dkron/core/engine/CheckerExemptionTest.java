package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SimulatedCluster.Sabotage;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.RetentionLimits;
import io.dkron.core.maintenance.MaintenanceWindow;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.Batch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each exemption of a checker covers its cause, and a similar history without that cause is reported. */
class CheckerExemptionTest {
    private SimulatedCluster cluster;

    @ParameterizedTest
    @CsvSource({"a, 30, false", "a, 20, true", "b, 30, true"})
    void onlyNewTimesOfItsOwnJobEndTheGraceOfAFiring(String saved, int interval, boolean reported) {
        start(Sabotage.MEMORY); // the leader gives up at once on a node that is away
        cluster.history.checkers.add(new GraceChecker(cluster));
        cluster.history.checkers.add(new Checker() {
            @Override
            public void applied(ObservedCommit commit) {}

            /** Only the checkers see this save, like one whose batch is stored later. */
            @Override
            public void handling(Event event) {
                if (!(event instanceof Event.Save)) {
                    cluster.history.handling(
                            saveOf(Bench.every(saved, interval), event.now(), Request.system("edit", false)));
                }
            }
        });
        save(Bench.manual("b"));
        save(Bench.every("a", 20).tags(Map.of("n", "agent2")));
        cluster.agent("agent2").node.kill();
        pass(25);

        assertThat(cluster.executions("a")).singleElement().matches(ObservedCommit::ranNowhere);
        assertReported("P18 no target before its grace was over", reported);
    }

    /** The checker knows only the default limit, so a job's own limit stands in for a retention that keeps too much. */
    @ParameterizedTest
    @CsvSource({"0, false", "10, true"})
    void failuresMayNotExceedTheirLimit(int excess, boolean reported) {
        start(Sabotage.NONE);
        int kept = cluster.settings.executionsKept() + excess;
        save(Bench.every("a", 1)
                .tags(Map.of("n", "unknown"))
                .set(JobFields.KEEP, new RetentionLimits(OptionalInt.empty(), OptionalInt.of(kept), "")));
        pass(3 * kept);
        new RetentionChecker(cluster).finish();

        assertThat(cluster.executions("a")).hasSize(kept);
        assertReported("keeps ", reported);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void aQueuedRunMayNotOutlastASuspensionEvenDuringAnOutage(boolean outage, boolean reported) {
        start(Sabotage.NONE);
        cluster.history.checkers.add(new MaintenanceChecker(cluster.history, cluster::engineTime));
        cluster.runsTake = Duration.ofSeconds(60);
        save(Bench.every("a", 20)
                .tags(Map.of("n", "agent2"))
                .concurrency(Concurrency.FORBID)
                .set(JobFields.OVERLAP, Overlap.QUEUE));
        pass(45);
        Instant queued = cluster.history.queue.waiting().iterator().next().run().dueAt();

        // Written past the leader, so that the queued run is not dropped.
        SimulatedServer server = cluster.raftLeader;
        MaintenanceWindow window = new MaintenanceWindow(
                "upgrade", server.now(), Optional.of(server.now().plusSeconds(2)), "anna");
        String key = StoredKinds.SUSPENSIONS.key(cluster.layout.keys(), "s");
        cluster.observed()
                .commit(new Batch().put(key, StoredKinds.SUSPENSIONS.write(new Suspension("s", "a", window))));
        if (outage) {
            server.kill();
            pass(3);
            server.start();
        } else {
            pass(3);
            cluster.observed().commit(new Batch().delete(key));
        }
        pass(90);

        assertThat(cluster.executions("a"))
                .extracting(Execution::scheduledAt)
                .filteredOn(Optional.of(queued)::equals)
                .hasSize(reported ? 1 : 0);
        assertReported("P30 replayed", reported);
    }

    private void assertReported(String violation, boolean expected) {
        assertThat(cluster.history.violations)
                .filteredOn(each -> each.startsWith(violation))
                .hasSize(expected ? 1 : 0);
    }

    private void start(Sabotage sabotage) {
        cluster = new SimulatedCluster(1, 1, 1, sabotage);
        cluster.jobsFail = false;
        pass(180); // a new leader waits for nodes that it has not seen yet
    }

    private void save(JobDefinition.Builder job) {
        assertThat(cluster.sendAndWait((now, request) -> saveOf(job, now, request)))
                .matches(Outcome::done);
    }

    private static Event.Save saveOf(JobDefinition.Builder job, Instant now, Request request) {
        return new Event.Save(now, request, job.build(), List.of(), Condition.NONE, false, false);
    }

    private void pass(int seconds) {
        cluster.simulation.runFor(Duration.ofSeconds(seconds));
    }
}
