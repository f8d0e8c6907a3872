package io.dkron.cli.importing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.json.Json;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ImportTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-06-01T12:00:30Z");

    private static ForeignSchedule schedule(Dialect dialect, String text) {
        return ForeignSchedule.of(ForeignCron.parse(dialect, text, 0), NOW);
    }

    private static CrontabReader read(String... lines) {
        return new CrontabReader(String.join("\n", lines), false, Map.of(), NOW);
    }

    private static List<String> names(CrontabReader read) {
        return read.jobs.stream()
                .map(job -> job.fields().get("name").toString())
                .toList();
    }

    private static Map<String, Object> config(ImportedJob job) {
        return Json.object(job.fields().get("executor_config"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    CRON   | */15 2 * jan,feb 5-7   | 0 */15 2 * JAN,FEB 5-6,0
    CRON   | 0 4 3 * mon            | 0 0 4 3 * mon
    CRON   | @weekly                | 0 0 0 * * 0
    CRON   | */60 * * * *           | 0 */60 * * * *
    CRON   | 0 */24 * * *           | 0 0 */24 * * *
    CRON   | 0 3 * june sunday      | 0 0 3 * JUN SUN
    CRON   | 0 3 * * fri-sun        | 0 0 3 * * FRI-SAT,SUN
    CRON   | 0 3 * * 5-0            | 0 0 3 * * FRI-SAT,SUN
    CRON   | 0 3 * * MON/2          | 0 0 3 * * SUN,MON,WED,FRI
    CRON   | 0 3 */2 * *            | 0 0 3 */2 * *
    CRON   | 0 3 *,5 * 1            | 0 0 3 * * 1
    CRON   | 0 3 5,* * 1            | 0 0 3 * * *
    CRON   | 0 0-12/4 * * *         | 0 0 0,4,8,12 * * *
    QUARTZ | 0 0 12 ? * 2-6         | 0 0 12 ? * MON-FRI
    QUARTZ | 0 15 10 ? * 6#3 *      | 0 15 10 ? * FRI#3
    QUARTZ | 0 15 10 ? * 6L         | 0 15 10 ? * FRIL
    QUARTZ | 0 15 10 ? * L          | 0 15 10 ? * SAT
    QUARTZ | 0 0 12 L-2 * ?         | 0 0 12 L-2 * ?
    QUARTZ | 0 0 12 L-3W * ?        | 0 0 12 L-3W * ?
    QUARTZ | 0 0 12 L-30W * ?       | 0 0 12 L-30W * ?
    QUARTZ | 0 /5 * * * ?           | 0 */5 * * * ?
    QUARTZ | 0 0 22-1 * * ?         | 0 0 0,1,22,23 * * ?
    QUARTZ | 0 0 0 ? * 6-2          | 0 0 0 ? * SUN,MON,FRI,SAT
    QUARTZ | 0 0 0 ? * 2/2          | 0 0 0 ? * MON,WED,FRI
    QUARTZ | 0 0 0 ? * MON/2        | 0 0 0 ? * MON
    QUARTZ | 0 0 0 1 FEB/3 ?        | 0 0 0 1 FEB ?
    SPRING | 0 0 9-17 * * MON-FRI   | 0 0 9-17 * * MON-FRI
    SPRING | 0 0 0 LW * *           | 0 0 0 LW * *
    SPRING | 0 0 0 31W * ?          | 0 0 0 31W * ?
    SPRING | 0 0 */24 * * *         | 0 0 */24 * * *
    SPRING | 0 0 0 * * */2          | 0 0 0 * * SUN,MON,WED,FRI
    SPRING | 0 0 0 * * MON/2        | 0 0 0 * * SUN,MON,WED,FRI
    SPRING | 0 0 0 * * SUN/2        | 0 0 0 * * SUN
    SPRING | 0 0 0 * * 7-2          | 0 0 0 * * SUN-TUE
    SPRING | 0 0 0 * * SAT-SUN      | 0 0 0 * * SAT,SUN""")
    void bothSidesFireAlike(Dialect dialect, String theirs, String ours) {
        ForeignSchedule read = schedule(dialect, theirs);
        assertThat(read.ours()).isEqualTo(ours);
        assertThat(read.after()).hasSize(3).isEqualTo(read.before());
    }

    @Test
    void theNextRunsThereFollowTheRulesThere() {
        assertThat(schedule(Dialect.SPRING, "0 0 0 31W * ?").remarks().get(0))
                .isEqualTo("next there: Fri 2026-07-31 00:00:00, Mon 2026-08-31 00:00:00, Fri 2026-10-30 00:00:00");
        assertThat(schedule(Dialect.QUARTZ, "0 0 0 L-3W * ?").remarks().get(0))
                .isEqualTo("next there: Fri 2026-06-26 00:00:00, Tue 2026-07-28 00:00:00, Fri 2026-08-28 00:00:00");
        assertThat(schedule(Dialect.CRON, "0 0 30 2 *").remarks())
                .containsExactly("next there: never", "next here:  never");
        assertThat(schedule(Dialect.QUARTZ, "0 0 0 ? * MON/2").warnings())
                .singleElement()
                .asString()
                .contains("ignores a step");
    }

    @ParameterizedTest
    @CsvSource({"0 0 0 ? * MON/2, 1", "0 15 10 ? * 6#3, 0", "0 0 12 L-3W * ?, 0"})
    void aDifferentReadingByCronUtilsGetsAWarning(String expression, int warnings) {
        ZonedDateTime now = ZonedDateTime.parse("2026-06-01T12:00Z");
        ForeignSchedule imported = ForeignSchedule.of(ForeignCron.parse(Dialect.QUARTZ, expression, 0), now);
        assertThat(CronUtilsCheck.warnings(Dialect.QUARTZ, expression, imported, now))
                .hasSize(warnings)
                .allMatch(warning -> warning.contains("next at Wed 2026-06-03 00:00:00, Fri 2026-06-05"));
    }

    /** Cron decides by a leading star in minute or hour whether it follows the clock, Dkron by the hour alone. */
    @ParameterizedTest
    @CsvSource({"*/30 2 * * *, 2026-03-30T02:00, 2026-03-29T03:00", "30 0-23 * * *, 2026-03-29T03:00, 2026-03-29T03:30"
    })
    void twoFormsDifferFromCronInTheHourThatTheClockSkips(String times, LocalDateTime there, LocalDateTime here) {
        ZonedDateTime before = ZonedDateTime.parse("2026-03-29T01:45+01:00[Europe/Berlin]");
        ForeignSchedule read = ForeignSchedule.of(ForeignCron.parse(Dialect.CRON, times, 0), before);
        assertThat(read.before().get(0).toLocalDateTime()).isEqualTo(there);
        assertThat(read.after().get(0).toLocalDateTime()).isEqualTo(here);
    }

    @Test
    void aDifferenceAtAClockChangeIsAWarning() {
        ZonedDateTime spring = ZonedDateTime.parse("2026-03-28T12:00+01:00[Europe/Berlin]");
        assertThat(ForeignSchedule.of(ForeignCron.parse(Dialect.CRON, "30 2 * * *", 0), spring)
                        .warnings())
                .isEmpty();
        assertThat(ForeignSchedule.of(ForeignCron.parse(Dialect.QUARTZ, "0 30 2 * * ?", 0), spring)
                        .warnings())
                .containsExactly("the next runs there and here differ: check the schedule");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    CRON   | @reboot          | @reboot is not supported
    CRON   | 0 0 */2 * 1      | not supported
    QUARTZ | 0 0 0 1 1 ? 2030 | not supported
    SPRING | 0 0 0 13 * FRI   | not supported
    CRON   | 61 * * * *       | minute "61": must be from 0 to 59
    CRON   | 0 22-2 * * *     | hour "22-2": the range runs backwards
    CRON   | */0 * * * *      | the step must be 1 or more
    CRON   | 0 0 * * sonntag  | day of week "sonntag": is neither a number nor a name
    CRON   | 1,,2 0 * * *     | minute "": is not a value
    QUARTZ | 0 0 0 ? * 0      | must be from 1 to 7
    SPRING | 0 0 * * *        | needs six time fields""")
    void aRefusalNamesItsCause(Dialect dialect, String theirs, String cause) {
        assertThatThrownBy(() -> schedule(dialect, theirs)).hasMessageContaining(cause);
    }

    @Test
    void aRandomValueIsChosenOnceAndWithinItsRange() {
        for (int i = 0; i < 50; i++) {
            String line = "~ 2~4 * * * poll " + i;
            CrontabReader read = read(line);
            assertThat(read.jobs.get(0).fields().get("schedule").toString()).matches("0 [1-5]?\\d [234] \\* \\* \\*");
            assertThat(read.jobs).isEqualTo(read(line).jobs);
            assertThat(read.warnings).hasSize(2).allMatch(warning -> warning.startsWith("1: cron chooses the "));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*/5 * * * * * *",
                "0 3 * * * *",
                "0 3 * * * 2030",
                "0 0 3 * * MON-FRI",
                "0 0 3 * * mon",
                "0 0 3 1 * ?"
            })
    void aLineWithMoreTimeFieldsIsRefused(String times) {
        CrontabReader read = read("", times + " echo poll");
        assertThat(read.jobs).isEmpty();
        assertThat(read.faults).singleElement().asString().startsWith("2: has more than five time fields");
    }

    @Test
    void aProgramOrUserThatResemblesATimeFieldIsKept() {
        assertThat(read("0 3 * * * 7z a b", "0 3 * * * monitor", "-0 3 * * * -n sunrise").faults)
                .isEmpty();
        assertThat(new CrontabReader("0 3 * * * mon check", true, Map.of(), NOW).faults)
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
    if [ -x /usr/bin/stats ] && [ $(date +%d) -le 7 ]; then nice -n10 /usr/bin/stats -q; fi => stats
    test -x /usr/bin/renew -a \\! -d /run/x && perl -e 'sleep int(rand(60))' && renew -q => renew
    test -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.daily; } => cron-daily
    command -v collect > /dev/null 2>&1 && MODE=1 collect 1 1 => collect
    dir=$({ cat a || true; } | tail -1); if [ -d "$dir" ]; then find "$dir" -delete; fi => find
    flock -n /run/a.lock timeout 10m /usr/bin/python3 -u /opt/Sync.py => sync
    flock /run/a.lock -c 'cd /srv; ./rotate.sh' => rotate
    sudo -u anna /bin/bash -c "/opt/report.sh > /dev/null" => report
    (. /etc/profile; '/opt/my backup.sh') => my-backup
    sleep 5 => sleep""")
    void aJobIsNamedAfterTheProgramThatDoesTheWork(String script, String name) {
        assertThat(ProgramName.of(script)).isEqualTo(name);
    }

    @Test
    void aNameDependsOnItsEntryAlone() {
        String line = "0 3 * * * /opt/backup.sh";
        String name = names(read(line)).get(0);
        assertThat(name).isEqualTo("backup-8e0d46");
        assertThat(names(read("0 1 * * * /opt/backup.sh", "MAILTO=a@example.com", "0  3\t* * *  /opt/backup.sh", line)))
                .endsWith(name, name + "-2");
        assertThat(List.of(
                        read(line),
                        read("0 4 * * * /opt/backup.sh"),
                        read(line + " --full"),
                        read("DB=shop", line),
                        new CrontabReader(line, false, Map.of("host", "db2"), NOW)))
                .flatMap(ImportTest::names)
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    date +\\%F      | date +%F   | ''
    echo a\\\\b \\n | echo a\\b \\n | ''
    echo \\\\%in    | echo \\    | in/
    echo \\\\\\%    | echo \\%   | ''
    cat%a%%b\\%c%   | cat        | a//b%c/
    cat%a\\\\b      | cat        | a\\\\b/
    cat%            | cat        | ''""")
    void backslashesAndPercentSignsAreReadAsDebiansCronDoes(String written, String script, String input) {
        Map<String, Object> config = config(read("@daily " + written).jobs.get(0));
        assertThat(config).containsEntry("command", "cd; " + script);
        assertThat(new String(
                        Base64.getDecoder()
                                .decode(config.getOrDefault("payload", "").toString()),
                        UTF_8))
                .isEqualTo(input.replace('/', '\n'));
    }

    @Test
    void aDateFormatThatEndsTheCommandIsAWarning() {
        CrontabReader read = read("@daily backup $(date +%F)");
        assertThat(read.warnings).containsExactly("1: the command ends at +%, as in cron; a date format needs \\%");
        assertThat(read.jobs.get(0).yaml()).contains("# warning: the command ends at");
    }

    @Test
    void aJobGetsThePathOfCronUnlessTheCrontabSetsOne() {
        assertThat(read("@daily a", "PATH=/opt/bin", "@daily b").jobs)
                .extracting(job -> config(job).get("env"))
                .containsExactly(Map.of("PATH", "/usr/bin:/bin"), Map.of("PATH", "/opt/bin"));
    }

    @Test
    void manyLinesAndLongLinesAreRead() {
        assertThat(Set.copyOf(names(read("0 3 * * * poll\n".repeat(50_000))))).hasSize(50_000);
        assertThat(names(read("0 3 * * * " + "A=1 ".repeat(30_000) + "poll")).get(0))
                .startsWith("poll-");
        assertThat(read("0 3 * * * " + "$(".repeat(30_000), "1,".repeat(30_000) + "1 3 * * * poll").jobs)
                .hasSize(2);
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
                Map.of(),
                NOW);
        assertThat(read.faults).extracting(fault -> fault.split(":")[0]).containsExactly("5", "9");
        assertThat(read.jobs.get(0).yaml())
                .contains("# The backup", "next there: Tue 2026-06-02 03:00:00", "name: backup-", "ops@example.com");
        assertThat(config(read.jobs.get(0)))
                .isEqualTo(Map.of(
                        "shell", "true",
                        "su", "anna",
                        "command", "cd; cd /srv && /opt/Backup.sh $(date +%F)",
                        "payload", "b25lCnR3bwo=",
                        "env", Map.of("A", "x, y", "PATH", "/usr/bin:/bin")));
        assertThat(read.jobs.get(1).fields())
                .containsEntry("timezone", "Asia/Tokyo")
                .asString()
                .contains("-c 'backup '\\''a'\\'");
    }
}
