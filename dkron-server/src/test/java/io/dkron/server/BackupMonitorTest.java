package io.dkron.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.node.NodeWarningChecker;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.warning.ResourceWarning;
import io.dkron.server.backup.BackupMonitor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackupMonitorTest {
    private final SolePeers peers = new SolePeers();
    private final List<String> sent = new ArrayList<>();
    private Optional<String> problem = Optional.empty();
    private boolean held;
    private final BackupMonitor monitor =
            new BackupMonitor(() -> problem, peers, (moment, text) -> sent.add(moment + " " + text), () -> held);

    @BeforeEach
    void join() {
        Member member = new Member("s1", "s1", "127.0.0.1", 1, 1, true, new TreeMap<>(), MemberStatus.ALIVE, "");
        peers.start(new Peer(member, 1, Optional.empty(), new TreeMap<>()));
    }

    private List<String> warningsAfter(Optional<String> current) {
        problem = current;
        monitor.run();
        return NodeWarningChecker.of(peers.self()).map(ResourceWarning::text).toList();
    }

    @Test
    void aProblemIsNotifiedOnceAndShownUntilItEnds() {
        assertThat(warningsAfter(Optional.empty())).isEmpty();
        assertThat(warningsAfter(Optional.of("disk full"))).containsExactly("disk full");
        assertThat(warningsAfter(Optional.of("overdue"))).containsExactly("overdue");
        assertThat(warningsAfter(Optional.empty())).isEmpty();

        assertThat(sent).containsExactly("ALERT disk full", "RESOLVED backups work again");
    }

    @Test
    void theNotificationWaitsDuringTheRehearsalOfARestore() {
        held = true;
        assertThat(warningsAfter(Optional.of("disk full"))).containsExactly("disk full");
        assertThat(sent).isEmpty();

        held = false;
        monitor.run();

        assertThat(sent).containsExactly("ALERT disk full");
    }
}
