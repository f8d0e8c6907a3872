package io.dkron.worker;

import io.dkron.client.DkronClient;
import io.dkron.client.DkronException;
import io.dkron.client.JsonMap;
import io.dkron.worker.internal.LocalScheduler;
import io.dkron.worker.internal.LogCaptureInterceptor;
import io.dkron.worker.internal.MdcInterceptor;
import io.dkron.worker.internal.WorkerApi;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Runs an application's jobs when Dkron offers them. It only connects outwards, outlasts any outage of the servers, and
 * keeps the JVM alive until it is closed. Thread-safe.
 */
public final class DkronWorker implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DkronWorker.class.getName());
    private static final Duration INTERRUPT_GRACE = Duration.ofSeconds(5);
    private static final long JOIN_MS = 1_000;
    private static final int MAX_HOST = 100;

    /** A worker's relation to the servers. */
    public enum Status {
        /** It is registered and takes runs. */
        CONNECTED,
        /** No server responds, or the heap is full. Methods go on, and report later. */
        DISCONNECTED,
        /** A server refuses its token or declarations. It keeps trying, but a person must act. */
        REFUSED,
        /** It is closing or closed. */
        CLOSED
    }

    private final String id;
    private final Duration shutdownTimeout;
    private final WorkerApi api;
    private final RunTable table;
    private final OfferPoller poller;
    private final List<RetryLoop> loops;
    private final Thread pollThread;
    private final List<Thread> threads;
    private final ExecutorService ownExecutor;
    private final ScheduledThreadPoolExecutor timeouts;
    private final Optional<LogCaptureInterceptor> capture;
    private final Optional<WorkspaceFolders> workspaces;
    private volatile boolean closed;

    private DkronWorker(Builder settings, JobRegistry jobs) {
        List<JobDeclaration> declarations = jobs.declarations();
        capture = settings.captureLevel == Level.OFF || settings.local
                ? Optional.empty()
                : Optional.of(new LogCaptureInterceptor(settings.captureLevel));
        List<JobInterceptor> logging = Stream.concat(MdcInterceptor.available().stream(), capture.stream())
                .toList();
        Map<String, JobRegistry.Entry> methods = declarations.stream()
                .filter(job -> settings.local || !job.isPipeline())
                .collect(Collectors.toUnmodifiableMap(
                        JobDeclaration::name,
                        job -> new JobRegistry.Entry(job, JobRegistry.intercepted(logging, jobs.handler(job.name())))));
        workspaces = settings.workspaceDir
                .filter(directory -> !settings.local)
                .map(directory -> new WorkspaceFolders(directory, work -> daemon("workspaces", work)));
        String host = host();
        JsonMap registration = JsonMap.of(Map.of("version", settings.version))
                .with("host", host)
                .with("pipelines", true)
                .with(
                        "jobs",
                        declarations.stream()
                                .map(job -> job.toJson(settings.app))
                                .toList());
        if (declarations.stream().anyMatch(job -> job.has("tasks") || job.has("for_each"))) {
            registration = registration.with("tasks", true);
        }
        if (workspaces.isPresent()) {
            registration = registration.with("workspace_volume", settings.workspaceVolume);
        } else if (!settings.local && declarations.stream().anyMatch(job -> job.has("workspace"))) {
            LOG.log(
                    Level.WARNING,
                    "this worker runs no step with a workspace; set dkron.workspace-volume and dkron.workspace-dir");
        }
        AtomicInteger count = new AtomicInteger();

        id = host + "-" + UUID.randomUUID().toString().substring(0, 8);
        shutdownTimeout = settings.shutdownTimeout;
        api = settings.local
                ? new LocalScheduler(settings.app, declarations, Clock.systemDefaultZone())
                : new HttpWorkerApi(settings.client.retryFor(Duration.ZERO).build(), settings.app, id);
        if (api instanceof LocalScheduler local) {
            jobs.link().runLocally(local);
        }
        table = new RunTable(settings.slots, jobs.limits());
        poller = new OfferPoller(api, table, registration, methods.keySet(), jobs.link()::markDeclared, workspaces);
        ownExecutor = Executors.newCachedThreadPool(
                work -> new RunThread(work, "dkron-worker-run-" + count.incrementAndGet()));
        timeouts = new ScheduledThreadPoolExecutor(1, work -> daemon("timeouts", work));
        timeouts.setRemoveOnCancelPolicy(true);
        Executor executor = settings.executor.orElse(ownExecutor);
        RetryLoop polls = new RetryLoop("contact with Dkron", poller, poller::broken);
        RunClaimer claimer =
                new RunClaimer(settings.app, api, table, methods, jobs::gate, workspaces, executor, timeouts);
        RetryLoop claims = new RetryLoop("a claim", claimer, poller::broken);
        // Its thread ends when idle, so it needs no shutdown.
        Executor refills = settings.executor.isEmpty()
                ? Runnable::run
                : new ThreadPoolExecutor(
                        0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> daemon("refill", work));
        RunReporter reporter =
                new RunReporter(api, table, grant -> claimer.startRefill(grant, refills), capture.isPresent());
        RetryLoop reports = new RetryLoop("a report", reporter, poller::broken);
        loops = List.of(polls, claims, reports);
        pollThread = daemon("poll", polls);
        pollThread.setDaemon(false);
        threads = List.of(pollThread, daemon("claim", claims), daemon("report", reports));
    }

    /**
     * @param app the application's name, with which its jobs' names begin: up to 63 of {@code a-z 0-9 _ -}
     * @param servers as for {@link DkronClient#builder}
     */
    public static Builder builder(String app, String... servers) {
        return new Builder(app, servers);
    }

    /** A builder with the settings of system properties ({@code dkron.app}), or else variables ({@code DKRON_APP}). */
    public static Builder fromEnvironment() {
        return fromSettings(key -> Optional.ofNullable(System.getProperty(key))
                .or(() -> Optional.ofNullable(
                        System.getenv(key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_")))));
    }

    /**
     * A builder with the settings {@code dkron.app}, {@code dkron.servers} and, if they are set, {@code dkron.token}, {@code
     * dkron.version}, {@code dkron.slots}, {@code dkron.shutdown-timeout}, {@code dkron.capture-logs}, {@code dkron.workspace-volume},
     * {@code dkron.workspace-dir} and {@code dkron.mode}. Local mode needs no servers.
     *
     * @throws IllegalArgumentException that names each missing or invalid setting
     */
    public static Builder fromSettings(Function<String, Optional<String>> settings) {
        return new SettingsReader(settings).read();
    }

    /**
     * A client for {@code dkron.servers} and {@code dkron.token}. It is {@linkplain DkronClient#offline offline} without servers,
     * in local mode, and with {@code dkron.enabled=false}.
     *
     * @throws IllegalArgumentException that names each invalid setting
     */
    public static DkronClient clientFromSettings(Function<String, Optional<String>> settings) {
        return new SettingsReader(settings).client();
    }

    private static Thread daemon(String name, Runnable work) {
        Thread thread = new Thread(work, "dkron-worker-" + name);
        thread.setDaemon(true);
        return thread;
    }

    private static String host() {
        String name = System.getenv("HOSTNAME"); // set in containers; the lookup can be slow
        try {
            name = name == null ? InetAddress.getLocalHost().getHostName() : name;
        } catch (UnknownHostException e) {
            LOG.log(Level.DEBUG, "the host name is unknown", e);
            name = "";
        }
        name = name.replaceAll("[^A-Za-z0-9._-]", "-").replaceFirst("^[._-]+", "");
        return name.isEmpty() ? "worker" : name.substring(0, Math.min(name.length(), MAX_HOST));
    }

    /** The name under which Dkron lists this worker; new at each start. */
    public String id() {
        return id;
    }

    public Status status() {
        return closed ? Status.CLOSED : poller.status();
    }

    /** Whether it runs its jobs {@linkplain Builder#local without a server}. Its status is then {@code CONNECTED}. */
    public boolean isLocal() {
        return api instanceof LocalScheduler;
    }

    /** Why the worker is disconnected or refused. */
    public Optional<String> problem() {
        return poller.problem();
    }

    /** Closes this worker when the JVM shuts down, as at {@code SIGTERM}. */
    public DkronWorker closeOnExit() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "dkron-worker-close"));
        return this;
    }

    /**
     * Takes no more runs, and waits up to the shutdown timeout for methods to end and be reported. Then it interrupts them,
     * waits up to 5 s more, and leaves. An interrupt cuts the waiting short.
     */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        table.drain();
        pollThread.interrupt(); // so that the server hears at once that there are no slots
        boolean interrupted = !awaitRuns(shutdownTimeout, "methods interrupted or reports delayed at shutdown");
        table.expire();
        interrupted = interrupted || !awaitRuns(INTERRUPT_GRACE, "runs left without a result");
        loops.forEach(RetryLoop::stop);
        threads.forEach(Thread::interrupt);
        try {
            for (Thread thread : threads) {
                thread.join(JOIN_MS); // a registration after the leave would bring the worker back
            }
            api.leave();
        } catch (InterruptedException e) {
            interrupted = true;
        } catch (DkronException e) {
            LOG.log(Level.WARNING, "worker left without notice: " + e.getMessage());
        }
        ownExecutor.shutdown();
        timeouts.shutdownNow();
        workspaces.ifPresent(WorkspaceFolders::close);
        capture.ifPresent(LogCaptureInterceptor::close);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false if the thread was interrupted. */
    private boolean awaitRuns(Duration limit, String warning) {
        try {
            int left = table.awaitEmpty(System.nanoTime() + limit.toNanos());
            if (left > 0) {
                LOG.log(Level.WARNING, warning + " count=" + left);
            }
            return true;
        } catch (InterruptedException e) {
            return false;
        }
    }

    /** The settings of a worker. Not thread-safe. A method throws {@link IllegalArgumentException} for an invalid value. */
    public static final class Builder {
        private static final int MAX_SLOTS = 10_000;
        private static final int MAX_VERSION = 128;
        private static final Duration MAX_SHUTDOWN = Duration.ofDays(365);
        private static final Duration CLIENT_RETRIES = Duration.ofSeconds(30);

        private final String app;
        private final DkronClient.Builder client;
        private String version = "";
        private int slots = 10;
        private Duration shutdownTimeout = Duration.ofSeconds(20);
        private Optional<Executor> executor = Optional.empty();
        private Level captureLevel = Level.OFF;
        private String workspaceVolume = "";
        private Optional<Path> workspaceDir = Optional.empty();
        private boolean local;

        private Builder(String app, String... servers) {
            this.app = checkedApp(app);
            this.client = DkronClient.builder(servers);
        }

        static String checkedApp(String app) {
            if (!app.matches("[a-z0-9][a-z0-9_-]{0,62}")) {
                throw new IllegalArgumentException("the name of an application must be up to 63 of a-z, 0-9, _ and -,"
                        + " beginning with a letter or digit, not \"" + app + "\"");
            }
            return app;
        }

        /** A token with the grant {@code work} for this application. */
        public Builder token(String token) {
            client.token(token);
            return this;
        }

        /** Trusted authorities and the client certificate. By default those of the JVM. */
        public Builder sslContext(SSLContext context) {
            client.sslContext(context);
            return this;
        }

        /** The application's version, which tells deployments with equal declarations apart. */
        public Builder version(String text) {
            if (text.length() > MAX_VERSION) {
                throw new IllegalArgumentException("the version must have at most 128 characters");
            }
            version = text;
            return this;
        }

        /** How many methods run at a time: 10 by default. */
        public Builder slots(int count) {
            if (count < 1 || count > MAX_SLOTS) {
                throw new IllegalArgumentException("the slots must be 1 to 10000, not " + count);
            }
            slots = count;
            return this;
        }

        /** How long {@link DkronWorker#close} lets methods go on: 20 s by default. */
        public Builder shutdownTimeout(Duration limit) {
            if (limit.isNegative() || limit.compareTo(MAX_SHUTDOWN) > 0) {
                throw new IllegalArgumentException("the shutdown timeout must be 0 to 365 days, not " + limit);
            }
            shutdownTimeout = limit;
            return this;
        }

        /** Runs the methods in place of the worker's own threads. It must not use the calling thread, and is not shut down. */
        public Builder executor(Executor methods) {
            executor = Optional.of(methods);
            return this;
        }

        /** Copies what a method logs at this level or above to its run's output: {@code OFF} by default. */
        public Builder captureLogs(Level level) {
            captureLevel = Objects.requireNonNull(level, "level");
            return this;
        }

        /**
         * Lets the worker run steps that have a {@linkplain JobRun#workspace workspace}.
         *
         * @param volume the name that all workers and nodes with these files give: up to 63 of {@code a-z 0-9 . -}
         * @param directory where that volume is mounted, for workspaces alone; it must exist when the worker starts
         */
        public Builder workspaces(String volume, Path directory) {
            if (!volume.matches("[a-z0-9][a-z0-9.-]{0,62}")) {
                throw new IllegalArgumentException("the name of a volume must be up to 63 of a-z, 0-9, . and -,"
                        + " beginning with a letter or digit, not \"" + volume + "\"");
            }
            workspaceDir = Optional.of(directory);
            workspaceVolume = volume;
            return this;
        }

        /** Runs the jobs in this process by their schedules and contacts no server, for development. */
        public Builder local() {
            local = true;
            return this;
        }

        /** Calls {@link #local} if the setting {@code dkron.mode} says so. */
        public Builder localIfSet(Function<String, Optional<String>> settings) {
            return new SettingsReader(settings).isLocal() ? local() : this;
        }

        /** A new client with this builder's servers, token and TLS settings; offline in local mode. */
        public DkronClient client() {
            return local
                    ? DkronClient.offline(SettingsReader.LOCAL)
                    : client.retryFor(CLIENT_RETRIES).build();
        }

        /** Empty in local mode. */
        Optional<HttpTaskApi> taskApi() {
            return local
                    ? Optional.empty()
                    : Optional.of(new HttpTaskApi(client.retryFor(Duration.ZERO).build(), app));
        }

        /**
         * Declares the jobs and starts a worker. If no server responds, it starts all the same and keeps trying.
         *
         * @throws DkronException if a server refuses the token or the declarations
         */
        public DkronWorker start(JobRegistry jobs) {
            DkronWorker worker = new DkronWorker(this, Objects.requireNonNull(jobs, "jobs"));
            jobs.declarations()
                    .forEach(job -> CronDialects.warning(job).ifPresent(text -> LOG.log(Level.WARNING, text)));
            worker.poller.registerAtStart();
            worker.threads.forEach(Thread::start);
            worker.workspaces.ifPresent(WorkspaceFolders::start);
            return worker;
        }
    }
}
