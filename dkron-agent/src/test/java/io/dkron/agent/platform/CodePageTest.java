package io.dkron.agent.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CodePageTest {

    private static final CodePage CONSOLE = new CodePage(
            Charset.forName("cp850"),
            List.of(850, 1252),
            (text, number) -> text.replace('∞', '8').getBytes(Charset.forName("cp" + number)));

    private final ByteArrayOutputStream decoded = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource({"850,Größe", "1252,5 € für", "866,Привет", "932,表示ソ", "65001,😀é"})
    void linesInUtf8AndInTheCodePageComeOutAlikeHoweverTheyAreCut(String number, String word) throws Exception {
        CodePage page = CONSOLE.withNumber(number);
        Random random = new Random(Long.parseLong(number));
        StringBuilder expected = new StringBuilder();
        try (OutputStream decoder = page.decoder(decoded::writeBytes)) {
            for (int i = 0; i < 100; i++) {
                String line = "a\rb " + word.repeat(random.nextInt(i % 10 == 0 ? 5_000 : 3));
                expected.append(line).append('\n');
                byte[] bytes = (line + "\r\n").getBytes(random.nextBoolean() ? UTF_8 : page.charset());
                int cut = random.nextInt(bytes.length);
                decoder.write(bytes, 0, cut);
                decoder.write(bytes, cut, bytes.length - cut);
            }
        }

        assertThat(decoded.toString(UTF_8)).isEqualTo(expected.toString());
    }

    @Test
    void asciiIsPassedOnAtOnceEvenInUtf16() throws IOException {
        CONSOLE.decoder(decoded::writeBytes).write("a\r\n50%".getBytes(StandardCharsets.UTF_16LE));

        assertThat(decoded.toString(UTF_8)).isEqualTo("a\n50%");
    }

    @Test
    void aSecretIsKnownInTheFormsThatCodePagesGiveIt() {
        assertThat(CONSOLE.renderings("päss日word")).contains("päss?word", "põss?word");
        assertThat(CONSOLE.renderings("top€secret-∞9")).contains("top?secret-89", "top\nsecret-\n9");
    }

    @Test
    void anUnknownNumberIsRefused() {
        for (String number : List.of("99999", "utf 8")) {
            assertThatThrownBy(() -> CONSOLE.withNumber(number)).hasMessageContaining("code_page must be a number");
        }
    }

    @Test
    void utf16LosesItsMarkAndASecretInItIsKnown() throws IOException {
        String secret = "Łódź-secret-日本";
        CONSOLE.decoder(decoded::writeBytes)
                .write(("\uFEFFCaption\r\n" + secret + "\r\n").getBytes(StandardCharsets.UTF_16LE));
        List<String> lines = decoded.toString(UTF_8).lines().toList();
        assertThat(lines).hasSize(2).startsWith("Caption");
        assertThat(CONSOLE.renderings(secret)).contains(lines.get(1));
    }
}
