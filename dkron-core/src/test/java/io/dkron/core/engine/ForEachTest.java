package io.dkron.core.engine;

import static io.dkron.core.engine.TilesBench.variable;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForEachTest {
    private static final String GATHERED = "DKRON_FROM_TILES_CONVERT_ITEMS";

    private final TilesBench tiles = new TilesBench();
    private final Bench bench = tiles.bench;
    private final ChainBench chains = tiles.chains;

    private void start(String list, String... ofConvert) {
        tiles.head();
        tiles.steps("", ofConvert);
        bench.run("tiles");
        tiles.find(list);
    }

    private static String numbers(int count) {
        return IntStream.range(0, count).boxed().toList().toString();
    }

    private String output() {
        return new String(tiles.stepRun().output().bytes(), StandardCharsets.UTF_8).strip();
    }

    @Test
    void p56TheFollowerGetsAllResultsInTheOrderOfTheList() {
        start("['a b',{'x':1},'c']", "'tasks':{'parallel':2}");
        assertThat(tiles.items()).containsExactly("a b", "{\"x\":1}");
        assertThat(variable(bench.orders.get(1), "DKRON_ITEM_INDEX")).isEqualTo("1");
        assertThat(variable(bench.orders.get(1), "DKRON_CHAIN_RUN"))
                .isEqualTo(chains.newest().id());
        assertThat(variable(bench.orders.get(1), "DKRON_FROM_TILES_FIND_LIST")).isNull();
        chains.report(bench.orders.remove(1), 0, Map.of());
        tiles.convert();

        assertThat(variable(chains.order("tiles-publish"), GATHERED)).isEqualTo("[{\"of\":\"a b\"},{},{\"of\":\"c\"}]");
        assertThat(chains.keys(StoredKinds.ITEMS)).isEmpty();
        assertThat(chains.keys(StoredKinds.TASKS)).isEmpty();
        assertThat(bench.job("tiles-convert").state().successCount()).isEqualTo(1);
    }

    @Test
    void anEmptyListSucceeds() {
        start("[]");
        assertThat(variable(chains.order("tiles-publish"), GATHERED)).isEqualTo("[]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {"{'a':1}|is an object", "a,b|must be a JSON array", "['\\u0000']|NUL", "1001|the limit is 1000"})
    void aBadListFailsTheStepEvenIfFailuresAreAllowed(String list, String message) {
        start(list.equals("1001") ? numbers(1_001) : list, "'allow_failure':true");
        assertThat(bench.orders).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.FAILED);
        assertThat(output()).contains("the list list in the result of tiles-find", message);
    }

    @Test
    void aMissingKeyFailsTheStep() {
        tiles.head();
        tiles.steps("");
        bench.run("tiles");
        chains.succeed("tiles-find");
        assertThat(output()).contains("is missing");
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.FAILED);
    }

    @Test
    void aResumeRepeatsOnlyTheItemsThatFailedOfAThousand() {
        start(numbers(1_000), "'tasks':{'parallel':20}");
        assertThat(tiles.convert("7", "993")).hasSize(1_000);
        assertThat(output()).startsWith("998 of 1000 items succeeded\nitem 7: exit status 1");
        tiles.runs.restart();

        chains.resume();
        assertThat(tiles.convert("993")).containsExactly("7", "993");
        chains.resume();
        tiles.runs.restart();
        assertThat(tiles.convert()).containsExactly("993");
        assertThat((List<?>) Json.read(variable(chains.order("tiles-publish"), GATHERED)))
                .isEqualTo(IntStream.range(0, 1_000)
                        .mapToObj(item -> Map.of("of", "" + item))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"tiles-find", "tiles-convert"})
    void aResumeFromTheStepOrItsParentRepeatsAllItems(String from) {
        start("['a','b']");
        tiles.convert("b");
        tiles.product.days.resume(chains.newest(), from);
        if (from.equals("tiles-find")) {
            tiles.find("['a','b']");
        }
        assertThat(tiles.convert()).containsExactly("a", "b");
    }

    @Test
    void anItemIsRetriedAfterItsPauseAcrossAFailover() {
        start("['a','b']", "'retries':1,'retry_delay':'1m'");
        tiles.convert("a");
        tiles.runs.restart();
        assertThat(bench.orders).isEmpty();
        bench.pass(Duration.ofMinutes(2));
        assertThat(variable(chains.order("tiles-convert"), "DKRON_ATTEMPT")).isEqualTo("2");
        assertThat(tiles.convert()).containsExactly("a");
        assertThat(chains.states()).contains("tiles-publish=running");
    }

    @Test
    void resultsThatAreTooLargeFailOnlyTheStepThatReadsThem() {
        start(numbers(20));
        for (int i = 0; i < 20; i++) {
            chains.succeed("tiles-convert", Map.of("text", "x".repeat(4_000)));
        }
        assertThat(chains.states()).contains("tiles-convert=success", "tiles-publish=failed");
        assertThat(chains.step("tiles-publish").reason().code()).isEqualTo("results-too-large");
    }

    @Test
    void aCancelledStepEndsAfterItsItemsAndKeepsTheirSuccesses() {
        start("['a','b','c']", "'tasks':{'parallel':1}");
        chains.succeed("tiles-convert");
        bench.step(new Event.CancelChainRun(
                bench.now, bench.request(), chains.newest().id()));
        assertThat(chains.states()).contains("tiles-convert=running");
        tiles.obeyCancellations();
        assertThat(bench.orders).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.CANCELLED);

        chains.resume();
        assertThat(tiles.convert()).containsExactly("b", "c");
    }

    @Test
    void theDeadlineStopsTheItemsAndFailsTheStep() {
        start("['a','b']", "'tasks':{'parallel':1},'chain_timeout':'1m'");
        bench.pass(Duration.ofMinutes(1));
        tiles.obeyCancellations();
        assertThat(bench.orders).isEmpty();
        assertThat(chains.step("tiles-convert").reason().code()).isEqualTo("chain-timeout");
    }

    @Test
    void noItemGetsTheCommandOfAJobThatHasLostForEach() {
        start("['a','b']", "'tasks':{'parallel':1}");
        tiles.step("convert", "find");
        tiles.obeyCancellations();
        assertThat(bench.orders).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.CANCELLED);
    }

    @Test
    void deletingTheJobDeletesTheRecordsOfItsItems() {
        start(numbers(100));
        assertThat(chains.keys(StoredKinds.ITEMS)).hasSize(10);
        assertThat(bench.delete("tiles-convert", true).done()).isTrue();
        tiles.convert();
        assertThat(chains.keys(StoredKinds.ITEMS)).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.CANCELLED);
    }

    @Test
    void itemsShareAPoolOfOneSlotAndTheStepTakesNone() {
        tiles.runs.queue.pool("db", 1);
        start("['a','b']", "'pools':{'db':1}");
        assertThat(tiles.items()).containsExactly("a");
        assertThat(tiles.convert()).containsExactly("a", "b");
    }

    @Test
    void aRequestGetsItsItemAsTheBodyAndInNoHeader() {
        start("['a\\nb']", "'executor':'http','executor_config':{'method':'POST','url':'http://localhost/'}");
        RunOrder order = chains.order("tiles-convert");
        assertThat(order.payloadInPlaceOf("body")).contains("\"a\\nb\"");
        assertThat(order.variables().headers()).containsKey("Dkron-Item-Index").doesNotContainKey("Dkron-Item");
    }

    @Test
    void aStepWhoseItemsTakeLongHasStartedInTime() {
        start("['a']", "'expect':{'start_within':'1m'}");
        bench.pass(Duration.ofMinutes(5));
        bench.passInSeconds(2);
        assertThat(bench.job("tiles-convert").state().watch().alerts()).isEmpty();
    }

    @Test
    void callersCannotAddTasksToIt() {
        start("[]", "'tasks':{'parallel':1}");
        assertThat(tiles.runs.queue.ask(request -> new Event.ChangeTasks(
                        bench.now, request, new JobName("tiles-convert"), TaskFixture.adding(false, "'key':'k'"))))
                .isInstanceOf(Outcome.TasksRefused.class);
    }

    @Test
    void aStepWithOnFailureRunsOnceAfterAllOthersAndIsToldWhichFailed() {
        tiles.head();
        tiles.steps("");
        tiles.step("other", "");
        tiles.step(
                "alert",
                "",
                "'on_failure':true,'needs':[{'job':'tiles-publish','on':'failure'},{'job':'tiles-other','on':'failure'}]");
        bench.run("tiles");
        chains.fail("tiles-find", 1);
        assertThat(bench.orders).hasSize(1);
        chains.fail("tiles-other", 1);
        assertThat(variable(chains.order("tiles-alert"), "DKRON_FAILED_STEPS")).isEqualTo("tiles-find tiles-other");
        chains.succeed("tiles-alert");

        chains.resume();
        chains.succeed("tiles-other");
        tiles.find("[]");
        chains.succeed("tiles-publish");
        assertThat(bench.orders).isEmpty();
        assertThat(chains.newest().state()).isEqualTo(ChainRun.State.SUCCESS);
    }
}
