package io.dkron.core.template;

import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A template for notifications: text with actions in double braces, as in Go's text/template. Supports fields,
 * {@code if}, {@code else if}, {@code else}, {@code end}, pipes, parentheses, literals, comments, trim markers, the
 * functions {@code eq ne and or not printf js html urlquery json}, and the methods {@code .Format} and {@code .Unix} of
 * times.
 *
 * <p>If the template is JSON, inserted values are escaped as part of a JSON string, except for results of {@code json}
 * and {@code js}. To find out, actions are removed within strings and replaced by {@code null} elsewhere. The template
 * is JSON if the rest is an object or array, both with the first branch of each condition and with the last one.
 *
 * <p>Immutable, safe for use by many threads.
 *
 * @see "Go, package text/template"
 */
public final class Template {
    private final Source source;
    private final List<Node> nodes;
    private final boolean json;

    private Template(String text, List<Node> nodes) {
        this.source = new Source(text);
        this.nodes = List.copyOf(nodes);
        this.json = isJson();
    }

    /**
     * Parses a template and checks all its branches.
     *
     * @param sample all fields, with values of the right types: String, Boolean, Long, {@link GoTime}
     * @return the template, or the first problem with line and column
     */
    public static Validated<Template> parse(String text, Map<String, ?> sample) {
        try {
            Template template = new Template(text, new Parser(text).parse());
            template.check(template.nodes, new Evaluation(template.source, sample, true));
            return new Validated.Valid<>(template);
        } catch (TemplateException e) {
            return new Validated.Invalid<>(List.of(new Problem("", String.valueOf(e.getMessage()))));
        }
    }

    /**
     * Replaces the actions by their results.
     *
     * @param fields values by name, for all fields of the sample
     * @throws TemplateException if a function does not accept a value
     */
    public String render(Map<String, ?> fields) {
        StringBuilder out = new StringBuilder(source.text().length() + 256);
        render(nodes, new Evaluation(source, fields, false), out);
        return out.toString();
    }

    private void render(List<Node> parts, Evaluation evaluation, StringBuilder out) {
        for (Node part : parts) {
            switch (part) {
                case Node.Text text -> out.append(text.text());
                case Node.Print print -> insert(evaluation.value(print.expression()), out);
                case Node.If condition -> {
                    boolean met = Functions.truth(evaluation.value(condition.condition()));
                    render(met ? condition.then() : condition.otherwise(), evaluation, out);
                }
            }
        }
    }

    private void insert(Object value, StringBuilder out) {
        if (json && !(value instanceof Functions.Raw)) {
            String quoted = Functions.json(value.toString());
            out.append(quoted, 1, quoted.length() - 1);
        } else {
            out.append(value);
        }
    }

    private void check(List<Node> parts, Evaluation evaluation) {
        for (Node part : parts) {
            if (part instanceof Node.Print print) {
                Objects.requireNonNull(evaluation.value(print.expression()));
            } else if (part instanceof Node.If condition) {
                Objects.requireNonNull(evaluation.value(condition.condition()));
                check(condition.then(), evaluation);
                check(condition.otherwise(), evaluation);
            }
        }
    }

    private boolean isJson() {
        String first = new Blanks(true).of(nodes);
        String last = new Blanks(false).of(nodes);
        return (isJson(first) || first.isBlank()) && (isJson(last) || last.isBlank()) && !(first + last).isBlank();
    }

    private static boolean isJson(String text) {
        String bare = text.strip();
        if (!bare.startsWith("{") && !bare.startsWith("[")) {
            return false;
        }
        try {
            Objects.requireNonNull(Json.read(bare.getBytes(StandardCharsets.UTF_8)));
            return true;
        } catch (InvalidInputException e) {
            return false;
        }
    }

    /** The template without its actions. For one use. */
    private static final class Blanks {
        private final boolean first;
        private final StringBuilder out = new StringBuilder();
        private boolean quoted;

        Blanks(boolean first) {
            this.first = first;
        }

        String of(List<Node> nodes) {
            add(nodes);
            return out.toString();
        }

        private void add(List<Node> nodes) {
            for (Node node : nodes) {
                switch (node) {
                    case Node.Text text -> text(text.text());
                    case Node.Print _ -> out.append(quoted ? "" : "null");
                    case Node.If condition -> add(first ? condition.then() : condition.otherwise());
                }
            }
        }

        private void text(String text) {
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                if (quoted && c == '\\' && i + 1 < text.length()) {
                    out.append(c);
                    c = text.charAt(++i);
                } else if (c == '"') {
                    quoted = !quoted;
                }
                out.append(c);
            }
        }
    }
}
