package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.direct;
import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.executor.PortableShellExecutor;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Executor;
import io.dkron.core.job.SecretValues;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What every implementation of the executor {@code shell} promises. */
abstract class CommandContract {
    /** Starts a grandchild that ignores TERM, and writes its pid once it does. */
    static final String TREE =
            "sh -c 'sh -c \"trap \\\"\\\" TERM; echo \\$\\$ >p; mv p pid; exec sleep 600\" & wait' & wait";

    /** Starts a process that ignores TERM and loses its parent at once. */
    static final String ORPHAN = "(trap '' TERM; sleep 600 & echo $! >p); mv p pid; ";

    @TempDir
    Path directory;

    TestNode node;

    abstract Executor executor();

    @BeforeEach
    void start() {
        node = new TestNode(directory, executor());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    RunOrder here(String command) {
        return shell(command, "cwd", directory.toString());
    }

    Path awaitFile(String name) {
        await(name).atMost(Duration.ofMinutes(1)).until(() -> Files.exists(directory.resolve(name)));
        return directory.resolve(name);
    }

    long awaitPid() throws IOException {
        return Long.parseLong(Files.readString(awaitFile("pid")).strip());
    }

    /** A zombie has no command. */
    static boolean isRunning(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().command())
                .isPresent();
    }

    /** Runs the command on a node in another process, kills that once the command has written {@code pid}, and starts it again. */
    RunOrder crashDuring(String command) throws Exception {
        return crashDuring(command, "pid");
    }

    /** The file {@code crashed} appears after the kill, and the node starts again once the awaited file exists. */
    RunOrder crashDuring(String command, String awaited) throws Exception {
        node.close();
        boolean portable = executor() instanceof PortableShellExecutor;
        Process host = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-Dportable=" + portable,
                        "-cp",
                        System.getProperty("java.class.path"),
                        RunnerHost.class.getName(),
                        directory.toString(),
                        "cd '" + directory + "'; " + command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("host.log").toFile())
                .start();
        try {
            awaitPid();
        } finally {
            host.destroyForcibly().waitFor();
        }
        Files.createFile(directory.resolve("crashed"));
        awaitFile(awaited);
        start();
        return RunnerHost.order(1, command);
    }

    @Test
    void bothStreamsAndTheExitCodeAreReported() {
        RunReport failed = node.run(shell("echo out; echo err >&2; printf last; exit 3"));

        assertThat(text(failed)).isEqualTo("out\nerr\nlast");
        assertThat(failed.error()).isEqualTo("exit status 3");
        assertThat(failed.termination()).isEqualTo(new Termination(Optional.of(Reason.EXIT_CODE), OptionalInt.of(3)));
        assertThat(node.run(direct("true")).state()).isEqualTo(ExecutionState.SUCCESS);
    }

    @Test
    void aLongOutputIsComplete() {
        assertThat(text(node.run(direct("seq 30000"))).lines().map(Integer::valueOf))
                .isEqualTo(IntStream.rangeClosed(1, 30_000).boxed().toList());
    }

    @Test
    void outputCanBeReadWhileItRuns() throws IOException {
        RunOrder order = here("printf early; until [ -e go ]; do sleep 0.05; done; echo ' late'");
        node.accept(order);

        await("live output")
                .atMost(Duration.ofMinutes(1))
                .until(() -> new String(
                                node.runner
                                        .output(order.key(), 0, 99)
                                        .orElseThrow()
                                        .bytes(),
                                UTF_8)
                        .equals("early"));
        Files.createFile(directory.resolve("go"));

        assertThat(text(node.result(order))).isEqualTo("early late\n");
    }

    @Test
    void argumentsVariablesAndDirectoryArriveUnchanged() throws IOException {
        Path cwd = Files.createDirectory(directory.resolve("a b"));
        Files.writeString(
                        cwd.resolve("show it"),
                        "#!/bin/sh\nprintf '%s|' \"$@\" \"$A\" \"$ENV_JOB_NAME\" \"$DKRON_PARAM_V\" >seen\n")
                .toFile()
                .setExecutable(true);

        node.run(TestNode.task(
                direct("'./show it' '$(x) \\' '' ${param:v}", "cwd", cwd.toString(), "env", "A=1; `2`"), ""));

        assertThat(cwd.resolve("seen")).hasContent("$(x) \\||value|1; `2`|job1|value|");
    }

    @Test
    void aScriptMayHaveWindowsLineEnds() {
        assertThat(text(node.run(shell("echo a\r\necho b\r\n")))).isEqualTo("a\nb\n");
    }

    @Test
    void inputIsThePayloadOrEmpty() {
        assertThat(text(node.run(direct("cat", "payload", "YWJj")))).isEqualTo("abc");
        assertThat(text(node.run(direct("cat")))).isEmpty();
        assertThat(text(node.run(TestNode.task(shell("cat \"$" + RunVariables.PAYLOAD + "\""), TestNode.PAYLOAD))))
                .isEqualTo(TestNode.PAYLOAD);
    }

    @Test
    void aSecretArrivesButIsInNoOutputAndNoFile() throws IOException {
        RunReport report = node.run(shell("echo \"${#S} $S\"", "env_secrets", "S=x")
                .with(new SecretValues(Map.of("x", "open-sesame"), "")));

        assertThat(text(report)).isEqualTo("11 ***\n");
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(file)
                            .content(StandardCharsets.ISO_8859_1)
                            .doesNotContain("open-sesame"));
        }
    }

    @Test
    void resultAndRetryFilesAreRead() {
        RunReport report = node.run(shell("echo rows=7 >\"$DKRON_RESULT\"; echo never >\"$DKRON_RETRY\"; false"));

        assertThat(report.result()).isEqualTo(ResultValues.of(Map.of("rows", "7")));
        assertThat(report.details()).isEqualTo(RunDetails.NONE.with(RunDetails.RETRY, RunDetails.NEVER));
    }

    @Test
    void whatCannotStartSaysWhy() {
        Map.of(
                        direct("no-such-program"),
                        "not found in $PATH",
                        direct("true", "cwd", "/no/such"),
                        "chdir /no/such",
                        direct("true", "timeout", "soon"),
                        "invalid duration")
                .forEach((order, why) -> {
                    RunReport report = node.run(order);
                    assertThat(report.error()).contains(why);
                    assertThat(report.termination()).isEqualTo(Termination.of(Reason.NOT_STARTED));
                });
    }

    @Test
    void aCancelEndsTheWholeTreeBeforeTheResult() throws IOException {
        RunOrder order = here("trap 'touch cleaned; exit 0' TERM; " + TREE);
        node.accept(order);
        long pid = awaitPid();

        node.runner.cancel(TestNode.FENCE, List.of(order.key()));

        assertThat(node.result(order).state()).isEqualTo(ExecutionState.CANCELLED);
        assertThat(isRunning(pid)).isFalse();
        assertThat(directory.resolve("cleaned")).exists();
    }

    @Test
    void aTimeoutFailsTheRunAndSkipsItsNextStep() {
        RunReport report = node.run(shell("sleep 600; touch next", "timeout", "500ms", "cwd", directory.toString()));

        assertThat(report.termination().reason()).contains(Reason.TIMEOUT);
        assertThat(text(report)).endsWith("timeout 500ms. Job was killed\n");
        assertThat(directory.resolve("next")).doesNotExist();
    }

    @Test
    void aBackgroundProcessNeitherHoldsTheRunNorIsKilled() throws IOException {
        assertThat(text(node.run(here("sleep 600 & echo $! >pid; echo done")))).isEqualTo("done\n");

        assertThat(isRunning(awaitPid())).isTrue();
        ProcessHandle.of(awaitPid()).orElseThrow().destroyForcibly();
    }

    @Test
    void p13AfterACrashALiveRunStaysOpenIsNotRepeatedAndCanBeCancelled() throws Exception {
        RunOrder order = crashDuring("echo once >>starts; " + TREE);
        node.accept(order);
        node.run(direct("true"));
        assertThat(node.runner.list(TestNode.FENCE).runs()).contains(new Listing.Known(order.key(), false));
        assertThat(isRunning(awaitPid())).isTrue();

        node.runner.cancel(TestNode.FENCE, List.of(order.key()));

        assertThat(node.result(order).state()).isEqualTo(ExecutionState.CANCELLED);
        assertThat(isRunning(awaitPid())).isFalse();
        assertThat(directory.resolve("starts")).hasContent("once");
    }

    @Test
    void aCancelEndsAProcessThatLostItsParent() throws IOException {
        RunOrder order = here(ORPHAN + "sleep 600");
        node.accept(order);
        assertCancelEndsProcess(order);
    }

    @Test
    void p13AfterACrashACancelEndsAProcessThatLostItsParent() throws Exception {
        assertCancelEndsProcess(crashDuring(ORPHAN + "sleep 600"));
    }

    void assertCancelEndsProcess(RunOrder order) throws IOException {
        assertThat(isRunning(awaitPid())).isTrue();
        node.runner.cancel(TestNode.FENCE, List.of(order.key()));
        assertThat(node.result(order).state()).isEqualTo(ExecutionState.CANCELLED);
        assertThat(isRunning(awaitPid())).isFalse();
    }

    @Test
    void aCancelEndsAProcessThatATrapLeavesBehind() throws IOException {
        RunOrder order = here("trap 'sleep 600 & echo $! >pid; exit' TERM; sleep 600 & : >ready; wait");
        node.accept(order);
        awaitFile("ready");
        node.runner.cancel(TestNode.FENCE, List.of(order.key()));
        assertThat(node.result(order).state()).isEqualTo(ExecutionState.CANCELLED);
        assertThat(isRunning(awaitPid())).isFalse();
    }

    /** So Ctrl-C at the node's terminal cannot make a script with a trap succeed early. */
    @Test
    void aCommandIsNotInTheProcessGroupOfItsNode() {
        assertThat(text(node.run(direct("perl -e 'print getpgrp(0) != getpgrp(shift)' "
                        + ProcessHandle.current().pid()))))
                .isEqualTo("1");
    }
}
