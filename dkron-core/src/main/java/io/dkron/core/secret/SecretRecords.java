package io.dkron.core.secret;

import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.store.Codec;
import io.dkron.core.store.StoreException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The stored form of secrets. */
public final class SecretRecords {
    /** Its codec; pure, safe for use by many threads. It ignores fields that it does not know, so later versions can add some. */
    public static final Codec<Secret> JSON = new Codec<>() {
        @Override
        public byte[] write(Secret secret) {
            return Json.render(json -> {
                json.startObject()
                        .text("name", secret.name())
                        .text("sealed", secret.sealed())
                        .text("key", secret.key());
                json.name("jobs").startArray();
                secret.jobs().forEach(json::text);
                json.endArray().name("callers").startArray();
                secret.callers().forEach(json::text);
                json.endArray()
                        .text("changed", secret.changed().toString())
                        .text("changed_by", secret.changedBy())
                        .endObject();
            });
        }

        @Override
        public Secret read(byte[] bytes) {
            try {
                Map<String, Object> fields = Json.readObject(bytes);
                return new Secret(
                        text(fields, "name"),
                        text(fields, "sealed"),
                        text(fields, "key"),
                        texts(fields, "jobs"),
                        fields.containsKey("callers") ? texts(fields, "callers") : List.of(),
                        Instant.parse(text(fields, "changed")),
                        text(fields, "changed_by"));
            } catch (InvalidInputException | IllegalArgumentException | DateTimeException e) {
                throw new StoreException("not a secret: " + e.getMessage(), e);
            }
        }
    };

    private SecretRecords() {}

    private static List<String> texts(Map<String, Object> fields, String name) {
        if (fields.get(name) instanceof List<?> texts) {
            return texts.stream().map(Object::toString).toList();
        }
        throw new IllegalArgumentException(
                "field " + name + " is no list"); // without its limits it would serve every job
    }

    private static String text(Map<String, Object> fields, String name) {
        Object value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("field " + name + " is missing");
        }
        return value.toString();
    }
}
