package io.dkron.agent.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.executor.PortableShellExecutor;
import io.dkron.agent.platform.LaunchedProcess;
import io.dkron.agent.platform.PosixInterpreter;
import io.dkron.agent.platform.PosixLauncher;
import io.dkron.agent.platform.ProcessGroup;
import io.dkron.agent.platform.ProcessLauncher;
import io.dkron.agent.platform.ProcessTree;
import io.dkron.agent.process.Programs;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Executor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortableCommandTest extends CommandContract {
    @Override
    Executor executor() {
        return new PortableShellExecutor(new PosixInterpreter(), new PosixLauncher());
    }

    @ParameterizedTest
    @CsvSource({"su,nobody", "mem_limit,1GB"})
    void aKeyThatCannotBeHonouredStartsNothing(String key, String value) {
        RunReport report = node.run(TestNode.direct("touch ran", "cwd", directory.toString(), key, value));

        assertThat(report.error()).contains(key + " needs Linux", "dkron_os=linux");
        assertThat(report.termination()).isEqualTo(Termination.of(Reason.NOT_STARTED));
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @Test
    void p13TheOutcomeOfARunThatEndsAfterACrashIsUnknown() throws Exception {
        RunOrder order = crashDuring("echo $$ >p; mv p pid; until [ -e go ]; do sleep 0.05; done; touch finished");
        Files.createFile(directory.resolve("go"));

        assertThat(node.result(order).termination()).isEqualTo(Termination.of(Reason.OUTCOME_UNKNOWN));
        assertThat(directory.resolve("finished")).exists();
    }

    @Test
    void aStoppingNodeEndsEvenAnOrphanThatLeftTheGroup() throws Exception {
        RunOrder order = here(
                "(perl -e 'setpgrp; sleep 600' & echo $! >p; mv p pid; until [ -e go ]; do sleep 0.05; done); touch orphaned; sleep 600");
        node.accept(order);
        awaitRecorded(awaitPid());
        Files.createFile(directory.resolve("go"));
        awaitFile("orphaned");

        assertThat(node.beginStop().get()).isTrue();

        assertThat(node.result(order).termination()).isEqualTo(Termination.of(Reason.NODE_STOPPED));
        assertThat(isRunning(awaitPid())).isFalse();
    }

    private void awaitRecorded(long pid) throws IOException {
        try (Stream<Path> runs = Files.list(directory.resolve("runs"))) {
            Path file = runs.findFirst().orElseThrow().resolve("processes");
            await("the record")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Files.exists(file) && Files.readString(file).contains(pid + ":"));
        }
    }

    @Test
    void variablesForPerlReachOnlyTheCommand() {
        assertThat(TestNode.text(node.run(TestNode.shell(
                        "env | grep -E '^(PERL|_dk_)'", "env", "PERL5OPT=-MNoSuchModule,LANG=xx_XX,LC_ALL="))))
                .contains("PERL5OPT=-MNoSuchModule\n")
                .doesNotContain("_dk_", "BADLANG", "warning");
    }

    @Test
    void p13ACommandThatCannotBeRecordedDoesNotRun() throws Exception {
        CompletableFuture<ProcessHandle> first = new CompletableFuture<>();
        node.close();
        node = new TestNode(directory, new PortableShellExecutor(new PosixInterpreter(), new ProcessLauncher() {
            @Override
            public LaunchedProcess launch(ProcessBuilder command) throws IOException {
                Files.createDirectories(
                        Path.of(command.environment().get("DKRON_RESULT")).resolveSibling("processes/obstacle"));
                LaunchedProcess process = new PosixLauncher().launch(command);
                first.complete(ProcessHandle.of(process.pid()).orElseThrow());
                return process;
            }

            @Override
            public Optional<ProcessGroup> find(String id) {
                return Optional.empty();
            }
        }));
        RunReport report = node.run(here("touch ran"));
        first.get().onExit().get(1, TimeUnit.MINUTES);
        assertThat(report.error()).contains("cannot record the process");
        assertThat(report.termination()).isEqualTo(Termination.of(Reason.NOT_STARTED));
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @Test
    void p13AnotherProcessWithTheSamePidAndGroupIsNotAdopted() throws IOException {
        try (LaunchedProcess process = new PosixLauncher()
                .launch(Programs.command("true").redirectInput(ProcessBuilder.Redirect.DISCARD.file()))) {
            String ids = ProcessTree.of(process).ids();
            assertThat(ProcessTree.find(ids, Optional.empty()).pids()).containsExactly(process.pid());
            assertThat(ProcessTree.find(ids.replaceFirst(":.*", ":1000"), Optional.empty())
                            .pids())
                    .isEmpty();
            String group = process.group().id();
            assertThat(new PosixLauncher().find(group)).contains(process.group());
            assertThat(new PosixLauncher().find(group.replaceFirst("-.*-", "-1000-")))
                    .as("another leader")
                    .isEmpty();
            assertThat(new PosixLauncher().find(group + "0")).as("another boot").isEmpty();
        }
    }

    @Test
    void p13AProcessThatStartsAfterACrashAndOutlivesItsScriptHoldsTheRun() throws Exception {
        assertCancelEndsProcess(crashDuring(
                "echo $$ >p; mv p pid; until [ -e crashed ]; do sleep 0.05; done; (while kill -0 $$; do sleep 0.05; done; touch alone; exec sleep 600) 2>/dev/null & echo $! >pid",
                "alone"));
    }
}
