package io.dkron.core.engine;

import io.dkron.core.json.Json;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The form of a {@link RecordChange} between servers. The value is in its stored form, as base64. */
final class RecordChangeJson {
    private RecordChangeJson() {}

    static Map<String, Object> write(RecordChange<?> change) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("kind", change.kind().name());
        fields.put("name", change.name());
        change.bytes()
                .ifPresent(value -> fields.put("value", Base64.getEncoder().encodeToString(value)));
        change.ifVersion().ifPresent(version -> fields.put("if_version", version));
        fields.put("if_absent", change.ifAbsent());
        return fields;
    }

    static RecordChange<?> read(Map<String, Object> fields) {
        StoredKind<?> kind = StoredKinds.named(Json.text(fields, "kind")).orElseThrow(UnknownCommandException::new);
        Optional<byte[]> value = Optional.ofNullable(fields.get("value"))
                .map(text -> Base64.getDecoder().decode(text.toString()));
        return RecordChange.decoded(kind, Json.text(fields, "name"), value)
                .onlyIf(
                        Optional.ofNullable(fields.get("if_version")).map(Object::toString),
                        Boolean.TRUE.equals(fields.get("if_absent")));
    }
}
