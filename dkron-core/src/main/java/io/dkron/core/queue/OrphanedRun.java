package io.dkron.core.queue;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.Alert;
import io.dkron.core.job.AttemptTimeout;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobWatch;
import io.dkron.core.json.Json;
import io.dkron.core.time.GoDuration;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * An execution whose job was deleted while its process may still run. It keeps its slots until that has ended (protocol P44).
 *
 * @param execution running or lost; of its input, only the ticket is kept
 * @param job the part of the definition that still applies: name and metadata for grants, the weight, the owner for alerts, the
 *     timeout, and {@code lost_after}
 */
public record OrphanedRun(Execution execution, JobDefinition job) {
    /** Each execution of the job gets a copy. Without it, only grants by name cover the run. */
    private static final int MAX_METADATA_BYTES = 4 << 10;

    private static final int MAX_OWNER_LENGTH = 500;
    private static final String DELETED = "was deleted, but ";

    /** @param weight the slots that it has taken on its node */
    public static OrphanedRun of(Execution execution, JobDefinition job, int weight) {
        return new OrphanedRun(
                execution
                        .with()
                        .input(RunInput.NONE.withTicket(execution.input().ticket()))
                        .notifications(List.of())
                        .build(),
                JobDefinition.named(job.name().value())
                        .metadata(Json.write(job.metadata()).length <= MAX_METADATA_BYTES ? job.metadata() : Map.of())
                        .set(JobFields.OWNER, shortOrEmpty(job.owner()))
                        .set(JobFields.OWNER_EMAIL, shortOrEmpty(job.ownerEmail()))
                        .set(JobFields.WEIGHT, weight)
                        .set(JobFields.LOST_AFTER, job.lostAfter())
                        .set(
                                JobFields.TIMEOUT,
                                AttemptTimeout.of(job).map(GoDuration::format).orElse(""))
                        .build());
    }

    private static String shortOrEmpty(String owner) {
        return owner.length() <= MAX_OWNER_LENGTH ? owner : "";
    }

    /** A stand-in for each deleted job that has an open alert: its lost runs hold a pool, or a run does not stop. */
    public static List<Job> alerted(Collection<OrphanedRun> runs) {
        Map<String, List<OrphanedRun>> byJob = runs.stream()
                .filter(run -> (run.isLost() && !run.pools().isEmpty()) || run.execution.isOverdue())
                .collect(Collectors.groupingBy(run -> run.execution.key().jobUid(), TreeMap::new, Collectors.toList()));
        return byJob.values().stream().map(OrphanedRun::withAlerts).toList();
    }

    private static Job withAlerts(List<OrphanedRun> runs) {
        List<Execution> lost = runs.stream()
                .filter(OrphanedRun::isLost)
                .map(OrphanedRun::execution)
                .toList();
        List<Execution> overdue = runs.stream()
                .map(OrphanedRun::execution)
                .filter(Execution::isOverdue)
                .toList();
        JobWatch watch = JobWatch.NONE;
        if (!lost.isEmpty()) {
            String text =
                    LostRunText.ofLost(lost, LostRunText.pools(lost).stream().toList(), false);
            watch = watch.broken(Alert.Kind.RUN_LOST, DELETED + text, since(lost));
        }
        if (!overdue.isEmpty()) {
            watch = watch.broken(Alert.Kind.WORK_STALLED, DELETED + LostRunText.ofOverdue(overdue), since(overdue));
        }
        Job job = runs.get(0).asJob();
        return job.with(job.state().with().watch(watch).build());
    }

    private static Instant since(List<Execution> runs) {
        return runs.stream()
                .map(run -> run.finishedAt().orElse(run.startedAt()))
                .min(Instant::compareTo)
                .orElseThrow();
    }

    /** The name of its record. Names of jobs and nodes together can be too long for a key. */
    public static String name(JobName job, ExecutionId id) {
        return UUID.nameUUIDFromBytes((job + "/" + id).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    public String name() {
        return name(execution.job(), execution.id());
    }

    public int weight() {
        return job.get(JobFields.WEIGHT);
    }

    public Map<String, Integer> pools() {
        return execution.input().ticket().pools();
    }

    public boolean isLost() {
        return execution.state() == ExecutionState.LOST;
    }

    public OrphanedRun with(Execution changed) {
        return new OrphanedRun(changed, job);
    }

    /** Stands in for the deleted job. */
    public Job asJob() {
        return new Job(job, JobState.created(execution.key().jobUid(), Instant.EPOCH));
    }

    public byte[] write() {
        return Json.write(new TreeMap<>(Map.of(
                "id",
                execution.id().toString(),
                "execution",
                Json.readObject(ExecutionJson.store(execution)),
                "job",
                Json.readObject(JobJson.store(asJob())))));
    }

    /** Ignores unknown fields, and throws if the record is damaged. */
    public static OrphanedRun read(byte[] stored) {
        Map<String, Object> in = Json.readObject(stored);
        return new OrphanedRun(
                ExecutionJson.read(
                        ExecutionId.parse(Json.text(in, "id")).orElseThrow(),
                        Json.write(Json.object(in.get("execution")))),
                JobJson.read(Json.write(Json.object(in.get("job")))).definition());
    }
}
