package io.dkron.server.backup;

import io.dkron.agent.gossip.Peers;
import io.dkron.agent.node.NodeWarningChecker;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.warning.ResourceWarning;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Reports a failed or overdue backup: as a warning for as long as it lasts, and by one notification each when it begins
 * and ends. It runs apart from the {@link BackupScheduler}, so that it notices a write that hangs. For one thread.
 */
public final class BackupMonitor implements Runnable {
    private final Supplier<Optional<String>> problem;
    private final Peers peers;
    private final BiConsumer<Moment, String> alerts;
    private final BooleanSupplier notificationsHeld;
    private boolean notified;

    public BackupMonitor(
            Supplier<Optional<String>> problem,
            Peers peers,
            BiConsumer<Moment, String> alerts,
            BooleanSupplier notificationsHeld) {
        this.problem = problem;
        this.peers = peers;
        this.alerts = alerts;
        this.notificationsHeld = notificationsHeld;
    }

    @Override
    public void run() {
        Optional<String> current = problem.get();
        if (current.isPresent() != notified && !notificationsHeld.getAsBoolean()) {
            notified = current.isPresent();
            alerts.accept(notified ? Moment.ALERT : Moment.RESOLVED, current.orElse("backups work again"));
        }
        NodeWarningChecker.announce(
                peers, ResourceWarning.Kind.BACKUP, current.stream().toList());
    }
}
