package io.dkron.agent.web;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.metrics.MetricSet;
import io.dkron.agent.time.Offset;
import io.dkron.core.cluster.MemberStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the HTTP pages show of an agent. Answers come from memory. Safe for many threads. */
public interface AgentView {
    Peer self();

    /** All known members, this one included. */
    List<Peer> members();

    /** Why the node is not ready; empty when it is. */
    List<String> notReady();

    /** A sentence for each plug-in that is down. */
    List<String> pluginIssues();

    /** Why commands are refused at present; empty if they are not. */
    Optional<String> commandTrouble();

    /** How many runs are open. */
    int running();

    /** How many results are not acknowledged. */
    int unreported();

    /** By node name. */
    Map<String, Offset> clocks();

    /** Its metrics at present. */
    default MetricSet metrics() {
        MetricSet out = new MetricSet()
                .single(MetricSet.Kind.GAUGE, "dkron_executions_running", "Running executions.", running())
                .single(
                        MetricSet.Kind.GAUGE,
                        "dkron_results_unreported",
                        "Results that no leader acknowledged.",
                        unreported())
                .single(
                        MetricSet.Kind.GAUGE,
                        "dkron_commands_blocked",
                        "1 while this node cannot start commands.",
                        commandTrouble().isPresent() ? 1 : 0)
                .runtime()
                .build(self().member().tags().getOrDefault("version", ""))
                .metric(MetricSet.Kind.GAUGE, "dkron_members", "Members by status.");
        List<Peer> members = members();
        for (MemberStatus status : MemberStatus.values()) {
            out.sample(
                    "dkron_members",
                    "status",
                    status.text(),
                    members.stream()
                            .filter(peer -> peer.member().status() == status)
                            .count());
        }
        Map<String, Duration> clocks = new HashMap<>();
        clocks().forEach((node, offset) -> clocks.put(node, offset.duration()));
        return out.clockOffsets(clocks);
    }
}
