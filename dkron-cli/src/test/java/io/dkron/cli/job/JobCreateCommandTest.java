package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobCreateCommandTest extends CommandTest {
    @Test
    void theOptionsBecomeFields() {
        dkron(
                        "job",
                        "create",
                        "a",
                        "--schedule=@daily",
                        "--timezone=Asia/Tokyo",
                        "--owner=ops",
                        "--tag=role=web:1",
                        "--label=team=x",
                        "--shell",
                        "--",
                        "ls | wc -l")
                .ends(0);

        assertThat(dkron("job", "get", "a").out()).contains("@daily", "ops", "role=web:1", "team=x", "ls | wc -l");
        assertThat(server.job("a").executorConfig()).containsEntry("script", "ls | wc -l");
        assertThat(server.job("a").timezone()).isEqualTo("Asia/Tokyo");
    }

    @Test
    void anExistingJobStaysAsItIs() {
        dkron("job", "create", "a", "--schedule=@daily", "--", "first").ends(0);

        assertThat(dkron("job", "create", "a", "--schedule=@daily", "--", "second")
                        .ends(1)
                        .err())
                .contains("job a exists already");
        assertThat(dkron("job", "get", "a").out()).contains("first");
    }

    @Test
    void aScriptWithoutTheOptionGetsAWarning() {
        assertThat(dkron("job", "create", "a", "--schedule=@daily", "--", "echo hello")
                        .ends(0)
                        .err())
                .contains("--shell");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "a --",
                "a chown --owner x",
                "a git -- file",
                "-- echo hello",
                "a --shell -- echo hello",
                "a -- #!/bin/sh"
            })
    void anAmbiguousCommandCreatesNothing(String rest) {
        dkron(("job create --schedule=@daily " + rest).split(" ", -1)).ends(2);

        assertThat(server.asked()).isEmpty();
    }
}
