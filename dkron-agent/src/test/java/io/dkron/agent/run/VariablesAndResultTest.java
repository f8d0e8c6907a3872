package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.direct;
import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.agent.journal.Journal;
import io.dkron.agent.rpc.Messages;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.SecretValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The variables that a process gets, and the result that it writes. */
class VariablesAndResultTest {
    private static final String HOSTILE = "a 'b' \"c\" $(echo ran) `echo ran` \\n ${secret:x} ${param:v}\n\nd=é";
    private static final SecretValues SECRETS = new SecretValues(Map.of("x", "hunter22"), "");

    @TempDir
    private Path directory;

    private static RunVariables variables() {
        SortedMap<String, SortedMap<String, String>> upstream = new TreeMap<>();
        upstream.put("extract", new TreeMap<>(Map.of("key", HOSTILE)));
        return new RunVariables(
                new TreeMap<>(Map.of(RunVariables.ATTEMPT, "2")), new TreeMap<>(Map.of("v", HOSTILE)), upstream, "");
    }

    /** Runs the script after a restart of the node, in a process that began before it. */
    private RunReport acrossRestart(String script, String secretVariables) throws IOException {
        Path go = directory.resolve("go");
        RunOrder order = shell(
                        "until [ -e '" + go + "' ]; do sleep 0.05; done; " + script, "env_secrets", secretVariables)
                .with(SECRETS)
                .with(variables());
        try (TestNode node = new TestNode(directory)) {
            node.accept(order);
            await("the process")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> Files.exists(directory.resolve("runs/1/claim")));
        }
        Files.createFile(go);
        try (TestNode node = new TestNode(directory)) {
            return node.result(order);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void valuesArriveUnchangedAsVariablesAndAsWords() {
        try (TestNode node = new TestNode(directory)) {
            RunOrder script = shell(
                    "printf '[%s]' \"$DKRON_ATTEMPT\" \"$DKRON_PARAM_V\" \"$DKRON_FROM_EXTRACT_KEY\"",
                    "env_secrets", "A=x");
            assertThat(text(node.run(script.with(SECRETS).with(variables()))))
                    .isEqualTo("[2][" + HOSTILE + "][" + HOSTILE + "]");
            assertThat(text(node.run(direct("printf [%s] x${param:v}y").with(variables()))))
                    .isEqualTo("[x" + HOSTILE + "y]");
            assertThat(text(node.run(direct("printf [%s] ${param:v}")))).isEqualTo("[${param:v}]");
            assertThat(text(node.run(shell("echo \"[$DKRON_PARAM_V]\"")))).isEqualTo("[]\n");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void theJobsOwnVariablesWin() {
        try (TestNode node = new TestNode(directory)) {
            assertThat(text(node.run(shell("echo $DKRON_ATTEMPT", "env", "DKRON_ATTEMPT=own")
                            .with(variables()))))
                    .isEqualTo("own\n");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aResultIsReportedUnchangedAlsoAfterAFailure() {
        RunOrder order = shell(
                        "printf 'v<<END\\n%s\\nEND\\n' \"$DKRON_PARAM_V\" >\"$DKRON_RESULT\"; exit 3",
                        "env_secrets", "A=x", "cwd", "/")
                .with(SECRETS)
                .with(variables());
        try (TestNode node = new TestNode(directory)) {
            RunReport report = node.run(order);
            assertThat(report.state()).isEqualTo(ExecutionState.FAILED);
            assertThat(report.result()).isEqualTo(ResultValues.of(Map.of("v", HOSTILE)));
            assertThat(Messages.report(Messages.of(report)).result()).isEqualTo(report.result());
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void theLinesOfASecretDoNotBecomeValues() {
        RunOrder order = shell("echo \"settings=$A\" >\"$DKRON_RESULT\"", "env_secrets", "A=x")
                .with(new SecretValues(Map.of("x", "USER=pay\nPASSWORD=tulip"), ""));
        try (TestNode node = new TestNode(directory)) {
            assertInvalid(node.run(order), "line 1 contains a secret");
        }
    }

    private static void assertInvalid(RunReport report, String fault) {
        assertThat(report.state()).isEqualTo(ExecutionState.FAILED);
        assertThat(report.error()).startsWith("invalid result: " + fault);
        assertThat(report.details().forbidsRetry()).isTrue();
        assertThat(report.termination().exitCode()).isEmpty();
        assertThat(report.result().values()).isEmpty();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void anInvalidResultFailsASuccessButDoesNotChangeAFailure() {
        String write = "printf 'files=a.csv\\nb.csv\\n' >\"$DKRON_RESULT\"";
        try (TestNode node = new TestNode(directory)) {
            assertInvalid(node.run(shell(write)), "line 2 is not KEY=value");

            RunReport failed = node.run(shell(write + "; exit 3"));
            assertThat(failed.error()).isEqualTo("exit status 3");
            assertThat(failed.details().forbidsRetry()).isFalse();
            assertThat(failed.result().values()).isEmpty();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void thereIsNoFileUnlessTheProcessWritesOne() {
        try (TestNode node = new TestNode(directory)) {
            RunReport report = node.run(shell("[ -n \"$DKRON_RESULT\" ] && [ ! -e \"$DKRON_RESULT\" ]"));
            assertThat(report.state()).isEqualTo(ExecutionState.SUCCESS);
            assertThat(report.result()).isEqualTo(ResultValues.NONE);
            assertInvalid(node.run(shell("mkfifo \"$DKRON_RESULT\"")), "it is not a regular file");
            assertInvalid(node.run(shell("ln -s missing \"$DKRON_RESULT\"")), "it is not a regular file");
        }
    }

    @Test
    @Tag("system")
    void anotherUserCanWriteItWhateverItDoesWithItsDescriptors() {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root may change its user");
        try (TestNode node = new TestNode(directory)) {
            RunReport report = node.run(shell(
                    "id -un | sed s/^/user=/ >\"$DKRON_RESULT\"; exec 6>/dev/null 7>&6 8>&6;"
                            + " echo b=2 >>\"$DKRON_RESULT\"",
                    "su",
                    "nobody",
                    "cwd",
                    "/"));
            assertThat(text(report)).isEmpty();
            assertThat(report.result().values()).isEqualTo(Map.of("user", "nobody", "b", "2"));
        }
    }

    @Test
    @Tag("system")
    void theResultOfAnotherUserIsNeitherCutNorLostSilently() {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root may change its user");
        try (TestNode node = new TestNode(directory)) {
            RunReport large = node.run(shell("yes a=1 | head -c 40000 >$DKRON_RESULT", "su", "nobody", "cwd", "/"));
            assertThat(large.state()).isEqualTo(ExecutionState.FAILED);
            assertThat(large.error()).startsWith("invalid result");

            RunReport removed = node.run(shell("echo a=1 >$DKRON_RESULT; rm $DKRON_RESULT", "su", "root"));
            assertThat(removed.state()).isEqualTo(ExecutionState.FAILED);
            assertThat(text(removed)).contains("could not be stored");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aResultSurvivesARestartOfTheNode() throws IOException {
        assertThat(acrossRestart("echo a=$DKRON_ATTEMPT >\"$DKRON_RESULT\"", "").result())
                .isEqualTo(ResultValues.of(Map.of("a", "2")));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void theResultOfAJobWithSecretsSurvivesARestartToo() throws IOException {
        RunReport report = acrossRestart("printf 'sum=900\\nname=é' >\"$DKRON_RESULT\"", "A=x");
        assertThat(report.state()).isEqualTo(ExecutionState.SUCCESS);
        assertThat(report.result().values()).isEqualTo(Map.of("sum", "900", "name", "é"));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aJobWithSecretsAndNoResultSucceedsAcrossARestart() throws IOException {
        assertThat(acrossRestart("true", "A=x").state()).isEqualTo(ExecutionState.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo a=$A", "echo a=$A | iconv -t UTF-16LE", "printf %s 'a=\\' u0068unter22"})
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aSecretInAResultIsNotRevealedAfterARestart(String print) throws IOException {
        assertInvalid(acrossRestart(print + " >\"$DKRON_RESULT\"", "A=x"), "it may contain a secret");
    }

    @Test
    void theJournalKeepsTheVariablesAndTheDeadline() {
        RunOrder order = direct("true").with(variables());
        Path file = directory.resolve("journal");
        try (Journal journal = Journal.open(file, InstantSource.system())) {
            journal.accept(List.of(order));
        }
        try (Journal journal = Journal.open(file, InstantSource.system())) {
            assertThat(journal.open().get(0).order()).isEqualTo(order);
        }
    }

    @Test
    void anOrderKeepsItsVariablesAndExecutorWhateverRemarksALeaderOf100Appends() {
        RunOrder order = direct("true").with(SECRETS).with(variables());
        String remarks = " with a task (this node needs a newer version)"
                + " with run variables (this node needs a newer version)"
                + " with secrets (this node needs a newer version)";
        var released =
                Messages.of(order).toBuilder().setExecutor("shell" + remarks).build();

        assertThat(Messages.order(Messages.of(order))).isEqualTo(order);
        assertThat(Messages.order(released)).isEqualTo(order);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void resultsOfTwoParentsThatBecomeOneVariableKeepTheRunFromStarting() {
        SortedMap<String, SortedMap<String, String>> upstream = new TreeMap<>();
        upstream.put("load", new TreeMap<>(Map.of("eu_rows", "1", "rows", "3")));
        upstream.put("load-eu", new TreeMap<>(Map.of("rows", "2")));
        RunOrder order = shell("echo got=$DKRON_FROM_LOAD_EU_ROWS >$DKRON_RESULT")
                .with(new RunVariables(new TreeMap<>(), new TreeMap<>(), upstream, ""));
        try (TestNode node = new TestNode(directory)) {
            RunReport report = node.run(order);

            assertThat(report.result()).isEqualTo(ResultValues.NONE);
            assertThat(report.details().forbidsRetry()).isTrue();
            assertThat(report.error())
                    .startsWith("never started")
                    .contains("eu_rows of load and rows of load-eu both become DKRON_FROM_LOAD_EU_ROWS");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void theRetryFileCountsOnlyForAFailureAndOnlyIfItIsRegular() {
        try (TestNode node = new TestNode(directory)) {
            assertThat(node.run(shell("echo never >$DKRON_RETRY; false"))
                            .details()
                            .forbidsRetry())
                    .isTrue();
            assertThat(node.run(shell("echo never >$DKRON_RETRY")).details()).isEqualTo(RunDetails.NONE);
            for (String make : List.of("mkfifo", "echo never >$DKRON_RETRY.x; ln -s $DKRON_RETRY.x")) {
                RunReport report = node.run(shell(make + " $DKRON_RETRY; false"));
                assertThat(report.details()).isEqualTo(RunDetails.NONE);
                assertThat(report.error())
                        .isEqualTo("exit status 1; $DKRON_RETRY was ignored: it is not a regular file");
            }
        }
    }

    @Test
    @Tag("system")
    void anotherUserCanWriteTheRetryFile() {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root may change its user");
        try (TestNode node = new TestNode(directory)) {
            RunReport report =
                    node.run(shell("exec 6>/dev/null; echo never >$DKRON_RETRY; false", "su", "nobody", "cwd", "/"));
            assertThat(report.details().forbidsRetry()).isTrue();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void theRetryFileSurvivesARestartOfTheNodeEvenWithSecrets() throws IOException {
        RunReport report = acrossRestart("echo 90s >$DKRON_RETRY; false", "A=x");
        assertThat(report.details().retryAt()).contains(report.finishedAt().plusSeconds(90));
    }
}
