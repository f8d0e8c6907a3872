package io.dkron.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.problem.Problem;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
    private static final String TEXT = "name: Grüße\r\nnote: 東京 😀\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aTextIsReadInTheEncodingOfItsMark(String charset) {
        assertThat(SavedText.decode(("\uFEFF" + TEXT).getBytes(Charset.forName(charset)))
                        .orThrow())
                .isEqualTo(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aWideEncodingWithoutAMarkIsRefused(String charset) {
        assertThat(SavedText.decode("secret".getBytes(Charset.forName(charset))).problems())
                .containsExactly(new Problem("", "line 1 contains NUL: save the text as UTF-8"));
    }

    @ParameterizedTest
    @CsvSource({"'', ''", "a, a", "é, é", "{}, {}"})
    void shortTextsStayAsTheyAre(String text, String same) {
        assertThat(SavedText.decode(text.getBytes(StandardCharsets.UTF_8)).orThrow())
                .isEqualTo(same);
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "IBM850", "ISO-8859-15"})
    void anotherCodePageIsRefusedWithItsLine(String charset) {
        byte[] saved = "a: 1\nb: 2\ncommand: echo Grüße\n".getBytes(Charset.forName(charset));

        assertThat(SavedText.decode(saved).problems())
                .containsExactly(new Problem("", "line 3 is not UTF-8: save the text as UTF-8"));
    }

    @Test
    void aTextThatEndsWithinACharacterIsRefused() {
        assertThat(SavedText.decode(new byte[] {'a', '\n', (byte) 0xC3}).problems())
                .extracting(Problem::message)
                .containsExactly("line 2 is not UTF-8: save the text as UTF-8");
    }
}
