package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialWarningsTest {
    private static List<String> warnings(String executor, String key, String value) {
        JobDefinition job = JobDefinition.named("a")
                .schedule("@manually")
                .executor(executor)
                .executorConfig(Map.of(key, value))
                .build();
        return JobRules.doubts(job, any -> true).stream()
                .map(Problem::message)
                .filter(warning -> warning.contains("store its value as a secret"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http | headers | [\"Accept: */*\", \"authorization: Bearer s3cr3t\"] | the header authorization",
                "grpc | headers | [\"X-Api-Key: s3cr3t\"] | the header X-Api-Key",
                "http | url | https://anna:s3cr3t@example.com/ | the password in url",
                "rabbitmq | url | amqp://anna:s3cr3t@mq:5672/ | the password in url",
                "kafka | saslPassword | s3cr3t | saslPassword",
                "shell | env | A=1,PGPASSWORD=s3cr3t | PGPASSWORD: store its value as a secret and name it in env_secrets"
            })
    void aCredentialInTheJobIsNamedWithoutItsValue(String executor, String key, String value, String named) {
        assertThat(warnings(executor, key, value))
                .singleElement()
                .asString()
                .contains(named)
                .doesNotContain("s3cr3t");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http | headers | [\"Authorization: Bearer ${secret:api}\", \"Idempotency-Key: 1\"]",
                "http | headers | not JSON",
                "http | url | https://anna:${secret:api}@example.com/",
                "http | url | https://${secret:login}@example.com/",
                "http | url | https://example.com:8443/people/anna@example.com",
                "nats | password | ${secret:nats}",
                "shell | env | TOKEN_FILE=/run/token,PASSWORD=",
                "own-plugin | password | cannot be a secret here"
            })
    void referencesAndOtherValuesGetNoWarning(String executor, String key, String value) {
        assertThat(warnings(executor, key, value)).isEmpty();
    }
}
