package io.dkron.core.cluster;

import io.dkron.core.execution.Workspace;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A node of the cluster.
 *
 * @param id random, created with the node's data directory
 * @param name unique in the cluster
 * @param address IP address at which other nodes reach it
 * @param port gossip port at which other nodes reach it
 * @param rpcPort RPC port at which other nodes reach it
 * @param server whether it can lead
 * @param tags used by jobs to select nodes: those of the user, and those that Dkron 1.x and 4.x set
 * @param journalId id of the agent's journal, new after each start (protocol P11)
 * @param executors names of those that it announces; empty if they are not known
 * @param jobsHeap bytes that a server has for jobs; 0 if that is not known
 */
public record Member(
        String id,
        String name,
        String address,
        int port,
        int rpcPort,
        boolean server,
        SortedMap<String, String> tags,
        MemberStatus status,
        String journalId,
        Set<String> executors,
        long jobsHeap) {
    /** Has the value {@code false} on a node with {@code run-jobs: false}; other nodes lack it. */
    public static final String RUN_JOBS_TAG = "dkron_run_jobs";

    /** Has the value {@code true} on every node, so that a job can have a count without excluding any. */
    public static final String NODE_TAG = "dkron_node";

    /** Has the value {@code true} on a server and {@code false} on an agent. No setting overrides it. */
    public static final String SERVER_TAG = "dkron_server";

    /** Holds the node's name. */
    public static final String NAME_TAG = "dkron_node_name";

    /** The operating system: {@code linux}, {@code macos} or {@code windows}. Older nodes lack it. */
    public static final String OS_TAG = "dkron_os";

    /** Holds the node's setting {@code slots}; a node without that limit lacks it. */
    public static final String SLOTS_TAG = "dkron_slots";

    private static final Pattern SLOTS = Pattern.compile("\\d{1,9}");

    /** Has the value {@code true} on a node with {@code container-socket}; other nodes lack it. */
    public static final String CONTAINERS_TAG = "dkron_containers";

    /** Has the value {@code true} on a node with {@code kubernetes-namespaces}; other nodes lack it. */
    public static final String KUBERNETES_TAG = "dkron_kubernetes";

    /** Has the value {@code true} on a node with {@code kubernetes-only}; other nodes lack it. */
    public static final String KUBERNETES_ONLY_TAG = "dkron_kubernetes_only";

    /** Has the value {@code true} on an agent with {@code replaceable}; other nodes lack it. */
    public static final String REPLACEABLE_TAG = "dkron_replaceable";

    /** Holds the node's setting {@code kill-grace} if that is longer than the default; other nodes lack it. */
    public static final String KILL_GRACE_TAG = "dkron_kill_grace";

    /** Has the value {@code true} on a node that knows workspaces and {@code shm_size}. Nodes of 1.0.0 lack it. */
    public static final String WORKSPACES_TAG = "dkron_workspaces";

    /** Holds the node's setting {@code workspace-volume}; other nodes lack it. */
    public static final String WORKSPACE_VOLUME_TAG = "dkron_workspace_volume";

    public static final Duration DEFAULT_KILL_GRACE = Duration.ofSeconds(5);

    /** A member whose executors and heap are not known. */
    public Member(
            String id,
            String name,
            String address,
            int port,
            int rpcPort,
            boolean server,
            SortedMap<String, String> tags,
            MemberStatus status,
            String journalId) {
        this(id, name, address, port, rpcPort, server, tags, status, journalId, Set.of(), 0);
    }

    public Member {
        executors = Set.copyOf(executors);
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(address, "address");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(journalId, "journalId");
        tags = Collections.unmodifiableSortedMap(new TreeMap<>(tags));
    }

    /** Whether it runs jobs at all. */
    public boolean runsJobs() {
        return !"false".equals(tags.get(RUN_JOBS_TAG));
    }

    /** The most that the weights of its executions may add up to; 0 if there is no limit. */
    public int slots() {
        String slots = tags.get(SLOTS_TAG);
        return slots != null && SLOTS.matcher(slots).matches() ? Integer.parseInt(slots) : 0;
    }

    /** The longest time that it gives a run to stop. */
    public Duration killGrace() {
        return Optional.ofNullable(tags.get(KILL_GRACE_TAG))
                .flatMap(GoDuration::parse)
                .orElse(DEFAULT_KILL_GRACE);
    }

    /** See {@link #WORKSPACES_TAG}. */
    public boolean knowsWorkspaces() {
        return "true".equals(tags.get(WORKSPACES_TAG));
    }

    public Optional<String> workspaceVolume() {
        return Optional.ofNullable(tags.get(WORKSPACE_VOLUME_TAG));
    }

    /** Where it keeps workspaces: on its shared volume, or else on the node itself. */
    public String workspacePlace() {
        return workspaceVolume().map(Workspace::onVolume).orElse(Workspace.onNode(name()));
    }

    /** Whether it has {@code container-socket}. */
    public boolean runsContainers() {
        return "true".equals(tags.get(CONTAINERS_TAG));
    }

    /** Whether it has {@code kubernetes-namespaces}. */
    public boolean runsKubernetesJobs() {
        return "true".equals(tags.get(KUBERNETES_TAG));
    }

    public boolean runsOnlyKubernetesJobs() {
        return "true".equals(tags.get(KUBERNETES_ONLY_TAG));
    }

    /** Whether a setting has switched on this executor of containers. If not, the name can only be that of a plug-in. */
    public boolean hasBuiltIn(String executor) {
        return (executor.equals("docker") && runsContainers())
                || (executor.equals("kubernetes") && runsKubernetesJobs());
    }

    /** Whether it has said that it will not come back once it is gone. */
    public boolean isReplaceable() {
        return "true".equals(tags.get(REPLACEABLE_TAG));
    }

    /** Whether it is known not to have this executor. */
    public boolean lacksExecutor(String executor) {
        return !executors.isEmpty() && !executors.contains(executor);
    }

    /** Whether it accepts new runs. */
    public boolean alive() {
        return status == MemberStatus.ALIVE;
    }

    /** Whether it reports on its runs: it is alive, or is leaving. */
    public boolean present() {
        return alive() || leaving();
    }

    /** Whether it is shutting down. */
    public boolean leaving() {
        return status == MemberStatus.LEAVING;
    }

    /** Whether it accepts no new runs now, but may do so again soon, since it has not left for good. */
    public boolean away() {
        return !alive() && status != MemberStatus.LEFT;
    }

    /** This member with another status. */
    public Member in(MemberStatus other) {
        return new Member(id, name, address, port, rpcPort, server, tags, other, journalId, executors, jobsHeap);
    }

    /** This member with other tags. */
    public Member withTags(SortedMap<String, String> other) {
        return new Member(id, name, address, port, rpcPort, server, other, status, journalId, executors, jobsHeap);
    }

    /** This member with the executors that it announces. */
    public Member withExecutors(Set<String> names) {
        return new Member(id, name, address, port, rpcPort, server, tags, status, journalId, names, jobsHeap);
    }

    /** This member with the bytes for jobs that it announces. */
    public Member withJobsHeap(long bytes) {
        return new Member(id, name, address, port, rpcPort, server, tags, status, journalId, executors, bytes);
    }
}
