package io.dkron.core.engine;

import io.dkron.core.access.Account;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Origin;
import io.dkron.core.access.Role;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.OutcomePosition;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.KeepLogs;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.NotifyOn;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.maintenance.MaintenanceWindow;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.problem.Problem;
import io.dkron.core.queue.Pool;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.secret.Secret;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.TaskPayload;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import io.dkron.core.worker.WorkerRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** Examples of every command, for the tests that each one is declared, handled and forwarded. */
public final class EngineSamples {
    public static final Instant NOW = Instant.parse("2026-01-15T10:20:30.123456789Z");
    public static final Request REQUEST = Request.system("key é 1", true);
    public static final JobName JOB = new JobName("joß-1");
    public static final ExecutionId ID = new ExecutionId(1_768_472_430_123_456_789L, "node-1");
    private static final Account ACCOUNT = new Account(
            Account.Kind.TOKEN,
            "deploy",
            List.of(new Grant(Role.EDIT, "billing-*")),
            "hash",
            NOW,
            "anna",
            Optional.of(NOW.plusSeconds(1)),
            Optional.of(new Account.Owner(Account.Kind.USER, "anna")));

    private EngineSamples() {}

    public static ChainRunRecords failedChainRun(Instant now) {
        ChainRun.Origin origin = new ChainRun.Origin(
                Trigger.MANUAL,
                "anna",
                now,
                new TreeMap<>(Map.of("limit", "5")),
                Optional.of("b1"),
                false,
                Optional.of(WorkUnit.of(now, ZoneId.of("Asia/Tokyo"), true)),
                Optional.of(now.minusSeconds(60)),
                Optional.empty());
        Job job = new Job(Bench.manual("b").parent(new JobName("a")).build(), JobState.created("u2", now));
        ParentEnd end = new ParentEnd(
                StepState.FAILED, List.of(3), new TreeMap<>(Map.of("ROWS", "\"7\"\n")), ParentEnd.Omitted.NO);
        List<ChainStep> steps = List.of(ChainStep.of(job, StepState.QUEUED, StepReason.NONE)
                .withJoined(Map.of(new JobName("c"), end.withoutResult()))
                .running(7, now)
                .ended(end, new StepReason(StepReason.LOST, List.of(new JobName("a"))), now)
                .withFollowersDue(true)
                .withUnit(WorkUnit.of(now, ZoneId.of("UTC"), false)
                        .withSpan(JoinPeriod.DAY.around(now, ZoneId.of("UTC")))));
        return new ChainRunRecords(
                ChainRun.opened(ChainRunIds.of("u1", 7), new JobName("a"), origin, now)
                        .ended(steps, now),
                steps);
    }

    /** A new command needs an example here, with a value in each of its fields. */
    public static List<Event.Command> commands() {
        return List.of(
                new Event.Save(NOW, REQUEST, definition(), List.of(), Condition.NONE, true, false),
                new Event.Save(
                        NOW,
                        REQUEST,
                        JobDefinition.named("a").build(),
                        List.of(new Problem("name", "bad")),
                        Condition.revision(7).withUid(Optional.of("uid")),
                        false,
                        true),
                new Event.Delete(NOW, REQUEST, JOB, Condition.ABSENT.withFollowers(OptionalInt.of(2)), true),
                new Event.CheckDeletion(NOW, REQUEST, JOB),
                new Event.CheckRecord(
                        NOW,
                        REQUEST,
                        RecordChange.of(StoredKinds.POOLS, "db", Optional.of(new Pool("db", 2, List.of("a-*"))))),
                new Event.Toggle(NOW, REQUEST, JOB, Condition.NONE, Optional.empty()),
                new Event.Toggle(NOW, REQUEST, JOB, Condition.NONE, Optional.of(false)),
                new Event.Run(NOW, REQUEST, JOB, true),
                new Event.Run(
                        NOW,
                        REQUEST,
                        JOB,
                        false,
                        RunInput.NONE,
                        false,
                        true,
                        Condition.NONE.withUid(Optional.of("uid"))),
                new Event.Run(NOW, REQUEST, JOB, false, RunInput.NONE, true),
                new Event.CancelQueued(NOW, REQUEST, JOB, "0123456789abcdef"),
                new Event.StartQueued(NOW, REQUEST, JOB, "0123456789abcdef"),
                new Event.Delete(
                        NOW, REQUEST.from(new Origin("token:é", "token", "::1", "curl/8")), JOB, Condition.NONE, false),
                new Event.DeliverHook(
                        NOW,
                        REQUEST,
                        JOB,
                        "uid",
                        "secret",
                        delivery(),
                        Map.of("ref", "$(x)", "n", new JsonNumber("1"))),
                new Event.StartBackfill(
                        NOW,
                        REQUEST,
                        JOB,
                        new BackfillRequest(
                                "2026-01-01",
                                "2026-01-02T00:00:00Z",
                                2,
                                BackfillRequest.Only.MISSED,
                                true,
                                Map.of("a", "b")),
                        true,
                        Optional.empty(),
                        "fedcba9876543210",
                        Set.of(NOW)),
                new Event.StopBackfill(NOW, REQUEST, JOB, "0123456789abcdef"),
                new Event.ChangeTasks(NOW, REQUEST, JOB, new TaskRequest.Add(tasks(), true)),
                new Event.ChangeTasks(NOW, REQUEST, JOB, new TaskRequest.Cancel("order-17")),
                new Event.ChangeTasks(
                        NOW, REQUEST, JOB, new TaskRequest.Cancel("order-17", Optional.of(TaskState.FAILED))),
                new Event.ChangeTasks(NOW, REQUEST, JOB, new TaskRequest.Retry("order-17")),
                new Event.ChangeFailedTasks(NOW, REQUEST, JOB, true, new ShownFailures("0123456789abcdef", NOW, 2)),
                new Event.ChangeTasks(NOW, REQUEST, JOB, new TaskRequest.RunNow("order-17")),
                new Event.ChangeTasks(NOW, REQUEST, JOB, new TaskRequest.Bulk(BulkChange.CANCEL_HELD)),
                new Event.DeleteExecutions(NOW, REQUEST, JOB),
                new Event.Restore(NOW, REQUEST, List.of(job(), job()), true),
                new Event.Suspend(
                        NOW,
                        REQUEST,
                        new Suspension("s1", "billing-*", new MaintenanceWindow("é", NOW, Optional.of(NOW), "anna"))),
                new Event.Resume(NOW, REQUEST, "job:" + JOB),
                new Event.ResumeChainRun(NOW, REQUEST, failedChainRun(NOW)),
                new Event.HoldJoins(NOW, REQUEST, new UUID(1, 2), List.of(JOB)),
                new Event.MarkChainStep(
                        NOW,
                        REQUEST,
                        new ChainRunRecords(
                                failedChainRun(NOW).run(),
                                failedChainRun(NOW).steps(),
                                Set.of(new JobName("load")),
                                Map.of(new JobName("load"), 7L),
                                Optional.of(new OutcomePosition(3, 2_000)),
                                true),
                        new JobName("load"),
                        "loaded by hand"),
                new Event.CancelChainRun(NOW, REQUEST, failedChainRun(NOW).run().id()),
                new Event.ResumeChainRun(NOW, REQUEST, failedChainRun(NOW), Optional.of(new JobName("load"))),
                new Event.Pause(NOW, REQUEST, true),
                new Event.Work(
                        NOW,
                        REQUEST,
                        WorkerRequest.parse(
                                WorkerRequest.Kind.REGISTER,
                                "billing",
                                "w1",
                                Map.of("version", "é", "host", "h", "jobs", List.of(Map.of("name", "mail"))))),
                new Event.CancelExecutions(NOW, REQUEST, JOB, Optional.of(ID)),
                new Event.CancelExecutions(NOW, REQUEST, JOB, Optional.empty()),
                new Event.SettleRuns(NOW, REQUEST, JOB, Optional.of(ID), true),
                new Event.SettleRuns(NOW, REQUEST, JOB, Optional.empty(), false),
                new Event.ChangeAccess(
                        NOW,
                        REQUEST,
                        List.of(
                                new AccountChange.Put(ACCOUNT, Optional.of(true)),
                                new AccountChange.Put(ACCOUNT, Optional.empty()),
                                new AccountChange.Remove(ACCOUNT.id()),
                                new AccountChange.RemoveAll(),
                                new AccountChange.Used("é", "hash", NOW))),
                changeSecret(NOW, REQUEST, "db", Optional.empty(), Optional.empty()),
                changeSecret(
                        NOW,
                        REQUEST,
                        "db",
                        Optional.of(new Secret("db", "c2VhbGVk", "k1", List.of("billing-*"), NOW, "anna")),
                        Optional.of("b2xk")),
                changeCalendar(
                        NOW,
                        REQUEST,
                        "de",
                        Optional.of(WorkCalendar.of("de", Map.of("days", List.of("12-25")))),
                        Condition.revision(7)),
                changeCalendar(NOW, REQUEST, "de", Optional.empty(), Condition.NONE),
                new Event.AcknowledgeAlert(
                        NOW,
                        REQUEST,
                        JOB,
                        Alert.Kind.DONE_BY,
                        new Alert.Acknowledgement("anna", "é", Optional.of(NOW))),
                new Event.ChangeRecord(
                        NOW,
                        REQUEST,
                        RecordChange.of(
                                        StoredKinds.SECRETS,
                                        "new",
                                        Optional.of(new Secret("new", "c2VhbGVk", "k1", List.of(), NOW, "é")))
                                .onlyIf(Optional.empty(), true)),
                new Event.ChangeRecord(
                        NOW,
                        REQUEST,
                        RecordChange.of(StoredKinds.SECRETS, "new", Optional.empty())
                                .onlyIf(Optional.of("v"), true)),
                new Event.Note(NOW, REQUEST, new Subject("member", "é"), "removed"),
                new Event.AcceptRollback(NOW, REQUEST));
    }

    private static List<TaskSpec> tasks() {
        TaskPayload payload = new TaskPayload(new TreeMap<>(Map.of("a", "b")), "{\"é\":1.50}");
        return List.of(
                new TaskSpec("order-17", Optional.of(NOW), Duration.ZERO, "é", payload),
                new TaskSpec("", Optional.empty(), Duration.ofHours(72), "", TaskPayload.NONE));
    }

    public static Event.Command changeCalendar(
            Instant now, Request request, String name, Optional<WorkCalendar> calendar, Condition condition) {
        return new Event.ChangeRecord(
                now, request, condition.on(RecordChange.of(StoredKinds.CALENDARS, name, calendar)));
    }

    public static Event.Command changeSecret(
            Instant now, Request request, String name, Optional<Secret> secret, Optional<String> replaces) {
        return new Event.ChangeRecord(
                now, request, RecordChange.of(StoredKinds.SECRETS, name, secret).onlyIf(replaces, false));
    }

    private static JobDefinition definition() {
        return JobDefinition.named(JOB.value())
                .displayName("Über \u0001 \"job\"")
                .schedule("0 */5 * * * *")
                .timezone("Europe/Berlin")
                .owner("me")
                .ownerEmail("me@example.org")
                .disabled(true)
                .tags(new TreeMap<>(Map.of("role", "web:2")))
                .metadata(new TreeMap<>(Map.of("k", "v")))
                .retry(new RetryPolicy(3, "1s", "2m", 1.5, 0.1))
                .parent(new JobName("parent"))
                .processors(Map.of("files", new TreeMap<>(Map.of("forward", "true"))))
                .concurrency(Concurrency.FORBID)
                .executor("shell")
                .executorConfig(new TreeMap<>(Map.of("command", "echo '<&>' \u2028")))
                .ephemeral(true)
                .startsAt(Optional.of(NOW))
                .expiresAt(Optional.of(NOW.plusSeconds(1)))
                .timeout("10s")
                .notifyOn(NotifyOn.CHANGE)
                .keepLogs(Optional.of(new KeepLogs("1MB", "24h")))
                .build();
    }

    public static HookDelivery delivery() {
        return new HookDelivery(NOW, "id", "::1", HookDelivery.Result.STARTED, "", OptionalLong.of(Long.MAX_VALUE));
    }

    public static Backfill backfill() {
        BackfillRequest request =
                new BackfillRequest("2026-01-01", "2026-01-09", 2, BackfillRequest.Only.MISSED, true, Map.of());
        Backfill.Cursor cursor = new Backfill.Cursor(3, List.of(NOW), List.of(NOW.minusSeconds(1)), Optional.of("why"));
        return new Backfill(
                "0123456789abcdef", JOB, "uid", NOW, "anna", request, new TreeMap<>(Map.of("a", "b")), 9, cursor);
    }

    public static Job job() {
        JobState state = JobState.created("uid", NOW)
                .with()
                .revision(4)
                .next(Optional.of(NOW))
                .lastDue(Optional.of(NOW))
                .lastGroup(9)
                .lastNumber(10)
                .live(List.of(ID))
                .status(JobStatus.RUNNING)
                .successCount(1)
                .errorCount(2)
                .lastSuccess(Optional.of(NOW))
                .missedCount(3)
                .skippedCount(4)
                .recent(List.of(new RecentGroup(9, NOW, JobStatus.RUNNING, Duration.ZERO)))
                .missed(List.of(new MissedFirings(MissedFirings.Reason.STORE, 2, NOW, NOW)))
                .build();
        return new Job(definition(), state);
    }
}
