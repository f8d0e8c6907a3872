package io.dkron.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dkron.client.JsonMap;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

class TaskMethodsTest {
    @AutoClose
    private final FakeDkron dkron = new FakeDkron();

    record Item(String name, BigDecimal price) {}

    static class Shop {
        final List<Object> received = new CopyOnWriteArrayList<>();

        @DkronTask(parallel = 3, rate = "5/s", retries = 2, fields = "{\"tasks\": {\"limit\": 9}}")
        void shipItems(List<Item> items, JobRun run) {
            received.add(run.taskKey().orElseThrow());
            received.add(items);
        }

        @DkronTask
        void count(int number) {
            received.add(number);
        }
    }

    private DkronWorker start(JobRegistry jobs) {
        return DkronWorker.builder("billing", dkron.url()).start(jobs);
    }

    private JsonMap run(String key, String method, String payload) {
        dkron.offer(
                key,
                method,
                JsonMap.of(Map.of("task", Map.of("key", key, "payload", payload)))
                        .toString());
        return dkron.awaitEnd(key);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
    interface Payment {}

    record Card(int number) implements Payment {}

    static class Payments {
        @DkronTask(retryDelay = "30s", retryMaxDelay = "1h", retryBackoff = 1.5)
        void charge(List<Payment> payments, JobRun run) {
            throw run.isLastAttempt()
                    ? new IllegalStateException(new NoRetryException("declined"))
                    : new RetryAtException(Instant.parse("2030-01-01T00:00:00Z"), "busy");
        }
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void aPayloadIsWrittenByTheDeclaredType(Object mapper) {
        JobRegistry jobs = new JobRegistry(PayloadConverter.of(mapper)).addAnnotated(new Payments());

        DkronTasks.builder(DkronWorker.builder("billing", dkron.url()), jobs)
                .build()
                .schedule("charge", "a", List.of(new Card(4)));

        assertThat(dkron.taskCalls().get(0).body()).contains("[{\"@type\":\"card\",\"number\":4}]");
    }

    @Test
    void aMethodDecidesAboutItsRetry() {
        JobRegistry jobs = new JobRegistry().addAnnotated(new Payments());

        try (DkronWorker unused = start(jobs)) {
            dkron.offer("last", "charge", "{\"last_attempt\":true,\"task\":{\"key\":\"a\"}}");

            assertThat(run("first", "charge", "null").asMap())
                    .containsEntry("retry_at", "2030-01-01T00:00:00Z")
                    .doesNotContainKey("retry");
            assertThat(dkron.awaitEnd("last").asMap()).containsEntry("retry", false);
        }
        assertThat(jobs.declarations().get(0).fields().asMap())
                .containsAllEntriesOf(Map.of("retry_delay", "30s", "retry_max_delay", "1h", "retry_backoff", 1.5));
    }

    static Stream<Object> mappers() {
        return Stream.of(new ObjectMapper(), new JsonMapper());
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void aPayloadArrivesAsTheDeclaredType(Object mapper) throws Exception {
        Shop shop = new Shop();
        List<Item> items = List.of(new Item("tea", new BigDecimal("19.90")));
        PayloadConverter converter = PayloadConverter.of(mapper);
        String json = converter.toJson(items);

        try (DkronWorker unused = start(new JobRegistry(converter).addAnnotated(shop))) {
            run("order-17", "ship-items", json);
            run("empty", "ship-items", "null");
        }

        assertThat(json).isEqualTo("[{\"name\":\"tea\",\"price\":19.90}]");
        assertThat(shop.received).containsExactly("order-17", items, "empty", null);
    }

    @Test
    void aRunWithoutAFittingPayloadFailsAndSaysWhy() {
        Shop shop = new Shop();
        try (DkronWorker unused = start(new JobRegistry().addAnnotated(shop))) {
            dkron.offer("by-hand", "count");

            assertThat(run("a", "ship-items", "17").string("error").orElseThrow())
                    .contains("the payload of task a cannot be converted to java.util.List<");
            assertThat(run("b", "count", "null").string("error").orElseThrow()).endsWith("int: the task has none");
            assertThat(dkron.awaitEnd("by-hand").string("error").orElseThrow()).contains("runs only for tasks");
        }
        assertThat(shop.received).isEmpty();
    }

    @Test
    void onlyAWorkerWithATaskMethodAnnouncesTasks() {
        start(new JobRegistry().add("plain", "@daily", run -> {})).close();
        start(new JobRegistry().addAnnotated(new Shop())).close();

        List<JsonMap> registrations = dkron.requests("PUT");
        JsonMap last = registrations.get(registrations.size() - 1);
        assertThat(registrations.get(0).toString()).doesNotContain("\"tasks\"");
        assertThat(last.isTrue("tasks")).isTrue();
        assertThat(last.objects("jobs"))
                .containsExactly(JsonMap.parse("{\"name\": \"count\", \"tasks\": {}}"), JsonMap.parse("""
                        {"name": "ship-items", "retries": 2, "tasks": {"parallel": 3, "rate": "5/s", "limit": 9}}"""));
    }

    static Stream<Arguments> invalid() {
        return Stream.of(
                Arguments.of("both in that order", new Object() {
                    @DkronTask
                    public void swapped(JobRun run, String payload) {}
                }),
                Arguments.of("without type variables", new Object() {
                    @DkronTask
                    public <T> void generic(List<T> payload) {}
                }),
                Arguments.of("must not have @DkronJob too", new Object() {
                    @DkronJob
                    @DkronTask
                    public void both() {}
                }));
    }

    @ParameterizedTest
    @MethodSource("invalid")
    void aMethodThatCannotBeATaskIsRefused(String problem, Object bean) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new JobRegistry().addAnnotated(bean))
                .withMessageContainingAll("@DkronTask", problem);
    }
}
