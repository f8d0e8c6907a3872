package io.dkron.agent.gossip;

import static org.awaitility.Awaitility.await;

import io.dkron.core.cluster.MemberStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class JoiningTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void anAgentThatStartsDuringAnOutageKeepsLookingForAServerThoughItHasMetAnotherAgent() {
        try (Nodes nodes = new Nodes()) {
            Gossip before = nodes.node("s").server().start();
            Gossip other = nodes.node("other").start();
            before.kill();
            Gossip agent = nodes.node("agent")
                    .join(before, other)
                    .retry(Duration.ofHours(1))
                    .start();
            await("the other agent").atMost(TIMEOUT).until(agent::joined);

            nodes.node("s")
                    .server()
                    .starts(2)
                    .port(before.self().member().port())
                    .start();

            await("the server").atMost(TIMEOUT).until(() -> Nodes.seen(agent, "s") == MemberStatus.ALIVE);
        }
    }
}
