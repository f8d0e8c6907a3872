package io.dkron.core.engine;

import static io.dkron.core.engine.WorkerBench.json;

import io.dkron.core.access.Account;
import io.dkron.core.access.Grant;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.cluster.Progress;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunInputJson;
import io.dkron.core.history.Change;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.hook.HookPayloadReader;
import io.dkron.core.hook.HookRequest;
import io.dkron.core.job.Alert;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobField;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHook;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.maintenance.Cordon;
import io.dkron.core.maintenance.MaintenanceWindow;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problems;
import io.dkron.core.queue.Pool;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.secret.Secret;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskTotals;
import io.dkron.core.time.InputLimits;
import io.dkron.core.worker.WorkerRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Every command with extreme values in each field. Bodies pass the readers that the API uses. */
final class ExtremeCommands {
    /** Commands with few fields are repeated, so that they meet different jobs. */
    private static final int MIN_CASES = 12;

    private static final String PARAMS = """
            'params':{'n':{'type':'integer','default':1},'text':{'default':''},
                      'day':{'type':'date','default':'2026-01-01'}}""";
    private static final String VALUES = "'params':{'n':1,'text':'a','day':'2026-01-01'}";
    private static final String UNTIL = "'until':'2026-03-02T00:00:00Z'";

    /** @param send throws {@link InvalidInputException} if a reader refuses the body */
    record Case(String name, Object body, Consumer<ExtremeBench> send) {
        @Override
        public String toString() {
            return String.format("%s %.300s", name, body);
        }
    }

    private final List<Case> cases = new ArrayList<>();

    private ExtremeCommands() {}

    static List<Case> all() {
        ExtremeCommands commands = new ExtremeCommands();
        commands.jobs();
        commands.runs();
        commands.backfills();
        commands.tasks();
        commands.maintenance();
        commands.records();
        commands.workers();
        return commands.cases;
    }

    private void jobs() {
        for (JobField<?> field : JobFields.all()) {
            repeat(field.jsonName(), ExtremeJobs.values(field), (b, value) -> b.save(field.jsonName(), value));
        }
        // The calendar moves this run into the next year.
        add("moved run", "{'starts_at':'2026-01-01T00:00:00Z'}", (b, in) -> {
            b.put(StoredKinds.CALENDARS, "eve", WorkCalendar.of("eve", json("{'days':['12-31']}")));
            Map<String, Object> job = json("{'schedule':'0 0 12 31 12 *','exclude':['eve'],'on_excluded':'after'}");
            job.putAll(ExtremeValues.with(in, "name", b.newName()));
            b.bench.save(ExtremeJobs.read(job).with());
        });
        add(
                "delete",
                "{'revision':1,'cascade':true}",
                (b, in) -> b.send(
                        new Event.Delete(b.now(), b.request(), b.anyJob(), condition(b, in), flag(in, "cascade"))));
        add("check deletion", "{}", (b, in) -> b.send(new Event.CheckDeletion(b.now(), b.request(), b.anyJob())));
        add(
                "toggle",
                "{'revision':1}",
                (b, in) ->
                        b.send(new Event.Toggle(b.now(), b.request(), b.anyJob(), condition(b, in), Optional.empty())));
        for (String schedule :
                List.of("@every 2s", "@after 0001-01-01T00:00:00Z <P1D", "@after 9999-01-01T00:00:00Z <P1D")) {
            add("restore " + schedule, """
                    {'success_count':1,'error_count':1,'last_success':'2026-01-01T00:00:00Z',
                     'last_error':'9999-06-01T00:00:00Z','status':'failed'}""", (b, in) -> restore(b, ExtremeValues.with(in, "schedule", schedule)));
        }
    }

    private static void restore(ExtremeBench b, Map<String, Object> in) {
        String name = b.random.nextBoolean() ? b.newName() : b.anyJob().value();
        Map<String, Object> sent = ExtremeJobs.with(ExtremeValues.with(in, "name", name), b.random);
        JobJson.Parsed parsed = JobJson.parse(Json.write(sent), ExtremeJobs.READING.restoring());
        JobJson.Counters counters = parsed.counters().orElseThrow();
        JobState state = JobState.created("", Instant.EPOCH)
                .with()
                .successCount(counters.successCount())
                .errorCount(counters.errorCount())
                .lastSuccess(counters.lastSuccess())
                .lastError(counters.lastError())
                .status(counters.status())
                .build();
        b.send(new Event.Restore(b.now(), b.request(), List.of(new Job(parsed.definition(), state)), false));
        b.fail(new JobName(name));
        if (b.random.nextBoolean()) { // another kind of schedule inherits the restored times
            b.bench.save(parsed.definition().with().schedule("@every 1h"));
        }
    }

    private void runs() {
        add("run", "{'at':'2026-01-01T00:00:00Z','alone':false}", (b, in) -> run(b, b.anyJob(), in));
        add("run with parameters", "{" + VALUES + "}", (b, in) -> run(b, b.newJob("{" + PARAMS + "}"), in));
        add("delete executions", "{}", (b, in) -> b.send(new Event.DeleteExecutions(b.now(), b.request(), b.anyJob())));
        add("cancel", "{'number':1,'node':'node1'}", (b, in) -> {
            JobName job = b.anyJob();
            b.bench.run(job.value());
            b.send(new Event.CancelExecutions(
                    b.now(), b.request(), job, ExecutionId.parse(in.get("number") + "-" + in.get("node"))));
            b.send(new Event.CancelExecutions(b.now(), b.request(), job, Optional.empty()));
            b.send(new Event.SettleRuns(
                    b.now(), b.request(), job, ExecutionId.parse(in.get("number") + "-" + in.get("node")), true));
        });
        add("queue", "{'id':'a'}", (b, in) -> {
            JobName job = b.newJob("{'overlap':'queue'}");
            run(b, job, Map.of());
            b.send(new Event.StartQueued(b.now(), b.request(), job, Json.text(in, "id")));
            b.send(new Event.CancelQueued(b.now(), b.request(), job, Json.text(in, "id")));
            queue(b, job).ifPresent(id -> b.send(new Event.StartQueued(b.now(), b.request(), job, id)));
            queue(b, job).ifPresent(id -> b.send(new Event.CancelQueued(b.now(), b.request(), job, id)));
        });
        add("resume chain runs", "{}", (b, in) -> {
            JobName parent = b.newJob("{}");
            b.save("parent_job", parent.value());
            b.fail(parent);
            ChainRunRepository stored = new ChainRunRepository(b.bench.store, b.bench.layout.keys());
            stored.list("", 10)
                    .toList()
                    .forEach(run -> b.send(new Event.ResumeChainRun(b.now(), b.request(), stored.records(run))));
        });
        add(
                "hold joins",
                "{}",
                (b, in) -> b.send(new Event.HoldJoins(b.now(), b.request(), new UUID(1, 2), List.of(b.newJob("{}")))));
        add("mark and cancel steps", "{'id':'a'}", (b, in) -> {
            JobName parent = b.newJob("{}");
            b.save("parent_job", parent.value());
            b.fail(parent);
            ChainRunRepository stored = new ChainRunRepository(b.bench.store, b.bench.layout.keys());
            b.send(new Event.CancelChainRun(b.now(), b.request(), Json.text(in, "id")));
            for (ChainRun run : stored.list("", 10).toList()) {
                b.send(new Event.MarkChainStep(b.now(), b.request(), stored.records(run), parent, "done by hand"));
                b.send(new Event.CancelChainRun(b.now(), b.request(), run.id()));
            }
        });
        add("webhook", "{'id':'a'," + VALUES + "}", (b, in) -> {
            Job job = b.bench.job(b.newJob("{" + PARAMS + """
                    ,'hook':{'secret':'deploy-hook','verify':'token',
                             'params':{'n':'/params/n','text':'/params/text','day':'/params/day'}}}""").value());
            JobHook hook = job.definition().get(JobFields.HOOK).orElseThrow();
            if (HookPayloadReader.read(hook, new HookRequest(header -> Optional.empty(), Json.write(in)))
                    instanceof HookPayloadReader.Payload.Run payload) {
                HookDelivery delivery = new HookDelivery(
                        b.now(), Json.text(in, "id"), "::1", HookDelivery.Result.STARTED, "", OptionalLong.empty());
                b.send(new Event.DeliverHook(
                        b.now(),
                        b.request(),
                        job.name(),
                        job.state().uid(),
                        hook.secret(),
                        delivery,
                        payload.params()));
            }
        });
    }

    private static void run(ExtremeBench b, JobName job, Map<String, Object> in) {
        b.send(new Event.Run(
                b.now(), b.request(), job, true, read(in, RunInputJson::requested), b.random.nextBoolean()));
    }

    private static Optional<String> queue(ExtremeBench b, JobName job) {
        Request request = b.request();
        b.send(new Event.Run(b.now(), request, job, false, RunInput.NONE, true));
        return b.bench.answer(request) instanceof Outcome.RunQueued queued
                ? Optional.of(queued.id())
                : Optional.empty();
    }

    private void backfills() {
        add(
                "backfill",
                "{'from':'2026-02-27','to':'2026-02-28T12:00:00Z','parallel':2,'chain':true}",
                (b, in) -> backfill(b, b.anyJob(), in));
        add(
                "backfill of missed runs",
                "{'from':'2026-02-27T00:00:00Z','to':'2026-03-02','only':'missed'}",
                (b, in) -> backfill(b, b.anyJob(), in));
        // A long range is refused for its size, so only a short one reaches an extreme year.
        add(
                "backfill of a day",
                "{'from':'2026-02-27'," + VALUES + "}",
                (b, in) ->
                        backfill(b, b.newJob("{" + PARAMS + "}"), ExtremeValues.with(in, "to", Json.text(in, "from"))));
        add("stop backfill", "{'id':'a'}", (b, in) -> {
            JobName job = b.newJob("{}");
            b.send(new Event.StopBackfill(b.now(), b.request(), job, Json.text(in, "id")));
            if (backfill(b, job, json("{'from':'2026-01-01','to':'2026-01-09'}"))
                    instanceof Outcome.BackfillStored stored) {
                b.send(new Event.StopBackfill(
                        b.now(), b.request(), job, stored.backfill().id()));
            }
        });
    }

    private static Outcome backfill(ExtremeBench b, JobName job, Map<String, Object> in) {
        Request request = b.request();
        b.send(new Event.StartBackfill(
                b.now(), request, job, BackfillRequest.parse(in).orThrow(), false));
        return b.bench.answer(request);
    }

    private void tasks() {
        add(
                "task",
                "{'key':'a','at':'2026-03-01T10:00:01Z','partition':'a','payload':{'a':1}}",
                (b, in) -> addTask(b, b.newJob("{'tasks':{},'retries':1}"), in));
        add(
                "task with parameters",
                "{'in':'1s','payload':'a'," + VALUES + "}",
                (b, in) -> addTask(b, b.newJob("{'tasks':{}," + PARAMS + "}"), in));
        repeat("tasks of an extreme job", ExtremeJobs.values(JobFields.TASKS), (b, policy) -> {
            JobDefinition job =
                    ExtremeJobs.read(ExtremeJobs.with(Map.of("name", b.newName(), "tasks", policy), b.random));
            b.bench.save(job.with());
            addTask(b, job.name(), Map.of("partition", "a"));
        });
        add("cancel and retry a task", "{'key':'a'}", (b, in) -> {
            JobName job = b.newJob("{'tasks':{}}");
            addTask(b, job, in);
            b.fail(job);
            changeTasks(b, job, new TaskRequest.Retry(Json.text(in, "key")));
            changeTasks(b, job, new TaskRequest.RunNow(Json.text(in, "key")));
            changeTasks(b, job, new TaskRequest.Cancel(Json.text(in, "key")));
        });
        repeat("change shown failures", List.of("0", "8999999999999999999"), (b, nanos) -> {
            JobName job = b.newJob("{'tasks':{'parallel':1}}");
            addTask(b, job, Map.of("partition", "a"));
            b.fail(job);
            String name = TaskNames.of(b.bench.job(job.value()).state().uid()).totals();
            TaskTotals totals = StoredKinds.TASK_TOTALS
                    .find(b.bench.store, b.bench.layout.keys(), name)
                    .orElseThrow();
            ShownFailures shown = ShownFailures.parse(ShownFailures.originOf(totals) + "-" + nanos + "-1")
                    .orElseThrow();
            b.send(new Event.ChangeFailedTasks(b.now(), b.request(), job, true, shown));
        });
        repeat("change many tasks", List.of(BulkChange.values()), (b, change) -> {
            JobName job = b.newJob("{'tasks':{'parallel':1}}");
            addTask(b, job, Map.of("partition", "a"));
            b.fail(job);
            addTask(b, job, Map.of("in", "1h"));
            changeTasks(b, job, new TaskRequest.Bulk(change));
        });
    }

    /** Twice, so that it replaces itself if it has a key. */
    private static void addTask(ExtremeBench b, JobName job, Map<String, Object> in) {
        TaskSpec task = read(in, (fields, problems) -> TaskSpec.parse(in, "", problems));
        changeTasks(b, job, new TaskRequest.Add(List.of(task), false));
        changeTasks(b, job, new TaskRequest.Add(List.of(task), true));
    }

    private static void changeTasks(ExtremeBench b, JobName job, TaskRequest wanted) {
        b.send(new Event.ChangeTasks(b.now(), b.request(), job, wanted));
    }

    private void maintenance() {
        add("suspend", "{'jobs':'job1','reason':'a'," + UNTIL + "}", (b, in) -> {
            if (Suspension.isScope(Json.text(in, "jobs"))) {
                b.send(new Event.Suspend(
                        b.now(), b.request(), new Suspension(b.newName(), Json.text(in, "jobs"), window(b, in))));
            }
        });
        add("resume", "{'id':'a'}", (b, in) -> b.send(new Event.Resume(b.now(), b.request(), Json.text(in, "id"))));
        add(
                "cordon",
                "{'reason':'a'," + UNTIL + "}",
                (b, in) -> b.put(StoredKinds.CORDONS, "node2", new Cordon("node2", window(b, in))));
        add("acknowledge", "{'note':'a'," + UNTIL + "}", (b, in) -> {
            Alert.Acknowledgement seen =
                    read(in, (fields, problems) -> Alert.Acknowledgement.requested(fields, "anna", b.now(), problems));
            JobName job = b.newJob("{'suspend_after':1,'expect':{'longest':'1s'}}");
            b.bench.run(job.value());
            b.bench.passInSeconds(2);
            b.fail(job);
            for (Alert.Kind kind : Alert.Kind.values()) {
                b.send(new Event.AcknowledgeAlert(b.now(), b.request(), job, kind, seen));
            }
        });
        add("pause", "{}", (b, in) -> {
            b.send(new Event.Pause(b.now(), b.request(), true));
            b.send(new Event.Pause(b.now(), b.request(), false));
        });
        add("accept rollback", "{}", (b, in) -> {
            b.bench.step(new Event.RolledBack(b.now(), new Takeover.Result.RolledBack(Progress.NONE, Progress.NONE)));
            b.send(new Event.AcceptRollback(b.now(), b.request()));
        });
    }

    private void records() {
        add(
                "pool",
                "{'slots':1,'jobs':['*']}",
                (b, in) -> b.put(StoredKinds.POOLS, "db", Pool.parse("db", in).orThrow()));
        for (String calendar : List.of(
                "{'timezone':'Pacific/Kiritimati','days':['2026-03-02'],'work':['2026-03-03'],'weekdays':['SAT']}",
                "{'ranges':[{'from':'2026-03-02','to':'2026-03-03'}]}",
                "{'ranges':[{'from':'2026-03-02T00:00:00Z','to':'2026-03-03T00:00:00Z'}]}",
                "{'windows':[{'from':'22:00','to':'06:00','since':'2026-01-01','until':'2027-01-01','except':['2026-03-02']}]}")) {
            add("calendar", calendar, (b, in) -> {
                b.put(StoredKinds.CALENDARS, "holidays", WorkCalendar.of("holidays", in));
                b.save(b.random.nextBoolean() ? "exclude" : "only", List.of("holidays"));
            });
        }
        add(
                "secret",
                "{'sealed':'a','by':'anna'}",
                (b, in) -> b.put(
                        StoredKinds.SECRETS,
                        "db",
                        new Secret("db", Json.text(in, "sealed"), "k1", List.of(), b.now(), Json.text(in, "by"))));
        add("token", "{'expires_in':'1h','scope':'a'}", (b, in) -> {
            Optional<Instant> end = read(
                            in,
                            (fields, problems) ->
                                    InputLimits.lifetime("expires_in", fields.text("expires_in", ""), problems))
                    .map(b.now()::plus);
            List<Grant> grants = Stream.of("admin", "run:" + in.get("scope"))
                    .flatMap(text -> Grant.parse(text).stream())
                    .toList();
            Account token = new Account(
                    Account.Kind.TOKEN, b.newName(), grants, "hash", b.now(), "anna", end, Optional.empty());
            b.send(new Event.ChangeAccess(
                    b.now(), b.request(), List.of(new AccountChange.Put(token, Optional.empty()))));
        });
        add(
                "note",
                "{'name':'a','action':'removed'}",
                (b, in) -> b.send(new Event.Note(
                        b.now(),
                        b.request(),
                        new Change.Subject("member", Json.text(in, "name")),
                        Json.text(in, "action"))));
    }

    private void workers() {
        add("register", """
                {'version':'v','host':'h','tasks':true,
                 'jobs':[{'name':'mail','schedule':'@every 2s','timeout':'1m','lost_after':'1m','retries':1}]}""", (b, in) -> {
            work(b, WorkerRequest.Kind.REGISTER, in);
            claim(b);
            work(b, WorkerRequest.Kind.DESCRIBE, Map.of());
            work(b, WorkerRequest.Kind.LEAVE, Map.of());
        });
        add(
                "poll",
                "{'slots':1,'wait_ms':1,'running':['a'],'cancelling':['a']}",
                (b, in) -> withRun(b, run -> work(b, WorkerRequest.Kind.POLL, in)));
        add(
                "claim",
                "{'token':'token-001','runs':['a']}",
                (b, in) -> withRun(b, run -> work(b, WorkerRequest.Kind.CLAIM, in)));
        add(
                "read output",
                "{'from':-1,'limit':1}",
                (b, in) ->
                        withRun(b, run -> work(b, WorkerRequest.Kind.READ_OUTPUT, ExtremeValues.with(in, "run", run))));
        add(
                "report",
                "{'output':'a','output_offset':0,'progress':0,'message':'a','error':'a','duration_ms':1,'result':{'A':'b'}}",
                (b, in) -> withRun(b, run -> {
                    for (String state : List.of("running", b.random.nextBoolean() ? "success" : "failed")) {
                        Map<String, Object> report =
                                ExtremeValues.with(ExtremeValues.with(in, "id", run), "state", state);
                        work(b, WorkerRequest.Kind.REPORT, Map.of("reports", List.of(report)));
                    }
                }));
    }

    private static void withRun(ExtremeBench b, Consumer<String> use) {
        new WorkerBench(b.bench, "w1").register(b.newName(), "{'name':'mail'}");
        use.accept(claim(b).orElseThrow());
    }

    private static Optional<String> claim(ExtremeBench b) {
        WorkerBench worker = new WorkerBench(b.bench, "w1");
        b.bench.run(WorkerBench.APP + "-mail");
        Optional<String> run = worker.offers(worker.poll(100)).stream().findFirst();
        run.ifPresent(id -> worker.claim(b.newName(), id));
        return run;
    }

    private static void work(ExtremeBench b, WorkerRequest.Kind kind, Map<String, Object> in) {
        b.send(new Event.Work(b.now(), b.request(), WorkerRequest.parse(kind, WorkerBench.APP, "w1", in)));
    }

    private void add(String name, String example, BiConsumer<ExtremeBench, Map<String, Object>> send) {
        repeat(
                name,
                ExtremeValues.ofFields(json(example)),
                (b, body) -> send.accept(b, Json.object(Json.readSent(Json.write(body)))));
    }

    private <T> void repeat(String name, List<T> bodies, BiConsumer<ExtremeBench, T> send) {
        for (int i = 0; i < Math.max(MIN_CASES, bodies.size()); i++) {
            T body = bodies.get(i % bodies.size());
            cases.add(new Case(name, body, b -> send.accept(b, body)));
        }
    }

    private static MaintenanceWindow window(ExtremeBench b, Map<String, Object> in) {
        return read(in, (fields, problems) -> MaintenanceWindow.requested(fields, "anna", b.now(), problems));
    }

    private static Condition condition(ExtremeBench b, Map<String, Object> in) {
        return b.random.nextBoolean()
                ? Condition.NONE
                : Condition.revision(read(in, (fields, problems) -> fields.integer("revision", 0, Long.MAX_VALUE, 1)));
    }

    private static boolean flag(Map<String, Object> in, String name) {
        return Boolean.TRUE.equals(in.get(name));
    }

    private static <T> T read(Map<String, Object> in, BiFunction<JsonFields, Problems, T> reader) {
        Problems problems = new Problems();
        T value = reader.apply(new JsonFields(in, in.keySet(), "", problems), problems);
        problems.orThrow();
        return value;
    }
}
