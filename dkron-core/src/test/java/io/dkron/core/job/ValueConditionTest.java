package io.dkron.core.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.json.Profile;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueConditionTest {
    private static JobDefinition job(String fields) {
        byte[] json = ("{'name':'b'," + fields + "}").replace('\'', '"').getBytes(UTF_8);
        return JobJson.parse(json, JobJson.Reading.of(Profile.V4, _ -> false)).definition();
    }

    private static ValueCondition when(String values) {
        return job("'needs':[{'job':'a','when':{'k':" + values + "}}]")
                .needs()
                .getFirst()
                .when();
    }

    @Test
    void aNegationAllowsAllOtherValuesButNeedsItsKey() {
        ValueCondition when = when("{'not':['a',1]}");

        assertThat(when.differingKey(Map.of("k", "1"))).contains("k");
        assertThat(when.differingKey(Map.of("k", ""))).isEmpty();
        assertThat(when.missingKey(Map.of())).contains("k");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'a'           | {'not':['a','b']} | true
            ['a','c']     | {'not':['a','b']} | false
            {'not':'a'}   | {'not':'b'}       | false
            ['a','b']     | 'c'               | true
            """)
    void twoConditionsExcludeEachOtherIfNoValueMeetsBoth(String one, String other, boolean excludes) {
        assertThat(when(one).excludes(when(other))).isEqualTo(excludes);
        assertThat(when(other).excludes(when(one))).isEqualTo(excludes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'not':[]}            | must have 1 to 20 values
            {'not':null}          | must be a string
            {'not':{'not':'a'}}   | must be a string
            {'not':'a','is':'b'}  | only the key not
            {}                    | only the key not
            """)
    void otherFormsAreRefused(String values, String message) {
        assertThatThrownBy(() -> when(values)).hasMessageContaining(message);
    }

    @Test
    void aHookWritesASingleValueAsText() {
        String when = "'when':{'/a':'x','/b':['y','z'],'/c':{'not':['x']}}";
        JobDefinition job = job("'schedule':'@manually','hook':{'secret':'s','verify':'token'," + when + "}");

        byte[] written = JobJson.write(new Job(job, JobState.created("", Instant.EPOCH)), List.of(), Profile.V4);

        assertThat(new String(written, UTF_8)).contains(when.replace('\'', '"'));
    }
}
