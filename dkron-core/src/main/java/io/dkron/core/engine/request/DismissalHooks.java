package io.dkron.core.engine.request;

import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.ManagedRecords;
import io.dkron.core.job.JobName;
import io.dkron.core.job.UndoneWorkDismissal;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Bounds the dismissals by the number of jobs: each new one deletes some whose jobs are gone. That also covers the jobs
 * that an older leader has deleted.
 */
public record DismissalHooks(Jobs jobs, ManagedRecords records) implements RecordHooks<UndoneWorkDismissal> {
    private static final int MAX_DELETES = 10; // they share a commit, which some stores keep small

    @Override
    public StoredKind<UndoneWorkDismissal> kind() {
        return StoredKinds.DISMISSALS;
    }

    @Override
    public Optional<Outcome> refuse(
            RecordChange<UndoneWorkDismissal> change, Optional<UndoneWorkDismissal> before, List<JobEntry> users) {
        JobName job = new JobName(change.name());
        return jobs.find(job).isEmpty() ? Optional.of(new Outcome.JobNotFound(job)) : Optional.empty();
    }

    @Override
    public void apply(RecordChange<UndoneWorkDismissal> change, Runnable write, List<JobEntry> users, Instant now) {
        write.run();
        List<UndoneWorkDismissal> orphans = records.all(kind()).values().stream()
                .filter(dismissal -> jobs.find(dismissal.job()).isEmpty())
                .limit(MAX_DELETES)
                .toList();
        orphans.forEach(
                orphan -> records.apply(RecordChange.of(kind(), orphan.job().value(), Optional.empty())));
    }

    @Override
    public String auditDetail(UndoneWorkDismissal dismissal) {
        return Stream.concat(
                        dismissal.days().keySet().stream().map(LocalDate::toString),
                        dismissal.tasksUntil().map(time -> "tasks that failed until " + time).stream())
                .collect(Collectors.joining(", "));
    }
}
