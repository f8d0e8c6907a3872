package io.dkron.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonMapTest {
    @Test
    void everyValueAndTheOrderSurviveReadingAndWriting() {
        String json =
                "{\"z\":1767247200000000001,\"a\":[null,true,0.2,{\"b\":\"\"}],\"n\":null,\"big\":99999999999999999999}";

        assertThat(JsonMap.parse(json)).hasToString(json);
        assertThat(JsonMap.parse(json).integer("z")).hasValue(1767247200000000001L);
    }

    @Test
    void anyTextSurvives() {
        StringBuilder text = new StringBuilder("😀".repeat(40_000));
        for (char c = 0; c < 0x3000; c++) {
            text.append(c);
        }
        JsonMap map = JsonMap.of(Map.of("\"\n", text.toString()));

        assertThat(JsonMap.parse(map.toString())).isEqualTo(map);
    }

    @Test
    void valuesOfJavaGetTheFormOfTheApi() {
        List<Object> values = List.of(Duration.ofMinutes(2), Duration.ofMillis(5), LocalDate.of(2030, 1, 2), 3);

        assertThat(JsonMap.of(Map.of("v", values))).hasToString("{\"v\":[\"120s\",\"5000000ns\",\"2030-01-02\",3]}");
        assertThatIllegalArgumentException().isThrownBy(() -> JsonMap.of(Map.of("v", new Object())));
        assertThatIllegalArgumentException().isThrownBy(() -> JsonMap.of(Map.of("v", Double.NaN)));
    }

    @Test
    void theZeroTimeAndValuesOfAnotherTypeAreAbsent() {
        JsonMap map = JsonMap.parse("{\"next\":\"0001-01-01T00:00:00Z\",\"n\":1}");

        assertThat(map.instant("next")).isEmpty();
        assertThat(map.string("n")).isEmpty();
        assertThat(map.object("n").asMap()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "{", "{} x", "<html>"})
    void otherTextIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> JsonMap.parse(text));
    }
}
