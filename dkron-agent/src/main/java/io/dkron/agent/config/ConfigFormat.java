package io.dkron.agent.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.dkron.agent.yaml.BoundedYaml;
import io.dkron.core.problem.Validated;
import io.dkron.core.text.OddBlanks;
import io.dkron.core.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;

/** A form of file, and how its text becomes maps, lists and plain values. */
enum ConfigFormat {
    JSON {
        @Override
        Map<?, ?> parse(Path path, String text) throws IOException, ConfigFileException {
            try (JsonParser parser = new JsonFactory().createParser(text)) {
                if (parser.nextToken() != JsonToken.START_OBJECT) {
                    throw new ConfigFileException(path + ": must be a JSON object");
                }
                Map<?, ?> map = object(parser);
                if (parser.nextToken() != null) {
                    throw new ConfigFileException(path + ":"
                            + parser.currentTokenLocation().getLineNr() + ": text after the end of the object");
                }
                return map;
            } catch (JsonProcessingException e) {
                throw new ConfigFileException(
                        path + ":" + e.getLocation().getLineNr() + ": " + e.getOriginalMessage(), e);
            }
        }
    },
    TOML {
        @Override
        Map<?, ?> parse(Path path, String text) throws ConfigFileException {
            TomlParseResult result = Toml.parse(text);
            if (result.hasErrors()) {
                var first = result.errors().get(0);
                throw new ConfigFileException(path + ":" + first.position().line() + ": " + first.getMessage(), first);
            }
            return new TomlValues(path, text).table(result);
        }
    },
    YAML {
        @Override
        Map<?, ?> parse(Path path, String text) throws ConfigFileException {
            try {
                Object value = BoundedYaml.load(
                        BoundedYaml.settings()
                                .setLabel(path.toString())
                                .setSchema(new WrittenScalars())
                                .build(),
                        text);
                if (value == null) {
                    return Map.of();
                }
                if (hasTooManyValues(value)) {
                    throw new ConfigFileException(
                            path + ": has more than " + MAX_VALUES + " values; do nested aliases multiply them?");
                }
                if (value instanceof Map<?, ?> map) {
                    return map;
                }
                throw new ConfigFileException(path + ": must be keys and values");
            } catch (BoundedYaml.TooLongException e) {
                throw new ConfigFileException(path + ":" + e.line() + ": " + e.getMessage(), e);
            } catch (MarkedYamlEngineException e) {
                String line = e.getProblemMark()
                        .map(mark -> ":" + (mark.getLine() + 1))
                        .orElse("");
                throw new ConfigFileException(path + line + ": " + e.getProblem() + OddBlanks.hint(text), e);
            } catch (YamlEngineException e) {
                throw new ConfigFileException(path + ": " + e.getMessage(), e);
            }
        }
    },
    PROPERTIES {
        @Override
        Map<?, ?> parse(Path path, String text) throws IOException, ConfigFileException {
            Properties properties = new Properties();
            try {
                properties.load(new StringReader(text));
            } catch (IllegalArgumentException e) {
                throw new ConfigFileException(path + ": " + e.getMessage(), e);
            }
            return properties;
        }
    };

    private static final int MAX_BYTES = 3 << 20;
    private static final int MAX_VALUES = 100_000;

    abstract Map<?, ?> parse(Path path, String text) throws IOException, ConfigFileException;

    /** By the file's ending. */
    static ConfigFormat of(Path path) throws ConfigFileException {
        String name = path.toString().toLowerCase(Locale.ROOT);
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "json" -> JSON;
            case "toml" -> TOML;
            case "yaml", "yml" -> YAML;
            case "properties" -> PROPERTIES;
            default ->
                throw new ConfigFileException(path + ": must end in one of ." + String.join(", .", ConfigFile.ENDINGS));
        };
    }

    /** The file's values by name: texts as they were written, lists and maps of them. */
    Map<?, ?> read(Path path) throws ConfigFileException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new ConfigFileException(path + ": is larger than 3 MiB, the limit for a configuration file");
            }
            Validated<String> text = SavedText.decode(bytes);
            if (!text.problems().isEmpty()) {
                throw new ConfigFileException(
                        path + ": " + text.problems().get(0).message());
            }
            return parse(path, text.orThrow());
        } catch (NoSuchFileException e) {
            throw new ConfigFileException(path + ": there is no such file", e);
        } catch (IOException e) {
            throw new ConfigFileException(path + ": cannot be read: " + e.getMessage(), e);
        }
    }

    private static Map<String, Object> object(JsonParser parser) throws IOException {
        Map<String, Object> map = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String key = parser.currentName();
            parser.nextToken();
            map.put(key, value(parser));
        }
        return map;
    }

    private static Object value(JsonParser parser) throws IOException {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            return object(parser);
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            List<Object> list = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                list.add(value(parser));
            }
            return list;
        }
        return parser.currentToken() == JsonToken.VALUE_NULL ? null : parser.getText();
    }

    /** Counts an aliased value each time it is used, as the readers of the result visit it. */
    private static boolean hasTooManyValues(Object root) {
        Deque<Object> pending = new ArrayDeque<>();
        pending.add(root);
        int count = 0;
        while (!pending.isEmpty() && count <= MAX_VALUES) {
            Object next = pending.pop();
            if ((next instanceof Map<?, ?> map ? map.values() : next) instanceof Collection<?> values) {
                count += values.size();
                values.stream().filter(Objects::nonNull).forEach(pending::push);
            }
        }
        return count > MAX_VALUES;
    }
}
