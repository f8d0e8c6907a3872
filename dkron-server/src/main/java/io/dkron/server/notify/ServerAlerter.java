package io.dkron.server.notify;

import io.dkron.core.engine.NoticeRules;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.notification.DeliveryFailure;
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeRoute;
import io.dkron.core.notification.NoticeSummary;
import io.dkron.core.template.TemplateException;
import io.dkron.server.metrics.ServerMetrics;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends alerts about this server's backups to the receivers of the jobs' alerts. They bypass the outbox, which needs a
 * leader and a writable store: the lack of these is a main reason for such an alert. Attempts are repeated by the
 * outbox's rules, until the server stops or sends a newer message. Safe for many threads.
 */
public final class ServerAlerter {
    private static final Logger LOG = System.getLogger(ServerAlerter.class.getName());

    /** Routes and templates need a job. */
    private static final JobDefinition JOB = JobDefinition.named("dkron-backup").build();

    private final Notifier.Parts parts;
    private final Map<Channel, Sender> senders;
    private final Function<Notice, Executor> pools;
    private volatile Instant newest = Instant.MIN;

    ServerAlerter(Notifier.Parts parts, Map<Channel, Sender> senders, Function<Notice, Executor> pools) {
        this.parts = parts;
        this.senders = senders;
        this.pools = pools;
    }

    /** Returns at once. @param moment {@code ALERT} or {@code RESOLVED} */
    public void send(Moment moment, String text) {
        Instant now = Instant.now();
        newest = now;
        boolean resolved = moment == Moment.RESOLVED;
        long id = ChronoUnit.NANOS.between(Instant.EPOCH, now);
        Notice.Subject subject = new Notice.Subject(
                JOB.name(),
                new ExecutionId(id, parts.node()),
                id,
                parts.node(),
                resolved ? ExecutionState.SUCCESS : ExecutionState.FAILED,
                now,
                resolved ? Optional.of(now) : Optional.empty(),
                List.of(),
                0,
                (resolved ? "Resolved" : "Alert") + ": server " + parts.node() + ": " + text);
        for (Channel channel : senders.keySet()) {
            recipients(channel).forEach(to -> start(new Notice(channel, moment, subject, to, 0, now, false)));
        }
    }

    private List<String> recipients(Channel channel) {
        List<String> routed = Channels.routes(parts.settings()).stream()
                .filter(route -> route.takes(JOB, "alert") && route.isMail() == (channel == Channel.MAIL))
                .map(NoticeRoute::recipient)
                .distinct()
                .toList();
        if (channel == Channel.WEBHOOK && Channels.of(parts.settings()).contains(Channel.WEBHOOK)) {
            return Stream.concat(Stream.of(""), routed.stream()).toList();
        }
        return channel == Channel.WEBHOOK || channel == Channel.MAIL ? routed : List.of();
    }

    private void start(Notice notice) {
        if (notice.tries() > 0 && !notice.subject().startedAt().equals(newest)) {
            return; // an alert must not arrive after its resolution
        }
        try {
            pools.apply(notice).execute(() -> deliver(notice));
        } catch (RejectedExecutionException e) {
            failed(notice, DeliveryFailure.UNAVAILABLE, "too many messages are waiting for this channel");
        }
    }

    private void deliver(Notice notice) {
        NoticeSummary summary = NoticeSummary.ofServer(notice, Channels.context(parts.settings()));
        try {
            senders.get(notice.channel())
                    .send(new Message(notice, summary, parts.node(), summary.title(), Optional.empty(), 0));
            parts.metrics().notified(notice.channel(), ServerMetrics.Told.DELIVERED);
        } catch (NotDeliveredException e) {
            failed(notice, e.failure(), e.reason());
        } catch (TemplateException e) {
            failed(notice, DeliveryFailure.REFUSED, "the template failed: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void failed(Notice notice, DeliveryFailure failure, String reason) {
        Instant now = Instant.now();
        Optional<Notice> retry = NoticeRules.NONE.retry(notice, failure, now);
        parts.metrics()
                .notified(notice.channel(), retry.isPresent() ? ServerMetrics.Told.RETRIED : ServerMetrics.Told.FAILED);
        LOG.log(
                Level.WARNING,
                "notification {0} channel={1} job={2} reason=\"{3}\"",
                retry.isPresent() ? "delayed" : "given up",
                notice.channel().text(),
                JOB.name(),
                reason);
        if (retry.isPresent()) {
            long pause = Duration.between(now, retry.get().due()).toMillis();
            var unused = parts.later().schedule(() -> start(retry.get()), pause, TimeUnit.MILLISECONDS);
        }
    }
}
