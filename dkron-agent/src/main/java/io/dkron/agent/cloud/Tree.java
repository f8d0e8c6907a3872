package io.dkron.agent.cloud;

import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;

/** A part of a JSON or YAML document, read leniently: what is missing or of another type is empty. Immutable. */
record Tree(Object value) {
    static Tree ofJson(String text) throws IOException {
        try {
            return new Tree(Json.read(text));
        } catch (InvalidInputException e) {
            throw new IOException("got something that is not JSON", e);
        }
    }

    Tree at(String... path) {
        Object found = value;
        for (String name : path) {
            found = found instanceof Map<?, ?> map && map.get(name) != null ? map.get(name) : "";
        }
        return new Tree(found);
    }

    String text(String... path) {
        return at(path).value instanceof String text ? text : "";
    }

    /** The items of a list, or the values of an object. */
    Stream<Tree> all(String... path) {
        Object found = at(path).value;
        Object items = found instanceof Map<?, ?> map ? map.values() : found;
        return items instanceof Collection<?> all ? all.stream().map(Tree::new) : Stream.empty();
    }
}
