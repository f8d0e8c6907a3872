package io.dkron.core.worker;

import io.dkron.core.job.WorkerTarget;
import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problems;
import java.util.Locale;
import java.util.Map;

/**
 * A request of the worker protocol. It keeps the body as it was sent, which is also its form between servers.
 *
 * @param app empty only if all applications are to be described
 * @param worker empty in the requests of servers
 */
public record WorkerRequest(Kind kind, String app, String worker, Map<String, Object> body, WorkerCall call) {

    /** The names travel between servers. */
    public enum Kind {
        REGISTER,
        POLL,
        CLAIM,
        REPORT,
        LEAVE,
        DESCRIBE,
        READ_OUTPUT;

        /** Whether workers send it, and not servers. */
        public boolean isOfWorker() {
            return this != DESCRIBE && this != READ_OUTPUT;
        }
    }

    /** @throws InvalidInputException with all that is wrong */
    public static WorkerRequest parse(Kind kind, String app, String worker, Map<String, Object> body) {
        Problems problems = new Problems();
        if (kind.isOfWorker()) {
            WorkerTarget.checkApp(app, "app", problems);
            WorkerCallReader.checkId(worker, 1, 128, "id", problems);
            problems.orThrow();
        }
        WorkerCall call = new WorkerCallReader(body, problems).read(kind, app);
        problems.orThrow();
        return new WorkerRequest(kind, app, worker, body, call);
    }

    /** Reads what {@link #toJson} wrote. */
    public static WorkerRequest fromJson(Map<String, Object> in) {
        return parse(
                Kind.valueOf(Json.text(in, "kind").toUpperCase(Locale.ROOT)),
                Json.text(in, "app"),
                Json.text(in, "worker"),
                Json.object(in.get("body")));
    }

    public Map<String, Object> toJson() {
        return Map.of("kind", kind.name().toLowerCase(Locale.ROOT), "app", app, "worker", worker, "body", body);
    }

    /** Without the body, which may hold a run's output. */
    @Override
    public String toString() {
        return "WorkerRequest[" + kind + " " + app + " " + worker + "]";
    }
}
