package io.dkron.core.engine.leader;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.WorkFault;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.state.Quarantine;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.store.Stored;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts failures by owner from one leadership to the next, until a quarantine is stored (protocol P36). */
final class FaultTracker {
    /** Nothing of a failed step is stored, so a lasting fault comes again within seconds. */
    private static final Duration REMEMBERED = Duration.ofMinutes(10);

    /** With so many quarantined backfills and chain runs their job is quarantined too, or it would keep making more. */
    private static final int MAX_PER_JOB = 3;

    private final Map<WorkOwner, WorkFault> unstored = new LinkedHashMap<>();

    /**
     * Counts a failure.
     *
     * @param quarantine of the leadership that failed
     * @return false if the engine already does nothing for the owner, so that the fault cannot be contained
     */
    boolean failed(WorkOwner owner, String jobVersion, Throwable cause, Quarantine quarantine, Instant now) {
        forgetOld(now);
        int failures = 1
                + Math.max(
                        quarantine.failures(owner),
                        Optional.ofNullable(unstored.get(owner))
                                .filter(known -> known.jobVersion().equals(jobVersion))
                                .map(WorkFault::failures)
                                .orElse(0));
        String error = cause.getClass().getSimpleName();
        unstored.put(owner, new WorkFault(owner, jobVersion, failures, error, now));
        if (failures == WorkFault.QUARANTINED
                && quarantine.of(owner.job()).size() + 1 >= MAX_PER_JOB
                && !quarantine.contains(owner.job())) {
            WorkOwner job = WorkOwner.of(owner.job());
            unstored.put(job, new WorkFault(job, jobVersion, failures, error, now));
        }
        return failures <= WorkFault.IGNORED;
    }

    /** What a new leadership keeps away from. A job that was saved or deleted since gets another try. */
    Quarantine quarantine(Takeover takeover, Instant now) {
        forgetOld(now);
        Collection<WorkFault> stored = takeover.records(StoredKinds.QUARANTINE).values();
        stored.forEach(fault -> unstored.computeIfPresent(
                fault.owner(),
                (owner, known) -> known.jobVersion().equals(fault.jobVersion()) && known.failures() <= fault.failures()
                        ? null
                        : known));
        Map<JobName, String> versions = stored.isEmpty() && unstored.isEmpty() ? Map.of() : versions(takeover);
        return new Quarantine(
                Stream.concat(stored.stream(), unstored.values().stream())
                        .filter(fault -> fault.failures() >= WorkFault.QUARANTINED)
                        .filter(fault -> fault.jobVersion()
                                .equals(versions.getOrDefault(fault.owner().job(), "")))
                        .toList(),
                unstored::remove);
    }

    static Map<JobName, String> versions(Takeover takeover) {
        return takeover.jobs().stream().map(Stored::value).collect(Collectors.toMap(Job::name, Job::version));
    }

    private void forgetOld(Instant now) {
        unstored.values()
                .removeIf(fault -> Duration.between(fault.at(), now).abs().compareTo(REMEMBERED) > 0);
    }
}
