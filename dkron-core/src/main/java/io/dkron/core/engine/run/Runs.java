package io.dkron.core.engine.run;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Cancellations;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.dispatch.ExecutionFinisher;
import io.dkron.core.engine.dispatch.OpenOrders;
import io.dkron.core.engine.dispatch.Reconciliation;
import io.dkron.core.engine.dispatch.SubstitutionHandler;
import io.dkron.core.engine.dispatch.WorkerDispatch;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.placement.NodeSlots;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.placement.RunsByNode;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.RunNumbers;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.maintenance.Cordon;
import io.dkron.core.queue.OrphanedRun;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

/**
 * Constructs the parts that start, watch and end executions, and connects them. They exist once for each leadership.
 */
public final class Runs {
    private final Placement placement;
    private final Cancellations cancellations;
    private final Delivery delivery;
    private final RunsByNode runs;
    private final DeferredStarter deferred;
    private final WaveScheduler waves;
    private final Results results;
    private final GroupStarter groups;
    private final Reports reports;
    private final Reconciliation reconciliation;
    private final LostNodes lostNodes;
    private final RunTransferHandler transfers;
    private final OrphanTracker orphans;
    private final SupersededRunTracker superseded;
    private final Jobs jobs;
    private final RunNumbers numbers = new RunNumbers();

    public Runs(
            LeaderContext context,
            Jobs jobs,
            Members members,
            Map<String, Cordon> cordons,
            Timers timers,
            Writes writes,
            SizeLimits sizes,
            Retention retention,
            NotificationPolicy notifications,
            WorkerDispatch workers,
            RunLifecycle lifecycle) {
        this.jobs = jobs;
        ExecutionFinisher finisher = this::end; // whoever starts a run may have to end it, and an end may start a retry
        NodeSlots slots = new NodeSlots(members);
        runs = new RunsByNode(jobs, slots);
        placement = new Placement(context, members, runs, slots, cordons, workers);
        cancellations = new Cancellations(context.fence(), writes, workers);
        OpenOrders orders = new OpenOrders(context.fence(), jobs, members, writes, runs, cancellations);
        orphans = new OrphanTracker(
                context, jobs, members, timers, writes, runs, workers, orders, cancellations, notifications);
        SubstitutionHandler substitutes = new SubstitutionHandler(placement, slots, writes, numbers, finisher);
        delivery = new Delivery(
                context,
                jobs,
                members,
                placement,
                timers,
                writes,
                orders,
                workers,
                notifications,
                substitutes,
                finisher,
                this::defer);
        deferred = new DeferredStarter(
                context, jobs, members, placement, slots, timers, writes, delivery, substitutes, finisher);
        slots.onRoom(deferred::wake);
        waves = new WaveScheduler(jobs, writes, deferred, finisher);
        RetryHandler retries =
                new RetryHandler(context, members, placement, slots, writes, sizes, numbers, delivery, deferred);
        superseded = new SupersededRunTracker(
                jobs,
                timers,
                writes,
                cancellations,
                delivery,
                retention,
                (run, now) -> transfers().seek(run, now));
        results = new Results(
                jobs,
                writes,
                delivery,
                retries,
                waves,
                retention,
                notifications,
                lifecycle,
                new OnLostRule(context),
                superseded);
        groups = new GroupStarter(
                context,
                placement,
                slots,
                writes,
                sizes,
                numbers,
                retention,
                notifications,
                delivery,
                results,
                new WorkspacePlacer(context, jobs, members, placement),
                deferred);
        reports = new Reports(
                context.settings().processFor(),
                context.settings().outputLimit(),
                sizes,
                jobs,
                timers,
                writes,
                delivery,
                runs,
                results,
                orphans,
                superseded,
                (run, report, now) -> lostNodes().releasedByOwner(run, report, now));
        reconciliation = new Reconciliation(
                context,
                jobs,
                members,
                timers,
                writes,
                orders,
                delivery,
                reports::processing,
                finisher,
                results::found,
                (run, now) -> lostNodes().release(run, now));
        transfers = new RunTransferHandler(
                context.fence(),
                jobs,
                members,
                timers,
                writes,
                placement,
                delivery,
                results,
                superseded,
                run -> lostNodes().lacksOwner(run));
        lostNodes = new LostNodes(
                context, jobs, members, timers, writes, runs, placement, reconciliation, reports, finisher, transfers);
    }

    private void defer(Execution unsent) {
        deferred.defer(unsent);
    }

    private void end(
            Execution execution, ExecutionState end, Reason reason, String message, boolean mayRetry, Instant now) {
        results.end(execution, end, reason, message, mayRetry, now);
    }

    public RunNumbers numbers() {
        return numbers;
    }

    public Placement placement() {
        return placement;
    }

    public Cancellations cancellations() {
        return cancellations;
    }

    public Delivery delivery() {
        return delivery;
    }

    /** An execution of an earlier leader that runs or is lost takes its slots. Call it before anything is started. */
    public void occupy(Execution execution) {
        runs.add(execution);
    }

    /**
     * The job of this unsettled execution is about to be deleted. If its process may run, it keeps its slots.
     *
     * @return whether that was written in the present step
     */
    public boolean abandon(JobEntry entry, Execution execution, Instant now) {
        int weight = runs.weight(execution);
        boolean mayRun = WorkerClaim.mayHaveStarted(execution)
                && jobs.quarantine().holdsSlots(execution)
                && !reports.processing(execution.key());
        delivery.forget(execution);
        if (mayRun) {
            orphans.adopt(OrphanedRun.of(execution, entry.definition(), weight), now);
        }
        return mayRun;
    }

    public SupersededRunTracker superseded() {
        return superseded;
    }

    public OrphanTracker orphans() {
        return orphans;
    }

    /** Takes over a waiting execution of an earlier leader. */
    public void resume(JobEntry entry, Execution waiting) {
        waves.review(entry, waiting);
        if (!waiting.awaitsWave()) {
            deferred.schedule(waiting);
        }
    }

    /** Call whenever gossip reports a change; {@code nodes} came, went, or have another journal. */
    public void membersChanged(Set<String> nodes, Instant now) {
        lostNodes.changed(nodes, now);
        nodes.forEach(orphans::doubt);
        deferred.membersChanged();
    }

    public LeaderTask waves() {
        return waves;
    }

    public LeaderTask deferredStarts() {
        return deferred;
    }

    public RunLifecycle lifecycle() {
        return results.lifecycle();
    }

    public RunListener bookkeeping() {
        return results.books();
    }

    public Results results() {
        return results;
    }

    public GroupStarter groups() {
        return groups;
    }

    public Reports reports() {
        return reports;
    }

    public Reconciliation reconciliation() {
        return reconciliation;
    }

    public RunTransferHandler transfers() {
        return transfers;
    }

    public LostNodes lostNodes() {
        return lostNodes;
    }
}
