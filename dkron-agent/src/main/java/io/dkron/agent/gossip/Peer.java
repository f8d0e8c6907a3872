package io.dkron.agent.gossip;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.StoreFormat;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member, with what nodes tell each other besides.
 *
 * @param starts how often the node was started; of two processes of one node the higher is the living one (protocol
 *     P23)
 * @param clusterId of the cluster that the node belongs to; empty while it belongs to none
 * @param attributes what is not a tag: see the constants; unknown ones are passed on
 */
public record Peer(Member member, long starts, Optional<String> clusterId, SortedMap<String, String> attributes) {
    /** Attribute of a server with the embedded store: its Raft id (protocol P10). */
    public static final String RAFT_ID = "raft-id";
    /** Attribute of a server with the embedded store: {@code host:port} of Raft. */
    public static final String RAFT_ADDRESS = "raft-address";
    /** Attribute of a server that waits for others: how many it expects. */
    public static final String EXPECT = "expect";
    /** Attribute: {@code host:port} of the API, where the node has one. */
    public static final String HTTP_ADDRESS = "http-address";
    /** Attribute: names of the executors that the node has, joined by commas. */
    public static final String EXECUTORS = "executors";
    /** Attribute of a server: see {@link StoreFormat#ANNOUNCEMENT}. */
    public static final String FEATURES = "features";

    /** Attribute of a server: the bytes that it has for jobs. */
    public static final String JOBS_HEAP = "jobs-heap";
    /** Attribute of every node. A leader of 1.0.0 gives tasks only to nodes that have it. */
    public static final String TASKS = "tasks";

    /** Attribute of a node whose RPC port speaks TLS. Only nodes of 1.0.0 read it: they call others in clear text. */
    public static final String RPC_TLS = "rpc-tls";
    /** Value of {@link #RPC_TLS} for a node that has an agent key in place of the cluster's. */
    public static final String AGENT_KEY = "agent-key";
    /** Attribute of a server that gave up its lead in this term, so that another can take it without waiting. */
    public static final String YIELDS = "yields";
    /** Attribute of a new leader that needs long to read an external store: it changes while the reading advances. */
    public static final String TAKEOVER = "takeover";
    /** Attribute of a node that stops, or stopped, without leaving the cluster for good: it is expected back. */
    public static final String STOPPED = "stopped";
    /**
     * Attribute of a member that this node knew before it was started, and has not heard of since. Not told to others.
     */
    public static final String UNHEARD = "unheard";
    /** Attribute of a server of a recovered cluster: the cluster that its own came from (protocol P20). */
    public static final String PREDECESSOR = "predecessor";
    /** Attribute of a server that has left for good, but was started again: it gets no runs. */
    public static final String RETIRED = "retired";

    private static final String SERVER_TAG = "dkron_server";
    private static final Pattern BYTES = Pattern.compile("\\d{1,18}");

    public Peer {
        Objects.requireNonNull(member, "member");
        Objects.requireNonNull(clusterId, "clusterId");
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    public Optional<String> attribute(String name) {
        return Optional.ofNullable(attributes.get(name));
    }

    /** The format version that a server announces. */
    public int format() {
        return StoreFormat.parse(attribute(FEATURES).orElse("")).version();
    }

    /** Whether it runs one of the releases before 1.0.0, which all have the same version. */
    public boolean isPreview() {
        return "1.0.0-SNAPSHOT".equals(member.tags().get("dkron_version"));
    }

    /** Whether the node is still a member, though it may be away: it did not leave for good. */
    public boolean expectedBack() {
        return member.status() != MemberStatus.LEFT || attributes.containsKey(STOPPED);
    }

    /** The member as it is listed: a retired server counts as leaving while it runs. */
    public Member listed() {
        return member.alive() && attributes.containsKey(RETIRED) ? member.in(MemberStatus.LEAVING) : member;
    }

    /**
     * The member with its executors, its heap, and the state that a leader has to know: {@code failed} also for one that was stopped, {@code none}
     * for one that was not heard of since this node started, {@code left} only for one that left for good.
     */
    public Member outlook() {
        Member known = listed().withExecutors(executors()).withJobsHeap(jobsHeap());
        if (attributes.containsKey(UNHEARD)) {
            return known.in(MemberStatus.NONE);
        }
        return member.status() == MemberStatus.LEFT && expectedBack() ? known.in(MemberStatus.FAILED) : known;
    }

    private long jobsHeap() {
        return attribute(JOBS_HEAP)
                .filter(BYTES.asMatchPredicate())
                .map(Long::parseLong)
                .orElse(0L);
    }

    /** The names of the executors that it announces. */
    public Set<String> executors() {
        return Stream.of(attribute(EXECUTORS).orElse("").split(","))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Whether it claims to be a server, if only by the tag that jobs ask for. */
    public boolean saysItIsServer() {
        return member.server() || "true".equals(member.tags().get(SERVER_TAG));
    }

    /** The same node without anything that makes it a server to others. */
    public Peer asAgent() {
        TreeMap<String, String> tags = new TreeMap<>(member.tags());
        tags.remove("server");
        tags.put(SERVER_TAG, "false");
        TreeMap<String, String> others = new TreeMap<>(attributes);
        others.keySet().removeAll(Set.of(RAFT_ID, RAFT_ADDRESS, EXPECT, YIELDS, TAKEOVER, PREDECESSOR));
        Member agent = new Member(
                member.id(),
                member.name(),
                member.address(),
                member.port(),
                member.rpcPort(),
                false,
                tags,
                member.status(),
                member.journalId());
        return new Peer(agent, starts, clusterId, others);
    }

    public Peer with(Map<String, String> newAttributes) {
        return new Peer(member, starts, clusterId, new TreeMap<>(newAttributes));
    }

    public Peer with(Member newMember) {
        return new Peer(newMember, starts, clusterId, attributes);
    }

    public Peer withRetired(boolean retired) {
        Map<String, String> changed = new TreeMap<>(attributes);
        changed.compute(RETIRED, (name, before) -> retired ? "yes" : null);
        return with(changed);
    }

    public Peer inCluster(String id) {
        return new Peer(member, starts, Optional.of(id), attributes);
    }
}
