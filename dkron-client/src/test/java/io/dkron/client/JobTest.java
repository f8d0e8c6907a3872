package io.dkron.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class JobTest {
    @Test
    void theFieldsOfBranchesHaveTheirNamesInTheApi() {
        Job job = Job.named("a")
                .withWhen("region", "eu", "us")
                .withWhen("dry", "false")
                .withAllowFailure(true)
                .withChainTimeout(Duration.ofSeconds(30));

        assertThat(job.fields()).isEqualTo(JsonMap.parse("""
                {"name":"a","when":{"region":["eu","us"],"dry":["false"]},"allow_failure":true,"chain_timeout":"30s"}"""));
    }
}
