package io.dkron.agent.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.journal.Journal;
import io.dkron.agent.rpc.Messages;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.executor.RunContext.OutputSink;
import io.dkron.core.job.SecretValues;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SecretRunTest {
    /** Every character that a shell or sed may take for something else. */
    private static final String ODD =
            IntStream.range(32, 600).mapToObj(Character::toString).collect(Collectors.joining());

    @TempDir
    private Path directory;

    private static RunOrder order(String command, String variables, Map<String, String> values) {
        return TestNode.shell(command, "env_secrets", variables).with(new SecretValues(values, ""));
    }

    private static String output(RunReport report) {
        return new String(report.output().bytes(), StandardCharsets.UTF_8);
    }

    private void searched(String secret) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
                        .as(file.toString())
                        .doesNotContain(secret);
            }
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void theProcessHasTheValueAndItsOutputHasNot() {
        try (TestNode node = new TestNode(directory)) {
            String lines = "first line\n'second' $line\\\n";
            RunReport report = node.run(order(
                    "printf 'len %s %s %s\\n' ${#PGPASSWORD} ${#LINES_OF} ${#MAIL_PASSWORD};"
                            + " printf 'a%s' \"$MAIL_PASSWORD\"; echo; echo \"x${PGPASSWORD}y\"; printf 'hunter'; sleep 0.1;"
                            + " printf '22!'; exit 3",
                    "PGPASSWORD=odd,LINES_OF=lines,MAIL_PASSWORD=mail",
                    Map.of("odd", ODD, "lines", lines, "mail", "hunter22")));
            assertThat(output(report))
                    .contains("len ", " " + lines.length() + " 8\n")
                    .contains("a***\nx***y\n***!")
                    .doesNotContain("hunter", "_dk_");
            assertThat(report.error()).isEqualTo("exit status 3");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aPartlyEncodedValueIsMaskedInTheOutputOfAProcess() {
        try (TestNode node = new TestNode(directory)) {
            RunReport report =
                    node.run(order("echo 'k3%2BZq/x+%c3%a9 k3+Zq%2fx%20é'", "A=db", Map.of("db", "k3+Zq/x é")));
            assertThat(output(report)).isEqualTo("*** ***\n");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aSuccessorOfAKilledSupervisorDropsWhatItCannotMask() throws IOException {
        try (TestNode node = new TestNode(directory)) {
            RunReport report =
                    node.run(order("kill -9 $PPID; yes $A | head -c 200000", "A=db", Map.of("db", "hunter22")));

            assertThat(report.error()).startsWith("exit status unknown");
            assertThat(report.lost()).contains("may be missing");
            searched("hunter22");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aValueWithNulSetsNoFurtherVariable() {
        try (TestNode node = new TestNode(directory)) {
            RunReport report = node.run(order("echo $B", "A=db", Map.of("db", "hunter22\0B=injected")));

            assertThat(report.error()).isEqualTo("exec: environment variable contains NUL");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void nothingOfItIsInFilesWhileItRuns() throws IOException {
        try (TestNode node = new TestNode(directory)) {
            RunOrder order = order(
                    "echo \"$A\" >&2; [ ${#A} = 8 ] && echo same; until [ -e end ]; do sleep 0.05; done",
                    "A=db",
                    Map.of("db", "hunter22"));
            RunOrder there = order;
            node.accept(there);
            await("the output")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> node.runner
                            .output(there.key(), 0, 100)
                            .filter(slice -> new String(slice.bytes(), StandardCharsets.UTF_8).equals("***\nsame\n"))
                            .isPresent());
            searched("hunter22");
            node.runner.cancel(TestNode.FENCE, List.of(there.key()));
            assertThat(node.result(there).state()).isEqualTo(ExecutionState.CANCELLED);
            assertThat(output(node.run(TestNode.shell("echo \"[$A]\"")))).isEqualTo("[]\n"); // the next run has none
        }
        searched("hunter22");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aRunWithoutItsSecretsDoesNotStart() {
        try (TestNode node = new TestNode(directory)) {
            RunReport report = node.run(TestNode.shell("echo started", "env_secrets", "A=db"));
            assertThat(report.error()).startsWith("never started: this node does not have the secret db");
            assertThat(output(report)).isEmpty();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aProcessKeepsItsSecretsWhenTheNodeRestarts() throws IOException {
        RunOrder order = order(
                "until [ -e '" + directory.resolve("go") + "' ]; do sleep 0.05; done; echo \"$A ${#A}\"",
                "A=db",
                Map.of("db", "hunter22"));
        try (TestNode node = new TestNode(directory)) {
            node.accept(order);
            await("the process")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> Files.exists(directory.resolve("runs/1/claim")));
        }
        try (TestNode node = new TestNode(directory)) {
            Files.createFile(directory.resolve("go"));
            assertThat(output(node.result(order))).isEqualTo("*** 8\n");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aRunThatHadNotBegunBeforeTheRestartFails() {
        RunOrder order = order("echo started", "A=db", Map.of("db", "hunter22"));
        try (Journal journal = Journal.open(directory.resolve("journal"), InstantSource.system())) {
            journal.accept(List.of(order));
        }
        try (TestNode node = new TestNode(directory)) {
            assertThat(node.result(order).error()).startsWith("never started: this node does not have the secret db");
        }
    }

    @Test
    void secretsReachTheMemberButAreNeverPrinted() {
        RunOrder order = order("true", "A=db", Map.of("db", "hunter22"));
        assertThat(Messages.order(Messages.of(order))).isEqualTo(order);
        assertThat(order.toString()).doesNotContain("hunter22");
    }

    @Test
    void secretsAreMaskedAlsoWhereTheyComeInParts() {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        OutputSink sink = new OutputSink() {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                written.write(bytes, offset, length);
            }

            @Override
            public Path file() {
                return directory;
            }
        };
        String text = "hunter22 hunter hunter2 hhunter22hunter22x hunter222 %68unt%65r22%32 %6 hunte";
        for (int size = 1; size <= text.length(); size++) {
            written.reset();
            MaskedOutput output =
                    new MaskedOutput(sink, new SecretValues(Map.of("a", "hunter22", "b", "hunter222"), ""));
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            for (int at = 0; at < bytes.length; at += size) {
                output.write(bytes, at, Math.min(size, bytes.length - at));
            }
            output.end();
            assertThat(written.toString(StandardCharsets.UTF_8))
                    .as("in parts of %d", size)
                    .isEqualTo("*** hunter hunter2 h******x *** *** %6 hunte");
        }
    }
}
