package io.dkron.server.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dkron.agent.rpc.proto.ForwardAcceptRollback;
import io.dkron.agent.rpc.proto.ForwardAcknowledgeAlert;
import io.dkron.agent.rpc.proto.ForwardCancel;
import io.dkron.agent.rpc.proto.ForwardChangeCalendar;
import io.dkron.agent.rpc.proto.ForwardChangeSecret;
import io.dkron.agent.rpc.proto.ForwardCondition;
import io.dkron.agent.rpc.proto.ForwardDelete;
import io.dkron.agent.rpc.proto.ForwardDeleteExecutions;
import io.dkron.agent.rpc.proto.ForwardGeneric;
import io.dkron.agent.rpc.proto.ForwardLimited;
import io.dkron.agent.rpc.proto.ForwardNote;
import io.dkron.agent.rpc.proto.ForwardOrigin;
import io.dkron.agent.rpc.proto.ForwardPause;
import io.dkron.agent.rpc.proto.ForwardProblem;
import io.dkron.agent.rpc.proto.ForwardRequest;
import io.dkron.agent.rpc.proto.ForwardRestore;
import io.dkron.agent.rpc.proto.ForwardRun;
import io.dkron.agent.rpc.proto.ForwardSave;
import io.dkron.agent.rpc.proto.ForwardToggle;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Origin;
import io.dkron.core.access.Role;
import io.dkron.core.engine.AccountChange;
import io.dkron.core.engine.CommandType;
import io.dkron.core.engine.CommandTypes;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.UnknownCommandException;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunInputJson;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.job.Alert;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.json.Json;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.problem.Problem;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Converts requests to the leader to messages and back. Commands that release 1.0.0 knows keep their own messages; all
 * others travel in the generic one, so a new command needs nothing here. Bad messages throw IllegalArgumentException.
 */
final class RequestMessages {
    private RequestMessages() {}

    /** Converts a request, without the event's time: the leader uses its own. */
    static ForwardRequest of(Event.Command asked) {
        Caller caller = asked.request().caller();
        ForwardRequest message = plain(asked);
        return caller.mayAlways(Role.ADMIN)
                ? message
                : ForwardRequest.newBuilder()
                        .setId(message.getId())
                        .setClientKey(message.getClientKey())
                        .setShortKey(message.getShortKey())
                        .setLimited(ForwardLimited.newBuilder()
                                .setCaller(caller.name())
                                .addAllGrants(caller.grants().stream()
                                        .map(Grant::toString)
                                        .toList())
                                .setRequest(message))
                        .build();
    }

    private static ForwardRequest plain(Event.Command asked) {
        ForwardRequest.Builder message = ForwardRequest.newBuilder()
                .setId(asked.request().id())
                .setClientKey(asked.request().clientKey())
                .setShortKey(asked.request().shortKey());
        asked.request().origin().ifPresent(origin -> message.setOrigin(origin(origin)));
        asked.request().verified().map(VerifiedAccessMessages::of).ifPresent(message::setVerified);
        switch (asked) {
            case Event.Save e -> message.setSave(save(e));
            case Event.Delete e ->
                message.setDelete(ForwardDelete.newBuilder()
                        .setJob(e.job().value())
                        .setCondition(condition(e.condition()))
                        .setCascade(e.cascade()));
            case Event.Toggle e -> {
                ForwardToggle.Builder toggle =
                        ForwardToggle.newBuilder().setJob(e.job().value()).setCondition(condition(e.condition()));
                e.disabled().ifPresent(toggle::setDisabled);
                message.setToggle(toggle);
            }
            case Event.Run e -> {
                ForwardRun.Builder run = message.getRunBuilder()
                        .setJob(e.job().value())
                        .setEvenDisabled(e.evenDisabled())
                        .setInTurn(e.inTurn())
                        .setForce(e.force());
                if (!e.condition().equals(Condition.NONE)) {
                    run.setCondition(condition(e.condition()));
                }
                if (!e.input().isNone()) {
                    run.setInput(ByteString.copyFrom(RunInputJson.write(e.input())));
                }
            }
            case Event.DeleteExecutions e ->
                message.setDeleteExecutions(
                        ForwardDeleteExecutions.newBuilder().setJob(e.job().value()));
            case Event.Restore e -> {
                ForwardRestore.Builder restore = ForwardRestore.newBuilder().setDryRun(e.dryRun());
                e.jobs().forEach(job -> restore.addJobs(job(job)));
                message.setRestore(restore);
            }
            case Event.Pause e -> message.setPause(ForwardPause.newBuilder().setPaused(e.paused()));
            case Event.CancelExecutions e -> {
                ForwardCancel.Builder cancel = ForwardCancel.newBuilder()
                        .setJob(e.job().value())
                        .setSettle(e.settle())
                        .setQueued(e.queued());
                e.id().ifPresent(id -> cancel.setExecution(id.toString()));
                message.setCancel(cancel);
            }
            case Event.ChangeAccess e -> message.setChangeAccess(AccountMessages.of(e.changes()));
            case Event.ChangeRecord e
            when e.change().kind() == StoredKinds.SECRETS && !e.change().ifAbsent() -> {
                ForwardChangeSecret.Builder secret =
                        message.getChangeSecretBuilder().setName(e.change().name());
                e.change().bytes().map(ByteString::copyFrom).ifPresent(secret::setPut);
                e.change().ifVersion().ifPresent(secret::setReplaces);
            }
            case Event.ChangeRecord e
            when e.change().kind() == StoredKinds.CALENDARS -> {
                ForwardChangeCalendar.Builder calendar =
                        message.getChangeCalendarBuilder().setName(e.change().name());
                e.change().bytes().map(ByteString::copyFrom).ifPresent(calendar::setPut);
                ForwardCondition.Builder condition =
                        calendar.getConditionBuilder().setAbsent(e.change().ifAbsent());
                e.change().ifVersion().map(Long::valueOf).ifPresent(condition::setRevision);
            }
            case Event.AcknowledgeAlert e ->
                message.getAcknowledgeAlertBuilder()
                        .setJob(e.job().value())
                        .setKind(e.kind().text())
                        .setBy(e.seen().by())
                        .setNote(e.seen().note())
                        .setUntil(e.seen().until().map(Rfc3339::format).orElse(""));
            case Event.Note e ->
                message.setNote(ForwardNote.newBuilder()
                        .setKind(e.what().kind())
                        .setName(e.what().name())
                        .setAction(e.action()));
            case Event.AcceptRollback _ -> message.setAcceptRollback(ForwardAcceptRollback.getDefaultInstance());
            default -> message.setGeneric(generic(CommandTypes.of(asked), asked));
        }
        return message.build();
    }

    private static <C extends Event.Command> ForwardGeneric generic(CommandType<C> type, Event.Command command) {
        CommandType.Codec<C> codec =
                type.codec().orElseThrow(() -> new IllegalArgumentException("no message for " + command.getClass()));
        return ForwardGeneric.newBuilder()
                .setType(codec.name())
                .setJson(ByteString.copyFrom(
                        Json.write(codec.writer().apply(type.type().cast(command)))))
                .build();
    }

    private static Function<Instant, Event.Command> generic(ForwardGeneric message, Request request) {
        CommandType.Reader<? extends Event.Command> reader = CommandTypes.codec(message.getType())
                .orElseThrow(UnknownCommandException::new)
                .reader();
        Map<String, Object> fields = Json.readObject(message.getJson().toByteArray());
        reader.read(Instant.EPOCH, request, fields); // a bad message is refused here, not on the engine's thread
        return now -> reader.read(now, request, fields);
    }

    /**
     * Reads the event, which gets its time later.
     *
     * @param sent the request's id and deadline
     */
    static Function<Instant, Event.Command> event(ForwardRequest message, Request sent) {
        Request verified = sent.verifiedBy(VerifiedAccessMessages.read(message.getVerified()));
        Request request = message.hasOrigin() ? verified.from(origin(message.getOrigin())) : verified;
        switch (message.getKindCase()) {
            case SAVE:
                return save(message.getSave(), request);
            case DELETE:
                ForwardDelete delete = message.getDelete();
                return now -> new Event.Delete(
                        now,
                        request,
                        new JobName(delete.getJob()),
                        condition(delete.getCondition()),
                        delete.getCascade());
            case TOGGLE:
                ForwardToggle toggle = message.getToggle();
                Optional<Boolean> disabled =
                        toggle.hasDisabled() ? Optional.of(toggle.getDisabled()) : Optional.empty();
                return now -> new Event.Toggle(
                        now, request, new JobName(toggle.getJob()), condition(toggle.getCondition()), disabled);
            case RUN:
                ForwardRun run = message.getRun();
                RunInput input = run.getInput().isEmpty()
                        ? RunInput.NONE
                        : RunInputJson.read(run.getInput().toByteArray());
                return now -> new Event.Run(
                        now,
                        request,
                        new JobName(run.getJob()),
                        run.getEvenDisabled(),
                        input,
                        run.getInTurn(),
                        run.getForce(),
                        condition(run.getCondition()));
            case DELETE_EXECUTIONS:
                JobName job = new JobName(message.getDeleteExecutions().getJob());
                return now -> new Event.DeleteExecutions(now, request, job);
            case RESTORE:
                List<Job> jobs = message.getRestore().getJobsList().stream()
                        .map(RequestMessages::job)
                        .toList();
                return now -> new Event.Restore(
                        now, request, jobs, message.getRestore().getDryRun());
            case PAUSE:
                return now -> new Event.Pause(now, request, message.getPause().getPaused());
            case CANCEL:
                ForwardCancel cancel = message.getCancel();
                Optional<ExecutionId> id =
                        cancel.hasExecution() ? Optional.of(id(cancel.getExecution())) : Optional.empty();
                return now -> new Event.CancelExecutions(
                        now, request, new JobName(cancel.getJob()), id, cancel.getSettle(), cancel.getQueued());
            case LIMITED:
                return event(message.getLimited().getRequest(), request.by(caller(message)));
            case CHANGE_ACCESS:
                List<AccountChange> changes = AccountMessages.read(message.getChangeAccess());
                return now -> new Event.ChangeAccess(now, request, changes);
            case CHANGE_SECRET:
                return secret(message.getChangeSecret(), request);
            case CHANGE_CALENDAR:
                return calendar(message.getChangeCalendar(), request);
            case ACKNOWLEDGE_ALERT:
                return acknowledgement(message.getAcknowledgeAlert(), request);
            case NOTE:
                ForwardNote note = message.getNote();
                return now ->
                        new Event.Note(now, request, new Subject(note.getKind(), note.getName()), note.getAction());
            case PAST:
                return event(message.getPast(), request);
            case ACCEPT_ROLLBACK:
                return now -> new Event.AcceptRollback(now, request);
            case GENERIC:
                return generic(message.getGeneric(), request);
            default:
                throw new UnknownCommandException();
        }
    }

    private static Function<Instant, Event.Command> secret(ForwardChangeSecret message, Request request) {
        RecordChange<?> change = RecordChange.decoded(
                        StoredKinds.SECRETS, message.getName(), bytes(message.hasPut(), message.getPut()))
                .onlyIf(message.hasReplaces() ? Optional.of(message.getReplaces()) : Optional.empty(), false);
        return now -> new Event.ChangeRecord(now, request, change);
    }

    private static Function<Instant, Event.Command> calendar(ForwardChangeCalendar message, Request request) {
        RecordChange<?> change = condition(message.getCondition())
                .on(RecordChange.decoded(
                        StoredKinds.CALENDARS, message.getName(), bytes(message.hasPut(), message.getPut())));
        return now -> new Event.ChangeRecord(now, request, change);
    }

    private static Optional<byte[]> bytes(boolean present, ByteString bytes) {
        return present ? Optional.of(bytes.toByteArray()) : Optional.empty();
    }

    private static Function<Instant, Event.Command> acknowledgement(ForwardAcknowledgeAlert seen, Request request) {
        JobName job = new JobName(seen.getJob());
        Alert.Kind kind = Alert.Kind.named(seen.getKind())
                .orElseThrow(() -> new IllegalArgumentException("unknown kind of alert"));
        return now -> new Event.AcknowledgeAlert(
                now,
                request,
                job,
                kind,
                new Alert.Acknowledgement(seen.getBy(), seen.getNote(), Rfc3339.parse(seen.getUntil())));
    }

    private static ForwardOrigin origin(Origin origin) {
        return ForwardOrigin.newBuilder()
                .setCaller(origin.caller())
                .setLogin(origin.login())
                .setAddress(origin.address())
                .setClient(origin.client())
                .build();
    }

    private static Origin origin(ForwardOrigin message) {
        return new Origin(message.getCaller(), message.getLogin(), message.getAddress(), message.getClient());
    }

    /**
     * The caller of a forwarded request. Servers of all versions name the caller unless it has all rights, and only
     * servers may forward, so a message without a caller has the rights of the server that sent it.
     */
    static Caller caller(ForwardRequest message) {
        if (message.hasPast()) {
            return caller(message.getPast());
        }
        return message.hasLimited() ? caller(message.getLimited()) : Caller.SYSTEM;
    }

    /** A grant of a later version gives nothing here. */
    private static Caller caller(ForwardLimited message) {
        return new Caller(
                message.getCaller(),
                message.getGrantsList().stream()
                        .flatMap(grant -> Grant.parse(grant).stream())
                        .toList());
    }

    static ByteString job(Job job) {
        return UnsafeByteOperations.unsafeWrap(JobJson.store(job));
    }

    static Job job(ByteString bytes) {
        return JobJson.read(bytes.toByteArray());
    }

    static ExecutionId id(String text) {
        return ExecutionId.parse(text).orElseThrow(() -> new IllegalArgumentException("not an execution id: " + text));
    }

    static ForwardProblem problem(Problem problem) {
        return ForwardProblem.newBuilder()
                .setField(problem.field())
                .setMessage(problem.message())
                .build();
    }

    static Problem problem(ForwardProblem message) {
        return new Problem(message.getField(), message.getMessage());
    }

    private static ForwardSave save(Event.Save e) {
        return ForwardSave.newBuilder()
                .setJob(definition(e.definition()))
                .addAllUnlessStored(
                        e.unlessStored().stream().map(RequestMessages::problem).toList())
                .setCondition(condition(e.condition()))
                .setRun(e.run())
                .setDryRun(e.dryRun())
                .build();
    }

    private static Function<Instant, Event.Command> save(ForwardSave save, Request request) {
        JobDefinition definition = job(save.getJob()).definition();
        List<Problem> unlessStored = save.getUnlessStoredList().stream()
                .map(RequestMessages::problem)
                .toList();
        return now -> new Event.Save(
                now,
                request,
                definition,
                unlessStored,
                condition(save.getCondition()),
                save.getRun(),
                save.getDryRun());
    }

    /** The stored form of a definition, with a state that is ignored. */
    private static ByteString definition(JobDefinition definition) {
        return job(new Job(definition, JobState.created("forward", Instant.EPOCH)));
    }

    private static ForwardCondition condition(Condition condition) {
        ForwardCondition.Builder message = ForwardCondition.newBuilder().setAbsent(condition.absent());
        condition.revision().ifPresent(message::setRevision);
        condition.uid().ifPresent(message::setUid);
        condition.followers().ifPresent(message::setFollowers);
        return message.build();
    }

    private static Condition condition(ForwardCondition message) {
        return new Condition(
                message.hasRevision() ? OptionalLong.of(message.getRevision()) : OptionalLong.empty(),
                message.getAbsent(),
                message.hasUid() ? Optional.of(message.getUid()) : Optional.empty(),
                message.hasFollowers() ? OptionalInt.of(message.getFollowers()) : OptionalInt.empty());
    }
}
