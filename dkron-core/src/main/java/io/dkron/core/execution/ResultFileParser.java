package io.dkron.core.execution;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses one result file. An entry is a line {@code KEY=value}, taken literally; a line {@code export KEY=value}, whose
 * quotes are removed; or, as in GitHub Actions, {@code KEY<<END}, the lines of the value, and a line {@code END}. Blank
 * lines and comments are ignored. Any other line makes the whole file invalid.
 */
final class ResultFileParser {
    // Concatenated files have byte order marks in the middle. Bash's "export -p" writes "declare -x".
    private static final Pattern ENTRY = Pattern.compile(
            "\uFEFF?(?<export>(?:export|declare -x)[ \t]++)?(?<key>.*?)(?<separator>=|<<(?=.))(?<rest>.*)",
            Pattern.DOTALL);
    private static final Pattern IGNORED = Pattern.compile("\uFEFF?\\s*+(?:#.*)?", Pattern.DOTALL);
    // No escapes: resolving them could reveal a secret that was not recognised in its escaped form.
    private static final Pattern SHELL_LITERAL = Pattern.compile("'[^']*'|\"[^\"\\\\$`]*\"|[^\\s'\"\\\\$`;]*");

    private final List<String> lines;
    private final Map<String, String> values = new LinkedHashMap<>();
    private int next;

    ResultFileParser(String text) {
        lines = List.of(text.split("\n", -1));
    }

    ResultValues parse() {
        while (next < lines.size()) {
            int number = next + 1;
            Optional<String> fault = readEntry(lines.get(next++));
            if (fault.isPresent()) {
                return ResultValues.invalid("line " + number + " " + fault.get());
            }
        }
        return ResultValues.of(values);
    }

    /** Returns what is wrong with the entry that begins with this line, without quoting it. */
    private Optional<String> readEntry(String line) {
        if (IGNORED.matcher(line).matches()) {
            return Optional.empty();
        }
        Matcher entry = ENTRY.matcher(withoutCr(line));
        if (!entry.matches()) {
            return Optional.of("is not KEY=value; write a value of several lines between the lines KEY<<END and END");
        }
        String key = entry.group("key");
        String rest = entry.group("rest");
        if (!ResultValues.KEY.matcher(key).matches()) {
            return Optional.of("has an invalid key; " + ResultValues.KEY_RULE);
        }
        if (entry.group("separator").equals("<<")) {
            return readBlock(key, rest, line.endsWith("\r"));
        }
        if (entry.group("export") != null) {
            return readExport(key, rest.stripTrailing());
        }
        values.put(key, rest);
        return Optional.empty();
    }

    private Optional<String> readExport(String key, String word) {
        if (!SHELL_LITERAL.matcher(word).matches()) {
            return Optional.of("needs a shell to interpret its value; write KEY=value without export");
        }
        boolean quoted = word.startsWith("'") || word.startsWith("\"");
        values.put(key, quoted ? word.substring(1, word.length() - 1) : word);
        return Optional.empty();
    }

    /** @param crlf whether its first line ends with CRLF; if not, a CR is data */
    private Optional<String> readBlock(String key, String delimiter, boolean crlf) {
        StringJoiner block = new StringJoiner("\n");
        while (next < lines.size()) {
            String line = crlf ? withoutCr(lines.get(next++)) : lines.get(next++);
            if (line.equals(delimiter)) {
                values.put(key, block.toString());
                return Optional.empty();
            }
            block.add(line);
        }
        return Optional.of("begins a value of several lines, but no later line consists of its delimiter");
    }

    private static String withoutCr(String line) {
        return line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
    }
}
