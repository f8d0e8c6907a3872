package io.dkron.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.JsonMap;
import io.dkron.client.TaskRequest;
import io.dkron.worker.FakeDkron.TaskCall;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutboxTest extends OutboxFixture {
    @AutoClose
    private final TaskLog log = new TaskLog();

    private List<JsonMap> batch(int call) {
        return JsonMap.parse("{\"tasks\":" + dkron.taskCalls().get(call).body() + "}")
                .objects("tasks");
    }

    /** As the first release of the outbox wrote it. */
    private void insertOldRow(String key) throws SQLException {
        execute("""
                INSERT INTO dkron_outbox (app, name, task_key, request) VALUES ('billing', 'remind', '%s',
                '{"fields":{"partition":"p"},"payload":"17","replace":false,"id":"old"}')""".formatted(key));
    }

    @Test
    void whatALaterRowCancelsOrReplacesIsNeverSentEvenFromAnotherPage() throws SQLException {
        tasks.schedule("remind", "cancelled", 1);
        tasks.schedule("remind", "replaced", 1);
        tasks.schedule("remind", TaskRequest.of("replaced").withReplace(), 2);
        for (int i = 0; i < 250; i++) {
            tasks.schedule("filler", "k" + i, null);
        }
        tasks.cancel("remind", "cancelled");
        tasks.schedule("remind", TaskRequest.of("replaced").withReplace(), 3);

        commitAndAwaitAPass("1");

        assertThat(dkron.taskChanges())
                .filteredOn(call -> call.contains("remind"))
                .containsExactly("DELETE billing-remind/cancelled", "PUT billing-remind/replaced");
        assertThat(dkron.taskCalls())
                .filteredOn(call -> call.call().startsWith("PUT"))
                .singleElement()
                .matches(call -> call.body().contains("\"payload\":3"));
        assertThat(dkron.taskChanges())
                .filteredOn("POST billing-filler"::equals)
                .hasSize(3);
    }

    @Test
    void aBatchKeepsTheOrderOfKeysAndPartitions() throws SQLException {
        tasks.schedule("remind", TaskRequest.of("a").withPartition("p"), null);
        tasks.cancel("remind", "unrelated");
        tasks.schedule("remind", TaskRequest.of("b").withPartition("p"), null);
        tasks.schedule("remind", TaskRequest.of("c").withPartition("p").withReplace(), null);
        tasks.schedule("remind", "d", 1);
        tasks.schedule("remind", "d", 2);

        commitAndAwaitAPass("1");

        assertThat(dkron.taskChanges())
                .containsExactly(
                        "DELETE billing-remind/unrelated",
                        "POST billing-remind",
                        "PUT billing-remind/c",
                        "PUT billing-remind/d",
                        "PUT billing-remind/d");
        assertThat(batch(1)).map(task -> task.string("key").orElseThrow()).containsExactly("a", "b");
    }

    @Test
    void aTaskWithoutATimeKeepsItsPlaceInItsPartition() throws SQLException {
        tasks.schedule("remind", TaskRequest.of("a").withPartition("p"), null);
        tasks.schedule("remind", TaskRequest.of("b").withPartition("p").withDelay(Duration.ZERO), null);
        tasks.schedule("remind", TaskRequest.of("c").withPartition("p"), null);

        commitAndAwaitAPass("1");

        assertThat(batch(0))
                .map(task -> task.instant("at").orElseThrow())
                .hasSize(3)
                .isSorted();
    }

    @Test
    void rowsOfTheOlderLibraryAreSentAndNotOvertaken() throws SQLException {
        insertOldRow("a");
        tasks.schedule("remind", TaskRequest.of("b").withPartition("p"), null);

        commitAndAwaitAPass("1");

        assertThat(batch(0).get(0).integer("payload")).hasValue(17);
        assertThat(batch(0))
                .map(task -> task.instant("at").orElseThrow())
                .hasSize(2)
                .isSorted();
    }

    @Test
    void theLargestPayloadsFitAndShareNoRequestBeyondTheServersLimit() throws SQLException {
        String text = "\uD83D\uDE00".repeat(16_383);
        for (int i = 0; i < 20; i++) {
            tasks.schedule("remind", TaskRequest.of("k" + i).withPayloadJson('"' + text + '"'), null);
        }

        commitAndAwaitAPass("1");

        assertThat(batch(0).get(0).string("payload")).contains(text);
        assertThat(dkron.taskCalls()).allMatch(call -> call.body().getBytes(UTF_8).length < 1 << 20);
    }

    @Test
    void theAgeIsThatOfTheOldestRowThatWaits() throws SQLException {
        dkron.refuseTasks(call -> "503 no-leader");
        tasks.cancel("remind", "a");
        execute("UPDATE dkron_outbox SET request = '{\"cancel\":true,\"id\":\"1\",\"written\":\"%s\"}'"
                .formatted(Instant.now().minus(Duration.ofHours(3))));
        connection.commit();

        await().until(() -> instance.outboxAge().orElseThrow().toHours() == 3);
        dkron.refuseTasks(call -> "");
        await().until(() -> instance.outboxAge().orElseThrow().isZero());
    }

    @Test
    void aCommittedChangeIsSentWholeAndRepeatedUnderOneKey() throws SQLException {
        dkron.refuseTasks(call -> dkron.taskCalls().isEmpty() ? "503 no-leader" : "");
        tasks.schedule("remind", "rolled-back", null);
        connection.rollback();
        TaskRequest request = TaskRequest.of("a")
                .withDelay(Duration.ofDays(3))
                .withPartition("p")
                .withReplace();
        tasks.schedule("remind", request, new BigDecimal("19.90"));

        commitAndAwaitAPass("1");

        TaskCall sent = dkron.taskCalls().get(0);
        assertThat(dkron.taskChanges()).containsExactly("PUT billing-remind/a");
        assertThat(dkron.taskCalls().get(1)).isEqualTo(sent);
        assertThat(sent.query()).isEqualTo("replace=true");
        assertThat(sent.body())
                .contains("\"payload\":19.90", "\"partition\":\"p\"", "\"at\":\"")
                .doesNotContain("\"in\"");
        assertThat(keysWhere("name = 'remind'")).isEmpty();
    }

    @Test
    void aRowThatWaitsHoldsBackOnlyItsKeyAndItsPartition() throws SQLException {
        dkron.refuseTasks(call -> call.equals("PUT billing-remind/a") ? "500 internal" : "");
        tasks.schedule("remind", TaskRequest.of("a").withPartition("p").withReplace(), null);
        tasks.schedule("remind", "a", null);
        tasks.schedule("remind", TaskRequest.of("b").withPartition("p").withReplace(), null);
        tasks.schedule("remind", "c", null);

        commitAndAwaitAPass("1");
        assertThat(dkron.taskChanges()).containsExactly("PUT billing-remind/c");

        dkron.refuseTasks(call -> "");
        await().until(() -> dkron.taskChanges().size() == 4);
        assertThat(dkron.taskChanges())
                .endsWith("PUT billing-remind/a", "PUT billing-remind/b", "PUT billing-remind/a");
    }

    @Test
    void aFullOrUndeclaredJobHoldsBackNoOtherJobAndAFullOneNoCancellation() throws SQLException {
        dkron.refuseTasks(call -> call.matches("(PUT|POST) billing-full.*")
                ? "429 task-limit"
                : call.contains("-new/") ? "404 job-not-found" : "");
        tasks.schedule("full", "a", null);
        tasks.schedule("full", "b", null);
        tasks.schedule("new", "c", null);
        tasks.cancel("full", "earlier");

        commitAndAwaitAPass("1");

        assertThat(dkron.taskChanges()).containsExactly("DELETE billing-full/earlier");
        assertThat(keysWhere("refusal IS NULL AND name <> 'marker'")).containsOnly("a", "b", "c");
    }

    @ParameterizedTest
    @CsvSource({
        "scheduled,false,true",
        "failed,false,true",
        "scheduled,true,false",
        "running,false,false",
        "success,false,false"
    })
    void aReplacementThatWaitsInAFullJobCancelsOnlyAnOlderTaskThatTakesRoom(
            String state, boolean changed, boolean cancels) throws SQLException {
        dkron.refuseTasks(call -> call.endsWith("/new") ? "429 task-limit" : "");
        dkron.showTasksAs("{\"state\":\"" + state + "\",\"changed\":" + changed + "}");
        tasks.schedule("remind", TaskRequest.of("new").withPartition("p"), null);
        tasks.schedule("remind", TaskRequest.of("a").withPartition("p").withReplace(), null);

        commitAndAwaitAPass("1");
        commitAndAwaitAPass("2");

        assertThat(dkron.taskChanges())
                .filteredOn(call -> !call.startsWith("GET"))
                .isEqualTo(cancels ? List.of("DELETE billing-remind/a") : List.of());
        assertThat(keysWhere("name = 'remind'")).containsOnly("new", "a");
    }

    @Test
    void aReplacementPassesAWaitingAdditionThatIsDueLater() throws SQLException {
        dkron.refuseTasks(call -> call.endsWith("/new") ? "429 task-limit" : "");
        tasks.schedule("remind", TaskRequest.of("new").withPartition("p").withDelay(Duration.ofDays(3)), null);
        tasks.schedule("remind", TaskRequest.of("a").withPartition("p").withReplace(), null);

        commitAndAwaitAPass("1");

        assertThat(dkron.taskChanges()).containsExactly("PUT billing-remind/a");
    }

    @Test
    void aRefusedOrDamagedRowIsKeptAndLoggedOnce() throws SQLException {
        dkron.refuseTasks(call -> call.startsWith("POST") || call.endsWith("/a") ? "400 invalid-task" : "");
        execute("INSERT INTO dkron_outbox (app, name, task_key, request) VALUES"
                + " ('billing', 'remind', 'damaged', '{'), ('shop', 'remind', 'foreign', '{')");
        tasks.schedule("remind", "a", null);
        tasks.schedule("remind", "b", null);

        commitAndAwaitAPass("1");
        commitAndAwaitAPass("2");

        assertThat(dkron.taskChanges()).containsExactly("PUT billing-remind/b");
        assertThat(keysWhere("refusal IS NOT NULL")).containsOnly("damaged", "a");
        assertThat(keysWhere("app = 'shop'")).containsOnly("foreign");
        assertThat(log.errors).hasSize(2).anyMatch(line -> line.contains("key=a") && line.contains("400"));
    }

    @Test
    void aRefusedReplacementLeavesTheEarlierRowInForce() throws SQLException {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        dkron.refuseTasks(call -> call.endsWith("/a") && isFirst.getAndSet(false) ? "400 invalid-task" : "");
        tasks.schedule("remind", "a", 1);
        tasks.schedule("remind", TaskRequest.of("a").withReplace(), 2);
        tasks.schedule("remind", "a", 3);

        commitAndAwaitAPass("1");
        commitAndAwaitAPass("2");

        assertThat(dkron.taskCalls())
                .filteredOn(call -> call.call().endsWith("/a"))
                .map(call -> call.body().replaceAll(".*\"payload\":(\\d).*", "$1"))
                .endsWith("1", "3");
    }

    @Test
    void aRowOfAnotherWriterNeedsOnlyAPayloadAndIsRefusedIfItsMeaningIsUnclear() throws SQLException {
        execute("""
                INSERT INTO dkron_outbox (app, name, task_key, request) VALUES
                ('billing', 'remind', 'no-payload', '{"order": 17}'),
                ('billing', 'remind', 'object', '{"payload": {"order": 17}}'),
                ('billing', 'remind', 'no-id', '{"cancel": true}'),
                ('billing', 'remind', 'text', '{"payload": "null", "id": "1", "cancel": "true"}'),
                ('billing', 'remind', 'good', '{"payload": "17"}')""");

        commitAndAwaitAPass("1");

        assertThat(dkron.taskChanges()).containsExactly("PUT billing-remind/good");
        assertThat(keysWhere("refusal IS NOT NULL")).containsOnly("no-payload", "object", "no-id", "text");
    }
}
