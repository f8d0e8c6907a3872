package io.dkron.server.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.agent.config.OwnKey;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.secret.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretBoxTest {
    private static final String OLD = "b2xkb2xkb2xkb2xkb2xkbw==";
    private static final String NEW = "bmV3bmV3bmV3bmV3bmV3bg==";

    @TempDir
    private Path data;

    private SecretBox box(String encrypt, boolean alone) {
        Map<String, String> given =
                Map.of(Setting.DATA_DIR.property(), data.toString(), Setting.ENCRYPT.property(), encrypt);
        Settings settings =
                Settings.from(key -> Optional.ofNullable(given.get(key))).orThrow();
        return new SecretBox(new SealingKeys(settings, () -> alone));
    }

    private static Secret secret(String name, SecretBox.Sealed sealed) {
        return new Secret(name, sealed.text(), sealed.key(), List.of(), Instant.EPOCH, "");
    }

    @Test
    void serversWithOneClusterKeyOpenEachOthersSecrets() throws Exception {
        SecretBox.Sealed sealed = box(OLD, false).seal("db", "hunter22");
        assertThat(sealed.text())
                .isNotEqualTo(box(OLD, false).seal("db", "hunter22").text());
        assertThat(box(OLD, false).open(secret("db", sealed))).isEqualTo("hunter22");
        assertThat(data).isEmptyDirectory();
        assertThatThrownBy(() -> box(OLD, false).open(secret("other", sealed)))
                .isInstanceOf(CannotOpenException.class)
                .hasMessageContaining("damaged");
        assertThatThrownBy(() -> box(NEW, false).open(secret("db", sealed)))
                .isInstanceOf(CannotOpenException.class)
                .hasMessageContaining("does not have");
        Files.writeString(data.resolve("secrets.key"), OLD + "\n"); // while the key changes
        assertThat(box(NEW, false).open(secret("db", sealed))).isEqualTo("hunter22");
        assertThat(box(NEW, false).seal("db", "x").key()).isNotEqualTo(sealed.key());
    }

    @Test
    void aServerOnItsOwnMakesAKeyThatOthersCannotRead() throws Exception {
        assertThatThrownBy(() -> box("", false).seal("db", "hunter22"))
                .isInstanceOf(CannotOpenException.class)
                .hasMessageContaining("secrets.key");
        SecretBox.Sealed sealed = box("", true).seal("db", "hunter22");
        assertThat(box("", false).open(secret("db", sealed))).isEqualTo("hunter22");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve("secrets.key"))))
                .isEqualTo("rw-------");
    }

    @Test
    void theKeyThatAServerMadeForItsPortsNeverSeals() throws Exception {
        String own = OwnKey.create(data);
        assertThatThrownBy(() -> box(own, false).seal("db", "hunter22")).hasMessageContaining("secrets.key");
        SecretBox.Sealed before = box("", true).seal("db", "hunter22");
        assertThat(box(own, false).open(secret("db", before))).isEqualTo("hunter22");
        SecretBox.Sealed after = box(own, false).seal("db", "hunter23");
        Files.delete(data.resolve(OwnKey.FILE));
        assertThat(box("", true).open(secret("db", after))).isEqualTo("hunter23");
    }

    @Test
    void aFileWithoutKeysIsAnError() throws IOException {
        Files.writeString(data.resolve("secrets.key"), "password\n");
        assertThatThrownBy(() -> box("", true).seal("db", "hunter22"))
                .isInstanceOf(CannotOpenException.class)
                .hasMessageContaining("must hold keys");
    }
}
