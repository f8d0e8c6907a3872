package io.dkron.jaxrs.api.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.job.JobName;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.jaxrs.problem.ApiProblem;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResumeBodyTest {
    private static Optional<JobName> from(String body) {
        return ResumeBody.from(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void namesTheJobToStartFrom() {
        assertThat(from("{'from':'load'}")).contains(new JobName("load"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "null", "{}", "{'from':null}"})
    void anEmptyBodyIsAPlainResume(String body) {
        assertThat(from(body)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'form':'load'}", "{'from':['load']}", "{'from':''}", "'load'", "from=load"})
    void aMistakeIsRefused(String body) {
        assertThatThrownBy(() -> from(body)).isInstanceOfAny(ApiProblem.class, MalformedInputException.class);
    }
}
