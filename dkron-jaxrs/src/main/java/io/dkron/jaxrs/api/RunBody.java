package io.dkron.jaxrs.api;

import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the body of a request to run a job. Clients have always been free to send any body, so other content is ignored. */
final class RunBody {
    private static final Set<String> FIELDS = Set.of("params", "at", "alone");
    private static final Instant LATEST = Instant.parse("2200-01-01T00:00:00Z");

    private RunBody() {}

    /**
     * The leader checks the values against the job's parameters. If the body has other errors, it is never asked, and this
     * server's copy of the job completes the list.
     *
     * @param job as this server knows it
     * @throws ApiProblem with all errors
     */
    static RunInput read(byte[] body, Optional<JobDefinition> job) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(object(body, job), FIELDS, "", problems);
        Optional<Instant> at = in.time("at");
        problems.unless(
                at.filter(time -> time.isBefore(Instant.EPOCH) || !time.isBefore(LATEST))
                        .isEmpty(),
                "at",
                "must be in the years 1970 to 2199");
        boolean alone = in.bool("alone", false);
        Map<String, Object> given = in.object("params").orElse(Map.of());
        SortedMap<String, String> values = new TreeMap<>();
        given.forEach((name, value) -> {
            if (value != Json.NULL) {
                ParameterValues.text(value, why -> problems.add("params." + name, why))
                        .ifPresent(text -> values.put(name, text));
            }
        });
        if (!problems.isEmpty()) {
            job.ifPresent(known ->
                    problems.addAll(ParameterValues.resolve(known, given).problems()));
            throw invalid(problems.list().stream().distinct().toList());
        }
        RunInput input = RunInput.NONE.withParams(values).withAlone(alone);
        return at.map(input::withAt).orElse(input);
    }

    static ApiProblem invalid(List<Problem> problems) {
        return ApiProblem.fields(ProblemType.VALIDATION, problems);
    }

    private static Map<String, Object> object(byte[] body, Optional<JobDefinition> job) {
        if (body.length == 0) {
            return Map.of();
        }
        try {
            Object value = Json.readSent(body);
            return value instanceof Map ? Json.object(value) : Map.of();
        } catch (MalformedInputException e) {
            // A mistyped object must not start a run with the defaults. No older client knows such a job.
            if (body[0] == '{'
                    && job.filter(known -> known.isSet(JobFields.PARAMS)).isPresent()) {
                throw e;
            }
            return Map.of();
        }
    }
}
