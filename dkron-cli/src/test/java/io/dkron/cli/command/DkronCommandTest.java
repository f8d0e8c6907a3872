package io.dkron.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.cli.job.Surroundings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class DkronCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        CommandLine line = DkronCommand.line();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    @Test
    void keygenPrintsNothingButAKey() {
        assertThat(run("keygen")).isZero();
        assertThat(Base64.getDecoder().decode(out.toString().strip())).hasSize(16);
    }

    @Test
    void versionStartsWithTheTwoLinesThatScriptsKnow() {
        assertThat(run("version")).isZero();
        assertThat(out.toString().lines())
                .hasSize(5)
                .element(1)
                .isEqualTo("Agent Protocol: 5 (Understands back to: 2)");
    }

    @Test
    void theCheckOfANodeNamesWhatWouldStopItAndStartsNothing(@TempDir Path folder) throws IOException {
        Path directory = Files.createDirectory(folder.resolve("data"));
        String data = "--data-dir=" + directory;
        String config = "--config=" + Files.writeString(folder.resolve("dkron.yml"), "hold-features: true\n");

        assertThat(run("upgrade-check", "node", "--server=true", data)).isZero();
        assertThat(run("upgrade-check", "node", data, config)).isEqualTo(1);
        assertThat(run("upgrade-check", "node", data, "--bind-addr=10.0.0.2", "--join=10.0.0.1"))
                .isEqualTo(1);
        assertThat(run("upgrade-check", "node", "--server=true", data, "--webhook-url=http://127.0.0.1:1"))
                .isEqualTo(1);
        assertThat(run("upgrade-check", "node", data + "-missing")).isEqualTo(1);

        assertThat(out.toString())
                .containsSubsequence(
                        "Nothing", "hold-features", "--trusted-network", "has no payload", "cannot be read");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void theCheckOfANodeAsksForHttpsOnlyWhileALoginLacksIt(@TempDir Path folder) {
        String data = "--data-dir=" + folder;

        assertThat(run("upgrade-check", "node", "--server=true", data, "--require-login=true"))
                .isEqualTo(1);
        assertThat(out.toString()).contains("--allow-plain-http");
        assertThat(run(
                        "upgrade-check",
                        "node",
                        "--server=true",
                        data,
                        "--require-login=true",
                        "--allow-plain-http=true"))
                .isZero();
    }

    @Test
    void anUnknownCommandEndsWithTwo() {
        assertThat(run("frob")).isEqualTo(2);
        assertThat(err.toString()).contains("frob");
    }

    @Test
    void helpReachesTheCommandOfAGroup() {
        assertThat(run(DkronCommand.withNestedHelp("help", "job", "logs"))).isZero();
        assertThat(out.toString()).contains("dkron job logs", "--tail");
    }

    @Test
    void onlyTheNamedJobCommandIsBuiltAndAllForAnyOtherWord() {
        assertThat(jobCommands("job", "list", "--json")).containsExactly("list");
        assertThat(jobCommands("job", "lst")).contains("list", "logs", "delete");
        assertThat(jobCommands("job", "--help", "list")).isEqualTo(jobCommands("job"));
        assertThat(jobCommands("help", "list")).isEqualTo(jobCommands("job"));
    }

    private static Set<String> jobCommands(String... arguments) {
        return DkronCommand.lineFor(Surroundings.here(), arguments)
                .getSubcommands()
                .get("job")
                .getSubcommands()
                .keySet();
    }

    @Test
    void helpNamesEveryCommand() {
        assertThat(run("help")).isZero();
        assertThat(out.toString())
                .contains("job", "apply", "validate", "agent", "version", "keygen", "doc", "completion", "optimize");
        assertThat(run("agent", "--help")).isZero();
        assertThat(out.toString()).contains("--http-addr=<address>", "default :8080");
    }

    @Test
    void completionKnowsTheFlags() {
        assertThat(run("completion", "bash")).isZero();
        assertThat(out.toString()).contains("--http-addr", "list-peers", "--peer-id", "--dry-run");
        assertThat(run("completion", "fish")).isZero();
        assertThat(out.toString()).contains("'dkron raft'\" -f -a list-peers", "'dkron agent( .*)?'\" -l http-addr -r");
        assertThat(run("completion", "csh")).isEqualTo(1);
    }

    @Test
    void docWritesManPages(@TempDir Path folder) {
        assertThat(run("doc", "--man", "--dir", folder.toString())).isZero();
        assertThat(folder.resolve("dkron-raft-remove-peer.1"))
                .content()
                .startsWith(".TH DKRON-RAFT-REMOVE-PEER 1")
                .contains(".B \\-\\-peer\\-id");
    }

    @Test
    void theVersionHasAFlagToo() {
        assertThat(run("--version")).isZero();
        assertThat(out.toString()).matches("Dkron \\S+\\n");
    }

    @Test
    void docWritesAPageOfEachCommand(@TempDir Path folder) {
        assertThat(run("doc", "--dir", folder.resolve("new").toString())).isZero();
        assertThat(folder.resolve("new/dkron_agent.md"))
                .content()
                .startsWith("---\ndate: ")
                .contains("slug: dkron_agent", "--data-dir");
        assertThat(folder.resolve("new/dkron.md")).content().contains("dkron_keygen.md");
        assertThat(folder.resolve("new/dkron_raft.md")).content().contains("dkron_raft_list-peers.md");
        assertThat(folder.resolve("new/dkron_raft_remove-peer.md")).content().contains("--peer-id", "--rpc-addr");
    }

    @Test
    void aBooleanTakesAValueOnlyAfterAnEqualsSign() {
        assertThat(AgentCommand.withBooleans(new String[] {"agent", "--server", "--ui=false", "--node-name", "x"}))
                .containsExactly("agent", "--server=true", "--ui=false", "--node-name", "x");
    }
}
