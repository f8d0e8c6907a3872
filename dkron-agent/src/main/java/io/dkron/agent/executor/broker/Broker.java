package io.dkron.agent.executor.broker;

import io.dkron.agent.executor.call.CallTls;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.ConfigKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The kinds of brokers, with the keys that the original Dkron gives them. */
public enum Broker {
    KAFKA("kafka.KafkaPublisher", "topic"),
    NATS("nats.NatsPublisher", "subject"),
    RABBITMQ("rabbitmq.RabbitPublisher", "queue.name"),
    GCPPUBSUB("pubsub.PubSubPublisher", "topic");

    private final String publisher;
    private final String target;

    Broker(String publisher, String target) {
        this.publisher = "io.dkron.brokers." + publisher;
        this.target = target;
    }

    /** The name of its executor, and of the folder with its client. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    String publisher() {
        return publisher;
    }

    /** The key that says where the message goes. */
    String target() {
        return target;
    }

    /** The order's configuration, with the payload of its task as the message unless the job has one. */
    Map<String, String> config(RunOrder order) {
        Map<String, String> config = new HashMap<>(order.config());
        switch (this) {
            case KAFKA, NATS -> order.payloadInPlaceOf("message").ifPresent(json -> config.put("message", json));
            case RABBITMQ ->
                order.payloadInPlaceOf("message.body", "message.base64Body").ifPresent(json -> {
                    config.put("message.body", json);
                    config.merge("message.content_type", "application/json", (own, type) -> own.isEmpty() ? type : own);
                });
            case GCPPUBSUB ->
                order.payloadInPlaceOf("data")
                        .ifPresent(json -> config.put(
                                "data", Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8))));
        }
        return config;
    }

    List<ConfigKey> keys() {
        List<ConfigKey> keys = new ArrayList<>(ownKeys());
        keys.add(key("timeout", "Seconds to wait for the acknowledgement. Empty: the job's timeout, or else 30."));
        if (this != GCPPUBSUB) {
            keys.addAll(CallTls.keys());
        }
        return List.copyOf(keys);
    }

    private List<ConfigKey> ownKeys() {
        return switch (this) {
            case KAFKA ->
                List.of(
                        needed("brokerAddress", "host:port of brokers, separated by commas."),
                        needed("topic", "Where the message goes."),
                        key("key", "The key of the message, which chooses the partition; empty by default."),
                        key("message", "The text to send."),
                        key("tlsEnable", "true: connect by TLS."),
                        key("tlsInsecureSkipVerify", "true: any certificate of the broker is accepted."),
                        key("saslUsername", "The user to log in as."),
                        new ConfigKey("saslPassword", false, true, "The user's password."),
                        key("saslMechanism", "sha256 or sha512 for SCRAM, or plain."),
                        key("debug", "true: print partition and offset."));
            case NATS ->
                List.of(
                        needed("url", "nats://host:port of servers, separated by commas; tls:// for TLS."),
                        needed("subject", "Where the message goes."),
                        key("message", "The text to send."),
                        key("userName", "The user to log in as."),
                        new ConfigKey("password", false, true, "The user's password."),
                        key("debug", "true: print the server's name and version."));
            case RABBITMQ ->
                List.of(
                        new ConfigKey("url", true, true, "amqp://user:password@host:port/vhost; amqps:// for TLS."),
                        needed("queue.name", "The queue, and the routing key."),
                        key("exchange", "The exchange; by default the one that routes by the queue's name."),
                        key("queue.create", "true: declare the queue."),
                        key("queue.durable", "true: a declared queue survives a restart."),
                        key("queue.auto_delete", "true: it ends with its last consumer."),
                        key("queue.exclusive", "true: it ends with this run."),
                        key("message.body", "The text to send."),
                        key("message.base64Body", "Bytes to send instead, in base64."),
                        key("message.content_type", "The media type; text/plain."),
                        key("message.delivery_mode", "2: the broker writes the message to its disk."),
                        key("message.messageId", "The id of the message."));
            case GCPPUBSUB ->
                List.of(
                        needed("project", "The project of the topic."),
                        needed("topic", "Where the message goes."),
                        key("data", "The bytes to send, in base64."),
                        key("attributes", "JSON object of strings."));
        };
    }

    private static ConfigKey needed(String name, String text) {
        return new ConfigKey(name, true, false, text);
    }

    private static ConfigKey key(String name, String text) {
        return new ConfigKey(name, false, false, text);
    }
}
