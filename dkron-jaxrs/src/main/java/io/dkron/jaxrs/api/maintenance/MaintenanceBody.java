package io.dkron.jaxrs.api.maintenance;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.maintenance.MaintenanceWindow;
import io.dkron.core.problem.Problems;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** The JSON body of a request that cordons a node or suspends jobs. */
final class MaintenanceBody {
    private final Call call;
    private final Problems problems = new Problems();
    private final JsonFields in;

    /** @param fields all that the body may have */
    MaintenanceBody(Call call, byte[] body, List<String> fields) {
        this.call = call;
        in = new JsonFields(body.length == 0 ? Map.of() : Json.object(Json.readSent(body)), fields, "", problems);
        in.unknown().forEach(field -> problems.add(field, "is unknown; the fields are " + String.join(", ", fields)));
    }

    JsonFields fields() {
        return in;
    }

    /**
     * Reads the reason and the end. Call it last.
     *
     * @throws ApiProblem if any field was wrong
     */
    MaintenanceWindow window() {
        String by = call.caller().name().isEmpty()
                ? call.origin().address()
                : call.caller().name();
        MaintenanceWindow window =
                MaintenanceWindow.requested(in, by, Instant.now().truncatedTo(ChronoUnit.MILLIS), problems);
        if (!problems.isEmpty()) {
            throw ApiProblem.fields(ProblemType.MALFORMED, problems.list());
        }
        return window;
    }
}
