package io.dkron.agent.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunJobsSettingTest {
    private static Settings server(Map<Setting, String> values) {
        Map<String, String> given =
                new HashMap<>(Map.of(Setting.SERVER.property(), "true", Setting.BIND_ADDR.property(), "127.0.0.1"));
        values.forEach((setting, value) -> given.put(setting.property(), value));
        return Settings.from(name -> Optional.ofNullable(given.get(name))).orThrow();
    }

    @Test
    void onlyARestartChangesWhetherANodeSaysThatItRunsJobs() {
        Settings on = server(Map.of(Setting.TAG, Member.RUN_JOBS_TAG + "=false"));
        Settings off = server(Map.of(Setting.RUN_JOBS, "false"));
        Member running = SelfMember.of(on, "id", "1", 6868, "j");
        Member idle = SelfMember.of(off, "id", "1", 6868, "j");

        assertThat(running.runsJobs()).isTrue();
        assertThat(idle.runsJobs()).isFalse();
        assertThat(SelfMember.retagged(running, off, "1").runsJobs()).isTrue();
        assertThat(SelfMember.retagged(idle, on, "1").runsJobs()).isFalse();
    }
}
