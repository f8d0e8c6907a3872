package io.dkron.agent.plugin.go;

import java.util.List;
import java.util.Map;

/** A composite type in a stream of gob, and the numbers of those that every stream knows. */
sealed interface GobType {
    int BOOL = 1;
    int INT = 2;
    int UINT = 3;
    int FLOAT = 4;
    int BYTES = 5;
    int STRING = 6;
    /** The type of the values that define types. */
    int DEFINITION = 16;

    int FIRST_OWN = 65;

    /** A struct. */
    record Fields(List<String> names, List<Integer> types) implements GobType {}

    /** A slice, an array or a map: a count, and for each item a value of each of these types. */
    record Items(List<Integer> types) implements GobType {}

    static Map<Integer, GobType> predefined() {
        return Map.of(
                DEFINITION,
                new Fields(
                        List.of("Array", "Slice", "Struct", "Map", "Own", "Binary", "Text"),
                        List.of(17, 19, 20, 23, 24, 24, 24)),
                17,
                new Fields(List.of("Common", "Elem", "Len"), List.of(18, INT, INT)),
                18,
                new Fields(List.of("Name", "Id"), List.of(STRING, INT)),
                19,
                new Fields(List.of("Common", "Elem"), List.of(18, INT)),
                20,
                new Fields(List.of("Common", "Field"), List.of(18, 22)),
                22,
                new Items(List.of(18)),
                23,
                new Fields(List.of("Common", "Key", "Elem"), List.of(18, INT, INT)),
                24,
                new Fields(List.of("Common"), List.of(18)));
    }
}
