package io.dkron.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpressionSizeTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "(a{1,1000}[)]){1000,}",
                "(a{1000}[]()]\\(\\Q(\\E[[:alpha:](]){1000}",
                "(a{1000})(?i){1000}",
                "[+-[:alpha:](a{1000}){1000}",
                "[\\d-[:alpha:][](a{1000}){1000}",
                "(a*(?i)+(?i)*\\Q\\E{1000}){50}",
                "((a{01}{01}){1000}){20}"
            })
    void nestedRepetitionsMultiply(String expression) {
        assertThat(new ExpressionSize(expression, 100_000).items()).isGreaterThan(100_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a{1000}b{1000}c{1000}",
                "(\\d{1,3}\\.){3}\\d{1,3}",
                "(\\x{4000}\\x{9000}){1000}",
                "[",
                "[a-",
                "(a*?){1000}(?i){33}",
                "\\",
                "a){5}"
            })
    void otherExpressionsAreLeftToTheLibrary(String expression) {
        assertThat(new ExpressionSize(expression, 100_000).items()).isLessThanOrEqualTo(100_000);
    }
}
