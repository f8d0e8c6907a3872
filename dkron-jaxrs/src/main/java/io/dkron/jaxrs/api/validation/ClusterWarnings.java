package io.dkron.jaxrs.api.validation;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.engine.Exclusion;
import io.dkron.core.engine.NodeFilter;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Warns of a job that the cluster, as it is set up, cannot run or send mail about. The texts name no node and no setting's value.
 *
 * @param region the leader's
 * @param sendsMail whether the server that answers has a mail server
 */
public record ClusterWarnings(List<Member> members, String region, boolean sendsMail) {

    List<Problem> of(JobDefinition job) {
        Problems warnings = new Problems();
        if (job.runsOnNodes()) {
            warnings.addAll(noNode(job).stream().toList());
        }
        warnings.unless(
                !job.executor().equals(KubernetesConfig.EXECUTOR)
                        || TargetSelector.counted(job.tags())
                        || members.stream().noneMatch(Member::runsKubernetesJobs),
                "tags",
                "each matching node creates a Job of its own; for one Job, set the tag " + Member.KUBERNETES_TAG
                        + " to true:1");
        return warnings.unless(
                        sendsMail || job.ownerEmail().isBlank(),
                        "owner_email",
                        "owner_email gets no mail, since no mail server is set (mail-host and mail-port)")
                .list();
    }

    /** Nodes that are cordoned, expected back or about to be replaced count, since a run waits for them. */
    private Optional<Problem> noNode(JobDefinition job) {
        NodeFilter filter = new NodeFilter(region, Map.of());
        Set<Exclusion> reasons = EnumSet.noneOf(Exclusion.class);
        for (Member member : members) {
            if (member.isReplaceable() && filter.matches(member, job)) {
                return Optional.empty();
            }
            if (member.alive() || member.away()) {
                Optional<Exclusion> lasting = filter.check(member, job).filter(reason -> !reason.isTemporary());
                if (lasting.isEmpty()) {
                    return Optional.empty();
                }
                reasons.add(lasting.get());
            }
        }
        return Optional.of(describe(reasons, job));
    }

    /** Gives the reason of the nodes that passed the most checks. */
    private static Problem describe(Set<Exclusion> reasons, JobDefinition job) {
        if (reasons.contains(Exclusion.REGION)) {
            return cannotRun("tags", "no matching node is in the leader's region");
        } else if (reasons.contains(Exclusion.TOO_SMALL)) {
            return cannotRun("weight", "no matching node has enough slots for the weight " + job.get(JobFields.WEIGHT));
        } else if (reasons.contains(Exclusion.UNSUPPORTED)) {
            return cannotRun(
                    "executor",
                    "no matching node allows this job its namespace and template (kubernetes-namespaces, kubernetes-templates)");
        } else if (reasons.contains(Exclusion.NO_EXECUTOR)) {
            return cannotRun("executor", "no matching node has executor " + job.executor());
        } else if (job.tags().isEmpty()) {
            return cannotRun("tags", "no node runs jobs");
        }
        String tags = job.tags().entrySet().stream()
                .map(tag -> tag.getKey() + "=" + TargetSelector.value(tag.getValue()))
                .collect(Collectors.joining(", "));
        String ignored = reasons.contains(Exclusion.RUNS_NO_JOBS) ? " (nodes with run-jobs: false do not count)" : "";
        return cannotRun("tags", "no node matches the tags " + tags + ignored);
    }

    private static Problem cannotRun(String field, String why) {
        return new Problem(field, why + ": the job cannot run");
    }
}
