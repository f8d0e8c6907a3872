package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.direct;
import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a job does not get of its node, and what other users of the machine do not see of either. */
@Tag("slow")
class JobIsolationTest {
    @TempDir
    Path directory;

    private TestNode node;

    private TestNode start() {
        node = new TestNode(directory);
        return node;
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void jobsInheritNoSecretSettingOfTheirNode() {
        start();
        assumeTrue(System.getenv("DKRON_MAIL_PASSWORD") != null, "Maven sets it for these tests");
        for (RunOrder order : List.of(direct("env"), shell("env"))) {
            assertThat(text(node.run(order)))
                    .doesNotContain("mail-of-the-node")
                    .contains("DKRON_DATACENTER=dc-of-the-node\n");
        }
        // The supervisor belongs to the same user, who can read its environment.
        assertThat(text(node.run(shell("tr '\\0' '\\n' </proc/$PPID/environ")))).doesNotContain("DKRON_");
    }

    @Test
    void anotherUserGetsNoSecretSettingEither() {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root may change its user");
        start();
        assertThat(text(node.run(direct("env", "su", "nobody", "env", "x.y=dot,PATH=/usr/bin,TZ=Asia/Tokyo"))))
                .doesNotContain("mail-of-the-node")
                .contains("x.y=dot\n", "PATH=/usr/bin\n", "TZ=Asia/Tokyo\n", "USER=nobody\n");
    }

    @Test
    void variablesOfAJobAreInNoArguments() {
        start();
        String arguments = "cat /proc/$$/cmdline /proc/$PPID/cmdline";

        assertThat(text(node.run(shell(arguments, "env", "x.y=seen-1,LANG=seen-2,UID=seen-3,PLAIN=seen-4"))))
                .contains(arguments, "Supervisor")
                .doesNotContain("seen-");
    }

    @Test
    void everyNameAndValueOfAVariableSurvives() {
        start();
        String value = "a 'b' \"c\" $HOME ${HOME} \\n \\c # -u = %s\n\n second line ä\t";
        String json =
                "{\"app.mode-1\": " + quoted(value) + ", \"-u\": \"dash\", \"a b'$\\\"\": \"odd\", \"LANG\": \"C\"}";
        assertThat(text(node.run(direct("env", "env", json))))
                .contains("app.mode-1=" + value + "\n", "\n-u=dash\n", "\na b'$\"=odd\n", "\nLANG=C\n")
                .doesNotContain("_dk_");
    }

    private static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\t", "\\t")
                + '"';
    }

    @Test
    void aProgramMayHaveAnEqualsSignInItsName() throws IOException {
        start();
        Path program = Files.writeString(directory.resolve("a=b"), "#!/bin/sh\necho ran\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        assertThat(text(node.run(direct(program.toString(), "env", "x.y=1")))).isEqualTo("ran\n");
    }

    @Test
    void filesAreForTheNodesUserAloneAndThoseFromBeforeBecomeSo() throws IOException {
        Path kept = Files.createDirectories(directory.resolve("logs/7-1"));
        Files.writeString(kept.resolve("output"), "old");
        Path old = Files.createDirectories(directory.resolve("journal"));
        Files.writeString(old.resolve("journal.damaged-1"), "old");
        Files.createDirectories(directory.resolve("runs/supervisors"));
        for (Path each : List.of(directory, kept.getParent(), kept, old, directory.resolve("runs"))) {
            Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        start();
        String payload = Base64.getEncoder().encodeToString("in".getBytes(StandardCharsets.UTF_8));
        node.run(direct("cat", "payload", payload));
        node.run(shell("echo a >/dev/stderr; umask"));
        assertThat(openToOthers()).isEmpty();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                .as("the data directory is the operator's")
                .isEqualTo("rwxr-xr-x");
    }

    private List<String> openToOthers() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(path -> !path.equals(directory))
                    .filter(path -> Files.isRegularFile(path) || Files.isDirectory(path))
                    .map(JobIsolationTest::described)
                    .filter(text -> !text.startsWith("rw------- ") && !text.startsWith("rwx------ "))
                    .toList();
        }
    }

    private static String described(Path path) {
        try {
            return PosixFilePermissions.toString(Files.getPosixFilePermissions(path)) + " " + path;
        } catch (IOException e) {
            return "rw------- gone meanwhile";
        }
    }

    @Test
    void whatAJobCreatesIsAsTheNodesUmaskSays() throws Exception {
        start();
        Process umask = new ProcessBuilder("/bin/sh", "-c", "umask").start();
        String own = new String(umask.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(text(node.run(shell("umask")))).isEqualTo(own);
        assertThat(text(node.run(shell("umask; : >/dev/stderr")))).isEqualTo(own);
    }

    @Test
    void anotherUserReadsItsInputAndWritesItsOutputByTheirNames() {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root may change its user");
        start();
        String payload = Base64.getEncoder().encodeToString("in\n".getBytes(StandardCharsets.UTF_8));
        RunReport report = node.run(shell(
                "cat /dev/stdin; echo out >/dev/stdout; echo err >/dev/stderr", "su", "nobody", "payload", payload));
        assertThat(text(report)).isEqualTo("in\nout\nerr\n");
        assertThat(report.error()).isEmpty();
    }
}
