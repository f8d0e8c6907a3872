package io.dkron.agent.run;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetryHintTest {
    private static final Instant END = Instant.parse("2026-01-02T03:04:05Z");

    private static RetryHint parse(String text) {
        return RetryHint.parse(text.getBytes(UTF_8), END);
    }

    @ParameterizedTest
    @ValueSource(strings = {"never", "\uFEFF Never \r\n\r\n", "90s\nnever\n"})
    void neverIsReadHoweverItWasSaved(String text) {
        assertThat(parse(text).never()).isTrue();
        assertThat(RetryHint.parse(text.replace("\uFEFF", "").getBytes(UTF_16), END)
                        .never())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"90s\n", "1m30s", "2026-01-02T03:05:35Z", "2026-01-02 04:05:35+01:00\r\n"})
    void aTimeOrADelayFromTheEndChoosesTheRetry(String text) {
        assertThat(parse(text).at()).contains(END.plusSeconds(90));
    }

    @ParameterizedTest
    @ValueSource(strings = {"hunter22", "90", "-5s", "99999999999h", "2026-02-30T00:00:00Z", "never\0"})
    void anythingElseIsIgnoredWithAWarningThatDoesNotQuoteIt(String text) {
        RetryHint hint = parse(text);

        assertThat(hint.never()).isFalse();
        assertThat(hint.at()).isEmpty();
        assertThat(hint.warning()).startsWith("$DKRON_RETRY was ignored").doesNotContain("hunter22");
    }

    @Test
    void aBlankFileSaysNothingAndALargeOneIsIgnored() {
        assertThat(parse("")).isEqualTo(RetryHint.NONE);
        assertThat(parse(" \r\n")).isEqualTo(RetryHint.NONE);
        assertThat(parse("never" + " ".repeat(40_000)).warning()).contains("too large");
    }
}
