package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.PAYLOAD;
import static io.dkron.agent.run.TestNode.TASK_KEY;
import static io.dkron.agent.run.TestNode.order;
import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.task;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.agent.executor.NoopExecutor;
import io.dkron.agent.journal.Journal;
import io.dkron.agent.rpc.Messages;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** How the key and the payload of a task get to a process. */
class TaskRunTest {
    private static final String SHOW = "echo $DKRON_TASK_KEY $(stat -Lc '%a %U' $DKRON_PAYLOAD); cat $DKRON_PAYLOAD";
    private static final String USER = System.getProperty("user.name");

    @TempDir
    private Path directory;

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aProcessReadsThePayloadFromAPrivateFileThatEndsWithTheRun() {
        String large = "[" + PAYLOAD + ",\"" + "é".repeat(32_000) + "\"]";
        RunOrder order = task(shell(SHOW, "cwd", "/"), large);
        try (TestNode node = new TestNode(directory)) {
            RunReport report = node.run(Messages.order(Messages.of(order)));
            assertThat(text(report)).isEqualTo(TASK_KEY + " 600 " + USER + "\n" + large);

            Path file = directory.resolve("runs/1/payload");
            assertThat(file).exists();
            node.runner.acknowledge(List.of(order.key()));
            await().atMost(Duration.ofSeconds(30)).until(() -> !Files.exists(file));
        }
    }

    @Test
    @Tag("system")
    void anotherUserReadsItToo() {
        assumeTrue(USER.equals("root"), "only root may change its user");
        RunOrder order = shell("exec 7</dev/null 9<&7; " + SHOW, "su", "nobody", "cwd", "/", "env_secrets", "A=x");
        try (TestNode node = new TestNode(directory)) {
            assertThat(text(node.run(task(order, PAYLOAD)))).isEqualTo(TASK_KEY + " 600 nobody\n" + PAYLOAD);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aTaskWithoutPayloadReadsNullAndOtherRunsHaveNoFile() {
        try (TestNode node = new TestNode(directory)) {
            assertThat(text(node.run(task(shell("cat $DKRON_PAYLOAD"), "")))).isEqualTo("null");
            assertThat(text(node.run(shell("echo ${DKRON_PAYLOAD-no} ${DKRON_TASK_KEY-no}"))))
                    .isEqualTo("no no\n");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "ShellExecutor needs Linux")
    void aTaskThatWasAcceptedBeforeARestartStartsWithItsPayload() {
        RunOrder order = task(shell("cat $DKRON_PAYLOAD"), PAYLOAD);
        try (Journal journal = Journal.open(directory.resolve("journal"), InstantSource.system())) {
            journal.accept(List.of(order));
        }
        try (TestNode node = new TestNode(directory)) {
            assertThat(text(node.result(order))).isEqualTo(PAYLOAD);
        }
    }

    @Test
    void aPlugInThatTakesNoPayloadRunsOnlyTasksWithoutOne() {
        try (TestNode node = new TestNode(directory, new OlderPlugin())) {
            RunReport refused = node.run(task(order("older"), PAYLOAD));

            assertThat(refused.termination().reason()).contains(Reason.NOT_STARTED);
            assertThat(refused.error()).contains("has a payload, which the plug-in older does not take");
            assertThat(node.run(task(order("older"), "")).state()).isEqualTo(ExecutionState.SUCCESS);
        }
    }

    private static final class OlderPlugin implements Executor {
        @Override
        public String name() {
            return "older";
        }

        @Override
        public List<ConfigKey> keys() {
            return List.of();
        }

        @Override
        public Run start(RunContext context) {
            return new NoopExecutor().start(context);
        }
    }
}
