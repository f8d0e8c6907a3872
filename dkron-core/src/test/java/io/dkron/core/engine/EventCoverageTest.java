package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dkron.core.access.Caller;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.Progress;
import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.execution.LocatedRuns;
import io.dkron.core.execution.RunKey;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Walks the sealed hierarchy of events, so that a new one fails here until it is declared and handled. */
class EventCoverageTest {
    @Test
    void everyCommandIsDeclaredAndHasAnExample() {
        List<Class<?>> commands = leaves(Event.Command.class).toList();

        assertThat(CommandTypes.all())
                .as("the declarations in CommandTypes")
                .<Class<?>>extracting(CommandType::type)
                .containsExactlyInAnyOrderElementsOf(commands);
        assertThat(EngineSamples.commands())
                .as("the examples in EngineSamples")
                .<Class<?>>extracting(Object::getClass)
                .containsAll(commands);
        assertThat(CommandTypes.all().stream()
                        .flatMap(type -> type.codec().stream())
                        .map(CommandType.Codec::name))
                .doesNotHaveDuplicates();
    }

    @Test
    void everyCommandGetsOneAnswerAndIsRememberedAsDeclared() {
        for (Event.Command command : EngineSamples.commands()) {
            Bench bench = Bench.led();
            bench.now = command.now();
            bench.restart(Reason.DOWN);
            bench.save(Bench.manual(EngineSamples.JOB.value()));

            bench.step(command);
            assertThat(bench.answers(command.request())).as("%s", command).hasSize(1);

            Outcome first = bench.answer(command.request());
            boolean dryRun = command instanceof Event.Save save && save.dryRun()
                    || command instanceof Event.Restore restore && restore.dryRun();
            boolean remembered = first.done()
                    && !dryRun
                    && CommandTypes.of(command).recordKind().isPresent();
            bench.step(command);
            assertThat(bench.answer(command.request()) instanceof Outcome.Repeated)
                    .as("the repetition of %s is answered from its record", command)
                    .isEqualTo(remembered);
        }
    }

    @Test
    void everyOtherEventReachesAHandler() {
        Instant now = Bench.START;
        JobName job = EngineSamples.JOB;
        RunKey run = new RunKey("uid", "due:7", "node1", 1);
        Bench other = Bench.led();
        Takeover.Result.Taken taken = (Takeover.Result.Taken)
                TakeoverAttempt.run(other.store, other.layout, "node1", Reason.DOWN, () -> "x", now);
        List<Event> events = List.of(
                new Event.Elected(now, taken.takeover()),
                new Event.Deposed(now, "why"),
                new Event.RolledBack(now, new Takeover.Result.RolledBack(Progress.NONE, Progress.NONE)),
                new Event.AgentAhead(now, "node1", new Fence("other", 9)),
                new Event.Members(now, List.of()),
                new Event.MemberRemoved(now, "node2"),
                new Event.Tick(now),
                new Event.Beat(now),
                new Event.Forget(now, List.of()),
                new Event.PreviousDayDone(now, "unknown"),
                new Event.PreviousDaysStuck(now, Map.of()),
                new Event.MaintainOutcomes(now, 1, Map.of(), List.of(), false),
                new Event.Committed(now, 99, 1),
                new Event.CommitLost(now, 99, "why"),
                new Event.Dispatched(now, 1, "node1", List.of()),
                new Event.RunsLocated(now, 1, "node1", LocatedRuns.UNKNOWN),
                new Event.AgentListed(now, 1, "node1", 1, List.of("j1"), List.of()),
                new Event.AgentUnreachable(now, "node1", "why"),
                new Event.Reported(now, "node1", List.of()),
                new Event.Started(now, "node1", run, EngineSamples.ID, job, now),
                new Event.Processed(now, run, Optional.empty(), List.of()),
                new Event.ExecutionsListed(now, 99, job, List.of()),
                new Event.ListFailed(now, 99, job, "why"),
                new Event.Notified(now, "key", Optional.empty()),
                new Event.RecordsRead(now, 99, List.of(), Map.of(), Optional.empty()),
                new Event.ExecutionRead(now, 99, Optional.empty(), Optional.empty()));

        assertThat(events)
                .<Class<?>>extracting(Object::getClass)
                .containsExactlyInAnyOrderElementsOf(leaves(Event.class)
                        .filter(type -> !Event.Command.class.isAssignableFrom(type))
                        .toList());
        for (Event event : events) {
            assertThatCode(() -> Bench.led().step(event)).as("%s", event).doesNotThrowAnyException();
        }
    }

    @Test
    void aRepeatableCommandIsNotTakenForTheCancellationThatUsedItsKey() {
        Bench bench = Bench.led();
        JobName job = new JobName("a");
        bench.save(Bench.manual("a"));
        bench.run("a");
        Request request = new Request("key", true, Instant.MAX, Caller.SYSTEM);
        bench.step(new Event.CancelExecutions(bench.now, request, job, Optional.empty()));

        bench.step(new Event.AcknowledgeAlert(
                bench.now, request, job, Alert.Kind.DONE_BY, new Alert.Acknowledgement("anna", "", Optional.empty())));

        assertThat(bench.answer(request)).isInstanceOf(Outcome.KeyReused.class);
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(EventCoverageTest::leaves)
                : Stream.of(type);
    }
}
