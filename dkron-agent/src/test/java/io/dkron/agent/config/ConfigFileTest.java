package io.dkron.agent.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
    private static final Map<String, String> SAME = Map.of(
            "json",
            "{\"Node_Name\":\"n1\",\"rpc-port\":7000,\"http-hosts\":[\"a\",\"b\"],\"server\":true,\n\"tags\":{\"Role\":\"web\"}}",
            "toml",
            "Node_Name = \"n1\"\nrpc-port = 7000\nhttp-hosts = [\"a\", \"b\"]\nserver = true\n[tags]\nRole = \"web\"\n",
            "yaml",
            "Node_Name: n1\nrpc-port: 7000\nhttp-hosts:\n  - a\n  - b\nserver: true\ntags:\n  Role: web\n",
            "yml",
            "Node_Name: n1\nrpc-port: 7000\nhttp-hosts: a,b\nserver: true\ntags: {Role: web}\n",
            "properties",
            "Node_Name=n1\nrpc-port=7000\nhttp-hosts=a,b\nserver=true\ntags=role=web\n");

    @TempDir
    Path folder;

    private Path file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "toml", "yaml", "yml", "properties"})
    void everyFormSaysTheSame(String ending) throws Exception {
        ConfigFile file = ConfigFile.read(file("dkron." + ending, SAME.get(ending)));
        Settings settings = Settings.from(List.of(file)).orThrow();
        assertThat(settings.string(Setting.NODE_NAME)).isEqualTo("n1");
        assertThat(settings.integer(Setting.RPC_PORT)).isEqualTo(7000);
        assertThat(settings.list(Setting.HTTP_HOSTS)).containsExactly("a", "b");
        assertThat(settings.bool(Setting.SERVER)).isTrue();
        assertThat(settings.tags()).containsExactly(Map.entry("role", "web"));
        assertThat(file.warnings()).isEmpty();
    }

    @Test
    void aMalformedFileIsAnErrorWithItsLine() throws Exception {
        for (Path path : List.of(
                file("a.json", "{\n  \"node-name\": \"a\",\n  oops\n}"),
                file("b.yaml", "a: 1\nb:\n  - x\n y\n"),
                file("c.toml", "a = 1\nb = 2\nc = = 3\n"))) {
            assertThatThrownBy(() -> ConfigFile.read(path))
                    .isInstanceOf(ConfigFileException.class)
                    .hasMessageMatching("(?s).*" + path.getFileName() + ":[34]: .*");
        }
    }

    @Test
    void aNamedFileMustBeThere() {
        assertThatThrownBy(() -> ConfigFile.read(folder.resolve("none.yml")))
                .hasMessageContaining("none.yml: there is no such file");
        assertThatThrownBy(() -> ConfigFile.read(folder.resolve("dkron.hcl"))).hasMessageContaining("must end in");
    }

    @Test
    void aKeyNearTheNameOfASettingIsRefused() throws Exception {
        Path file = file("dkron.yml", "require-logins: true\nhttp:\n  addr: x\nzzzzzzzzzz: 1\n");
        assertThatThrownBy(() -> ConfigFile.read(file))
                .isInstanceOf(ConfigFileException.class)
                .hasMessageContainingAll(
                        "unknown key require-logins; did you mean require-login?",
                        "unknown key http.addr; did you mean http-addr?");
    }

    @Test
    void anyOtherUnknownKeyWarns() throws Exception {
        ConfigFile file = ConfigFile.read(file("dkron.yml", "acl:\n  enabled: true\nzzzzzzzzzz: 1\n"));
        assertThat(file.warnings()).containsExactly(folder.resolve("dkron.yml") + ": unknown key zzzzzzzzzz; ignored");
        assertThat(Settings.from(List.of(file)).problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.message()).contains("refused"));
    }

    @Test
    void aDefaultFileIsTheFirstByFolderThenEnding() throws Exception {
        Path second = Files.createDirectory(folder.resolve("second"));
        Files.writeString(second.resolve("dkron.json"), "{}");
        assertThat(ConfigFile.findIn(List.of(folder, second))).contains(second.resolve("dkron.json"));
        file("dkron.yml", "");
        file("dkron.toml", "");
        assertThat(ConfigFile.findIn(List.of(folder, second))).contains(folder.resolve("dkron.toml"));
        assertThat(ConfigFile.read(folder.resolve("dkron.yml")).warnings()).isEmpty();
    }

    /** What editors of Windows leave: a mark before the first key, UTF-16, line ends of two characters. */
    @ParameterizedTest
    @ValueSource(strings = {"json", "toml", "yaml", "yml", "properties"})
    void marksAndEncodingsOfEditorsChangeNothing(String ending) throws Exception {
        String text = "\uFEFF" + SAME.get(ending).replace("n1", "büro").replace("\n", "\r\n");
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Path path = Files.write(folder.resolve(charset + "." + ending), text.getBytes(charset));
            ConfigFile file = ConfigFile.read(path);
            Settings settings = Settings.from(List.of(file)).orThrow();
            assertThat(settings.string(Setting.NODE_NAME)).isEqualTo("büro");
            assertThat(settings.bool(Setting.SERVER)).isTrue();
            assertThat(file.warnings()).isEmpty();
        }
        Path legacy = Files.write(
                folder.resolve("legacy." + ending),
                SAME.get(ending).replace("n1", "büro").getBytes(Charset.forName("windows-1252")));
        assertThatThrownBy(() -> ConfigFile.read(legacy))
                .isInstanceOf(ConfigFileException.class)
                .hasMessageMatching(".*: line \\d is not UTF-8: save the text as UTF-8");
    }

    @ParameterizedTest
    @CsvSource({
        "yaml, 'mail-password: 1e10\ntags: {version: 1.10, on: yes, none: ~}\nnode-name: 007\nregion: null'",
        "json, '{\"mail-password\":1e10,\"tags\":{\"version\":1.10,\"on\":\"yes\"},\"node-name\":\"007\"}'"
    })
    void whatLooksLikeANumberIsTheTextThatWasWritten(String ending, String text) throws Exception {
        Settings settings = Settings.from(List.of(ConfigFile.read(file("n." + ending, text.replace("\\n", "\n")))))
                .orThrow();
        assertThat(settings.string(Setting.MAIL_PASSWORD)).isEqualTo("1e10");
        assertThat(settings.string(Setting.NODE_NAME)).isEqualTo("007");
        assertThat(settings.string(Setting.REGION)).isEqualTo("global");
        assertThat(settings.tags()).containsEntry("version", "1.10").containsEntry("on", "yes");
    }

    @Test
    void aBlankThatIsNoneIsNamed() throws Exception {
        Path path = file("odd.yaml", "server: true\nnode-name:\u00A0a1\nregion: x\n");
        assertThatThrownBy(() -> ConfigFile.read(path)).hasMessageContaining("; line 2 has a no-break space");
    }

    @Test
    void aFractionThatTomlWouldChangeIsRefused() throws Exception {
        Path same = file("same.toml", "mail-password = 1.5 # a text\n[tags]\nversion = 1.25\n");
        assertThat(Settings.from(List.of(ConfigFile.read(same))).orThrow().tags())
                .containsEntry("version", "1.25");
        Path other = file("other.toml", "server = true\n[tags]\nversion = 1.10\n");
        assertThatThrownBy(() -> ConfigFile.read(other))
                .hasMessage(other + ":3: is read as the number 1.1; put it in quotes if it is a text");
    }

    @Test
    void quotesInAFileOfPropertiesAreNoPartOfAValue() throws Exception {
        Settings settings = Settings.from(List.of(ConfigFile.read(
                        file("q.properties", "node-name=\"a1\"\ndata-dir='/x y'\nregion=\nhttp-hosts=\"a,b\"\n"))))
                .orThrow();
        assertThat(settings.string(Setting.NODE_NAME)).isEqualTo("a1");
        assertThat(settings.string(Setting.DATA_DIR)).isEqualTo("/x y");
        assertThat(settings.string(Setting.REGION)).isEqualTo("global");
        assertThat(settings.list(Setting.HTTP_HOSTS)).containsExactly("a", "b");
    }
}
