package io.dkron.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.SecretValues;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResultValuesTest {
    private static ResultValues parse(String text) {
        return ResultValues.parse(text.getBytes(StandardCharsets.UTF_8));
    }

    private static ResultValues parse(String text, String secret) {
        return ResultValues.parse(text.getBytes(StandardCharsets.UTF_8), new SecretValues(Map.of("db", secret), ""));
    }

    @Test
    void valuesAreTakenAsTheyAre() {
        ResultValues result = parse("a= \"x\" $(y) =<<z \n\nempty=\ntext<<END\none\n\nb=2\nEND\nnone<<E\nE\nlast=é");
        assertThat(result.values())
                .isEqualTo(
                        Map.of("a", " \"x\" $(y) =<<z ", "empty", "", "text", "one\n\nb=2", "none", "", "last", "é"));
        assertThat(result.fault()).isEmpty();
    }

    private static void assertInvalid(ResultValues result, String fault) {
        assertThat(result.values()).isEmpty();
        assertThat(result.fault()).startsWith(fault).doesNotContain("hunter22");
    }

    @Test
    void theLastValueOfAKeyCounts() {
        assertThat(parse("rows=1\nrows=2").values()).isEqualTo(Map.of("rows", "2"));
    }

    @Test
    void keysThatBecomeOneVariableAreInvalid() {
        assertInvalid(parse("rows=1\nROWS=2\n"), "the keys rows and ROWS differ only in case");
    }

    @ParameterizedTest
    @CsvSource({
        "hunter22, is not KEY=value",
        "b<<, is not KEY=value",
        "hunter22-c=2, has an invalid key",
        "'b = 2', has an invalid key",
        "=2, has an invalid key",
        "1b<<END, has an invalid key",
        "b<<hunter22, begins a value of several lines"
    })
    void oneWrongLineInvalidatesTheFileAndIsNotQuoted(String line, String fault) {
        assertInvalid(parse("a<<END\nx\nEND\n" + line + "\nd=3\nEND\n"), "line 4 " + fault);
    }

    @Test
    void aFileThatIsTooLargeOrNoTextIsInvalid() {
        String largest = "a=" + "x".repeat(ResultValues.MAX_BYTES - 2);
        assertThat(parse(largest).values()).containsOnlyKeys("a");
        assertInvalid(parse(largest + "\n"), "it is larger than 32 KiB");
        assertInvalid(parse("a=1\nb=\0"), "line 2 contains NUL");
        assertInvalid(ResultValues.parse("a=1\nb=müller".getBytes(StandardCharsets.ISO_8859_1)), "line 2 is not UTF-8");
    }

    @Test
    void valuesFromAMapObeyTheSameRules() {
        assertThat(ResultValues.of(Map.of("a", "x\ny")).values()).isEqualTo(Map.of("a", "x\ny"));
        assertInvalid(ResultValues.of(Map.of("a", "1", "b\nc", "1")), "the key \"b\\nc\" is invalid");
        assertInvalid(ResultValues.of(Map.of("a", "\0")), "the value of a contains NUL");
        assertInvalid(ResultValues.of(Map.of("a", "x".repeat(ResultValues.MAX_BYTES))), "it is larger");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "USER=pay\nPASSWORD=tulip",
                "USER=pay\r\nPASSWORD=tulip\r\n",
                "Server=db;Password=tulip",
                "tulip==",
                "first\ntulip=",
                "tulip<<LAST\ntulip2\nLAST"
            })
    void aSecretThatLooksLikeEntriesIsInNoKeyValueOrFault(String secret) {
        for (String file : List.of(secret, "a=" + secret, "a_" + secret, "a<<END\n" + secret + "\nEND")) {
            ResultValues result = parse(file + "\nrows=7\n", secret);

            assertInvalid(result, "line ");
            assertThat(result.fault()).as(file).contains("contains a secret").doesNotContain("tulip", "pay");
        }
    }

    @Test
    void aSecretInvalidatesTheResultInsteadOfChangingAValue() {
        assertInvalid(parse("a=1\nb=x hunter22 y\n", "hunter22"), "line 2 contains a secret");
        assertInvalid(parse("hunter22=1", "hunter22"), "line 1 contains a secret");
        assertThat(parse("a=hunter2 é", "hunter22").values()).isEqualTo(Map.of("a", "hunter2 é"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void filesFromWindowsGiveTheSameValues(String charset) {
        String file = "\uFEFFa=é\r\n\r\n\uFEFFb=\r\ntext<<END\r\none\r\ntwo\r\nEND";
        assertThat(ResultValues.parse(file.getBytes(Charset.forName(charset))))
                .isEqualTo(ResultValues.of(Map.of("a", "é", "b", "", "text", "one\ntwo")));
    }

    @Test
    void theSizeLimitAlsoHoldsAfterDecoding() {
        byte[] file = ("a=" + "€".repeat(12_000)).getBytes(StandardCharsets.UTF_16);
        assertThat(ResultValues.parse(file).fault()).contains("larger");
    }

    @Test
    void aBlockInAnLfFileKeepsItsCarriageReturns() {
        assertThat(parse("a<<END\nx\r\nEND\r\nEND\n").values()).isEqualTo(Map.of("a", "x\r\nEND\r"));
    }

    @Test
    void onlyExportedValuesAreUnquoted() {
        assertThat(parse("# note\nexport a=1\nexport b='x $y' \ndeclare -x c=\"it's\"\nd=\"x\"\nexport=2\nexport e="))
                .isEqualTo(ResultValues.of(
                        Map.of("a", "1", "b", "x $y", "c", "it's", "d", "\"x\"", "export", "2", "e", "")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1 b=2", "$HOME", "\"hunter\\$22\"", "'it'\\''s'", "'open", "1;"})
    void anExportThatNeedsAShellIsInvalid(String value) {
        assertInvalid(parse("export a=" + value, "hunter$22"), "line 1 needs a shell");
    }
}
