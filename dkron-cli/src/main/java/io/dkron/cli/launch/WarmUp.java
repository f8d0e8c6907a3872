package io.dkron.cli.launch;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobState;
import io.dkron.core.json.Profile;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Loads the code of a save and of the dashboard's first page before a user waits for it. The requests carry no
 * credentials and store nothing. A server with a login refuses those to the API, as it would for anybody.
 */
final class WarmUp {
    private static final String JOB = "{\"name\":\"warm-up\",\"schedule\":\"0 0 3 * * *\",\"executor\":\"shell\","
            + "\"executor_config\":{\"command\":\"true\"}}";

    private WarmUp() {}

    /** @param url of this server; empty if it serves only HTTPS, whose certificate need not be valid for a local address */
    static List<Runnable> tasks(Optional<String> url) {
        List<Runnable> tasks = new ArrayList<>();
        tasks.add(WarmUp::convertJob);
        url.map(LocalClient::new).ifPresent(server -> {
            tasks.add(() -> server.send("POST", "/v1/jobs/validate", JOB));
            tasks.add(() -> server.send("GET", "/v1/jobs?_start=0&_end=1", ""));
            tasks.add(() -> server.send("GET", "/ui/", ""));
            tasks.add(() -> server.send("GET", "/ui/login", ""));
        });
        return tasks;
    }

    /** Needs no request, so it also helps a server with a login or HTTPS. */
    private static void convertJob() {
        JobJson.Parsed parsed =
                JobJson.parse(JOB.getBytes(StandardCharsets.UTF_8), JobJson.Reading.of(Profile.V4, name -> false));
        Job job = new Job(parsed.definition(), JobState.created("warm-up", Instant.EPOCH));
        JobJson.write(JobJson.read(JobJson.storePacked(job)), List.of(), Profile.V4);
    }
}
