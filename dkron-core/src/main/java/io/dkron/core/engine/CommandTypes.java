package io.dkron.core.engine;

import static io.dkron.core.engine.CommandType.once;
import static io.dkron.core.engine.CommandType.repeatable;

import io.dkron.core.access.Account;
import io.dkron.core.access.Role;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.engine.RequestRecord.Kind;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskRequestJson;
import io.dkron.core.worker.WorkerRequest;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The registry of all commands. Permissions, the memory of requests and forwarding follow from these declarations. */
public final class CommandTypes {
    private static final List<CommandType<?>> ALL = List.of(
            once(Event.Save.class, Kind.SAVE)
                    .needs(save -> save.dryRun() ? Role.READ : Role.EDIT)
                    .forJob(save -> save.definition().name())
                    .dependsOn(save -> save.dryRun()
                            ? Stream.empty()
                            : job(save.definition().name()))
                    .sentInOwnMessage(),
            once(Event.Delete.class, Kind.DELETE)
                    .needs(Role.EDIT)
                    .forJob(Event.Delete::job)
                    .dependsOn(delete -> job(delete.job()))
                    .sentInOwnMessage(),
            repeatable(Event.CheckDeletion.class)
                    .needs(Role.EDIT)
                    .forJob(Event.CheckDeletion::job)
                    .dependsOn(check -> Stream.empty())
                    .sentAs(
                            "check-deletion",
                            check -> Map.of("job", check.job().value()),
                            (now, request, in) ->
                                    new Event.CheckDeletion(now, request, new JobName(Json.text(in, "job")))),
            once(Event.Toggle.class, Kind.TOGGLE)
                    .needs(Role.RUN)
                    .forJob(Event.Toggle::job)
                    .dependsOn(toggle -> job(toggle.job()))
                    .sentInOwnMessage(),
            once(Event.Run.class, Kind.RUN)
                    .needs(Role.RUN)
                    .forJob(Event.Run::job)
                    .dependsOn(run -> job(run.job()))
                    .sentInOwnMessage(),
            once(Event.DeleteExecutions.class, Kind.DELETE_EXECUTIONS)
                    .needs(Role.EDIT)
                    .forJob(Event.DeleteExecutions::job)
                    .dependsOn(delete -> Stream.of(ChangeTarget.job(delete.job()), ChangeTarget.runs(delete.job())))
                    .sentInOwnMessage(),
            once(Event.CancelExecutions.class, Kind.CANCEL)
                    .needs(Role.RUN)
                    .forJob(Event.CancelExecutions::job)
                    .dependsOn(cancel ->
                            cancel.id().isPresent() ? Stream.empty() : Stream.of(ChangeTarget.runs(cancel.job())))
                    .sentInOwnMessage(),
            // It is remembered as a cancellation, as in the stored records of 1.0.0.
            once(Event.SettleRuns.class, Kind.CANCEL)
                    .needs(Role.RUN)
                    .forJob(Event.SettleRuns::job)
                    .dependsOn(settle ->
                            settle.id().isPresent() ? Stream.empty() : Stream.of(ChangeTarget.runs(settle.job())))
                    .sentAs(
                            "settle-runs",
                            settle -> Map.of(
                                    "job",
                                    settle.job().value(),
                                    "id",
                                    settle.id().map(ExecutionId::toString).orElse(""),
                                    "retry",
                                    settle.retry()),
                            (now, request, in) -> new Event.SettleRuns(
                                    now,
                                    request,
                                    new JobName(Json.text(in, "job")),
                                    Optional.of(Json.text(in, "id"))
                                            .filter(id -> !id.isEmpty())
                                            .map(id -> ExecutionId.parse(id).orElseThrow()),
                                    (Boolean) in.get("retry"))),
            once(Event.Restore.class, Kind.RESTORE)
                    .changes(restore -> restore.jobs().stream().flatMap(job -> job(job.name())))
                    .sentInOwnMessage(),
            once(Event.ResumeChainRun.class, Kind.RESUME_CHAIN_RUN)
                    .needs(Role.RUN)
                    .changes(resume -> chainRun(resume.records().run().id()))
                    .sentAs(
                            "resume-chain-run",
                            resume -> {
                                Map<String, Object> fields =
                                        new HashMap<>(resume.records().fields());
                                resume.from().ifPresent(job -> fields.put("from", job.value()));
                                return fields;
                            },
                            (now, request, in) -> new Event.ResumeChainRun(
                                    now,
                                    request,
                                    ChainRunRecords.of(in),
                                    Optional.ofNullable(in.get("from")).map(job -> new JobName(job.toString())))),
            repeatable(Event.HoldJoins.class)
                    .needs(Role.RUN)
                    .sentAs(
                            "hold-joins",
                            hold -> Map.of(
                                    "hold",
                                    hold.hold().toString(),
                                    "jobs",
                                    hold.jobs().stream().map(JobName::value).toList()),
                            (now, request, in) -> new Event.HoldJoins(
                                    now,
                                    request,
                                    UUID.fromString(Json.text(in, "hold")),
                                    ((List<?>) in.get("jobs"))
                                            .stream()
                                                    .map(job -> new JobName((String) job))
                                                    .toList())),
            once(Event.MarkChainStep.class, Kind.RESUME_CHAIN_RUN)
                    .needs(Role.RUN)
                    .forJob(Event.MarkChainStep::job)
                    .changes(mark -> chainRun(mark.records().run().id()))
                    .sentAs(
                            "mark-chain-step",
                            mark -> Map.of(
                                    "records",
                                    mark.records().fields(),
                                    "job",
                                    mark.job().value(),
                                    "reason",
                                    mark.reason()),
                            (now, request, in) -> new Event.MarkChainStep(
                                    now,
                                    request,
                                    ChainRunRecords.of(Json.object(in.get("records"))),
                                    new JobName(Json.text(in, "job")),
                                    Json.text(in, "reason"))),
            repeatable(Event.CancelChainRun.class)
                    .needs(Role.RUN)
                    .dependsOn(cancel -> chainRun(cancel.id()))
                    .sentAs(
                            "cancel-chain-run",
                            cancel -> Map.of("id", cancel.id()),
                            (now, request, in) -> new Event.CancelChainRun(now, request, Json.text(in, "id"))),
            once(Event.Pause.class, Kind.PAUSE)
                    .dependsOn(pause -> Stream.of(ChangeTarget.PAUSE))
                    .sentInOwnMessage(),
            once(Event.CancelQueued.class, Kind.CANCEL_QUEUED)
                    .needs(Role.RUN)
                    .forJob(Event.CancelQueued::job)
                    .dependsOn(cancel -> Stream.empty())
                    .sentAs(
                            "cancel-queued",
                            cancel -> Map.of("job", cancel.job().value(), "id", cancel.id()),
                            (now, request, in) -> new Event.CancelQueued(
                                    now, request, new JobName(Json.text(in, "job")), Json.text(in, "id"))),
            once(Event.StartQueued.class, Kind.START_QUEUED)
                    .needs(Role.EDIT) // it overrides limits that only an editor could take off the job
                    .forJob(Event.StartQueued::job)
                    .dependsOn(start -> job(start.job()))
                    .sentAs(
                            "start-queued",
                            start -> Map.of("job", start.job().value(), "id", start.id()),
                            (now, request, in) -> new Event.StartQueued(
                                    now, request, new JobName(Json.text(in, "job")), Json.text(in, "id"))),
            once(Event.Suspend.class, Kind.SUSPEND)
                    .needs(Role.RUN)
                    .dependsOn(suspend -> Stream.of(new ChangeTarget(StoredKinds.SUSPENSIONS.name(), "")))
                    .sentAs(
                            "suspend",
                            suspend -> suspend.suspension().fields(),
                            (now, request, in) -> new Event.Suspend(now, request, Suspension.of(in))),
            repeatable(Event.Resume.class)
                    .needs(Role.RUN)
                    .changes(resume -> Stream.of(new ChangeTarget(StoredKinds.SUSPENSIONS.name(), resume.id())))
                    .sentAs(
                            "resume",
                            resume -> Map.of("id", resume.id()),
                            (now, request, in) -> new Event.Resume(now, request, Json.text(in, "id"))),
            repeatable(Event.ChangeAccess.class)
                    .changes(access -> access.changes().stream().flatMap(CommandTypes::accounts))
                    .dependsOn(access -> access.changes().stream().flatMap(CommandTypes::sessionOwner))
                    .sentInOwnMessage(),
            repeatable(Event.AcknowledgeAlert.class)
                    .needs(Role.RUN)
                    .forJob(Event.AcknowledgeAlert::job)
                    .changes(alert ->
                            Stream.of(new ChangeTarget("alert", alert.kind().text() + "/" + alert.job())))
                    .sentInOwnMessage(),
            once(Event.DeliverHook.class, Kind.RUN)
                    .forJob(Event.DeliverHook::job)
                    .dependsOn(delivery -> Stream.empty())
                    .sentAs(
                            "deliver-hook",
                            hook -> Map.of(
                                    "job",
                                    hook.job().value(),
                                    "uid",
                                    hook.jobUid(),
                                    "secret",
                                    hook.secret(),
                                    "delivery",
                                    hook.delivery().json(),
                                    "params",
                                    hook.params()),
                            (now, request, in) -> new Event.DeliverHook(
                                    now,
                                    request,
                                    new JobName(Json.text(in, "job")),
                                    Json.text(in, "uid"),
                                    Json.text(in, "secret"),
                                    HookDelivery.read(Json.object(in.get("delivery"))),
                                    Json.object(in.get("params")))),
            repeatable(Event.StartBackfill.class) // its id follows from that of the request
                    .needs(Role.RUN)
                    .forJob(Event.StartBackfill::job)
                    .dependsOn(start -> job(start.job()))
                    .sentAs(
                            "start-backfill",
                            start -> Map.of(
                                    "job",
                                    start.job().value(),
                                    "wanted",
                                    start.wanted().json(),
                                    "dry_run",
                                    start.dryRun(),
                                    "continues",
                                    start.continues(),
                                    "repairs",
                                    start.repairs().stream()
                                            .sorted()
                                            .map(Instant::toString)
                                            .toList()),
                            (now, request, in) -> new Event.StartBackfill(
                                    now,
                                    request,
                                    new JobName(Json.text(in, "job")),
                                    BackfillRequest.parse(Json.object(in.get("wanted")))
                                            .orThrow(),
                                    Boolean.TRUE.equals(in.get("dry_run")),
                                    Optional.empty(),
                                    in.getOrDefault("continues", "").toString(),
                                    ((List<?>) in.getOrDefault("repairs", List.of()))
                                            .stream()
                                                    .map(at -> Instant.parse(at.toString()))
                                                    .collect(Collectors.toSet()))),
            repeatable(Event.StopBackfill.class)
                    .needs(Role.RUN)
                    .forJob(Event.StopBackfill::job)
                    .dependsOn(stop -> Stream.empty())
                    .sentAs(
                            "stop-backfill",
                            stop -> Map.of("job", stop.job().value(), "id", stop.id()),
                            (now, request, in) -> new Event.StopBackfill(
                                    now, request, new JobName(Json.text(in, "job")), Json.text(in, "id"))),
            repeatable(Event.ChangeTasks.class) // a task's record knows the requests that changed it
                    // A key that is forgotten can run again.
                    .needs(change -> change.wanted().equals(new TaskRequest.Bulk(BulkChange.DELETE_ENDED))
                            ? Role.ADMIN
                            : Role.RUN)
                    .forJob(Event.ChangeTasks::job)
                    .dependsOn(change -> Stream.empty())
                    .sentAs(
                            "change-tasks",
                            change -> Map.of(
                                    "job", change.job().value(), "wanted", TaskRequestJson.json(change.wanted())),
                            (now, request, in) -> new Event.ChangeTasks(
                                    now,
                                    request,
                                    new JobName(Json.text(in, "job")),
                                    TaskRequestJson.request(Json.object(in.get("wanted"))))),
            repeatable(Event.ChangeFailedTasks.class) // the job's totals know the requests
                    .needs(Role.RUN)
                    .forJob(Event.ChangeFailedTasks::job)
                    .dependsOn(change -> Stream.empty())
                    .sentAs(
                            "change-failed-tasks",
                            change -> Map.of(
                                    "job",
                                    change.job().value(),
                                    "retry",
                                    change.retry(),
                                    "shown",
                                    change.shown().text()),
                            (now, request, in) -> new Event.ChangeFailedTasks(
                                    now,
                                    request,
                                    new JobName(Json.text(in, "job")),
                                    (Boolean) in.get("retry"),
                                    ShownFailures.parse(Json.text(in, "shown")).orElseThrow())),
            repeatable(Event.Note.class).dependsOn(note -> Stream.empty()).sentInOwnMessage(),
            repeatable(Event.Work.class)
                    .needs(work -> work.work().kind() == WorkerRequest.Kind.DESCRIBE ? Role.READ : Role.WORK)
                    .dependsOn(work -> Stream.empty())
                    .sentAs(
                            "work",
                            work -> work.work().toJson(),
                            (now, request, in) -> new Event.Work(now, request, WorkerRequest.fromJson(in))),
            repeatable(Event.AcceptRollback.class).sentInOwnMessage(),
            repeatable(Event.ChangeRecord.class)
                    .needs(command -> command.change().kind().role().orElseThrow())
                    .changes(command -> Stream.of(new ChangeTarget(
                            command.change().kind().name(), command.change().name())))
                    .sentAs(
                            "change-record",
                            command -> RecordChangeJson.write(command.change()),
                            (now, request, in) -> new Event.ChangeRecord(now, request, RecordChangeJson.read(in))),
            repeatable(Event.CheckRecord.class)
                    .needs(check -> check.change().kind().role().orElseThrow())
                    .dependsOn(check -> Stream.empty())
                    .sentAs(
                            "check-record",
                            check -> RecordChangeJson.write(check.change()),
                            (now, request, in) -> new Event.CheckRecord(now, request, RecordChangeJson.read(in))));

    private static final Map<Class<?>, CommandType<?>> BY_CLASS =
            ALL.stream().collect(Collectors.toUnmodifiableMap(CommandType::type, Function.identity()));

    private CommandTypes() {}

    public static List<CommandType<?>> all() {
        return ALL;
    }

    /** @throws IllegalArgumentException if the command is not declared here */
    public static CommandType<?> of(Event.Command command) {
        CommandType<?> type = BY_CLASS.get(command.getClass());
        if (type == null) {
            throw new IllegalArgumentException("not declared in CommandTypes: " + command.getClass());
        }
        return type;
    }

    /** The codec of this name; empty for a command of a later version. */
    public static Optional<CommandType.Codec<? extends Event.Command>> codec(String name) {
        return ALL.stream()
                .<CommandType.Codec<? extends Event.Command>>flatMap(type -> type.codec().stream())
                .filter(codec -> codec.name().equals(name))
                .findFirst();
    }

    private static Stream<ChangeTarget> job(JobName job) {
        return Stream.of(ChangeTarget.job(job));
    }

    private static Stream<ChangeTarget> accounts(AccountChange change) {
        return switch (change) {
            case AccountChange.Put put -> account(put.account().id());
            case AccountChange.Remove remove -> account(remove.id());
            case AccountChange.RemoveAll _ -> Stream.of(ChangeTarget.ALL_ACCOUNTS);
            case AccountChange.Used _ -> Stream.empty();
        };
    }

    /** A late login must not open a session for an account that was removed or got a new password meanwhile. */
    private static Stream<ChangeTarget> sessionOwner(AccountChange change) {
        return change instanceof AccountChange.Put put
                ? put.account().owner().stream().flatMap(CommandTypes::account)
                : Stream.empty();
    }

    /** Logins and logouts are no changes of who has access. */
    private static Stream<ChangeTarget> account(Account.Owner id) {
        return id.kind() == Account.Kind.SESSION
                ? Stream.empty()
                : Stream.of(new ChangeTarget(
                        ChangeTarget.ALL_ACCOUNTS.kind(), id.kind().text() + "/" + id.name()));
    }

    private static Stream<ChangeTarget> chainRun(String id) {
        return Stream.of(new ChangeTarget(StoredKinds.CHAIN_RUNS.name(), id));
    }
}
