package io.dkron.server.service.model;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.job.Alert;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Footprint;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.ExecutionRepository;
import io.dkron.core.store.Layout;
import io.dkron.core.store.ParsedJob;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.UnreadableException;
import io.dkron.server.live.LiveEvent;
import io.dkron.server.live.LiveHub;
import io.dkron.server.live.OutputHub;
import io.dkron.server.metrics.EndedRuns;
import io.dkron.server.metrics.ServerMetrics;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What this node has in memory: all jobs, the executions that run or wait, and whether new jobs are refused. It follows
 * the batches that are applied to this node's copy, whichever server leads. It passes changes on to watchers, and
 * counts them. Many threads may read; one applies batches.
 */
public final class ReadModel implements BatchListener {
    private static final Logger LOG = System.getLogger(ReadModel.class.getName());

    /** An event that is not rendered yet keeps its execution in memory, so those of larger records are rendered at once. */
    private static final int MAX_LAZY_BYTES = 1_024;

    private final JobCatalog catalog = new JobCatalog();
    private final UnendedExecutions unended = new UnendedExecutions();
    private final UnendedExecutions lost = new UnendedExecutions(); // they have a result, but keep their slots
    private final Parts parts;
    private volatile boolean loaded;
    private volatile boolean paused;
    private volatile Optional<String> tooMuch = Optional.empty();
    private volatile Optional<LeaderRecord> leader = Optional.empty();

    /**
     * What a read model needs.
     *
     * @param copy this node's copy of the store, which is read again when it was replaced
     * @param heap maximum memory for all jobs together, in bytes
     * @param applied gets the index of each batch that the model shows
     * @param counts whether this node made the commit, and so counts what it did. Then the sum over all servers is
     *     right, and nothing is counted twice if a copy applies a batch again
     */
    public record Parts(
            Layout layout,
            Store copy,
            long heap,
            LiveHub live,
            OutputHub outputs,
            GroupWaits waits,
            AppliedIndex applied,
            ServerMetrics metrics,
            Predicate<LeaderRecord> counts,
            EventText text) {
        public Parts {
            Objects.requireNonNull(layout, "layout");
            Objects.requireNonNull(copy, "copy");
            Objects.requireNonNull(live, "live");
            Objects.requireNonNull(outputs, "outputs");
            Objects.requireNonNull(waits, "waits");
            Objects.requireNonNull(applied, "applied");
            Objects.requireNonNull(metrics, "metrics");
            Objects.requireNonNull(counts, "counts");
            Objects.requireNonNull(text, "text");
        }
    }

    public ReadModel(Parts parts) {
        this.parts = parts;
    }

    // ------------------------------------------------------------------ reading

    public JobCatalog jobs() {
        return catalog;
    }

    /** Whether the copy was read; before that, the other methods say nothing about the store. */
    public boolean loaded() {
        return loaded;
    }

    /** Why the jobs do not fit into this server's memory; empty if they do. */
    public Optional<String> tooMuch() {
        return tooMuch;
    }

    /**
     * The job in memory, as a {@link ParsedJob.Cache} for a reader of the store.
     *
     * @throws StoreException if the jobs do not fit into memory, so that the caller stops reading them
     */
    public Optional<ParsedJob> known(JobName name) {
        tooMuch.ifPresent(why -> {
            throw new StoreException(why);
        });
        return catalog.find(name).map(CatalogJob::parsed);
    }

    /** Whether new jobs are refused. */
    public boolean paused() {
        return paused;
    }

    /** The term of the newest batch; 0 for none. */
    public long term() {
        return leader.map(LeaderRecord::term).orElse(0L);
    }

    /** The leader record of the newest batch; empty if there was never a leader. */
    public Optional<LeaderRecord> leader() {
        return leader;
    }

    /** Executions that run or wait, by start, then name of the job. */
    public List<Execution> unended() {
        return unended.all()
                .sorted(Comparator.comparing(Execution::startedAt)
                        .thenComparing(Execution::id)
                        .thenComparing(Execution::job))
                .toList();
    }

    public Stream<Execution> unendedInAnyOrder() {
        return unended.all();
    }

    /** Executions that run, wait or are lost, in no order. */
    public List<Execution> unsettled() {
        return Stream.concat(unended.all(), lost.all()).toList();
    }

    /** The number of running executions. */
    public long running() {
        return unended.all()
                .filter(e -> e.state() == ExecutionState.RUNNING && !CompositeRun.is(e))
                .count();
    }

    /** An execution that runs or waits. */
    public Optional<Execution> unended(JobName job, ExecutionId id) {
        return unended.find(job, id);
    }

    /** Answers clients that wait for a group of this job, if it has ended already. */
    public void lookAgain(JobName name) {
        catalog.find(name).ifPresent(known -> parts.waits.changed(known.job(), group -> runs(name, group)));
    }

    private boolean runs(JobName job, long group) {
        return unended.of(job).stream().anyMatch(e -> e.group() == group);
    }

    // ------------------------------------------------------------------ following

    /** Uses these objects of this node's engine in place of equal ones that were read from batches. */
    public void share(Collection<Job> jobs) {
        catalog.share(jobs);
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        if (!loaded || index <= parts.applied.get()) {
            return; // a replacement has read this batch already, or will read it
        }
        StoreChange change = StoreChange.of(parts.layout, batch, version);
        change.leader().ifPresent(record -> leader(Optional.of(record)));
        boolean counts = change.leader().filter(parts.counts).isPresent();
        List<LiveEvent.Draft> events = new ArrayList<>();
        Instant at = leader.map(LeaderRecord::beat).orElse(Instant.EPOCH);
        change.deleted().forEach(name -> delete(name, at, events));
        // An execution is new if its number is above the last one that the job had before.
        Set<Execution> fresh = Collections.newSetFromMap(new IdentityHashMap<>());
        change.executions().stream().filter(e -> counts && isNew(e)).forEach(fresh::add);
        // First, since another thread takes a group that is not in recent for ended if nothing of it runs.
        change.executions().stream().filter(e -> !e.state().ended()).forEach(unended::add);
        change.jobs().forEach(read -> change(read, counts, events));
        change.paused().ifPresent(now -> paused = now);
        List<Execution> results = change.executions().stream()
                .filter(e -> counts
                        && e.state().ended()
                        && (fresh.contains(e) || unended(e.job(), e.id()).isPresent()))
                .toList();
        change.executions().forEach(e -> execution(e, batch, events));
        count(results);
        change.jobs().forEach(read -> keep(read.job().name(), read.job().state().live()));
        change.jobs().forEach(read -> lookAgain(read.job().name()));
        change.leader()
                .ifPresentOrElse(
                        record -> parts.live.publish(record.term(), record.sequence(), events), () -> foreign(events));
        parts.applied.advanced(index);
        if (catalog.footprint() > parts.heap) {
            doesNotFit(catalog.size(), catalog.footprint());
        }
    }

    /**
     * Reads everything again. If the jobs do not fit into memory, the model stays empty, and {@link #tooMuch} says why.
     *
     * @throws StoreException if the copy cannot be read; then nothing is changed
     */
    @Override
    public void replaced(long index) {
        tooMuch = Optional.empty();
        try {
            read(index);
        } catch (TooMuchException e) {
            doesNotFit(e.jobs, e.bytes);
        }
    }

    /** The jobs do not fit into memory. */
    private static final class TooMuchException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final int jobs;
        private final long bytes;

        TooMuchException(int jobs, long bytes) {
            super("too much for the memory", null, false, false);
            this.jobs = jobs;
            this.bytes = bytes;
        }
    }

    /**
     * Goes on without jobs until this server gets more memory. Otherwise it would run out of memory after each start.
     * The store keeps all jobs.
     */
    private void doesNotFit(int jobs, long bytes) {
        String why = jobs + " jobs count as " + (bytes >> 20) + " MB of memory, more than the " + (parts.heap >> 20)
                + " MB that this server has for them; nothing is lost: " + Footprint.remedy(bytes)
                + ", and start it again";
        tooMuch = Optional.of(why);
        loaded = false;
        catalog.reset(List.of());
        unended.clear();
        lost.clear();
        LOG.log(Level.ERROR, "jobs not loaded reason=\"{0}\"", why);
        parts.live.replaced(term(), leader.map(LeaderRecord::sequence).orElse(0L));
    }

    private void read(long index) {
        int[] count = {0};
        long[] bytes = {0};
        List<ParsedJob> jobs = new ArrayList<>();
        List<Execution> executions = new ArrayList<>();
        ExecutionRepository runs = parts.layout.executions(parts.copy);
        parts.layout
                .jobs(parts.copy)
                .forEach(
                        this::known,
                        read -> {
                            Job job = read.job();
                            count[0]++;
                            bytes[0] += footprint(job);
                            if (bytes[0] > parts.heap) { // the rest is only counted, to say how much it is
                                jobs.clear();
                                executions.clear();
                            } else {
                                jobs.add(read);
                                job.state()
                                        .live()
                                        .forEach(id -> find(runs, job.name(), id)
                                                .filter(e -> !e.state().settled())
                                                .ifPresent(executions::add));
                            }
                        },
                        broken -> {});
        if (bytes[0] > parts.heap) {
            throw new TooMuchException(count[0], bytes[0]);
        }
        boolean refuses = parts.copy.get(parts.layout.keys().paused()).isPresent();
        leader(parts.copy.get(parts.layout.keys().leader()).map(entry -> LeaderRecords.JSON.read(entry.value())));
        List<Execution> before = unended.all().toList();
        unended.clear();
        lost.clear();
        executions.forEach(e -> (e.state().ended() ? lost : unended).add(e));
        catalog.reset(jobs);
        paused = refuses;
        loaded = true;
        before.stream()
                .filter(e -> unended(e.job(), e.id()).isEmpty())
                .forEach(e -> parts.outputs.ended(new OutputHub.Source(e.job(), e.id())));
        parts.waits.awaited().forEach(this::lookAgain);
        parts.live.replaced(term(), leader.map(LeaderRecord::sequence).orElse(0L));
        parts.applied.advanced(index);
    }

    private long footprint(Job job) {
        return catalog.find(job.name())
                .filter(known -> known.job() == job)
                .map(CatalogJob::footprint)
                .orElseGet(() -> Footprint.of(job.definition()));
    }

    private void leader(Optional<LeaderRecord> newest) {
        Optional<String> before = leader.flatMap(LeaderRecord::needsUpgrade);
        leader = newest;
        newest.flatMap(LeaderRecord::needsUpgrade)
                .filter(why -> !before.equals(Optional.of(why)))
                .ifPresent(why -> LOG.log(Level.ERROR, "server needs an upgrade reason=\"{0}\"", why));
    }

    private static Optional<Execution> find(ExecutionRepository runs, JobName job, ExecutionId id) {
        try {
            return runs.find(job, id);
        } catch (UnreadableException e) {
            LOG.log(Level.WARNING, "execution skipped, its record cannot be read: {0}", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * The batch is not from a leader but from another program. Its events have no ids in the stream, so watchers are
     * reset.
     */
    private void foreign(List<LiveEvent.Draft> events) {
        if (!events.isEmpty()) {
            parts.live.replaced(term(), leader.map(LeaderRecord::sequence).orElse(0L));
        }
    }

    private void delete(JobName name, Instant at, List<LiveEvent.Draft> events) {
        Optional<Job> known = catalog.find(name).map(CatalogJob::job);
        if (known.isEmpty()) {
            return;
        }
        TreeSet<Long> groups = new TreeSet<>();
        unended.of(name).forEach(e -> groups.add(e.group()));
        Job last = known.get().definition().ephemeral() && !groups.isEmpty()
                ? succeeded(known.get(), groups.last(), at)
                : known.get();
        catalog.remove(name);
        parts.metrics.runs().deleted(name);
        keep(name, List.of());
        parts.waits.deleted(last, groups);
        events.add(new LiveEvent.Draft(LiveEvent.Type.JOB_DELETED, name, parts.text.deleted(name)));
    }

    /** An ephemeral job as it succeeded: the commit of its success deletes it, so the store never shows this state. */
    private Job succeeded(Job job, long group, Instant at) {
        long ended =
                unended.of(job.name()).stream().filter(e -> e.group() == group).count();
        JobState state = job.state();
        return job.with(state.with()
                .status(JobStatus.SUCCESS)
                .live(List.of())
                .successCount(state.successCount() + ended)
                .lastSuccess(Optional.of(at))
                .build());
    }

    private void change(ParsedJob read, boolean counts, List<LiveEvent.Draft> events) {
        Job job = read.job();
        Optional<JobState> before =
                catalog.find(job.name()).map(known -> known.job().state());
        long missedNow =
                job.state().missedCount() - before.map(JobState::missedCount).orElse(0L);
        List<RecentGroup> changed = new ArrayList<>(job.state().recent());
        before.ifPresent(state -> changed.removeAll(state.recent()));
        if (!job.state().watch().alerts().isEmpty()) {
            newAlerts(job, events);
        }
        catalog.put(read);
        events.add(new LiveEvent.Draft(LiveEvent.Type.JOB, job.name(), parts.text.job(job, changed)));
        if (missedNow > 0) {
            events.add(new LiveEvent.Draft(LiveEvent.Type.MISSED, job.name(), parts.text.missed(job)));
            if (counts) {
                parts.metrics.firingsMissed(missedNow);
            }
        }
    }

    private void newAlerts(Job job, List<LiveEvent.Draft> events) {
        List<Alert> known = catalog.find(job.name())
                .map(before -> before.job().state().watch().alerts())
                .orElse(List.of());
        job.state().watch().alerts().stream()
                .filter(alert -> !alert.isUntold() && !known.contains(alert))
                .forEach(alert -> events.add(
                        new LiveEvent.Draft(LiveEvent.Type.ALERT, job.name(), parts.text.alert(job.name(), alert))));
    }

    private void count(List<Execution> results) {
        EndedRuns watch = parts.metrics.runs();
        Set<Map.Entry<JobName, Long>> groups = new HashSet<>();
        for (Execution each : results) {
            parts.metrics.executionEnded(each.state());
            Optional<Job> job = catalog.find(each.job()).map(CatalogJob::job);
            watch.ended(each, job);
            if (watch.wantsGroups()
                    && !runs(each.job(), each.group())
                    && groups.add(Map.entry(each.job(), each.group()))) {
                watch.groupEnded(each, job);
            }
        }
    }

    private boolean isNew(Execution execution) {
        long last = catalog.find(execution.job())
                .map(known -> known.job().state().lastNumber())
                .orElse(Long.MIN_VALUE);
        return execution.id().number() > last;
    }

    private void execution(Execution execution, Batch batch, List<LiveEvent.Draft> events) {
        if (execution.state().ended()) {
            ended(execution.job(), execution.id());
        }
        if (execution.state() == ExecutionState.LOST) {
            lost.add(execution.with().output(OutputTail.EMPTY).build());
        } else {
            lost.remove(execution.job(), execution.id());
        }
        boolean small = batch.writes()
                .getOrDefault(parts.layout.keys().execution(execution.job(), execution.id()), Optional.empty())
                .filter(stored -> stored.length <= MAX_LAZY_BYTES)
                .isPresent();
        events.add(new LiveEvent.Draft(
                LiveEvent.Type.EXECUTION, execution.job(), () -> parts.text.execution(execution), small));
    }

    /**
     * Removes the job's executions except these. If an execution ends and is deleted in the same commit, no batch shows
     * its end.
     */
    private void keep(JobName job, List<ExecutionId> ids) {
        if (unended.of(job).isEmpty() && lost.of(job).isEmpty()) {
            return;
        }
        Set<ExecutionId> live = new HashSet<>(ids); // a job with tasks has hundreds
        for (Execution execution : lost.of(job)) {
            if (!live.contains(execution.id())) {
                lost.remove(job, execution.id());
            }
        }
        for (Execution execution : unended.of(job)) {
            if (!live.contains(execution.id())) {
                ended(job, execution.id());
            }
        }
    }

    private void ended(JobName job, ExecutionId id) {
        unended.remove(job, id);
        parts.outputs.ended(new OutputHub.Source(job, id));
    }

    /** How events are written: one line of JSON each. */
    public interface EventText {
        /** @param changed its recent runs that are new, or have changed */
        String job(Job job, List<RecentGroup> changed);

        String deleted(JobName name);

        String missed(Job job);

        String alert(JobName job, Alert alert);

        String execution(Execution execution);
    }
}
