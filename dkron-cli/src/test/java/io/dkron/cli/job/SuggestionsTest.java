package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuggestionsTest extends CommandTest {
    @ParameterizedTest
    @CsvSource({
        "job lsit, dkron job list",
        "job show a, dkron job get",
        "job pause a, dkron job disable or dkron suspend",
        "job suspend a, dkron suspend",
        "logs a -f, dkron job logs",
        "log a, dkron job logs",
        "run a, dkron job run",
        "jobs list, dkron job",
        "stauts, dkron status",
        "queue ls, dkron queue list"
    })
    void aNearMissNamesTheCommandAndRunsNothing(String typed, String meant) {
        assertThat(dkron(typed.split(" ", -1)).ends(2).err()).contains("did you mean " + meant + "?");
        assertThat(server.asked()).isEmpty();
    }

    @Test
    void aWordThatResemblesNothingGetsNoGuess() {
        assertThat(dkron("job", "frobnicate").ends(2).err())
                .contains("unknown command")
                .doesNotContain("did you mean");
    }
}
