package io.dkron.cli.launch;

import io.dkron.agent.config.ConfigFile;
import io.dkron.agent.config.ConfigFileException;
import io.dkron.agent.gossip.Interfaces;
import io.dkron.agent.gossip.SelfMember;
import io.dkron.agent.node.NodeSettings;
import io.dkron.agent.platform.Platform;
import io.dkron.core.config.HomePath;
import io.dkron.core.config.MisspeltVariables;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Starts a node from a command line. Reads flags, environment and configuration file, reports all errors at once, or
 * runs the node until it has stopped.
 */
public final class NodeLauncher {
    private final SettingSource flags;
    private final List<String> mistakes;
    private final Map<String, String> environment = System.getenv();
    private boolean json;
    private final Consumer<String> training;

    /**
     * @param mistakes errors found in the command line
     * @param training further work for the training run of {@code dkron optimize}, given the URL of its API
     */
    public NodeLauncher(SettingSource flags, List<String> mistakes, Consumer<String> training) {
        this.flags = flags;
        this.mistakes = new ArrayList<>(mistakes);
        this.training = training;
    }

    /** Runs until the node has stopped. @return the exit code */
    public int run() {
        Optional<Found> found = read();
        if (found.isEmpty()) {
            mistakes.forEach(new Console(json, "")::refuse);
            return 1;
        }
        Settings settings = found.get().settings();
        Reloading reloading = new Reloading(settings, this::readAgain);
        return settings.bool(Setting.SERVER)
                ? new ServerProcess(settings, found.get().warnings(), reloading, training).run()
                : new AgentProcess(settings, found.get().warnings(), reloading).run();
    }

    /** Reads the settings as {@link #run} does, but starts nothing. */
    public Validated<Found> check() {
        return validated(read());
    }

    /** Valid settings, warnings about them, and the configuration file if there is one. */
    public record Found(Settings settings, List<String> warnings, Optional<Path> file) {}

    /** Reads flags, environment and file again. */
    private Validated<Settings> readAgain() {
        mistakes.clear();
        return validated(read().map(Found::settings));
    }

    private <T> Validated<T> validated(Optional<T> value) {
        return value.<Validated<T>>map(Validated.Valid::new)
                .orElseGet(() -> new Validated.Invalid<>(mistakes.stream()
                        .map(mistake -> new Problem("", mistake))
                        .toList()));
    }

    /** Reads all settings; empty if there are errors, which are added to {@code mistakes}. */
    private Optional<Found> read() {
        SettingSource variables = SettingSource.environment(environment);
        Optional<ConfigFile> file = file(variables);
        List<SettingSource> sources = new ArrayList<>(List.of(flags, variables));
        file.ifPresent(sources::add);
        json = sources.stream()
                .flatMap(source -> source.find(Setting.LOG_FORMAT).stream())
                .limit(1)
                .anyMatch(given -> String.join("", given.texts()).equalsIgnoreCase("json"));
        Validated<Settings> checked = NodeSettings.read(sources, Interfaces.ofThisMachine());
        MisspeltVariables.find(environment).forEach(problem -> mistakes.add(text(problem)));
        checked.problems().forEach(problem -> mistakes.add(text(problem)));
        if (!mistakes.isEmpty()) {
            return Optional.empty();
        }
        Settings settings = checked.orThrow();
        if (settings.bool(Setting.SERVER)) {
            Platform.serverRefusal().ifPresent(why -> mistakes.add("--server: " + why));
        }
        mistakes.addAll(NamedFiles.mistakes(settings));
        if (!mistakes.isEmpty()) {
            return Optional.empty();
        }
        List<String> warnings = new ArrayList<>(settings.warnings());
        warnings.addAll(SelfMember.warnings(settings));
        file.ifPresent(read -> warnings.addAll(read.warnings()));
        return Optional.of(new Found(settings, warnings, file.map(ConfigFile::path)));
    }

    private Optional<ConfigFile> file(SettingSource variables) {
        Optional<Path> named = flags.find(Setting.CONFIG)
                .or(() -> variables.find(Setting.CONFIG))
                .map(given -> Path.of(HomePath.expand(given.texts().get(0))));
        Optional<Path> path =
                named.or(() -> ConfigFile.findDefault(Path.of(System.getProperty("user.home", "/")), Path.of("")));
        try {
            return path.isEmpty() ? Optional.empty() : Optional.of(ConfigFile.read(path.get()));
        } catch (ConfigFileException e) {
            mistakes.add(e.getMessage());
            return Optional.empty();
        }
    }

    private static String text(Problem problem) {
        return problem.field() + ": " + problem.message();
    }
}
