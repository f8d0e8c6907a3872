package io.dkron.core.text;

import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Decodes a user's file: UTF-8, or the Unicode encoding that its byte-order mark names. Stateless. */
public final class SavedText {
    private SavedText() {}

    /** The text without a byte-order mark; or one problem, which names the line and what to do. */
    public static Validated<String> decode(byte[] bytes) {
        YamlUnicodeReader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes));
        try {
            String text = reader.readAllAsString();
            // UTF-16 without a mark can be valid UTF-8, with a NUL beside each character.
            boolean wide = text.chars().limit(2).anyMatch(c -> c == 0);
            return wide ? invalid(text, '\0', "contains NUL") : new Validated.Valid<>(text);
        } catch (IOException _) { // a decoding error, which does not tell its position
            return invalid(new String(bytes, reader.getEncoding()), '\uFFFD', "is not " + reader.getEncoding());
        }
    }

    private static Validated<String> invalid(String text, char wrong, String fault) {
        long line = 1
                + text.chars().takeWhile(c -> c != wrong).filter(c -> c == '\n').count();
        return new Validated.Invalid<>(
                List.of(new Problem("", "line " + line + " " + fault + ": save the text as UTF-8")));
    }
}
