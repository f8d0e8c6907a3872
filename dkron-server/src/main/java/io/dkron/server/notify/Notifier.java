package io.dkron.server.notify;

import io.dkron.agent.executor.http.EnvironmentProxies;
import io.dkron.agent.telemetry.Span;
import io.dkron.agent.telemetry.Traces;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.NoticeRules;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeSummary;
import io.dkron.core.store.ExecutionRepository;
import io.dkron.core.store.StoreException;
import io.dkron.core.template.TemplateException;
import io.dkron.server.metrics.ServerMetrics;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Delivers notifications for the engine, and sends it the outcome of each attempt. Each channel has a few threads of
 * its own, which end when idle, so a receiver that hangs delays only its own channel.
 */
public final class Notifier {
    private static final Logger LOG = System.getLogger(Notifier.class.getName());
    private static final int THREADS = 4;
    private static final int MOST_WAITING = 1_000; // the engine sends far fewer, but again in each leadership
    private static final Duration IDLE = Duration.ofSeconds(10);

    /**
     * What a notifier needs.
     *
     * @param proxies proxies for webhooks and Cronitor
     * @param node the name of this node
     * @param executions source of the outputs
     * @param jobs source of descriptions and links, which are too large to be stored with each notification
     * @param threads creates the notifier's threads
     * @param engine receives events; never refuses one
     */
    public record Parts(
            Settings settings,
            EnvironmentProxies proxies,
            String node,
            ExecutionRepository executions,
            Function<JobName, Optional<JobDefinition>> jobs,
            ThreadFactory threads,
            ScheduledExecutorService later,
            ServerMetrics metrics,
            Traces traces,
            Consumer<Function<Instant, Event>> engine) {
        public Parts {
            Objects.requireNonNull(settings, "settings");
            Objects.requireNonNull(proxies, "proxies");
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(executions, "executions");
            Objects.requireNonNull(jobs, "jobs");
            Objects.requireNonNull(threads, "threads");
            Objects.requireNonNull(later, "later");
            Objects.requireNonNull(metrics, "metrics");
            Objects.requireNonNull(engine, "engine");
        }
    }

    private final Parts parts;
    private final Http http;
    private final Map<Channel, Sender> senders;
    private final Map<Channel, ThreadPoolExecutor> pools = new EnumMap<>(Channel.class);
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();
    private final int tries = NoticeRules.NONE.tries();

    public Notifier(Parts parts) {
        this(parts, Channels.LIMIT);
    }

    Notifier(Parts parts, Duration limit) {
        this.parts = parts;
        http = new Http(parts.proxies(), limit);
        senders = Channels.senders(parts.settings(), http, parts.later(), limit);
        for (Channel channel : Channel.values()) {
            ThreadPoolExecutor pool = new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    IDLE.toSeconds(),
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(MOST_WAITING),
                    task -> named(channel, task));
            pool.allowCoreThreadTimeOut(true);
            pools.put(channel, pool);
        }
    }

    private Thread named(Channel channel, Runnable task) {
        return parts.threads().newThread(() -> {
            Thread.currentThread().setName("dkron-notify-" + channel.text());
            task.run();
        });
    }

    /**
     * Starts to deliver a notification, unless that is already under way. Returns at once; the engine gets the outcome
     * as an event.
     */
    public void tell(Effect.Notify effect) {
        if (!underWay.add(effect.key())) {
            return; // an earlier leadership of this node began it, and that outcome counts
        }
        try {
            pools.get(effect.notice().channel()).execute(() -> tell(effect.key(), effect.notice()));
        } catch (RejectedExecutionException e) {
            answer(effect.key(), effect.notice(), Optional.of("too many messages wait, or the node stops"), "");
        }
    }

    /** Sends test messages by the same channels. */
    public ChannelTester tester() {
        return new ChannelTester(parts.settings(), parts.node(), senders, pools);
    }

    /** Interrupts deliveries that are under way; the next leader repeats them. */
    public void stop() {
        pools.values().forEach(ThreadPoolExecutor::shutdownNow);
        http.close();
    }

    private void tell(String key, Notice notice) {
        Optional<String> error;
        String remark = "";
        Instant begun = Instant.now();
        Optional<String> span = parts.traces().on() && !notice.isOfAlert()
                ? Optional.of(Span.noticeId(notice).traceParent())
                : Optional.empty();
        try {
            Sender sender = senders.get(notice.channel());
            if (sender == null) {
                throw new NotDeliveredException(
                        "channel " + notice.channel().text() + " is not set up on node " + parts.node());
            }
            remark = sender.send(message(notice, span)).remark();
            error = Optional.empty();
        } catch (NotDeliveredException e) {
            error = Optional.of(e.reason());
            LOG.log(Level.DEBUG, "notification not delivered", e);
        } catch (TemplateException e) {
            error = Optional.of("the template failed: " + e.getMessage());
        } catch (StoreException e) {
            error = Optional.of("the output could not be read: " + e.getMessage());
        } catch (InterruptedException e) {
            underWay.remove(key);
            Thread.currentThread().interrupt();
            return;
        } catch (RuntimeException | Error e) { // the engine waits for an outcome, also if this is a bug
            error = Optional.of(e.getClass().getSimpleName());
            LOG.log(
                    Level.ERROR,
                    "notification failed unexpectedly channel="
                            + notice.channel().text(),
                    e);
        }
        if (span.isPresent()) {
            parts.traces().add(Span.notice(notice, begun, Instant.now(), error.orElse("")));
        }
        answer(key, notice, error, remark);
    }

    private Message message(Notice notice, Optional<String> span) {
        Notice.Subject subject = notice.subject();
        Optional<Execution> run = notice.isOfAlert() || notice.moment() == Moment.START
                ? Optional.empty()
                : parts.executions().find(subject.job(), subject.execution());
        String output = notice.isOfAlert()
                ? subject.headline()
                : run.map(found -> ExecutionJson.text(found.output().bytes())).orElse("");
        NoticeSummary summary =
                NoticeSummary.of(notice, run, parts.jobs().apply(subject.job()), Channels.context(parts.settings()));
        return new Message(notice, summary, parts.node(), output, span);
    }

    private void answer(String key, Notice notice, Optional<String> error, String remark) {
        boolean last = notice.tries() + 1 >= tries;
        parts.metrics()
                .notified(
                        notice.channel(),
                        error.isEmpty()
                                ? ServerMetrics.Told.DELIVERED
                                : last ? ServerMetrics.Told.FAILED : ServerMetrics.Told.RETRIED);
        underWay.remove(key);
        parts.engine().accept(now -> new Event.Notified(now, key, error, remark));
    }
}
