package io.dkron.spring;

import io.dkron.worker.DkronTasks;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Starts the worker when the application is ready, and stops it before other beans, so that its methods find everything
 * working. Until then it is not registered, so runs go to other instances.
 */
final class WorkerLifecycle implements SmartLifecycle, SmartApplicationListener {
    private static final System.Logger LOG = System.getLogger(WorkerLifecycle.class.getName());

    private final ConfigurableApplicationContext context;
    private final SpringSettings settings;
    private final JobRegistry jobs;
    private final CountDownLatch waitEnded = new CountDownLatch(1);
    private boolean ready;
    private volatile Optional<DkronWorker.Builder> builder = Optional.empty();
    private volatile Optional<DkronWorker> worker = Optional.empty();
    private volatile Optional<DkronTasks> tasks = Optional.empty();

    WorkerLifecycle(ConfigurableApplicationContext context, JobRegistry jobs) {
        this.jobs = jobs;
        this.context = context;
        this.settings = new SpringSettings(context.getEnvironment());
    }

    @Override
    public synchronized void start() {
        DkronWorker.Builder custom =
                context.getBeanProvider(DkronWorker.Builder.class).getIfAvailable();
        // An application whose last job was removed still registers, so that this job is retired.
        boolean configured = settings.get("dkron.app").isPresent() || custom != null;
        boolean needed = configured || !jobs.declarations().isEmpty();
        if (needed && settings.runsWorker()) {
            builder = Optional.of(
                    custom == null ? DkronWorker.fromSettings(settings::get) : custom.localIfSet(settings::get));
        }
        if (configured && TaskBeans.usesDatabase(context, settings)) {
            // It sends what an earlier process left and guards the worker's tasks, even if nothing has needed it yet.
            tasks = Optional.ofNullable(
                    context.getBeanProvider(DkronTasks.class).getIfUnique());
            tasks.ifPresent(schedulesTasks() ? DkronTasks::requireOutbox : DkronTasks::checkOutbox);
        }
        if (ready) { // a stopped context is started again
            startWorker();
        }
    }

    /** An application with a database that schedules tasks should learn of a missing table now, and not in its first transaction. */
    private boolean schedulesTasks() {
        return Stream.of(context.getBeanNamesForType(DkronTasks.class))
                .anyMatch(name -> context.getBeanFactory().getDependentBeans(name).length > 0);
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return ContextRefreshedEvent.class.isAssignableFrom(type)
                || AvailabilityChangeEvent.class.isAssignableFrom(type);
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false; // a refusal must fail the start
    }

    /** A refused instance must not pass a readiness probe. In a plain context, other listeners finish the start. */
    @Override
    public int getOrder() {
        return hasSpringApplication() ? HIGHEST_PRECEDENCE : LOWEST_PRECEDENCE;
    }

    private boolean hasSpringApplication() {
        return context.getBeanFactory().containsSingleton("springApplicationArguments");
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (!context.equals(event.getSource())) {
            return; // of a child context
        }
        if (event instanceof AvailabilityChangeEvent<?> change) {
            // This follows the runners and all listeners of ApplicationReadyEvent.
            if (change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
                startWorker();
            }
        } else if (!hasSpringApplication()) {
            startWorker(); // no event follows
        } else if (isRunning()) {
            Duration timeout = settings.readyTimeout();
            Thread timer = new Thread(() -> startAfter(timeout), "dkron-spring-ready");
            timer.setDaemon(true);
            timer.start();
        }
    }

    /** An application whose runner never returns never becomes ready. */
    private void startAfter(Duration timeout) {
        try {
            if (!waitEnded.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.log(
                        Level.WARNING,
                        "jobs start although the application is not ready: dkron.ready-timeout of "
                                + timeout.toSeconds() + "s has passed");
                startWorker();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "the Dkron worker could not start, so the application is closed", e);
            context.close();
        }
    }

    private synchronized void startWorker() {
        ready = true;
        waitEnded.countDown();
        if (worker.isEmpty()) {
            worker = builder.map(configured -> configured.start(jobs));
        }
    }

    @Override
    public void stop() {
        synchronized (this) { // waits for a worker that is starting
            builder = Optional.empty();
        }
        waitEnded.countDown();
        worker.ifPresent(DkronWorker::close);
        worker = Optional.empty();
    }

    @Override
    public boolean isRunning() {
        return builder.isPresent();
    }

    /** An outage of Dkron is no fault of the application, and must not make a probe restart it. */
    String health() {
        return switch (worker.map(DkronWorker::status).orElse(DkronWorker.Status.CLOSED)) {
            case CONNECTED -> "UP";
            case REFUSED -> "DOWN";
            default -> "UNKNOWN";
        };
    }

    Map<String, Object> details() {
        Map<String, Object> details = new LinkedHashMap<>();
        worker.ifPresent(running -> {
            details.put("worker", running.id());
            details.put("mode", running.isLocal() ? "local" : "cluster");
            details.put("connection", running.status());
            running.problem().ifPresent(problem -> details.put("problem", problem));
        });
        outboxAge().ifPresent(age -> details.put("outboxAgeSeconds", age.toSeconds()));
        return details;
    }

    /** Empty without an outbox, and before the start. */
    Optional<Duration> outboxAge() {
        return tasks.flatMap(DkronTasks::outboxAge);
    }
}
