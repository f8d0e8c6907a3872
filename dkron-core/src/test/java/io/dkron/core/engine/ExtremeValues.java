package io.dkron.core.engine;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Rfc3339;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Derives JSON values at and beyond the ends of their ranges from a valid example. */
final class ExtremeValues {
    private static final List<String> TIMES = words("""
            0000-01-01T00:00:00Z 0000-01-01T00:00:00+23:59 0001-01-01T00:00:00Z 0001-01-01T00:00:01Z
            0026-12-01T00:00:00Z 1678-01-01T00:00:00Z 1969-12-31T23:59:59Z 1970-01-01T00:00:00Z
            2026-03-01T10:00:00.000000001Z 2053-01-01T00:00:00Z 2199-12-31T23:59:59Z 2263-01-01T00:00:00Z
            9999-12-31T00:00:00Z 9999-12-31T23:59:59.999999999Z 9999-12-31T23:59:59-23:59""");
    private static final List<String> DATES = words(
            "-999999999-01-01 0000-01-01 0001-01-01 0026-12-01 1678-01-02 1969-12-31 9999-12-31 +999999999-12-31");
    private static final List<String> DURATIONS =
            words("-2562047h47m16.854775808s -1ns 0 1ns 1s 24h 2562047h47m16.854775807s 2562048h");
    private static final List<String> NUMBERS = words("""
            -9223372036854775808 -1 0 1e-320 1 100 104 1000 10000 100000 1000000 2147483647 1125899906842624
            9007199254740991 9223372036854775807 9223372036854775808 1e999""");
    private static final List<String> TEXTS = Stream.concat(
                    Stream.of("", " ", "\0", "a/../\n\"b", "\ud800", "😀".repeat(100)),
                    Stream.of(64, 128, 200, 1_024, 4_000, 300_000).map("a"::repeat))
            .toList();
    private static final List<String> KEYS = List.of("", "\0", "a".repeat(64), "a".repeat(40_000));

    private ExtremeValues() {}

    /** The example itself, and copies in which one value or key, at any depth, is extreme. */
    static List<Object> of(Object example) {
        List<Object> all = new ArrayList<>(List.of(example));
        if (example instanceof Map) {
            Map<String, Object> object = Json.object(example);
            all.add(Map.of());
            all.addAll(ofFields(object));
            object.values().stream().limit(1).forEach(value -> KEYS.forEach(key -> all.add(with(object, key, value))));
        } else if (example instanceof List<?> list && !list.isEmpty()) {
            all.add(List.of());
            all.add(Collections.nCopies(500, list.get(0)));
            of(list.get(0)).forEach(item -> all.add(List.of(item)));
        } else if (example instanceof JsonNumber) {
            NUMBERS.forEach(number -> all.add(new JsonNumber(number)));
        } else if (example instanceof Boolean flag) {
            all.add(!flag);
        } else if (example instanceof String text) {
            all.addAll(ofText(text));
        }
        return all.stream().distinct().toList();
    }

    /** As {@link #of}, but the object keeps its keys. */
    static List<Map<String, Object>> ofFields(Map<String, Object> example) {
        List<Map<String, Object>> all = new ArrayList<>(List.of(example));
        example.forEach((key, value) -> of(value).forEach(extreme -> all.add(with(example, key, extreme))));
        return all.stream().distinct().toList();
    }

    static Map<String, Object> with(Map<String, Object> object, String key, Object value) {
        Map<String, Object> copy = new LinkedHashMap<>(object);
        copy.put(key, value);
        return copy;
    }

    private static List<String> ofText(String text) {
        if (text.startsWith("@") && text.contains(" ")) { // a schedule with a time or a duration
            String argument = words(text).get(1);
            return ofText(argument).stream()
                    .map(extreme -> text.replace(argument, extreme))
                    .toList();
        } else if (Rfc3339.parse(text).isPresent()) {
            return TIMES;
        } else if (text.matches("\\d{4}-\\d\\d-\\d\\d")) {
            return DATES;
        } else if (text.matches("\\d\\d:\\d\\d")) {
            return words("00:00 23:59 23:59:59.999999999 24:00");
        } else if (text.matches("\\d+(%|MB)?|\\w+:\\d+")) {
            return NUMBERS.stream()
                    .map(number -> text.replaceFirst("\\d+", number))
                    .toList();
        }
        return GoDuration.parse(text).isPresent() ? DURATIONS : TEXTS;
    }

    private static List<String> words(String text) {
        return List.of(text.split("\\s+"));
    }
}
