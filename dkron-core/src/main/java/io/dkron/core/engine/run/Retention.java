package io.dkron.core.engine.run;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.Outbox;
import io.dkron.core.engine.state.DueQueue;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.ExecutionSummary;
import io.dkron.core.execution.RetentionRule;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.RetentionLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Deletes the ended executions that are too many or too old, and lists which there are. */
public final class Retention implements LeaderTask {
    private record Listing(JobName job, Consumer<List<ExecutionSummary>> then) {}

    private final int limit;
    private final LongSupplier tickets;
    private final Jobs jobs;
    private final Timers timers;
    private final Writes writes;
    private final Outbox outbox;
    private final Map<Long, Listing> listings = new HashMap<>();
    private final Map<JobName, List<Runnable>> whenKnown = new HashMap<>();
    private final Set<JobName> changed = new LinkedHashSet<>();
    private final DueQueue expiries = new DueQueue();

    /**
     * @param limit see {@link RetentionRule#defaultLimit}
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

    /** Has the job's executions pruned after the present step. */
    public void review(JobEntry entry) {
        changed.add(entry.name());
    }

    /** The job was loaded or written. Its own limits apply even if it never runs again. */
    public void jobChanged(JobName job) {
        jobs.find(job).filter(entry -> entry.definition().isSet(JobFields.KEEP)).ifPresent(this::review);
    }

    @Override
    public Optional<Instant> nextDue() {
        return expiries.first();
    }

    @Override
    public boolean advance(Instant now) {
        Optional<JobName> next = changed.isEmpty()
                ? expiries.pollDue(now)
                : Optional.of(changed.iterator().next());
        next.ifPresent(changed::remove);
        next.filter(job -> !jobs.quarantine().contains(job))
                .flatMap(jobs::find)
                .ifPresent(entry -> WorkOwner.of(entry.name()).run(() -> prune(entry, now)));
        return next.isPresent();
    }

    private void prune(JobEntry entry, Instant now) {
        if (!entry.kept().known()) {
            learn(entry);
            return;
        }
        RetentionLimits keep = entry.definition().get(JobFields.KEEP);

        List<ExecutionSummary> excess =
                new RetentionRule(keep, limit).excess(entry.kept().all());
        // The run that has started last may have ended before an older one, which has taken its room.
        delete(
                entry,
                excess.stream().filter(each -> each.group() != entry.state().lastGroup()));
        expiries.set(entry.name(), keep.age().flatMap(age -> expire(entry, age, now)));
    }

    /** Deletes what is too old, and returns when the next execution will be. */
    private Optional<Instant> expire(JobEntry entry, Duration age, Instant now) {
        long cutoff = now.minus(age).toEpochMilli();
        delete(entry, entry.kept().all().stream().filter(each -> each.endedMillis() <= cutoff));
        return entry.kept().all().stream()
                .filter(each -> each.endedMillis() > cutoff)
                .min(Comparator.comparingLong(ExecutionSummary::endedMillis))
                .map(oldest -> Instant.ofEpochMilli(oldest.endedMillis()).plus(age));
    }

    private void delete(JobEntry entry, Stream<ExecutionSummary> unwanted) {
        List<ExecutionSummary> deleted =
                unwanted.filter(each -> !outbox.isOpen(entry.name(), each.id())).toList();
        entry.kept().removeAll(deleted);
        deleted.forEach(each -> writes.deleteLater(entry.name(), each.id()));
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
            list(entry.name(), stored -> {
                entry.kept().listed(stored, entry.live());
                if (jobs.find(entry.name()).filter(e -> e == entry).isPresent()) {
                    review(entry);
                    run(entry.name());
                }
            });
        }
    }

    /** The job is deleted: runs the actions that wait for its executions. */
    public void gone(JobName job) {
        expiries.set(job, Optional.empty());
        run(job);
    }

    private void run(JobName job) {
        List<Runnable> waiting = whenKnown.remove(job);
        if (waiting != null) {
            waiting.forEach(Runnable::run);
        }
    }

    /** Lists the job's executions once everything written so far is stored. */
    public void list(JobName job, Consumer<List<ExecutionSummary>> then) {
        long ticket = tickets.getAsLong();
        listings.put(ticket, new Listing(job, then));
        writes.afterCommit(new Effect.ListExecutions(ticket, job));
    }

    public void listed(Event.ExecutionsListed event) {
        Listing listing = listings.remove(event.ticket());
        if (listing != null) {
            listing.then().accept(event.executions());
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
