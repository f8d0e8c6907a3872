package io.dkron.cdi;

import io.dkron.cdi.internal.Environment;
import io.dkron.cdi.internal.WebStartup;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.interceptor.Interceptor;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/** Starts the worker after the application's own observers and listeners, and stops it before its observers. */
@ApplicationScoped
class WorkerLifecycle {
    private static final System.Logger LOG = System.getLogger(WorkerLifecycle.class.getName());
    private static final String MANAGED_EXECUTOR = "java:comp/DefaultManagedExecutorService";

    private Optional<DkronWorker> worker = Optional.empty();
    private Optional<Object> webModule = Optional.empty();

    /** Precedes {@code Startup}. In a web application the event is its servlet context. */
    synchronized void initialized(@Observes @Initialized(ApplicationScoped.class) Object event) {
        if (Environment.hasClass("jakarta.servlet.ServletContext")) {
            webModule = Optional.of(event);
        }
    }

    /** @param custom a builder that the application produces replaces the settings and the choice of the executor */
    synchronized void start(
            @Observes @Priority(Integer.MAX_VALUE) Startup event,
            JobRegistry jobs,
            Instance<DkronWorker.Builder> custom,
            Instance<ExecutorService> executors) {
        // An application whose last job was removed still registers, so that this job is retired.
        boolean needed = !jobs.declarations().isEmpty()
                || Environment.setting("dkron.app").isPresent()
                || !custom.isUnsatisfied();
        if (needed && Environment.runsWorker() && worker.isEmpty()) {
            DkronWorker.Builder builder = custom.isUnsatisfied()
                    ? configured(executors)
                    : custom.get().localIfSet(Environment::setting);
            Runnable start = () -> startOnce(builder, jobs);
            webModule.ifPresentOrElse(module -> WebStartup.afterListeners(module, start), start);
        }
    }

    private synchronized void startOnce(DkronWorker.Builder builder, JobRegistry jobs) {
        if (worker.isEmpty()) { // each module of an EAR has a start
            worker = Optional.of(builder.start(jobs));
        }
    }

    synchronized void stop(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) Shutdown event) {
        worker.ifPresent(DkronWorker::close);
    }

    private static DkronWorker.Builder configured(Instance<ExecutorService> executors) {
        DkronWorker.Builder builder = DkronWorker.fromSettings(Environment::setting);
        managedExecutor(executors).map(FallbackExecutor::new).ifPresent(builder::executor);
        return builder;
    }

    /** Jakarta EE has its executor in JNDI, and Quarkus as a bean. */
    @SuppressWarnings("BanJNDI") // a constant name; @Resource would fail where the server has no managed executor
    private static Optional<Executor> managedExecutor(Instance<ExecutorService> executors) {
        try {
            return Optional.of(InitialContext.doLookup(MANAGED_EXECUTOR));
        } catch (NamingException e) {
            if (executors.isResolvable()) {
                return Optional.of(executors.get());
            }
            LOG.log(Level.WARNING, "jobs run on unmanaged threads, since there is no " + MANAGED_EXECUTOR + ": " + e);
            return Optional.empty();
        }
    }
}
