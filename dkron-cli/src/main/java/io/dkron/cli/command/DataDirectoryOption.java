package io.dkron.cli.command;

import io.dkron.agent.config.OwnKey;
import io.dkron.core.config.HomePath;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Finds the key that a server of this machine has made for itself. */
final class DataDirectoryOption {
    @Option(
            names = "--data-dir",
            paramLabel = "<path>",
            description = "data directory of a server that made its own key (or DKRON_DATA_DIR; default dkron.data)")
    private String directory = "";

    boolean isGiven() {
        return !directory.isEmpty();
    }

    /**
     * @param configured the data directory of a configuration file
     * @throws ParameterException if the key is there, but cannot be read
     */
    Optional<String> ownKey(CommandSpec spec, Optional<SettingSource.Given> configured) {
        String path = isGiven()
                ? directory
                : SettingSource.environment(System.getenv())
                        .find(Setting.DATA_DIR)
                        .or(() -> configured)
                        .flatMap(given -> given.texts().stream().findFirst())
                        .orElse(Setting.DATA_DIR.fallback());
        try {
            return OwnKey.read(Path.of(HomePath.expand(path)));
        } catch (UncheckedIOException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }
}
