package io.dkron.core.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Jobs are read and written byte for byte as release cdde98a8 did. That release produced {@code released-jobs.txt} from
 * random valid and invalid jobs; never write the file anew with later code.
 */
class ReleasedJobFormatTest {
    private static final String STORED = "stored ";

    @Test
    void responsesErrorsAndStoredBytesAreThoseOfTheRelease() throws IOException {
        String[] cases;
        try (InputStream in = getClass().getResourceAsStream("released-jobs.txt")) {
            cases = new String(in.readAllBytes(), UTF_8).split("\n\n");
        }
        assertThat(cases).hasSizeGreaterThan(50);
        for (String each : cases) {
            List<String> lines = each.lines().toList();
            String[] request = lines.get(0).split(" ", 2);
            List<String> released = lines.subList(1, lines.size());
            assertThat(withoutImpliedDelays(request[1], results(Profile.valueOf(request[0]), request[1])))
                    .as(lines.get(0))
                    .isEqualTo(withoutImpliedDelays(request[1], released));
            released.stream()
                    .filter(line -> line.startsWith(STORED))
                    .forEach(line -> assertThat(released)
                            .as(line)
                            .containsAll(shown(line.substring(STORED.length()).getBytes(UTF_8))));
        }
    }

    /** A save with a backoff factor now sets these two fields, as {@link ImpliedValuesTest} checks. Stored jobs keep theirs. */
    private static List<String> withoutImpliedDelays(String request, List<String> results) {
        return request.toLowerCase(Locale.ROOT).contains("retry_backoff")
                ? results.stream()
                        .map(line -> line.replaceAll(",\"retry_(max_)?delay\":\"(|1s|60s)\"", ""))
                        .toList()
                : results;
    }

    private static List<String> shown(byte[] stored) {
        return Stream.of(Profile.V4, Profile.V1)
                .map(profile -> profile + " "
                        + new String(
                                JobJson.write(JobJson.read(stored), List.of(new JobName("child")), profile), UTF_8))
                .toList();
    }

    private static List<String> results(Profile dialect, String body) {
        List<String> lines = new ArrayList<>();
        try {
            JobJson.Parsed parsed = JobJson.parse(body.getBytes(UTF_8), JobJson.Reading.of(dialect, name -> false));
            parsed.warnings().forEach(warning -> lines.add("warning " + warning.warning()));
            byte[] stored = JobJson.store(new Job(parsed.definition(), JobState.created("u", Instant.EPOCH)));
            lines.add(STORED + new String(stored, UTF_8));
            lines.addAll(shown(stored));
        } catch (InvalidInputException e) {
            lines.add(e.getClass().getSimpleName());
            e.problems().forEach(problem -> lines.add(problem.field() + ": " + problem.message()));
        }
        return lines;
    }
}
