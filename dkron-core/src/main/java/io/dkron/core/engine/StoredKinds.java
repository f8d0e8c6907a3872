package io.dkron.core.engine;

import static io.dkron.core.kind.StoredKind.Scope.LEADER_STATE;
import static io.dkron.core.kind.StoredKind.Scope.STORE_LOCAL;
import static io.dkron.core.kind.StoredKind.Scope.USER_DATA;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.access.Account;
import io.dkron.core.access.AccountRecords;
import io.dkron.core.access.Role;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillJson;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunJson;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.JoinHold;
import io.dkron.core.chain.PendingJoin;
import io.dkron.core.chain.PendingResult;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.PendingRunJson;
import io.dkron.core.history.Change;
import io.dkron.core.history.ChangeRecords;
import io.dkron.core.hook.HookLog;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobState;
import io.dkron.core.job.SecretUse;
import io.dkron.core.job.UndoneWorkDismissal;
import io.dkron.core.json.Json;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.kind.StoredKind.Limit;
import io.dkron.core.maintenance.Cordon;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeJson;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeJson;
import io.dkron.core.outcome.OutcomeMarker;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.SupersededRun;
import io.dkron.core.report.ClosedDays;
import io.dkron.core.report.ClosedHours;
import io.dkron.core.report.TallyPages;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.secret.Secret;
import io.dkron.core.secret.SecretRecords;
import io.dkron.core.store.Codec;
import io.dkron.core.store.Keys;
import io.dkron.core.task.PartitionTurn;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskIndexEntry;
import io.dkron.core.task.TaskJson;
import io.dkron.core.task.TaskPayload;
import io.dkron.core.task.TaskTotals;
import io.dkron.core.worker.DeploymentHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The registry of everything that servers keep in a store. To add a kind, declare it here with {@link #register} and
 * describe it in {@code docs/development/stores.md}. Names and paths are stored data, and can never change.
 */
public final class StoredKinds {
    private static final List<StoredKind<?>> REGISTERED = new ArrayList<>();
    private static final Codec<String> TEXT = Codec.of(text -> text.getBytes(UTF_8), value -> new String(value, UTF_8));

    /** A takeover reads jobs itself, together with their versions and unfinished executions. */
    public static final StoredKind<Job> JOBS =
            register(StoredKind.of("job", "jobs/", USER_DATA, Codec.of(JobJson::store, JobJson::read)));

    public static final StoredKind<Execution> EXECUTIONS = register(StoredKind.of(
            "execution",
            "executions/",
            USER_DATA,
            ExecutionJson::store,
            (name, value, damaged) ->
                    ExecutionId.parse(name.substring(name.indexOf('/') + 1)).map(id -> ExecutionJson.read(id, value))));

    public static final StoredKind<Account> ACCOUNTS = register(
            StoredKind.of("account", "_dkron/access/", USER_DATA, AccountRecords.JSON::write, AccountRecords::read)
                    .ifDamaged("gives no access")
                    .readAtTakeover());

    public static final StoredKind<Secret> SECRETS =
            register(StoredKind.of("secret", "_dkron/secrets/", USER_DATA, SecretRecords.JSON)
                    .namedBy(Secret::name)
                    .ifDamaged("no run gets this secret")
                    .managedBy(Role.ADMIN, Limit.NONE)
                    .versionedBy(Secret::sealed)
                    .referencedBy(SecretUse::names));

    public static final StoredKind<WorkCalendar> CALENDARS = register(StoredKind.of(
                    "calendar", "_dkron/calendars/", USER_DATA, Codec.of(WorkCalendar::json, WorkCalendar::ofStored))
            .namedBy(WorkCalendar::name)
            .ifDamaged("lists no day")
            .managedBy(
                    Role.EDIT,
                    Limit.bytes(2 << 20, "All calendars together may take 2 MiB. Delete some, or their past days."))
            .referencedBy(job -> job.days().calendars()));

    public static final StoredKind<Cordon> CORDONS =
            register(StoredKind.of("cordon", "_dkron/cordons/", USER_DATA, Codec.of(Cordon::write, Cordon::read))
                    .namedBy(Cordon::node)
                    .ifDamaged("keeps no run off its node")
                    .managedBy(Role.ADMIN, new Limit(5_000, 4 << 20, "There can be 5,000 cordons. Lift some.")));

    /** Users change these with {@link Event.Suspend} and {@link Event.Resume}, which have rules of their own. */
    public static final StoredKind<Suspension> SUSPENSIONS = register(
            StoredKind.of("suspension", "_dkron/suspensions/", USER_DATA, Codec.of(Suspension::write, Suspension::read))
                    .namedBy(Suspension::id)
                    .ifDamaged("suspends no job")
                    .managedBy(Role.ADMIN, Limit.NONE));

    public static final StoredKind<Pool> POOLS = register(StoredKind.of(
                    "pool", "_dkron/pools/", USER_DATA, Codec.of(Pool::write, Pool::read))
            .namedBy(Pool::name)
            .ifDamaged("has no slots")
            .managedBy(
                    Role.ADMIN, new Limit(1_000, 1 << 20, "There can be 1,000 pools, of 1 MiB together. Delete some."))
            .referencedBy(job -> job.get(JobFields.POOLS).keySet()));

    /** Restored with a backup, so that each of its runs still gets a verdict. */
    public static final StoredKind<QueuedRun> QUEUED_RUNS = register(
            StoredKind.of("queued-run", "_dkron/queue/", USER_DATA, Codec.of(QueuedRun::write, QueuedRun::read))
                    .namedBy(QueuedRun::id)
                    .ifDamaged("this run does not start")
                    .readAtTakeover());

    public static final StoredKind<DeploymentHistory> APPLICATIONS = register(StoredKind.of(
                    "application",
                    "_dkron/apps/",
                    USER_DATA,
                    Codec.of(DeploymentHistory::write, DeploymentHistory::read))
            .ifDamaged("the next deployment that registers counts as the newest")
            .readAtTakeover());

    /** By the name of a job: the declaration that its application applied last, in the form of a new job. */
    public static final StoredKind<JobDefinition> DECLARATIONS = register(StoredKind.<JobDefinition>of(
                    "declaration",
                    "_dkron/declarations/",
                    USER_DATA,
                    Codec.of(
                            declared -> JobJson.store(new Job(declared, JobState.created("", Instant.EPOCH))),
                            value -> JobJson.read(value).definition()))
            .ifDamaged("all declared fields of this job are written again")
            .readAtTakeover());

    public static final StoredKind<ClosedDays> CLOSED_DAYS = register(StoredKind.of(
                    "closed-days",
                    "_dkron/days",
                    USER_DATA,
                    ClosedDays::write,
                    (name, value, damaged) -> ClosedDays.read(value, damaged))
            .ifDamaged("gives no reports")
            .readAtTakeover());

    /** A value is one page in the form of {@link TallyPages}. */
    public static final StoredKind<byte[]> TALLIES =
            register(StoredKind.of("tallies", "_dkron/tallies/", USER_DATA, Codec.of(page -> page, TallyPages::checked))
                    .ifDamaged("gives no reports for its day"));

    public static final StoredKind<ClosedHours> CLOSED_HOURS = register(
            StoredKind.of("closed-hours", "_dkron/hours", USER_DATA, Codec.of(ClosedHours::write, ClosedHours::read))
                    .ifDamaged("gives no hourly totals")
                    .readAtTakeover());

    /** As {@link #TALLIES}, with only the counters of results. */
    public static final StoredKind<byte[]> HOURLY_TOTALS = register(
            StoredKind.of("hourly-totals", "_dkron/hourly/", USER_DATA, Codec.of(page -> page, TallyPages::checked))
                    .ifDamaged("gives no totals for its hour"));

    public static final StoredKind<Change> HISTORY = register(StoredKind.of(
            "change",
            "_dkron/history/",
            USER_DATA,
            change -> ChangeRecords.write(change, change.before().map(JobJson::store)),
            (name, value, damaged) -> ChangeRecords.place(name).map(place -> ChangeRecords.read(place, value))));

    /** Only its presence counts. The value says since when, for people who look into the store. */
    public static final StoredKind<String> PAUSED = register(
            StoredKind.of("paused", "_dkron/paused", LEADER_STATE, TEXT).readAtTakeover());

    /** By the name of a deleted job: the number up to which its executions are still to be deleted. */
    public static final StoredKind<Long> PURGES = register(StoredKind.<Long>of(
                    "purge",
                    "_dkron/purges/",
                    LEADER_STATE,
                    Codec.of(last -> TEXT.write(last.toString()), value -> Long.valueOf(TEXT.read(value))))
            .ifDamaged("the executions of this deleted job stay in the store"));

    /** A job has one at most, since only its next firing waits. */
    public static final StoredKind<PendingRun> PENDING_RUNS = register(StoredKind.of(
                    "pending-run",
                    "_dkron/pending/",
                    LEADER_STATE,
                    Codec.of(PendingRunJson::write, PendingRunJson::read))
            .readAtTakeover());

    /** A new leader reads these with their steps. Each has a run that is queued, running or lost, which bounds their number. */
    public static final StoredKind<ChainRun> OPEN_CHAIN_RUNS = register(StoredKind.of(
                    "open-chain-run",
                    "_dkron/open-chain-runs/",
                    LEADER_STATE,
                    Codec.<ChainRun>of(ChainRunJson::write, ChainRunJson::readRun))
            .namedBy(ChainRun::id)
            .ifDamaged("its jobs do not join")
            .readAtTakeover());

    /** The record of an earlier end stays while a resumed chain run is open. */
    public static final StoredKind<ChainRun> CHAIN_RUNS = register(StoredKind.of(
                    "chain-run",
                    "_dkron/chain-runs/",
                    LEADER_STATE,
                    Codec.<ChainRun>of(ChainRunJson::write, ChainRunJson::readRun))
            .namedBy(ChainRun::id));

    public static final StoredKind<ChainStep> CHAIN_STEPS = register(StoredKind.of(
            "chain-step",
            "_dkron/chain-steps/",
            LEADER_STATE,
            Codec.<ChainStep>of(ChainRunJson::write, ChainRunJson::readStep)));

    /** By {@link OutcomeEntry#prefixOf} and the entry's key. */
    public static final StoredKind<OutcomeEntry> OUTCOMES = register(StoredKind.of(
                    "outcome",
                    "_dkron/outcomes/",
                    USER_DATA,
                    Codec.<OutcomeEntry>of(OutcomeJson::write, OutcomeJson::read))
            .ifDamaged("counts for no verdict"));

    public static final StoredKind<OutcomeMarker> OUTCOME_MARKER = register(StoredKind.of(
                    "outcome-marker",
                    "_dkron/outcome-marker",
                    LEADER_STATE,
                    Codec.<OutcomeMarker>of(OutcomeJson::write, OutcomeJson::readMarker))
            .ifDamaged("the retained runs are imported again")
            .readAtTakeover());

    public static final StoredKind<PendingJoin> PENDING_JOINS = register(StoredKind.of(
                    "pending-join",
                    "_dkron/joins/",
                    LEADER_STATE,
                    Codec.<PendingJoin>of(ChainRunJson::write, ChainRunJson::readJoin))
            .ifDamaged("its job waits for all parents again")
            .readAtTakeover());

    /** Restored with a backup, so that a period still joins, or is reported as missed. */
    public static final StoredKind<PeriodJoin> PERIOD_JOINS = register(StoredKind.of(
                    "period-join",
                    "_dkron/periods/",
                    USER_DATA,
                    Codec.<PeriodJoin>of(ChainRunJson::write, ChainRunJson::readPeriod))
            .namedBy(PeriodJoin::name)
            .ifDamaged("its job waits for all parents of that period again")
            .readAtTakeover());

    public static final StoredKind<PendingResult> PENDING_RESULTS = register(StoredKind.of(
                    "pending-result",
                    "_dkron/pending-results/",
                    LEADER_STATE,
                    Codec.<PendingResult>of(ChainRunJson::write, ChainRunJson::readResult))
            .namedBy(PendingResult::name)
            .ifDamaged("joins lack this result until they are repaired")
            .readAtTakeover());

    public static final StoredKind<JoinHold> JOIN_HOLDS = register(
            StoredKind.of("join-hold", "_dkron/join-holds/", LEADER_STATE, Codec.of(JoinHold::write, JoinHold::read))
                    .namedBy(JoinHold::id)
                    .ifDamaged("joins do not wait for the rest of this repair")
                    .readAtTakeover());

    /** By the name of a job. */
    public static final StoredKind<HookLog> HOOK_LOGS = register(
            StoredKind.of("deliveries", "_dkron/deliveries/", LEADER_STATE, Codec.of(HookLog::write, HookLog::read))
                    .ifDamaged("these deliveries are not listed")
                    .readAtTakeover());

    public static final StoredKind<Backfill> BACKFILLS = register(StoredKind.of(
                    "backfill", "_dkron/backfills/", LEADER_STATE, Codec.of(BackfillJson::write, BackfillJson::read))
            .namedBy(Backfill::id)
            .ifDamaged("this backfill is dropped")
            .readAtTakeover()
            .cached());

    /** By the id of a backfill. Apart from it, since a plan is large and is written once. */
    public static final StoredKind<BackfillPlan> BACKFILL_PLANS = register(StoredKind.<BackfillPlan>of(
                    "backfill-plan",
                    "_dkron/backfill-plans/",
                    LEADER_STATE,
                    Codec.of(plan -> Json.write(plan.json()), value -> BackfillPlan.read(Json.readObject(value))))
            .ifDamaged("its backfill is dropped")
            .readAtTakeover());

    /** By {@link TaskNames#totals}. The other records of tasks are read on demand, since there can be millions. */
    public static final StoredKind<TaskTotals> TASK_TOTALS =
            register(StoredKind.of("task-totals", "_dkron/task-totals/", USER_DATA, TaskJson.TOTALS)
                    .ifDamaged("the tasks of its job do not run")
                    .readAtTakeover()
                    .cached());

    public static final StoredKind<Task> TASKS = register(
            StoredKind.of("task", "_dkron/tasks/", USER_DATA, TaskJson.TASK).ifDamaged("this task does not run"));

    public static final StoredKind<TaskPayload> TASK_PAYLOADS =
            register(StoredKind.of("task-payload", "_dkron/task-payloads/", USER_DATA, TaskJson.PAYLOAD)
                    .ifDamaged("its task fails"));

    public static final StoredKind<TaskIndexEntry> TASK_INDEX =
            register(StoredKind.of("task-index-entry", "_dkron/task-index/", USER_DATA, TaskJson.INDEX_ENTRY)
                    .ifDamaged("its task is neither started nor listed"));

    /** The sequence of the task whose turn it is. A partition without such a task has no record. */
    public static final StoredKind<PartitionTurn> TASK_PARTITIONS = register(StoredKind.<PartitionTurn>of(
                    "task-partition",
                    "_dkron/task-partitions/",
                    USER_DATA,
                    Codec.of(turn -> TEXT.write(turn.text()), value -> PartitionTurn.parse(TEXT.read(value))))
            .ifDamaged("two tasks of its partition may run at once"));

    /** By {@link TaskNames#item}. An item has a record from its first start until its step has ended. */
    public static final StoredKind<Task> ITEMS =
            register(StoredKind.of("item", "_dkron/items/", LEADER_STATE, TaskJson.TASK)
                    .ifDamaged("this item may run again")
                    .readAtTakeover());

    public static final StoredKind<WorkFault> QUARANTINE = register(
            StoredKind.of("quarantine", "_dkron/quarantine/", LEADER_STATE, Codec.of(WorkFault::write, WorkFault::read))
                    .namedBy(fault -> fault.owner().key())
                    .ifDamaged("this quarantine is lifted")
                    .readAtTakeover()
                    .cached());
    public static final StoredKind<OrphanedRun> ORPHANED_RUNS = register(StoredKind.of(
                    "orphaned-run", "_dkron/orphans/", LEADER_STATE, Codec.of(OrphanedRun::write, OrphanedRun::read))
            .namedBy(run -> run.name())
            .ifDamaged("the slots of this run are free")
            .readAtTakeover()
            .cached());

    public static final StoredKind<SupersededRun> SUPERSEDED_RUNS = register(StoredKind.of(
                    "superseded-run",
                    "_dkron/superseded/",
                    LEADER_STATE,
                    Codec.of(SupersededRun::write, SupersededRun::read))
            .namedBy(SupersededRun::name)
            .ifDamaged("this attempt is not stopped if it turns up")
            .readAtTakeover());

    public static final StoredKind<Notice> OUTBOX = register(StoredKind.of(
            "notification", "_dkron/outbox/", LEADER_STATE, Codec.of(NoticeJson::write, NoticeJson::read)));

    public static final StoredKind<List<RequestRecord>> REQUESTS =
            register(StoredKind.of("requests", "_dkron/requests/", LEADER_STATE, RequestRecordJson.REQUESTS)
                    .ifDamaged("these requests are carried out again if they are repeated"));

    public static final StoredKind<List<RemainingWork>> REMAINING_WORK =
            register(StoredKind.of("remaining-work", "_dkron/todo", LEADER_STATE, RemainingWorkJson.CODEC)
                    .ifDamaged("this unfinished work of a leader is lost"));

    public static final StoredKind<LeaderRecord> LEADER =
            register(StoredKind.of("leader", "_dkron/leader", STORE_LOCAL, LeaderRecords.JSON));

    /** The progress of an unfinished copy into this keyspace. */
    public static final StoredKind<String> COPYING =
            register(StoredKind.of("copying", "_dkron/copying", STORE_LOCAL, TEXT));

    /** When a backup was last restored, or a rollback accepted. What was due before may have run without a record. */
    public static final StoredKind<Instant> RESTORED = register(StoredKind.of(
                    "restored",
                    "_dkron/restored",
                    LEADER_STATE,
                    Codec.of(at -> TEXT.write(at.toString()), value -> Instant.parse(TEXT.read(value))))
            .readAtTakeover());

    /** One for a job at most. */
    public static final StoredKind<UndoneWorkDismissal> DISMISSALS = register(StoredKind.of(
                    "dismissal",
                    "_dkron/dismissals/",
                    USER_DATA,
                    Codec.of(UndoneWorkDismissal::write, UndoneWorkDismissal::read))
            .namedBy(dismissal -> dismissal.job().value())
            .ifDamaged("hides no undone work")
            .managedBy(Role.RUN, Limit.NONE));

    private StoredKinds() {}

    private static <T> StoredKind<T> register(StoredKind.Builder<T> declaration) {
        StoredKind<T> kind = declaration.build();
        REGISTERED.add(kind);
        return kind;
    }

    /** All kinds, in the order of their declarations. */
    public static List<StoredKind<?>> all() {
        return Collections.unmodifiableList(REGISTERED);
    }

    /** The kinds whose records users put and delete with {@link Event.ChangeRecord}. */
    public static List<StoredKind<?>> managed() {
        return REGISTERED.stream().filter(kind -> kind.role().isPresent()).toList();
    }

    /** The kind of this name; empty for one of a later version. */
    public static Optional<StoredKind<?>> named(String name) {
        return REGISTERED.stream().filter(kind -> kind.name().equals(name)).findFirst();
    }

    /** The kind that this key belongs to; empty for a key of a later version or of another program. */
    public static Optional<StoredKind<?>> ownerOf(Keys keys, String key) {
        return REGISTERED.stream()
                .filter(kind -> kind.nameOf(keys, key).isPresent())
                .findFirst();
    }
}
