package io.dkron.server.calendar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.problem.InvalidInputException;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DateListFileTest {
    private static final List<String> DAYS = List.of("2027-01-06", "2027-12-25");

    private static CalendarReader.Result read(byte[] body) {
        return CalendarReader.read("c", body, LocalDate.of(2026, 6, 1));
    }

    private static CalendarReader.Result read(String text) {
        return read(text.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-06\n2027-12-25",
                "[\"2027-01-06\", \"2027-12-25\"]",
                "# holidays\r\n2027-01-06 Epiphany, in some states\r\n\r\n2027-12-25  # Christmas\r\n",
                "date,name\n2027-01-06,Epiphany\n2027-12-25,\"Christmas, day 1\"",
                "Holidays 2027;;\n;;\nNr;Name;Datum\n1;Dreikönig, BY;06.01.2027\n2;Weihnachten;25.12.2027",
                "sep=;\nname;date\nEpiphany;2027/1/6\nChristmas;2027/12/25",
                "\"date\",\"name\"\n\"2027-01-06\",\"a; b\"\n\"2027-12-25\",\"c\"",
                "Epiphany\t20270106\nChristmas\t20271225",
                "| date | name |\n|---|---|\n| 2027-01-06 | Epiphany |\n| 2027-12-25 | Christmas |",
                "06/01/2027\n25/12/2027",
                "1/6/2027 12:00:00 AM\n12/25/2027 12:00:00 AM",
                "2027-01-06 00:00:00\n2027-12-25T00:00:00Z",
                "January 6, 2027\nSaturday, Dec 25th, 2027",
                "6-Jan-27\nSamstag, 25. Dezember 2027",
                "2027年1月6日\n２０２７-１２-２５",
                "'2027-01-06\n=\"2027-12-25\"",
                "2027-01-06, 2027-12-25, 2027-01-06"
            })
    void listsAndTablesGiveTheirDates(String text) {
        assertThat(read(text).calendar().fields()).containsEntry("days", DAYS);
        assertThat(read(text).warnings()).isEmpty();
    }

    @Test
    void unicodeIsReadAndACodePageIsRefusedWithItsLine() {
        String text = "Epiphany;06.01.2027\r\nNoël;25.12.2027";
        assertThatThrownBy(() -> read(text.getBytes(ISO_8859_1)))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("line 2 is not UTF-8: save the text as UTF-8");
        assertThat(read(text.getBytes(UTF_16)).calendar().fields()).containsEntry("days", DAYS);
    }

    @Test
    void aHeaderCanStateTheOrderOfDayAndMonth() {
        assertThat(read("Date (dd/mm/yyyy)\n01/02/2027").calendar().fields())
                .containsEntry("days", List.of("2027-02-01"));
        assertThat(read("MM/DD/YYYY\n01/02/2027").calendar().fields()).containsEntry("days", List.of("2027-01-02"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name,start,end\nBreak,2027-12-24,2027-12-31\nOne,2027-01-06,",
                "2027-12-24 – 2027-12-31 Break\n2027-01-06 to 2027-01-06"
            })
    void twoDatesMakeARange(String text) {
        assertThat(read(text).calendar().fields()).containsEntry("days", List.of("2027-01-06"));
        assertThat(read(text).calendar().fields().get("ranges")).hasToString("[{from=2027-12-24, to=2027-12-31}]");
    }

    static List<List<String>> warned() {
        return List.of(
                List.of("2027-01-06\n2027-12-25\nTotal: 2", "without a date are ignored: line 3"),
                List.of("Exported,2026-06-01\nname,date\na,2027-01-06\nb,2027-12-25", "above the table"),
                List.of("2027-01-06,true\n2027-12-25,false", "every date counts"),
                List.of("2027-01-06\n2027-12-25\n2027-10-09,补班", "under work"));
    }

    @ParameterizedTest
    @MethodSource("warned")
    void rowsThatAreNoDaysOffGetAWarning(List<String> example) {
        CalendarReader.Result read = read(example.get(0));
        assertThat(read.calendar().fields()).containsEntry("days", DAYS);
        assertThat(read.warnings()).singleElement().asString().contains(example.get(1));
    }

    static List<List<String>> refused() {
        return List.of(
                List.of("01/01/2027\n01/02/2027", "line 2: the order of day and month in \"01/02/2027\" is ambiguous"),
                List.of("25/12/2027\n12/26/2027", "day first in line 1"),
                List.of("2027-01-06\n2027-02-30", "line 2: there is no such date as \"2027-02-30\""),
                List.of("2027-01-06\n2027-1", "line 2"),
                List.of("227-01-06\n2027-12-25", "line 1"),
                List.of("date\n12/25/27", "line 2: \"12/25/27\" is not a whole day with a year of four digits"),
                List.of("2027-01-06\nDec 25", "line 2"),
                List.of("2027-01-06 14:00", "has a time"),
                List.of("date,observed\n2027-12-25,2027-12-27", "line 2: there are several dates"),
                List.of("2027-12-31 - 2027-12-24", "the earlier one first"),
                List.of("a,2027-01-06,\"Epiphany\nb,2027-12-25,Christmas", "quote"),
                List.of("", "iCalendar"),
                List.of("Christmas", "has no dates"),
                List.of("<html>2027-01-06", "web page"),
                List.of("PK\3\4", "save the sheet as CSV"),
                List.of("x\n".repeat(30_000), "20000 rows"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("refused")
    void aRefusalNamesItsCauseAndLine(List<String> example) {
        assertThatThrownBy(() -> read(example.get(0)))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining(example.get(1));
    }
}
