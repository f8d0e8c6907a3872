package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import java.util.Map;
import java.util.Set;

/** The body of a request to mark a step as done. Stateless. */
final class MarkBody {
    private static final int MAX_REASON = 500;

    private MarkBody() {}

    /** @throws ApiProblem if a field is wrong or unknown */
    static String reason(byte[] body) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(
                body.length == 0 ? Map.of() : Json.object(Json.readSent(body)), Set.of("reason"), "", problems);
        in.unknown().stream().findFirst().ifPresent(name -> problems.add(name, "is unknown; a mark has only reason"));
        String reason = in.text("reason", "").strip();
        problems.unless(
                !reason.isEmpty()
                        && reason.length() <= MAX_REASON
                        && reason.chars().noneMatch(Character::isISOControl),
                "reason",
                "must be one line of 1 to " + MAX_REASON + " characters");
        if (!problems.isEmpty()) {
            throw ApiProblem.fields(ProblemType.VALIDATION, problems.list());
        }
        return reason;
    }
}
