package io.dkron.core.engine.run;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.Outbox;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Keeps the newest executions of each job, up to the limit, and lists which there are. */
public final class Retention {
    private record Listing(JobName job, Consumer<List<ExecutionId>> then) {}

    private final int limit;
    private final LongSupplier tickets;
    private final Jobs jobs;
    private final Timers timers;
    private final Writes writes;
    private final Outbox outbox;
    private final Map<Long, Listing> listings = new HashMap<>();
    private final Map<JobName, List<Runnable>> whenKnown = new HashMap<>();

    /**
     * @param limit most ended executions kept of a job
     * @param tickets numbers for questions to the store, never the same twice
     */
    public Retention(int limit, LongSupplier tickets, Jobs jobs, Timers timers, Writes writes, Outbox outbox) {
        this.limit = limit;
        this.tickets = tickets;
        this.jobs = jobs;
        this.timers = timers;
        this.writes = writes;
        this.outbox = outbox;
    }

    /** Deletes the oldest executions beyond the limit, after the present step. Never those of a group that has not ended. */
    public void prune(JobEntry entry) {
        if (jobs.quarantine().contains(entry.name())) {
            return;
        }
        learn(entry);
        HashSet<ExecutionId> live = new HashSet<>(entry.live());
        // The newest run in waves stays whole: its oldest executions are the ones that say why it stopped.
        long newest = Math.max(
                entry.state().lastGroup(),
                entry.groups().isEmpty() ? 0 : entry.groups().lastKey());
        long whole = entry.definition().get(JobFields.WAVE).isPresent() ? newest : Long.MAX_VALUE;
        for (ExecutionId id : entry.kept()
                .beyond(limit, id -> live.contains(id) || id.number() >= whole || outbox.isOpen(entry.name(), id))) {
            entry.kept().remove(id);
            writes.deleteLater(entry.name(), id);
        }
    }

    /** Runs the action once the job's executions are known, or the job is gone; now if they are known. */
    public void whenKnown(JobEntry entry, Runnable action) {
        if (entry.kept().known()) {
            action.run();
        } else {
            whenKnown.computeIfAbsent(entry.name(), n -> new ArrayList<>()).add(action);
            learn(entry);
        }
    }

    private void learn(JobEntry entry) {
        if (entry.kept().ask()) {
            list(entry.name(), ids -> {
                entry.kept().listed(ids);
                if (jobs.find(entry.name()).filter(e -> e == entry).isPresent()) {
                    prune(entry); // executions may have been added while the list was read
                    run(entry.name());
                }
            });
        }
    }

    /** The job is deleted: runs the actions that wait for its executions. */
    public void gone(JobName job) {
        run(job);
    }

    private void run(JobName job) {
        List<Runnable> waiting = whenKnown.remove(job);
        if (waiting != null) {
            waiting.forEach(Runnable::run);
        }
    }

    /** Reads the ids of the job's executions once everything written so far is stored. */
    public void list(JobName job, Consumer<List<ExecutionId>> then) {
        long ticket = tickets.getAsLong();
        listings.put(ticket, new Listing(job, then));
        writes.afterCommit(new Effect.ListExecutions(ticket, job));
    }

    public void listed(Event.ExecutionsListed event) {
        Listing listing = listings.remove(event.ticket());
        if (listing != null) {
            listing.then().accept(event.ids());
        }
    }

    /** The store could not be read: asks again soon. */
    public void failed(Event.ListFailed event) {
        Listing listing = listings.remove(event.ticket());
        if (listing != null) {
            timers.at(event.now().plusSeconds(1), now -> list(listing.job(), listing.then()));
        }
    }
}
