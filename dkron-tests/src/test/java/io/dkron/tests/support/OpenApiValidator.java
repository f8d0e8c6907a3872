package io.dkron.tests.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialects;
import io.dkron.core.json.Json;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Compares responses with the OpenAPI document: status, media type and body. It is stricter than a client should be, since a
 * field that the document lacks is a difference too. Thread-safe.
 */
public final class OpenApiValidator {
    private static final String DOCUMENT_ID = "urn:dkron:openapi";
    private static final int MAX_REPORTED = 5;

    private record Route(String template, Pattern pattern) {}

    private static final class OfThisBuild {
        static final OpenApiValidator INSTANCE = new OpenApiValidator(load());

        /** From the module's classes, since a server that requires a login shows its document only to some callers. */
        private static JsonNode load() {
            Path classes = Distribution.root().resolve("dkron-jaxrs/target/classes");
            try (URLClassLoader loader =
                    new URLClassLoader(new URL[] {classes.toUri().toURL()}, Json.class.getClassLoader())) {
                Class<?> source = loader.loadClass("io.dkron.jaxrs.api.openapi.OpenApiDocument");
                return Api.JSON.readTree(Json.write(source.getMethod("load").invoke(null)));
            } catch (IOException | ReflectiveOperationException e) {
                throw new IllegalStateException("no OpenAPI document in " + classes, e);
            }
        }
    }

    private final JsonNode document;
    private final List<Route> routes;
    private final SchemaRegistry registry;
    private final Map<String, Schema> schemas = new ConcurrentHashMap<>();

    public static OpenApiValidator ofThisBuild() {
        return OfThisBuild.INSTANCE;
    }

    private OpenApiValidator(JsonNode original) {
        document = original.deepCopy();
        forbidUnknownFields(document);
        routes = document.path("paths").properties().stream()
                .map(Map.Entry::getKey)
                .sorted(Comparator.comparingLong(
                        template -> template.chars().filter(c -> c == '{').count()))
                .map(template -> new Route(template, Pattern.compile(template.replaceAll("\\{\\w+}", "[^/]+") + "/?")))
                .toList();
        registry = SchemaRegistry.withDialect(
                Dialects.getOpenApi30(),
                builder -> builder.schemas(Map.of(DOCUMENT_ID, document.toString()))
                        .schemaRegistryConfig(SchemaRegistryConfig.builder()
                                .formatAssertionsEnabled(true)
                                .build()));
    }

    private static void forbidUnknownFields(JsonNode node) {
        if (node.path("type").asText().equals("object")
                && !node.path("properties").isEmpty()
                && !node.has("additionalProperties")) {
            ((ObjectNode) node).put("additionalProperties", false);
        }
        node.forEach(OpenApiValidator::forbidUnknownFields);
    }

    /** Empty if the document describes this response, or if the request is for something else, such as a page. */
    public List<String> differences(String method, String target, int status, String contentType, byte[] body) {
        String path = target.replaceFirst("\\?.*", "");
        String type = contentType.replaceFirst(";.*", "").strip();
        if (List.of("HEAD", "OPTIONS").contains(method) || (status >= 400 && isForeign(type, body))) {
            return List.of();
        }
        Optional<String> operation = operation(method.toLowerCase(Locale.ROOT), path);
        if (operation.isEmpty()) {
            return !path.startsWith("/v1/")
                    ? List.of()
                    : status < 400
                            ? List.of("no such operation")
                            : content("/components/responses/Problem", type, body);
        }
        String response = operation.get() + "/responses/" + status;
        if (document.at(response).isMissingNode() && status < 400) {
            String range = operation.get() + "/responses/" + status / 100 + "XX";
            return document.at(range).isMissingNode()
                    ? List.of("no such status")
                    : content(resolved(range), type, body);
        }
        // An error can be a problem even where the operation has another body for its status, as /health has for 503.
        boolean problem = document.at(response).isMissingNode() || type.equals("application/problem+json");
        return content(resolved(problem ? operation.get() + "/responses/default" : response), type, body);
    }

    /** An error of a proxy, or of the container: for a malformed path, or while a node starts or stops. */
    private static boolean isForeign(String type, byte[] body) {
        return !type.endsWith("json") || new String(body, StandardCharsets.UTF_8).startsWith("{\"error_message\"");
    }

    /** Its JSON Pointer. */
    private Optional<String> operation(String method, String path) {
        return routes.stream()
                .filter(route -> route.pattern().matcher(path).matches())
                .map(route -> "/paths/" + escaped(route.template()) + "/" + method)
                .filter(pointer -> !document.at(pointer).isMissingNode())
                .findFirst();
    }

    private String resolved(String pointer) {
        return document.at(pointer).path("$ref").asText("#" + pointer).substring(1);
    }

    private List<String> content(String response, String type, byte[] body) {
        JsonNode types = document.at(response).path("content");
        if (types.isEmpty() || (type.isEmpty() && body.length == 0)) {
            return types.isEmpty() == (body.length == 0) ? List.of() : List.of("a body of " + body.length + " bytes");
        }
        if (!types.has(type)) {
            return List.of("no such media type: " + type);
        }
        if (!type.endsWith("json")) {
            return List.of();
        }
        Schema schema = schemas.computeIfAbsent(response + "/content/" + escaped(type) + "/schema", this::schema);
        try {
            return schema.validate(Api.JSON.readTree(body).toString(), InputFormat.JSON).stream()
                    .limit(MAX_REPORTED)
                    .map(error -> error.getInstanceLocation() + ": " + error.getMessage())
                    .toList();
        } catch (IOException e) {
            return List.of("not JSON: " + e.getMessage());
        }
    }

    private synchronized Schema schema(String pointer) {
        Schema schema = registry.getSchema(SchemaLocation.of(DOCUMENT_ID + "#" + pointer));
        schema.initializeValidators();
        return schema;
    }

    private static String escaped(String name) {
        return name.replace("/", "~1");
    }
}
