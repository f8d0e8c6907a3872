package io.dkron.server.audit;

import io.dkron.agent.gossip.SelfMember;
import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.process.RepeatedTask;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Sends what people change in the whole cluster to a file of this server or to a syslog. A thread of its own does that, since disks
 * and networks may hang: nothing else waits for it.
 */
public final class AuditFeed {
    private static final Logger LOG = System.getLogger(AuditFeed.class.getName());
    private static final Duration EACH = Duration.ofSeconds(1);
    private static final Duration STOP_WITHIN = Duration.ofSeconds(2);

    private final String to;
    private final NewChanges news;
    private final ChangeWriter writer;
    private final Thread thread;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final RateLimitedLog failures = new RateLimitedLog(System::nanoTime);
    private boolean failed; // only used by the thread

    private AuditFeed(String to, ChangeSink sink, Path position, Keys keys, Store store, ThreadFactory threads) {
        this.to = to;
        this.news = new NewChanges(keys);
        this.writer = new ChangeWriter(sink, position, news, new ChangeRepository(store, keys));
        this.thread = threads.newThread(this::run);
    }

    /** One for each place that the settings name. */
    public static List<AuditFeed> of(Settings settings, Keys keys, Store store, ThreadFactory threads) {
        Path data = settings.path(Setting.DATA_DIR).orElseThrow(); // it has a default
        List<AuditFeed> feeds = new ArrayList<>();
        settings.path(Setting.AUDIT_FILE).map(Path::toAbsolutePath).ifPresent(file -> {
            Path position = data.resolve("audit-file.position");
            feeds.add(new AuditFeed(file.toString(), new LineFile(file), position, keys, store, threads));
        });
        String syslog = settings.string(Setting.AUDIT_SYSLOG);
        if (!syslog.isEmpty()) {
            ChangeSink sink = new SyslogSink(URI.create(syslog), OutboundTls.of(settings), SelfMember.name(settings));
            feeds.add(new AuditFeed(syslog, sink, data.resolve("audit-syslog.position"), keys, store, threads));
        }
        return feeds;
    }

    /** Has to learn of all changes to this server's copy of the store. */
    public BatchListener listener() {
        return news;
    }

    public void start() {
        thread.start();
    }

    /** Sends what is left, if that is quick enough. */
    public void stop() throws InterruptedException {
        stopping.countDown();
        thread.join(STOP_WITHIN.toMillis());
    }

    private void run() {
        Thread.currentThread().setName("dkron-audit");
        RepeatedTask turn = new RepeatedTask("audit " + to, this::send);
        try {
            while (!stopping.await(EACH.toMillis(), TimeUnit.MILLISECONDS)) {
                turn.run();
            }
            turn.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void send() {
        try {
            writer.write();
            if (failed) {
                failed = false;
                LOG.log(Level.INFO, "audit records written again to={0}", to);
            }
        } catch (StoreException e) {
            LOG.log(Level.DEBUG, "audit records wait for the store: {0}", e.getMessage());
        } catch (IOException e) {
            failed = true;
            failures.write(
                    to,
                    omitted -> LOG.log(
                            Level.WARNING,
                            "audit records not written to={0} reason=\"{1}\"; they follow once this is mended",
                            to,
                            reason(e)));
        }
    }

    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "the folder is missing";
        }
        return e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
    }
}
