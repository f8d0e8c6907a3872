package io.dkron.tests.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.Timetable;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Shared;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Firings under calendars, against those that python-dateutil finds. Past years, on whose zones all machines agree. */
@Order(Shared.LAST)
class CalendarOracleIT {
    private static final Instant FROM = Instant.parse("2022-12-31T23:59:59Z");
    private static final Instant TO = Instant.parse("2024-12-31T23:59:59Z");

    @Test
    void randomSchedulesInTenZonesAgreeForTwoYears(@TempDir Path base) throws Exception {
        org.junit.jupiter.api.Assumptions.assumeTrue(
                Command.attempt("env", "/usr/bin/python3", "-c", "import dateutil")
                        .ok(),
                "python3-dateutil is missing");
        Path printed = base.resolve("cases");
        int count = Distribution.times(60, 200);
        String script = Distribution.root() + "/dkron-tests/src/test/python/firings.py";
        new ProcessBuilder("/usr/bin/python3", script, Integer.toString(count))
                .redirectErrorStream(true)
                .redirectOutput(printed.toFile())
                .start()
                .waitFor();
        List<String> cases = Files.readAllLines(printed);
        assertThat(cases).hasSize(count);
        cases.forEach(line -> check(Json.object(Json.read(line))));
    }

    private static void check(Map<String, Object> given) {
        JobDefinition job = JobJson.parse(Json.write(given.get("job")), JobJson.Reading.of(Profile.V4, name -> false))
                .definition();
        Map<String, WorkCalendar> calendars = new HashMap<>();
        Json.object(given.get("calendars"))
                .forEach((name, fields) -> calendars.put(name, WorkCalendar.of(name, Json.object(fields))));
        Timetable ours = new ScheduleTimetables(ZoneOffset.UTC).of(job, FROM, calendars);
        List<Instant> expected = ((List<?>) given.get("firings"))
                .stream()
                        .map(second -> Instant.ofEpochSecond(Long.parseLong(second.toString())))
                        .toList();
        assertThat(Stream.iterate(
                                ours.next(FROM), at -> at.filter(TO::isAfter).isPresent(), at -> at.flatMap(ours::next))
                        .flatMap(Optional::stream))
                .as("%s", given.get("job"))
                .isEqualTo(expected);
        assertThat(ours.between(FROM, TO).count()).isEqualTo(expected.size());
    }
}
