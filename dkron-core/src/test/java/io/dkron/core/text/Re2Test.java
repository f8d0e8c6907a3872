package io.dkron.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.text.Re2.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // RE2/J's loops ignore interrupts
class Re2Test {
    private static StepBudget budget() {
        return new StepBudget(10_000_000);
    }

    private static Re2 compiled(String expression) {
        return Re2.compile(expression, 100_000, budget(), why -> {}).orElseThrow();
    }

    private static String refusal(String expression) {
        StringBuilder reason = new StringBuilder();
        assertThat(Re2.compile(expression, 100_000, budget(), reason::append)).isEmpty();
        return reason.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        (?i)[a-z\\x{00C0}-\\x{FFFF} ]+ ; Zoë Ж ᲀ ; Zoë 2
        (?i:[^À-힣])                   ; 1       ; ᲈ
        (?i)\\x{1C80}                  ; ᲀ       ; ж
        (?si)\\Qᲄ\\E|\\ᲅ|[ᲆ]           ; ᲅ       ; ж
        (?i)в                          ; В       ; ᲁ
        """)
    void caseIsIgnoredHoweverALetterIsWritten(String expression, String matching, String other) {
        assertThat(compiled(expression).match(matching, budget())).isEqualTo(Result.MATCH);
        assertThat(compiled(expression).match(other, budget())).isEqualTo(Result.NO_MATCH);
    }

    /** A newer JDK can bring more letters that RE2/J does not know. */
    @Test
    void caseFoldingEndsForEveryLetterOfThisJdk() {
        for (int letter = 0; letter <= Character.MAX_CODE_POINT; letter++) {
            if (Character.toUpperCase(letter) != letter || Character.toLowerCase(letter) != letter) {
                assertThat(compiled("(?i)" + Character.toString(letter)).match("€", budget()))
                        .isEqualTo(Result.NO_MATCH);
            }
        }
    }

    @Test
    void anExpressionThatWouldTakeTooMuchTimeOrMemoryIsRefused() {
        assertThat(refusal("[" + "a".repeat(100_000) + "]")).endsWith("exceeds 100000 characters");
        assertThat(refusal("(a{1000}){1000}")).endsWith("exceeds 100000 items");
        assertThat(refusal("\\pL[\\P{Lu}]".repeat(600))).startsWith("exceeds the work allowed");
        assertThat(refusal("(?mi)[" + "B-힣\\x42-\\x{0000FFFF}".repeat(50) + "]"))
                .startsWith("exceeds the work allowed");
        assertThat(refusal("(a)".repeat(3_000))).startsWith("has too many capturing groups");
        assertThat(refusal("(".repeat(49_000) + ")".repeat(49_000))).endsWith("nested too deeply");
    }

    @Test
    void aMatchPaysForItsActiveStatesAndNotForTheSizeOfTheExpression() {
        String lines = ("a".repeat(999) + "\n").repeat(16);
        assertThat(compiled("(.{0,1000}\\n)*").match(lines, budget())).isEqualTo(Result.MATCH);
        assertThat(compiled("(?s)(.*){600}").match(lines, budget())).isEqualTo(Result.TOO_COMPLEX);
    }

    @ParameterizedTest
    @CsvSource({".{1000}b", "a{1000}b"}) // a literal prefix is searched without the automaton
    void aSearchEndsWithItsBudget(String text) {
        Re2 expression = compiled(text);
        assertThat(expression.find(("a".repeat(999) + "\n\n\n").repeat(100), budget()))
                .isEqualTo(Result.TOO_COMPLEX);
        assertThat(expression.find("x" + "a".repeat(1_000) + "by", budget())).isEqualTo(Result.MATCH);
    }

    @Test
    void aMatchThatOverflowsTheStackIsTooComplex() {
        assertThat(compiled("a?(?i){1000}".repeat(49)).match("a".repeat(100), budget()))
                .isEqualTo(Result.TOO_COMPLEX);
    }
}
