package io.dkron.agent.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.gossip.FakePeers;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.pem.Pem;
import io.dkron.core.config.Settings;
import io.dkron.core.warning.ResourceWarning;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeWarningCheckerTest {
    private static final Path TLS = Path.of("src/test/resources/tls");

    private final FakePeers peers = new FakePeers("a1", false);

    /** Without those of the disk, which depend on the machine. */
    private List<ResourceWarning> check(String key, Instant now) {
        Map<String, String> given = Map.of(
                "dkron.cert-file", TLS.resolve("node.pem").toString(),
                "dkron.key-file", TLS.resolve(key).toString());
        Settings settings =
                Settings.from(name -> Optional.ofNullable(given.get(name))).orThrow();
        new NodeWarningChecker(settings, peers, InstantSource.fixed(now)).run();
        return NodeWarningChecker.of(peers.self())
                .filter(warning -> warning.kind() != ResourceWarning.Kind.DISK)
                .toList();
    }

    @Test
    void aCertificateIsAnnouncedOnlyWhileItIsAboutToExpire() throws IOException {
        Instant expires =
                Pem.certificates(TLS.resolve("node.pem")).get(0).getNotAfter().toInstant();

        assertThat(check("node.key", expires.minus(Duration.ofDays(1))))
                .containsExactly(new ResourceWarning(
                        ResourceWarning.Kind.CERTIFICATE,
                        "a1",
                        "the certificate in cert-file " + TLS.resolve("node.pem") + " expires at " + expires));
        assertThat(check("node.key", expires.minus(Duration.ofDays(31)))).isEmpty();
        assertThat(peers.self().attributes()).doesNotContainKey("warning-certificate");
    }

    @Test
    void aRenewalThatCannotBeUsedIsAnnounced() {
        assertThat(check("stranger.key", Instant.EPOCH))
                .singleElement()
                .asString()
                .contains("does not match its key");
        assertThat(check("missing.key", Instant.EPOCH))
                .singleElement()
                .asString()
                .contains("cannot be checked");
    }

    @Test
    void anUnchangedWarningIsNotSentAgain() {
        List<Peer> sent = new ArrayList<>();
        NodeWarningChecker.announce(peers, ResourceWarning.Kind.BACKUP, List.of("two\nlines"));
        peers.onChange(() -> sent.add(peers.self()));
        sent.clear();

        NodeWarningChecker.announce(peers, ResourceWarning.Kind.BACKUP, List.of("two\nlines"));

        assertThat(sent).isEmpty();
        assertThat(NodeWarningChecker.of(peers.self())).hasSize(1);
    }
}
