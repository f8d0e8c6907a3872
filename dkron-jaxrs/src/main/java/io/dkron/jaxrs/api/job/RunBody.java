package io.dkron.jaxrs.api.job;

import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunInputJson;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobScript;
import io.dkron.core.job.JobWarning;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The body of a request to run a job. Clients have always been free to send any body, so other content is ignored.
 *
 * @param warnings what was ignored
 */
record RunBody(RunInput input, List<String> warnings) {
    private static final Set<String> FIELDS = Set.of("params", "at", "alone");

    RunBody {
        warnings = List.copyOf(warnings);
    }

    /**
     * The leader checks the values against the job's parameters. If the body has other errors, it is never asked, and this
     * server's copy of the job completes the list.
     *
     * @param job as this server knows it
     * @throws ApiProblem with all errors
     */
    static RunBody read(byte[] body, Optional<JobDefinition> job) {
        Problems problems = new Problems();
        Optional<Map<String, Object>> object = object(body, job);
        JsonFields in = new JsonFields(object.orElse(Map.of()), FIELDS, "", problems);
        RunInput input = RunInputJson.requested(in, problems);
        if (!problems.isEmpty()) {
            Map<String, Object> given = in.object("params").orElse(Map.of());
            job.ifPresent(known ->
                    problems.addAll(ParameterValues.resolve(known, given).problems()));
            throw invalid(problems.list().stream().distinct().toList());
        }
        List<String> unknown = in.unknown().stream()
                .map(name -> "unknown field " + name + JobWarning.hint(name, FIELDS))
                .toList();
        List<String> warnings = new ArrayList<>(
                object.isPresent() ? unknown : List.of("the body was ignored: it is not a JSON object"));
        if (job.filter(RunBody::readsResults).isPresent()) {
            warnings.add("a manual run gets no results of its parents; to keep them, resume a chain run from this job");
        }
        return new RunBody(input, warnings);
    }

    private static boolean readsResults(JobDefinition job) {
        return job.parents().stream()
                .map(parent -> RunVariables.upstreamPrefix(parent.value()))
                .anyMatch(JobScript.code(job.executorConfig())::contains);
    }

    static ApiProblem invalid(List<Problem> problems) {
        return ApiProblem.fields(ProblemType.VALIDATION, problems);
    }

    private static Optional<Map<String, Object>> object(byte[] body, Optional<JobDefinition> job) {
        if (body.length == 0) {
            return Optional.of(Map.of());
        }
        try {
            Object value = Json.readSent(body);
            return value instanceof Map ? Optional.of(Json.object(value)) : Optional.empty();
        } catch (MalformedInputException e) {
            // A mistyped object must not start a run with the defaults. No older client knows such a job.
            if (body[0] == '{'
                    && job.filter(known -> known.isSet(JobFields.PARAMS)).isPresent()) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
