package io.dkron.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.config.OwnKey;
import io.dkron.agent.rpc.RpcSecurity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class KeygenCommandTest {
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZg==";
    private static final String AGENT_KEY = "agent-t6ESv2v6zwRTnSo5wiHoz2iOrGeGNR_9AbIrkVSe-zw0SXm3Y-Cl7NasE2UhXnhL"
            + "IASkmaDw_bIgPNHMm33sK5INjIECwTh79k7pMcYSqQM";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path folder;

    private int run(String... arguments) {
        CommandLine line = DkronCommand.line();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    private String config(String text) throws IOException {
        return Files.writeString(folder.resolve("dkron.yml"), text).toString();
    }

    @Test
    void theAgentKeyFollowsFromTheClusterKeyOfAFlag() {
        assertThat(run("keygen", "--agent", "--encrypt", KEY)).isZero();
        assertThat(out).hasToString(AGENT_KEY + System.lineSeparator());
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void theAgentKeyFollowsFromTheClusterKeyOfAServersFile() throws IOException {
        assertThat(run("keygen", "--agent", "--config", config("server: true\nencrypt: \"" + KEY + "\"\n")))
                .isZero();
        assertThat(out).hasToString(AGENT_KEY + System.lineSeparator());
    }

    @Test
    void theKeyThatAServerMadeIsFoundInItsDataDirectory() throws IOException {
        String own = OwnKey.create(folder);
        assertThat(run("keygen", "--show", "--config", config("data-dir: " + folder)))
                .isZero();
        assertThat(run("keygen", "--agent", "--config", config("server: true"), "--data-dir", folder.toString()))
                .isZero();
        assertThat(out.toString().lines())
                .containsExactly(own, RpcSecurity.agentKey(own).text());
    }

    @Test
    void whatIsNoClusterKeyIsRefusedWithItsPlace() throws IOException {
        assertThat(run("keygen", "--agent", "--encrypt", "AAAA")).isEqualTo(1);
        assertThat(err.toString())
                .contains("--encrypt: must be 16, 24 or 32 bytes")
                .doesNotContain("AAAA");
        assertThat(run("keygen", "--agent", "--config", config("encrypt: " + AGENT_KEY)))
                .isEqualTo(1);
        assertThat(err.toString()).contains("dkron.yml: encrypt: is an agent key already");
        assertThat(run("keygen", "--agent", "--config", config("server: true"))).isEqualTo(1);
        assertThat(err.toString()).contains("there is no cluster key");
        assertThat(run("keygen", "--encrypt", KEY)).isEqualTo(1);
        assertThat(err.toString()).contains("add --agent");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void commandsForServersRefuseAnAgentKey() {
        assertThat(run("raft", "list-peers", "--encrypt", AGENT_KEY)).isEqualTo(1);
        assertThat(err.toString())
                .contains("is an agent key", "needs the cluster key")
                .doesNotContain(AGENT_KEY);
    }
}
