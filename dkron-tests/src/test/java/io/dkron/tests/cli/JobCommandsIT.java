package io.dkron.tests.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Gate;
import io.dkron.tests.support.SharedServer;
import io.dkron.tests.support.Workbench;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The commands whose effect only a real server shows. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
@Tag("short")
class JobCommandsIT {
    private static final Duration LONG = Duration.ofSeconds(120);

    @RegisterExtension
    final Workbench bench = new Workbench();

    @TempDir
    Path folder;

    private final Api api = bench.api();

    private static String[] dkron(String... arguments) {
        return Stream.concat(
                        Stream.of(
                                "env",
                                "DKRON_ADDR=" + SharedServer.get().url(),
                                Distribution.home().resolve("bin/dkron").toString()),
                        Stream.of(arguments))
                .toArray(String[]::new);
    }

    @Test
    void aCreatedJobGetsItsArgumentsExactly() {
        List<String> words = List.of(
                "a  b",
                "",
                "it's",
                "\"q\"",
                "$HOME",
                "${HOME}",
                "*",
                "a;b|c",
                "x\\",
                "1\r\n2",
                "--",
                "--help",
                "--owner=x",
                "@file");
        List<String> line = new ArrayList<>(
                List.of(dkron("job", "create", "jc-words", "--schedule=@manually", "--", "printf", "[%s]")));
        line.addAll(words);
        bench.willMake("jc-words");

        Command.run(line.toArray(String[]::new));
        bench.start("jc-words");

        assertThat(bench.awaitEnded("jc-words", 1).get(0).path("output").asText())
                .isEqualTo("[" + String.join("][", words) + "]");
    }

    @Test
    void aTailIsFollowedWithoutGapOrRepetition() throws Exception {
        Gate gate = Gate.in(folder);
        bench.save(Api.shell("jc-tail", "@manually", "seq 30000; " + gate.awaited() + "; printf end"));
        bench.start("jc-tail");
        await().atMost(LONG)
                .until(() -> api.executions("jc-tail").at("/0/output").asText().endsWith("30000\n"));
        Path printed = folder.resolve("printed");
        Process logs = new ProcessBuilder(dkron("job", "logs", "jc-tail", "--tail", "2", "-f"))
                .redirectOutput(printed.toFile())
                .start();
        try {
            await().atMost(LONG).until(() -> Files.size(printed) > 0);
            gate.open();
            await().atMost(LONG).until(() -> !logs.isAlive());
        } finally {
            logs.destroyForcibly();
        }

        assertThat(logs.exitValue()).isZero();
        assertThat(Files.readString(printed)).isEqualTo("29999\n30000\nend");
        assertThat(Command.run(dkron("job", "logs", "jc-tail", "--tail", "20001")))
                .startsWith("10001\n")
                .hasLineCount(20_001);
    }

    @Test
    void aQueuedRunIsListedAndCancelledByItsId() {
        Gate gate = Gate.in(folder);
        bench.save(Api.shell("jc-queue", "@manually", gate.awaited())
                .put("overlap", "queue")
                .put("owner", "jc"));
        bench.start("jc-queue");
        api.post("/v1/jobs/jc-queue/run?queue");
        String id = await().atMost(LONG)
                .until(
                        () -> api.get("/v1/queue?job=jc-queue")
                                .json()
                                .at("/0/id")
                                .asText(),
                        text -> !text.isEmpty());

        assertThat(Command.run(dkron("runs", "--owner", "jc"))).containsSubsequence("queued", id, "running");
        assertThat(Command.run(dkron("runs", "--owner", "jc-other"))).doesNotContain(id);
        assertThat(Command.run(dkron("job", "logs", "jc-queue", "--tail", "1"))).isEmpty();
        Command.run(dkron("job", "cancel", "jc-queue", id));

        await().atMost(LONG)
                .until(() -> api.get("/v1/queue?job=jc-queue").json().isEmpty());
        gate.open();
        assertThat(bench.awaitEnded("jc-queue", 1).get(0).path("state").asText())
                .isEqualTo("success");
    }
}
