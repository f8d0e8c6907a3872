package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.core.text.UnknownNames;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** The optional body of a request to resume a chain run. Stateless. */
final class ResumeBody {
    private static final List<String> FIELDS = List.of("from");

    private ResumeBody() {}

    /**
     * The job to start from. Nothing is ignored, since a plain resume would start other jobs.
     *
     * @throws ApiProblem if a field is wrong or unknown
     */
    static Optional<JobName> from(byte[] body) {
        Object sent = new String(body, StandardCharsets.UTF_8).isBlank() ? Json.NULL : Json.readSent(body);
        if (sent == Json.NULL) {
            return Optional.empty();
        }
        Problems problems = new Problems();
        JsonFields in = new JsonFields(Json.object(sent), FIELDS, "", problems);
        problems.addAll(UnknownNames.problems(in.unknown(), FIELDS, "a resume"));
        Optional<String> from = in.raw("from").map(value -> value instanceof String text ? text : "");
        problems.unless(from.filter(String::isEmpty).isEmpty(), "from", "must be the name of a job");
        if (!problems.isEmpty()) {
            throw ApiProblem.fields(ProblemType.VALIDATION, problems.list());
        }
        return from.map(JobName::new);
    }
}
