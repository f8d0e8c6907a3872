package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks which failed executions have been repaired since, so that a list of failures does not send anybody after them. */
record RepairedRunFinder(ApiClient api) {
    private static final int MAX_JOBS = 20; // each costs a request
    private static final int MAX_GROUPS = 100;

    /** @return those whose instant has the verdict {@code success} */
    List<Map<String, Object>> among(List<Map<String, Object>> executions) {
        return executions.stream()
                .filter(run -> Fields.text(run, "state").equals("failed")
                        && !Fields.text(run, "trigger").equals("task"))
                .collect(Collectors.groupingBy(
                        run -> Fields.text(run, "job_name"), LinkedHashMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .limit(MAX_JOBS)
                .flatMap(job -> repaired(job.getKey(), job.getValue()))
                .toList();
    }

    private Stream<Map<String, Object>> repaired(String job, List<Map<String, Object>> failed) {
        String groups = failed.stream()
                .map(run -> Fields.number(run, "group"))
                .distinct()
                .limit(MAX_GROUPS)
                .collect(Collectors.joining(","));
        Set<String> repaired = api.askOrSkip(Call.get(Call.job(job, "/instants?groups=" + groups))).stream()
                .flatMap(answer -> answer.objects().stream())
                .filter(verdict -> Fields.text(verdict, "state").equals("success")
                        && !Fields.text(verdict, "reason").equals("tolerated"))
                // A failed attempt of the deciding run was only retried.
                .flatMap(verdict -> Fields.list(verdict, "groups").stream().skip(verdict.containsKey("marked") ? 0 : 1))
                .map(Object::toString)
                .collect(Collectors.toSet());
        return failed.stream().filter(run -> repaired.contains(Fields.number(run, "group")));
    }
}
