package io.dkron.core.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Where the values of settings come from: command line, environment, file or MicroProfile Config. Does not check them.
 */
@FunctionalInterface
public interface SettingSource {
    /**
     * The value that a user gave a setting.
     *
     * @param origin how messages name it: {@code --http-addr}, {@code DKRON_HTTP_ADDR}
     * @param texts one text, or the items of a list
     */
    record Given(String origin, List<String> texts) {
        public Given {
            texts = List.copyOf(texts);
        }
    }

    /** The value; empty if this source has none. */
    Optional<Given> find(Setting setting);

    /**
     * The environment: {@code DKRON_HTTP_ADDR}. An empty variable counts as unset. Quotes around a value are removed,
     * since some readers of variable files keep them.
     */
    static SettingSource environment(Map<String, String> environment) {
        return setting -> setting.isVariable()
                ? typed(setting, setting.variable(), Optional.ofNullable(environment.get(setting.variable())))
                : Optional.empty();
    }

    /**
     * As {@link #environment}, by {@link Setting#property()}: for MicroProfile Config, which reads the environment too.
     */
    static SettingSource typedProperties(Function<String, Optional<String>> lookup) {
        return setting -> typed(setting, setting.property(), lookup.apply(setting.property()));
    }

    /** A value as users write it in the environment or a file of variables. */
    static Optional<Given> typed(Setting setting, String origin, Optional<String> text) {
        return text.flatMap(value -> Typed.texts(setting, value)).map(texts -> new Given(origin, texts));
    }

    /**
     * Values written by {@link Settings#toProperties}, by {@link Setting#property()}; an empty text counts as unset.
     */
    static SettingSource properties(Function<String, Optional<String>> lookup) {
        return setting -> line(setting, setting.property(), lookup.apply(setting.property()));
    }

    /** The default of each setting that has one. */
    static SettingSource defaults() {
        return setting -> line(setting, setting.key(), Optional.of(setting.fallback()));
    }

    private static Optional<Given> line(Setting setting, String origin, Optional<String> text) {
        return text.filter(value -> !value.isEmpty())
                .map(value -> new Given(
                        origin,
                        switch (setting.type()) {
                            case LIST -> ListText.split(value);
                            case TAGS -> ListText.splitAtBlanks(value);
                            default -> List.of(value);
                        }));
    }
}
