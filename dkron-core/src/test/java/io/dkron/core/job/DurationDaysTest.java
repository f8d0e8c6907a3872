package io.dkron.core.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationDaysTest {
    private static JobDefinition job(String fields) {
        String json = "{'name':'a','schedule':'@daily'," + fields + "}";
        return JobJson.parse(json.replace('\'', '"').getBytes(UTF_8), JobJson.Reading.of(Profile.V4, name -> false))
                .definition();
    }

    /** From the table of fields, so that a new duration cannot be forgotten. */
    static Stream<String> durations() {
        Stream<String> declared = JobFields.all().stream().flatMap(field -> {
            String name = "'" + field.jsonName() + "':";
            String required = field == JobFields.HOOK ? "'secret':'s','verify':'token'," : "";
            return field.schema().equals(ValueSchema.DURATION)
                    ? Stream.of(name + "'%s'")
                    : field.schema().keys().stream()
                            .filter(key -> key.schema().equals(ValueSchema.DURATION))
                            .map(key -> name + "{" + required + "'" + key.name() + "':'%s'}");
        });
        return Stream.concat(
                declared,
                Stream.of(
                        "'executor':'shell','executor_config':{'timeout':'%s'}",
                        "'executor':'docker','executor_config':{'image':'a','start_timeout':'%s'}"));
    }

    @ParameterizedTest
    @MethodSource("durations")
    void everyDurationStoresDaysAsHours(String field) {
        assertThat(job(field.formatted("1d"))).isEqualTo(job(field.formatted("24h")));
    }

    @ParameterizedTest
    @CsvSource({"7d,168h", "1d12h,36h", "1d12h30m,36h30m", "10d5s,240h5s", "1.5d,36h", "90m,90m"})
    void onlyTheDaysAreRewritten(String written, String stored) {
        assertThat(job("'timeout':'" + written + "'").timeout()).isEqualTo(stored);
    }

    @ParameterizedTest
    @ValueSource(strings = {"d", "0d", "-1d", "1d5", "1d1d", "1day", "999999d", "99999999999999999999d"})
    void aWrongNumberOfDaysIsRefused(String written) {
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> job("'timeout':'" + written + "'"));
    }
}
