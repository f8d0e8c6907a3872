package io.dkron.agent.yaml;

import io.dkron.core.json.Json;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Writes JSON values as YAML 1.2. Stateless. */
public final class YamlWriter {
    /** Strings that parsers of YAML 1.1 do not read as strings, so we quote them. */
    private static final Pattern AMBIGUOUS = Pattern.compile("(?i)y|n|yes|no|on|off|~|[-+.0-9].*|=|<<");

    private YamlWriter() {}

    /** A document, without the line {@code ---}. Numbers are written as they were sent. */
    public static String write(Object value) {
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setWidth(10_000) // commands stay on one line
                .setSplitLines(false)
                .build();
        StringBuilder out = new StringBuilder();
        new Dump(settings).dumpNode(node(value), new org.snakeyaml.engine.v2.api.StreamDataWriter() {
            @Override
            public void write(String text) {
                out.append(text);
            }

            @Override
            public void write(String text, int from, int length) {
                out.append(text, from, from + length);
            }
        });
        return escaped(out.toString());
    }

    /** Escapes special characters, which the library writes unchanged. They are always within double quotes. */
    private static String escaped(String yaml) {
        if (yaml.codePoints().noneMatch(YamlWriter::isSpecial)) {
            return yaml;
        }
        StringBuilder out = new StringBuilder(yaml.length() + 16);
        yaml.codePoints().forEach(c -> {
            if (isSpecial(c)) {
                out.append(String.format(c > 0xFFFF ? "\\U%08x" : "\\u%04x", c));
            } else {
                out.appendCodePoint(c);
            }
        });
        return out.toString();
    }

    private static Node node(Object value) {
        if (value instanceof Map) {
            List<NodeTuple> fields = Json.object(value).entrySet().stream()
                    .map(field -> new NodeTuple(node(field.getKey()), node(field.getValue())))
                    .toList();
            return new MappingNode(Tag.MAP, fields, fields.isEmpty() ? FlowStyle.FLOW : FlowStyle.BLOCK);
        }
        if (value instanceof List<?> list) {
            return new SequenceNode(
                    Tag.SEQ,
                    list.stream().map(YamlWriter::node).toList(),
                    list.isEmpty() ? FlowStyle.FLOW : FlowStyle.BLOCK);
        }
        if (value instanceof String text) {
            return new ScalarNode(Tag.STR, text, style(text));
        }
        Tag tag = value instanceof Boolean ? Tag.BOOL : value == Json.NULL ? Tag.NULL : number(value.toString());
        return new ScalarNode(tag, value.toString(), ScalarStyle.PLAIN);
    }

    private static Tag number(String text) {
        return text.matches("-?\\d+") ? Tag.INT : Tag.FLOAT;
    }

    private static ScalarStyle style(String text) {
        if (text.codePoints().anyMatch(YamlWriter::isSpecial)
                || AMBIGUOUS.matcher(text).matches()) {
            return ScalarStyle.DOUBLE_QUOTED;
        }
        return text.contains("\n") ? ScalarStyle.LITERAL : ScalarStyle.PLAIN;
    }

    /** Whether some parsers treat the character as a line break or refuse it. */
    private static boolean isSpecial(int c) {
        int type = Character.getType(c);
        return c != '\n'
                && (Character.isISOControl(c)
                        || type == Character.FORMAT
                        || type == Character.LINE_SEPARATOR
                        || type == Character.PARAGRAPH_SEPARATOR
                        || type == Character.UNASSIGNED);
    }
}
