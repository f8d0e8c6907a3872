package io.dkron.agent.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.node.NodeData;
import io.dkron.core.config.Settings;
import io.dkron.core.testing.Claims;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CloneDetectorTest {
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZg==";

    private final Nodes nodes = new Nodes();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Nodes.Plan node(String name) {
        return nodes.node(name).key(Encryption.of(KEY));
    }

    /** Opens the data directory as a node at this port does. @return its id */
    private String claim(int port, Map<String, String> more) throws IOException {
        Map<String, String> given = new HashMap<>(more);
        given.putAll(Map.of("bind-addr", "127.0.0.1:" + port, "encrypt", KEY, "node-name", "b", "profile", "wan"));
        try (NodeData data = NodeData.open(directory, true)) {
            data.claim(Settings.from(name -> Optional.ofNullable(given.get(name.substring("dkron.".length()))))
                    .orThrow());
            return data.identity().id();
        }
    }

    @Test
    void aCloneIsRefusedAtEachStartUntilItsOriginalIsGone() throws IOException {
        int port = Claims.port();
        int elsewhere = Claims.port();
        String id = claim(port, Map.of());
        Gossip original = node("web").id(id).port(port).start();

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> claim(elsewhere, Map.of()))
                    .hasMessageContainingAll("web at 127.0.0.1:" + port, "empty its data directory");
        }
        assertThat(nodes.fatal).isEmpty();

        original.kill();
        assertThat(claim(elsewhere, Map.of())).isEqualTo(id);
    }

    @Test
    void aBrokenConnectionIsNoProofThatTheOriginalIsGone() throws Exception {
        FutureTask<String> start = new FutureTask<>(() -> claim(Claims.port(), Map.of()));
        try (ServerSocket former = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
            former.setSoTimeout(60_000);
            claim(former.getLocalPort(), Map.of());
            new Thread(start).start();

            former.accept().close();
            former.accept().close(); // it asks again
        }
        assertThat(start).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void anotherNodeAtTheFormerAddressIsNoOriginal() throws IOException {
        int port = Claims.port();
        String id = claim(port, Map.of());
        Gossip other = node("b").port(port).start();

        assertThat(claim(Claims.port(), Map.of())).isEqualTo(id);
        assertThat(other.all()).hasSize(1);
    }

    @Test
    void aSecondCloneOfAnImageFindsTheFirstThroughAMember() throws IOException {
        String id = claim(Claims.port(), Map.of());
        Gossip member = node("a").start();
        node("first").id(id).starts(2).join(member).start();
        await().atMost(Duration.ofMinutes(1)).until(() -> member.all().size() == 2);

        assertThatThrownBy(() -> claim(
                        Claims.port(),
                        Map.of("join", "127.0.0.1:" + member.self().member().port())))
                .hasMessageContaining("the node first at");
    }
}
