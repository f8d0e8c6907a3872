package io.dkron.core.json;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.dkron.core.problem.MalformedInputException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains why a text is not JSON: what is wrong, where, and how to fix it. Stateless. */
final class JsonFaults {
    private static final Pattern CONTROL =
            Pattern.compile("^Illegal unquoted character \\(\\(CTRL-CHAR, code (\\d+)\\)\\)");

    private JsonFaults() {}

    static MalformedInputException malformed(JsonProcessingException e) {
        String where = e.getLocation() == null ? "" : " at " + place(e.getLocation());
        if (e instanceof StreamConstraintsException) {
            boolean deep = e.getOriginalMessage().contains("depth");
            return MalformedInputException.whole(
                    (deep ? "JSON nested deeper than " + Json.MAX_DEPTH : "a name or value is too long") + where);
        }
        if (e instanceof JsonEOFException) {
            return MalformedInputException.whole("unexpected EOF" + where);
        }
        String message = e.getOriginalMessage();
        if (message.startsWith("Invalid UTF-8")) {
            return MalformedInputException.whole(
                    "line " + e.getLocation().getLineNr() + " is not UTF-8: save the text as UTF-8");
        }
        String advice = advice(message);
        return MalformedInputException.whole(cause(message) + where + (advice.isEmpty() ? "" : "; " + advice));
    }

    /** Zero bytes at the beginning make Jackson assume UTF-32. */
    static MalformedInputException notUtf32() {
        return MalformedInputException.whole("unexpected character NUL at line 1, or invalid UTF-32");
    }

    /** Does not pass on Jackson's message, which may quote a secret from the text. */
    private static String cause(String message) {
        Matcher control = CONTROL.matcher(message);
        if (control.find()) {
            return switch (Integer.parseInt(control.group(1))) {
                case '\n', '\r' -> "line break in a string";
                case '\t' -> "tab in a string";
                default -> "control character in a string";
            };
        }
        if (message.startsWith("Unrecognized character escape")) {
            return "single backslash in a string";
        }
        if (isWord(message)) {
            return "word without quotes";
        }
        if (message.startsWith("Duplicate field '")) {
            return "duplicate name " + message.substring("Duplicate field ".length());
        }
        return message.startsWith("Unexpected character") && !message.contains("\n")
                ? "unexpected character " + character(message)
                : "invalid JSON";
    }

    private static boolean isWord(String message) {
        return message.startsWith("Unrecognized token") || message.startsWith("Non-standard token");
    }

    private static String advice(String message) {
        Matcher control = CONTROL.matcher(message);
        if (control.find()) {
            int code = Integer.parseInt(control.group(1));
            return "write " + (code == '\t' ? "\\t" : code == '\n' ? "\\n" : String.format("\\u%04x", code));
        }
        if (message.startsWith("Unrecognized character escape")) {
            return "write \\\\";
        }
        if (isWord(message)) {
            return "put strings in double quotes; write true, false and null in lower case";
        }
        return switch (character(message)) {
            case "'}'", "']'" -> "is there an extra comma before it?";
            case "'''", "'\u201c'", "'\u201d'", "'\u201e'" -> "put names and strings in plain double quotes";
            case "'/'", "'#'" -> "JSON has no comments";
            case "'`'" -> "remove the Markdown code fence";
            default -> "";
        };
    }

    /** Takes only the character from Jackson's message, whose rest may quote the text. */
    private static String character(String cause) {
        int from = cause.indexOf('(');
        int to = cause.indexOf(" (code", from);
        return from < 0 || to < 0 ? "" : cause.substring(from + 1, to);
    }

    static String place(JsonLocation at) {
        return "line " + at.getLineNr() + ", column " + at.getColumnNr();
    }
}
