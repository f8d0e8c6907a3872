package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SimulatedCluster.Sabotage;
import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Situations that random simulations reach once in thousands of seeds. Each is set up step by step, so that it does not
 * depend on random draws. Each test asserts that its situation occurred, and the checker must accept the history.
 */
class ScriptedSimulationTest {
    private static final JobName A = new JobName("a");
    private static final Map<String, String> ON_AGENT = Map.of("n", "agent2");

    private SimulatedCluster cluster;
    private SimulatedServer server;
    private SimulatedClient client;
    private ForeignWriter foreign;
    private int requests;

    @AfterEach
    void theCheckerAcceptsTheHistory() {
        client.check();
        assertThat(cluster.history.violations).isEmpty();
    }

    /** P21: Dkron 1.x drops the start or the expiry of a dependent, and its parent succeeds before the leader knows. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderMayDecideByAJobAsItWasBeforeAForeignWrite(boolean expired) {
        start(Limits.NONE);
        save(Bench.manual("a"));
        JobDefinition.Builder child = Bench.manual("b").parent(A);
        save(
                expired
                        ? child.expiresAt(Optional.of(server.now()))
                        : child.startsAt(Optional.of(server.now().plusSeconds(3600))));
        foreign.eraseState(job("b"));
        run();
        pass(20);

        assertThat(job("a").state().successCount()).isPositive();
        assertThat(job("b").definition().startsAt()).isEmpty();
        assertThat(job("b").definition().expiresAt()).isEmpty();
        assertThat(cluster.executions("b")).isEmpty();
    }

    /** P21: Dkron 1.x writes a job after a save of it was stored, and before the client has the answer. */
    @Test
    void aForeignWriteMayOvertakeTheAnswerToASave() {
        start(Limits.NONE);
        List<Boolean> answeredBefore = new ArrayList<>();
        cluster.history.watchers.add(batch -> {
            if (batch.writes().containsKey(cluster.layout.keys().job(A))) {
                cluster.simulation.after(Duration.ZERO, () -> {
                    answeredBefore.add(client.acknowledged.containsKey(A));
                    foreign.overwrite(
                            job("a").with(Bench.manual("a").owner("other").build()));
                });
            }
        });
        client.save(Bench.manual("a").owner("client").build());
        pass(1);

        assertThat(answeredBefore).containsExactly(false);
        assertThat(client.acknowledged.get(A).orElseThrow().owner()).isEqualTo("client");
        assertThat(job("a").definition().owner()).isEqualTo("other");
    }

    /** P21: Dkron 1.x erases a job's state and its newest execution, and the clock is set back. */
    @Test
    void anInstantMayFireAgainIfNoRecordOfItIsLeft() {
        Execution first = eraseAFiring();
        foreign.eraseState(job("a").with(job("a").definition()
                .with()
                .tags(Map.of("n", "server1"))
                .build()));
        Execution second = fireAgain(first);

        assertThat(second.key().cause()).isEqualTo(first.key().cause());
        assertThat(second.state()).isEqualTo(ExecutionState.SUCCESS);
    }

    /** P19, P21: such an instant is sent to the agent that ran it before, which refuses it. The execution must end. */
    @Test
    void anInstantThatFiresAgainDoesNotStayRunning() {
        Execution first = eraseAFiring();
        foreign.eraseState(job("a"));
        Execution second = fireAgain(first);

        assertThat(second.key()).isEqualTo(first.key());
        assertThat(second.state()).isEqualTo(ExecutionState.FAILED);
        assertThat(second.output().bytes()).asString().contains("it ran already");
        assertThat(second.termination().reason()).contains(Termination.Reason.OUTCOME_UNKNOWN);
    }

    /** Leaves an older manual run, from which the next leader takes the job's uid. */
    private Execution eraseAFiring() {
        start(Limits.NONE);
        save(Bench.manual("a").schedule("0 * * * * *").tags(ON_AGENT));
        run();
        pass(80);
        Execution fired = firing();
        assertThat(fired.state()).isEqualTo(ExecutionState.SUCCESS);
        cluster.history.foreign(new Batch().delete(cluster.layout.keys().execution(A, fired.id())));
        return fired;
    }

    private Execution fireAgain(Execution first) {
        restartAt(first.scheduledAt().orElseThrow().minusSeconds(20));
        pass(40);
        Execution second = firing();
        assertThat(second.scheduledAt()).isEqualTo(first.scheduledAt());
        assertThat(second.key().jobUid()).isEqualTo(first.key().jobUid());
        return second;
    }

    private Execution firing() {
        List<Execution> scheduled = cluster.executions("a").stream()
                .filter(execution -> execution.trigger() == Trigger.SCHEDULE)
                .toList();
        assertThat(scheduled).hasSize(1);
        return scheduled.get(0);
    }

    /** P4: a deposed server raised the term, and the leader has nothing to commit until a request comes. */
    @Test
    void anIdleLeaderWhoseTermIsOverTakesARepeatedRequest() {
        start(Limits.NONE);
        save(Bench.manual("a"));
        assertThat(TakeoverAttempt.run(
                        cluster.observed(), cluster.layout, "deposed", Reason.STORE, cluster::uid, server.now()))
                .isInstanceOf(Takeover.Result.Taken.class);
        List<Outcome> answers = new ArrayList<>();
        cluster.disable(Request.system("disable", false), A, answers::add);
        pass(5);

        assertThat(answers).hasExactlyElementsOfTypes(Outcome.Unavailable.class, Outcome.Saved.class);
        assertThat(job("a").definition().disabled()).isTrue();
    }

    /** P24: a job is deleted, the clock is set back, and a new job of that name misses the same instant. */
    @Test
    void jobsOfOneNameMayEachHaveAnAlertOfTheSameInstant() {
        start(Limits.NONE);
        Instant due = Simulation.START.plusSeconds(60);
        Job first = missTheStart(due);
        ask((now, request) -> new Event.Delete(now, request, A, Condition.NONE, false));
        restartAt(due.minusSeconds(30));
        Job second = missTheStart(due);

        assertThat(second.state().uid()).isNotEqualTo(first.state().uid());
        assertThat(List.of(first, second))
                .allSatisfy(job -> assertThat(job.state().watch().alerts())
                        .extracting(Alert::opened)
                        .containsExactly(due.plusSeconds(2)));
        cluster.history.checkDelivered();
    }

    private Job missTheStart(Instant due) {
        save(Bench.manual("a")
                .schedule("0 * * * * *")
                .tags(Map.of("nobody", "here"))
                .expect(new Expectations("2s", "", "", 0)));
        cluster.simulation.runFor(Duration.between(server.now(), due.plusSeconds(2)));
        server.step(new Event.Tick(server.now())); // the simulated timer is sometimes late
        pass(5);
        return job("a");
    }

    /** P24: an unusual run, a usual one and another unusual one are reported together. */
    @Test
    void twoAlertsThatOpenAtOneInstantAreBothTold() {
        start(Limits.NONE);
        save(Bench.manual("a").tags(ON_AGENT).expect(new Expectations("", "", "", 2)));
        cluster.runsTake = Duration.ofHours(1); // the test reports them
        for (int i = 0; i < 10; i++) {
            run();
            report(20);
        }
        IntStream.range(0, 3).forEach(i -> run());
        report(1, 20, 1);
        pass(5);

        List<Alert> alerts = job("a").state().watch().alerts();
        assertThat(alerts).extracting(Alert::kind).containsExactly(Alert.Kind.UNUSUAL, Alert.Kind.UNUSUAL);
        assertThat(alerts.get(0).opened()).isEqualTo(alerts.get(1).opened());
        cluster.history.checkDelivered();
    }

    /** Reports the running executions in one call, as if they took so many seconds. */
    private void report(int... seconds) {
        List<RunReport> reports = new ArrayList<>();
        for (Execution run : cluster.executions("a")) {
            if (run.state() == ExecutionState.RUNNING) {
                Instant end = run.startedAt().plusSeconds(seconds[reports.size()]);
                reports.add(new RunReport(
                        run.id(), run.key(), A, ExecutionState.SUCCESS, run.startedAt(), end, "", OutputTail.EMPTY));
                cluster.history.processEnded(run.key());
            }
        }
        assertThat(reports).hasSameSizeAs(seconds);
        server.reported("agent2", reports);
        pass(1);
    }

    /** The jobs of a restore fill a batch of the smallest store, and the record of the request comes in a later one. */
    @Test
    void aRestoreMayRaiseCountersBeforeItsRequestIsStored() {
        start(SimulationTest.SMALLEST);
        save(Bench.manual("a"));
        List<Batch> batches = new ArrayList<>();
        cluster.history.watchers.add(batches::add);
        JobState counted =
                JobState.created("", Instant.EPOCH).with().successCount(3).build();
        List<Job> file = IntStream.range(0, 40)
                .mapToObj(i -> new Job(Bench.manual(i == 0 ? "a" : "b" + i).build(), counted))
                .toList();
        ask((now, request) -> new Event.Restore(now, request, file, false));

        assertThat(job("a").state().successCount()).isEqualTo(3);
        assertThat(batches.get(0).writes().keySet())
                .contains(cluster.layout.keys().job(A))
                .noneMatch(key -> key.startsWith(cluster.layout.keys().requests()));
    }

    /** One server and one agent, without faults. */
    private void start(Limits limits) {
        cluster = new SimulatedCluster(1, 1, 1, limits, Sabotage.NONE);
        cluster.jobsFail = false;
        server = cluster.servers.get(0);
        client = new SimulatedClient(cluster);
        foreign = new ForeignWriter(cluster, client);
        pass(3);
    }

    /** Restarts the server with its clock set back to that time. */
    private void restartAt(Instant time) {
        server.kill();
        server.wallOffset = Duration.between(cluster.simulation.now(), time);
        server.start();
        pass(3);
    }

    private void save(JobDefinition.Builder job) {
        ask((now, request) -> new Event.Save(now, request, job.build(), List.of(), Condition.NONE, false, false));
    }

    private void run() {
        ask((now, request) -> new Event.Run(now, request, A, false));
    }

    private void ask(BiFunction<Instant, Request, Event.Command> command) {
        Request request = Request.system("scripted" + ++requests, false);
        List<Outcome> answers = new ArrayList<>();
        server.ask(now -> command.apply(now, request), answers::add);
        pass(1);
        assertThat(answers).singleElement().matches(Outcome::done);
    }

    private void pass(int seconds) {
        cluster.simulation.runFor(Duration.ofSeconds(seconds));
    }

    private Job job(String name) {
        return cluster.stored(name).orElseThrow();
    }
}
