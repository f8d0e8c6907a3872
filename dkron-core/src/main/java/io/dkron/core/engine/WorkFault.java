package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobWatch;
import io.dkron.core.json.Json;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How often the work of one owner has thrown. With each failure the engine does less for it (protocol P36).
 *
 * @param jobVersion it applies to this {@link io.dkron.core.job.Job#version} only; empty if there is no such job
 * @param error the class of the last exception; its message may hold what readers must not see
 * @param at the time of the last failure
 * @param ended ids of a frozen job's executions that no longer run, although their records say so
 */
public record WorkFault(WorkOwner owner, String jobVersion, int failures, String error, Instant at, Set<String> ended) {
    /** From so many failures on, the owner starts no new run. */
    public static final int QUARANTINED = 2;

    /** Its unfinished runs are left as they are too, and agents keep their results. */
    public static final int FROZEN = 3;

    /** Its record is no longer written, so its missed runs wait, and its alert follows from the fault. */
    public static final int IGNORED = 4;

    public static final String ALERT_ADVICE = " after an internal error; saving the job lifts that";

    private static final int MAX_STORED_ENDS = 500; // agents repeat the others to each leader

    public WorkFault {
        ended = Set.copyOf(ended);
    }

    public WorkFault(WorkOwner owner, String jobVersion, int failures, String error, Instant at) {
        this(owner, jobVersion, failures, error, at, Set.of());
    }

    public WorkFault withEnded(Execution run) {
        Set<String> more = new HashSet<>(ended);
        more.add(run.id().toString());
        return new WorkFault(owner, jobVersion, failures, error, at, more);
    }

    /** A frozen job keeps slots only for what may still run, since other jobs wait for them. */
    public boolean holdsSlots(Execution run) {
        return failures < FROZEN
                || (WorkerClaim.mayHaveStarted(run)
                        && !run.state().settled()
                        && !ended.contains(run.id().toString()));
    }

    /** The job with the alert of this fault, if its record could not take that alert. */
    public Job withAlert(Job job) {
        JobWatch watch = job.state().watch();
        if (failures < IGNORED || owner.kind() != WorkOwner.Kind.JOB || watch.isOpen(Alert.Kind.QUARANTINE)) {
            return job;
        }
        return job.with(job.state()
                .with()
                .watch(watch.broken(Alert.Kind.QUARANTINE, "is quarantined" + ALERT_ADVICE, at)
                        .changing(Alert.Kind.QUARANTINE, alert -> alert.withTold(1)))
                .build());
    }

    /** As {@link #withAlert(Job)}, among the stored faults by the keys of their owners. */
    public static Job withAlert(Job job, Map<String, WorkFault> stored) {
        WorkFault own =
                stored.isEmpty() ? null : stored.get(WorkOwner.of(job.name()).key());
        return own == null ? job : own.withAlert(job);
    }

    public byte[] write() {
        Map<String, Object> json = new TreeMap<>();
        json.put("kind", owner.kind().name());
        json.put("id", owner.id());
        json.put("job", owner.job().value());
        json.put("job_version", jobVersion);
        json.put("failures", failures);
        json.put("error", error);
        json.put("at", at.toString());
        json.put("ended", ended.stream().sorted().limit(MAX_STORED_ENDS).toList());
        return Json.write(json);
    }

    /** Ignores unknown fields, and throws if the record is damaged. */
    public static WorkFault read(byte[] stored) {
        Map<String, Object> in = Json.readObject(stored);
        return new WorkFault(
                new WorkOwner(
                        WorkOwner.Kind.valueOf(Json.text(in, "kind")),
                        Json.text(in, "id"),
                        new JobName(Json.text(in, "job"))),
                Json.text(in, "job_version"),
                Integer.parseInt(String.valueOf(in.get("failures"))),
                Json.text(in, "error"),
                Instant.parse(Json.text(in, "at")),
                in.get("ended") instanceof List<?> ids
                        ? ids.stream().map(Object::toString).collect(Collectors.toSet())
                        : Set.of());
    }
}
