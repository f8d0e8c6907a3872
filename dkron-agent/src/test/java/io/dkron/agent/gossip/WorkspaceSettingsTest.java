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

class WorkspaceSettingsTest {
    private static Validated<Settings> read(Map<Setting, String> values) {
        Map<String, String> given = new HashMap<>(Map.of(Setting.BIND_ADDR.property(), "127.0.0.1"));
        values.forEach((setting, value) -> given.put(setting.property(), value));
        return Settings.from(name -> Optional.ofNullable(given.get(name)));
    }

    @Test
    void neitherATagNorAReloadChangesWhatANodeAnnounces() {
        Settings own = read(Map.of(Setting.TAG, Member.WORKSPACE_VOLUME_TAG + "=other"))
                .orThrow();
        Settings shared = read(Map.of(
                        Setting.WORKSPACE_DIR,
                        "/mnt/w",
                        Setting.WORKSPACE_VOLUME,
                        "scratch",
                        Setting.TAG,
                        Member.WORKSPACES_TAG + "=false"))
                .orThrow();
        Member alone = SelfMember.retagged(SelfMember.of(own, "id", "1", 6868, "j"), shared, "1");
        Member sharing = SelfMember.retagged(SelfMember.of(shared, "id", "1", 6868, "j"), own, "1");

        assertThat(List.of(alone, sharing)).allMatch(Member::knowsWorkspaces);
        assertThat(alone.workspaceVolume()).isEmpty();
        assertThat(sharing.workspaceVolume()).contains("scratch");
    }

    @Test
    void aVolumeNeedsAValidNameAndAFolder() {
        assertThat(read(Map.of(Setting.WORKSPACE_VOLUME, "My volume")).problems())
                .satisfiesExactly(
                        problem -> assertThat(problem.message()).contains("lower-case"),
                        problem -> assertThat(problem.message()).contains("needs workspace-dir"));
    }

    @Test
    void containersMustNotBeAbleToMountAllWorkspaces() {
        assertThat(read(Map.of(Setting.WORKSPACE_DIR, "/srv/w", Setting.CONTAINER_MOUNTS, "/srv/"))
                        .problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.message()).contains("outside of container-mounts"));
        assertThat(read(Map.of(Setting.WORKSPACE_DIR, "/srv-w", Setting.CONTAINER_MOUNTS, "/srv"))
                        .problems())
                .isEmpty();
    }
}
