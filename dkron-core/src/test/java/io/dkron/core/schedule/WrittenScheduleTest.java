package io.dkron.core.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.schedule.ScheduleParser.FiveFields;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WrittenScheduleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            0 0 3 * * 7                | 0 0 3 * * 0                | at 03:00 on Sunday
            0 0 3 * * 5-7              | 0 0 3 * * 5-6,0            | at 03:00 on Sunday, Friday and Saturday
            0 0 3 * * SAT-SUN          | 0 0 3 * * SAT,SUN          | at 03:00 on Sunday and Saturday
            0 0 3 * * FRI-MON          | 0 0 3 * * FRI-SAT,SUN-MON  | at 03:00 on Sunday, Monday, Friday and Saturday
            0 0 3 * * 6-mon            | 0 0 3 * * SAT,SUN-MON      | at 03:00 on Sunday, Monday and Saturday
            0 0 3 * * 1,3,7            | 0 0 3 * * 1,3,0            | at 03:00 on Sunday, Monday and Wednesday
            0 0 3 * * 1-7/2            | 0 0 3 * * 1,3,5,0          | at 03:00 on Sunday, Monday, Wednesday and Friday
            0 0 3 * * FRI-TUE/2        | 0 0 3 * * FRI,SUN,TUE      | at 03:00 on Sunday, Tuesday and Friday
            0 0 3 * * 0-7              | 0 0 3 * * 0-6              | every day at 03:00
            0 0 3 * * 1-7              | 0 0 3 * * 0-6              | every day at 03:00
            0 0 3 * * 7-7              | 0 0 3 * * 0                | at 03:00 on Sunday
            0 0 3 * * Monday,sunday    | 0 0 3 * * MON,SUN          | at 03:00 on Sunday and Monday
            0 0 3 1 NOV-FEB *          | 0 0 3 1 NOV-DEC,JAN-FEB *  | at 03:00 on day 1 of the month in January, February, November and December
            0 0 3 1 january *          | 0 0 3 1 JAN *              | at 03:00 on day 1 of the month in January
            TZ=EST 0 0 3 * * 7         | TZ=EST 0 0 3 * * 0         | at 03:00 on Sunday (-05:00)
            " tz=Asia/Tokyo @Weekly "  | TZ=Asia/Tokyo @weekly      | at 00:00 on Sunday (Asia/Tokyo)
            " @daily"                  | @daily                     | every day at 00:00
            "@Daily "                  | @daily                     | every day at 00:00
            "\u200b@daily\ufeff"       | @daily                     | every day at 00:00
            @MANUALLY                  | @manually                  | only when started by hand
            @Every 1h 30m              | @every 1h30m               | every 1 hour 30 minutes
            @every  5m                 | @every 5m                  | every 5 minutes
            @at 2030-01-02 03:04:05z   | @at 2030-01-02T03:04:05Z   | once, at 2030-01-02T03:04:05Z
            @at 2030-01-02 03:04:05 +01:00 | @at 2030-01-02T03:04:05+01:00 | once, at 2030-01-02T02:04:05Z
            """)
    void whatCanMeanOneThingOnlyIsPutIntoTheWordsOfTheParser(String written, String plain, String meaning) {
        String text = WrittenSchedule.plain(written, "job", FiveFields.REFUSED);

        assertThat(text).isEqualTo(plain);
        assertThat(ScheduleText.describe(
                        ScheduleParser.parse(text, "job", FiveFields.REFUSED).orThrow()))
                .isEqualTo(meaning);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  0 0 3 * * *  ",
                "0 0 3 * * sun,6",
                "0 0 3 * * */7",
                "0 0 3 * * ~",
                "0 0 3 * * 5/2",
                "@every 0s",
                "TZ=UTC   @daily",
                "CRON_TZ=Asia/Tokyo 0 0 3 * * *"
            })
    void whatTheParserReadsStaysAsItIsWritten(String text) {
        assertThat(WrittenSchedule.plain(text, "job", FiveFields.REFUSED)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "0 0 3 * * 8",
                "0 0 3 * * 7/2",
                "0 0 3 * * 5-1",
                "0 0 3 * * 7~",
                "0 0 3 * * 8#2",
                "0 0 3 * * 1-2-7",
                "0 0 3 * * 1-7/0",
                "0 0 3 * * 1-7/99999999999",
                "0 0 7-5 * * *",
                "0 0 3 * 13 *",
                "*/5 * * * 7",
                "@reboot",
                "@every 5M",
                "@daily 5",
                "every day",
                "TZ="
            })
    void whatIsUnclearIsRefused(String text) {
        String plain = WrittenSchedule.plain(text, "job", FiveFields.REFUSED);

        assertThat(ScheduleParser.parse(plain, "job", FiveFields.REFUSED).problems())
                .isNotEmpty();
    }
}
