package io.dkron.server.rpc;

import com.google.protobuf.UnsafeByteOperations;
import io.dkron.agent.rpc.proto.ForwardAnswer;
import io.dkron.agent.rpc.proto.ForwardCancelling;
import io.dkron.agent.rpc.proto.ForwardChecked;
import io.dkron.agent.rpc.proto.ForwardDeleted;
import io.dkron.agent.rpc.proto.ForwardDependents;
import io.dkron.agent.rpc.proto.ForwardExecution;
import io.dkron.agent.rpc.proto.ForwardForbidden;
import io.dkron.agent.rpc.proto.ForwardMismatch;
import io.dkron.agent.rpc.proto.ForwardNotLeader;
import io.dkron.agent.rpc.proto.ForwardProblems;
import io.dkron.agent.rpc.proto.ForwardRepeated;
import io.dkron.agent.rpc.proto.ForwardRequestRecord;
import io.dkron.agent.rpc.proto.ForwardRestored;
import io.dkron.agent.rpc.proto.ForwardRestoredItem;
import io.dkron.agent.rpc.proto.ForwardRunStarted;
import io.dkron.agent.rpc.proto.ForwardSaved;
import io.dkron.agent.rpc.proto.ForwardUnavailable;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.DropReason;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Converts the leader's outcomes to messages and back. Outcomes that release 1.0.0 knows keep their own messages; all
 * others are {@link GenericOutcomes}. Bad messages throw IllegalArgumentException.
 */
final class AnswerMessages {
    private AnswerMessages() {}

    /**
     * @param index the index of the leader's copy
     * @param timed whether the request had a deadline of its sender; a worker's has none, and is sent again
     */
    static ForwardAnswer of(Outcome outcome, long index, boolean timed) {
        Optional<GenericOutcomes.Codec<?>> generic = GenericOutcomes.codec(outcome);
        ForwardAnswer.Builder message = ForwardAnswer.newBuilder().setIndex(index);
        if (generic.isPresent()) {
            message.setGeneric(generic.get().message(outcome));
        } else if (outcome instanceof Outcome.TooLate && timed) {
            message.setTooLate(true);
        } else if (outcome instanceof Outcome.NoLeader || outcome instanceof Outcome.TooLate) {
            message.setNotLeader(ForwardNotLeader.getDefaultInstance());
        } else if (outcome.done()) {
            done(outcome, message);
        } else {
            refused(outcome, message);
        }
        return message.build();
    }

    private static void done(Outcome outcome, ForwardAnswer.Builder message) {
        switch (outcome) {
            case Outcome.Saved o -> {
                ForwardSaved.Builder saved = ForwardSaved.newBuilder()
                        .setJob(RequestMessages.job(o.job()))
                        .setCreated(o.created());
                o.group().ifPresent(saved::setGroup);
                message.setSaved(saved);
            }
            case Outcome.Checked o ->
                message.setChecked(ForwardChecked.newBuilder()
                        .setJob(RequestMessages.job(o.job()))
                        .setCreates(o.creates()));
            case Outcome.Deleted o ->
                message.setDeleted(ForwardDeleted.newBuilder()
                        .setJob(RequestMessages.job(o.job()))
                        .addAllDependents(
                                o.dependents().stream().map(JobName::value).toList())
                        .addAllOthers(o.others().stream().map(JobName::value).toList()));
            case Outcome.RunStarted o ->
                message.setRunStarted(ForwardRunStarted.newBuilder()
                        .setJob(RequestMessages.job(o.job()))
                        .setGroup(o.group()));
            case Outcome.ExecutionsDeleted o -> message.setExecutionsDeleted(RequestMessages.job(o.job()));
            case Outcome.Restored o ->
                message.setRestored(ForwardRestored.newBuilder()
                        .addAllItems(
                                o.items().stream().map(AnswerMessages::item).toList()));
            case Outcome.PauseSet o -> message.setPauseSet(o.paused());
            case Outcome.AccessChanged _ -> message.setAccessChanged(true);
            case Outcome.Done _ -> message.setNoted(true);
            case Outcome.RollbackAccepted o -> message.setRollbackAccepted(o.term());
            case Outcome.Cancelling o ->
                message.setCancelling(ForwardCancelling.newBuilder()
                        .setJob(RequestMessages.job(o.job()))
                        .setDequeued(o.dequeued())
                        .addAllExecutions(o.executions().stream()
                                .map(AnswerMessages::execution)
                                .toList()));
            case Outcome.Repeated o -> {
                ForwardRepeated.Builder repeated = ForwardRepeated.newBuilder().setBefore(record(o.before()));
                o.job().ifPresent(job -> repeated.setJob(RequestMessages.job(job)));
                message.setRepeated(repeated);
            }
            default -> throw new IllegalArgumentException("no codec in GenericOutcomes for " + outcome.getClass());
        }
    }

    private static void refused(Outcome outcome, ForwardAnswer.Builder message) {
        switch (outcome) {
            case Outcome.KeyReused o -> message.setKeyReused(record(o.before()));
            case Outcome.Invalid o ->
                message.setInvalid(ForwardProblems.newBuilder()
                        .addAllProblems(o.problems().stream()
                                .map(RequestMessages::problem)
                                .toList()));
            case Outcome.CapacityExceeded o -> message.setNoRoom(o.reason());
            case Outcome.JobNotFound o -> message.setJobNotFound(o.job().value());
            case Outcome.ExecutionNotFound o ->
                message.setExecutionNotFound(o.job().value());
            case Outcome.ParentNotFound o ->
                message.setParentNotFound(o.parent().value());
            case Outcome.HasDependents o ->
                message.setHasDependents(ForwardDependents.newBuilder()
                        .setJob(o.job().value())
                        .addAllDependents(
                                o.dependents().stream().map(JobName::value).toList()));
            case Outcome.RevisionMismatch o -> {
                ForwardMismatch.Builder mismatch = ForwardMismatch.newBuilder();
                o.job().ifPresent(job -> mismatch.setJob(RequestMessages.job(job)));
                message.setRevisionMismatch(mismatch);
            }
            case Outcome.JobDisabled o -> message.setJobDisabled(o.job().value());
            case Outcome.NoTarget o -> message.setNoTarget(o.job().value());
            case Outcome.NotRunning o -> message.setNotRunning(o.job().value());
            case Outcome.Paused _ -> message.setSubmissionsPaused(true);
            case Outcome.AccessRefused o -> message.setAccessRefused(o.reason());
            case Outcome.Forbidden o -> {
                ForwardForbidden.Builder forbidden =
                        ForwardForbidden.newBuilder().setRole(o.needed().text());
                o.job().ifPresent(job -> forbidden.setJob(job.value()));
                message.setForbidden(forbidden);
            }
            case Outcome.NotRolledBack _ -> message.setNotRolledBack(true);
            case Outcome.Unavailable o ->
                message.setUnavailable(
                        ForwardUnavailable.newBuilder().setId(o.requestId()).setReason(o.reason()));
            default -> throw new IllegalArgumentException("no codec in GenericOutcomes for " + outcome.getClass());
        }
    }

    /** Reads the outcome; empty if the server that answered does not lead. */
    static Optional<Outcome> outcome(ForwardAnswer m) {
        return m.getOutcomeCase() == ForwardAnswer.OutcomeCase.NOT_LEADER ? Optional.empty() : Optional.of(read(m));
    }

    private static Outcome read(ForwardAnswer m) {
        if (m.hasGeneric()) {
            return GenericOutcomes.read(m.getGeneric());
        }
        if (m.hasNoRoom()) {
            return new Outcome.CapacityExceeded(m.getNoRoom());
        }
        switch (m.getOutcomeCase()) {
            case SAVED:
                return new Outcome.Saved(
                        RequestMessages.job(m.getSaved().getJob()),
                        m.getSaved().getCreated(),
                        group(m.getSaved().hasGroup(), m.getSaved().getGroup()));
            case CHECKED:
                return new Outcome.Checked(
                        RequestMessages.job(m.getChecked().getJob()),
                        m.getChecked().getCreates());
            case DELETED:
                return new Outcome.Deleted(
                        RequestMessages.job(m.getDeleted().getJob()),
                        names(m.getDeleted().getDependentsList()),
                        names(m.getDeleted().getOthersList()));
            case RUN_STARTED:
                return new Outcome.RunStarted(
                        RequestMessages.job(m.getRunStarted().getJob()),
                        m.getRunStarted().getGroup());
            case EXECUTIONS_DELETED:
                return new Outcome.ExecutionsDeleted(RequestMessages.job(m.getExecutionsDeleted()));
            case RESTORED:
                return new Outcome.Restored(m.getRestored().getItemsList().stream()
                        .map(AnswerMessages::item)
                        .toList());
            case PAUSE_SET:
                return new Outcome.PauseSet(m.getPauseSet());
            case ACCESS_CHANGED:
                return new Outcome.AccessChanged();
            case NOTED:
                return new Outcome.Done();
            case CANCELLING:
                return new Outcome.Cancelling(
                        RequestMessages.job(m.getCancelling().getJob()),
                        m.getCancelling().getExecutionsList().stream()
                                .map(AnswerMessages::execution)
                                .toList(),
                        m.getCancelling().getDequeued());
            case REPEATED:
                return new Outcome.Repeated(
                        record(m.getRepeated().getBefore()),
                        job(m.getRepeated().hasJob(), m.getRepeated().getJob()));
            default:
                return refusal(m);
        }
    }

    private static Outcome refusal(ForwardAnswer m) {
        switch (m.getOutcomeCase()) {
            case KEY_REUSED:
                return new Outcome.KeyReused(record(m.getKeyReused()));
            case INVALID:
                return new Outcome.Invalid(m.getInvalid().getProblemsList().stream()
                        .map(RequestMessages::problem)
                        .toList());
            case JOB_NOT_FOUND:
                return new Outcome.JobNotFound(new JobName(m.getJobNotFound()));
            case EXECUTION_NOT_FOUND:
                return new Outcome.ExecutionNotFound(new JobName(m.getExecutionNotFound()));
            case PARENT_NOT_FOUND:
                return new Outcome.ParentNotFound(new JobName(m.getParentNotFound()));
            case HAS_DEPENDENTS:
                return new Outcome.HasDependents(
                        new JobName(m.getHasDependents().getJob()),
                        names(m.getHasDependents().getDependentsList()));
            case REVISION_MISMATCH:
                return new Outcome.RevisionMismatch(job(
                        m.getRevisionMismatch().hasJob(),
                        m.getRevisionMismatch().getJob()));
            case JOB_DISABLED:
                return new Outcome.JobDisabled(new JobName(m.getJobDisabled()));
            case NO_TARGET:
                return new Outcome.NoTarget(new JobName(m.getNoTarget()));
            case NOT_RUNNING:
                return new Outcome.NotRunning(new JobName(m.getNotRunning()));
            case ACCESS_REFUSED:
                return new Outcome.AccessRefused(m.getAccessRefused());
            case FORBIDDEN:
                return new Outcome.Forbidden(
                        Role.of(m.getForbidden().getRole()).orElse(Role.ADMIN),
                        m.getForbidden().hasJob()
                                ? Optional.of(new JobName(m.getForbidden().getJob()))
                                : Optional.empty());
            case SUBMISSIONS_PAUSED:
                return new Outcome.Paused();
            case ROLLBACK_ACCEPTED:
                return new Outcome.RollbackAccepted(m.getRollbackAccepted());
            case NOT_ROLLED_BACK:
                return new Outcome.NotRolledBack();
            case TOO_LATE:
                return new Outcome.TooLate();
            case UNAVAILABLE:
                return new Outcome.Unavailable(
                        m.getUnavailable().getId(), m.getUnavailable().getReason());
            default:
                throw new IllegalArgumentException("unknown kind of outcome; the leader may have a newer version");
        }
    }

    private static ForwardRestoredItem item(Outcome.Restored.Item item) {
        ForwardRestoredItem.Builder message =
                ForwardRestoredItem.newBuilder().setJob(item.job().value());
        item.reason().ifPresent(message::setReason);
        return message.build();
    }

    private static Outcome.Restored.Item item(ForwardRestoredItem message) {
        return new Outcome.Restored.Item(
                new JobName(message.getJob()),
                message.hasReason() ? Optional.of(message.getReason()) : Optional.empty());
    }

    private static ForwardExecution execution(Execution execution) {
        return ForwardExecution.newBuilder()
                .setId(execution.id().toString())
                .setExecution(UnsafeByteOperations.unsafeWrap(ExecutionJson.store(execution)))
                .build();
    }

    private static Execution execution(ForwardExecution message) {
        return ExecutionJson.read(
                RequestMessages.id(message.getId()), message.getExecution().toByteArray());
    }

    /** Without the deleted job, which the answer holds beside the record. */
    private static ForwardRequestRecord record(RequestRecord record) {
        ForwardRequestRecord.Builder message = ForwardRequestRecord.newBuilder()
                .setId(record.id())
                .setKind(record.kind().name())
                .setRevision(record.revision())
                .setClientKey(record.clientKey())
                .setExpiresSeconds(record.expires().getEpochSecond())
                .setExpiresNanos(record.expires().getNano())
                .addAllDependents(
                        record.told().dependents().stream().map(JobName::value).toList())
                .addAllCancelled(record.told().cancelled().stream()
                        .map(ExecutionId::toString)
                        .toList());
        record.job().ifPresent(job -> message.setJob(job.value()));
        record.group().ifPresent(message::setGroup);
        record.told().queued().ifPresent(queued -> message.setQueueId(queued.id()));
        record.dropped().ifPresent(reason -> message.setDropped(reason.text()));
        return message.build();
    }

    private static RequestRecord record(ForwardRequestRecord message) {
        return new RequestRecord(
                message.getId(),
                RequestRecord.Kind.valueOf(message.getKind()),
                message.hasJob() ? Optional.of(new JobName(message.getJob())) : Optional.empty(),
                message.getRevision(),
                group(message.hasGroup(), message.getGroup()),
                message.getClientKey(),
                Instant.ofEpochSecond(message.getExpiresSeconds(), message.getExpiresNanos()),
                new RequestRecord.Told(
                        Optional.empty(),
                        names(message.getDependentsList()),
                        message.getCancelledList().stream()
                                .map(RequestMessages::id)
                                .toList(),
                        queued(message)));
    }

    private static Optional<RequestRecord.Queued> queued(ForwardRequestRecord message) {
        Optional<DropReason> dropped =
                message.hasDropped() ? Optional.of(DropReason.named(message.getDropped())) : Optional.empty();
        return message.hasQueueId()
                ? Optional.of(new RequestRecord.Queued(message.getQueueId(), dropped))
                : Optional.empty();
    }

    private static OptionalLong group(boolean there, long group) {
        return there ? OptionalLong.of(group) : OptionalLong.empty();
    }

    private static Optional<Job> job(boolean there, com.google.protobuf.ByteString bytes) {
        return there ? Optional.of(RequestMessages.job(bytes)) : Optional.empty();
    }

    private static List<JobName> names(List<String> names) {
        return names.stream().map(JobName::new).toList();
    }
}
