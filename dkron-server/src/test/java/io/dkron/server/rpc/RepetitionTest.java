package io.dkron.server.rpc;

import static io.dkron.core.engine.EngineSamples.NOW;
import static io.dkron.core.engine.EngineSamples.REQUEST;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.CommandTypes;
import io.dkron.core.engine.EngineSamples;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.Job;
import io.dkron.core.queue.DropReason;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RepetitionTest {
    private static final Job JOB = EngineSamples.job();
    private static final OptionalLong STARTED = OptionalLong.of(7);
    private static final OptionalLong QUEUED = OptionalLong.empty();

    /** What the sender of each command expects. Any other outcome that is done becomes an internal error there. */
    private static final Map<Class<?>, Class<?>> ANSWERS = Map.ofEntries(
            entry(Event.Save.class, Outcome.Saved.class),
            entry(Event.Toggle.class, Outcome.Saved.class),
            entry(Event.Delete.class, Outcome.Deleted.class),
            entry(Event.DeleteExecutions.class, Outcome.ExecutionsDeleted.class),
            entry(Event.Run.class, Outcome.RunStarted.class),
            entry(Event.StartQueued.class, Outcome.RunStarted.class),
            entry(Event.DeliverHook.class, Outcome.Delivered.class),
            entry(Event.Pause.class, Outcome.PauseSet.class),
            entry(Event.Suspend.class, Outcome.Done.class),
            entry(Event.CancelQueued.class, Outcome.Done.class),
            entry(Event.ResumeChainRun.class, Outcome.Done.class),
            entry(Event.MarkChainStep.class, Outcome.Done.class),
            entry(Event.CancelExecutions.class, Outcome.Repeated.class),
            entry(Event.SettleRuns.class, Outcome.Repeated.class),
            entry(Event.Restore.class, Outcome.Repeated.class));

    static Stream<Event.Command> recordedCommands() {
        return EngineSamples.commands().stream()
                .filter(command -> CommandTypes.of(command).recordKind().isPresent());
    }

    @ParameterizedTest
    @MethodSource("recordedCommands")
    void p16EveryCommandGetsItsOwnTypeOfAnswer(Event.Command command) {
        assertThat(ANSWERS)
                .as("a new command needs its answer here and in Repetition")
                .containsKey(command.getClass());
        assertThat(first(command, STARTED, Optional.of(JOB))).isInstanceOf(ANSWERS.get(command.getClass()));
        assertThat(first(command, STARTED, Optional.empty()))
                .as("after the job was deleted")
                .isInstanceOfAny(ANSWERS.get(command.getClass()), Outcome.Repeated.class);
    }

    @Test
    void p33ADeliverySaysWhetherItStartedOrQueuedItsRun() {
        Event.DeliverHook hook = sample(Event.DeliverHook.class);

        assertThat(first(hook, STARTED, Optional.of(JOB)))
                .isEqualTo(new Outcome.Delivered(hook.delivery().started(7)));
        assertThat(first(hook, QUEUED, Optional.of(JOB)))
                .isEqualTo(new Outcome.Delivered(hook.delivery().with(HookDelivery.Result.QUEUED, "")));
    }

    @Test
    void aRunThatWasDroppedMeanwhileIsNotCalledQueued() {
        RequestRecord dropped = new RequestRecord(
                REQUEST.id(),
                RequestRecord.Kind.RUN,
                Optional.of(JOB.name()),
                1,
                QUEUED,
                true,
                Instant.EPOCH,
                RequestRecord.Told.queued("q", Optional.of(DropReason.SUPERSEDED)));
        Outcome repeated = new Outcome.Repeated(dropped, Optional.of(JOB));

        assertThat(Repetition.first(sample(Event.Run.class), repeated)).isEqualTo(repeated);
        assertThat(((Outcome.Delivered) Repetition.first(sample(Event.DeliverHook.class), repeated)).delivery())
                .extracting(HookDelivery::result, HookDelivery::queueId)
                .containsExactly(HookDelivery.Result.SKIPPED, "q");
    }

    @Test
    void aQueuedRunKeepsItsId() {
        String id = PendingRun.id(JOB.name(), PendingRun.causeOfRequest(REQUEST.id()));

        assertThat(first(sample(Event.Run.class), QUEUED, Optional.of(JOB)))
                .isEqualTo(new Outcome.RunQueued(JOB.name(), id));
    }

    @Test
    void aSaveIsNotAnsweredWithALaterRevision() {
        Job later = new Job(
                JOB.definition(),
                JOB.state().with().revision(JOB.state().revision() + 1).build());

        assertThat(first(sample(Event.Save.class), OptionalLong.empty(), Optional.of(later)))
                .isInstanceOf(Outcome.Repeated.class);
    }

    private static <C> C sample(Class<C> type) {
        return recordedCommands()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    private static Outcome first(Event.Command command, OptionalLong group, Optional<Job> job) {
        RequestRecord.Kind kind = CommandTypes.of(command).recordKind().orElseThrow();
        RequestRecord before = new RequestRecord(
                REQUEST.id(), kind, Optional.of(JOB.name()), JOB.state().revision(), group, true, NOW);
        return Repetition.first(command, new Outcome.Repeated(before, job));
    }
}
