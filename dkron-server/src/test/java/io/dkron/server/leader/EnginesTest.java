package io.dkron.server.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.config.Settings;
import io.dkron.core.engine.EngineSettings;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EnginesTest {
    /** The timeouts of a minute are too slow for a test with real nodes, so only the engine's tests run with them. */
    @Test
    void aServerWithoutSettingsHasTheDefaultsThatTheSimulationUses() {
        Settings none = Settings.from(name -> Optional.empty()).orThrow();
        assertThat(Engines.settings(none, "node1"))
                .usingRecursiveComparison()
                .ignoringFields("region", "jobsHeap")
                .isEqualTo(EngineSettings.of("node1"));
    }
}
