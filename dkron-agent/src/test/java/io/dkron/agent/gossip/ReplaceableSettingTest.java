package io.dkron.agent.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Validated;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplaceableSettingTest {
    private static Validated<Settings> read(Map<Setting, String> values) {
        Map<String, String> given = new HashMap<>(Map.of(Setting.BIND_ADDR.property(), "127.0.0.1"));
        values.forEach((setting, value) -> given.put(setting.property(), value));
        return Settings.from(name -> Optional.ofNullable(given.get(name)));
    }

    @Test
    void neitherATagNorAReloadChangesIt() {
        Settings off =
                read(Map.of(Setting.TAG, Member.REPLACEABLE_TAG + "=true")).orThrow();
        Settings on = read(Map.of(Setting.REPLACEABLE, "true", Setting.TAG, Member.REPLACEABLE_TAG + "=false"))
                .orThrow();
        Member lasting = SelfMember.of(off, "id", "1", 6868, "j");
        Member replaceable = SelfMember.of(on, "id", "1", 6868, "j");

        assertThat(List.of(lasting, SelfMember.retagged(lasting, on, "1"))).noneMatch(Member::isReplaceable);
        assertThat(List.of(replaceable, SelfMember.retagged(replaceable, off, "1")))
                .allMatch(Member::isReplaceable);
    }

    @Test
    void aServerRefusesIt() {
        assertThat(read(Map.of(Setting.REPLACEABLE, "true", Setting.SERVER, "true"))
                        .problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.message()).contains("only for agents"));
    }

    @Test
    void anAgentWarnsThatItWillNotLeaveProcessesRunning() {
        assertThat(read(Map.of(Setting.REPLACEABLE, "true")).orThrow().warnings())
                .isEmpty();
        assertThat(read(Map.of(Setting.REPLACEABLE, "true", Setting.STOP_JOBS, "leave"))
                        .orThrow()
                        .warnings())
                .singleElement()
                .asString()
                .contains("stop-jobs", "no effect");
    }
}
