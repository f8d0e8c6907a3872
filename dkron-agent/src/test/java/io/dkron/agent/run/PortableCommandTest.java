package io.dkron.agent.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.executor.PortableShellExecutor;
import io.dkron.agent.platform.PosixInterpreter;
import io.dkron.agent.platform.ProcessTree;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Executor;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortableCommandTest extends CommandContract {
    @Override
    Executor executor() {
        return new PortableShellExecutor(new PosixInterpreter());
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
    void p13AnotherProcessWithTheSamePidIsNotAdopted() {
        String ids = ProcessTree.of(ProcessHandle.current()).ids();

        assertThat(ProcessTree.find(ids).pids())
                .containsExactly(ProcessHandle.current().pid());
        assertThat(ProcessTree.find(ids.replaceFirst(":.*", ":1000")).pids()).isEmpty();
    }

    @Test
    void aStoppingNodeEndsEvenAnOrphanOfTheRun() throws Exception {
        RunOrder order = here(
                "(sleep 600 & echo $! >p; mv p pid; until [ -e go ]; do sleep 0.05; done); touch orphaned; sleep 600");
        node.accept(order);
        awaitRecorded(awaitPid());
        Files.createFile(directory.resolve("go"));
        awaitFile("orphaned");

        assertThat(node.beginStop().get()).isTrue();

        assertThat(node.result(order).termination()).isEqualTo(Termination.of(Reason.NODE_STOPPED));
        assertThat(isRunning(awaitPid())).isFalse();
    }

    @Test
    void ctrlCAtTheNodeDoesNotMakeAScriptSucceedEarly() {
        assertThat(TestNode.text(node.run(here("trap 'exit 0' INT; kill -INT $$; echo finished"))))
                .isEqualTo("finished\n");
    }
}
