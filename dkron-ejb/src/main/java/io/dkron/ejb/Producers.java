package io.dkron.ejb;

import io.dkron.agent.web.HealthStatus;
import io.dkron.core.config.Settings;
import io.dkron.server.AfterStop;
import io.dkron.server.access.AccessService;
import io.dkron.server.audit.LoginAudit;
import io.dkron.server.backup.BackupService;
import io.dkron.server.backup.BackupStatus;
import io.dkron.server.backup.RestoreService;
import io.dkron.server.backup.Restores;
import io.dkron.server.hook.HookReceiver;
import io.dkron.server.live.LiveHub;
import io.dkron.server.metrics.ServerMetrics;
import io.dkron.server.notify.ChannelTester;
import io.dkron.server.secret.SecretService;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.cluster.EngineLiveness;
import io.dkron.server.service.cluster.Readiness;
import io.dkron.server.service.cluster.StoreService;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.HistoryService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.job.ReportingService;
import io.dkron.server.service.output.ClientWriters;
import io.dkron.server.service.pipeline.BackfillService;
import io.dkron.server.service.pipeline.ChainRunService;
import io.dkron.server.service.queue.ManualRunService;
import io.dkron.server.service.queue.PlacementService;
import io.dkron.server.service.queue.QueueService;
import io.dkron.server.service.route.Consistency;
import io.dkron.server.service.route.Deadlines;
import io.dkron.server.service.route.LaggingAnswers;
import io.dkron.server.service.task.TaskService;
import io.dkron.server.service.worker.WorkerService;
import io.dkron.server.situation.SituationService;
import io.dkron.server.warning.WarningService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.servlet.ServletContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lets the web modules inject what a server offers. Until the server has started, injection throws {@link
 * io.dkron.server.service.model.NotLoadedException}; the next request tries again.
 */
@ApplicationScoped
public class Producers {
    @Inject
    private ServerNode node;

    private final CompletableFuture<ServletContext> dashboard = new CompletableFuture<>();

    /** The dashboard completes it with its own context, and the API forwards requests there. */
    @Produces
    CompletableFuture<ServletContext> dashboard() {
        return dashboard;
    }

    @Produces
    JobService jobs() {
        return node.server().jobs();
    }

    @Produces
    HookReceiver hooks() {
        return node.server().hooks();
    }

    @Produces
    TaskService tasks() {
        return node.server().tasks();
    }

    @Produces
    BackfillService backfills() {
        return node.server().backfills();
    }

    @Produces
    BackupStatus.Source backupStatus() {
        return node.server().backupStatus();
    }

    @Produces
    WarningService warnings() {
        return node.server().warnings();
    }

    @Produces
    BackupService backups() {
        return node.server().backups();
    }

    @Produces
    RestoreService backupRestores() {
        return node.server().backupRestores();
    }

    @Produces
    Restores restores() {
        return node.server().restores();
    }

    @Produces
    ChannelTester channelTester() {
        return node.server().channelTester();
    }

    @Produces
    StoreService store() {
        return node.server().store();
    }

    @Produces
    ChainRunService chainRuns() {
        return node.server().store().chainRuns();
    }

    @Produces
    HistoryService history() {
        return node.server().store().history();
    }

    @Produces
    AccessService access() {
        return node.server().access();
    }

    @Produces
    SecretService secrets() {
        return node.server().access().jobSecrets();
    }

    @Produces
    ExecutionService executions() {
        return node.server().executions();
    }

    @Produces
    ClusterService cluster() {
        return node.server().cluster();
    }

    @Produces
    PlacementService placement() {
        return node.server().placement();
    }

    @Produces
    LiveHub live() {
        return node.server().live();
    }

    @Produces
    Consistency consistency() {
        return node.server().consistency();
    }

    @Produces
    Deadlines deadlines() {
        return node.server().deadlines();
    }

    @Produces
    LaggingAnswers lagging() {
        return node.server().lagging();
    }

    @Produces
    ServerMetrics metrics() {
        return node.server().metrics();
    }

    @Produces
    Settings settings() {
        return node.settings();
    }

    @Produces
    Readiness readiness() {
        return node.readiness();
    }

    @Produces
    EngineLiveness liveness() {
        return node::alive;
    }

    @Produces
    Supplier<HealthStatus> health() {
        return node.server()::health;
    }

    @Produces
    LoginAudit logins() {
        return node.server().logins();
    }

    @Produces
    AfterStop afterStop() {
        return node.afterStop();
    }

    @Produces
    ClientWriters writers() {
        return node.server().writers();
    }

    @Produces
    QueueService queue() {
        return node.server().queue();
    }

    @Produces
    ManualRunService manualRuns() {
        return node.server().manualRuns();
    }

    @Produces
    SituationService situations() {
        return node.server().situations();
    }

    @Produces
    WorkerService workers() {
        return node.server().workers();
    }

    @Produces
    RecordService records() {
        return node.server().records();
    }

    @Produces
    ReportingService reports() {
        return node.server().reports();
    }
}
