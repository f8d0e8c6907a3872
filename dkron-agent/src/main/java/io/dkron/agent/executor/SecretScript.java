package io.dkron.agent.executor;

import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.SecretValues;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a supervising shell reads from its pipe, and from nowhere else, before a run with secrets: a function that exports them,
 * and one that prints the commands by which {@code sed} masks them in the output.
 *
 * @param text empty for a run without secrets
 * @param wrapped variables of ours, each of which holds an assignment that the shell cannot export itself
 */
record SecretScript(String text, List<String> wrapped) {
    static final SecretScript NONE = new SecretScript("", List.of());

    private static final int MOST_BYTES = 60_000; // a pipe takes as much without waiting for its reader

    SecretScript {
        wrapped = List.copyOf(wrapped);
    }

    /** @throws IOException if they are too large */
    static SecretScript of(RunOrder order) throws IOException {
        Map<String, String> variables = ShellCommand.secrets(order);
        if (variables.isEmpty()) {
            return NONE;
        }
        List<String> wrapped = new ArrayList<>();
        StringBuilder text = new StringBuilder("_dk_export() {\n");
        variables.forEach((variable, secret) -> {
            String value = secret;
            String name = variable;
            if (!ShellCommand.exportable(variable)) {
                name = "_dk_s" + (wrapped.size() + 1);
                value = variable + "=" + value;
                wrapped.add(name);
            }
            text.append("export ")
                    .append(name)
                    .append('=')
                    .append(OrderScript.quote(value))
                    .append('\n');
        });
        text.append("}\n_dk_filter() {\nprintf '%s\\n' ''");
        List<String> forms = order.secrets().forms();
        String script = text + filter(forms.stream().flatMap(form -> Stream.of(literal(form), anyEncoding(form))));
        if (isTooLarge(script)) { // such as a key file, which stands in no URL
            script = text + filter(forms.stream().map(SecretScript::literal));
        }
        if (isTooLarge(script)) {
            throw new IOException("its secrets are too large together: give it some of them as files");
        }
        return new SecretScript(script, wrapped);
    }

    private static boolean isTooLarge(String script) {
        return script.getBytes(StandardCharsets.UTF_8).length > MOST_BYTES;
    }

    private static String filter(Stream<String> patterns) {
        return patterns.distinct()
                .map(pattern -> " " + OrderScript.quote("s/" + pattern + "/" + SecretValues.MASK + "/g"))
                .collect(Collectors.joining("", "", "\n}\n"));
    }

    /** Matches with each special character percent-encoded or not. Only GNU's sed knows the alternative. */
    private static String anyEncoding(String form) {
        return form.codePoints()
                .mapToObj(c -> c < 128 && Character.isLetterOrDigit(c) ? Character.toString(c) : alternatives(c))
                .collect(Collectors.joining());
    }

    private static String alternatives(int character) {
        String plain = Character.toString(character);
        String lower = HexFormat.of().withPrefix("%").formatHex(plain.getBytes(StandardCharsets.UTF_8));
        return Stream.of(literal(plain), lower, lower.toUpperCase(Locale.ROOT), character == ' ' ? "+" : lower)
                .distinct()
                .collect(Collectors.joining("\\|", "\\(", "\\)"));
    }

    private static String literal(String form) {
        return form.replaceAll("[\\\\.*\\[^$/]", "\\\\$0");
    }

    boolean isPresent() {
        return !text.isEmpty();
    }

    /** As the supervisor expects it: a plus before each line. */
    String lines() {
        return text.isEmpty() ? "" : "+" + text.stripTrailing().replace("\n", "\n+") + "\n";
    }

    @Override
    public String toString() {
        return "SecretScript";
    }
}
