package io.dkron.server.metrics;

import static io.dkron.agent.metrics.MetricSet.Kind.COUNTER;
import static io.dkron.agent.metrics.MetricSet.Kind.GAUGE;

import io.dkron.agent.metrics.Histogram;
import io.dkron.agent.metrics.MetricSet;
import io.dkron.agent.telemetry.Traces;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.job.Job;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The metrics of a server, under their documented names. Counters are kept here; gauges are read when the text is
 * written. Safe for many threads.
 */
public final class ServerMetrics {
    private final String version;
    private final JobMetrics jobs;
    private final EndedRuns runs;
    private final Map<ExecutionState, LongAdder> executions = new EnumMap<>(ExecutionState.class);
    private final Map<MemberChange, LongAdder> memberChanges = new EnumMap<>(MemberChange.class);
    private final LongAdder leadAcquired = new LongAdder();
    private final LongAdder leadLost = new LongAdder();
    private final LongAdder electionsFailed = new LongAdder();
    private final LongAdder missed = new LongAdder();
    private final Map<String, LongAdder> processorFailures = new ConcurrentSkipListMap<>();
    private final Map<Channel, Map<Told, LongAdder>> notifications = new EnumMap<>(Channel.class);
    private final Histogram dispatchDelay = new Histogram();
    private final Histogram storeCommit = new Histogram();
    private final List<Consumer<MetricSet>> sources = new ArrayList<>();
    private final List<Gauge> gauges = new ArrayList<>();
    private final Map<MemberStatus, LongSupplier> members = new EnumMap<>(MemberStatus.class);
    private volatile Supplier<Map<String, Duration>> clockOffsets = Map::of;
    private volatile Supplier<Stream<Job>> ledJobs = Stream::empty;
    private volatile Supplier<Stream<Job>> deletedJobs = Stream::empty;
    private volatile Supplier<TaskMetrics> tasks = TaskMetrics::none;

    /** How an attempt to deliver a notification ended. */
    public enum Told {
        DELIVERED,
        /** It failed and will be repeated. */
        RETRIED,
        /** It failed for the last time. */
        FAILED,
        /** It was not sent, as too many notifications waited. */
        DROPPED
    }

    private record Gauge(String name, String help, LongSupplier value) {
        private Gauge {
            Objects.requireNonNull(value, "value");
        }
    }

    /** Without metrics of single jobs, and without traces. */
    public ServerMetrics() {
        this("", new JobMetrics(0), Traces.NONE);
    }

    public ServerMetrics(String version, JobMetrics jobs, Traces traces) {
        this.version = version;
        this.jobs = jobs;
        runs = new EndedRuns(jobs, traces);
        for (ExecutionState state : ExecutionState.values()) {
            executions.put(state, new LongAdder());
        }
        for (MemberChange change : MemberChange.values()) {
            memberChanges.put(change, new LongAdder());
        }
        for (Channel channel : Channel.values()) {
            Map<Told, LongAdder> outcomes = new EnumMap<>(Told.class);
            for (Told told : Told.values()) {
                outcomes.put(told, new LongAdder());
            }
            notifications.put(channel, outcomes);
        }
    }

    /** Adds a gauge whose value is read whenever the text is written. */
    public synchronized void gauge(String name, String help, LongSupplier value) {
        gauges.add(new Gauge(name, help, value));
    }

    /** Adds a source of metrics with labels, which is asked whenever the text is written. */
    public synchronized void add(Consumer<MetricSet> source) {
        sources.add(source);
    }

    /** Adds the members of one status to {@code dkron_members}. */
    public synchronized void members(MemberStatus status, LongSupplier count) {
        members.put(status, Objects.requireNonNull(count, "count"));
    }

    /** Sets the source of {@code dkron_clock_offset_seconds}: how far each node's clock is ahead of this one's. */
    public void clockOffsets(Supplier<Map<String, Duration>> offsets) {
        clockOffsets = Objects.requireNonNull(offsets, "offsets");
    }

    /** Gossip reported a change of a member. */
    public void memberChanged(MemberChange change) {
        memberChanges.get(change).increment();
    }

    /** This node was elected. */
    public void leadAcquired() {
        leadAcquired.increment();
    }

    /** This node no longer leads. */
    public void leadLost() {
        leadLost.increment();
        runs.clear();
    }

    /** This node was elected, but could not take the leadership. */
    public void electionFailed() {
        electionsFailed.increment();
    }

    /** An execution has ended with this state. */
    public void executionEnded(ExecutionState state) {
        executions.get(state).increment();
    }

    /** An attempt to deliver a notification ended. */
    public void notified(Channel channel, Told outcome) {
        Objects.requireNonNull(notifications.get(channel).get(outcome)).increment();
    }

    /** Firings were recorded as missed. */
    public void firingsMissed(long count) {
        missed.add(count);
    }

    /**
     * A processor failed or was not installed.
     *
     * @param name of an installed processor, or one common name for all others
     */
    public void processorFailed(String name) {
        processorFailures.computeIfAbsent(name, n -> new LongAdder()).increment();
    }

    /** A node accepted an execution. @param nanos since its due instant */
    public void dispatched(long nanos) {
        dispatchDelay.observe(nanos);
    }

    /** The store has answered a commit. @param nanos that it took */
    public void committed(long nanos) {
        storeCommit.observe(nanos);
    }

    /** Everything in Prometheus' text format. */
    public String text() {
        return collect(job -> true).toString();
    }

    /** Sets the source of the jobs that get metrics: all on the leader, none elsewhere. */
    public void ledJobs(Supplier<Stream<Job>> source) {
        ledJobs = Objects.requireNonNull(source, "source");
    }

    /** Sets the source of the stand-ins for deleted jobs that have an open alert. */
    public void deletedJobs(Supplier<Stream<Job>> source) {
        deletedJobs = Objects.requireNonNull(source, "source");
    }

    /** Sets the source of the gauges of tasks, which is asked once for each scrape. */
    public void tasks(Supplier<TaskMetrics> source) {
        tasks = Objects.requireNonNull(source, "source");
    }

    public EndedRuns runs() {
        return runs;
    }

    /** All metrics of the node, and those of the visible jobs. */
    public MetricSet collect(Predicate<Job> visible) {
        MetricSet out = new MetricSet().metric(COUNTER, "dkron_executions_total", "Ended executions by result.");
        executions.forEach((state, count) -> {
            if (state.ended()) {
                out.sample("dkron_executions_total", "result", state.text(), count.sum());
            }
        });
        out.single(COUNTER, "dkron_firings_missed_total", "Firings recorded as missed.", missed.sum());
        out.metric(COUNTER, "dkron_processor_failures_total", "Outputs that a processor failed to handle.");
        processorFailures.forEach(
                (name, count) -> out.sample("dkron_processor_failures_total", "processor", name, count.sum()));
        out.metric(COUNTER, "dkron_notifications_total", "Attempts to deliver notifications, by outcome.");
        notifications.forEach((channel, outcomes) -> outcomes.forEach((outcome, count) -> out.sample(
                "dkron_notifications_total",
                "channel",
                channel.text(),
                "outcome",
                outcome.name().toLowerCase(Locale.ROOT),
                count.sum())));
        out.histogram(
                "dkron_dispatch_delay_seconds",
                "Time from the due instant until a node accepted the run.",
                dispatchDelay);
        out.histogram("dkron_store_commit_seconds", "Time of a commit in the store.", storeCommit);
        writeCluster(out);
        out.runtime().build(version);
        writeGauges(out);
        jobs.write(out, ledJobs.get().filter(visible), deletedJobs.get().filter(visible), tasks.get());
        return out;
    }

    /** Counters under the names that the original Dkron gives them, and under names by Prometheus' rules. */
    private void writeCluster(MetricSet out) {
        memberChanges.forEach((change, count) ->
                out.single(COUNTER, "dkron_agent_event_received_" + change.metric(), change.help(), count.sum()));
        out.single(COUNTER, "dkron_agent_leadership_acquired", "Times this node began to lead.", leadAcquired.sum());
        out.single(COUNTER, "dkron_agent_leadership_lost", "Times this node stopped leading.", leadLost.sum());
        out.single(
                COUNTER,
                "dkron_agent_election_failure",
                "Elections won without taking the leadership.",
                electionsFailed.sum());
        out.metric(COUNTER, "dkron_member_events_total", "Changes of members.");
        memberChanges.forEach((change, count) ->
                out.sample("dkron_member_events_total", "event", change.name().toLowerCase(Locale.ROOT), count.sum()));
        String lead = "dkron_leadership_events_total";
        out.metric(COUNTER, lead, "Times this node began to lead, stopped, or was elected in vain.")
                .sample(lead, "event", "acquired", leadAcquired.sum())
                .sample(lead, "event", "lost", leadLost.sum())
                .sample(lead, "event", "failed", electionsFailed.sum());
        out.clockOffsets(clockOffsets.get());
    }

    private synchronized void writeGauges(MetricSet out) {
        gauges.forEach(gauge ->
                out.single(GAUGE, gauge.name(), gauge.help(), gauge.value().getAsLong()));
        sources.forEach(source -> source.accept(out));
        if (!members.isEmpty()) {
            out.metric(GAUGE, "dkron_members", "Members by status.");
            members.forEach((status, count) -> out.sample("dkron_members", "status", status.text(), count.getAsLong()));
        }
    }
}
