package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.dkron.core.execution.Termination;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementFieldsTest {
    @ParameterizedTest
    @CsvSource({"10%, 1000, 100", "10%, 25, 2", "10%, 3, 1", "100%, 7, 7", "4, 1000, 4"})
    void aShareIsRoundedDownToAtLeastOneNode(String size, int nodes, int expected) {
        assertThat(wave("{\"size\":\"" + size + "\"}").nodesOf(nodes)).isEqualTo(expected);
    }

    @Test
    void theSizeMayBeANumberAndAllKeysHaveDefaults() {
        assertThat(wave("{\"size\":3}")).isEqualTo(new Wave("3", "", 0));
        assertThat(wave("{}")).isEqualTo(Wave.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "wave":{"size":0}              | wave.size
            "wave":{"size":"0%"}           | wave.size
            "wave":{"size":"101%"}         | wave.size
            "wave":{"size":2.5}            | wave.size
            "wave":{"size":true}           | wave.size
            "wave":{"size":99999999999}    | wave.size
            "wave":{"pause":"-1s"}         | wave.pause
            "wave":{"pause":"soon"}        | wave.pause
            "wave":{"max_failures":-1}     | wave.max_failures
            "wave":{"maxFail":1}           | wave.maxFail
            "jitter":"25h"                 | jitter
            "jitter":"-1s"                 | jitter
            "weight":0                     | weight
            "place":"first"                | place
            "retry_node":"any"             | retry_node
            "retry_on":["exit:0"]          | retry_on[0]
            "retry_on":["exit:256"]        | retry_on[0]
            "retry_on":["timeout","never"] | retry_on[1]
            "retry_on":[75]                | retry_on[0]
            """)
    void badValuesAreRefusedByName(String json, String field) {
        assertThat(assertThrows(InvalidInputException.class, () -> parse(json)).problems())
                .extracting(Problem::field)
                .containsExactly(field);
    }

    @ParameterizedTest
    @CsvSource({
        "exit:75, exit-code, 75, true",
        "exit:75, exit-code, 1, false",
        "exit:75, '', 75, true",
        "exit:143, timeout, 143, false",
        "exit-code, exit-code, 1, true",
        "timeout, timeout, 143, true",
        "timeout, signal, , false",
        "error, '', , true",
        "lost, outcome-unknown, , true",
        "timeout, outcome-unknown, , false",
        "'', outcome-unknown, , true"
    })
    void aCauseCoversItsFailures(String cause, String reason, Integer code, boolean covered) {
        Termination failure = Termination.parse(reason, code == null ? OptionalInt.empty() : OptionalInt.of(code));

        assertThat(RetryCauses.cover(parse("\"retry_on\":\"" + cause + "\""), failure.retryCauses()))
                .isEqualTo(covered);
    }

    private static Wave wave(String json) {
        return parse("\"wave\":" + json).get(JobFields.WAVE).orElseThrow();
    }

    private static JobDefinition parse(String fields) {
        String job = "{\"name\":\"a\",\"schedule\":\"@daily\"," + fields + "}";
        return JobJson.parse(job.getBytes(StandardCharsets.UTF_8), JobJson.Reading.of(Profile.V4, name -> false))
                .definition();
    }
}
