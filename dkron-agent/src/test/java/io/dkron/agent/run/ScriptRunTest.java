package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.direct;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.job.JobScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The key {@code script} of the shell executor, with real processes. {@code JobScriptTest} has the rules of scripts. */
@Tag("slow")
class ScriptRunTest {
    @TempDir
    Path directory;

    private TestNode node;

    @BeforeEach
    void start() {
        node = new TestNode(directory);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aFailureOnTheLeftOfAPipeFailsTheRun() {
        RunReport report = node.run(direct("", "script", "cat\nexit 3 | cat\necho published", "payload", "aW4K"));

        assertThat(report.error()).isEqualTo("exit status 3");
        assertThat(text(report)).isEqualTo("in\n");
    }

    @Test
    void aStoredCommandIgnoresAKeyNamedScript() {
        assertThat(text(node.run(direct("echo command", "script", "echo script"))))
                .isEqualTo("command\n");
    }

    @Test
    void aBrokenPipeIsExplainedOnlyForAScript() {
        RunReport report = node.run(direct("", "script", "yes | head -n 1"));

        assertThat(report.error()).isEqualTo("exit status 141");
        assertThat(text(report)).isEqualTo("y\n" + JobScript.BROKEN_PIPE_ADVICE + "\n");
        assertThat(text(node.run(TestNode.shell("exit 141")))).doesNotContain("pipe");
    }

    @Test
    void anInterpreterGetsARegularFileInTheRunsDirectory() {
        RunReport report = node.run(direct("", "script", "#!/bin/sh\ntest -f \"$0\"\nreadlink -f \"$0\""));

        assertThat(report.error()).isEmpty();
        assertThat(Path.of(text(report).strip())).hasParent(directory.resolve("runs/1"));
    }

    @Test
    void theFileOfAnotherUserIsPrivateAndIsDeletedAfterAKill() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root may change its user");
        RunOrder order = direct("", "script", "#!/bin/sh\nreadlink -f \"$0\"\nsleep 311", "su", "nobody");
        node.accept(order);
        Path output = directory.resolve("runs/1/output");
        await().until(() -> Files.exists(output) && Files.readString(output).endsWith("\n"));
        Path file = Path.of(Files.readString(output).strip());

        assertThat(Files.getOwner(file).getName()).isEqualTo("nobody");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        node.runner.cancel(TestNode.FENCE, List.of(order.key()));
        node.result(order);
        assertThat(file.getParent()).doesNotExist();
    }
}
