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
import org.junit.jupiter.api.Test;

/**
 * Jobs are read and written byte for byte as release cdde98a8 did. That release produced {@code released-jobs.txt} from
 * random valid and invalid jobs; never write the file anew with later code.
 */
class ReleasedJobFormatTest {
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
            assertThat(results(Profile.valueOf(request[0]), request[1]))
                    .as(lines.get(0))
                    .isEqualTo(lines.subList(1, lines.size()));
        }
    }

    private static List<String> results(Profile dialect, String body) {
        List<String> lines = new ArrayList<>();
        try {
            JobJson.Parsed parsed = JobJson.parse(body.getBytes(UTF_8), JobJson.Reading.of(dialect, name -> false));
            parsed.warnings().forEach(warning -> lines.add("warning " + warning.warning()));
            byte[] stored = JobJson.store(new Job(parsed.definition(), JobState.created("u", Instant.EPOCH)));
            lines.add("stored " + new String(stored, UTF_8));
            for (Profile profile : List.of(Profile.V4, Profile.V1)) {
                byte[] shown = JobJson.write(JobJson.read(stored), List.of(new JobName("child")), profile);
                lines.add(profile + " " + new String(shown, UTF_8));
            }
        } catch (InvalidInputException e) {
            lines.add(e.getClass().getSimpleName());
            e.problems().forEach(problem -> lines.add(problem.field() + ": " + problem.message()));
        }
        return lines;
    }
}
