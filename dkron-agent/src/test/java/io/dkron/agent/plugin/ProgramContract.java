package io.dkron.agent.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.run.TestNode;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.Trigger;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunResult;
import io.dkron.core.processor.ProcessorContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds for plug-ins that are programs. Executors print their process id first, then the job and {@code say}. */
@Tag("slow")
abstract class ProgramContract {
    static final String FACTS = " trial here true 1 1 1970-01-01 01:00:00.000005 +0000 UTC map[to:ü]\n";

    @TempDir
    Path folder;

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);

    /** Makes the plug-in that the file's name asks for. */
    abstract void install(Path file) throws IOException;

    Plugins with(String name) throws IOException {
        install(folder.resolve("dkron-" + name));
        return PluginLoader.load(folder);
    }

    private TrialRun trial(String key, String value) {
        return TrialRun.of("plug-in", Map.of(key, value), folder, workers);
    }

    private static RunResult end(Run run) {
        return run.result().toCompletableFuture().join();
    }

    private static ProcessHandle process(TrialRun run) {
        await().atMost(Duration.ofMinutes(1)).until(() -> run.printed().size() > 0);
        return ProcessHandle.of(Long.parseLong(
                        run.printed().toString(UTF_8).lines().findFirst().orElseThrow()))
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v2"})
    void olderGenerationsRunJobs(String name) throws IOException {
        try (Plugins plugins = with("executor-" + name)) {
            TrialRun good = trial("say", "grüß");
            assertThat(end(plugins.executors().get(name).start(good)).error()).isEmpty();
            assertThat(good.printed().toString(UTF_8)).matches("\\d+\ntrial grüß");
            assertThat(end(plugins.executors().get(name).start(trial("fail", "no disk")))
                            .error())
                    .isEqualTo("no disk");
        }
    }

    @Test
    void c149AndF58AndF59AKilledPluginIsStartedAgainAndEndsWithItsNode() throws IOException {
        ProcessHandle second;
        Path cancelled = folder.resolve("cancelled");
        try (Plugins plugins = with("executor-v4")) {
            TrialRun waiting = trial("wait", cancelled.toString());
            Run killed = plugins.executors().get("v4").start(waiting);
            process(waiting).destroyForcibly();
            assertThat(end(killed).error()).startsWith("the plug-in gave no result");

            TrialRun next = trial("wait", cancelled.toString());
            Run again = plugins.executors().get("v4").start(next);
            second = process(next);
            assertThat(plugins.troubles()).isEmpty();
            again.stop(Run.StopReason.CANCEL);
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(cancelled));
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> !second.isAlive());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
    void runsGoOnAfterTheTemporaryFolderWasCleaned() throws IOException {
        try (Plugins plugins = with("executor-v4")) {
            Executor program = plugins.executors().get("v4");
            TrialRun first = trial("say", "hi");
            end(program.start(first));
            String variables = new String(
                    Files.readAllBytes(Path.of("/proc/" + process(first).pid() + "/environ")), UTF_8);
            Path sockets = Path.of(variables.replaceFirst("(?s).*PLUGIN_UNIX_SOCKET_DIR=([^\0]+).*", "$1"));
            Files.move(sockets, folder.resolve("cleaned"));

            assertThat(end(program.start(trial("say", "again"))).error()).isEmpty();
        }
    }

    @Test
    void aProgramGetsThePayloadOfATaskInTheKeyThatItsJobNames() throws IOException {
        try (Plugins plugins = with("executor-v2")) {
            Executor program = plugins.executors().get("v2");
            RunOrder order = TestNode.task(trial("payloadKey", "say").order(), "{\"n\":17}");
            TrialRun task = new TrialRun(order, folder, workers, new ByteArrayOutputStream());

            assertThat(program.takesPayload(trial("say", "hi").order())).isFalse();
            assertThat(program.takesPayload(order)).isTrue();
            assertThat(end(program.start(task)).error()).isEmpty();
            assertThat(task.printed().toString(UTF_8)).endsWith("trial {\"n\":17}");
        }
    }

    @Test
    void theTestKitPassesAGoodOne() throws IOException {
        install(folder.resolve("dkron-executor-v4"));
        List<String> steps = new ArrayList<>();
        new PluginCheck(folder.resolve("dkron-executor-v4"), Map.of("say", "hi"), steps::add).run();
        assertThat(steps).hasSize(4).anyMatch(step -> step.contains("trial hi"));
    }

    @Test
    void aProcessorGetsTheExecutionAndReplacesItsOutput() throws IOException {
        try (Plugins plugins = with("processor-v2")) {
            assertThat(processed(plugins, "v2", "one")).isEqualTo("ONE" + FACTS);
            assertThat(processed(plugins, "v2", "two")).isEqualTo("TWO" + FACTS);
        }
    }

    String processed(Plugins plugins, String name, String output) throws IOException {
        RunOrder order = trial("to", "ü").order();
        Execution ended = new Execution(
                order.id(),
                order.job(),
                order.key(),
                1,
                Trigger.MANUAL,
                Optional.empty(),
                Optional.empty(),
                ExecutionState.SUCCESS,
                Instant.EPOCH,
                Optional.of(Instant.ofEpochSecond(3_600, 5_000)),
                "",
                false,
                OutputTail.whole(output.getBytes(UTF_8)));
        record Given(Execution execution, SortedMap<String, String> config, String reportingNode, InputStream output)
                implements ProcessorContext {}
        return plugins.processors()
                .get(name)
                .process(new Given(ended, order.config(), "leader", InputStream.nullInputStream()))
                .orElseThrow();
    }
}
