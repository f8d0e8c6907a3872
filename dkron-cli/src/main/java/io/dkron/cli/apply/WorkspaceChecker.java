package io.dkron.cli.apply;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.Fault;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobSource;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.problem.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Refuses a workspace whose steps can never run on one node, unless their nodes share a volume. Where tags merely differ, a node that has
 * them all may still join, so that is left to the leader. Stateless.
 */
public final class WorkspaceChecker {
    private WorkspaceChecker() {}

    /** @throws JobFileException with the first contradiction of each pipeline */
    public static void check(ApiClient api, List<Checked> jobs) {
        Map<String, List<JobSource>> pipelines = jobs.stream()
                .map(Checked::source)
                .filter(job -> job.pipeline().isPresent() && needsNodeWithWorkspace(job.fields()))
                .collect(Collectors.groupingBy(
                        job -> job.pipeline().orElseThrow(), LinkedHashMap::new, Collectors.toList()));
        List<Fault> faults = pipelines.values().stream()
                .flatMap(steps -> contradiction(steps).filter(_ -> !shareVolume(api, steps)).stream())
                .toList();
        if (!faults.isEmpty()) {
            throw new JobFileException(faults);
        }
    }

    private static boolean needsNodeWithWorkspace(Map<String, Object> step) {
        return Fields.flag(step, "workspace")
                && !Fields.flag(step, "disabled")
                && !Fields.text(step, "executor").equals(WorkerTarget.EXECUTOR);
    }

    private static Optional<Fault> contradiction(List<JobSource> steps) {
        Map<String, JobSource> firstWithTag = new LinkedHashMap<>();
        for (JobSource step : steps) {
            for (Map.Entry<String, String> tag : tags(step).entrySet()) {
                JobSource other = firstWithTag.computeIfAbsent(tag.getKey(), _ -> step);
                String otherValue = tags(other).get(tag.getKey());
                if (!otherValue.equals(tag.getValue())) {
                    return Optional.of(step.fault(new Problem(
                            "tags." + tag.getKey(),
                            "is " + tag.getValue() + ", but " + otherValue + " in " + other.name()
                                    + ", which shares its workspace; change the tags, give a step workspace: false, or"
                                    + " start their nodes with the same workspace-volume")));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean shareVolume(ApiClient api, List<JobSource> steps) {
        List<Map<String, String>> nodes = new ArrayList<>();
        api.each(Call.get("/v1/members"), member -> {
            Map<String, String> tags = Fields.texts(member, "Tags");
            if (!Fields.text(member, "statusText").equals("left") && tags.containsKey(Member.WORKSPACE_VOLUME_TAG)) {
                nodes.add(tags);
            }
        });
        return nodes.stream()
                .collect(Collectors.groupingBy(node -> node.get(Member.WORKSPACE_VOLUME_TAG)))
                .values()
                .stream()
                .anyMatch(sharing -> steps.stream()
                        .map(WorkspaceChecker::tags)
                        .allMatch(wanted -> sharing.stream()
                                .anyMatch(node -> node.entrySet().containsAll(wanted.entrySet()))));
    }

    /** Without their counts. */
    private static Map<String, String> tags(JobSource step) {
        Map<String, String> tags = new LinkedHashMap<>(Fields.texts(step.fields(), "tags"));
        tags.replaceAll((_, value) -> TargetSelector.value(value));
        return tags;
    }
}
