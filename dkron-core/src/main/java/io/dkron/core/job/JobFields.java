package io.dkron.core.job;

import static io.dkron.core.job.CollectionTypes.executorConfig;
import static io.dkron.core.job.CollectionTypes.nameList;
import static io.dkron.core.job.CollectionTypes.processors;
import static io.dkron.core.job.CollectionTypes.textMap;
import static io.dkron.core.job.JobField.Presence.ALWAYS;
import static io.dkron.core.job.JobField.Presence.IN_V4;
import static io.dkron.core.job.ScalarTypes.choice;
import static io.dkron.core.job.ScalarTypes.duration;
import static io.dkron.core.job.ScalarTypes.flag;
import static io.dkron.core.job.ScalarTypes.integer;
import static io.dkron.core.job.ScalarTypes.jobName;
import static io.dkron.core.job.ScalarTypes.multilineText;
import static io.dkron.core.job.ScalarTypes.number;
import static io.dkron.core.job.ScalarTypes.positiveDuration;
import static io.dkron.core.job.ScalarTypes.text;
import static io.dkron.core.job.ScalarTypes.time;

import io.dkron.core.job.ScalarTypes.ChoiceType;
import io.dkron.core.schedule.DayRules.OnExcluded;
import io.dkron.core.schedule.JobZone;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The table of the fields that users set in a job. Reading, checking, writing, sorting, the memory estimate, the OpenAPI
 * schema, the editor's metadata and the reference in {@code docs/6-reference/job-fields.md} follow from it.
 *
 * <p>The order of the rows is the order in JSON, so a new field is added at the end. {@link ComputedField} has the
 * fields that the server sets.
 */
public final class JobFields {
    private static final List<JobField<?>> TABLE = new ArrayList<>();
    private static final int MAX_CALENDARS = 10;
    static final int MAX_QUEUE_LIMIT = 100_000;

    public static final JobField<String> NAME = field("name", text(), FieldGroup.GENERAL, "Name")
            .help("Lowercase letters, digits, _ and -; at most 1,024 bytes. It cannot be changed later.")
            .example("backup")
            .written(ALWAYS)
            .add();

    public static final JobField<String> DISPLAY_NAME = field("displayname", text(), FieldGroup.GENERAL, "Display name")
            .help("Shown in place of the name.")
            .example("Nightly backup")
            .written(IN_V4)
            .add();

    public static final JobField<String> TIMEZONE = field(
                    "timezone", text("timezone"), FieldGroup.SCHEDULE, "Time zone")
            .help("The IANA time zone of the schedule. Empty: the server's zone.")
            .example("Europe/Berlin")
            .check((zone, problems) -> problems.addAll(JobZone.parse(zone).problems()))
            .written(ALWAYS)
            .add();

    public static final JobField<String> SCHEDULE = field("schedule", text("schedule"), FieldGroup.SCHEDULE, "Schedule")
            .help("Second, minute, hour, day of month, month and day of week; or @every 10m, @daily, @at with a"
                    + " time, @manually. Required unless the job has a parent.")
            .example("0 30 2 * * *")
            .written(ALWAYS)
            .add();

    public static final JobField<String> OWNER = field("owner", text(), FieldGroup.GENERAL, "Owner")
            .help("A person or a team.")
            .example("Platform team")
            .written(ALWAYS)
            .add();

    public static final JobField<String> OWNER_EMAIL = field(
                    "owner_email", text("emails"), FieldGroup.NOTIFICATIONS, "Mail to")
            .help("One address, or several separated by commas.")
            .example("platform@example.com")
            .written(ALWAYS)
            .add();

    public static final JobField<Boolean> DISABLED = field("disabled", flag(), FieldGroup.GENERAL, "Disabled")
            .help("The job does not run, not even after its parent or manually, until it is enabled.")
            .example("true")
            .written(ALWAYS)
            .add();

    public static final JobField<SortedMap<String, String>> TAGS = field(
                    "tags", textMap("tags"), FieldGroup.TARGETS, "Tags")
            .help("The job runs on the nodes that have all these tags. A count, as in web:2, limits how many run it."
                    + " Every node has dkron_node=true.")
            .example("{\"role\":\"db:1\"}")
            .check(JobRules::checkTags)
            .written(ALWAYS)
            .add();

    public static final JobField<SortedMap<String, String>> METADATA = field(
                    "metadata", textMap(""), FieldGroup.GENERAL, "Metadata")
            .help("Your own keys and values. Lists filter by them, and grants, secrets and notification routes can"
                    + " refer to them.")
            .example("{\"team\":\"platform\"}")
            .written(IN_V4)
            .add();

    public static final JobField<Integer> RETRIES = field(
                    "retries", integer(0, Integer.MAX_VALUE), FieldGroup.RETRIES, "Retries")
            .help("Further attempts after a failure.")
            .example("2")
            .written(ALWAYS)
            .add();

    public static final JobField<Optional<JobName>> PARENT_JOB = field(
                    "parent_job", jobName(), FieldGroup.DEPENDENCIES, "Runs after")
            .help("The job starts after each success of this parent, and needs no schedule.")
            .example("export")
            .written(ALWAYS)
            .add();

    public static final JobField<Map<String, SortedMap<String, String>>> PROCESSORS = field(
                    "processors", processors(), FieldGroup.OUTPUT, "Processors")
            .help("They handle the output in this order before it is stored.")
            .example("{\"files\":{\"log_dir\":\"/var/log/backup\"}}")
            .written(ALWAYS)
            .add();

    public static final JobField<Concurrency> CONCURRENCY = field(
                    "concurrency", concurrency(), FieldGroup.CONCURRENCY, "If still running")
            .help("Whether a scheduled run starts while an earlier run has not ended.")
            .example("forbid")
            .written(ALWAYS)
            .add();

    public static final JobField<String> EXECUTOR = field("executor", text("executor"), FieldGroup.EXECUTOR, "Executor")
            .help(
                    "How the job runs: shell, http, grpc, docker, kubernetes, a message broker or a plug-in's executor. Without one, every"
                            + " run fails.")
            .example("shell")
            .written(ALWAYS)
            .add();

    public static final JobField<SortedMap<String, String>> EXECUTOR_CONFIG = field(
                    "executor_config", executorConfig(), FieldGroup.EXECUTOR, "Settings")
            .help("The settings of the executor, such as the command.")
            .example("{\"command\":\"/opt/backup.sh\"}")
            .written(ALWAYS)
            .add();

    public static final JobField<Boolean> EPHEMERAL = field("ephemeral", flag(), FieldGroup.SCHEDULE, "Ephemeral")
            .help("The job is deleted after its first success, unless jobs depend on it.")
            .example("true")
            .advanced()
            .written(IN_V4)
            .add();

    public static final JobField<Optional<Instant>> STARTS_AT = field(
                    "starts_at", time(), FieldGroup.SCHEDULE, "Not before")
            .help("No run is scheduled before this time.")
            .example("2040-06-01T00:00:00Z")
            .advanced()
            .written(IN_V4)
            .add();

    public static final JobField<Optional<Instant>> EXPIRES_AT = field(
                    "expires_at", time(), FieldGroup.SCHEDULE, "Not after")
            .help("No run is scheduled after this time.")
            .example("2040-09-01T00:00:00Z")
            .advanced()
            .written(IN_V4)
            .add();

    public static final JobField<String> TIMEOUT = field("timeout", positiveDuration(), FieldGroup.RETRIES, "Timeout")
            .help("The longest time that one attempt may take. Empty: no limit.")
            .example("2h")
            .written(IN_V4)
            .add();

    public static final JobField<Misfire> MISFIRE = field(
                    "misfire",
                    choice(Misfire.values(), Misfire::text, "Run none", "Run the newest", "Run all"),
                    FieldGroup.CONCURRENCY,
                    "Missed runs")
            .help("Which missed runs still start, if they are within the grace period.")
            .example("all")
            .defaultValue(MisfirePolicy.DEFAULT.mode())
            .written(IN_V4)
            .add();

    public static final JobField<Integer> MISFIRE_LIMIT = field(
                    "misfire_limit", integer(0, Integer.MAX_VALUE), FieldGroup.CONCURRENCY, "Limit of missed runs")
            .help("The maximum number of missed runs that start if all are to run.")
            .example("10")
            .defaultValue(MisfirePolicy.DEFAULT.limit())
            .advanced()
            .written(IN_V4)
            .add();

    public static final JobField<String> MISFIRE_GRACE = field(
                    "misfire_grace",
                    ScalarTypes.durationOr(MisfirePolicy.UNLIMITED),
                    FieldGroup.CONCURRENCY,
                    "Grace period")
            .help(
                    "How late a missed run may still start. With unlimited, until the next one is due. Empty: the server's"
                            + " setting misfire-grace.")
            .example("30m")
            .advanced()
            .written(IN_V4)
            .add();

    public static final JobField<String> RETRY_DELAY = field(
                    "retry_delay", duration(), FieldGroup.RETRIES, "First delay")
            .help(
                    "The delay before the first retry. Empty: 1s for a task or with a backoff factor; else it depends on how long the attempt took.")
            .example("1m")
            .advanced()
            .written(IN_V4)
            .add();

    public static final JobField<String> RETRY_MAX_DELAY = field(
                    "retry_max_delay", duration(), FieldGroup.RETRIES, "Maximum delay")
            .help("The delays grow up to this, before the jitter. A job that sets a backoff factor has no limit by"
                    + " default. Empty: no limit.")
            .example("10m")
            .defaultValue(RetryPolicy.NONE.maxDelay())
            .advanced()
            .written(IN_V4)
            .add();

    public static final JobField<Double> RETRY_BACKOFF = field(
                    "retry_backoff", number(1, 1_000_000), FieldGroup.RETRIES, "Backoff factor")
            .help("Each delay is this many times the one before.")
            .example("1.5")
            .defaultValue(RetryPolicy.NONE.backoff())
            .advanced()
            .written(IN_V4)
            .add();

    public static final JobField<Double> RETRY_JITTER = field(
                    "retry_jitter", number(0, 1), FieldGroup.RETRIES, "Jitter")
            .help("The share of a delay that is added or subtracted at random.")
            .example("0.5")
            .defaultValue(RetryPolicy.NONE.jitter())
            .advanced()
            .written(IN_V4)
            .add();

    public static final JobField<NotifyOn> NOTIFY_ON = field(
                    "notify_on",
                    choice(
                            NotifyOn.values(),
                            NotifyOn::text,
                            "Every result",
                            "Every failure",
                            "A change between success and failure"),
                    FieldGroup.NOTIFICATIONS,
                    "Notify of")
            .help("Which results are sent by mail and webhook.")
            .example("failure")
            .written(IN_V4)
            .add();

    public static final JobField<Optional<KeepLogs>> KEEP_LOGS = field(
                    "keep_logs", new KeepLogsType(), FieldGroup.OUTPUT, "Keep full outputs")
            .help("The nodes that ran the job keep its full outputs, within these limits.")
            .example("{\"size\":\"200MB\",\"age\":\"168h\"}")
            .written(IN_V4)
            .add();

    public static final JobField<String> LOST_AFTER = field(
                    "lost_after", duration(), FieldGroup.CONCURRENCY, "Give up lost runs after")
            .help("How long a run on an unreachable node blocks the next one, if runs may not overlap. Empty: as"
                    + " long as the node may come back.")
            .example("1h")
            .advanced()
            .add();

    public static final JobField<List<String>> EXCLUDE = field(
                    "exclude", nameList("calendar", MAX_CALENDARS), FieldGroup.CALENDARS, "Exclude days of")
            .help("No run is scheduled on the days of these calendars.")
            .example("[\"holidays\"]")
            .add();

    public static final JobField<List<String>> ONLY = field(
                    "only", nameList("calendar", MAX_CALENDARS), FieldGroup.CALENDARS, "Only on days of")
            .help("Runs are scheduled only on days that one of these calendars lists.")
            .example("[\"trading-days\"]")
            .add();

    public static final JobField<OnExcluded> ON_EXCLUDED = field(
                    "on_excluded", onExcluded(), FieldGroup.CALENDARS, "On excluded days")
            .help("Whether a run on an excluded day is skipped or moved. A moved run keeps its time of day.")
            .example("after")
            .add();

    public static final JobField<Integer> EVERY_WEEKS = field(
                    "every_weeks", integer(1, 104), FieldGroup.CALENDARS, "Every N weeks")
            .help("The schedule applies only in every Nth week, counted from the week of starts_at.")
            .example("2")
            .add();

    public static final JobField<Expectations> EXPECT = field(
                    "expect", new ExpectationsType(), FieldGroup.ALERTS, "Expectations")
            .help("An alert opens if a run does not meet one of these.")
            .example("{\"longest\":\"1h\",\"start_within\":\"5m\"}")
            .add();

    public static final JobField<String> DESCRIPTION = field(
                    "description", multilineText(4_000), FieldGroup.GENERAL, "Description")
            .help("What the job does, and what to do if it fails. Plain text; line breaks are kept.")
            .example("Copies the database to the archive.")
            .add();

    public static final JobField<List<JobLink>> LINKS = field("links", new LinksType(), FieldGroup.GENERAL, "Links")
            .help("Web pages about the job, such as its runbook or a dashboard.")
            .example("[{\"title\":\"Runbook\",\"url\":\"https://wiki.example/backup\"}]")
            .add();

    public static final JobField<Place> PLACE = field(
                    "place",
                    choice(Place.values(), Place::text, "At random", "The least busy", "The same as last time"),
                    FieldGroup.TARGETS,
                    "Choice of nodes")
            .help("Which nodes run the job if more match than the count in its tags.")
            .example("least_busy")
            .add();

    public static final JobField<Integer> WEIGHT = field("weight", integer(1, 1_000_000), FieldGroup.TARGETS, "Weight")
            .help("How many of a node's slots one execution takes.")
            .example("2")
            .advanced()
            .add();

    public static final JobField<RetryNode> RETRY_NODE = field(
                    "retry_node",
                    choice(RetryNode.values(), RetryNode::text, "The same node", "Another node, if possible"),
                    FieldGroup.RETRIES,
                    "Node of a retry")
            .help("Where a failed attempt is repeated. Another node needs a count in the tags.")
            .example("other")
            .advanced()
            .add();

    public static final JobField<List<String>> RETRY_ON = field(
                    "retry_on", nameList("cause", 32), FieldGroup.RETRIES, "Retry only on")
            .help("The causes of failure that are retried, such as exit:75 or timeout. Empty: all.")
            .example("[\"exit:75\",\"timeout\"]")
            .check(RetryCauses::check)
            .advanced()
            .add();

    public static final JobField<Optional<Wave>> WAVE = field("wave", new WaveType(), FieldGroup.TARGETS, "Waves")
            .help("The job runs on its nodes a few at a time, and stops if too many fail.")
            .example("{\"size\":\"10%\",\"pause\":\"30s\",\"max_failures\":0}")
            .add();

    public static final JobField<List<JobParameter>> PARAMS = field(
                    "params", new ParametersType(), FieldGroup.PARAMETERS, "Parameters")
            .help("Values that a run can be given, by name. A process gets limit as DKRON_PARAM_LIMIT.")
            .example("{\"limit\":{\"type\":\"integer\",\"default\":100,\"max\":1000}}")
            .add();

    public static final JobField<Overlap> OVERLAP = field(
                    "overlap",
                    choice(
                            Overlap.values(),
                            Overlap::text,
                            "As concurrency says",
                            "Skip the run",
                            "Let the newest wait",
                            "Let all wait, in order",
                            "End the running one"),
                    FieldGroup.CONCURRENCY,
                    "If still running")
            .help("What a run does while an earlier one has not ended. It sets concurrency to forbid.")
            .example("queue")
            .add();

    public static final JobField<SortedMap<String, Integer>> POOLS = field(
                    "pools", new PoolSlotsType(), FieldGroup.QUEUE, "Pools")
            .help(
                    "The slots that a run takes in each pool, until its last retry has ended. It waits until they are free.")
            .example("{\"db\":1}")
            .add();

    public static final JobField<Integer> PRIORITY = field("priority", integer(0, 100), FieldGroup.QUEUE, "Priority")
            .help("Waiting runs with a higher number start first. Each minute of waiting adds one.")
            .example("80")
            .defaultValue(50)
            .add();

    public static final JobField<Integer> QUEUE_LIMIT = field(
                    "queue_limit", integer(0, MAX_QUEUE_LIMIT), FieldGroup.QUEUE, "Limit of waiting runs")
            .help("How many runs of the job may wait. Further ones are missed.")
            .example("10")
            .defaultValue(100)
            .add();

    public static final JobField<String> QUEUE_TIMEOUT = field(
                    "queue_timeout", positiveDuration(), FieldGroup.QUEUE, "Longest wait")
            .help("A run that has waited this long is missed. Empty: no limit.")
            .example("30m")
            .add();

    public static final JobField<Integer> SUSPEND_AFTER = field(
                    "suspend_after", integer(0, 1_000), FieldGroup.RETRIES, "Suspend after")
            .help("The job is suspended, and an alert opens, after so many failed runs in a row. 0 means never.")
            .example("3")
            .add();

    public static final JobField<String> JITTER = field("jitter", duration(), FieldGroup.SCHEDULE, "Spread starts over")
            .help("Scheduled runs start later by a fixed part of this time, which follows from the job's name.")
            .example("5m")
            .check(Jitter::check)
            .advanced()
            .add();

    public static final JobField<List<Need>> NEEDS = field(
                    "needs", new NeedsType(), FieldGroup.DEPENDENCIES, "Parents with conditions")
            .help(
                    "Jobs that this one runs after, each with the end that it needs: success, failure, always, or an exit code such as exit:3.")
            .example("[{\"job\":\"extract\"},{\"job\":\"rates\",\"on\":\"failure\"}]")
            .add();

    public static final JobField<Join> JOIN = field(
                    "join",
                    ScalarTypes.choice(Join.values(), Join::text, "All parents", "Any one parent"),
                    FieldGroup.DEPENDENCIES,
                    "Waits for")
            .help("Whether all parents must end as needed, or the first that does starts the job.")
            .example("any")
            .add();

    public static final JobField<Optional<JobHook>> HOOK = field(
                    "hook", new HookType(), FieldGroup.WEBHOOK, "Incoming webhook")
            .help("Lets another system start the job by POST /v1/hooks/NAME, without a login.")
            .example("{\"secret\":\"deploy-hook\",\"verify\":\"github\",\"params\":null,\"when\":null}")
            .add();

    public static final JobField<RetentionLimits> KEEP = field(
                    "keep", new RetentionLimitsType(), FieldGroup.OUTPUT, "Keep runs")
            .help("How many ended runs stay in the store, and for how long. Successes never evict a failure.")
            .example("{\"runs\":500,\"failures\":200,\"age\":\"2160h\"}")
            .add();

    public static final JobField<JoinPeriod> JOIN_PERIOD = field(
                    "join_period",
                    choice(
                            JoinPeriod.values(),
                            JoinPeriod::text,
                            "No period",
                            "The same hour",
                            "The same day",
                            "The same week",
                            "The same month"),
                    FieldGroup.DEPENDENCIES,
                    "Joins runs for")
            .help("The job starts when each parent has ended for the same period, in its time zone or else in theirs.")
            .example("day")
            .add();

    public static final JobField<OverlapScope> OVERLAP_SCOPE = field(
                    "overlap_scope",
                    choice(OverlapScope.values(), OverlapScope::text, "This job's run", "Its whole chain run"),
                    FieldGroup.CONCURRENCY,
                    "Overlap applies to")
            .help("For the first job of a pipeline: whether it counts as running until its followers have ended too.")
            .example("chain")
            .add();

    public static final JobField<Optional<TaskPolicy>> TASKS = field(
                    "tasks", new TaskPolicyType(), FieldGroup.QUEUE, "Tasks")
            .help("The job takes tasks: single runs that a program schedules, each with a key and a payload.")
            .example("{\"parallel\":10,\"rate\":\"100/s\",\"limit\":1000000}")
            .add();

    public static final JobField<OnLost> ON_LOST = field(
                    "on_lost",
                    choice(OnLost.values(), OnLost::text, "Wait: at most once", "Run again: at least once"),
                    FieldGroup.RETRIES,
                    "If its machine is lost")
            .help("Whether an attempt runs again if its node or worker is gone. Two attempts can then overlap.")
            .example("retry")
            .advanced()
            .add();

    public static final JobField<ValueCondition> WHEN = field(
                    "when", new ValueConditionType(), FieldGroup.DEPENDENCIES, "Only with parameters")
            .help(
                    "For each of the job's parameters, the values with which it follows its parents. With others it is not needed.")
            .example("{\"limit\":[\"100\",\"1000\"]}")
            .advanced()
            .add();

    public static final JobField<Boolean> ALLOW_FAILURE = field(
                    "allow_failure", flag(), FieldGroup.DEPENDENCIES, "Allow failure")
            .help("A failure is tolerated: the followers go on, the chain run can succeed, and a repair leaves it.")
            .example("true")
            .advanced()
            .add();

    public static final JobField<String> CHAIN_TIMEOUT = field(
                    "chain_timeout", positiveDuration(), FieldGroup.DEPENDENCIES, "Chain timeout")
            .help("The job must have ended this long after its chain run, or the resume, began. Empty: no limit.")
            .example("4h")
            .advanced()
            .add();

    public static final JobField<Boolean> JOIN_NEWEST = field(
                    "join_newest", flag(), FieldGroup.DEPENDENCIES, "Join the newest runs")
            .help(
                    "Where independent parents share no period and no round, the job takes the newest run of each, however old it is.")
            .example("true")
            .advanced()
            .add();

    public static final JobField<Optional<JobName>> ROUND_STARTS_WITH = field(
                    "round_starts_with", jobName(), FieldGroup.DEPENDENCIES, "A round starts with")
            .help("For a join by round: the scheduled job whose run comes first. Empty: the one after the longest gap.")
            .example("extract")
            .advanced()
            .add();

    public static final JobField<Optional<ForEach>> FOR_EACH = field(
                    "for_each", new ForEachType(), FieldGroup.DEPENDENCIES, "For each item")
            .help(
                    "The job runs once for each item of a list in a parent's result. Its field tasks says how many run at once.")
            .example("{\"job\":\"extract\",\"key\":\"files\"}")
            .advanced()
            .add();

    public static final JobField<Boolean> WORKSPACE = field("workspace", flag(), FieldGroup.DEPENDENCIES, "Workspace")
            .help(
                    "For a step of a pipeline: it shares a folder with the other steps of its chain run, in DKRON_WORKSPACE.")
            .example("true")
            .advanced()
            .add();

    public static final JobField<Boolean> ON_FAILURE = field(
                    "on_failure", flag(), FieldGroup.DEPENDENCIES, "After any failure")
            .help("For a step of a pipeline: once all its parents have ended, it runs if any step above it has failed.")
            .example("true")
            .advanced()
            .add();

    public static final JobField<Boolean> AFTER_PREVIOUS = field(
                    "after_previous", flag(), FieldGroup.CONCURRENCY, "After the previous day")
            .help("For a pipeline: a scheduled run waits until the day before it is done.")
            .example("true")
            .advanced()
            .add();

    // New fields go above this line.
    private static final List<JobField<?>> ALL = List.copyOf(TABLE);
    private static final List<String> NAMES =
            ALL.stream().map(JobField::jsonName).toList();

    private JobFields() {}

    /** All fields, in their order in JSON. */
    public static List<JobField<?>> all() {
        return ALL;
    }

    /** The names of {@link #all}. */
    public static List<String> names() {
        return NAMES;
    }

    /** The field with exactly this name in JSON. */
    public static Optional<JobField<?>> named(String name) {
        int index = NAMES.indexOf(name);
        return index < 0 ? Optional.empty() : Optional.of(ALL.get(index));
    }

    /** Sets all fields that {@code in} contains, except for the name. */
    static void read(FieldType.Input in, JobDefinition.Builder job) {
        for (JobField<?> field : ALL) {
            if (field != NAME) {
                field.read(in, job);
            }
        }
    }

    private static <T> JobField.Builder<T> field(String name, FieldType<T> type, FieldGroup group, String label) {
        return new JobField.Builder<>(TABLE, name, type, group, label);
    }

    /** Has the error message of Dkron 4. */
    private static FieldType<Concurrency> concurrency() {
        return new ChoiceType<>(
                Concurrency.values(), Concurrency::text, "Start anyway", "Skip the run", "Start anyway") {
            @Override
            void unknown(Input in, String name, String word) {
                in.invalid().add(in.prefix() + name, "invalid concurrency policy value, use \"allow\" or \"forbid\"");
            }
        };
    }

    /** Unlike other choices, it may be blank, and an unknown word makes the request malformed. */
    private static FieldType<OnExcluded> onExcluded() {
        return new ChoiceType<>(
                OnExcluded.values(),
                OnExcluded::text,
                "Skip the run",
                "Run on the previous working day",
                "Run on the next working day") {
            @Override
            void unknown(Input in, String name, String word) {
                if (!word.isBlank()) {
                    in.fields().wrong(name, expected());
                }
            }
        };
    }
}
