package io.dkron.cli.apply;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds chain runs that would use old and new steps, since a pipeline is saved step by step. Stateless. */
public final class OpenRunFinder {
    private static final int NEWEST = 100; // the most that the API lists

    private OpenRunFinder() {}

    /** A warning for each pipeline that the plan changes while a chain run of it has not ended. */
    public static List<String> warnings(ApiClient api, List<Change> plan) {
        Map<String, List<Change>> pipelines = plan.stream()
                .filter(change -> change.pipeline().isPresent())
                .collect(Collectors.groupingBy(
                        change -> change.pipeline().orElseThrow(), TreeMap::new, Collectors.toList()));
        List<String> warnings = new ArrayList<>();
        pipelines.forEach((name, changes) -> {
            if (changes.stream().anyMatch(change -> change.kind() != Change.Kind.KEEP)) {
                openRun(api, changes)
                        .ifPresent(
                                id -> warnings.add(
                                        "pipeline " + name + ": chain run " + id
                                                + " has not ended; its remaining steps will run as changed, and new steps may be left out"));
            }
        });
        return warnings;
    }

    private static Optional<String> openRun(ApiClient api, List<Change> changes) {
        return changes.stream()
                .filter(change -> change.stored().isPresent())
                .findFirst()
                .flatMap(step -> api.askOrSkip(
                        Call.get("/v1/chain-runs?limit=" + NEWEST + "&pipeline=" + Call.encoded(step.name()))))
                .stream()
                .flatMap(answer -> answer.objects().stream())
                .filter(run -> Fields.text(run, "state").equals("running"))
                .map(run -> Fields.text(run, "id"))
                .findFirst();
    }
}
