package io.dkron.core.engine;

import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.maintenance.Cordon;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Says whether a member can take a job, and why not. The leader chooses by it, and the API explains by it. Load is not
 * judged here: a node that is merely full makes a run wait. Pure.
 */
public final class NodeFilter {
    private final String region;
    private final Map<String, Cordon> cordons;

    /**
     * @param region the leader's; empty for all regions
     * @param cordons by node; may be a view that changes
     */
    public NodeFilter(String region, Map<String, Cordon> cordons) {
        this.cordons = cordons;
        this.region = region;
    }

    /** Why the member cannot be chosen for a new run; empty if it can. A lasting reason comes before a temporary one. */
    public Optional<Exclusion> check(Member member, JobDefinition job) {
        return mismatch(member, job)
                .or(() -> TargetSelector.inRegion(member, region) ? Optional.empty() : Optional.of(Exclusion.REGION))
                .or(() -> unavailable(member));
    }

    /**
     * {@link #check} for the members of one cluster. A replaceable agent that has left counts as away while no other node matches
     * the job, since its successor is expected.
     */
    public Function<Member, Optional<Exclusion>> among(Collection<Member> members, JobDefinition job) {
        boolean awaitsSuccessor = members.stream().anyMatch(member -> member.isReplaceable() && hasLeft(member))
                && members.stream().noneMatch(member -> !hasLeft(member) && matches(member, job));
        return member -> check(member, job)
                .map(why -> awaitsSuccessor && why == Exclusion.LEFT && member.isReplaceable() ? Exclusion.AWAY : why);
    }

    /** Whether the member can take the job whenever it is available. */
    public boolean matches(Member member, JobDefinition job) {
        return mismatch(member, job).isEmpty() && TargetSelector.inRegion(member, region);
    }

    private static boolean hasLeft(Member member) {
        return member.status() == MemberStatus.LEFT;
    }

    /** Why the member does not run this job, whatever its state. */
    public Optional<Exclusion> mismatch(Member member, JobDefinition job) {
        if (!job.runsOnNodes()) {
            return Optional.of(Exclusion.UNSUPPORTED);
        }
        if (!TargetSelector.accepts(member, job.tags())) {
            return Optional.of(member.runsJobs() ? Exclusion.TAGS : Exclusion.RUNS_NO_JOBS);
        }
        // Only some nodes run containers. Any other executor that is missing is a fault, which the failed run reports.
        boolean kubernetes = job.executor().equals(KubernetesConfig.EXECUTOR);
        if ((ContainerConfig.isContainerExecutor(job.executor()) && member.lacksExecutor(job.executor()))
                || (!kubernetes && member.runsOnlyKubernetesJobs())) {
            return Optional.of(Exclusion.NO_EXECUTOR);
        }
        if (kubernetes
                && member.runsKubernetesJobs()
                && KubernetesPolicy.of(member).denied(job).isPresent()) {
            return Optional.of(Exclusion.UNSUPPORTED);
        }
        if (newFeature(job).isPresent() && !member.knowsWorkspaces()) {
            return Optional.of(Exclusion.TOO_OLD);
        }
        if (kubernetes
                && job.isSet(JobFields.WORKSPACE)
                && member.workspaceVolume().isEmpty()) {
            return Optional.of(Exclusion.UNSUPPORTED);
        }
        int slots = member.slots();
        if (slots > 0 && slots < job.get(JobFields.WEIGHT)) {
            return Optional.of(Exclusion.TOO_SMALL);
        }
        return Optional.empty();
    }

    /** What the job uses that nodes of 1.0.0 do not know. */
    private static Optional<String> newFeature(JobDefinition job) {
        if (job.isSet(JobFields.WORKSPACE)) {
            return Optional.of("workspace");
        }
        return ContainerConfig.isContainerExecutor(job.executor())
                        && job.executorConfig().containsKey("shm_size")
                ? Optional.of("shm_size")
                : Optional.empty();
    }

    /** Why nothing starts on the member now. */
    public Optional<Exclusion> unavailable(Member member) {
        if (cordons.containsKey(member.name())) {
            return Optional.of(Exclusion.CORDONED);
        }
        if (!member.alive()) {
            return Optional.of(member.away() ? Exclusion.AWAY : Exclusion.LEFT);
        }
        return Optional.empty();
    }

    /** The reason for people. It completes "node a1 ...". */
    public String describe(Exclusion reason, Member member, JobDefinition job) {
        Optional<WorkerTarget> method = WorkerTarget.of(job);
        if (method.isPresent()) {
            return "is no worker of the application " + method.get().app();
        }
        return switch (reason) {
            case RUNS_NO_JOBS -> "has run-jobs: false";
            case TAGS -> missingTags(member, job);
            case TOO_SMALL ->
                "has slots: " + member.slots() + ", less than the job's weight of " + job.get(JobFields.WEIGHT);
            case UNSUPPORTED ->
                KubernetesPolicy.of(member)
                        .denied(job)
                        .filter(any -> member.runsKubernetesJobs())
                        .map(denied -> "does not allow " + denied.message() + " for this job (kubernetes-"
                                + denied.field() + "s)")
                        .orElse(
                                job.isSet(JobFields.WORKSPACE)
                                        ? "has no workspace-volume, which pods need for a workspace"
                                        : "cannot run this job");
            case TOO_OLD ->
                "runs a release that is too old for " + newFeature(job).orElse("this job") + "; upgrade it";
            case NO_EXECUTOR -> "has no executor " + job.executor() + ": " + executorSetting(member, job);
            case REGION -> "is in region " + member.tags().get("region") + ", but the leader is in " + region;
            case CORDONED ->
                "is cordoned: " + cordons.get(member.name()).window().summary();
            case LEFT -> "has left the cluster";
            case AWAY -> describeAbsence(member);
        };
    }

    /** For a member that is not alive, and that no other node stands in for. It completes "node a1 ...". */
    public static String describeAbsence(Member member) {
        if (hasLeft(member)) {
            return member.isReplaceable() ? "has left, and no successor has joined" : "has left the cluster";
        }
        return member.present() ? "is shutting down" : "is out of reach";
    }

    private static String executorSetting(Member member, JobDefinition job) {
        if (member.runsOnlyKubernetesJobs()) {
            return "it has kubernetes-only";
        }
        return job.executor().equals(KubernetesConfig.EXECUTOR)
                ? "it needs kubernetes-namespaces"
                : "it needs container-socket";
    }

    private static String missingTags(Member member, JobDefinition job) {
        List<String> missing = new ArrayList<>();
        job.tags().forEach((key, tag) -> {
            String wanted = TargetSelector.value(tag);
            String actual = member.tags().get(key);
            if (!wanted.equals(actual)) {
                missing.add(key + "=" + wanted + (actual == null ? "" : " (it has " + key + "=" + actual + ")"));
            }
        });
        return (missing.size() == 1 ? "lacks the tag " : "lacks the tags ") + String.join(", ", missing);
    }
}
