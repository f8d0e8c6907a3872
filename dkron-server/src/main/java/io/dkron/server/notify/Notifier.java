package io.dkron.server.notify;

import io.dkron.agent.executor.http.EnvironmentProxies;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.agent.telemetry.Span;
import io.dkron.agent.telemetry.Traces;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.NoticeRules;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.execution.ToleranceRule;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.notification.BacklogSummary;
import io.dkron.core.notification.BlockedJobFinder;
import io.dkron.core.notification.DeliveryFailure;
import io.dkron.core.notification.Endpoint;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Delivers notifications for the engine, and sends it the outcome of each attempt. Each endpoint has a few threads of
 * its own, which end when idle, so a receiver that hangs delays only its own messages.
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
            Function<JobName, List<JobName>> dependents,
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
    private final Map<Endpoint, ThreadPoolExecutor> pools = new HashMap<>();
    private final Map<Endpoint, Long> pausedUntilNanos = new ConcurrentHashMap<>();
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();

    public Notifier(Parts parts) {
        this(parts, Channels.LIMIT);
    }

    Notifier(Parts parts, Duration limit) {
        this.parts = parts;
        OutboundTls tls = OutboundTls.of(parts.settings());
        http = new Http(parts.proxies(), tls, limit);
        senders = Channels.senders(parts.settings(), http, tls, parts.later(), limit);
        for (Channel channel : Channel.values()) {
            addPool(Endpoint.of(channel, ""));
        }
        Channels.routes(parts.settings()).stream()
                .filter(route -> !route.isMail())
                .forEach(route -> addPool(Endpoint.of(Channel.WEBHOOK, route.recipient())));
    }

    private void addPool(Endpoint endpoint) {
        ThreadPoolExecutor pool = DaemonThreads.pool(task -> named(endpoint.channel(), task), THREADS, MOST_WAITING);
        pool.setKeepAliveTime(IDLE.toSeconds(), TimeUnit.SECONDS);
        pools.put(endpoint, pool);
    }

    /** A stored notice may name a route that this server lacks. */
    private ThreadPoolExecutor pool(Notice notice) {
        return pools.getOrDefault(notice.endpoint(), pools.get(Endpoint.of(notice.channel(), "")));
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
            pool(effect.notice()).execute(() -> deliverUnlessPaused(effect));
        } catch (RejectedExecutionException e) {
            answer(
                    effect,
                    Optional.of("too many messages wait, no thread can be started, or the node stops"),
                    "",
                    DeliveryFailure.UNAVAILABLE);
        }
    }

    /** Sends test messages by the same channels. */
    public ChannelTester tester() {
        return new ChannelTester(parts.settings(), parts.node(), senders, this::pool);
    }

    /** Sends alerts about this server by the same channels. */
    public ServerAlerter alerter() {
        return new ServerAlerter(parts, senders, this::pool);
    }

    /** Interrupts deliveries that are under way; the next leader repeats them. */
    public void stop() {
        pools.values().forEach(ThreadPoolExecutor::shutdownNow);
        http.close();
    }

    /** The engine pauses too, but has handed out more messages than there are threads. */
    private void deliverUnlessPaused(Effect.Notify effect) {
        long now = System.nanoTime();
        long left = pausedUntilNanos.getOrDefault(effect.notice().endpoint(), now) - now;
        if (left > 0) {
            answer(
                    effect,
                    Optional.of("the receiver asked for a pause with Retry-After"),
                    "",
                    new DeliveryFailure(DeliveryFailure.Kind.THROTTLED, Duration.ofNanos(left)));
        } else {
            deliver(effect);
        }
    }

    private void deliver(Effect.Notify effect) {
        Notice notice = effect.notice();
        DeliveryFailure failure = DeliveryFailure.REFUSED;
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
            remark = sender.send(message(effect, span)).remark();
            error = Optional.empty();
        } catch (NotDeliveredException e) {
            error = Optional.of(e.reason());
            failure = e.failure();
            if (!failure.retryAfter().isZero()) {
                pausedUntilNanos.merge(
                        notice.endpoint(),
                        System.nanoTime() + failure.retryAfter().toNanos(),
                        Math::max);
            }
            LOG.log(Level.DEBUG, "notification not delivered", e);
        } catch (TemplateException e) {
            error = Optional.of("the template failed: " + e.getMessage());
        } catch (StoreException e) {
            error = Optional.of("the output could not be read: " + e.getMessage());
            failure = DeliveryFailure.UNAVAILABLE;
        } catch (InterruptedException e) {
            underWay.remove(effect.key());
            Thread.currentThread().interrupt();
            return;
        } catch (OutOfMemoryError e) { // no thread for the connection, as at a limit on processes
            error = Optional.of(String.valueOf(e.getMessage()));
            failure = DeliveryFailure.UNAVAILABLE;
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
        answer(effect, error, remark, failure);
    }

    private Message message(Effect.Notify effect, Optional<String> span) {
        Notice notice = effect.notice();
        if (!effect.backlog().isEmpty()) {
            NoticeSummary list = BacklogSummary.of(effect.notices(), Channels.context(parts.settings()));
            return new Message(
                    notice, list, parts.node(), "", span, effect.backlog().size());
        }
        Notice.Subject subject = notice.subject();
        Optional<Execution> run = notice.isOfAlert() || notice.moment() == Moment.START
                ? Optional.empty()
                : parts.executions().find(subject.job(), subject.execution());
        String output = notice.isOfAlert()
                ? subject.headline()
                : run.map(found -> ExecutionJson.text(found.output().bytes())).orElse("");
        Optional<JobDefinition> job = parts.jobs().apply(subject.job());
        NoticeSummary summary = NoticeSummary.of(notice, run, job, Channels.context(parts.settings()));
        String chain = run.map(found -> found.input().chain()).orElse("");
        if (!chain.isEmpty() && (subject.state() == ExecutionState.FAILED || subject.state() == ExecutionState.LOST)) {
            BlockedJobFinder blocked = new BlockedJobFinder(parts.jobs(), parts.dependents());
            Optional<JobDefinition> blocking = job.filter(
                    failed -> !ToleranceRule.tolerates(failed, run.stream().toList()));
            summary =
                    summary.withChainRun(chain, blocking.map(blocked::describe).orElse(""));
        }
        return new Message(notice, summary, parts.node(), output, span, 0);
    }

    private void answer(Effect.Notify effect, Optional<String> error, String remark, DeliveryFailure failure) {
        for (Notice notice : effect.notices()) {
            boolean last =
                    NoticeRules.NONE.retry(notice, failure, Instant.now()).isEmpty();
            parts.metrics()
                    .notified(
                            notice.channel(),
                            error.isEmpty()
                                    ? ServerMetrics.Told.DELIVERED
                                    : last ? ServerMetrics.Told.FAILED : ServerMetrics.Told.RETRIED);
        }
        underWay.remove(effect.key());
        parts.engine()
                .accept(now -> new Event.Notified(
                        now,
                        effect.key(),
                        error,
                        remark,
                        failure,
                        effect.backlog().keySet()));
    }
}
