package io.dkron.jaxrs.api.validation;

import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.Lineage;
import io.dkron.core.json.Profile;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Jobs as a caller sees them who may not read those named {@code hidden…}. JSON has ' for ". */
abstract class PipelineFixture {
    static final Instant SAVED = Instant.parse("2026-03-01T00:00:00Z");
    static final String BOTH = "'needs':[{'job':'orders'},{'job':'prices'}]";
    static final String BY_DAY = "'join_period':'day'";

    final Map<JobName, Job> jobs = new HashMap<>();
    final Predicate<Job> visible = job -> !job.name().value().startsWith("hidden");
    final PipelineGraph graph = new PipelineGraph(
            name -> Optional.ofNullable(jobs.get(name)),
            job -> new ScheduleTimetables(ZoneOffset.UTC).of(job.definition(), SAVED, Map.of()));

    static String atHour(String hour) {
        return "'schedule':'0 0 " + hour + " * * *'";
    }

    Job save(String name, String... fields) {
        String json = ("{'name':'" + name + "'," + String.join(",", fields) + "}").replace('\'', '"');
        JobJson.Parsed parsed =
                JobJson.parse(json.getBytes(StandardCharsets.UTF_8), JobJson.Reading.of(Profile.V4, any -> false));
        Job job = new Job(parsed.definition(), JobState.created(name, SAVED));
        jobs.put(job.name(), job);
        return job;
    }

    Set<JobName> withFollowers(JobName root) {
        return Lineage.reachable(
                List.of(root),
                parent -> jobs.values().stream()
                        .filter(job -> job.definition().parents().contains(parent))
                        .map(Job::name)
                        .toList());
    }
}
