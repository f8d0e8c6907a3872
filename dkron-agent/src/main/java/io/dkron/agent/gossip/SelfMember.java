package io.dkron.agent.gossip;

import io.dkron.agent.platform.Platform;
import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.time.GoDuration;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** This node as others see it: with the tags of both generations of Dkron, so that jobs of both find it. */
public final class SelfMember {
    private static final Set<String> START_TAGS = Set.of(
            Member.RUN_JOBS_TAG,
            Member.CONTAINERS_TAG,
            Member.REPLACEABLE_TAG,
            Member.KILL_GRACE_TAG,
            Member.KUBERNETES_TAG,
            Member.KUBERNETES_ONLY_TAG,
            Member.WORKSPACE_VOLUME_TAG,
            KubernetesPolicy.NAMESPACES_TAG,
            KubernetesPolicy.TEMPLATES_TAG);
    private static final Set<String> RESERVED = Stream.concat(
                    START_TAGS.stream(),
                    Stream.of(
                            "dkron_server",
                            "dkron_version",
                            "dkron_rpc_addr",
                            Member.SLOTS_TAG,
                            Member.NODE_TAG,
                            Member.WORKSPACES_TAG,
                            Member.NAME_TAG,
                            "server",
                            "version",
                            "rpc_addr",
                            "port",
                            "dc",
                            "region",
                            "bootstrap",
                            "expect"))
            .collect(Collectors.toUnmodifiableSet());
    private static final int LONGEST_TAGS = 8 << 10;

    private SelfMember() {}

    /**
     * Describes this node.
     *
     * @param id of its data directory
     * @param rpcPort where its RPC really listens; others are told {@code advertise-rpc-port} where that is set
     */
    public static Member of(Settings settings, String id, String version, int rpcPort, String journalId) {
        HostPort told = settings.advertisedAddress();
        String address = address(told.host());
        int toldRpc =
                settings.isGiven(Setting.ADVERTISE_RPC_PORT) ? settings.integer(Setting.ADVERTISE_RPC_PORT) : rpcPort;
        boolean server = settings.bool(Setting.SERVER);
        return new Member(
                id,
                name(settings),
                address,
                told.port(),
                toldRpc,
                server,
                tags(settings, name(settings), version, new HostPort(address, toldRpc), server, startTags(settings)),
                MemberStatus.ALIVE,
                journalId);
    }

    /** This node after a reload: the same with the tags of newer settings. */
    public static Member retagged(Member member, Settings settings, String version) {
        Map<String, String> startTags = new TreeMap<>(member.tags());
        startTags.keySet().retainAll(START_TAGS);
        return member.withTags(tags(
                settings,
                member.name(),
                version,
                new HostPort(member.address(), member.rpcPort()),
                member.server(),
                startTags));
    }

    /** The tags of settings that need a restart. */
    private static Map<String, String> startTags(Settings settings) {
        Map<String, String> tags = new TreeMap<>();
        if (!settings.bool(Setting.RUN_JOBS)) {
            tags.put(Member.RUN_JOBS_TAG, "false");
        }
        if (settings.path(Setting.CONTAINER_SOCKET).isPresent()) {
            tags.put(Member.CONTAINERS_TAG, "true");
        }
        if (!settings.list(Setting.KUBERNETES_NAMESPACES).isEmpty()) {
            tags.put(Member.KUBERNETES_TAG, "true");
            tags.put(KubernetesPolicy.NAMESPACES_TAG, String.join(",", settings.list(Setting.KUBERNETES_NAMESPACES)));
        }
        if (!settings.list(Setting.KUBERNETES_TEMPLATES).isEmpty()) {
            tags.put(KubernetesPolicy.TEMPLATES_TAG, String.join(",", settings.list(Setting.KUBERNETES_TEMPLATES)));
        }
        if (settings.bool(Setting.KUBERNETES_ONLY)) {
            tags.put(Member.KUBERNETES_ONLY_TAG, "true");
        }
        if (settings.bool(Setting.REPLACEABLE)) {
            tags.put(Member.REPLACEABLE_TAG, "true");
        }
        if (!settings.string(Setting.WORKSPACE_VOLUME).isEmpty()) {
            tags.put(Member.WORKSPACE_VOLUME_TAG, settings.string(Setting.WORKSPACE_VOLUME));
        }
        Duration killGrace = settings.duration(Setting.KILL_GRACE);
        if (killGrace.compareTo(Member.DEFAULT_KILL_GRACE) > 0) {
            tags.put(Member.KILL_GRACE_TAG, GoDuration.format(killGrace));
        }
        return tags;
    }

    private static SortedMap<String, String> tags(
            Settings settings,
            String name,
            String version,
            HostPort rpc,
            boolean server,
            Map<String, String> startTags) {
        SortedMap<String, String> tags = new TreeMap<>(settings.tags());
        tags.keySet().removeAll(RESERVED);
        tags.put(Member.NODE_TAG, "true");
        tags.put(Member.WORKSPACES_TAG, "true");
        tags.put(Member.NAME_TAG, name);
        tags.put("dkron_server", Boolean.toString(server));
        tags.put("dkron_version", version);
        tags.put("version", version);
        tags.put("rpc_addr", rpc.toString());
        tags.put("port", Integer.toString(rpc.port()));
        tags.put("dc", settings.string(Setting.DATACENTER));
        tags.put("region", settings.string(Setting.REGION));
        tags.putIfAbsent("role", "dkron");
        tags.putIfAbsent(Member.OS_TAG, Platform.name());
        tags.putAll(startTags);
        if (settings.integer(Setting.SLOTS) > 0) {
            tags.put(Member.SLOTS_TAG, Integer.toString(settings.integer(Setting.SLOTS)));
        }
        if (server) {
            serverTags(tags, settings.integer(Setting.BOOTSTRAP_EXPECT), rpc);
        }
        return tags;
    }

    private static void serverTags(SortedMap<String, String> tags, int expect, HostPort rpc) {
        tags.put("server", "true");
        tags.put("dkron_rpc_addr", rpc.toString());
        if (expect == 1) {
            tags.put("bootstrap", "1");
        }
        if (expect > 0) {
            tags.put("expect", Integer.toString(expect));
        }
    }

    /** What a person should know of the tags that the user gave: reserved names, or too many. */
    public static List<String> warnings(Settings settings) {
        Map<String, String> tags = settings.tags();
        Set<String> taken = new TreeSet<>(tags.keySet());
        taken.retainAll(RESERVED);
        int size = tags.entrySet().stream()
                .mapToInt(tag -> tag.getKey().length() + tag.getValue().length())
                .sum();
        List<String> warnings = new java.util.ArrayList<>();
        if (!taken.isEmpty()) {
            warnings.add("tags that Dkron sets itself are ignored: " + String.join(", ", taken));
        }
        if (size > LONGEST_TAGS) {
            warnings.add("the tags have " + size + " characters; more than " + LONGEST_TAGS + " are not meant to be");
        }
        return warnings;
    }

    /** The name of this node: as set, else the host's. */
    public static String name(Settings settings) {
        if (!settings.string(Setting.NODE_NAME).isEmpty()) {
            return settings.string(Setting.NODE_NAME);
        }
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost"; // a machine without a name is this one
        }
    }

    private static String address(String host) {
        try {
            return InetAddress.getByName(host).getHostAddress();
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("--advertise-addr or --bind-addr: no such host: " + host, e);
        }
    }
}
