package io.dkron.cli.file;

import io.dkron.cli.file.FieldValues.Written;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.problem.Problem;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Converts the nodes of a YAML document to values. Aliases are expanded, but the number of values is limited, since
 * nested aliases can multiply without bound. For one document.
 */
final class YamlDocument {
    private static final int MOST_VALUES = 200_000;
    private static final int LONGEST_NUMBER = 400; // characters, as in JSON
    private static final String JSON_NUMBER = "-?(0|[1-9]\\d*)(\\.\\d+)?([eE][-+]?\\d+)?";

    private final Place place;
    private final Map<String, Integer> lines = new HashMap<>();
    private final Map<String, String> paths;
    private final ExpansionBudget budget;
    private final LineFolding folding;
    private final int most;
    private int values;

    /**
     * @param length of the text; without aliases it cannot contain more values than characters
     * @param paths known paths, so that equal ones are stored once
     * @param budget shared by all documents of the text
     */
    YamlDocument(Place place, int length, Map<String, String> paths, ExpansionBudget budget, LineFolding folding) {
        this.folding = folding;
        this.budget = budget;
        this.place = place;
        this.most = Math.max(MOST_VALUES, length);
        this.paths = paths;
    }

    /** Returns the line numbers of the last value's fields by dotted path, and forgets them. */
    Map<String, Integer> takeLines() {
        Map<String, Integer> taken = Map.copyOf(lines);
        lines.clear();
        return taken;
    }

    /** @throws JobFileException if a node cannot be converted */
    Object value(Node node, String path, int depth) {
        if (++values > most) {
            throw fault(node, path, "contains more than " + most + " values; do nested aliases multiply them?");
        }
        if (!budget.take(path.length()
                + (node instanceof ScalarNode scalar ? scalar.getValue().length() : 0))) {
            throw fault(node, "", "is too large once its aliases are expanded");
        }
        if (depth > Json.MAX_DEPTH) {
            throw fault(node, path, "is nested deeper than " + Json.MAX_DEPTH + "; does it contain itself?");
        }
        node.getStartMark().ifPresent(mark -> lines.putIfAbsent(shared(path), mark.getLine() + 1));
        if (node instanceof MappingNode mapping) {
            return fields(mapping, path, depth);
        }
        if (node instanceof SequenceNode sequence) {
            List<Object> list = new ArrayList<>();
            for (Node each : sequence.getValue()) {
                list.add(value(each, path + "[" + list.size() + "]", depth + 1));
            }
            return list;
        }
        return scalar((ScalarNode) node, path);
    }

    private Map<String, Object> fields(MappingNode mapping, String path, int depth) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                throw fault(tuple.getKeyNode(), path, "has a key that is not a string");
            }
            String name = key.getValue();
            String below = path.isEmpty() ? name : path + "." + name;
            if (fields.containsKey(name)) {
                throw fault(key, below, "occurs twice");
            }
            key.getStartMark().ifPresent(mark -> lines.putIfAbsent(shared(below), mark.getLine() + 1));
            if (tuple.getValueNode() instanceof ScalarNode scalar && folding.dropsShebang(key, scalar)) {
                throw fault(
                        key,
                        below,
                        "begins with a #! line, which is a comment in YAML; write it after " + name + ": |");
            }
            fields.put(name, value(tuple.getValueNode(), below, depth + 1));
        }
        return fields;
    }

    private String shared(String path) {
        return paths.computeIfAbsent(path, same -> same);
    }

    private Written scalar(ScalarNode node, String path) {
        String text = node.getValue();
        Tag tag = node.getTag();
        if (hasEmptyTag(node)) {
            throw fault(node, path, "begins with !, which YAML drops; write the whole value in quotes");
        }
        if (tag.equals(Tag.STR)) {
            return new Written(text, text, folding.joinsLines(node));
        }
        if (tag.equals(Tag.NULL)) {
            return new Written(Json.NULL, text);
        }
        if (tag.equals(Tag.BOOL)) {
            return new Written(text.toLowerCase(Locale.ROOT).equals("true"), text);
        }
        if (tag.equals(Tag.INT) || tag.equals(Tag.FLOAT)) {
            return new Written(number(text), text);
        }
        throw fault(node, path, "has the unsupported tag " + tag);
    }

    /** The node does not keep the tag {@code !}, but its mark points at it. */
    private static boolean hasEmptyTag(ScalarNode node) {
        Mark start = node.getStartMark().orElseThrow();
        int[] text = start.getBuffer();
        int at = start.getPointer();
        return at < text.length && text[at] == '!' && (at + 1 == text.length || Character.isWhitespace(text[at + 1]));
    }

    /** The number in JSON's syntax, or a {@link Problem} if JSON cannot express it. */
    private static Object number(String text) {
        if (text.length() > LONGEST_NUMBER) {
            return new Problem("", "is a number of more than " + LONGEST_NUMBER + " digits");
        }
        if (text.matches(JSON_NUMBER)) {
            return new JsonNumber(text);
        }
        try {
            if (text.matches("0[xo].*")) {
                return new JsonNumber(new BigInteger(text.substring(2), text.charAt(1) == 'x' ? 16 : 8).toString());
            }
            BigDecimal number = new BigDecimal(text);
            boolean plain = Math.abs((long) number.scale()) < LONGEST_NUMBER; // a huge exponent would fill the memory
            return new JsonNumber(plain ? number.toPlainString() : number.toString());
        } catch (NumberFormatException e) {
            return new Problem("", "must be a number that JSON supports, not " + text);
        }
    }

    private JobFileException fault(Node node, String path, String message) {
        Place at =
                node.getStartMark().map(mark -> place.line(mark.getLine() + 1)).orElse(place);
        return new JobFileException(List.of(new Fault(at, "", path, message)));
    }
}
