package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.core.text.UnknownNames;
import io.dkron.core.time.Rfc3339;
import io.dkron.core.verdict.VerdictState;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The body of a request for a repair.
 *
 * @param only the instants of the range that are wanted; empty for all
 * @param included the states that are not repaired unless they are named
 * @param start the jobs from which changed days are to run
 */
record RepairBody(InstantRange range, Set<Instant> only, Set<VerdictState> included, Set<JobName> start) {
    private static final List<String> FIELDS = List.of("from", "to", "instants", "include", "start");
    private static final Map<String, VerdictState> INCLUDED = Map.of(
            "unknown", VerdictState.UNKNOWN, "cancelled", VerdictState.CANCELLED, "added", VerdictState.NOT_NEEDED);

    /** @throws ApiProblem if a field is wrong or unknown */
    static RepairBody parse(byte[] body) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(Json.object(Json.readSent(body)), FIELDS, "", problems);
        problems.addAll(UnknownNames.problems(in.unknown(), FIELDS, "a repair"));
        InstantRange range = new InstantRange(Optional.of(in.text("from", "")), Optional.of(in.text("to", "")));
        range.check(problems::add);
        List<Optional<Instant>> only = in.list("instants").stream()
                .map(each -> Rfc3339.parse(each.toString()))
                .toList();
        problems.unless(
                only.stream().allMatch(Optional::isPresent)
                        && (in.raw("instants").isEmpty() || !only.isEmpty()),
                "instants",
                "must be one or more times such as 2026-03-01T06:00:00Z, or left out");
        List<Object> named = in.list("include");
        Set<VerdictState> included = INCLUDED.keySet().stream()
                .filter(named::contains)
                .map(INCLUDED::get)
                .collect(Collectors.toSet());
        problems.unless(
                named.stream().distinct().count() == included.size(),
                "include",
                "may have only unknown, cancelled and added");
        List<Object> start = in.list("start");
        problems.unless(
                start.stream().allMatch(name -> name instanceof String text && !text.isEmpty()),
                "start",
                "must be a list of job names");
        if (!problems.isEmpty()) {
            throw ApiProblem.fields(ProblemType.VALIDATION, problems.list());
        }
        return new RepairBody(
                range,
                only.stream().map(Optional::orElseThrow).collect(Collectors.toSet()),
                included,
                start.stream().map(name -> new JobName(name.toString())).collect(Collectors.toSet()));
    }

    boolean wants(Instant at) {
        return only.isEmpty() || only.contains(at);
    }
}
