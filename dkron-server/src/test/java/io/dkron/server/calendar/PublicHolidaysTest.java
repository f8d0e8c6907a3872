package io.dkron.server.calendar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import de.focus_shift.jollyday.core.HolidayManager;
import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.schedule.WorkCalendar;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublicHolidaysTest {
    private static final LocalDate TODAY = LocalDate.of(2026, 6, 1);

    private static CalendarReader.Result read(String code) {
        return CalendarReader.read("c", Json.write(Map.of("holidays", code)), TODAY);
    }

    @ParameterizedTest
    @CsvSource({
        "DE-BY, 2027-01-06, WHOLE",
        "DE, 2027-01-06, NONE",
        "de-by, 2027-05-27, WHOLE",
        "DE, 2100-03-26, WHOLE",
        "DE, 2027-12-24, NONE",
        "US, 2027-07-04, WHOLE",
        "US, 2027-07-05, WHOLE",
        "GB-SCT, 2027-08-02, WHOLE",
        "GB-ENG, 2027-08-02, NONE",
        "NYSE, 2027-03-26, WHOLE",
        "NYSE, 2027-12-24, WHOLE",
        "NYSE, 2027-12-31, NONE",
        "JP, 2018-12-23, WHOLE",
        "JP, 2027-12-23, NONE",
        "JP, 2027-02-23, WHOLE",
        "JP, 2027-03-22, WHOLE", // for the equinox on a Sunday
        "JP, 2028-09-22, WHOLE",
        "JP, 2026-05-06, WHOLE", // for Sunday, 3 May
        "JP, 2032-09-21, WHOLE", // between two holidays
        "MX, 2027-12-31, NONE",
        "MX-PUE, 2030-10-01, WHOLE",
        "MX, 2036-12-01, NONE",
        "SA, 2027-02-22, WHOLE",
        "TR, 2027-03-11, WHOLE",
        "TR, 2027-03-12, NONE",
        "TR, 2029-04-27, WHOLE",
        "US, 2027-10-11, WHOLE",
        "US-FL, 2027-10-11, NONE",
        "PT-03-BGC, 2027-08-22, WHOLE"
    })
    void aCountryOrRegionHasItsHolidays(String code, LocalDate day, WorkCalendar.Share share) {
        assertThat(read(code).calendar().on(day, ZoneOffset.UTC)).isEqualTo(share);
    }

    @ParameterizedTest
    @CsvSource({
        "XX, 'DJ_STOXX, DK'",
        "DE-XX, 'DE-BW, DE-BY'",
        "DE-, 'DE-BW, DE-BY'",
        "NYSE-NY, NYSE has no regions",
        "../x, known"
    })
    void anUnknownCodeIsRefusedWithTheKnownOnes(String code, String advice) {
        assertThatThrownBy(() -> read(code))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void theHolidaysOfEveryCountryFitIntoACalendar() {
        Set<String> uninhabited = Set.of("AQ", "BV", "HM", "IO", "TF", "UM");
        assertThat(HolidayManager.getSupportedCalendarCodes())
                .hasSizeGreaterThan(80)
                .allSatisfy(code -> assertThat(read(code).calendar().json().length)
                        .as(code)
                        .isBetween(uninhabited.contains(code) ? 0 : 2_000, WorkCalendar.MAX_BYTES - 10_000));
    }

    @ParameterizedTest
    @CsvSource({
        "GB, 'choose a region, such as GB-ENG'",
        "NL, 'to days: 2027-03-26, 2028-04-14, 2029-03-30'",
        "NL, 'to work: 2027-05-05, 2028-05-05'",
        "BR-SP-CSP, 'to work: 2027-02-09'",
        "IN, 2029-12-25",
        "LME, was not compared"
    })
    void aWarningNamesWhatMayBeWrong(String code, String text) {
        assertThat(read(code).warnings()).anyMatch(warning -> warning.contains(text));
    }

    @ParameterizedTest
    @CsvSource({"DE-BY", "GB-ENG", "FR", "JP", "MX", "TR", "NYSE", "TARGET"})
    void daysThatBothListsAgreeOnGetNoWarning(String code) {
        assertThat(read(code).warnings()).isEmpty();
    }

    /** If this fails after an update of Jollyday, run {@code tools/compare_holidays.py}. */
    @Test
    void everyWarningMatchesTheDaysAndFitsIntoAHeader() {
        Pattern date = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
        HolidayListing.codes().map(PublicHolidays::of).forEach(holidays -> {
            for (String warning : holidays.warnings(TODAY.getYear())) {
                assertThat(warning).hasSizeLessThanOrEqualTo(300);
                assertThat(date.matcher(warning).results().map(match -> LocalDate.parse(match.group())))
                        .as(warning)
                        .allMatch(day -> holidays.days(day.getYear() - 1, day.getYear() + 1)
                                        .contains(day)
                                == warning.contains("to work"));
            }
        });
    }

    @Test
    void aStoredCalendarWarnsOfWhatSavingWouldChange() {
        WorkCalendar nyse = WorkCalendar.of("c", Map.of("holidays", "NYSE", "days", List.of("12-30")));
        Set<LocalDate> days = PublicHolidays.of("NYSE").days();
        assertThat(HolidayChanges.warning(
                        WorkCalendar.ofStored(nyse.withHolidays(days).json()), TODAY))
                .isEmpty();

        days.add(LocalDate.of(2021, 12, 31));
        assertThat(HolidayChanges.warning(nyse.withHolidays(days), TODAY).orElseThrow())
                .endsWith("only past days");

        days.add(LocalDate.of(2027, 12, 31));
        days.remove(LocalDate.of(2027, 12, 24));
        assertThat(HolidayChanges.warning(nyse.withHolidays(days), TODAY).orElseThrow())
                .endsWith("adds 2027-12-24; it removes 2027-12-31");
    }

    @Test
    void aStoredCodeOfANewerServerGivesAWarningAndNoError() {
        WorkCalendar stored = WorkCalendar.of("c", Map.of("holidays", "XX")).withHolidays(List.of(TODAY));
        assertThat(HolidayChanges.warning(stored, TODAY).orElseThrow()).contains("keeps its dates", "is unknown");
    }

    @Test
    void whatTheApiShowsSavesTheSameCalendarInALaterYear() {
        byte[] sent = "{\"holidays\":\"DE-BY\",\"days\":[\"12-24\"],\"work\":[\"2027-01-06\"]}".getBytes(UTF_8);
        WorkCalendar first =
                CalendarReader.read("c", sent, LocalDate.of(2026, 6, 1)).calendar();
        assertThat(CalendarReader.read("c", Json.write(first.fields()), LocalDate.of(2031, 1, 1))
                        .calendar())
                .isEqualTo(first);
        assertThat(first.on(LocalDate.of(2027, 1, 6), ZoneOffset.UTC)).isEqualTo(WorkCalendar.Share.WORK);
    }
}
