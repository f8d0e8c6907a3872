package io.dkron.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.problem.Problems;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InputLimitsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource({
        "1969-12-31T23:59:59Z, false, false, false",
        "1970-01-01T00:00:00Z, true, false, false",
        "2026-01-01T00:00:00Z, true, false, false",
        "2053-05-18T23:59:59Z, true, true, true",
        "2053-05-19T00:00:00Z, true, true, false",
        "2199-12-31T23:59:59Z, true, true, false",
        "2200-01-01T00:00:00Z, false, true, false",
        "9999-12-31T23:59:59Z, false, true, false"
    })
    void eachUseOfAnInstantHasItsRange(Instant at, boolean manualRun, boolean end, boolean maintenanceEnd) {
        Problems ofRun = new Problems();
        Problems ofEnd = new Problems();
        Problems ofMaintenance = new Problems();

        InputLimits.checkManualRun("at", at, ofRun);
        InputLimits.checkEnd("until", at, NOW, ofEnd);
        InputLimits.checkMaintenanceEnd("until", at, NOW, ofMaintenance);

        assertThat(ofRun.isEmpty()).isEqualTo(manualRun);
        assertThat(ofEnd.isEmpty()).isEqualTo(end);
        assertThat(ofMaintenance.isEmpty()).isEqualTo(maintenanceEnd);
    }

    @ParameterizedTest
    @CsvSource({"-1s, false", "0, false", "1ns, true", "2562047h, true", "2562048h, false"})
    void aLifetimeIsAPositiveDuration(String text, boolean valid) {
        Problems problems = new Problems();

        assertThat(InputLimits.lifetime("expires_in", text, problems).isPresent())
                .isEqualTo(valid);
        assertThat(problems.isEmpty()).isEqualTo(valid);
    }
}
