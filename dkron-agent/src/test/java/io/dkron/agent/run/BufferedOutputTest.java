package io.dkron.agent.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.executor.call.CallRun;
import io.dkron.core.execution.LogLimits;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BufferedOutputTest {
    /** Has no thread, so no output moves for its age. */
    private final ScheduledThreadPoolExecutor stopped = new ScheduledThreadPoolExecutor(1, work -> null);

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        stopped.shutdownNow();
    }

    private BufferedOutput output(String... parts) {
        BufferedOutput output =
                new BufferedOutput(directory.resolve("run"), TestNode.settings(directory), stopped, () -> {});
        for (String part : parts) {
            output.write(("-" + part).getBytes(UTF_8), 1, part.length());
        }
        return output;
    }

    @Test
    void aShortOutputNeedsNoFile() {
        BufferedOutput output = output("one ", "two");
        assertThat(output.read(-3, 2).bytes()).asString(UTF_8).isEqualTo("tw");
        assertThat(output.read(99, Integer.MAX_VALUE).bytes()).isEmpty();

        output.end();

        assertThat(output.tail(100).bytes()).asString(UTF_8).isEqualTo("one two");
        assertThat(output.directory()).as("nobody would delete it").doesNotExist();
    }

    @Test
    void aLargeOutputMovesWithItsBeginning() {
        String more = "x".repeat(BufferedOutput.MOST);
        output("one ", more, " two");
        assertThat(directory.resolve("run/output")).hasContent("one " + more + " two");
    }

    @Test
    void anExecutorThatAsksForTheFileFindsWhatItPrinted() {
        assertThat(output("one").file()).hasContent("one");
    }

    @Test
    void whatFindsNoPlaceIsReportedAsLost() throws IOException {
        Files.createFile(directory.resolve("run"));
        BufferedOutput output = output("one", "x".repeat(5_000));
        assertThat(output.lost()).contains("cannot make", "5000 bytes are missing");
        assertThat(output.tail(100).bytes()).asString(UTF_8).isEqualTo("one");
    }

    @Test
    void theOutputOfARunThatGoesOnReachesTheDisk() {
        try (TestNode node = new TestNode(directory, new Printing())) {
            node.accept(TestNode.order("printing", "stay", "true"));
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(
                            () -> assertThat(directory.resolve("runs/1/output")).hasContent("hello"));
        }
    }

    @Test
    void anUnreportedOutputIsReadFromItsResultAlsoAfterARestart() {
        RunOrder order = TestNode.order("printing");
        try (TestNode node = new TestNode(directory, new Printing())) {
            assertThat(TestNode.text(node.run(order))).isEqualTo("hello");
        }
        try (TestNode node = new TestNode(directory)) {
            assertThat(node.runner.output(order.key(), 1, 3).orElseThrow().bytes())
                    .asString(UTF_8)
                    .isEqualTo("ell");
        }
    }

    @Test
    void aShortOutputIsKeptIfItsJobSaysSo() {
        RunOrder order = TestNode.order("printing").keeping(new LogLimits(Optional.empty(), Optional.empty()));
        try (TestNode node = new TestNode(directory, new Printing())) {
            node.run(order);
            await().atMost(Duration.ofSeconds(60)).until(() -> node.runner.running() == 0);
            node.runner.acknowledge(List.of(order.key()));
            assertThat(node.runner.output(order.key(), 0, 100).orElseThrow().bytes())
                    .asString(UTF_8)
                    .isEqualTo("hello");
        }
    }

    @Test
    void resultsAreWrittenWhileManyOtherRunsStayOpen() {
        try (TestNode node = new TestNode(directory, new Printing())) {
            for (int i = 0; i < 20; i++) {
                node.accept(TestNode.order("printing", "stay", "true"));
            }
            for (int i = 0; i < 10; i++) {
                assertThat(TestNode.text(node.run(TestNode.order("printing")))).isEqualTo("hello");
            }
        }
    }

    /** Prints a word, and ends unless it is told to stay. */
    private static final class Printing implements Executor {
        @Override
        public String name() {
            return "printing";
        }

        @Override
        public List<ConfigKey> keys() {
            return List.of();
        }

        @Override
        public Run start(RunContext context) {
            CallRun run = new CallRun(context, "", Duration.ZERO);
            run.print("hello");
            if (!context.order().config().containsKey("stay")) {
                run.succeed();
            }
            return run;
        }
    }
}
