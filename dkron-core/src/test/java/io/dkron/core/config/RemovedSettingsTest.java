package io.dkron.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemovedSettingsTest {
    @ParameterizedTest
    @ValueSource(strings = {"hold-features", "hold_features", "Hold-Features"})
    void everySpellingThatWasAcceptedIsRecognised(String key) {
        assertThat(RemovedSettings.advice(key)).get().asString().contains("backup");
    }

    @Test
    void theVariableStopsTheStart() {
        assertThat(MisspeltVariables.find(Map.of("DKRON_HOLD_FEATURES", "true")))
                .singleElement()
                .asString()
                .contains("no longer exists");
    }
}
