package io.dkron.agent.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LogBufferTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration SOON = Duration.ofMillis(10);
    private static final int LINE = 10_000;

    private final CompletableFuture<Boolean> reading = new CompletableFuture<>();
    private final Queue<String> seen = new ConcurrentLinkedQueue<>();

    private static LogBuffer forThreeLines(Duration waitPerSecond, Duration burst, Duration stall) {
        return LogBuffer.start("pipe", new LogBuffer.Limits(3 * LINE, waitPerSecond, burst, stall, NEVER));
    }

    private void read(String line) {
        reading.join();
        seen.add(line);
    }

    private List<String> offer(LogBuffer buffer, int count) {
        List<String> lines = IntStream.range(0, count).mapToObj(String::valueOf).toList();
        lines.forEach(line -> buffer.offer(LINE, () -> read(line)));
        return lines;
    }

    private static Handler handler(Consumer<String> messages) {
        return new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord record) {
                messages.accept(record.getMessage());
            }
        };
    }

    @Test
    void aLineIsWrittenBeforeItsCallerGoesOnEvenIfThatIsInterrupted() {
        reading.complete(true);
        try (LogBuffer buffer = forThreeLines(NEVER, NEVER, NEVER)) {
            Thread.currentThread().interrupt();
            offer(buffer, 1);

            assertThat(seen).containsExactly("0");
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void aBurstLargerThanTheBufferArrivesWholeAndInOrder() {
        reading.complete(true);
        LogBuffer buffer = forThreeLines(Duration.ZERO, NEVER, NEVER);
        List<String> lines = offer(buffer, 1_000);
        buffer.close();

        assertThat(seen).containsExactlyElementsOf(lines);
    }

    @Test
    void linesBeyondTheBoundAreCountedAndReportedAtTheGap() {
        long before = LogBuffer.droppedLines();
        LogBuffer buffer = forThreeLines(SOON, SOON, NEVER);
        Logger logger = Logger.getLogger(LogBuffer.class.getName());
        Handler reports = handler(message -> buffer.offer(LINE, () -> read(message)));
        logger.addHandler(reports);
        try (buffer) {
            offer(buffer, 100_003);
            assertThat(LogBuffer.droppedLines() - before).isEqualTo(100_000);
            reading.complete(true);
            buffer.flush();
            offer(buffer, 1);
        } finally {
            logger.removeHandler(reports);
        }

        assertThat(seen).containsExactly("0", "1", "2", "log lines dropped count=100000 log=\"pipe\"", "0");
    }

    @Test
    void aStalledReaderFailsConfirmedWritesAndHoldsUpNoExit() {
        try (LogBuffer buffer = forThreeLines(NEVER, NEVER, SOON)) {
            for (String line : List.of("blocked", "refused")) {
                assertThatThrownBy(() -> buffer.write(LINE, () -> read(line))).hasMessageContaining("has stalled");
            }
            offer(buffer, 1);
        }
        reading.complete(true);

        await().untilAsserted(() -> assertThat(seen).containsExactly("blocked", "0"));
    }

    @Test
    void aFailedWriteIsCountedOrThrown() {
        long before = LogBuffer.droppedLines();
        LogBuffer.Write broken = () -> {
            throw new IOException("Broken pipe");
        };
        try (LogBuffer buffer = forThreeLines(NEVER, NEVER, NEVER)) {
            buffer.offer(LINE, broken);
            assertThatThrownBy(() -> buffer.write(LINE, broken)).hasMessageContaining("Broken pipe");
        }

        assertThat(LogBuffer.droppedLines() - before).isEqualTo(1);
    }

    @Test
    void aStalledLogOfTheContainerGetsEachRecordOnceAndBlocksNobody() {
        Logger container = Logger.getAnonymousLogger();
        container.addHandler(handler(this::read));
        Logger ours = Logger.getAnonymousLogger();
        ours.setParent(container);
        ContainerLogHandler handler = new ContainerLogHandler(ours);
        handler.attach();

        ours.severe("buffered");
        reading.complete(true);
        await().until(() -> !seen.isEmpty());
        handler.close();
        ours.severe("direct");

        assertThat(seen).containsExactly("buffered", "direct");
    }
}
