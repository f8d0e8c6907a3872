package io.dkron.connectors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.StoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The user that docs/5-operations/stores/redis.md tells to make. */
final class Rights {
    static final String USER = "dkron";
    static final String PASSWORD = "right-secret";

    private Rights() {}

    /** Makes it, with no more than Redis 6.2 would give it: there all of CLUSTER counts as dangerous. */
    static void grant(RedisServer server, boolean clustered) throws IOException {
        String rule = Files.readAllLines(Path.of("..", "..", "docs", "5-operations", "stores", "redis.md")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("ACL SETUSER " + USER) && line.contains("~{") == clustered)
                .findFirst()
                .orElseThrow();
        String narrow = rule.replace(">PASSWORD", ">" + PASSWORD).replace("-@dangerous", "-@dangerous -cluster");
        assertThat(server.ask(narrow)).startsWith("+OK");
    }

    /** As that user. */
    static StoreRequest request(String machine) {
        return new StoreRequest(
                "redis",
                List.of(machine),
                "dkron",
                USER,
                PASSWORD,
                StoreRequest.Tls.OFF,
                "",
                "",
                "",
                true,
                Duration.ofSeconds(10));
    }
}
