package io.dkron.core.engine.leader;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.WorkFault;
import io.dkron.core.engine.commit.CommitQueue;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.Quarantine;
import io.dkron.core.job.JobWatch;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;

/** Brings the store, the log and the alerts in line with the {@link Quarantine} (protocol P36). */
record QuarantineRecorder(Jobs jobs, CommitQueue commits, NotificationPolicy notifications) implements LeaderTask {
    /** Stores the quarantines that begin with this leadership, and deletes the records that no longer apply. */
    void recover(Collection<WorkFault> stored, Instant now) {
        stored.stream()
                .filter(fault -> !jobs.quarantine().contains(fault.owner()))
                .forEach(this::delete);
        for (WorkFault fault : jobs.quarantine().all()) {
            jobs.find(fault.owner().job())
                    .ifPresent(
                            entry -> { // without a job, nobody could lift it
                                jobs.lookAt(entry, Optional.of(Instant.EPOCH));
                                if (!stored.contains(fault)) {
                                    store(fault);
                                }
                                openUnstoredAlert(entry, fault, !stored.contains(fault), now);
                            });
            commits.afterCommit(new Effect.Log(
                    System.Logger.Level.ERROR,
                    fault.owner() + " is quarantined; save or delete the job to lift that failures=" + fault.failures()
                            + " error=" + fault.error()));
            commits.endStep();
        }
    }

    /**
     * Opens the alert of a job whose record can no longer be written, in memory only. The save that lifts the quarantine stores
     * it, so it closes like any other. Its message is stored with the fault, and therefore only once.
     */
    private void openUnstoredAlert(JobEntry entry, WorkFault fault, boolean isNew, Instant now) {
        JobWatch before = entry.state().watch();
        JobWatch watch = fault.withAlert(entry.job()).state().watch();
        entry.set(entry.state().with().watch(watch));
        if (isNew) {
            watch.alerts().stream()
                    .filter(alert -> !before.alerts().contains(alert))
                    .forEach(alert -> notifications.alert(entry.definition(), alert.withTold(0), now));
        }
    }

    /** Deletes the record of a lifted quarantine. */
    @Override
    public boolean advance(Instant now) {
        Optional<WorkFault> lifted = jobs.quarantine().pollLifted();
        lifted.ifPresent(fault -> {
            delete(fault);
            if (jobs.quarantine().isFrozen(fault.owner())) {
                commits.afterCommit(new Effect.Reload("a quarantine was lifted", commits.progress(), false, true));
            }
        });
        return lifted.isPresent();
    }

    void store(WorkFault fault) {
        commits.put(StoredKinds.QUARANTINE, fault.owner().key(), fault);
    }

    private void delete(WorkFault fault) {
        commits.delete(StoredKinds.QUARANTINE, fault.owner().key());
        commits.info("quarantine of " + fault.owner() + " lifted");
        commits.endStep();
        jobs.find(fault.owner().job()).ifPresent(jobs::lookAgain);
    }
}
