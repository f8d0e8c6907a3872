package io.dkron.cdi;

import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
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
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** Starts the worker after the application's own observers, and stops it before them. */
@ApplicationScoped
class WorkerLifecycle {
    private static final System.Logger LOG = System.getLogger(WorkerLifecycle.class.getName());
    private static final String MANAGED_EXECUTOR = "java:comp/DefaultManagedExecutorService";

    private Optional<DkronWorker> worker = Optional.empty();

    /** @param custom a builder that the application produces replaces the settings and the choice of the executor */
    synchronized void start(
            @Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) Startup event,
            JobRegistry jobs,
            Instance<DkronWorker.Builder> custom,
            Instance<ExecutorService> executors) {
        Config config = ConfigProvider.getConfig();
        // An application whose last job was removed still registers, so that this job is retired.
        boolean needed =
                !jobs.declarations().isEmpty() || setting(config, "dkron.app").isPresent() || !custom.isUnsatisfied();
        boolean enabled =
                config.getOptionalValue("dkron.enabled", Boolean.class).orElse(true);
        if (needed && enabled && worker.isEmpty()) { // each module of an EAR has a start
            DkronWorker.Builder builder = custom.isUnsatisfied() ? configured(config, executors) : custom.get();
            worker = Optional.of(builder.start(jobs));
        }
    }

    synchronized void stop(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) Shutdown event) {
        worker.ifPresent(DkronWorker::close);
    }

    private static DkronWorker.Builder configured(Config config, Instance<ExecutorService> executors) {
        DkronWorker.Builder builder = DkronWorker.fromSettings(key -> setting(config, key));
        managedExecutor(executors).ifPresent(builder::executor);
        return builder;
    }

    private static Optional<String> setting(Config config, String key) {
        Optional<String> value = config.getOptionalValue(key, String.class);
        return key.equals("dkron.version") ? value.or(() -> setting(config, "quarkus.application.version")) : value;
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
