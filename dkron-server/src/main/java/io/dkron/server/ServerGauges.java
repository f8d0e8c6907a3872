package io.dkron.server;

import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.WorkFault;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.server.metrics.ServerMetrics;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.ReadModel;
import java.util.stream.Stream;

/** Gauges whose values are read whenever somebody asks for the metrics. */
final class ServerGauges {
    private ServerGauges() {}

    static void register(
            ServerMetrics metrics,
            JobService jobs,
            RecordService records,
            ReadModel model,
            ServerReadiness readiness,
            ClusterService cluster,
            LeaderComponents leading) {
        metrics.gauge("dkron_jobs", "Stored jobs.", jobs::size);
        metrics.gauge("dkron_executions_running", "Running executions.", model::running);
        metrics.gauge("dkron_commands_blocked", "1 while this node cannot start commands.", readiness::commandsBlocked);
        metrics.gauge("dkron_firings_held", "Due firings that are not stored yet.", readiness::held);
        metrics.gauge("dkron_store_up", "1 while the store answers.", readiness::storeUp);
        metrics.gauge("dkron_is_leader", "1 while this node leads.", () -> cluster.leads() ? 1 : 0);
        metrics.gauge("dkron_term", "The leader's term.", cluster::term);
        metrics.gauge("dkron_notifications_waiting", "Notifications in this leader's outbox.", leading::outbox);
        metrics.gauge(
                "dkron_requests_waiting",
                "Requests and other events that wait for the engine.",
                leading.loop()::waiting);
        for (MemberStatus status : MemberStatus.values()) {
            metrics.members(status, () -> cluster.count(status));
        }
        metrics.ledJobs(() -> cluster.leads()
                ? model.jobs().unordered().stream()
                        .map(each -> WorkFault.withAlert(each.job(), records.all(StoredKinds.QUARANTINE)))
                : Stream.empty());
        metrics.deletedJobs(() -> cluster.leads()
                ? OrphanedRun.alerted(records.all(StoredKinds.ORPHANED_RUNS).values()).stream()
                : Stream.empty());
        metrics.clockOffsets(cluster::clockOffsets);
    }

    static void registerMaintenance(ServerMetrics metrics, RecordService records) {
        metrics.gauge(
                "dkron_quarantined",
                "Quarantined jobs, backfills and chain runs.",
                () -> records.all(StoredKinds.QUARANTINE).size());
        metrics.gauge(
                "dkron_cordons",
                "Cordoned nodes.",
                () -> records.all(StoredKinds.CORDONS).size());
        metrics.gauge(
                "dkron_suspensions",
                "Suspensions that users created.",
                () -> records.all(StoredKinds.SUSPENSIONS).size());
    }
}
