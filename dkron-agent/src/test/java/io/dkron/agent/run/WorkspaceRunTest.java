package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.FENCE;
import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.agent.executor.PortableShellExecutor;
import io.dkron.agent.journal.Journal;
import io.dkron.agent.platform.PosixInterpreter;
import io.dkron.agent.platform.PosixLauncher;
import io.dkron.core.cluster.Fence;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs of steps that share a workspace. */
class WorkspaceRunTest {
    private static final String ID = WorkspaceFoldersTest.ID;

    @TempDir
    Path directory;

    private Path folder() {
        return directory.resolve("workspaces").resolve(ID);
    }

    private static RunOrder step(RunOrder order, boolean isNew) {
        return order.with(RunVariables.NONE
                .with(RunVariables.WORKSPACE_ID, ID)
                .with(RunVariables.WORKSPACE_NEW, Boolean.toString(isNew)));
    }

    @Test
    void stepsThatStartTogetherShareOnePrivateFolderWithTheNextStep() throws IOException {
        try (TestNode node = new TestNode(directory)) {
            List<RunOrder> first = Stream.generate(() -> step(shell("echo x >> \"$DKRON_WORKSPACE/a\""), true))
                    .limit(6)
                    .toList();
            node.runner.run(FENCE, first);
            assertThat(first).allMatch(order -> node.result(order).state() == ExecutionState.SUCCESS);

            RunReport next =
                    node.run(step(shell("wc -l < \"$DKRON_WORKSPACE/a\"; env | grep ^DKRON_WORKSPACE"), false));

            assertThat(text(next)).isEqualTo("6\nDKRON_WORKSPACE=" + folder() + "\n");
            assertThat(Files.getPosixFilePermissions(folder())).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void thePortableExecutorGetsItToo() {
        try (TestNode node =
                new TestNode(directory, new PortableShellExecutor(new PosixInterpreter(), new PosixLauncher()))) {
            assertThat(text(node.run(step(shell("cd \"$DKRON_WORKSPACE\" && env | grep ^DKRON_WORKSPACE"), true))))
                    .isEqualTo("DKRON_WORKSPACE=" + folder() + "\n");
        }
    }

    @Test
    void aMissingFolderFailsTheRunBeforeItStarts() {
        try (TestNode node = new TestNode(directory)) {
            RunReport report = node.run(step(shell("echo ran"), false));

            assertThat(report.termination().reason()).contains(Reason.NOT_STARTED);
            assertThat(report.error()).contains("its workspace is gone");
            assertThat(report.details().isWorkspaceGone()).isTrue();
            assertThat(report.details().forbidsRetry()).isTrue();
            assertThat(text(report)).isEmpty();
            assertThat(folder()).doesNotExist();
        }
    }

    @Test
    void theEndOfARunMarksItAsUsed() {
        try (TestNode node = new TestNode(directory)) {
            node.run(step(shell("touch -t 200101010000 \"$DKRON_WORKSPACE\""), true));

            await().untilAsserted(
                            () -> assertThat(Files.getLastModifiedTime(folder()).toInstant())
                                    .isAfter(Instant.now().minusSeconds(600)));
        }
    }

    @Test
    void onlyTheCurrentLeaderCanDeleteIt() {
        try (TestNode node = new TestNode(directory)) {
            node.run(step(shell("touch \"$DKRON_WORKSPACE/a\""), true));

            assertThat(node.runner.deleteWorkspace(new Fence("c1", 6), ID).orElseThrow())
                    .contains("stale fence");
            assertThat(node.runner.deleteWorkspace(FENCE, "../journal")).contains("that is not the id of a workspace");
            assertThat(folder().resolve("a")).exists();
            assertThat(node.runner.deleteWorkspace(FENCE, ID)).isEmpty();
            await().untilAsserted(() -> assertThat(folder().getParent()).isEmptyDirectory());
        }
    }

    @Test
    void itBelongsToTheUserOfSuWhoMustBeAbleToReachIt() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "su needs root");
        try (TestNode node = new TestNode(directory)) {
            Files.setAttribute(directory, "unix:mode", 0700);
            assertThat(node.run(step(shell("true", "su", "nobody", "cwd", "/"), true))
                            .error())
                    .contains("su nobody: the user cannot enter " + directory, "set workspace-dir");

            Files.setAttribute(directory, "unix:mode", 0711);
            assertThat(node.run(step(shell("echo 1 > \"$DKRON_WORKSPACE/a\"", "su", "nobody", "cwd", "/"), true))
                            .error())
                    .isEmpty();
            assertThat(Files.getOwner(folder()).getName()).isEqualTo("nobody");
            assertThat(node.run(step(shell("true", "su", "daemon", "cwd", "/"), false))
                            .error())
                    .contains("its workspace belongs to nobody");
            assertThat(text(node.run(step(shell("cat \"$DKRON_WORKSPACE/a\""), false))))
                    .isEqualTo("1\n");
        }
    }

    @Test
    void aRunThatWasAcceptedBeforeACrashDoesNotStartWithoutIt() {
        RunOrder order = step(shell("echo ran"), false);
        try (Journal journal = Journal.open(directory.resolve("journal"), InstantSource.system())) {
            journal.accept(List.of(order));
        }
        try (TestNode node = new TestNode(directory)) {
            assertThat(node.result(order).termination().reason()).contains(Reason.NODE_STOPPED);
            assertThat(text(node.result(order))).isEmpty();
        }
    }

    @Test
    void aRunInProgressIsFoundAgainAfterARestart() throws IOException {
        RunOrder order =
                step(shell("cd \"$DKRON_WORKSPACE\"; touch began; until [ -e go ]; do sleep 0.05; done"), true);
        try (TestNode node = new TestNode(directory)) {
            node.accept(order);
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(folder().resolve("began")));
        }
        try (TestNode node = new TestNode(directory)) {
            Files.createFile(folder().resolve("go"));
            assertThat(node.result(order).state()).isEqualTo(ExecutionState.SUCCESS);
        }
    }

    @Test
    void aPreparationThatHangsHoldsUpNoOtherRunAndNoTimeoutOrCancellation() {
        Hanging hanging = new Hanging();
        try (TestNode node = new TestNode(directory, hanging)) {
            List<RunOrder> waiting = Stream.generate(() -> step(TestNode.order("hanging"), true))
                    .limit(10)
                    .toList();
            node.runner.run(FENCE, waiting);
            RunOrder plain = TestNode.order("hanging");
            RunOrder limited = step(
                    new RunOrder(
                            plain.id(),
                            plain.key(),
                            plain.job(),
                            plain.group(),
                            "hanging",
                            plain.config(),
                            Optional.of(Duration.ofMillis(200)),
                            plain.deadline()),
                    true);

            RunReport late = node.run(limited);
            assertThat(late.termination().reason()).contains(Reason.TIMEOUT);
            assertThat(late.error()).contains("did not respond within 200ms");
            assertThat(text(node.run(shell("echo ran")))).isEqualTo("ran\n");
            node.runner.cancel(FENCE, waiting.stream().map(RunOrder::key).toList());
            assertThat(waiting).allMatch(order -> node.result(order).state() == ExecutionState.CANCELLED);
        } finally {
            hanging.release.completeExceptionally(new IllegalStateException("the test has ended"));
        }
    }

    /** Blocks the thread that prepares a workspace, as a dead mount would. */
    private static final class Hanging implements CommandExecutor {
        final CompletableFuture<Optional<User>> release = new CompletableFuture<>();

        @Override
        public Optional<User> userOf(RunOrder order) {
            return release.join();
        }

        @Override
        public String name() {
            return "hanging";
        }

        @Override
        public List<ConfigKey> keys() {
            return List.of();
        }

        @Override
        public Run start(RunContext context) {
            throw new AssertionError("started without a workspace");
        }

        @Override
        public void attach(RunnerSettings settings, ScheduledExecutorService workers, InstantSource clock) {}

        @Override
        public void prepare() {}

        @Override
        public Optional<String> trouble() {
            return Optional.empty();
        }
    }
}
