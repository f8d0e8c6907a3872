package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.json.Profile;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogFileModeTest {
    private static JobDefinition job(String mode) {
        String json = "{'name':'j','schedule':'@daily','processors':{'files':{'file_mode':" + mode + "}}}";
        return JobJson.parse(
                        json.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        JobJson.Reading.of(Profile.V4, name -> false))
                .definition();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'rw-r-----'", "'0755'", "'4644'", "'0040'", "'64'", "' '", "384", "416", "420"})
    void anInvalidModeIsRefused(String mode) {
        assertThatThrownBy(() -> job(mode)).hasMessageContaining("processors.files.file_mode: must be an octal mode");
    }
}
