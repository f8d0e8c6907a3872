package io.dkron.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.problem.Validated;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupRulesTest {
    private static Validated<Settings> read(Map<String, String> given) {
        return Settings.from(name -> Optional.ofNullable(given.get(name.replace("dkron.", ""))));
    }

    @ParameterizedTest
    @CsvSource({
        "backup-schedule, nightly",
        "backup-schedule, 30 2 * * *",
        "backup-schedule, @manually",
        "backup-schedule, @after 1h",
        "backup-schedule, @at 2030-01-01T00:00:00Z",
        "backup-schedule, 0 0 0 30 2 *",
        "backup-keep, -1"
    })
    void aSettingThatWouldLeaveNoBackupsIsRefused(String key, String value) {
        assertThat(read(Map.of("server", "true", "backup-dir", "/backups", key, value))
                        .problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.field()).contains(key));
    }

    @Test
    void aFolderOnAnAgentGetsAWarning() {
        assertThat(read(Map.of("backup-dir", "/backups")).orThrow().warnings())
                .anyMatch(text -> text.contains("no effect on an agent"));
    }

    @Test
    void backupsAreInTheDataDirectoryByDefault() {
        assertThat(BackupRules.folder(read(Map.of("data-dir", "/data")).orThrow()))
                .isEqualTo(Path.of("/data/backups"));
    }
}
