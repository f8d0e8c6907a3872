package io.dkron.jaxrs.api.job;

import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunInputJson;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.ComputedField;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobScript;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import io.dkron.core.text.UnknownNames;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The body of a request to run a job. The original Dkron ignores it, so its clients may send an empty value or the job itself.
 * Anything else that is not known is refused, since the run would start with other values than the caller meant.
 */
record RunBody(RunInput input, List<String> warnings) {
    private static final List<String> FIELDS = List.of("params", "at", "alone");
    private static final Set<Object> EMPTY_VALUES = Set.of(Json.NULL, "", List.of());
    private static final Set<String> JOB_FIELDS = Stream.concat(
                    JobFields.names().stream(),
                    Stream.of(ComputedField.values()).map(ComputedField::jsonName))
            .collect(Collectors.toUnmodifiableSet());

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
    static RunBody read(byte[] body, JobName name, Optional<JobDefinition> job) {
        Problems problems = new Problems();
        Map<String, Object> object = object(body);
        JsonFields in = new JsonFields(object, FIELDS, "", problems);
        boolean isTheJob = name.value().equals(object.get("name"));
        List<String> unknown = in.unknown().stream()
                .filter(field -> !(isTheJob && JOB_FIELDS.contains(field)))
                .toList();
        problems.addAll(UnknownNames.problems(unknown, FIELDS, "a run"));
        RunInput input = RunInputJson.requested(in, problems);
        if (!problems.isEmpty()) {
            Map<String, Object> given = in.object("params").orElse(Map.of());
            job.ifPresent(known ->
                    problems.addAll(ParameterValues.resolve(known, given).problems()));
            throw invalid(problems.list().stream().distinct().toList());
        }
        List<String> warnings = new ArrayList<>();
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

    private static Map<String, Object> object(byte[] body) {
        Object sent = new String(body, StandardCharsets.UTF_8).isBlank() ? Json.NULL : Json.readSent(body);
        return EMPTY_VALUES.contains(sent) ? Map.of() : Json.object(sent);
    }
}
