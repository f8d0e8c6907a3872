package io.dkron.cli.command;

import io.dkron.agent.config.ConfigFile;
import io.dkron.agent.config.ConfigFileException;
import io.dkron.core.config.AgentKey;
import io.dkron.core.config.HomePath;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Finds the cluster key where {@code dkron agent} would: in a flag, the environment, the configuration file or the data directory. */
final class ClusterKeyOption {
    @Option(
            names = "--encrypt",
            paramLabel = "<key>",
            description = "the cluster key; - reads it from standard input, since other users can see flags")
    private String encrypt = "";

    @Option(
            names = "--config",
            paramLabel = "<path>",
            description = "configuration file with the cluster key (default: the one that dkron agent finds)")
    private String config = "";

    @Mixin
    private DataDirectoryOption data;

    boolean isGiven() {
        return !encrypt.isEmpty() || !config.isEmpty() || data.isGiven();
    }

    /** @throws ParameterException if there is no key, or none that is a cluster's */
    String read(CommandSpec spec) throws IOException {
        SettingSource variables = SettingSource.environment(System.getenv());
        Optional<SettingSource.Given> found = flag();
        if (found.isEmpty() && config.isEmpty()) {
            found = variables.find(Setting.ENCRYPT);
        }
        if (found.isPresent()) {
            return checked(spec, found.get());
        }
        Optional<ConfigFile> file = file(spec, variables);
        return file.flatMap(read -> read.find(Setting.ENCRYPT))
                .map(given -> checked(spec, given))
                .or(() -> data.ownKey(spec, file.flatMap(read -> read.find(Setting.DATA_DIR))))
                .orElseThrow(
                        () -> new ParameterException(
                                spec.commandLine(),
                                "there is no cluster key: run this on a server as its user, with its --config or --data-dir, or set"
                                        + " DKRON_ENCRYPT. A server on loopback without a login has none; to make one: dkron keygen"));
    }

    private Optional<SettingSource.Given> flag() throws IOException {
        String key = encrypt;
        if (key.equals("-")) {
            String line = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            key = line == null ? "" : line;
        }
        return encrypt.isEmpty()
                ? Optional.empty()
                : Optional.of(new SettingSource.Given(Setting.ENCRYPT.flag(), List.of(key)));
    }

    private Optional<ConfigFile> file(CommandSpec spec, SettingSource variables) {
        Optional<Path> path = Optional.of(config)
                .filter(named -> !named.isEmpty())
                .or(() -> variables
                        .find(Setting.CONFIG)
                        .map(given -> given.texts().get(0)))
                .map(named -> Path.of(HomePath.expand(named)))
                .or(() -> ConfigFile.findDefault(Path.of(System.getProperty("user.home", "/")), Path.of("")));
        try {
            return path.isEmpty() ? Optional.empty() : Optional.of(ConfigFile.read(path.get()));
        } catch (ConfigFileException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    /** By the rules of the setting; the others do not matter here. */
    private static String checked(CommandSpec spec, SettingSource.Given given) {
        Validated<Settings> read =
                Settings.from(List.of(setting -> setting == Setting.ENCRYPT ? Optional.of(given) : Optional.empty()));
        if (!read.problems().isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    read.problems().stream().map(ClusterKeyOption::text).collect(Collectors.joining("; ")));
        }
        String key = read.orThrow().string(Setting.ENCRYPT);
        if (AgentKey.isMeant(key)) {
            throw new ParameterException(
                    spec.commandLine(), given.origin() + ": is an agent key already; this needs the cluster key");
        }
        return key;
    }

    private static String text(Problem problem) {
        return problem.field() + ": " + problem.message();
    }
}
