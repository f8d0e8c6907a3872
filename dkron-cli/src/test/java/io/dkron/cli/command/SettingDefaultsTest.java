package io.dkron.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.config.ConfigFile;
import io.dkron.agent.config.ConfigFileException;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Omitting a setting equals giving its default. {@code ConfigurationReferenceTest} ties the manual to these defaults. */
class SettingDefaultsTest {
    /** The other {@code oidc-} settings are refused without these. */
    private static final SettingSource OIDC = SettingSource.environment(Map.of(
            "DKRON_OIDC_ISSUER",
            "https://login.example",
            "DKRON_OIDC_CLIENT_ID",
            "dkron",
            "DKRON_OIDC_GRANTS",
            "ops=admin"));

    @TempDir
    Path folder;

    static Stream<Setting> settingsWithADefault() {
        return Stream.of(Setting.values()).filter(setting -> !setting.fallback().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("settingsWithADefault")
    void everySourceYieldsTheDefault(Setting setting) throws IOException, ConfigFileException {
        String text = setting.fallback();
        if (setting.isFlag()) {
            assertYieldsDefault(
                    setting, AgentCommand.flags(AgentCommand.line().parseArgs(setting.flag() + "=" + text)));
        }
        if (setting.isVariable()) {
            assertYieldsDefault(setting, SettingSource.environment(Map.of(setting.variable(), text)));
        }
        if (setting.isFileKey()) {
            for (String ending : ConfigFile.ENDINGS) {
                Path file = Files.writeString(folder.resolve("dkron." + ending), entry(ending, setting.key(), text));
                assertYieldsDefault(setting, ConfigFile.read(file));
            }
        }
    }

    private static String entry(String ending, String key, String text) {
        String literal = text.matches("true|false|\\d+") ? text : '"' + text + '"';
        return switch (ending) {
            case "json" -> "{\"" + key + "\": " + literal + "}";
            case "toml" -> key + " = " + literal;
            case "properties" -> key + "=" + text;
            default -> key + ": " + literal;
        };
    }

    private static void assertYieldsDefault(Setting setting, SettingSource source) {
        List<SettingSource> sources = setting.key().startsWith("oidc-") ? List.of(source, OIDC) : List.of(source);
        assertThat(value(Settings.from(sources).orThrow(), setting))
                .as(source.find(setting).orElseThrow().origin())
                .isEqualTo(value(Settings.defaults(), setting));
    }

    private static Object value(Settings settings, Setting setting) {
        return switch (setting.type()) {
            case BOOL -> settings.bool(setting);
            case INT -> settings.integer(setting);
            case BYTES -> settings.bytes(setting);
            case DURATION -> settings.duration(setting);
            case LIST, TAGS, MAP -> settings.list(setting);
            case STRING, CHOICE, PATH, ADDRESS, KEY -> settings.string(setting);
        };
    }
}
