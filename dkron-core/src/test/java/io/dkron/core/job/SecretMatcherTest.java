package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretMatcherTest {
    private static final SecretValues SECRETS = new SecretValues(Map.of("db", "first\n=a/\"&\\\té€😀"), "");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "=a/\\\"&\\\\\\té€😀",
                "\\u003da/\\\"\\u0026\\\\\\té€😀",
                "=a\\/\\\"&\\\\\\t\\u00e9\\u20ac\\ud83d\\ude00",
                "=a/\\u0022&\\u005C\\u0009\\u00E9\\u20AC\\uD83D\\uDE00"
            })
    void aSecretIsFoundWithAnyEscapesOfJsonAlsoIfItArrivesInParts(String escaped) {
        assertThat(SECRETS.masked("{\"a\":\"first\\n" + escaped + "\"}")).isEqualTo("{\"a\":\"***\\n***\"}");

        byte[] bytes = escaped.getBytes(StandardCharsets.UTF_8);
        for (int length = 1; length < bytes.length; length++) {
            assertThat(SECRETS.matcher().match(Arrays.copyOf(bytes, length), 0, false))
                    .isEqualTo(SecretMatcher.UNDECIDED);
        }
    }

    @Test
    void otherEscapesStay() {
        String text = "firs\\u0075 firs\\t \\x \\é \\u00 \\";

        assertThat(SECRETS.masked(text)).isEqualTo(text);
    }
}
