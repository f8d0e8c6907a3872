package io.dkron.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.gossip.Interfaces;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import io.dkron.core.store.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class NamedFilesTest {
    @TempDir
    Path folder;

    private static List<String> mistakes(Map<String, String> environment) {
        return NamedFiles.mistakes(
                Settings.from(List.of(SettingSource.environment(environment)), Interfaces.ofThisMachine())
                        .orThrow());
    }

    @Test
    void whatIsNotThereIsNamedWithItsSetting() throws IOException {
        Path certificate = Files.createFile(folder.resolve("node.pem"));
        assertThat(mistakes(Map.of(
                        "DKRON_CERT_FILE",
                        certificate.toString(),
                        "DKRON_KEY_FILE",
                        folder + "/gone.key",
                        "DKRON_TRUSTED_CA_FILE",
                        folder.toString(),
                        "DKRON_PLUGINS_DIR",
                        folder + "/gone")))
                .containsExactly(
                        "key-file: " + folder + "/gone.key: there is no such file",
                        "trusted-ca-file: " + folder + ": is not a readable file",
                        "plugins-dir: " + folder + "/gone: there is no such directory");
    }

    @Test
    void whatNobodyNamesNeedNotBeThere() {
        assertThat(mistakes(Map.of())).isEmpty();
    }

    @Test
    void theOutboundCaFileMustHoldCertificates() throws IOException {
        Path file = folder.resolve("company-ca.pem");
        Map<String, String> environment = Map.of("DKRON_OUTBOUND_CA_FILE", file.toString());
        String start = "outbound-ca-file: " + file + ": ";

        assertThat(mistakes(environment)).containsExactly(start + "there is no such file");
        Files.createFile(file);
        assertThat(mistakes(environment)).containsExactly(start + "holds no certificate");
        Files.writeString(file, "<html>Please log in</html>");
        assertThat(mistakes(environment)).singleElement().asString().startsWith(start + "is not a PEM file");
        Files.write(file, Files.readAllBytes(new TestCa(folder, "root").certificate()));
        assertThat(mistakes(environment)).isEmpty();
    }
}
