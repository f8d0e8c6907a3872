package io.dkron.agent.executor.broker;

import static io.dkron.agent.run.TestNode.PAYLOAD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.run.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the client of a broker is given for a task. */
class BrokerExecutorTest {
    @TempDir
    private Path directory;

    private String published(Broker broker, Publisher client, String... config) {
        try (TestNode node = new TestNode(directory, new BrokerExecutor(broker, () -> client))) {
            return TestNode.text(node.run(TestNode.task(TestNode.order(broker.text(), config), PAYLOAD)));
        }
    }

    @ParameterizedTest
    @CsvSource({"KAFKA, message", "NATS, message", "RABBITMQ, message.body"})
    void thePayloadIsTheMessageUnlessTheJobHasOne(Broker broker, String key) {
        assertThat(published(broker, job -> job.text(key))).isEqualTo(PAYLOAD);
        assertThat(published(broker, job -> job.text(key), key, "own")).isEqualTo("own");
    }

    @Test
    void pubSubGetsItsBytes() {
        assertThat(published(Broker.GCPPUBSUB, job -> new String(job.base64("data"), UTF_8)))
                .isEqualTo(PAYLOAD);
    }

    @Test
    void rabbitMqGetsItAsJsonAndNotBesideOtherBytes() {
        Publisher client = job -> job.text("message.content_type") + ":" + job.text("message.body");

        assertThat(published(Broker.RABBITMQ, client)).isEqualTo("application/json:" + PAYLOAD);
        assertThat(published(Broker.RABBITMQ, client, "message.content_type", "a/b"))
                .isEqualTo("a/b:" + PAYLOAD);
        assertThat(published(Broker.RABBITMQ, client, "message.base64Body", "AQI="))
                .isEqualTo(":");
    }
}
