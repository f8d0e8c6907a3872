package io.dkron.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.cronutils.model.CronType;
import java.time.ZonedDateTime;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-06-01T12:00:30Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    UNIX     | */15 2 * jan,feb 5-7   | 0 */15 2 * JAN,FEB 5-6,0
    UNIX     | 0 4 3 * mon            | 0 0 4 3 * mon
    UNIX     | @weekly                | 0 0 0 * * 0
    QUARTZ   | 0 0 12 ? * 2-6         | 0 0 12 ? * MON-FRI
    QUARTZ   | 0 15 10 ? * 6#3 *      | 0 15 10 ? * FRI#3
    QUARTZ   | 0 15 10 ? * 6L         | 0 15 10 ? * FRIL
    QUARTZ   | 0 0 12 L-2 * ?         | 0 0 12 L-2 * ?
    SPRING53 | 0 0 9-17 * * MON-FRI   | 0 0 9-17 * * MON-FRI
    SPRING53 | 0 0 0 LW * *           | 0 0 0 LW * *""")
    void bothSidesFireAlike(CronType type, String theirs, String ours) {
        ForeignSchedule read = ForeignSchedule.of(type, theirs, NOW);
        assertThat(read.ours()).isEqualTo(ours);
        assertThat(read.after()).hasSize(3).isEqualTo(read.before());
    }

    @ParameterizedTest
    @CsvSource({"UNIX, @reboot", "UNIX, 0 0 */2 * 1", "QUARTZ, 0 0 0 1 1 ? 2030", "SPRING53, 0 0 0 13 * FRI"})
    void whatHasNoEqualIsSaid(CronType type, String theirs) {
        assertThatThrownBy(() -> ForeignSchedule.of(type, theirs, NOW)).hasMessageContaining("no equal");
    }

    @Test
    void aCrontabKeepsItsVariablesInputUsersAndComments() {
        CrontabReader read = new CrontabReader(
                String.join(
                        "\r\n",
                        "MAILTO=ops@example.com",
                        "A = \"x, y\"",
                        "# The backup",
                        "0 3\t* * * anna cd /srv && /opt/Backup.sh $(date +\\%F)%one%two",
                        "@reboot root up",
                        "SHELL=/bin/bash",
                        "CRON_TZ=Asia/Tokyo",
                        "@daily root backup 'a'",
                        "61 * * * * root x"),
                true,
                NOW);
        assertThat(read.faults).extracting(fault -> fault.split(":")[0]).containsExactly("5", "9");
        assertThat(read.jobs.get(0).yaml())
                .contains("# The backup", "next there: Tue 2026-06-02 03:00:00", "name: backup\n", "ops@example.com");
        assertThat(read.jobs.get(0).fields())
                .containsEntry(
                        "executor_config",
                        Map.of(
                                "shell",
                                "true",
                                "su",
                                "anna",
                                "command",
                                "cd; cd /srv && /opt/Backup.sh $(date +%F)",
                                "payload",
                                "b25lCnR3bwo=",
                                "env",
                                Map.of("A", "x, y")));
        assertThat(read.jobs.get(1).fields())
                .containsEntry("name", "backup-2")
                .containsEntry("timezone", "Asia/Tokyo")
                .asString()
                .contains("-c 'backup '\\''a'\\'");
    }
}
