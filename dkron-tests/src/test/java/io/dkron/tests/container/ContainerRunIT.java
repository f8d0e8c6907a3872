package io.dkron.tests.container;

import static io.dkron.tests.container.ContainerNode.order;
import static io.dkron.tests.container.ContainerNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.SecretValues;
import io.dkron.core.testing.WholeRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs in real containers. After each test no container may be left. */
@Execution(ExecutionMode.SAME_THREAD)
class ContainerRunIT {
    private static final String SHELL = "shell=true";
    private static final String AWAIT_GO = "until [ -e /m/go ]; do sleep 0.1; done";

    @AutoClose
    private static Podman podman;

    @TempDir
    private Path folder;

    private Path mounts;
    private ContainerNode node;

    @BeforeAll
    static void startPodman(@TempDir Path base) throws IOException {
        podman = new Podman(base);
    }

    @BeforeEach
    void startNode() throws IOException {
        mounts = Files.createDirectories(folder.resolve("mounts")).toRealPath();
        node = new ContainerNode(folder.resolve("first"), podman.socket(), mounts);
    }

    @AfterEach
    void nothingIsLeft() {
        try {
            await().atMost(Podman.PATIENCE)
                    .untilAsserted(() -> assertThat(podman.containers()).isEmpty());
        } finally {
            node.close();
        }
    }

    private String mounted() {
        return "volumes=" + mounts + ":/m";
    }

    private void go() throws IOException {
        Files.createFile(mounts.resolve("go"));
    }

    private static void assertFailed(RunReport report, Reason reason, String... error) {
        assertThat(report.error()).contains(error);
        assertThat(report.termination().reason()).contains(reason);
        assertThat(report.state()).isEqualTo(ExecutionState.FAILED);
    }

    @Test
    void aJobRunsWithItsKeysAndHandsOnItsResult() {
        RunReport report = node.run(order(
                SHELL,
                "command=echo $A $ENV_JOB_NAME $(id -u) $(pwd) $(ls /sys/class/net); echo rows=7 > $DKRON_RESULT",
                "env={\"A\":\"grüße, B=2\"}",
                "user=1234",
                "cwd=/tmp",
                "cpus=0.5"));

        assertThat(report.error()).isEmpty();
        assertThat(text(report)).isEqualTo("grüße, B=2 job1 1234 /tmp lo\n");
        assertThat(report.termination().exitCode()).hasValue(0);
        assertThat(report.result().values()).isEqualTo(Map.of("rows", "7"));
        assertThat(report.details().values()).containsOnlyKeys(RunDetails.CONTAINER_ID, RunDetails.IMAGE_DIGEST);
        assertThat(report.details().values().get(RunDetails.CONTAINER_ID)).matches("[0-9a-f]{64}");
    }

    @Test
    void theCommandIsThatOfTheImageOrFollowsTheEntrypoint() {
        assertThat(text(node.run(order()))).isEqualTo("default\n");
        assertThat(text(node.run(order("entrypoint=echo one", "command='$two  x' three"))))
                .isEqualTo("one $two  x three\n");
    }

    @Test
    void aFailureHasItsExitCodeOrTheEnginesReason() {
        RunReport exited = node.run(order(SHELL, "command=echo -n oops >&2; exit 3"));
        assertFailed(exited, Reason.EXIT_CODE, "exit status 3");
        assertThat(text(exited)).isEqualTo("oops");

        assertFailed(
                node.run(order("command=absent")), Reason.NOT_STARTED, "cannot start", "executable file not found");
        assertFailed(node.run(order("image=localhost/absent", "pull=never")), Reason.NOT_STARTED, "no such image");
        assertFailed(node.run(order("network=host")), Reason.NOT_STARTED, "container-networks");
        assertFailed(node.run(order("privileged=true")), Reason.NOT_STARTED, "privileged is not a key");
    }

    @Test
    void aTimeoutKillsWhatIgnoresTerm() {
        RunReport report = node.run(order(Duration.ofSeconds(3), SHELL, "command=trap '' TERM; sleep 600"));

        assertFailed(report, Reason.TIMEOUT, "timeout of 3s");
    }

    @Test
    void aCancelSendsTermAndThenKill() {
        RunOrder order = node.accept(
                order(SHELL, "command=exec 2>&-; trap 'echo term' TERM; echo up; while :; do sleep 9 & wait; done"));
        node.awaitOutput(order, "up");
        node.cancel(order);

        RunReport report = node.result(order);
        assertThat(report.state()).isEqualTo(ExecutionState.CANCELLED);
        assertThat(text(report)).startsWith("up\nterm\n");
        assertThat(report.termination().exitCode()).hasValue(137);
    }

    /** Whether the engine says so depends on its version and the cgroups; {@code StubEngineTest} has one that does. */
    @Test
    void runningOutOfMemoryIsNamed() {
        RunReport report = node.run(order("command=dd if=/dev/zero of=/dev/null bs=200M count=1", "mem_limit=20MB"));

        assertThat(report.state()).isEqualTo(ExecutionState.FAILED);
        assertThat(report.error()).contains("ran out of memory", "20971520 bytes");
    }

    @Test
    void volumesAreWritableUnlessTheyAreReadOnly() throws IOException {
        Path in = Files.createDirectory(mounts.resolve("day=1"));
        Path out = Files.createDirectory(mounts.resolve("out"));
        Files.writeString(in.resolve("a"), "content");

        RunReport report = node.run(
                order(SHELL, "command=cat /in/a > /out/a; touch /in/b", "volumes=" + in + ":/in:ro," + out + ":/out"));

        assertThat(out.resolve("a")).hasContent("content");
        assertThat(text(report)).contains("Read-only file system");
    }

    @Test
    void p35AJobOfAnotherNodeCannotRedirectAVolumeByALink() throws IOException {
        Path outside = Files.createDirectory(folder.resolve("outside"));
        Files.createDirectory(mounts.resolve("inner"));
        try (ContainerNode other = new ContainerNode(folder.resolve("second"), podman.socket(), mounts)) {
            RunOrder swapper = other.accept(order(
                    SHELL,
                    mounted(),
                    "command=echo up; " + AWAIT_GO + "; busybox rmdir /m/inner; ln -s " + outside + " /m/inner"));
            other.awaitOutput(swapper, "up");
            RunOrder victim =
                    node.accept(order("command=touch /v/reached", "volumes=" + mounts.resolve("inner") + ":/v"));
            node.awaitPhase(victim, "waiting-for-volume");
            go();

            assertThat(other.result(swapper).error()).isEmpty();
            assertFailed(node.result(victim), Reason.NOT_STARTED, "outside of this node's container-mounts");
            assertThat(outside).isEmptyDirectory();
        }
    }

    @Test
    void p35ARestartedNodeFollowsItsContainerAndStillMasksSecrets() throws IOException {
        RunOrder order = node.accept(order(
                        SHELL,
                        mounted(),
                        "env_secrets=TOKEN=api",
                        "command=echo before $TOKEN; " + AWAIT_GO
                                + "; echo after $TOKEN; echo t=$TOKEN > $DKRON_RESULT")
                .with(new SecretValues(Map.of("api", "s3cret-value"), "")));
        node.awaitOutput(order, "before");
        node.close();

        // Another node sweeps the same engine meanwhile, and must leave the container alone.
        podman.run(
                "create",
                "--network=none",
                "--name=dkron-left",
                "--label=io.dkron.node=second",
                "--label=io.dkron.name=dkron-left",
                Podman.IMAGE);
        try (ContainerNode unused = new ContainerNode(folder.resolve("second"), podman.socket(), mounts)) {
            await().atMost(Podman.PATIENCE).until(() -> !podman.containers().contains("dkron-left"));
        }
        node = new ContainerNode(folder.resolve("first"), podman.socket(), mounts);
        go();

        RunReport report = node.result(order);
        assertThat(report.error()).startsWith("invalid result: line 1 contains a secret");
        assertThat(text(report)).isEqualTo("before ***\nafter ***\n");
        assertThat(report.result().values()).isEmpty();
    }

    @Test
    void p35AContainerThatSomebodyRemovedIsNotStartedAgain() {
        RunOrder order = node.accept(order(SHELL, "command=echo up; sleep 600"));
        node.awaitOutput(order, "up");
        node.close();
        podman.run("rm", "--all", "--force", "--time=0");
        node = new ContainerNode(folder.resolve("first"), podman.socket(), mounts);

        assertFailed(node.result(order), Reason.OUTCOME_UNKNOWN, "removed by somebody else");
    }

    @Test
    void aRunSurvivesARestartOfTheEngine() throws IOException {
        RunOrder order = node.accept(order(SHELL, mounted(), "command=echo one; " + AWAIT_GO + "; echo two; exit 4"));
        node.awaitOutput(order, "one");
        podman.kill();
        go();
        assertFailed(node.run(order()), Reason.NOT_STARTED, podman.socket() + " does not answer");
        podman.start();

        RunReport report = node.result(order);
        assertFailed(report, Reason.EXIT_CODE, "exit status 4");
        assertThat(text(report)).isEqualTo("one\ntwo\n");
    }

    @Test
    @WholeRun
    void aRunEndsIfTheEngineStaysAwayAndItsContainerIsRemovedLater() throws IOException {
        RunOrder order = node.accept(order(SHELL, "command=echo up; sleep 600", "start_timeout=10s"));
        node.awaitOutput(order, "up");
        podman.kill();
        try {
            assertFailed(node.result(order), Reason.OUTCOME_UNKNOWN, "no contact with the container for 10s");
        } finally {
            podman.start();
        }
    }

    @Test
    void imagesArePulledWithTheLoginOfASecret() throws IOException {
        try (Registry registry = new Registry(folder)) {
            String name = registry.address() + "/team/app";
            Path digest = folder.resolve("digest");
            podman.run("push", "--creds=" + Registry.LOGIN, "--digestfile=" + digest, Podman.IMAGE, name + ":7");
            String image = "image=" + name + ":7";

            assertFailed(
                    node.run(order(image)),
                    Reason.NOT_STARTED,
                    "cannot pull",
                    "authentication required",
                    "registry_secret",
                    "container-docker-config");
            assertFailed(node.run(loggedIn("ci:wrong", image)), Reason.NOT_STARTED, "cannot pull", "unauthorized");
            assertFailed(
                    node.run(loggedIn(Registry.LOGIN, "image=" + name + ":8")), Reason.NOT_STARTED, "manifest unknown");

            assertThat(text(node.run(loggedIn(Registry.LOGIN, image)))).isEqualTo("default\n");
            assertThat(node.run(order(image)).error()).as("it is there now").isEmpty();
            assertFailed(node.run(order(image, "pull=always")), Reason.NOT_STARTED, "cannot pull");
            RunReport pinned = node.run(loggedIn(Registry.LOGIN, "image=" + name + "@" + Files.readString(digest)));
            assertThat(pinned.error()).isEmpty();
            assertThat(pinned.details().values()).containsEntry(RunDetails.IMAGE_DIGEST, Files.readString(digest));
        }
    }

    private static RunOrder loggedIn(String login, String image) {
        return order(image, "registry_secret=hub").with(new SecretValues(Map.of("hub", login), ""));
    }

    @Test
    void aPullThatHangsCanBeCancelledAndEndsAtItsLimit() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName(Registry.HOST))) {
            String image = "image=" + Registry.HOST + ":" + silent.getLocalPort() + "/app";
            RunOrder limited = node.accept(order(image, "start_timeout=6s"));
            RunOrder cancelled = node.accept(order(image));
            node.awaitPhase(cancelled, "pulling");
            node.cancel(cancelled);

            assertThat(node.result(cancelled).state()).isEqualTo(ExecutionState.CANCELLED);
            assertThat(node.result(cancelled).details().values()).isEmpty();
            assertFailed(node.result(limited), Reason.NOT_STARTED, "not started within 6s", "still pulling");
        }
    }
}
