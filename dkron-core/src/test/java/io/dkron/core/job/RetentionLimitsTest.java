package io.dkron.core.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.json.Profile;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetentionLimitsTest {
    @Test
    void eachKeyIsOptionalAndTheLimitsAreInclusive() {
        assertThat(keep("{'runs':1,'failures':10000}"))
                .isEqualTo(new RetentionLimits(OptionalInt.of(1), OptionalInt.of(10_000), ""));
        assertThat(keep("{'runs':1}").failures()).isEmpty();
        assertThat(keep("{'runs':1}").age()).isEmpty();
        assertThat(keep("{'age':'1m'}").age()).contains(Duration.ofMinutes(1));
        assertThat(keep("{'age':'87600h'}").age()).contains(Duration.ofDays(3_650));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'runs':0}         | keep.runs     | must be from 1 to 10000, not 0
            {'runs':'5'}       | keep.runs     | must be a number
            {'failures':-1}    | keep.failures | must be from 1 to 10000, not -1
            {'failures':10001} | keep.failures | must be from 1 to 10000, not 10001
            {'age':'59s'}      | keep.age      | must be from 1m to 87600h
            {'age':'87601h'}   | keep.age      | must be from 1m to 87600h
            {'age':'90w'}      | keep.age      | unknown unit
            {'days':3}         | keep.days     | keep has runs, failures and age
            """)
    void aWrongValueIsRefusedUnderItsKey(String value, String key, String message) {
        assertThatThrownBy(() -> job(value)).hasMessageContainingAll(key, message);
    }

    @Test
    void aStoredJobBeyondTheLimitsStillOpens() {
        RetentionLimits beyond = new RetentionLimits(OptionalInt.of(20_000), OptionalInt.empty(), "1s");
        Job job = new Job(
                JobDefinition.named("a").set(JobFields.KEEP, beyond).build(), JobState.created("u", Instant.EPOCH));
        assertThat(JobJson.read(JobJson.store(job))).isEqualTo(job);
    }

    private static RetentionLimits keep(String value) {
        return job(value).get(JobFields.KEEP);
    }

    private static JobDefinition job(String keep) {
        String json = "{'name':'a','schedule':'@daily','keep':" + keep + "}";
        return JobJson.parse(json.replace('\'', '"').getBytes(UTF_8), JobJson.Reading.of(Profile.V4, name -> false))
                .definition();
    }
}
