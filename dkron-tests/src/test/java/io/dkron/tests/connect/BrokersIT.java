package io.dkron.tests.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublishResponse;
import com.google.pubsub.v1.PublisherGrpc;
import com.rabbitmq.client.ConnectionFactory;
import io.dkron.core.store.ServerProcess;
import io.dkron.core.store.TestCa;
import io.dkron.core.testing.Claims;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Manual;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.nats.client.Nats;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Jobs post to real brokers, and their consumers read it. */
class BrokersIT {
    private static final String TEXT = "grüße \"42\"";
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int PUBSUB = Claims.port();
    private static final AtomicInteger JOBS = new AtomicInteger();

    @AutoClose
    private static DkronProcess node;

    private static TestCa.Issued good;
    private static TestCa.Issued misnamed;
    private static String trusted;

    @BeforeAll
    static void start(@TempDir Path base) throws IOException {
        Path hosts = Files.writeString(
                base.resolve("hosts"),
                "127.0.0.1 localhost my-broker my_broker "
                        + InetAddress.getLocalHost().getHostName() + "\n");
        TestCa authority = new TestCa(base, "brokers");
        good = authority.issue("good", "/CN=broker", "IP:127.0.0.1", 2);
        misnamed = authority.issue("other", "/CN=other", "DNS:other.example", 2);
        trusted = "tlsRootCAsFile=" + authority.certificate();
        node = DkronProcess.in(base)
                .env("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts)
                .env("PUBSUB_EMULATOR_HOST", "127.0.0.1:" + PUBSUB)
                .start();
        assertThat(node.api()
                        .send("PUT", "/v1/secrets/broker", ("{\"value\":\"" + Servers.PASSWORD + "\"}").getBytes(UTF_8))
                        .status())
                .isBetween(200, 204);
    }

    /** Returns the output. */
    private static String run(ObjectNode job, String expectedState) {
        String name = job.path("name").asText();
        node.api().save(job);
        node.api().post("/v1/jobs/" + name + "/run");
        JsonNode run = await().atMost(PATIENCE)
                .until(
                        () -> node.api().executions(name).path(0),
                        last -> last.path("state").asText().matches("success|failed"));
        assertThat(run.path("state").asText()).as("%s", run).isEqualTo(expectedState);
        return run.path("output").asText();
    }

    /** Call it after another job has loaded the client library, which on a busy machine can outlast the default timeout. */
    private static void runTheManualsExample(String executor, String... changes) {
        run(Manual.job("2-jobs/brokers.md", executor, changes), "success");
    }

    /** A job; of equal keys the last counts. */
    private record Post(String executor, List<String> config) {
        static Post to(String executor, String... config) {
            return new Post(executor, List.of("timeout=100")).with(config);
        }

        Post with(String... more) {
            return new Post(
                    executor, Stream.concat(config.stream(), Stream.of(more)).toList());
        }

        private String output(String state) {
            String name = "post-" + JOBS.incrementAndGet();
            ObjectNode job = Api.base(name).put("executor", executor);
            ObjectNode keys = job.putObject("executor_config");
            config.stream().map(pair -> pair.split("=", 2)).forEach(pair -> keys.put(pair[0], pair[1]));
            return run(job, state);
        }

        String succeeds() {
            return output("success");
        }

        void fails(String reason) {
            assertThat(output("failed")).containsPattern(reason).doesNotContain(Servers.PASSWORD);
        }

        void failsWithout(ServerProcess broker) {
            broker.pause();
            with("timeout=2").fails("timed out|in time|timeout 2s");
            broker.kill();
            fails("Connection refused");
        }
    }

    @Test
    void kafka() {
        int secured = Claims.port();
        try (ServerProcess broker = Servers.kafka(secured, good)) {
            Post post =
                    Post.to("kafka", "brokerAddress=" + broker.machine(), "topic=orders", "key=k", "message=" + TEXT);
            assertThat(post.succeeds()).isEqualTo("Result: successfully produced the message on Kafka broker\n");
            try (var consumer = new KafkaConsumer<>(
                    Map.<String, Object>of("bootstrap.servers", broker.machine(), "auto.offset.reset", "earliest"),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                consumer.assign(List.of(new TopicPartition("orders", 0)));
                assertThat(consumer.poll(PATIENCE))
                        .extracting(read -> read.key() + read.value())
                        .containsExactly("k" + TEXT);
                post.with("key=").succeeds();
                assertThat(consumer.poll(PATIENCE))
                        .extracting(read -> read.key())
                        .containsExactly("");

                runTheManualsExample("kafka", "kafka1:9092,kafka2:9092", broker.machine());
                consumer.assign(List.of(new TopicPartition("billing", 0)));
                assertThat(consumer.poll(PATIENCE))
                        .extracting(read -> read.value())
                        .containsExactly("close");
            }
            Post login = post.with(
                    "brokerAddress=127.0.0.1:" + secured,
                    "tlsEnable=true",
                    "saslUsername=jobs",
                    "saslPassword=${secret:broker}",
                    "saslMechanism=sha512");
            login.with(trusted).succeeds();
            login.with("tlsInsecureSkipVerify=true").succeeds();
            login.fails("certification path");
            login.with(trusted, "brokerAddress=localhost:" + secured).fails("localhost");
            login.with(trusted, "saslPassword=\" a=\\").fails("Authentication failed");
            login.with("tlsEnable=false").fails("needs tlsEnable");
            post.with("message=" + "x".repeat(20_000)).fails("larger than");
            post.with("topic= ").fails("topic is empty");
            post.failsWithout(broker);
        }
    }

    @Test
    void nats() throws Exception {
        try (ServerProcess broker = Servers.nats()) {
            Post post = nats(broker, "nats");
            var consumer = Nats.connect("nats://jobs:" + Servers.PASSWORD + "@" + broker.machine());
            try {
                var orders = consumer.subscribe("orders");
                var billing = consumer.subscribe("billing");
                consumer.flush(PATIENCE);
                assertThat(post.succeeds()).isEqualTo("Result: Message successfully sent\n");
                assertThat(orders.nextMessage(PATIENCE).getData())
                        .asString(UTF_8)
                        .isEqualTo(TEXT);

                runTheManualsExample("nats", "nats1:4222", broker.machine());
                assertThat(billing.nextMessage(PATIENCE).getData())
                        .asString(UTF_8)
                        .isEqualTo("close");
            } finally {
                consumer.close();
            }
            post.with("password=wrong", "timeout=3600").fails("Authorization Violation"); // not only after an hour
            post.with("url=nats://" + broker.machine().replace("127.0.0.1", "my-broker"))
                    .succeeds();
            post.with("url=nats://" + broker.machine().replace("127.0.0.1", "my_broker"))
                    .succeeds();
            post.with("url=nats://no_broker").fails("no such host: no_broker");
            post.with("subject=closed").fails("Permissions Violation");
            post.failsWithout(broker);
        }
    }

    @Test
    void natsGoesOnToTheNextServerAfterARefusal() {
        try (ServerProcess strict = Servers.nats();
                ServerProcess other = Servers.nats()) {
            String both = "url=nats://jobs:wrong@" + strict.machine() + ",nats://" + other.machine();
            for (int i = 0; i < 8; i++) { // the client shuffles them
                nats(other, "nats").with(both, "timeout=3600").succeeds();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void natsDoesNotWaitForAServerThatHungUp(HangUp.When when) throws IOException {
        try (HangUp rude = new HangUp(when);
                ServerProcess other = Servers.nats()) {
            Post post = nats(other, "nats").with("timeout=3600");
            post.with("url=" + rude.url())
                    .fails(when == HangUp.When.AT_ONCE ? "error connecting" : "closed the connection");
            int before = rude.callers();
            for (int i = 0; i < 40 && rude.callers() == before; i++) { // the client shuffles them
                post.with("url=" + rude.url() + ",nats://" + other.machine()).succeeds();
            }
            assertThat(rude.callers()).isGreaterThan(before);
        }
    }

    private static Post nats(ServerProcess broker, String scheme) {
        return Post.to(
                "nats",
                "url=" + scheme + "://" + broker.machine(),
                "subject=orders",
                "message=" + TEXT,
                "userName=jobs",
                "password=" + Servers.PASSWORD);
    }

    @Test
    void natsMustHaveACertificateForItsName() {
        try (ServerProcess right = Servers.nats(good);
                ServerProcess wrong = Servers.nats(misnamed)) {
            nats(right, "tls").with(trusted).succeeds();
            nats(wrong, "tls").with(trusted).fails("No subject alternative");
            nats(wrong, "tls").with("tlsNoVerifyPeer=true").succeeds();
        }
    }

    @Test
    void natsSwitchesToTlsIfTheServerRequiresIt() {
        try (ServerProcess broker = Servers.nats(good)) {
            // Only a handshake can find that the JDK does not know this authority.
            nats(broker, "nats").fails("certification path");
            nats(broker, "nats").with(trusted).succeeds();
        }
    }

    @Test
    void rabbitmq() throws Exception {
        int secured = Claims.port();
        try (ServerProcess broker = Servers.rabbit(secured, good)) {
            String user = "://jobs:" + Servers.PASSWORD + "@";
            Post post = Post.to(
                    "rabbitmq",
                    "url=amqp" + user + broker.machine() + "/",
                    "queue.name=orders",
                    "message.body=" + TEXT,
                    "message.messageId=m1");
            post.fails("no queue takes");
            post.with("queue.create=true", "queue.durable=true").succeeds();
            ConnectionFactory consumers = new ConnectionFactory();
            consumers.setUri("amqp" + user + broker.machine());
            try (var consumer = consumers.newConnection()) {
                var read = consumer.createChannel().basicGet("orders", true);
                assertThat(read.getBody()).asString(UTF_8).isEqualTo(TEXT);
                assertThat(read.getProps().getMessageId()).isEqualTo("m1");

                runTheManualsExample("rabbitmq", "rabbit1:5672", broker.machine());
                assertThat(consumer.createChannel().basicGet("billing", true).getBody())
                        .asString(UTF_8)
                        .isEqualTo("close");
                consumer.createChannel()
                        .queueDeclare(
                                "full", true, false, false, Map.of("x-max-length", 0, "x-overflow", "reject-publish"));
            }
            post.with("url=amqp://jobs:${secret:broker}@" + broker.machine().replace("127.0.0.1", "my_broker"))
                    .succeeds();
            post.with("queue.name=full").fails("refused the message");
            post.with("exchange=none").fails("no exchange 'none'");
            post.with("url=amqp://jobs:wrong@" + broker.machine()).fails("ACCESS_REFUSED");
            post.with("url=amqp" + user + " x").fails("url must be");
            post.with("url=amqps" + user + "127.0.0.1:" + secured, trusted).succeeds();
            post.with("url=amqps" + user + "localhost:" + secured, trusted).fails("localhost");
            post.failsWithout(broker);
        }
    }

    @Test
    void gcppubsub() throws IOException {
        Post post = Post.to(
                "gcppubsub", "project=shop", "topic=orders", "data=aGk=", "attributes={\"a\":\"1\",\"b\":\"ü\"}");
        post.fails("Connection refused");
        List<PublishRequest> read = new CopyOnWriteArrayList<>();
        AtomicInteger outages = new AtomicInteger();
        Server broker = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", PUBSUB))
                .addService(new PublisherGrpc.PublisherImplBase() {
                    @Override
                    public void publish(PublishRequest request, StreamObserver<PublishResponse> answer) {
                        if (outages.getAndDecrement() > 0) {
                            answer.onError(Status.UNAVAILABLE.asException());
                        } else if (request.getTopic().equals("projects/shop/topics/orders")) {
                            read.add(request);
                            answer.onNext(PublishResponse.newBuilder()
                                    .addMessageIds("77")
                                    .build());
                            answer.onCompleted();
                        } else if (!request.getTopic().endsWith("silent")) {
                            answer.onError(Status.NOT_FOUND
                                    .withDescription("no such topic")
                                    .asException());
                        }
                    }
                })
                .build()
                .start();
        try {
            assertThat(post.succeeds()).isEqualTo("77");
            assertThat(read.get(0).getMessages(0).getData().toStringUtf8()).isEqualTo("hi");
            assertThat(read.get(0).getMessages(0).getAttributesMap()).isEqualTo(Map.of("a", "1", "b", "ü"));
            runTheManualsExample("gcppubsub");
            assertThat(read.get(1).getMessages(0).getData().toStringUtf8()).isEqualTo("close");
            outages.set(4);
            assertThat(post.succeeds()).isEqualTo("77");
            outages.set(5);
            post.fails("UNAVAILABLE");
            assertThat(outages).hasValue(0);
            post.with("topic=none").fails("no such topic");
            post.with("attributes={\"a\":1}").fails("object of strings");
            post.with("topic=silent", "timeout=1").fails("DEADLINE_EXCEEDED|timeout 1s");
        } finally {
            broker.shutdownNow();
        }
    }
}
