package io.dkron.core.job;

import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.time.GoDuration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** The types of job fields that are maps or lists. */
final class CollectionTypes {
    private static final ValueSchema TEXT_MAP = ValueSchema.mapOf(ValueSchema.TEXT);

    private CollectionTypes() {}

    /** A map of strings, sorted by key; {@code null} if it is empty. */
    static FieldType<SortedMap<String, String>> textMap(String format) {
        return new TextMap(format);
    }

    /** As {@link #textMap}, but the variables of commands and containers may be objects; see {@link ShellEnv}. */
    static FieldType<SortedMap<String, String>> executorConfig() {
        return new TextMap("executor-config") {
            @Override
            SortedMap<String, String> read(Input in, String name, SortedMap<String, String> fallback) {
                JsonFields fields = in.fields();
                Object executor = fields.raw("executor").orElse("");
                boolean shell = executor.equals("shell");
                if (!shell && !(executor instanceof String named && ContainerConfig.isContainerExecutor(named))) {
                    return fields.texts(name);
                }
                return fields.texts(name, (key, value) -> {
                    if (key.equals(shell ? "timeout" : "start_timeout") && value instanceof String duration) {
                        return GoDuration.daysAsHours(duration);
                    }
                    // A text for a container stays as it is, since it may be meant for a plug-in.
                    return (key.equals("env") || key.equals(SecretUse.VARIABLES)) && (shell || value instanceof Map)
                            ? ShellEnv.stored(value, why -> fields.wrong(name + "." + key, why))
                            : value;
                });
            }

            @Override
            void write(JsonOut json, SortedMap<String, String> value, Profile profile) {
                super.write(json, profile == Profile.STORE ? value : ShellEnv.shown(value), profile);
            }
        };
    }

    /** Processors by name. Their order matters: a client that reads and saves a job must not change it. */
    static FieldType<Map<String, SortedMap<String, String>>> processors() {
        return new FieldType<>(ValueSchema.mapOf(TEXT_MAP).format("processors"), Map.of()) {
            @Override
            Map<String, SortedMap<String, String>> read(
                    Input in, String name, Map<String, SortedMap<String, String>> fallback) {
                return in.fields().textMaps(name);
            }

            @Override
            void write(JsonOut json, Map<String, SortedMap<String, String>> value, Profile profile) {
                if (profile == Profile.V1 && value.isEmpty()) {
                    json.nothing();
                    return;
                }
                json.startObject();
                for (Map.Entry<String, SortedMap<String, String>> processor : value.entrySet()) {
                    json.name(processor.getKey()).map(processor.getValue());
                }
                json.endObject();
            }

            @Override
            long footprint(Map<String, SortedMap<String, String>> value) {
                long bytes = 0;
                for (Map.Entry<String, SortedMap<String, String>> processor : value.entrySet()) {
                    bytes += Footprint.ENTRY + Footprint.MAP;
                    bytes += Footprint.text(processor.getKey()) + Footprint.map(processor.getValue());
                }
                return bytes;
            }

            @Override
            Map<String, SortedMap<String, String>> intern(Map<String, SortedMap<String, String>> value) {
                Map<String, SortedMap<String, String>> ordered = new LinkedHashMap<>();
                value.forEach((name, config) -> ordered.put(Interner.text(name), Interner.texts(config)));
                return Collections.unmodifiableMap(ordered);
            }
        };
    }

    /**
     * Names of other things: an array, or one string with commas.
     *
     * @param format what is named, in the singular, such as {@code calendar}
     */
    static FieldType<List<String>> nameList(String format, int max) {
        return new FieldType<>(
                ValueSchema.arrayOf(ValueSchema.TEXT.format(format)).limit("maxItems", max), List.of()) {
            @Override
            List<String> read(Input in, String name, List<String> fallback) {
                JsonFields fields = in.fields();
                List<?> given = fields.raw(name).orElse("") instanceof String text
                        ? List.of(text.split(","))
                        : fields.list(name);
                if (given.size() > max) {
                    fields.wrong(name, "must name at most " + max + " " + format + "s");
                }
                return given.stream()
                        .map(each -> each.toString().strip())
                        .filter(each -> !each.isEmpty())
                        .toList();
            }

            @Override
            void write(JsonOut json, List<String> value, Profile profile) {
                if (value.isEmpty()) {
                    json.nothing();
                } else {
                    json.value(value);
                }
            }

            @Override
            long footprint(List<String> value) {
                return Footprint.ENTRY
                        + value.stream().mapToLong(Footprint::text).sum();
            }

            @Override
            List<String> intern(List<String> value) {
                return Interner.value(List.copyOf(value));
            }
        };
    }

    private static class TextMap extends FieldType<SortedMap<String, String>> {
        TextMap(String format) {
            super(TEXT_MAP.format(format), Collections.emptySortedMap());
        }

        @Override
        SortedMap<String, String> read(Input in, String name, SortedMap<String, String> fallback) {
            return in.fields().texts(name);
        }

        @Override
        void write(JsonOut json, SortedMap<String, String> value, Profile profile) {
            if (value.isEmpty()) {
                json.nothing();
            } else {
                json.map(value);
            }
        }

        @Override
        long footprint(SortedMap<String, String> value) {
            return Footprint.map(value);
        }

        @Override
        SortedMap<String, String> intern(SortedMap<String, String> value) {
            return Interner.texts(value);
        }
    }
}
