package io.dkron.jaxrs.api.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problem;
import io.dkron.jaxrs.problem.ApiProblem;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunBodyTest {
    private static final JobName LOAD = new JobName("load");
    private static final String JOB_OF_THE_ORIGINAL = """
            {"id": "load", "name": "load", "displayname": "", "timezone": "", "schedule": "@daily", "owner": "",
             "owner_email": "", "success_count": 0, "error_count": 0, "last_success": null, "last_error": null,
             "disabled": false, "tags": null, "metadata": null, "retries": 0, "dependent_jobs": null, "parent_job": "",
             "processors": {}, "concurrency": "allow", "executor": "shell", "executor_config": {"command": "true"},
             "status": "", "next": "0001-01-01T00:00:00Z", "ephemeral": false, "starts_at": null, "expires_at": null}""";

    private static RunBody read(String body) {
        return RunBody.read(body.getBytes(StandardCharsets.UTF_8), LOAD, Optional.empty());
    }

    private static List<Problem> problems(String body) {
        return catchThrowableOfType(ApiProblem.class, () -> read(body)).errors();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"param\":{\"a\":1}}", "{\"name\":\"load\",\"param\":{\"a\":1}}"})
    void aMisspeltFieldIsRefusedWithTheNearestName(String body) {
        assertThat(problems(body)).containsExactly(new Problem("param", "is unknown; did you mean params?"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"name", "timeout", "limit"})
    void aValueOutsideParamsIsRefusedEvenIfJobsHaveSuchAField(String field) {
        assertThat(problems("{\"" + field + "\":\"anna\"}"))
                .singleElement()
                .satisfies(problem -> assertThat(problem.field()).isEqualTo(field))
                .satisfies(problem -> assertThat(problem.message()).startsWith("is unknown; a run has params, at"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=b", "[1]", "{not json"})
    void aBodyThatIsNoObjectIsRefused(String body) {
        assertThatThrownBy(() -> read(body)).isInstanceOf(MalformedInputException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "null", "\"\"", "[]", "{}", JOB_OF_THE_ORIGINAL})
    void whatClientsOfTheOriginalSendStartsAPlainRun(String body) {
        assertThat(read(body)).isEqualTo(new RunBody(RunInput.NONE, List.of()));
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
        assertThat(RunBody.read(new byte[0], LOAD, Optional.of(job)).warnings())
                .singleElement()
                .asString()
                .contains("no results");
    }
}
