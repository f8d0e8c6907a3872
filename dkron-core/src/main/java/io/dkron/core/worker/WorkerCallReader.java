package io.dkron.core.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.Workspace;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.InputLimits;
import io.dkron.core.time.Rfc3339;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads the body of a request, and bounds all that it contains. What a method produced is cut or dropped, never refused:
 * the worker would repeat the report forever. For one use.
 */
final class WorkerCallReader {
    private static final int MAX_BATCH = 500;
    private static final int MAX_SLOTS = 10_000;
    private static final int MAX_RUNNING = 50_000; // ended runs wait for their report without a slot
    private static final long MAX_WAIT_MILLIS = 20_000;
    private static final int MAX_OUTPUT = 256 << 10;
    private static final int MAX_LABEL = 128;
    private static final int MAX_MESSAGE = 200;
    private static final int MAX_ERROR = 1_000;
    private static final int MAX_RUN_ID = 1_100;
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9._-]*");
    private static final Set<String> FIELDS = Set.of(
            "version",
            "host",
            "tasks",
            "pipelines",
            "workspace_volume",
            "jobs",
            "slots",
            "wait_ms",
            "running",
            "cancelling",
            "token",
            "runs",
            "reports",
            "refill",
            "run",
            "from",
            "limit");
    private static final Set<String> UPDATE_FIELDS = Set.of(
            "id",
            "state",
            "output",
            "output_offset",
            "progress",
            "message",
            "error",
            "reason",
            "duration_ms",
            "result",
            "result_dropped",
            "late",
            "retry",
            "retry_at",
            "begun",
            "workspace_gone",
            "logs_captured");
    private static final Map<String, ExecutionState> STATES = Map.of(
            "running", ExecutionState.RUNNING,
            "success", ExecutionState.SUCCESS,
            "failed", ExecutionState.FAILED,
            "cancelled", ExecutionState.CANCELLED);
    private static final Map<String, Reason> REASONS =
            Map.of("timeout", Reason.TIMEOUT, "node-stopped", Reason.NODE_STOPPED);

    private final JsonFields in;
    private final Problems problems;

    WorkerCallReader(Map<String, Object> body, Problems problems) {
        this.in = new JsonFields(body, FIELDS, "", problems);
        this.problems = problems;
    }

    WorkerCall read(WorkerRequest.Kind kind, String app) {
        return switch (kind) {
            case REGISTER -> register(app);
            case POLL -> poll();
            case CLAIM -> claim();
            case REPORT -> report();
            case LEAVE -> new WorkerCall.Leave();
            case DESCRIBE -> new WorkerCall.Describe();
            case READ_OUTPUT ->
                new WorkerCall.ReadOutput(in.text("run", ""), in.integer("from", -1, Long.MAX_VALUE, 0), (int)
                        in.integer("limit", 0, Integer.MAX_VALUE, 0));
        };
    }

    static void checkId(String id, int shortest, int longest, String field, Problems problems) {
        problems.unless(
                id.length() >= shortest
                        && id.length() <= longest
                        && ID.matcher(id).matches(),
                field,
                "must have " + shortest + " to " + longest + " of A-Z, a-z, 0-9, ., _ and -");
    }

    private WorkerCall register(String app) {
        // A worker that forgot the field would otherwise retire all jobs.
        problems.unless(in.has("jobs"), "jobs", "is required; send [] for an application without jobs");
        Deployment deployment = new DeploymentReader(app, problems).read(label("version"), list("jobs", MAX_BATCH));
        String volume = in.text("workspace_volume", "");
        problems.unless(
                volume.isEmpty() || Workspace.isValidVolume(volume),
                "workspace_volume",
                "must have 1 to 63 of a-z, 0-9, . and -, and start with a letter or digit");
        return new WorkerCall.Register(
                deployment, label("host"), in.bool("tasks", false), in.bool("pipelines", false), volume);
    }

    private String label(String name) {
        String text = in.text(name, "");
        problems.unless(
                text.length() <= MAX_LABEL && text.chars().noneMatch(Character::isISOControl),
                name,
                "must be one line of at most " + MAX_LABEL + " characters");
        return text;
    }

    private WorkerCall poll() {
        problems.unless(in.has("slots"), "slots", "is required");
        long wait = Math.min(MAX_WAIT_MILLIS, in.integer("wait_ms", 0, Long.MAX_VALUE, MAX_WAIT_MILLIS));
        return new WorkerCall.Poll(
                (int) in.integer("slots", 0, MAX_SLOTS, 0),
                Duration.ofMillis(wait),
                Set.copyOf(ids("running", MAX_RUNNING)),
                Set.copyOf(ids("cancelling", MAX_RUNNING)));
    }

    private WorkerCall claim() {
        String token = in.text("token", "");
        checkId(token, 8, 64, "token", problems);
        return new WorkerCall.Claim(
                token, ids("runs", MAX_BATCH).stream().distinct().toList());
    }

    private List<Object> list(String name, int most) {
        List<Object> all = in.list(name);
        problems.unless(all.size() <= most, name, "must have at most " + most + " entries, not " + all.size());
        return all.size() <= most ? all : List.of();
    }

    private List<String> ids(String name, int most) {
        List<String> ids = new ArrayList<>();
        for (Object each : list(name, most)) {
            if (!(each instanceof String id) || id.length() > MAX_RUN_ID) {
                problems.add(name, "must contain only ids of runs");
                return List.of();
            }
            ids.add(id);
        }
        return ids;
    }

    private WorkerCall report() {
        List<WorkerCall.RunUpdate> updates = new ArrayList<>();
        List<Object> sent = list("reports", MAX_BATCH);
        for (int i = 0; i < sent.size(); i++) {
            if (sent.get(i) instanceof Map) {
                String prefix = "reports[" + i + "].";
                updates.add(update(new JsonFields(Json.object(sent.get(i)), UPDATE_FIELDS, prefix, problems)));
            } else {
                problems.add("reports[" + i + "]", "must be an object, not " + Json.kind(sent.get(i)));
            }
        }
        return new WorkerCall.Report(List.copyOf(updates), in.has("refill") ? Optional.of(refill()) : Optional.empty());
    }

    private WorkerCall.Refill refill() {
        String token = in.text("token", "");
        if (!token.isEmpty()) {
            checkId(token, 8, 64, "token", problems);
        }
        return new WorkerCall.Refill(token, (int) in.integer("refill", 0, MAX_BATCH, 0));
    }

    private static WorkerCall.RunUpdate update(JsonFields report) {
        String id = report.text("id", "");
        if (id.isEmpty() || id.length() > MAX_RUN_ID) {
            report.wrong("id", "must be the id of a run");
        }
        ExecutionState state = STATES.get(report.text("state", "running"));
        if (state == null) {
            report.wrong("state", "must be running, success, failed or cancelled");
            state = ExecutionState.RUNNING;
        }
        long millis = report.integer("duration_ms", 0, InputLimits.MAX_REPORTED, -1);
        return new WorkerCall.RunUpdate(
                id,
                state,
                output(report),
                report.has("progress")
                        ? OptionalDouble.of(Math.max(0, Math.min(1, report.number("progress", 0))))
                        : OptionalDouble.empty(),
                report.has("message") ? Optional.of(line(report.text("message", ""), MAX_MESSAGE)) : Optional.empty(),
                error(state, line(report.text("error", ""), MAX_ERROR)),
                state == ExecutionState.FAILED ? Termination.of(reason(report)) : Termination.impliedBy(state),
                millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis)),
                result(report),
                details(report, state));
    }

    /** A wrong result fails its run and not the request, which the worker would repeat forever. */
    private static ResultValues result(JsonFields report) {
        String whyDropped = report.text("result_dropped", "");
        if (!whyDropped.isEmpty()) {
            return ResultValues.invalid("the worker could not send it: " + line(whyDropped, MAX_MESSAGE));
        }
        Optional<Object> noObject = report.raw("result").filter(sent -> !(sent instanceof Map));
        return noObject.isPresent()
                ? ResultValues.invalid("it must be an object, not " + Json.kind(noObject.get()))
                : ResultValues.of(report.texts("result", (key, value) -> asText(value)));
    }

    private static Reason reason(JsonFields failure) {
        return failure.bool("begun", true) && !failure.bool("workspace_gone", false)
                ? REASONS.getOrDefault(failure.text("reason", ""), Reason.ERROR)
                : Reason.NOT_STARTED;
    }

    private static RunDetails retryHints(JsonFields failure) {
        if (failure.bool("workspace_gone", false)) {
            return RunDetails.NONE.withWorkspaceGone();
        }
        return RunDetails.NONE
                .with(RunDetails.BEGUN, failure.bool("begun", true) ? "" : "false")
                .with(RunDetails.RETRY, failure.bool("retry", true) ? "" : RunDetails.NEVER)
                .with(
                        RunDetails.RETRY_AT,
                        Rfc3339.parse(failure.text("retry_at", ""))
                                .map(Rfc3339::format)
                                .orElse(""));
    }

    private static RunDetails details(JsonFields report, ExecutionState state) {
        return (state == ExecutionState.FAILED ? retryHints(report) : RunDetails.NONE)
                .with(RunDetails.LATE, report.bool("late", false) && state == ExecutionState.SUCCESS ? "true" : "")
                .with(RunDetails.LOGS_CAPTURED, report.bool("logs_captured", true) ? "" : "false");
    }

    /** Readers take the first line of an unsuccessful execution's output for its error, so there must be one. */
    private static String error(ExecutionState state, String sent) {
        if (state == ExecutionState.SUCCESS) {
            return "";
        }
        return sent.isBlank() ? (state == ExecutionState.CANCELLED ? "cancelled" : "the method failed") : sent;
    }

    private static Object asText(Object value) {
        return value instanceof String || value == Json.NULL ? value : new String(Json.write(value), UTF_8);
    }

    private static OutputTail output(JsonFields report) {
        byte[] bytes = report.text("output", "").getBytes(UTF_8);
        long end = report.integer("output_offset", 0, InputLimits.MAX_REPORTED, 0) + bytes.length;
        return new OutputTail(Arrays.copyOfRange(bytes, Math.max(0, bytes.length - MAX_OUTPUT), bytes.length), end);
    }

    private static String line(String text, int most) {
        return text.lines()
                .findFirst()
                .orElse("")
                .codePoints()
                .limit(most)
                .map(c -> Character.isISOControl(c) ? ' ' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
