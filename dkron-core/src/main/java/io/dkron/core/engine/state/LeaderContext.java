package io.dkron.core.engine.state;

import io.dkron.core.cluster.Fence;
import io.dkron.core.engine.EngineSettings;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitPolicy;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.schedule.At;
import io.dkron.core.store.Layout;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What stays the same from an election to the end of the leadership.
 *
 * @param random chooses targets and spreads retries
 * @param fence the term; every order to an agent carries it
 * @param gap why firings that fell due before the election were not handled
 * @param acceptedRollback this leadership is the first after a rollback
 * @param restoredAt the last restore or accepted rollback, also under an earlier leader
 */
public record LeaderContext(
        EngineSettings settings,
        Layout layout,
        RandomGenerator random,
        Fence fence,
        Instant electedAt,
        MissedFirings.Reason gap,
        boolean acceptedRollback,
        Optional<Instant> restoredAt) {
    /** How long after an election some members may not have been heard of yet. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    /** From then on a member that was not heard of is taken as gone. */
    public Instant membersKnownAt() {
        return electedAt.plus(SETTLING);
    }

    /** Whether this happened while this node did not lead yet. */
    public boolean beforeElection(Instant at) {
        return !at.isAfter(electedAt);
    }

    /**
     * Whether the store went back in time before this leadership, so that it may lack runs that happened (protocol
     * P14).
     */
    public boolean afterRollback() {
        return gap == MissedFirings.Reason.ROLLBACK;
    }

    /** Whether the store may lack what became of work that an earlier leader recorded at this time (protocol P14, P27). */
    public boolean mayHaveLost(Instant recorded) {
        return acceptedRollback || restoredAt.filter(recorded::isBefore).isPresent();
    }

    /** Whether this node has led all along, and only read the store again for a quarantine (protocol P36). */
    public boolean isContinuation() {
        return gap == MissedFirings.Reason.MISFIRE;
    }

    /** How late a firing of this job may still run, whatever {@link JobEntry#unlimitedGrace} adds. */
    public Duration grace(JobDefinition job) {
        String own = job.misfire().grace();
        return GoDuration.parse(own)
                .filter(g -> !own.isEmpty())
                .orElseGet(() -> At.withGrace(job.schedule()).map(At::grace).orElse(settings.misfireGrace()));
    }

    /** How long a run of this job waits for a node or a worker that is absent. */
    public Duration maxWait(RunKind kind, WaitReason reason, JobDefinition job) {
        return WaitPolicy.grace(kind, reason, grace(job), settings.onTime(), settings.lostAfter());
    }
}
