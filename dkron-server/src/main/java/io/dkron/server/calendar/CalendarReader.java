package io.dkron.server.calendar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.json.Json;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.core.text.SavedText;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads a calendar that a user sent: JSON, an iCalendar file, or a list of dates. Stateless. */
public final class CalendarReader {
    private static final Pattern ICALENDAR = Pattern.compile("(?im)^BEGIN:");
    private static final int SIGNATURE_BYTES = 8;

    /** @param warnings what was left out or assumed */
    public record Result(WorkCalendar calendar, List<String> warnings) {}

    private CalendarReader() {}

    /** @throws io.dkron.core.problem.InvalidInputException with the cause and, for a file, the line */
    public static Result read(String name, byte[] body, LocalDate today) {
        FileWarnings warnings = new FileWarnings();
        WorkCalendar calendar = WorkCalendar.of(name, fields(body, today, warnings));
        // Only JSON can name holidays, and only other formats have file warnings.
        return calendar.holidays()
                .map(PublicHolidays::of)
                .map(holidays -> new Result(calendar.withHolidays(holidays.days()), holidays.warnings(today.getYear())))
                .orElseGet(() -> new Result(calendar, warnings.list()));
    }

    private static Map<String, Object> fields(byte[] body, LocalDate today, FileWarnings warnings) {
        String signature = new String(body, 0, Math.min(body.length, SIGNATURE_BYTES), ISO_8859_1);
        if (signature.startsWith("PK\3\4") || signature.startsWith("\u00d0\u00cf\u0011")) {
            throw FileErrors.of("is a workbook or an archive; save the sheet as CSV, or unpack the file");
        }
        if (signature.startsWith("%PDF")) {
            throw FileErrors.of("is a document; " + DateListFile.FORMS);
        }
        if (signature.startsWith("BEGIN:")) { // RFC 5545, 3.1: a fold may split a character, so unfold before decoding
            return ICalendarFile.read(body, today, warnings);
        }
        String text = SavedText.decode(body).match(read -> read, problems -> {
            throw FileErrors.of(problems.getFirst().message());
        });
        String start = text.stripLeading();
        if (start.startsWith("{") || start.startsWith("[")) {
            Object json = Json.readSent(body);
            return json instanceof List ? Map.of("days", json) : Json.object(json);
        }
        if (start.startsWith("<")) {
            throw FileErrors.of("is a web page or a document; " + DateListFile.FORMS);
        }
        if (ICALENDAR.matcher(start).find()) {
            return ICalendarFile.read(text.getBytes(UTF_8), today, warnings);
        }
        return DateListFile.read(text, warnings);
    }
}
