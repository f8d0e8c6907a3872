package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dkron.client.DkronClient;
import io.dkron.client.DkronException;
import io.dkron.client.Event;
import io.dkron.client.EventStream;
import io.dkron.client.Execution;
import io.dkron.client.Job;
import io.dkron.core.testing.Claims;
import io.dkron.tests.support.SharedServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The client against a real server. The first of its two addresses has none. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class JavaClientIT {
    private static final String NAME = "java-client";

    private final DkronClient client = DkronClient.builder(
                    "http://127.0.0.1:" + Claims.port(), SharedServer.get().url())
            .build();

    private Job create(String command) {
        return client.create(Job.named(NAME)
                .withSchedule("@manually")
                .with("description", "kept")
                .withExecutor("shell", Map.of("shell", "true", "command", command)));
    }

    private static void assertThatIsOutdated(Runnable change) {
        assertThatExceptionOfType(DkronException.class)
                .isThrownBy(change::run)
                .matches(e -> e.type().equals("version-mismatch"));
    }

    @AfterEach
    void delete() {
        client.delete(Job.named(NAME));
    }

    @Test
    void aJobIsChangedOnlyFromItsLatestRevision() {
        Job created = create("true");
        Job saved = client.save(created.with("timeout", Duration.ofMillis(1500)));

        assertThatIsOutdated(() -> client.save(created.withDisabled(true)));
        assertThatIsOutdated(() -> client.delete(created));
        assertThatIsOutdated(() -> create("false"));
        assertThat(saved.fields().string("description")).contains("kept");
        assertThat(client.patch(NAME, Map.of("disabled", true)).isDisabled()).isTrue();
        assertThat(client.jobs(Map.of("q", NAME))).map(Job::name).containsExactly(NAME);
        assertThat(client.delete(client.job(NAME).orElseThrow())).isTrue();
        assertThat(client.delete(Job.named(NAME))).isFalse();
        assertThat(client.job(NAME)).isEmpty();
    }

    @Test
    void aRunIsAnnouncedFollowedAndCancelled() throws IOException {
        Job job = create("echo \"limit $DKRON_PARAM_LIMIT\"; sleep 600");
        client.save(job.with("params", Map.of("limit", Map.of("type", "integer", "default", 1))));
        long group;
        Event event;
        try (EventStream events = client.events(Map.of("job", NAME, "types", "execution"))) {
            group = client.run(NAME, Map.of("limit", 5)).orElseThrow();
            event = events.next(Duration.ofMinutes(2)).orElseThrow();
        }
        Execution running =
                client.execution(NAME, event.data().string("id").orElseThrow()).orElseThrow();
        ByteArrayOutputStream output = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (toString(StandardCharsets.UTF_8).endsWith("5\n")) {
                    client.cancel(running);
                }
            }
        };

        Execution ended = client.follow(running, output);

        assertThat(output.toString(StandardCharsets.UTF_8)).startsWith("limit 5\n");
        assertThat(ended.state()).isEqualTo("cancelled");
        assertThat(client.executions(NAME)).map(Execution::group).containsExactly(group);
    }
}
