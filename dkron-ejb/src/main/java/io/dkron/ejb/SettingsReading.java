package io.dkron.ejb;

import io.dkron.agent.config.ConfigFile;
import io.dkron.agent.config.ConfigFileException;
import io.dkron.agent.gossip.Interfaces;
import io.dkron.agent.node.NodeSettings;
import io.dkron.agent.process.ProcessBridge;
import io.dkron.core.config.HomePath;
import io.dkron.core.config.MisspeltVariables;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/**
 * Reads the settings by MicroProfile Config, and reports all problems at once. Without our launcher it also reads the
 * configuration file, which the other sources override.
 */
public final class SettingsReading {
    private final Config config;

    public SettingsReading(Config config) {
        this.config = Objects.requireNonNull(config, "config");
    }

    /** The settings, or everything that is wrong with them. */
    public Validated<Settings> read() {
        if (ProcessBridge.isLaunched()) {
            // Only system properties: the launcher has already read and checked all other sources.
            return Settings.from(
                    List.of(SettingSource.properties(
                            name -> System.getProperty(name) == null ? Optional.empty() : value(name))),
                    Interfaces.ofThisMachine());
        }
        List<Problem> misspelt = MisspeltVariables.find(System.getenv());
        if (!misspelt.isEmpty()) {
            return new Validated.Invalid<>(misspelt);
        }
        SettingSource properties = SettingSource.typedProperties(this::value);
        Optional<Path> path = properties
                .find(Setting.CONFIG)
                .map(given -> Path.of(HomePath.expand(given.texts().get(0))))
                .or(() -> ConfigFile.findDefault(Path.of(System.getProperty("user.home", "/")), Path.of("")));
        try {
            return path.isEmpty()
                    ? NodeSettings.read(List.of(properties), Interfaces.ofThisMachine())
                    : NodeSettings.read(List.of(properties, ConfigFile.read(path.get())), Interfaces.ofThisMachine());
        } catch (ConfigFileException e) {
            return new Validated.Invalid<>(List.of(new Problem(Setting.CONFIG.property(), e.getMessage())));
        }
    }

    private Optional<String> value(String property) {
        // An empty value means unset, as an empty variable of the environment does.
        return config.getOptionalValue(property, String.class).filter(text -> !text.isEmpty());
    }
}
