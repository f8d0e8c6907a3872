package io.dkron.jaxrs.api.openapi;

import io.dkron.core.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Assembles the OpenAPI document: {@code openapi.yaml}, one further file for each of its tags, and the {@linkplain JobSchema
 * schema of a job}. They are files because generating the document from annotations would slow down each start.
 */
public final class OpenApiDocument {
    private OpenApiDocument() {}

    public static Map<String, Object> load() {
        Map<String, Object> document = read("openapi");
        Map<String, Object> paths = new LinkedHashMap<>();
        Map<String, Object> schemas = new LinkedHashMap<>(Map.of("Job", JobSchema.build()));
        for (Object tag : (List<?>) document.get("tags")) {
            String name = Json.text(Json.object(tag), "name");
            Map<String, Object> subject = read(name);
            Map<String, Object> itsPaths = Json.object(subject.get("paths"));
            itsPaths.values().stream()
                    .flatMap(path -> Json.object(path).values().stream())
                    .forEach(operation -> Json.object(operation).put("tags", List.of(name)));
            addAll(paths, itsPaths);
            addAll(schemas, schemas(subject));
        }
        addAll(schemas, schemas(document));
        Json.object(document.get("components")).put("schemas", schemas);
        document.put("paths", paths);
        return document;
    }

    private static Map<String, Object> schemas(Map<String, Object> file) {
        return Json.object(
                Json.object(file.getOrDefault("components", Map.of())).getOrDefault("schemas", Map.of()));
    }

    private static void addAll(Map<String, Object> target, Map<String, Object> entries) {
        entries.forEach((name, value) -> {
            if (target.putIfAbsent(name, value) != null) {
                throw new IllegalStateException(name + " is in two files of the OpenAPI document");
            }
        });
    }

    private static Map<String, Object> read(String name) {
        String file = name + ".yaml";
        try (InputStream in = Objects.requireNonNull(OpenApiDocument.class.getResourceAsStream(file), file)) {
            return Json.object(new Load(LoadSettings.builder().setLabel(file).build()).loadFromInputStream(in));
        } catch (IOException e) {
            throw new UncheckedIOException(file, e);
        }
    }
}
