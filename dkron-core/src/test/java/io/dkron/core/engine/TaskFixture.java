package io.dkron.core.engine;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problems;
import io.dkron.core.store.Entry;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A job {@code remind} that takes tasks, and a node that runs them. */
class TaskFixture {
    static final JobName JOB = new JobName("remind");

    final Bench bench;

    TaskFixture(Bench bench) {
        this.bench = bench;
        bench.members(bench.member("node1"));
        save("'tasks':{'parallel':2}");
    }

    static Map<String, Object> json(String text) {
        return Json.object(Json.read(text.replace('\'', '"')));
    }

    final Outcome save(String fields) {
        byte[] job = Json.write(
                json("{'name':'remind','schedule':'@manually','executor':'shell','executor_config':{'command':'true'},"
                        + fields + "}"));
        Request request = bench.request();
        bench.step(new Event.Save(
                bench.now, request, JobJson.read(job).definition(), List.of(), Condition.NONE, false, false));
        return bench.answer(request);
    }

    Outcome ask(Request request, TaskRequest wanted) {
        bench.step(new Event.ChangeTasks(bench.now, request, JOB, wanted));
        List<Outcome> answers = bench.answers(request);
        return answers.get(answers.size() - 1);
    }

    Outcome ask(TaskRequest wanted) {
        return ask(bench.request(), wanted);
    }

    static TaskRequest.Add adding(boolean replace, String... tasks) {
        return new TaskRequest.Add(
                Stream.of(tasks)
                        .map(task -> TaskSpec.parse(json("{" + task + "}"), "", new Problems()))
                        .toList(),
                replace);
    }

    Outcome add(String... tasks) {
        return ask(adding(false, tasks));
    }

    static Object created(Outcome outcome) {
        return Json.object(((List<?>) ((Outcome.Reply) outcome).body().get("tasks")).get(0))
                .get("created");
    }

    TaskNames names() {
        return TaskNames.of(bench.job("remind").state().uid());
    }

    Optional<Task> task(String key) {
        return StoredKinds.TASKS.find(bench.store, bench.layout.keys(), names().task(key));
    }

    TaskState state(String key) {
        return task(key).orElseThrow().state();
    }

    TaskTotals totals() {
        return StoredKinds.TASK_TOTALS
                .find(bench.store, bench.layout.keys(), names().totals())
                .orElseThrow();
    }

    /** The keys of the orders that the node has got and not finished. */
    List<String> running() {
        return bench.orders.stream().map(TaskFixture::keyOf).toList();
    }

    static String keyOf(RunOrder order) {
        return order.variables().run().get(RunVariables.TASK_KEY);
    }

    void finish(String key, ExecutionState state) {
        RunOrder order = bench.orders.stream()
                .filter(each -> keyOf(each).equals(key))
                .findFirst()
                .orElseThrow();
        bench.orders.remove(order);
        bench.finish(order, state);
    }

    List<String> taskKeysInStore() {
        return bench.store.list("dkron/_dkron/", "", 10_000).entries().stream()
                .map(Entry::key)
                .filter(key -> key.contains("task"))
                .toList();
    }

    /** Lets tasks succeed until none runs, and returns their keys in the order of their starts. */
    List<String> finishAll() {
        List<String> ran = new ArrayList<>();
        while (!bench.orders.isEmpty()) {
            ran.addAll(running());
            List<RunReport> reports = bench.orders.stream()
                    .map(order -> bench.report(order, ExecutionState.SUCCESS))
                    .toList();
            bench.orders.clear();
            bench.step(new Event.Reported(bench.now, "node1", reports));
        }
        return ran;
    }
}
