package io.dkron.jaxrs.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunBodyTest {
    private static RunBody read(String body) {
        return RunBody.read(body.getBytes(StandardCharsets.UTF_8), Optional.empty());
    }

    @Test
    void anUnknownFieldIsIgnoredWithAWarning() {
        assertThat(read("{\"param\":{\"a\":1}}"))
                .isEqualTo(new RunBody(RunInput.NONE, List.of("unknown field param; did you mean params?")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=b", "[1]", "{not json"})
    void anotherBodyIsIgnoredWithAWarning(String body) {
        assertThat(read(body).warnings()).containsExactly("the body was ignored: it is not a JSON object");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "{\"Params\":{\"a\":1},\"at\":null}"})
    void aValidBodyGetsNoWarning(String body) {
        assertThat(read(body).warnings()).isEmpty();
    }

    @Test
    void aFollowerThatReadsResultsIsWarnedThatItGetsNone() {
        JobDefinition job = JobDefinition.named("load")
                .parent(new JobName("a"))
                .executorConfig(Map.of("command", "cat $DKRON_FROM_A_FILE"))
                .build();
        assertThat(RunBody.read(new byte[0], Optional.of(job)).warnings())
                .singleElement()
                .asString()
                .contains("no results");
    }
}
