package io.dkron.core.engine;

import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.StepReason;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Notification;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Alert;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Timetable;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Codec;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.ExecutionCodec;
import io.dkron.core.store.Layout;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Faults are planted in the timetable and the codecs of the job {@code bad}. */
class QuarantineTest {
    private static final JobName BAD = new JobName("bad");

    private final ChainBench chains = new ChainBench(SimulationTest.SMALLEST);
    private final Bench bench = chains.bench;
    private final QueueBench queue = new QueueBench(bench);
    private BooleanSupplier scheduleFails = () -> false;
    private Predicate<Execution> executionFails = execution -> false;
    private boolean recordFails;

    QuarantineTest() {
        Timetable.Factory real = bench.timetables;
        bench.timetables = (job, anchor, calendars) -> new FaultyTimetable(
                real.of(job, anchor, calendars), () -> failIf(job.name(), scheduleFails.getAsBoolean()));
        Layout json = bench.layout;
        bench.layout = new Layout(
                json.keys(),
                Codec.of(
                        job -> {
                            failIf(job.name(), recordFails);
                            return json.jobs().write(job);
                        },
                        json.jobs()::read),
                json.packedJobs(),
                new ExecutionCodec() {
                    @Override
                    public byte[] write(Execution execution) {
                        failIf(execution.job(), executionFails.test(execution));
                        return json.executions().write(execution);
                    }

                    @Override
                    public Execution read(ExecutionId id, byte[] bytes) {
                        return json.executions().read(id, bytes);
                    }
                });
        bench.settings = bench.settings.telling(NoticeRules.NONE.on(Set.of(Notification.Channel.WEBHOOK)));
        bench.recovers = true;
        bench.restart(Reason.DOWN);
    }

    private static void failIf(JobName job, boolean planted) {
        if (planted && job.value().startsWith("bad")) {
            throw new ArithmeticException("planted");
        }
    }

    private record FaultyTimetable(Timetable real, Runnable fault) implements Timetable {
        @Override
        public Optional<Instant> next(Instant after) {
            fault.run();
            return real.next(after);
        }

        @Override
        public Span between(Instant after, Instant until) {
            fault.run();
            return real.between(after, until);
        }

        @Override
        public ZoneId zone() {
            fault.run();
            return real.zone();
        }

        @Override
        public boolean followsRuns() {
            fault.run();
            return real.followsRuns();
        }
    }

    private List<String> quarantined() {
        return RecordSet.read(bench.store, bench.layout.keys(), List.of(StoredKinds.QUARANTINE))
                .of(StoredKinds.QUARANTINE)
                .values()
                .stream()
                .map(fault -> fault.owner().toString())
                .toList();
    }

    private List<String> openAlerts(String job) {
        return bench.job(job).state().watch().alerts().stream()
                .filter(Alert::isOpen)
                .map(Alert::text)
                .toList();
    }

    private long ordersOf(String job) {
        return queue.running().stream().filter(job::equals).count();
    }

    private void twoJobs() {
        bench.save(Bench.every("bad", 10));
        bench.save(Bench.every("good", 10));
    }

    @Test
    void p36OtherJobsFireOnAlsoAfterARestartAndUnderANewLeader() {
        twoJobs();
        executionFails = any -> true;
        bench.passInSeconds(25);
        bench.restart(Reason.DOWN);
        bench.passInSeconds(20);
        bench.members(bench.member("node1"), bench.member("node2", MemberStatus.LEFT));
        bench.settings = EngineSettings.of("node2");
        bench.restart(Reason.NO_LEADER);
        bench.passInSeconds(20);

        assertThat(queue.running()).hasSize(6).containsOnly("good");
        assertThat(queue.missed("good")).isEmpty();
        assertThat(queue.missed("bad")).containsExactly("quarantined 6");
        assertThat(bench.failures).containsExactly("job bad", "job bad");
        assertThat(quarantined()).containsExactly("job bad");
        assertThat(openAlerts("bad")).singleElement().asString().startsWith("is quarantined");
        assertThat(bench.all(Effect.Notify.class).stream()
                        .map(sent -> sent.notice().subject().headline())
                        .distinct())
                .singleElement()
                .asString()
                .startsWith("Alert: bad is quarantined");
        assertThat(bench.all(Effect.Log.class)).anyMatch(line -> line.message().startsWith("job bad is quarantined"));
        assertThat(bench.run("bad")).isEqualTo(new Outcome.Quarantined(BAD));
    }

    @Test
    void p36ASaveLiftsItAndALastingFaultBringsItBack() {
        twoJobs();
        executionFails = any -> true;
        bench.passInSeconds(15);
        bench.save(Bench.every("bad", 10));
        assertThat(quarantined()).isEmpty();
        assertThat(openAlerts("bad")).isEmpty();
        bench.passInSeconds(10);
        assertThat(quarantined()).containsExactly("job bad");

        executionFails = any -> false;
        bench.save(Bench.every("bad", 10));
        bench.elect(Reason.STORE);
        bench.passInSeconds(10);
        assertThat(ordersOf("bad")).isEqualTo(1);
    }

    @Test
    void p36ADeleteLiftsItForANewJobOfThatName() {
        twoJobs();
        scheduleFails = () -> true;
        bench.passInSeconds(15);
        assertThat(bench.delete("bad", false).done()).isTrue();
        assertThat(quarantined()).isEmpty();

        scheduleFails = () -> false;
        bench.save(Bench.every("bad", 10));
        bench.passInSeconds(10);
        assertThat(ordersOf("bad")).isEqualTo(1);
    }

    @Test
    void p18TheInstantsOfAFailingScheduleGetTheirVerdictOnceItWorks() {
        twoJobs();
        scheduleFails = () -> true;
        bench.passInSeconds(45);
        assertThat(bench.failures).hasSize(2);
        assertThat(ordersOf("good")).isEqualTo(4);

        scheduleFails = () -> false;
        bench.restart(Reason.DOWN);
        assertThat(queue.missed("bad")).containsExactly("quarantined 4");
        bench.save(Bench.every("bad", 10));
        bench.passInSeconds(5);
        assertThat(ordersOf("bad")).isEqualTo(1);
    }

    @Test
    void oneFailureAndFailuresOfTheStoreQuarantineNothing() {
        twoJobs();
        executionFails = any -> bench.failures.isEmpty();
        bench.passInSeconds(19);
        bench.holdCommits = true;
        bench.passInSeconds(1);
        IntStream.range(0, 20)
                .forEach(i -> bench.step(
                        new Event.CommitLost(bench.now, bench.held.remove(0).sequence(), "no space left on device")));
        bench.releaseCommits();

        assertThat(bench.failures).hasSize(1);
        assertThat(quarantined()).isEmpty();
        assertThat(ordersOf("bad")).isEqualTo(2);
    }

    @Test
    void runsUnderWayFinishAndQueuedOnesStayUntilTheSave() {
        queue.pool("db", 1);
        bench.save(QueueBench.using("bad", "db", 1));
        bench.save(QueueBench.using("good", "db", 1));
        bench.run("bad");
        queue.enqueue("bad");
        queue.enqueue("good");
        executionFails = execution -> !execution.state().ended();
        RunOrder first = chains.take("bad");
        IntStream.range(0, 3).forEach(i -> bench.finish(first, SUCCESS)); // as its agent repeats it

        assertThat(bench.executions("bad")).extracting(Execution::state).containsExactly(SUCCESS);
        queue.finish("good");
        assertThat(queue.running()).isEmpty();
        executionFails = any -> false;
        bench.save(QueueBench.using("bad", "db", 1));
        assertThat(queue.running()).containsExactly("bad");
    }

    @Test
    void aResultThatCannotBeStoredStaysWithItsAgentAndFreesThePool() {
        queue.pool("db", 1);
        bench.save(QueueBench.using("bad", "db", 1));
        bench.save(QueueBench.using("good", "db", 1));
        bench.run("bad");
        queue.enqueue("good");
        executionFails = any -> true;
        RunOrder order = chains.take("bad");
        IntStream.range(0, 3).forEach(i -> bench.finish(order, SUCCESS));
        assertThat(queue.running()).isEmpty();
        IntStream.range(0, 20).forEach(i -> bench.finish(order, SUCCESS));
        assertThat(queue.running()).containsExactly("good");
        assertThat(bench.failures).hasSize(3);
        assertThat(bench.acknowledged).isEmpty();
        for (Runnable takeover :
                List.<Runnable>of(() -> bench.elect(Reason.STORE), () -> bench.restart(Reason.NO_LEADER))) {
            queue.finish("good");
            takeover.run();
            assertThat(bench.run("good")).as("without a further report").isInstanceOf(Outcome.RunStarted.class);
        }

        executionFails = any -> false;
        assertThat(bench.save(QueueBench.using("bad", "db", 1)).done()).isTrue();
        bench.finish(order, SUCCESS);
        assertThat(bench.executions("bad")).extracting(Execution::state).containsExactly(SUCCESS);
        assertThat(bench.acknowledged).containsOnlyOnce(order.key());
    }

    @Test
    void aJobWhoseRecordCannotBeWrittenIsLeftAloneAndCanBeDeleted() {
        twoJobs();
        recordFails = true;
        bench.passInSeconds(35);

        assertThat(bench.failures).hasSize(4);
        assertThat(queue.running()).containsExactly("good", "good", "good");
        assertThat(quarantined()).containsExactly("job bad");
        assertThat(bench.delete("bad", false).done()).isTrue();
        assertThat(quarantined()).isEmpty();
    }

    @Test
    void aFollowerIsBlamedForItsOwnFault() {
        bench.save(Bench.manual("root"));
        chains.save("bad", "root");
        chains.save("good", "root");
        scheduleFails = () -> true;
        bench.run("root");
        RunOrder root = chains.take("root");
        IntStream.range(0, 3).forEach(i -> bench.finish(root, SUCCESS));

        assertThat(quarantined()).containsExactly("job bad");
        assertThat(chains.states()).isEqualTo("bad=skipped good=running root=success");
        assertThat(queue.missed("bad")).containsExactly("quarantined 1");
    }

    @Test
    void p14AFailureInTheTakeoverDoesNotHideARollback() {
        twoJobs();
        scheduleFails = () -> true;
        bench.now = bench.now.plusSeconds(15);
        bench.restart(Reason.ROLLBACK);

        assertThat(bench.orders).isEmpty();
        assertThat(queue.missed("good")).containsExactly("rollback 1");
    }

    private void failInBackfills() {
        scheduleFails = () -> StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith("BackfillRunner")));
    }

    @Test
    void aBackfillThatFailsInTheStepOfItsRequestIsStoredAsStopped() {
        bench.save(Bench.manual("bad").schedule("@hourly"));
        failInBackfills();
        Request request = bench.request();
        BackfillRequest wanted =
                new BackfillRequest("2026-02-01", "2026-02-01", 1, BackfillRequest.Only.ALL, false, Map.of());
        IntStream.range(0, 3).forEach(i -> bench.step(new Event.StartBackfill(bench.now, request, BAD, wanted, false)));

        String id = ((Outcome.BackfillStored) bench.answer(request)).backfill().id();
        assertThat(StoredKinds.BACKFILLS
                        .find(bench.store, bench.layout.keys(), id)
                        .orElseThrow()
                        .state())
                .isEqualTo(Backfill.State.STOPPED);
    }

    /** Requested during a suspension, so that it is stored before it fails. */
    private String failingBackfill() {
        failInBackfills();
        bench.step(MaintenanceSamples.suspend(bench.now, bench.request(), "*", Optional.of(bench.now.plusSeconds(1))));
        BackfillRequest wanted =
                new BackfillRequest("2026-02-01", "2026-02-01", 1, BackfillRequest.Only.ALL, false, Map.of());
        Outcome stored = queue.ask(request -> new Event.StartBackfill(bench.now, request, BAD, wanted, false));
        bench.passInSeconds(5);
        return ((Outcome.BackfillStored) stored).backfill().id();
    }

    @Test
    void p36ABackfillIsStoppedAndItsJobFiresOn() {
        bench.save(Bench.manual("bad").schedule("@hourly"));
        String id = failingBackfill();
        bench.pass(Duration.ofHours(1));

        assertThat(quarantined()).containsExactly("backfill " + id + " of job bad");
        assertThat(openAlerts("bad")).singleElement().asString().contains("backfill " + id);
        assertThat(StoredKinds.BACKFILLS
                        .find(bench.store, bench.layout.keys(), id)
                        .orElseThrow()
                        .state())
                .isEqualTo(Backfill.State.STOPPED);
        assertThat(bench.executions("bad")).extracting(Execution::trigger).containsExactly(Trigger.SCHEDULE);

        bench.step(new Event.StopBackfill(bench.now, bench.request(), BAD, id));
        assertThat(quarantined()).isEmpty();
        assertThat(openAlerts("bad")).isEmpty();
    }

    @Test
    void theThirdQuarantinedBackfillTakesItsJobAlong() {
        bench.save(Bench.manual("bad").schedule("@hourly"));
        IntStream.range(0, 3).forEach(i -> failingBackfill());
        assertThat(quarantined()).hasSize(4).contains("job bad");
    }

    @Test
    void p36AChainRunEndsIncompleteAndAResumeJudgesWhatItSkipped() {
        chains.diamond();
        chains.save("handler", "root failure");
        bench.run("root");
        store(WorkOwner.of(chains.newest()), WorkFault.QUARANTINED);
        chains.succeed("root");
        bench.passInSeconds(5);

        assertThat(bench.orders).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.INCOMPLETE);
        assertThat(openAlerts("root"))
                .singleElement()
                .asString()
                .contains("chain run " + chains.newest().id());

        chains.resume();
        IntStream.range(0, 4).forEach(i -> bench.finishAll(SUCCESS));
        assertThat(chains.states())
                .isEqualTo("cleanup=success handler=not_reached join=success left=success right=success root=success");
        assertThat(quarantined()).isEmpty();
    }

    @Test
    void aRequestThatFailsQuarantinesNoJob() {
        twoJobs();
        scheduleFails = () -> true;
        IntStream.range(0, 5)
                .forEach(i -> bench.step(new Event.Save(
                        bench.now,
                        bench.request(),
                        Bench.every("bad", 5).build(),
                        List.of(),
                        Condition.NONE,
                        false,
                        true)));

        assertThat(bench.failures).hasSize(5).containsOnly("a request");
        assertThat(quarantined()).isEmpty();
    }

    @Test
    void aFaultOfManyJobsCostsAJobThatSkipsLateRunsNothing() {
        IntStream.range(0, 12).forEach(i -> bench.save(Bench.every("bad" + i, 5)));
        bench.save(Bench.every("good", 1).set(JobFields.MISFIRE, Misfire.SKIP));
        executionFails = any -> true;
        bench.passInSeconds(10);

        assertThat(quarantined()).hasSize(12);
        assertThat(queue.running()).hasSize(10).containsOnly("good");
    }

    private void store(WorkOwner owner, int failures) {
        WorkFault fault =
                new WorkFault(owner, bench.job(owner.job().value()).version(), failures, "Planted", bench.now);
        assertThat(bench.store.commit(
                        new Batch().put(StoredKinds.QUARANTINE.key(bench.layout.keys(), owner.key()), fault.write())))
                .isInstanceOf(CommitResult.Committed.class);
        bench.restart(Reason.NO_LEADER);
    }

    @Test
    void aFrozenFollowerIsNotJudgedAndItsSiblingRuns() {
        bench.save(Bench.manual("root"));
        chains.save("bad", "root");
        chains.save("good", "root");
        store(WorkOwner.of(BAD), WorkFault.FROZEN);
        chains.runToSuccess("root", Map.of());

        assertThat(chains.step("bad").reason().code()).isEqualTo(StepReason.NOT_JUDGED);
        assertThat(queue.running()).containsExactly("good");
    }

    @Test
    void removingTheNodeOfAFrozenRunFreesItsPool() {
        queue.pool("db", 1);
        bench.save(QueueBench.using("bad", "db", 1));
        bench.save(QueueBench.using("good", "db", 1));
        bench.run("bad");
        store(WorkOwner.of(BAD), WorkFault.FROZEN);
        bench.members(bench.member("node2"));
        queue.enqueue("good");
        bench.step(new Event.MemberRemoved(bench.now, "node1"));

        assertThat(queue.running()).containsExactly("bad", "good");
    }

    @Test
    void p36AJobWhoseRecordCannotBeWrittenHasItsAlertAndBothMessages() {
        twoJobs();
        recordFails = true;
        bench.passInSeconds(25);
        bench.restart(Reason.DOWN);
        bench.passInSeconds(15);
        Map<String, WorkFault> faults = RecordSet.read(
                        bench.store, bench.layout.keys(), List.of(StoredKinds.QUARANTINE))
                .of(StoredKinds.QUARANTINE);
        assertThat(faults.values()).extracting(WorkFault::failures).containsExactly(WorkFault.IGNORED);
        assertThat(WorkFault.withAlert(bench.job("bad"), faults).state().watch().isOpen(Alert.Kind.QUARANTINE))
                .isTrue();
        assertThat(WorkFault.withAlert(bench.job("good"), faults)).isEqualTo(bench.job("good"));

        recordFails = false;
        bench.save(Bench.every("bad", 10));
        bench.passInSeconds(5);
        assertThat(openAlerts("bad")).isEmpty();
        assertThat(bench.all(Effect.Notify.class).stream()
                        .distinct()
                        .map(sent -> sent.notice().subject().headline())
                        .filter(text -> text.contains("uarantine")))
                .containsExactly("Alert: bad is quarantined" + WorkFault.ALERT_ADVICE, "Quarantine lifted: bad");
    }
}
