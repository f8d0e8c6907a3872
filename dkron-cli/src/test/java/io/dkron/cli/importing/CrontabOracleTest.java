package io.dkron.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.schedule.Schedule;
import io.dkron.core.schedule.ScheduleParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generated crontab lines against cronsim, an independent implementation of Debian's cron. */
@Tag("slow")
class CrontabOracleTest {
    private static final int SEEDS = 500;
    private static final int FIRINGS = 20;
    /** Later clock changes may differ between the zone data of Java and Python. */
    private static final Instant END = Instant.parse("2026-01-01T00:00:00Z");

    /** Seeds whose line is refused: a day field with a leading star makes cron require both day fields to match. */
    private static final Set<Integer> REFUSED = Set.of(
            19, 21, 64, 89, 148, 158, 162, 208, 260, 273, 328, 339, 376, 391, 410, 413, 431, 441, 457, 472, 480, 493);

    private static final List<Case> CASES = new ArrayList<>();

    private record Case(int seed, String times, ZonedDateTime start, List<Instant> firings) {
        static Case parse(int seed, String line) {
            String[] columns = line.split("\t", -1);
            return new Case(
                    seed,
                    columns[0],
                    Instant.ofEpochSecond(Long.parseLong(columns[2])).atZone(ZoneId.of(columns[1])),
                    Stream.of(columns[3].split(" "))
                            .filter(second -> !second.isEmpty())
                            .map(second -> Instant.ofEpochSecond(Long.parseLong(second)))
                            .filter(END::isAfter)
                            .toList());
        }

        CrontabReader imported() {
            return new CrontabReader(
                    "CRON_TZ=" + start.getZone() + "\n" + times + " /opt/work", false, Map.of(), start);
        }

        /** Adds the seed to the differences unless these firings are cronsim's. */
        void compare(Function<ZonedDateTime, Optional<ZonedDateTime>> next, Map<Integer, String> differences) {
            List<Instant> ours = Stream.iterate(next.apply(start), Optional::isPresent, last -> last.flatMap(next))
                    .limit(FIRINGS)
                    .map(firing -> firing.orElseThrow().toInstant())
                    .filter(END::isAfter)
                    .toList();
            if (!ours.equals(firings)) {
                differences.put(
                        seed,
                        "%s after %s: only ours %s, only cronsim's %s%n"
                                .formatted(times, start, firstOnlyIn(ours, firings), firstOnlyIn(firings, ours)));
            }
        }

        private Optional<ZonedDateTime> firstOnlyIn(List<Instant> some, List<Instant> others) {
            return some.stream()
                    .filter(each -> !others.contains(each))
                    .findFirst()
                    .map(at -> at.atZone(start.getZone()));
        }
    }

    @BeforeAll
    static void generate(@TempDir Path folder) throws Exception {
        Path printed = folder.resolve("cases");
        run(printed, "./install-cronsim");
        run(
                printed,
                System.getenv("HOME") + "/.cache/dkron-tests/cronsim/bin/python",
                "src/test/python/crontab_cases.py",
                Integer.toString(SEEDS));
        Files.readAllLines(printed).forEach(line -> CASES.add(Case.parse(CASES.size(), line)));
        assertThat(CASES).hasSize(SEEDS);
    }

    private static void run(Path printed, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(printed.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES))
                    .as("%s ends", command[0])
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(printed)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void theNextRunsThereAreThoseOfCronsim() {
        SortedMap<Integer, String> differences = new TreeMap<>();
        CASES.forEach(each -> each.compare(ForeignCron.parse(Dialect.CRON, each.times(), 0)::next, differences));
        assertThat(differences).isEmpty();
    }

    @Test
    void importedJobsFireWhenCronsimDoes() {
        SortedMap<Integer, String> differences = new TreeMap<>();
        List<Integer> refused = new ArrayList<>();
        for (Case each : CASES) {
            CrontabReader read = each.imported();
            if (read.jobs.isEmpty()) {
                assertThat(read.faults)
                        .as(each.times())
                        .singleElement()
                        .asString()
                        .contains("must both match there");
                refused.add(each.seed());
                continue;
            }
            Map<String, Object> job = read.jobs.get(0).fields();
            Schedule schedule = ScheduleParser.parse(
                            job.get("schedule").toString(), "", ScheduleParser.FiveFields.REFUSED)
                    .orThrow();
            ZoneId zone = ZoneId.of(job.get("timezone").toString());
            each.compare(
                    at -> schedule.next(at.toInstant(), zone, Instant.EPOCH).map(next -> next.atZone(zone)),
                    differences);
        }
        assertThat(differences).isEmpty();
        assertThat(refused).containsExactlyInAnyOrderElementsOf(REFUSED);
    }
}
