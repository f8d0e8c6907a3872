package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VariableWarningsTest {
    private static List<String> warnings(String command) {
        Map<String, String> config = Map.of(
                "shell", "true", "command", command, "env", "DKRON_PARAM_OWN=1", "env_secrets", "DKRON_PARAM_KEY=key");
        byte[] json = Json.write(Map.of(
                "name", "report",
                "parent_job", "load-orders",
                "params", Map.of("region", Map.of("default", "eu")),
                "executor", "shell",
                "executor_config", config));
        JobJson.Parsed parsed = JobJson.parse(json, JobJson.Reading.of(Profile.V4, name -> false));
        assertThat(parsed.warnings()).as("what a strict save refuses").isEmpty();
        JobDefinition job = parsed.definition();
        return Stream.concat(JobRules.doubts(job, executor -> true).stream(), VariableWarnings.ofParents(job).stream())
                .map(Problem::message)
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo $DKRON_FROM_ORDERS_ROWS $DKRON_FROM_ORDERS_ROWS | DKRON_FROM_ORDERS_ROWS, but no direct parent
            cat $DKRON_FROM_LOAD_FILE-old       | DKRON_FROM_LOAD_FILE, but no direct parent
            echo ${DKRON_PARENT_LOAD:?}         | DKRON_PARENT_LOAD, but no direct parent
            echo $DKRON_PARENT_LOAD_ORDERS_ROWS | DKRON_PARENT_LOAD_ORDERS_ROWS, but no direct parent
            echo "${DKRON_PARAM_REGIO}"         | DKRON_PARAM_REGIO, but the job declares no such parameter
            echo $((2*DKRON_FROM_LOAD_ROWS+1))  | DKRON_FROM_LOAD_ROWS, but no direct parent
            echo %DKRON_PARAM_DAY%              | DKRON_PARAM_DAY, but
            echo $env:DKRON_PARAM_DAY           | DKRON_PARAM_DAY, but
            """)
    void aVariableThatNoRunGetsIsNamedOnce(String command, String expected) {
        assertThat(warnings(command)).singleElement().asString().contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo $DKRON_FROM_LOAD_ORDERS_ROWS $DKRON_PARENT_LOAD_ORDERS $DKRON_PARAM_REGION",
                "echo $DKRON_PARAM_OWN $DKRON_PARAM_KEY $MY_DKRON_PARAM_DAY",
                "echo ${DKRON_PARAM_DAY:-today} ${DKRON_FROM_A_B-0} ${DKRON_PARENT_A:+set}",
                "echo $((${DKRON_FROM_A_B:-0} + DKRON_FROM_LOAD_ORDERS_ROWS))",
                ": ${DKRON_PARAM_DAY:=today}; echo $DKRON_PARAM_DAY",
                "DKRON_PARAM_DAY=1; read DKRON_FROM_A_B; echo $DKRON_PARAM_DAY $DKRON_FROM_A_B",
                "eval echo \\$DKRON_FROM_LOAD_${TABLE}_ROWS; env | grep DKRON_FROM_LOAD",
                "true\n  # was $DKRON_PARAM_DAY"
            })
    void aVariableThatIsThereOrNotNeededIsFine(String command) {
        assertThat(warnings(command)).isEmpty();
    }
}
