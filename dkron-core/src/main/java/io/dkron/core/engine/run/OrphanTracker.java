package io.dkron.core.engine.run;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Cancellations;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.dispatch.OpenOrders;
import io.dkron.core.engine.dispatch.WorkerDispatch;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.placement.RunsByNode;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobWatch;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps the slots of a deleted job's executions until their processes have ended (protocol P44). Nothing is ordered again or
 * retried for them, and their results are dropped.
 */
public final class OrphanTracker {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final class Tracked {
        OrphanedRun run;
        boolean confirmed; // its agent has it, and has been in reach since
        Duration silence = Duration.ZERO; // counted by checks, so a stall of this leader loses no run
        Optional<Instant> mayArriveUntil = Optional.empty(); // set once its agent has not known it

        Tracked(OrphanedRun run) {
            this.run = run;
        }

        Execution execution() {
            return run.execution();
        }
    }

    private final LeaderContext context;
    private final Jobs jobs;
    private final Members members;
    private final Timers timers;
    private final Writes writes;
    private final RunsByNode nodes;
    private final WorkerDispatch workers;
    private final OpenOrders orders;
    private final Cancellations cancellations;
    private final NotificationPolicy notifications;
    private final Map<JobName, Map<ExecutionId, Tracked>> byJob = new LinkedHashMap<>();
    private Consumer<JobName> onRelease = job -> {};
    private boolean checkScheduled;

    OrphanTracker(
            LeaderContext context,
            Jobs jobs,
            Members members,
            Timers timers,
            Writes writes,
            RunsByNode nodes,
            WorkerDispatch workers,
            OpenOrders orders,
            Cancellations cancellations,
            NotificationPolicy notifications) {
        this.context = context;
        this.jobs = jobs;
        this.members = members;
        this.timers = timers;
        this.writes = writes;
        this.nodes = nodes;
        this.workers = workers;
        this.orders = orders;
        this.cancellations = cancellations;
        this.notifications = notifications;
    }

    /** The listener gets the name of a job that holds fewer slots now. It is called in the middle of a step. */
    public void onRelease(Consumer<JobName> listener) {
        onRelease = listener;
    }

    /** Takes over a stored run. Call it before anything is started. */
    public void load(OrphanedRun run, Instant now) {
        Execution execution = run.execution();
        byJob.computeIfAbsent(execution.job(), job -> new TreeMap<>()).put(execution.id(), new Tracked(run));
        jobs.setHasOrphans(execution.job(), true);
        if (WorkerClaim.isForWorker(execution)) {
            workers.addOrphan(execution);
        } else {
            nodes.add(execution, run.weight());
        }
        scheduleCheck(now);
    }

    /** Stores the run in the present step. */
    void adopt(OrphanedRun run, Instant now) {
        alerting(run, now, () -> load(run, now));
        writes.put(StoredKinds.ORPHANED_RUNS, run.name(), run);
    }

    public boolean isEmpty() {
        return byJob.isEmpty();
    }

    public List<OrphanedRun> all() {
        return tracked().stream().map(each -> each.run).toList();
    }

    /** Those of all deleted jobs of this name, oldest first. */
    public List<OrphanedRun> of(JobName job) {
        return byJob.getOrDefault(job, Map.of()).values().stream()
                .map(each -> each.run)
                .toList();
    }

    public Optional<OrphanedRun> find(JobName job, ExecutionId id) {
        return tracked(job, id).map(each -> each.run);
    }

    private Optional<Tracked> tracked(JobName job, ExecutionId id) {
        return Optional.ofNullable(byJob.getOrDefault(job, Map.of()).get(id));
    }

    private Tracked tracked(OrphanedRun run) {
        return tracked(run.execution().job(), run.execution().id()).orElseThrow();
    }

    private List<Tracked> tracked() {
        return byJob.values().stream().flatMap(own -> own.values().stream()).toList();
    }

    private List<Tracked> on(String node) {
        return tracked().stream()
                .filter(each -> each.execution().node().equals(node))
                .toList();
    }

    /** Records the cancellation in the present step, and returns the execution as it is then. */
    public Execution cancel(OrphanedRun run, String caller) {
        Execution asked = ExecutionCanceller.asCancelled(run.execution(), caller);
        update(tracked(run), asked);
        cancellations.cancel(asked);
        return asked;
    }

    /** Frees the slots in the present step. */
    public void release(OrphanedRun run, String reason, Instant now) {
        alerting(run, now, () -> remove(run, reason));
    }

    /** Stores other details of the running execution in the present step. */
    public void revise(OrphanedRun run, Execution revised, Instant now) {
        alerting(run.with(revised), now, () -> update(tracked(run), revised));
    }

    /** Makes a change of this run, and notifies if that opens or closes an alert of its job. Those have no record of their own. */
    private void alerting(OrphanedRun run, Instant now, Runnable change) {
        JobWatch before = watchOf(run);
        change.run();
        JobWatch after = watchOf(run);
        before.alerts().stream()
                .filter(alert -> !after.isOpen(alert.kind()))
                .forEach(alert ->
                        notifications.alert(run.job(), alert.withTold(1).closedAt(now), now));
        after.alerts().stream()
                .filter(alert -> !before.isOpen(alert.kind()))
                .forEach(alert -> notifications.alert(run.job(), alert, now));
        jobs.find(run.job().name()).ifPresent(jobs::lookNow);
    }

    private JobWatch watchOf(OrphanedRun run) {
        boolean mayAlert =
                !run.pools().isEmpty() || run.execution().details().overdue().isPresent();
        return OrphanedRun.alerted(mayAlert ? of(run.job().name()) : List.of()).stream()
                .filter(job -> job.state().uid().equals(run.execution().key().jobUid()))
                .map(job -> job.state().watch())
                .findFirst()
                .orElse(JobWatch.NONE);
    }

    private void remove(OrphanedRun run, String reason) {
        Execution execution = run.execution();
        byJob.computeIfPresent(execution.job(), (job, own) -> {
            own.remove(execution.id());
            return own.isEmpty() ? null : own;
        });
        jobs.setHasOrphans(execution.job(), byJob.containsKey(execution.job()));
        orders.forget(execution);
        workers.removeOrphan(execution);
        writes.delete(StoredKinds.ORPHANED_RUNS, run.name());
        writes.info("run of a deleted job released job=" + execution.job() + " execution=" + execution.id()
                + " reason=\"" + reason + '"');
        onRelease.accept(execution.job());
    }

    /** Its agent or worker still has it. */
    public void heard(OrphanedRun run, Instant now) {
        Tracked each = tracked(run);
        each.silence = Duration.ZERO;
        if (run.isLost()) {
            alerting(run, now, () -> update(each, run.execution().found()));
            writes.endStep();
        }
    }

    /** Its worker has left without reporting it, so it is lost at once. */
    public void abandoned(OrphanedRun run, Instant now) {
        Tracked each = tracked(run);
        each.silence = Collections.max(List.of(each.silence, context.settings().lostAfter()));
        lose(each, now);
        writes.endStep();
    }

    void reported(RunReport report, Instant now) {
        find(report.job(), report.id())
                .filter(run -> run.execution().key().equals(report.key()))
                .ifPresent(run -> release(run, "it has ended", now));
    }

    /** The node came, went, restarted or did not respond, so it is asked again. */
    public void doubt(String node) {
        on(node).forEach(each -> each.confirmed = false);
    }

    public void nodeRemoved(String node, Instant now) {
        if (members.present(node).isEmpty()) {
            for (Tracked each : on(node)) {
                release(each.run, "its node was removed", now);
                writes.endStep();
            }
        }
    }

    public void listed(Event.AgentListed event) {
        List<Tracked> doubtful =
                on(event.node()).stream().filter(each -> !each.confirmed).toList();
        if (doubtful.isEmpty() || event.term() != context.fence().term()) {
            return;
        }
        Map<RunKey, Event.KnownRun> known = new HashMap<>();
        event.runs().forEach(run -> known.put(run.key(), run));
        for (Tracked each : doubtful) {
            reconcile(each, Optional.ofNullable(known.get(each.execution().key())), event.now());
            writes.endStep();
        }
    }

    private void reconcile(Tracked each, Optional<Event.KnownRun> known, Instant now) {
        if (known.filter(Event.KnownRun::ended).isPresent()) {
            release(each.run, "it has ended", now);
        } else if (known.isPresent()) {
            each.confirmed = true;
            heard(each.run, now);
            if (each.execution().cancelAsked()) {
                cancellations.cancel(each.execution());
            }
        } else if (each.mayArriveUntil.isEmpty()) { // its order may still be on the way (protocol P11)
            each.mayArriveUntil =
                    Optional.of(now.plus(context.settings().dispatchFor()).plus(Delivery.CLOCKS));
        } else if (!now.isBefore(each.mayArriveUntil.get())) {
            release(each.run, "its node does not have it", now);
        }
    }

    private void scheduleCheck(Instant now) {
        if (!checkScheduled && !byJob.isEmpty()) {
            checkScheduled = true;
            timers.at(now.plus(CHECK_INTERVAL), this::check);
        }
    }

    private void check(Instant now) {
        checkScheduled = false;
        for (Tracked each : tracked()) {
            if (!each.confirmed) {
                check(each, now);
                writes.endStep();
            }
        }
        scheduleCheck(now);
    }

    private void check(Tracked each, Instant now) {
        Execution execution = each.execution();
        if (members.present(execution.node()).isPresent()
                && each.mayArriveUntil.filter(now::isBefore).isEmpty()) {
            orders.ask(execution.node());
        }
        each.silence = each.silence.plus(CHECK_INTERVAL);
        Duration overdue = each.silence.minus(context.settings().lostAfter());
        if (maxLost(each.run).filter(max -> overdue.compareTo(max) > 0).isPresent()) {
            release(each.run, "it was lost for too long", now);
        } else if (overdue.compareTo(Duration.ZERO) > 0) {
            lose(each, now);
        }
    }

    private void lose(Tracked each, Instant now) {
        if (!each.run.isLost()) {
            Execution execution = each.execution();
            writes.warn("run of a deleted job lost job=" + execution.job() + " execution=" + execution.id());
            alerting(
                    each.run,
                    now,
                    () -> update(
                            each, execution.ended(ExecutionState.LOST, execution.startedAt(), now, OutputTail.EMPTY)));
        }
    }

    /** As for other lost runs, except that one which blocks nothing is not kept for a node that has been forgotten. */
    private Optional<Duration> maxLost(OrphanedRun run) {
        Optional<Duration> own = Optional.of(run.job().lostAfter())
                .filter(text -> !text.isEmpty())
                .flatMap(GoDuration::parse);
        if (WorkerClaim.isForWorker(run.execution())) {
            return own.or(() -> Optional.of(WorkerClaim.DEFAULT_LOST_AFTER));
        }
        return run.pools().isEmpty() && members.find(run.execution().node()).isEmpty()
                ? Optional.of(Duration.ZERO)
                : own;
    }

    private void update(Tracked each, Execution changed) {
        each.run = each.run.with(changed);
        writes.put(StoredKinds.ORPHANED_RUNS, each.run.name(), each.run);
    }
}
