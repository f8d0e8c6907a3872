package io.dkron.cli.apply;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobSource;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.problem.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Fills in the node of the jobs whose tag {@value Member#NAME_TAG} is empty, as that of an imported crontab is. Such a job belongs
 * on one machine, and only a cluster of one node leaves no doubt which. Stateless.
 */
public final class OnlyNodeResolver {
    private OnlyNodeResolver() {}

    /** @throws JobFileException if a job needs the only node, and the cluster has several */
    public static List<JobSource> resolve(ApiClient api, List<JobSource> jobs) {
        List<JobSource> unresolved =
                jobs.stream().filter(OnlyNodeResolver::lacksNode).toList();
        if (unresolved.isEmpty()) {
            return jobs;
        }
        List<String> nodes = new ArrayList<>();
        api.each(Call.get("/v1/members"), member -> {
            if (!Fields.text(member, "statusText").equals("left")) {
                nodes.add(Fields.text(member, "Name"));
            }
        });
        if (nodes.size() != 1) {
            Problem problem = new Problem(
                    "tags." + Member.NAME_TAG,
                    "needs the name of the job's node, since the cluster has " + nodes.size()
                            + " (dkron node list); write it here, or import with --tag " + Member.NAME_TAG + "=NODE");
            throw new JobFileException(
                    unresolved.stream().map(job -> job.fault(problem)).toList());
        }
        return jobs.stream()
                .map(job -> lacksNode(job) ? onNode(job, nodes.get(0)) : job)
                .toList();
    }

    private static boolean lacksNode(JobSource job) {
        return Fields.object(job.fields(), "tags").get(Member.NAME_TAG) instanceof String tag
                && TargetSelector.value(tag).isEmpty();
    }

    private static JobSource onNode(JobSource job, String node) {
        Map<String, Object> tags = new LinkedHashMap<>(Fields.object(job.fields(), "tags"));
        tags.computeIfPresent(Member.NAME_TAG, (key, count) -> node + count);
        return job.with("tags", tags);
    }
}
