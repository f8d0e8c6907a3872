package io.dkron.core.execution;

import io.dkron.core.job.JobParameter;
import io.dkron.core.job.UpstreamPrefix;
import io.dkron.core.text.Digests;
import io.dkron.core.time.Rfc3339;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What an executor tells a run about itself.
 *
 * @param run the variables that every run has, such as {@value #SCHEDULED_AT}, by name
 * @param params a value for each parameter of the job, by the parameter's name
 * @param upstream results of the run's parents, by job name and key
 * @param payload JSON; empty unless the run is an attempt of a task that has one
 */
public record RunVariables(
        SortedMap<String, String> run,
        SortedMap<String, String> params,
        SortedMap<String, SortedMap<String, String>> upstream,
        String payload) {
    public static final RunVariables NONE = new RunVariables(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), "");

    public static final String SCHEDULED_AT = "DKRON_SCHEDULED_AT";
    public static final String SCHEDULED_DATE = "DKRON_SCHEDULED_DATE";
    public static final String RUN_ID = "DKRON_RUN_ID";
    public static final String ATTEMPT = "DKRON_ATTEMPT";
    public static final String TRIGGER = "DKRON_TRIGGER";

    /** Only the runs of a chain run have it. */
    public static final String CHAIN_RUN = "DKRON_CHAIN_RUN";

    /** Absent if the schedule has no earlier instant. */
    public static final String PREVIOUS_SCHEDULED_AT = "DKRON_PREVIOUS_SCHEDULED_AT";

    /** Names the file for the run's result. The executor sets it, since it knows how the process sees that file. */
    public static final String RESULT = "DKRON_RESULT";

    /** Names the file in which a run can refuse its retry or choose its time. The executor sets it too. */
    public static final String RETRY = "DKRON_RETRY";

    /** Only the runs of tasks have it. */
    public static final String TASK_KEY = "DKRON_TASK_KEY";

    /** The same for all attempts of a task, and different for a later task with its key. Hexadecimal digits. */
    public static final String TASK_ID = "DKRON_TASK_ID";

    /** Names the file with a task's payload. The executor sets it, as it does {@value #RESULT}. */
    public static final String PAYLOAD = "DKRON_PAYLOAD";

    /** Only the runs of items have it. See {@link ItemList#asText}. */
    public static final String ITEM = "DKRON_ITEM";

    /** The item's position in its list, from 0. */
    public static final String ITEM_INDEX = "DKRON_ITEM_INDEX";

    /** The jobs above a run that have failed, separated by spaces. Absent if none has. */
    public static final String FAILED_STEPS = "DKRON_FAILED_STEPS";

    /** Names the folder of the run's {@link Workspace}. The executor sets it, as it does {@value #RESULT}. */
    public static final String WORKSPACE = "DKRON_WORKSPACE";

    /** Tells the executor {@link Workspace#id}. */
    public static final String WORKSPACE_ID = "DKRON_WORKSPACE_ID";

    /** Tells the executor {@link Workspace#isNew}, as {@code true} or {@code false}. */
    public static final String WORKSPACE_NEW = "DKRON_WORKSPACE_NEW";

    private static final List<String> OPTIONAL_NAMES =
            List.of(TASK_KEY, TASK_ID, PAYLOAD, ITEM, ITEM_INDEX, FAILED_STEPS, WORKSPACE, WORKSPACE_ID, WORKSPACE_NEW);
    private static final List<String> NAMES = List.of(
            SCHEDULED_AT, SCHEDULED_DATE, RUN_ID, ATTEMPT, TRIGGER, RESULT, RETRY, CHAIN_RUN, PREVIOUS_SCHEDULED_AT);

    public RunVariables {
        run = SortedMaps.copyOf(run);
        params = SortedMaps.copyOf(params);
        SortedMap<String, SortedMap<String, String>> results = new TreeMap<>();
        upstream.forEach((job, result) -> results.put(job, SortedMaps.copyOf(result)));
        upstream = SortedMaps.copyOf(results);
    }

    /** @param zone of the job */
    public static RunVariables of(Execution execution, ZoneId zone, SortedMap<String, String> params) {
        Instant at = execution.worksFor();
        SortedMap<String, String> run = new TreeMap<>();
        run.put(SCHEDULED_AT, Rfc3339.format(at));
        run.put(SCHEDULED_DATE, execution.dateIn(zone).toString());
        run.put(RUN_ID, runId(execution));
        run.put(ATTEMPT, Integer.toString(execution.attempt()));
        run.put(TRIGGER, execution.trigger().text());
        RunInput input = execution.input();
        if (!input.chain().isEmpty()) {
            run.put(CHAIN_RUN, input.chain());
        }
        input.context().previous().ifPresent(previous -> run.put(PREVIOUS_SCHEDULED_AT, Rfc3339.format(previous)));
        input.context().parents().forEach((parent, state) -> run.put(parentVariable(parent), state));
        List<String> failed = input.context().failedSteps();
        if (!failed.isEmpty()) {
            run.put(FAILED_STEPS, String.join(" ", failed));
        }
        input.servedTask().ifPresent(task -> {
            run.put(TASK_ID, taskId(execution, input.task().orElse(task)));
            run.put(TASK_KEY, task.key());
        });
        input.task().ifPresent(task -> run.put(ATTEMPT, Integer.toString(task.attempt())));
        input.item().ifPresent(item -> {
            run.put(ITEM, ItemList.asText(item.payload()));
            run.put(ITEM_INDEX, Integer.toString(TaskInput.itemIndex(item.key()).orElseThrow()));
        });
        input.context().workspace().ifPresent(workspace -> {
            run.put(WORKSPACE_ID, workspace.id());
            run.put(WORKSPACE_NEW, Boolean.toString(workspace.isNew()));
        });
        return new RunVariables(
                run,
                params,
                input.upstream(),
                input.servedTask().map(TaskInput::payload).orElse(""));
    }

    /** A decimal number that all attempts share. Those of a task are in different groups. */
    public static String runId(Execution execution) {
        return Long.toString(execution
                .input()
                .task()
                .map(task -> HexFormat.fromHexDigitsToLong(taskId(execution, task), 0, 16) >>> 1)
                .orElse(execution.group()));
    }

    /** With the key, since a restore can set the sequence back. An item keeps its id when a later run of its step continues it. */
    private static String taskId(Execution execution, TaskInput task) {
        String identity = execution.key().jobUid() + "/"
                + (task.isItem()
                        ? execution.input().context().itemSource() + "#"
                                + TaskInput.itemIndex(task.key()).orElseThrow()
                        : task.sequence() + "/" + task.key());
        return Digests.hex(identity.getBytes(StandardCharsets.UTF_8), 16);
    }

    public boolean isTask() {
        return run.containsKey(TASK_KEY);
    }

    public RunVariables with(String name, String value) {
        SortedMap<String, String> more = new TreeMap<>(run);
        more.put(name, value);
        return new RunVariables(more, params, upstream, payload);
    }

    /** Without the parents' states if their names together are longer than this. */
    public RunVariables withParentsUpTo(int characters) {
        SortedMap<String, String> others = new TreeMap<>(run);
        SortedMap<String, String> parents =
                others.subMap(UpstreamPrefix.STATE, UpstreamPrefix.STATE + Character.MAX_VALUE);
        if (size(parents) > characters) {
            parents.clear();
            others.remove(FAILED_STEPS);
        }
        return new RunVariables(others, params, upstream, payload);
    }

    /** For a request or message, whose headers cannot hold any text: the item becomes its body. */
    public RunVariables withItemAsPayload(TaskInput item) {
        SortedMap<String, String> others = new TreeMap<>(run);
        others.remove(ITEM);
        return new RunVariables(others, params, upstream, item.payload());
    }

    public RunVariables withPayload(String json) {
        return new RunVariables(run, params, upstream, json);
    }

    /** The content of the file {@value #PAYLOAD}, which is always JSON; empty if the run is no task. */
    public Optional<byte[]> payloadFile() {
        return isTask()
                ? Optional.of((payload.isEmpty() ? "null" : payload).getBytes(StandardCharsets.UTF_8))
                : Optional.empty();
    }

    /** The number of characters in its payload, parameters and results, which can be many. */
    public int size() {
        return payload.length()
                + size(params)
                + upstream.values().stream().mapToInt(RunVariables::size).sum();
    }

    private static int size(Map<String, String> values) {
        int size = 0;
        for (Map.Entry<String, String> entry : values.entrySet()) {
            size += entry.getKey().length() + entry.getValue().length();
        }
        return size;
    }

    /** All variables of a process, except for those that name files. */
    public SortedMap<String, String> environment() {
        SortedMap<String, String> all = new TreeMap<>(run);
        params.forEach((name, value) -> all.put(JobParameter.variable(name), value));
        upstream.forEach(
                (job, result) -> result.forEach((key, value) -> all.put(upstreamPrefix(job) + upper(key), value)));
        return Collections.unmodifiableSortedMap(all);
    }

    /**
     * Why {@link #environment} cannot hold all results: those of different parents become the same variable, as the keys B_C of
     * job a and C of job a_b do. It names the first case, and no value.
     */
    public Optional<String> upstreamCollision() {
        Map<String, String> owners = new HashMap<>();
        List<String> collisions = new ArrayList<>();
        upstream.forEach((job, result) -> result.keySet().forEach(key -> {
            String variable = upstreamPrefix(job) + upper(key);
            String hidden = owners.put(variable, key + " of " + job);
            if (hidden != null) {
                collisions.add(hidden + " and " + key + " of " + job + " both become " + variable);
            }
        }));
        String more = collisions.size() > 1 ? " (and " + (collisions.size() - 1) + " more)" : "";
        return collisions.stream().findFirst().map(first -> first + more + ": rename one of the keys");
    }

    /** The variables in {@link #run} as headers of a request: {@code Dkron-Run-Id} for {@value #RUN_ID}. */
    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        run.forEach((variable, value) -> {
            char[] name = variable.toLowerCase(Locale.ROOT).replace('_', '-').toCharArray();
            for (int i = 0; i < name.length; i++) {
                name[i] = i == 0 || name[i - 1] == '-' ? Character.toUpperCase(name[i]) : name[i];
            }
            headers.put(new String(name), value);
        });
        return headers;
    }

    /** What the variables with a parent's result begin with: {@code DKRON_FROM_LOAD_RATES_} for {@code load-rates}. */
    public static String upstreamPrefix(String job) {
        return UpstreamPrefix.of(job);
    }

    /** The variable with a parent's state: {@code DKRON_PARENT_LOAD_RATES} for {@code load-rates}. */
    public static String parentVariable(String job) {
        return UpstreamPrefix.STATE + upper(job);
    }

    /** Whether runs get a variable of this name. Such a variable is no setting, and no run inherits it from its node. */
    public static boolean isVariable(String name) {
        return NAMES.contains(name)
                || OPTIONAL_NAMES.contains(name)
                || name.startsWith(JobParameter.VARIABLE_PREFIX)
                || name.startsWith(UpstreamPrefix.STATE)
                || name.startsWith(UpstreamPrefix.COMMON) && name.indexOf('_', UpstreamPrefix.COMMON.length()) > 0;
    }

    /** In upper case, with {@code _} for each character that the name of a shell's variable cannot have. */
    private static String upper(String name) {
        StringBuilder upper = new StringBuilder(name.length());
        name.codePoints()
                .forEach(c ->
                        upper.append(c < 128 && Character.isLetterOrDigit(c) ? (char) Character.toUpperCase(c) : '_'));
        return upper.toString();
    }

    @Override
    public String toString() {
        return "RunVariables[" + params.size() + " parameters]";
    }
}
