package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.When;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * When a job will run.
 *
 * @param schedule its schedule in words and its instants, whatever may stop them
 * @param situation empty for a job that is not stored
 */
record JobForecast(Map<String, Object> schedule, Map<String, Object> situation) {
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("d MMMM", Locale.ENGLISH);

    static JobForecast read(ApiClient api, String job, int runs) {
        return new JobForecast(
                api.ask(Call.get(Call.job(job, "/schedule?count=" + runs))).object(),
                api.ask(Call.get(Call.job(job, "/explain?upcoming=" + runs))).object());
    }

    /** The time of each run, and the day from which a calendar moved it. */
    List<String> runs(When when) {
        Map<Instant, String> notes = new LinkedHashMap<>();
        for (Map<String, Object> firing : Fields.objects(Fields.list(schedule, "next"))) {
            String moved = Fields.text(firing, "moved_from");
            String note = moved.isEmpty() ? "" : " moved from " + DAY.format(LocalDate.parse(moved));
            Fields.time(firing, "utc").ifPresent(at -> notes.put(at, note));
        }
        Stream<Instant> times = situation.isEmpty()
                ? notes.keySet().stream()
                : Fields.strings(situation, "upcoming").stream().flatMap(time -> Rfc3339.parse(time).stream());
        return times.map(at -> when.both(at) + notes.getOrDefault(at, "")).toList();
    }

    Optional<String> nextMessage() {
        return Optional.of(Fields.text(situation, "next_message")).filter(text -> !text.isEmpty());
    }
}
