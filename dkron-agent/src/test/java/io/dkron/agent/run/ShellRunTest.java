package io.dkron.agent.run;

import static io.dkron.agent.run.TestNode.direct;
import static io.dkron.agent.run.TestNode.shell;
import static io.dkron.agent.run.TestNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.agent.rpc.Messages;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.store.ServerProcess;
import io.dkron.core.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shell executor under a runner, with real processes. */
@Tag("slow")
class ShellRunTest {
    private static final String MEANT = "'\"\\$`!*?[]{}()<>|&;#~\n\t\r =%";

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
    void aCommandThatEndsWellIsASuccessWithItsOutput() {
        RunReport report = node.run(direct("echo hello"));
        assertThat(report.state()).isEqualTo(ExecutionState.SUCCESS);
        assertThat(text(report)).isEqualTo("hello\n");
        assertThat(report.error()).isEmpty();
        assertThat(report.finishedAt()).isAfterOrEqualTo(report.startedAt());
    }

    @Test
    void standardOutputAndErrorComeAsTheyWereWritten() {
        RunReport report = node.run(shell("echo a; echo b >&2; echo c"));
        assertThat(text(report)).isEqualTo("a\nb\nc\n");
    }

    @Test
    void exitStatusAndSignalAreToldApart() {
        assertThat(node.run(shell("exit 3")).error()).isEqualTo("exit status 3");
        assertThat(node.run(shell("exit 137")).error()).isEqualTo("exit status 137");
        assertThat(node.run(shell("exit 130")).error()).isEqualTo("exit status 130");
        assertThat(node.run(shell("kill -9 $$")).error()).isEqualTo("signal: killed");
        assertThat(node.run(shell("kill -15 $$")).error()).isEqualTo("signal: terminated");
        assertThat(node.run(shell("exit 3")).state()).isEqualTo(ExecutionState.FAILED);
    }

    @Test
    void reasonAndExitCodeSayHowARunEnded() {
        assertThat(node.run(shell("true")).termination())
                .isEqualTo(new Termination(Optional.empty(), OptionalInt.of(0)));
        assertThat(node.run(shell("exit 3")).termination())
                .isEqualTo(new Termination(Optional.of(Reason.EXIT_CODE), OptionalInt.of(3)));
        assertThat(node.run(shell("kill -15 $$")).termination()).isEqualTo(Termination.of(Reason.SIGNAL));
        assertThat(node.run(direct("/no/such")).termination()).isEqualTo(Termination.of(Reason.NOT_STARTED));
        RunReport timedOut = node.run(direct("sleep 308", "timeout", "300ms"));
        assertThat(timedOut.termination()).isEqualTo(Termination.of(Reason.TIMEOUT));
        for (RunReport report : List.of(timedOut, node.run(shell("true")), node.run(shell("exit 3")))) {
            assertThat(Messages.report(Messages.of(report)).termination())
                    .as("as the leader gets it")
                    .isEqualTo(report.termination());
        }
    }

    @Test
    @DisplayName("F57: what cannot be started is one failed run that says why, and nothing else")
    void whatCannotBeStartedSaysWhy() {
        assertThat(node.run(direct("")).error()).isEqualTo("shell: Command missing");
        assertThat(node.run(direct("no-such-program-x a")).error())
                .isEqualTo("exec: \"no-such-program-x\": executable file not found in $PATH");
        assertThat(node.run(direct("/no/such")).error()).isEqualTo("fork/exec /no/such: no such file or directory");
        assertThat(node.run(direct("echo a | wc")).error()).contains("needs a shell");
        assertThat(node.run(direct("echo 'a")).error()).startsWith("invalid command line string");
        assertThat(node.run(direct("true", "payload", "%%%")).error()).contains("not base64");
        assertThat(node.run(direct("true", "cwd", "/no/such")).error())
                .isEqualTo("chdir /no/such: no such file or directory");
        assertThat(node.run(TestNode.order("nothing")).error()).contains("Specified executor is not present");
        assertThat(node.run(direct("echo works")).state()).isEqualTo(ExecutionState.SUCCESS);
    }

    @Test
    void environmentWorkingDirectoryAndJobNameReachTheCommand() {
        RunReport report = node.run(shell(
                "echo \"$A|$B|$PATH|$ENV_JOB_NAME|$PWD\"",
                "env",
                "A=1 'q',B=$HOME=2,PATH=/usr/bin:/bin",
                "cwd",
                directory.toString()));
        assertThat(text(report)).isEqualTo("1 'q'|$HOME=2|/usr/bin:/bin|job1|" + directory + "\n");
        assertThat(text(node.run(direct("env", "env", "x.y=dot,UID=7")))).contains("x.y=dot\n", "UID=7\n");
    }

    @Test
    void aJobMayOpenAsManyFilesAsTheNodeWasGivenHoweverManyRun() throws IOException {
        node.close();
        System.setProperty("dkron.jobs.files", "64"); // as the launcher tells it
        try {
            node = new TestNode(directory);
            RunOrder[] orders = Stream.generate(() -> shell("ulimit -n; exec sleep 310"))
                    .limit(80)
                    .toArray(RunOrder[]::new);
            node.accept(orders);
            await("all to run at once")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> sleepers("310").size() == orders.length);
            node.runner.cancel(
                    TestNode.FENCE, Arrays.stream(orders).map(RunOrder::key).toList());

            assertThat(orders)
                    .allSatisfy(order -> assertThat(text(node.result(order))).isEqualTo("64\n"));
        } finally {
            System.clearProperty("dkron.jobs.files");
        }
    }

    @Test
    void linesThatEndAsOnWindowsRunOrTheFailureSaysSo() throws IOException {
        assertThat(text(node.run(shell("cd /tmp\r\nif true; then\r\n  pwd\r\nfi\r\n"))))
                .isEqualTo("/tmp\n");
        Path script = script("#!/bin/sh\r\necho hi\r\n");
        for (RunOrder order : List.of(direct(script.toString()), shell(script + " now"))) {
            RunReport report = node.run(order);
            assertThat(report.error()).isEqualTo("exit status 127");
            assertThat(text(report)).contains(script + " has Windows line endings");
        }
        assertThat(text(node.run(shell(script + "; echo on")))).doesNotContain("Windows"); // it did not fail
    }

    private Path script(String text) throws IOException {
        Path script = Files.writeString(directory.resolve("script"), text);
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return script;
    }

    @Test
    void whatIsOpenedAnewKeepsWhatWasPrintedBefore() throws IOException {
        String prints = "echo a; echo b >/dev/stderr; echo c; echo d >/dev/stdout";
        assertThat(text(node.run(shell(prints)))).isEqualTo("a\nb\nc\nd\n");
        Path script = script("#!/bin/sh\n" + prints + "\nexit 3\n");
        RunReport report = node.run(direct(script.toString()));
        assertThat(text(report)).isEqualTo("a\nb\nc\nd\n");
        assertThat(report.error()).isEqualTo("exit status 3");
    }

    @Test
    void aNestedScriptThatOpensItsOutputErasesNothing() throws IOException {
        Path common = Files.writeString(directory.resolve("common"), "echo b >/dev/stderr; echo c | tee /dev/stdout\n");
        Path script = script("#!/bin/sh\necho a\n. " + common + "\nprintf d\n");
        assertThat(text(node.run(direct(script.toString())))).isEqualTo("a\nb\nc\nc\nd");
    }

    @Test
    void aScriptWithoutAnInterpreterLineRunsInTheShell() throws IOException {
        assertThat(text(node.run(direct(script("echo \"got $1\"\n") + " a")))).isEqualTo("got a\n");
    }

    @Test
    void ofTwoEqualNamesTheLastCounts() {
        assertThat(text(node.run(direct("env", "env", "x.y=1,x.y=2,A=1,A=2", "cwd", "/"))))
                .contains("x.y=2\n", "A=2\n", "\nPWD=/\n")
                .doesNotContain("x.y=1", "\nA=1");
    }

    @Test
    void aCommandIsTheOnlyProcessOfItsRunAndInheritsNoFile() {
        String output =
                text(node.run(shell("cat /proc/$PPID/comm /proc/$PPID/task/*/children; echo $$; ls /proc/$$/fd")));

        assertThat(output).matches("dkron-commands\n(\\d+) \\1\n0\n1\n2\n");
    }

    @Test
    void theLastWordsAreThereThoughAProcessThatWasLeftHasThePipeStill() throws IOException {
        RunReport report =
                node.run(shell("echo a >/dev/stderr; sleep 308 & head -c 3000000 /dev/zero | tr '\\0' x; echo end"));
        try {
            assertThat(report.error()).isEmpty();
            assertThat(text(report)).endsWith("xend\n");
            assertThat(report.output().size()).isEqualTo(3_000_006);
        } finally {
            for (String sleeper : sleepers("308")) {
                ProcessHandle.of(Long.parseLong(sleeper.split("[/ ]")[2])).ifPresent(ProcessHandle::destroy);
            }
        }
    }

    @Tag("C136")
    @Tag("F61")
    @Test
    void aPayloadLargerThanAPipeIsReadWhole() {
        byte[] payload = new byte[1 << 20];
        RunReport report =
                node.run(direct("wc -c", "payload", Base64.getEncoder().encodeToString(payload)));
        assertThat(text(report).strip()).isEqualTo("1048576");
    }

    @Test
    void anyTextReachesTheCommandUnchanged() {
        long seed = Seeds.get();
        Random random = new Random(seed);
        List<RunOrder> orders = new ArrayList<>();
        List<String> words = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            StringBuilder word = new StringBuilder();
            for (int n = random.nextInt(40); n >= 0; n--) {
                word.appendCodePoint(
                        random.nextInt(4) > 0
                                ? MEANT.charAt(random.nextInt(MEANT.length()))
                                : 1 + random.nextInt(0xd7fe));
            }
            String text = word.toString().replaceAll("\r+\n", "\n"); // else it would be a script of Windows
            words.add(text);
            String quoted = "'" + text.replace("'", "'\\''") + "'";
            orders.add(shell("printf %s " + quoted + "; printf '\\036%s' \"$V\"", "env", "V=" + text.replace(",", "")));
        }
        node.accept(orders.toArray(RunOrder[]::new));
        for (int i = 0; i < orders.size(); i++) {
            String word = words.get(i);
            assertThat(text(node.result(orders.get(i))))
                    .as("seed %d", seed)
                    .isEqualTo(word + "\036" + word.replace(",", ""));
        }
    }

    @Tag("F60")
    @Test
    void aTimeoutEndsTheWholeTreeAndSaysSo() throws IOException {
        RunReport report =
                node.run(shell("trap '' TERM; sleep 301 & setsid sleep 302 & sleep 303; sleep 304", "timeout", "1s"));
        assertThat(report.state()).isEqualTo(ExecutionState.FAILED);
        assertThat(text(report)).endsWith("execution time exceeding defined timeout 1s. Job was killed\n");
        await("no process to be left")
                .atMost(Duration.ofSeconds(20))
                .until(() -> sleepers("30[1-4]").isEmpty());
    }

    /** Processes of this test's runs alone: others on this machine sleep too. */
    private List<String> sleepers(String seconds) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
            for (Path process : processes.toList()) {
                Path file = process.resolve("cmdline");
                if (process.getFileName().toString().matches("\\d+")) {
                    String line = read(file).replace('\0', ' ').strip();
                    if (line.matches("sleep " + seconds) && isOfThisNode(process)) {
                        found.add(process + " " + line);
                    }
                }
            }
        }
        return found;
    }

    private boolean isOfThisNode(Path process) {
        return read(process.resolve("environ")).contains("DKRON_RESULT=" + directory);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // it ended
        }
    }

    @Test
    void aCancelledRunEndsAsCancelled() {
        RunOrder order = shell("sleep 305; echo no");
        node.accept(order);
        await("the process").until(() -> !sleepers("305").isEmpty());
        node.runner.cancel(TestNode.FENCE, List.of(order.key()));
        assertThat(node.result(order).state()).isEqualTo(ExecutionState.CANCELLED);
        await("no process to be left").until(() -> sleepers("305").isEmpty());
    }

    @Test
    void theOrdersOwnTimeoutEndsTheRunToo() {
        RunOrder plain = shell("sleep 307");
        RunOrder limited = new RunOrder(
                plain.id(),
                plain.key(),
                plain.job(),
                plain.group(),
                plain.executor(),
                plain.config(),
                Optional.of(Duration.ofMillis(300)),
                plain.deadline());
        RunReport report = node.run(limited);
        assertThat(report.state()).isEqualTo(ExecutionState.FAILED);
        assertThat(text(report)).contains("exceeding defined timeout 300ms. Job was killed");
        await("no process to be left").until(() -> sleepers("307").isEmpty());
    }

    @Test
    void aTimeoutOfZeroIsNone() {
        RunReport report = node.run(shell("sleep 0.3; echo done", "timeout", "0s"));
        assertThat(report.error()).isEmpty();
        assertThat(text(report)).isEqualTo("done\n");
    }

    @Test
    void rootMayRunACommandAsAnotherUserAndGroup() {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root may change its user");
        assertThat(text(node.run(shell("id -un; id -gn", "su", "nobody")))).isEqualTo("nobody\nnogroup\n");
        assertThat(text(node.run(shell("id -un; id -gn", "su", "nobody:daemon"))))
                .isEqualTo("nobody\ndaemon\n");
        RunReport unknown = node.run(shell("true", "su", "no-such-user"));
        assertThat(unknown.state()).isEqualTo(ExecutionState.FAILED);
        assertThat(unknown.error()).isEqualTo("user: unknown user no-such-user");
        assertThat(node.run(shell("true", "su", "nobody:nobody")).error()).isEqualTo("group: unknown group nobody");
    }

    @Test
    void anotherUserHasAHomeANameAndAllItsGroups() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root may change its user");
        String user = Files.readAllLines(Path.of("/etc/group")).stream()
                .map(line -> line.substring(line.lastIndexOf(':') + 1).split(",")[0])
                .filter(member -> !member.isEmpty())
                .findFirst()
                .orElse("nobody");
        String home = told("getent passwd " + user + " | cut -d: -f6");
        String who = "echo $HOME $USER $LOGNAME $SHELL; id -G | tr ' ' '\\n' | sort -n";
        assertThat(text(node.run(shell(who, "su", user))))
                .isEqualTo(home + " " + user + " " + user + " /bin/sh\n"
                        + told("id -G " + user + " | tr ' ' '\\n' | sort -n") + "\n");
        assertThat(text(node.run(shell("echo $HOME $USER; echo b >/dev/stderr", "su", user, "env", "HOME=/x"))))
                .isEqualTo("/x " + user + "\nb\n");
        assertThat(text(node.run(shell("id -u; id -g; echo $HOME", "su", "54321:54322"))))
                .as("a number needs no entry")
                .isEqualTo("54321\n54322\n/\n");
    }

    private static String told(String command) throws Exception {
        Process process = new ProcessBuilder("/bin/sh", "-c", command).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    @Test
    void moreMemoryThanAllowedEndsTheRun() {
        RunReport report =
                node.run(shell("x=$(head -c 60000000 /dev/zero | tr '\\0' x); sleep 306", "mem_limit", "20MB"));
        assertThat(report.state()).isEqualTo(ExecutionState.FAILED);
        assertThat(text(report)).contains("exceeding defined limit (20971520 bytes). Job was killed");
        assertThat(report.termination().reason()).contains(Reason.MEMORY_LIMIT);
    }

    @Test
    void aJobIgnoresAndBlocksNoSignal() {
        String ignored = text(node.run(direct("grep SigIgn /proc/self/status"))).strip();
        assertThat(signals(ignored) & 0x7fff_ffffL)
                .as("the C library keeps 32 and 33 for itself")
                .isZero();
        assertThat(signals(text(node.run(direct("grep SigBlk /proc/self/status")))))
                .isZero();
    }

    private static long signals(String line) {
        return Long.parseLong(line.substring(7).strip(), 16);
    }

    @Test
    void theEndOfALongOutputIsKeptWithItsSize() {
        RunReport report = node.run(shell("head -c 1000000 /dev/zero | tr '\\0' a; echo end"));
        assertThat(report.output().size()).isEqualTo(1_000_004);
        assertThat(report.output().bytes()).hasSize(256_000);
        assertThat(text(report)).endsWith("aend\n");
    }

    @Test
    void outputIsThereWhileItRuns() {
        RunOrder order = shell("echo first; sleep 307");
        node.accept(order);
        await("the output so far")
                .until(() -> node.runner
                        .output(order.key(), 0, 100)
                        .filter(s -> new String(s.bytes(), StandardCharsets.UTF_8).equals("first\n") && !s.ended())
                        .isPresent());
        node.runner.cancel(TestNode.FENCE, List.of(order.key()));
        node.result(order);
    }

    @Tag("F60")
    @Tag("F74")
    @Test
    @DisplayName("F27: of a thousand runs none comes without its output; no thread and no descriptor is left")
    void aThousandRunsLeaveNoThreadsAndNoDescriptors() throws IOException {
        for (int i = 0; i < 20; i++) {
            node.run(direct("true"));
        }
        int threads = Thread.activeCount();
        long descriptors = descriptors();
        for (int round = 0; round < (ServerProcess.longRuns() ? 10 : 3); round++) { // a leak shows in 300 too
            RunOrder[] orders =
                    Stream.generate(() -> direct("echo x")).limit(100).toArray(RunOrder[]::new);
            node.accept(orders);
            for (RunOrder order : orders) {
                assertThat(text(node.result(order))).isEqualTo("x\n");
            }
            node.runner.acknowledge(Arrays.stream(orders).map(RunOrder::key).toList());
        }
        assertThat(Thread.activeCount()).isLessThanOrEqualTo(threads + 10); // the workers' own eight
        assertThat(descriptors()).isLessThanOrEqualTo(descriptors + 20);
        node.runner.settle();
        try (Stream<Path> runs = Files.list(directory.resolve("runs"))) {
            assertThat(runs.filter(p -> !p.endsWith("supervisors")).count()).isEqualTo(20);
        }
    }

    private static long descriptors() throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return open.count();
        }
    }

    @Test
    void manyLongRunsGoSideBySide() {
        RunOrder[] orders =
                Stream.generate(() -> shell("sleep 3; echo done")).limit(40).toArray(RunOrder[]::new);
        node.accept(orders);
        await("all to run at once")
                .atMost(Duration.ofSeconds(30))
                .until(() -> sleepers("3").size() == 40);
        for (RunOrder order : orders) {
            assertThat(text(node.result(order))).isEqualTo("done\n");
        }
    }

    @Test
    void aRunGoesOnWhenItsSupervisorIsKilledAndOthersStillRun() {
        // It prints more than a pipe holds, and so ends only if somebody reads.
        RunOrder order = shell("echo a; until [ -s \"${DKRON_RESULT%/*}/output\" ]; do sleep 0.05; done; kill -9 $PPID;"
                + " head -c 200000 /dev/zero; echo b");

        RunReport report = node.run(order);

        assertThat(report.error()).startsWith("exit status unknown");
        assertThat(text(report)).isEqualTo("a\n" + "\0".repeat(200_000) + "b\n");
        assertThat(text(node.run(direct("echo works")))).isEqualTo("works\n");
    }

    /** The second command leaves the claim as it is if the supervisor is killed just after the start. */
    @ParameterizedTest
    @ValueSource(strings = {"", "sed -i 2d \"${DKRON_RESULT%/*}/claim\";"})
    void aRunWhoseSupervisorWasKilledCanStillBeCancelled(String more) {
        RunOrder order = shell("kill -9 $PPID; " + more + " exec sleep 311");
        node.accept(order);
        await("the process").until(() -> !sleepers("311").isEmpty());

        node.runner.cancel(TestNode.FENCE, List.of(order.key()));

        assertThat(node.result(order).state()).isEqualTo(ExecutionState.CANCELLED);
    }

    @Test
    void afterATermTheSupervisorGoesOnAndOnlyTheSuccessesOfThatTimeAreInDoubt() {
        String term = "echo $PPID; kill $PPID; exit ";

        RunReport doubtful = node.run(shell(term + 0));

        assertThat(doubtful.error()).startsWith("exit status unknown: its supervisor got TERM");
        assertThat(doubtful.lost()).isEmpty();
        assertThat(node.run(shell(term + 3)).error()).isEqualTo("exit status 3");
        RunReport later = node.run(shell("echo $PPID"));
        assertThat(later.state()).isEqualTo(ExecutionState.SUCCESS);
        assertThat(text(later)).isEqualTo(text(doubtful));
    }

    @Test
    void diskSpaceOfALongOutputIsGivenBackWhileItRuns() throws Exception {
        node.close();
        RunnerSettings small = new RunnerSettings(
                directory.resolve("runs"),
                1000,
                1 << 20,
                directory.resolve("logs"),
                1 << 30,
                10_000,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                Duration.ofSeconds(1));
        node = new TestNode(directory, small);
        RunOrder order = shell("head -c 20000000 /dev/zero | tr '\\0' a; while [ ! -e " + directory
                + "/go ]; do sleep 0.1; done; echo end");
        node.accept(order);
        Path output = directory.resolve("runs/1/output");
        await("the space to be given back")
                .atMost(Duration.ofSeconds(30))
                .until(() -> Files.exists(output) && Files.size(output) == 20_000_000 && blocks(output) < 4_000_000);
        Files.createFile(directory.resolve("go"));
        RunReport report = node.result(order);
        assertThat(report.output().size()).isEqualTo(20_000_004);
        assertThat(text(report)).hasSize(1000).endsWith("aaaend\n").startsWith("aaa");
        assertThat(node.runner.output(order.key(), 0, 10).orElseThrow().from()).isEqualTo(20_000_004 - (1 << 20));
    }

    private static long blocks(Path file) throws Exception {
        Process du = new ProcessBuilder("du", "-B1", file.toString()).start();
        return Long.parseLong(
                new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\t", -1)[0]);
    }
}
