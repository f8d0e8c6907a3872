package io.dkron.server.service.job;

import io.dkron.core.access.Origin;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.history.Change;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.history.Revision;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.store.JobRepository;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Store;
import io.dkron.core.store.Stored;
import io.dkron.server.service.route.LeaderRoute;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Reads what people changed. May wait for the store, and throws {@link io.dkron.core.store.StoreException} if it cannot be read.
 * Safe for many threads.
 */
public final class HistoryService {
    private static final Logger LOG = System.getLogger(HistoryService.class.getName());
    private static final int TRIES = 5;

    private final JobRepository jobs;
    private final ChangeRepository changes;
    private final LeaderRoute leader;

    public HistoryService(Store store, Layout layout, LeaderRoute leader) {
        this.leader = Objects.requireNonNull(leader, "leader");
        this.jobs = layout.jobs(store);
        this.changes = new ChangeRepository(store, layout.keys());
    }

    /** All revisions of jobs with this name, newest first, also of deleted ones; none if there never was such a job. */
    public List<Revision> revisions(JobName name) {
        Optional<Job> present = present(name);
        for (int i = 1; ; i++) {
            List<Change> read = changes.of(new Subject(Subject.JOB, name.value()));
            Optional<Job> after = present(name);
            // What the newest change made is the present job, so both must be read of the same moment.
            if (i == TRIES || revision(present).equals(revision(after))) {
                return Revision.of(read, after);
            }
            present = after;
        }
    }

    private Optional<Job> present(JobName name) {
        return jobs.find(name).map(Stored::value);
    }

    private static Optional<String> revision(Optional<Job> job) {
        return job.map(known -> known.state().uid() + " " + known.state().revision());
    }

    /**
     * Records a change that was made outside the store. Returns at once; if the leader cannot store the record, the log has it.
     */
    public void note(Request request, Subject what, String action) {
        // What was done is recorded even after a revocation.
        announce(request.verifiedBy(Optional.empty()), what, action);
    }

    /** The same in a request of this node, for what has no request of its own. */
    public void note(Origin origin, Subject what, String action) {
        note(Request.system(UUID.randomUUID().toString(), false).from(origin), what, action);
    }

    /** Records what the caller is about to do outside the store. The leader refuses that if the caller has lost its access. */
    public CompletionStage<Outcome> announce(Request request, Subject what, String action) {
        return leader.ask(request, now -> new Event.Note(now, request, what, action))
                .thenApply(outcome -> {
                    if (!outcome.done()) {
                        LOG.log(
                                Level.WARNING,
                                "change not recorded {0}={1} action=\"{2}\" caller={3}: {4}",
                                what.kind(),
                                what.name(),
                                action,
                                request.origin().map(Origin::caller).orElse(""),
                                outcome.getClass().getSimpleName());
                    }
                    return outcome;
                });
    }

    /** See {@link ChangeRepository#newest}. */
    public ChangeRepository.Part changes(ChangeRepository.Filter filter, int start, int end) {
        return changes.newest(filter, start, end);
    }
}
