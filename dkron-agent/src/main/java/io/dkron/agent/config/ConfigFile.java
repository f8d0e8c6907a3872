package io.dkron.agent.config;

import io.dkron.agent.platform.Platform;
import io.dkron.core.config.ListText;
import io.dkron.core.config.RemovedSettings;
import io.dkron.core.config.Setting;
import io.dkron.core.config.SettingSource;
import io.dkron.core.config.SettingType;
import io.dkron.core.text.NearestName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A configuration file, read whole: JSON, TOML, YAML or properties by its ending. Keys are the names of the settings,
 * in either case, {@code _} for {@code -} allowed; a list is a list, or one text with commas. Immutable.
 */
public final class ConfigFile implements SettingSource {
    /** Endings, in the order in which a default file is looked for. */
    public static final List<String> ENDINGS = List.of("json", "toml", "yaml", "yml", "properties");

    private final Path path;
    private final Map<Setting, Given> values;
    private final List<String> warnings;

    private ConfigFile(Path path, Map<Setting, Given> values, List<String> warnings) {
        this.path = path;
        this.values = values;
        this.warnings = List.copyOf(warnings);
    }

    /**
     * The first {@code dkron.ENDING} in {@code /etc/dkron}, {@code $HOME/.dkron} or {@code ./config}.
     *
     * @param home the user's folder
     * @param work the working directory
     */
    public static Optional<Path> findDefault(Path home, Path work) {
        return findIn(Stream.concat(
                        Platform.systemConfigFolder().stream(),
                        Stream.of(home.resolve(".dkron"), work.resolve("config")))
                .toList());
    }

    static Optional<Path> findIn(List<Path> folders) {
        return folders.stream()
                .flatMap(folder -> ENDINGS.stream().map(ending -> folder.resolve("dkron." + ending)))
                .filter(Files::isRegularFile)
                .findFirst();
    }

    /**
     * Reads a file.
     *
     * @throws ConfigFileException when there is no such file, or it is malformed: with its line where that is known. Also if
     *     an unknown key is near the name of a setting, since ignoring that could leave a server open
     */
    public static ConfigFile read(Path path) throws ConfigFileException {
        Map<String, Object> flat = new LinkedHashMap<>();
        ConfigFormat format = ConfigFormat.of(path);
        flatten("", format.read(path), flat);
        Map<Setting, Given> values = new EnumMap<>(Setting.class);
        List<String> unknown = new ArrayList<>();
        flat.forEach((key, value) -> Setting.named(key)
                .filter(Setting::isFileKey)
                .ifPresentOrElse(
                        setting -> given(format, path + ": " + key, setting, value)
                                .ifPresent(given -> values.put(setting, given)),
                        () -> unknown.add(key)));
        refuseNearMisses(path, unknown);
        return new ConfigFile(
                path,
                values,
                unknown.stream()
                        .map(key -> path + ": unknown key " + key + "; ignored")
                        .toList());
    }

    public Path path() {
        return path;
    }

    @Override
    public Optional<Given> find(Setting setting) {
        return Optional.ofNullable(values.get(setting));
    }

    /** Keys that no setting has. */
    public List<String> warnings() {
        return warnings;
    }

    private static void refuseNearMisses(Path path, List<String> unknown) throws ConfigFileException {
        List<String> known = Arrays.stream(Setting.values())
                .filter(Setting::isFileKey)
                .map(Setting::key)
                .toList();
        List<String> misses = unknown.stream()
                .flatMap(key -> NearestName.of(key, known)
                        .map(name -> "unknown key " + key + "; did you mean " + name + "?")
                        .or(() -> RemovedSettings.advice(key).map(advice -> key + " " + advice))
                        .stream())
                .toList();
        if (!misses.isEmpty()) {
            throw new ConfigFileException(path + ": " + String.join(" And ", misses));
        }
    }

    /** Nested maps become dotted keys, but for a map that is a setting's value. */
    private static void flatten(String prefix, Map<?, ?> map, Map<String, Object> flat) {
        map.forEach((name, value) -> {
            String key = prefix + name;
            boolean isValue = Setting.named(key)
                    .filter(setting -> setting.type() == SettingType.MAP)
                    .isPresent();
            if (value instanceof Map<?, ?> nested && !isValue) {
                flatten(key + ".", nested, flat);
            } else if (value != null) {
                flat.put(key, value);
            }
        });
    }

    /** Properties files have no quotes; where there are some, they are a habit from other formats, and are removed. */
    private static Optional<Given> given(ConfigFormat format, String origin, Setting setting, Object value) {
        return format == ConfigFormat.PROPERTIES && setting.type() != SettingType.TAGS
                ? SettingSource.typed(setting, origin, Optional.of(value.toString()))
                : Optional.of(new Given(origin, texts(setting, value)));
    }

    private static List<String> texts(Setting setting, Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> entry.getKey().toString().toLowerCase(Locale.ROOT) + "=" + entry.getValue())
                    .toList();
        }
        if (value instanceof List<?> list) {
            return list.stream().map(String::valueOf).toList();
        }
        String text = value.toString();
        return setting.isList() ? ListText.split(text) : List.of(text);
    }
}
