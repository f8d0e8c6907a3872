package io.dkron.server.rpc;

import static io.dkron.core.engine.EngineSamples.ID;
import static io.dkron.core.engine.EngineSamples.JOB;
import static io.dkron.core.engine.EngineSamples.NOW;
import static io.dkron.core.engine.EngineSamples.REQUEST;
import static io.dkron.core.engine.EngineSamples.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dkron.agent.rpc.proto.ForwardAnswer;
import io.dkron.agent.rpc.proto.ForwardPart;
import io.dkron.agent.rpc.proto.ForwardRequest;
import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.engine.AccountChange;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.EngineSamples;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.UnknownCommandException;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.problem.Problem;
import io.dkron.core.queue.DropReason;
import io.grpc.stub.StreamObserver;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ForwardMessagesTest {

    @Test
    void everyRequestArrivesAsItWasSent() throws Exception {
        List<Event.Command> all = EngineSamples.commands();
        for (Event.Command asked : all) {
            ForwardRequest read =
                    ForwardRequest.parseFrom(RequestMessages.of(asked).toByteArray());
            assertThat(RequestMessages.event(read, REQUEST).apply(NOW)).isEqualTo(asked);
        }
    }

    @Test
    void theOptionsOfACancellationArrive() {
        for (boolean settle : List.of(true, false)) {
            Event.Command asked = new Event.CancelExecutions(NOW, REQUEST, JOB, Optional.empty(), settle, !settle);
            assertThat(RequestMessages.event(RequestMessages.of(asked), REQUEST).apply(NOW))
                    .isEqualTo(asked);
        }
    }

    @Test
    void whoMayNotDoEverythingArrivesWithItsGrants() throws Exception {
        Caller caller = new Caller("token:é", List.of(new Grant(Role.EDIT, "team=billing"), new Grant(Role.READ, "")));
        Event.Command asked = new Event.Run(NOW, REQUEST.by(caller), JOB, false);
        ForwardRequest message = RequestMessages.of(asked);
        ForwardRequest late = new TimeLeft(Duration.ZERO, Optional.empty()).with(message);
        assertThat(message.getKindCase())
                .isEqualTo(ForwardRequest.KindCase.LIMITED); // refused by servers that know no callers
        assertThat(RequestMessages.event(message, REQUEST).apply(NOW)).isEqualTo(asked);
        assertThat(RequestMessages.event(late, REQUEST).apply(NOW)).isEqualTo(asked);
    }

    @Test
    void p54WhatAdmittedTheSenderArrivesAlsoIfTheRequestIsLimitedOrLate() {
        List<Grant> grants = List.of(Grant.parse("edit@team=billing:billing-*").orElseThrow());
        for (VerifiedAccess access : List.of(
                new VerifiedAccess.Anonymous(),
                new VerifiedAccess.ByAccount(new Account.Owner(Account.Kind.SESSION, "s"), "hash", grants),
                new VerifiedAccess.BySecret("hook", NOW.plusNanos(7)))) {
            Request request = REQUEST.by(new Caller("anna", grants)).verifiedBy(Optional.of(access));
            Event.Command asked = new Event.Run(NOW, request, JOB, false);
            ForwardRequest message = RequestMessages.of(asked);
            ForwardRequest late = new TimeLeft(Duration.ZERO, Optional.empty()).with(message);
            assertThat(RequestMessages.event(message, REQUEST).apply(NOW)).isEqualTo(asked);
            assertThat(RequestMessages.event(late, REQUEST).apply(NOW)).isEqualTo(asked);
        }
    }

    @Test
    void theLeaderLearnsWhichPartOfAUserItKeeps() {
        Account anna = new Account(
                Account.Kind.USER,
                "anna",
                List.of(new Grant(Role.READ, "")),
                "hash",
                NOW,
                "",
                Optional.empty(),
                Optional.empty());
        for (AccountChange.Part part : AccountChange.Part.values()) {
            List<AccountChange> changes =
                    List.of(new AccountChange.Put(anna, Optional.of(true), Set.of(part), anna.grants()));
            assertThat(AccountMessages.read(AccountMessages.of(changes))).isEqualTo(changes);
        }
    }

    @Test
    void everyOutcomeArrivesAsItWasSent() throws Exception {
        RequestRecord record = new RequestRecord(
                "r", RequestRecord.Kind.RUN, Optional.of(JOB), 3, OptionalLong.of(Long.MAX_VALUE), true, NOW);
        RequestRecord other =
                new RequestRecord("r", RequestRecord.Kind.PAUSE, Optional.empty(), 0, OptionalLong.empty(), false, NOW);
        RequestRecord deletion = new RequestRecord(
                "r",
                RequestRecord.Kind.DELETE,
                Optional.of(JOB),
                3,
                OptionalLong.empty(),
                true,
                NOW,
                new RequestRecord.Told(Optional.empty(), List.of(JOB), List.of(ID)));
        List<Outcome> all = List.of(
                new Outcome.Saved(job(), true, OptionalLong.of(9)),
                new Outcome.Saved(job(), false, OptionalLong.empty()),
                new Outcome.Checked(job(), true),
                new Outcome.AccessRevoked(),
                new Outcome.Deleted(job(), List.of(JOB), List.of(JOB, JOB)),
                new Outcome.RunStarted(job(), 9),
                new Outcome.RunQueued(JOB, "0123456789abcdef"),
                new Outcome.QueueFull(JOB, "It is full."),
                new Outcome.Quarantined(JOB),
                new Outcome.Delivered(EngineSamples.delivery()),
                new Outcome.BackfillStored(EngineSamples.backfill()),
                new Outcome.BackfillPlanned(
                        BackfillPlan.of(List.of(Instant.ofEpochSecond(-5), Instant.ofEpochSecond(1L << 33)))),
                new Outcome.NotQueued("0123456789abcdef"),
                new Outcome.ExecutionsDeleted(job()),
                new Outcome.Restored(List.of(
                        new Outcome.Restored.Item(JOB, Optional.empty()),
                        new Outcome.Restored.Item(JOB, Optional.of("why")))),
                new Outcome.PauseSet(false),
                new Outcome.AccessChanged(),
                new Outcome.Done(),
                new Outcome.Reply(Map.of("done", List.of("é"))),
                new Outcome.NotRegistered(),
                new Outcome.AccessRefused("why"),
                new Outcome.Forbidden(Role.EDIT, Optional.of(JOB)),
                new Outcome.Forbidden(Role.ADMIN, Optional.empty()),
                new Outcome.Cancelling(job(), List.of(running(), ended()), 3),
                new Outcome.RunLost(JOB),
                new Outcome.SuspensionHolds(JOB, "team=a"),
                new Outcome.Repeated(record.with(RequestRecord.Told.queued("q", Optional.empty())), Optional.empty()),
                new Outcome.Repeated(
                        other.with(RequestRecord.Told.queued("q", Optional.of(DropReason.TIMED_OUT))),
                        Optional.empty()),
                new Outcome.Repeated(record, Optional.of(job())),
                new Outcome.Repeated(other, Optional.empty()),
                new Outcome.Repeated(deletion, Optional.of(job())),
                new Outcome.KeyReused(record),
                new Outcome.Invalid(List.of(new Problem("a.b", "c"))),
                new Outcome.JobNotFound(JOB),
                new Outcome.ExecutionNotFound(JOB),
                new Outcome.ParentNotFound(JOB),
                new Outcome.HasDependents(JOB, List.of(JOB, JOB)),
                new Outcome.RevisionMismatch(Optional.of(job())),
                new Outcome.RevisionMismatch(Optional.empty()),
                new Outcome.RecordChanged("calendar", "é"),
                new Outcome.RecordInUse("calendar", "é", "a, b"),
                new Outcome.AlertNotFound(JOB, "done_by"),
                new Outcome.JobDisabled(JOB),
                new Outcome.NoTarget(JOB),
                new Outcome.NodesCordoned(JOB),
                new Outcome.RunOverlaps(JOB),
                new Outcome.NotResumable("It is running."),
                new Outcome.NotRepeatable(JOB, "1-a", "it was cancelled"),
                new Outcome.TasksRefused(Outcome.TasksRefused.Why.LIMIT, "It has too many."),
                new Outcome.TaskKeyReused("order-17"),
                new Outcome.NotRunning(JOB),
                new Outcome.CapacityExceeded("why"),
                new Outcome.NeedsUpgrade("why"),
                new Outcome.Paused(),
                new Outcome.RollbackAccepted(7),
                new Outcome.NotRolledBack(),
                new Outcome.NoLeader(Duration.ofSeconds(1)),
                new Outcome.TooLate(),
                new Outcome.Unavailable("r", "why"));
        assertThat(all).extracting(Object::getClass).extracting(Class::getName).containsAll(kinds(Outcome.class));
        for (Outcome outcome : all) {
            ForwardAnswer read = ForwardAnswer.parseFrom(
                    AnswerMessages.of(outcome, Long.MAX_VALUE, true).toByteArray());
            assertThat(read.getIndex()).isEqualTo(Long.MAX_VALUE);
            assertThat(AnswerMessages.outcome(read))
                    .isEqualTo(outcome instanceof Outcome.NoLeader ? Optional.empty() : Optional.of(outcome));
        }
    }

    @Test
    void calendarsAndSecretsKeepTheMessagesThatOlderServersKnow() {
        ForwardRequest calendar = RequestMessages.of(
                EngineSamples.changeCalendar(NOW, REQUEST, "de", Optional.empty(), Condition.revision(7)));
        ForwardRequest secret = RequestMessages.of(
                EngineSamples.changeSecret(NOW, REQUEST, "db", Optional.empty(), Optional.of("b2xk")));

        assertThat(calendar.getChangeCalendar().getCondition().getRevision()).isEqualTo(7);
        assertThat(secret.getChangeSecret().getReplaces()).isEqualTo("b2xk");
    }

    /** Their form follows from the names in their records, which released servers know. */
    @Test
    void releasedRefusalsKeepTheirNamesAndFields() {
        assertThat(RefusalCodecs.all()
                        .map(codec -> codec.name()
                                + Arrays.stream(codec.type().getRecordComponents())
                                        .map(RecordComponent::getName)
                                        .toList()))
                .contains(
                        "tasks-refused[why, reason]",
                        "not-registered[]",
                        "access-revoked[]",
                        "needs-upgrade[reason]",
                        "nodes-cordoned[job]",
                        "not-resumable[reason]",
                        "record-in-use[kind, name, jobs]",
                        "record-changed[kind, name]",
                        "queue-full[job, reason]",
                        "quarantined[job]",
                        "suspension-holds[job, scope]",
                        "not-queued[id]",
                        "run-lost[job]",
                        "task-key-reused[key]",
                        "not-repeatable[job, execution, reason]",
                        "alert-not-found[job, kind]");
        assertThat(AnswerMessages.of(new Outcome.RunLost(new JobName("a")), 1, true)
                        .getGeneric()
                        .getJson()
                        .toStringUtf8())
                .isEqualTo("{\"job\":\"a\"}");
    }

    @Test
    void commandsAndKindsOfLaterVersionsAreRefusedAsUnknown() {
        assertThatThrownBy(() -> generic("later", "{}")).isInstanceOf(UnknownCommandException.class);
        assertThatThrownBy(() -> generic("change-record", "{\"kind\":\"later\",\"name\":\"a\"}"))
                .isInstanceOf(UnknownCommandException.class);
    }

    @Test
    void theGenericCommandReachesNoUnmanagedKindAndDeletesNothingByABadValue() {
        assertThatThrownBy(() -> generic("change-record", "{\"kind\":\"account\",\"name\":\"user/a\"}"))
                .hasMessage("records of the kind account cannot be changed directly");
        assertThatThrownBy(() -> generic("change-record", "{\"kind\":\"calendar\",\"name\":\"a\",\"value\":\"ew==\"}"))
                .hasMessageStartingWith("not a valid calendar");
    }

    private static void generic(String type, String json) {
        ForwardRequest.Builder message = ForwardRequest.newBuilder();
        message.getGenericBuilder().setType(type).setJson(ByteString.copyFromUtf8(json));
        RequestMessages.event(message.build(), REQUEST);
    }

    @Test
    void aServerThatKnowsNoTimesTakesWhatIsTooLateForNotLed() {
        assertThat(AnswerMessages.outcome(AnswerMessages.of(new Outcome.TooLate(), 1, false)))
                .isEmpty();
    }

    @Test
    void aMessageLargerThanATransportsIsCutAndPutTogether() throws Exception {
        List<Job> jobs = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            jobs.add(job());
        }
        ForwardRequest sent = RequestMessages.of(new Event.Restore(NOW, REQUEST, jobs, false));
        MessageParts parts = new MessageParts();
        List<Integer> sizes = new ArrayList<>();
        MessageParts.send(sent, new StreamObserver<ForwardPart>() {
            @Override
            public void onNext(ForwardPart part) {
                sizes.add(part.getSerializedSize());
                parts.add(part);
            }

            @Override
            public void onError(Throwable error) {
                throw new AssertionError(error);
            }

            @Override
            public void onCompleted() {
                throw new AssertionError("the sender completes");
            }
        });
        assertThat(sizes).hasSizeGreaterThan(10).allMatch(size -> size < MessageParts.PART + 100);
        assertThat(ForwardRequest.parseFrom(parts.whole())).isEqualTo(sent);
    }

    private static List<String> kinds(Class<?> sealed) {
        return Arrays.stream(sealed.getPermittedSubclasses())
                .map(Class::getName)
                .toList();
    }

    private static Execution running() {
        return new Execution(
                ID,
                JOB,
                new RunKey("uid", "due:7", "node-1", 2),
                9,
                Trigger.RETRY,
                Optional.of(NOW),
                Optional.empty(),
                ExecutionState.RUNNING,
                NOW,
                Optional.empty(),
                "j1",
                true,
                OutputTail.EMPTY);
    }

    private static Execution ended() {
        return running().ended(ExecutionState.CANCELLED, NOW, NOW, new OutputTail(new byte[] {0, -1, 7}, 1_000));
    }
}
