package io.dkron.core.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.problem.MalformedInputException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``|EOF: the body is empty",
                "{\"name\":|unexpected EOF at line 1, column 9",
                "{\"a\":1} x|line 1, column 9",
                "{\"a\":1}{}|unexpected data after the JSON value at line 1, column 8",
                "{\"password\":s3cret}|word without quotes at line 1, column",
                "{\"a\":\"C:\\Users\"}|single backslash in a string at line 1, column 10; write \\\\",
                "{\"a\":1,}|'}' at line 1, column 8; is there an extra comma",
                "{\"a\" 1}|unexpected character '1' at line 1, column 6",
                "{'a':1}|unexpected character ''' at line 1, column 2",
                "{\"a\":01}|line 1, column",
                "{\"a\":NaN}|line 1, column",
            })
    void whatIsNoJsonIsToldWithItsPlaceAndWithoutItsText(String text, String message) {
        assertThatThrownBy(() -> Json.read(utf8(text)))
                .isInstanceOf(MalformedInputException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("s3cret");
        assertThatThrownBy(() -> Json.readSent(utf8(text)))
                .isInstanceOf(MalformedInputException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(strings = {"[\0\0\0\"a: b\"]", "\0\0\0[\0", "\0[\0\0", "\0\0[\0"})
    void bytesThatOnlyBeginLikeUtf32AreMalformed(String text) {
        assertThatThrownBy(() -> Json.read(utf8(text))).isInstanceOf(MalformedInputException.class);
        assertThatThrownBy(() -> Json.readArray(new ByteArrayInputStream(utf8(text)), (index, element) -> {}))
                .isInstanceOf(MalformedInputException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void whatIsSentMayBeInAnyUnicodeEncoding(String charset) {
        byte[] sent = "\uFEFF[\"Grüße\"]".getBytes(Charset.forName(charset));
        List<Object> elements = new ArrayList<>();

        Json.readArray(new ByteArrayInputStream(sent), (index, element) -> elements.add(element));

        assertThat(Json.readSent(sent)).isEqualTo(List.of("Grüße")).isEqualTo(elements);
    }

    @Test
    void whatIsSentInACodePageIsRefusedWithItsLine() {
        byte[] sent = "[\n\"Grüße\"]".getBytes(StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> Json.readSent(sent))
                .isInstanceOf(MalformedInputException.class)
                .hasMessage("line 2 is not UTF-8: save the text as UTF-8");
        assertThatThrownBy(() -> Json.readArray(new ByteArrayInputStream(sent), (index, element) -> {}))
                .hasMessage("line 2 is not UTF-8: save the text as UTF-8");
    }

    @Test
    void aLineBreakWithinATextIsNamed() {
        assertThatThrownBy(() -> Json.read(utf8("{\"a\":\"x\ny\"}")))
                .hasMessageContaining("line break in a string at line 1")
                .hasMessageContaining("write \\n");
    }

    @Test
    void sixtyFourLevelsAreReadAndOneMoreIsRefused() {
        assertThat(Json.read(utf8("[".repeat(64) + "]".repeat(64)))).isNotNull();
        assertThatThrownBy(() -> Json.read(utf8("[".repeat(65) + "]".repeat(65))))
                .isInstanceOf(MalformedInputException.class)
                .hasMessageContaining("nested deeper than 64");
        assertThatThrownBy(() -> Json.read(utf8("[".repeat(1_000_000)))).isInstanceOf(MalformedInputException.class);
    }

    @Test
    void theLastOfDuplicatesWinsAndNullIsNotSent() {
        assertThat(Json.readObject(utf8("{\"a\":1,\"b\":\"x\",\"a\":\"2\",\"b\":null}")))
                .containsEntry("a", "2")
                .containsEntry("b", "x");
    }

    @Test
    void halfASurrogatePairBecomesTheReplacementCharacter() {
        byte[] written = Json.write(Json.read(utf8("[\"a\\ud800b\",\"\\ud83d\\ude00\"]")));
        assertThat(new String(written, StandardCharsets.UTF_8)).isEqualTo("[\"a\ufffdb\",\"\ud83d\ude00\"]");
    }

    @Test
    void numbersStayAsTheyWereSent() {
        String text = "[1795509644122149251,-1,0.20,1e400,true,null,{\"b\":1,\"a\":[]}]";
        assertThat(new String(Json.write(Json.read(utf8(text))), StandardCharsets.UTF_8))
                .isEqualTo(text);
    }

    @Test
    void prettyIndentsByFourAndLeavesEmptyOnesAndTextsAlone() {
        byte[] pretty = Json.pretty(utf8("{\"a\":[],\"b\":{},\"c\":[1,{\"d\":\"x{,:\\\"]\"}],\"e\":null}"));
        assertThat(new String(pretty, StandardCharsets.UTF_8)).isEqualTo("""
                        {
                            "a": [],
                            "b": {},
                            "c": [
                                1,
                                {
                                    "d": "x{,:\\"]"
                                }
                            ],
                            "e": null
                        }""");
    }

    @Test
    void prettyChangesNothingButWhiteSpace() {
        String deep = "[".repeat(Json.MAX_DEPTH + 2) + "]".repeat(Json.MAX_DEPTH + 2);
        String compact =
                "{\"😀\":[0.20,1e400,-0,1795509644122149251],\"a\":\"é😀\\u001F\\n\\\\/<\",\"a\":" + deep + "}";

        assertThat(new String(Json.pretty(utf8(compact)), StandardCharsets.UTF_8).replaceAll("[ \n]", ""))
                .isEqualTo(compact);
    }

    @Test
    void aPrettyWriterIndentsRawValuesInTheirPlace() {
        Consumer<JsonOut> content = json -> json.startArray()
                .raw("{\"a\":[],\"b\":[1,{}]}")
                .time(Instant.EPOCH)
                .base64(new byte[100])
                .decimal(0.2)
                .value(Map.of("c", Json.NULL))
                .endArray();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonOut json = Json.prettyWriter(out)) {
            content.accept(json);
        }

        assertThat(out.toByteArray()).isEqualTo(Json.pretty(Json.render(content)));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
