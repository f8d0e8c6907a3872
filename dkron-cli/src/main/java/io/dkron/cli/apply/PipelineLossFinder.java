package io.dkron.cli.apply;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.core.job.PipelineHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds what a plan takes from stored pipelines, or leaves behind, without saying so itself. Stateless. */
public final class PipelineLossFinder {
    private PipelineLossFinder() {}

    /** A sentence for each webhook that senders can reach by the name of its pipeline's only first step, and no longer could. */
    public static List<String> hookAddresses(List<Change> plan) {
        Map<String, List<Change>> pipelines = plan.stream()
                .filter(change -> change.pipeline().isPresent())
                .collect(Collectors.groupingBy(
                        change -> change.pipeline().orElseThrow(), TreeMap::new, Collectors.toList()));
        List<String> lost = new ArrayList<>();
        pipelines.forEach((name, changes) -> {
            List<String> before = changes.stream()
                    .filter(change ->
                            change.getsHead() || change.storedParents().contains(name))
                    .map(Change::name)
                    .toList();
            List<String> after = changes.stream()
                    .filter(change -> change.wanted()
                            .filter(job -> job.source().parents().contains(name))
                            .isPresent())
                    .map(Change::name)
                    .toList();
            boolean keepsHook = changes.stream().anyMatch(change -> hasHook(change.stored()))
                    && changes.stream()
                            .anyMatch(change -> hasHook(change.wanted().map(Checked::definition)));
            if (keepsHook && before.size() == 1 && !before.equals(after)) {
                lost.add("/v1/hooks/" + before.getFirst()
                        + " will no longer start the pipeline; senders must use /v1/hooks/" + name);
            }
        });
        return lost;
    }

    private static boolean hasHook(Optional<Definition> job) {
        return job.filter(found -> found.brief().containsKey("hook")).isPresent();
    }

    /** The stored pipelines of which the plan has no job. Their files may be gone, or may be elsewhere. */
    public static SortedSet<String> withoutFile(ApiClient api, List<Change> plan) {
        Set<String> planned =
                plan.stream().flatMap(change -> change.pipeline().stream()).collect(Collectors.toSet());
        SortedSet<String> names = new TreeSet<>();
        api.each(
                Call.get("/v1/jobs"),
                job -> Optional.ofNullable(Fields.texts(job, "metadata").get(PipelineHead.KEY))
                        .filter(name -> !planned.contains(name))
                        .ifPresent(names::add));
        return names;
    }
}
