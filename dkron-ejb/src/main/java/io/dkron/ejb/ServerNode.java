package io.dkron.ejb;

import io.dkron.agent.log.ContainerLogHandler;
import io.dkron.agent.process.ProcessBridge;
import io.dkron.core.config.Settings;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import io.dkron.core.store.StoreConnectionFactory;
import io.dkron.server.AfterStop;
import io.dkron.server.Container;
import io.dkron.server.Server;
import io.dkron.server.ServerFactory;
import io.dkron.server.service.cluster.Readiness;
import io.dkron.server.service.model.NotLoadedException;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.naming.InitialContext;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import org.eclipse.microprofile.config.Config;

/**
 * The server of this application. Gives it the container's threads and connections, starts it when the container is
 * ready, and stops it in order.
 */
@ApplicationScoped
public class ServerNode {
    private static final Logger LOG = System.getLogger(ServerNode.class.getName());
    private static final String RUN_EXECUTOR = "concurrent/dkron-runs";

    /** Its threads do not come from the pool that serves requests. */
    @Resource
    private ManagedThreadFactory threads;

    @Resource(lookup = "jca/dkron-store")
    private StoreConnectionFactory stores;

    @Inject
    private Config config;

    private volatile Optional<Server> server = Optional.empty();
    private volatile Optional<ServerFactory> factory = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();
    private volatile Runnable restoreLog = () -> {};
    private final AfterStop afterStop = new AfterStop();

    void start(@Observes Startup event) {
        if (!ProcessBridge.isLaunched()) {
            restoreLog = ContainerLogHandler.install();
        }
        Validated<Settings> settings = new SettingsReading(config).read();
        settings.match(
                valid -> {
                    start(valid);
                    return true;
                },
                problems -> {
                    failed(text(problems));
                    return false;
                });
    }

    @PreDestroy
    void stop() {
        try {
            server.ifPresent(Server::stop);
            factory.ifPresent(ServerFactory::close);
        } finally {
            restoreLog.run();
        }
    }

    /** @throws NotLoadedException if the server has not started yet, or could not start */
    public Server server() {
        return server.orElseThrow(NotLoadedException::new);
    }

    /**
     * Also answers while the server starts: the dashboard is served by then, and needs its path prefix.
     *
     * @throws NotLoadedException if the settings are not valid
     */
    public Settings settings() {
        return server.map(Server::settings)
                .or(() -> new SettingsReading(config).read().match(Optional::of, problems -> Optional.empty()))
                .orElseThrow(NotLoadedException::new);
    }

    /** Whether the node is ready, and why not; also answers if the server could not start. */
    public Readiness readiness() {
        return server.map(s -> s.cluster().readiness())
                .orElseGet(() -> new NotStarted(failure.orElse("the node is starting")));
    }

    /** Whether the engine makes progress; true while there is none yet. */
    public boolean alive() {
        return server.map(Server::alive).orElse(true);
    }

    private void start(Settings settings) {
        if (!ProcessBridge.isLaunched()) {
            settings.warnings().forEach(warning -> LOG.log(Level.WARNING, "{0}", warning));
        }
        try {
            ServerFactory opened =
                    new ServerFactory(settings, new Container(threads, runExecutor(), stores), this::fatal);
            factory = Optional.of(opened);
            ServerFactory.Made made = opened.make();
            made.server().start();
            server = Optional.of(made.server());
            ProcessBridge.onStop(() -> stopInOrder(made.server()));
            ProcessBridge.onReload(made.reload()::apply);
            ProcessBridge.started(made.server().cluster().readiness()::reasonsToRefuseChanges);
        } catch (IOException | NamingException | RuntimeException e) {
            LOG.log(Level.DEBUG, "node not started", e);
            failed(String.valueOf(e.getMessage()));
        }
    }

    /** Not injected, since the application would then not start with a server.xml that lacks it. */
    @SuppressWarnings("BanJNDI") // both names are constants
    private static ManagedExecutorService runExecutor() throws NamingException {
        try {
            return InitialContext.doLookup(RUN_EXECUTOR);
        } catch (NameNotFoundException e) {
            LOG.log(Level.INFO, "runs use the default managed executor, server.xml has no {0}", RUN_EXECUTOR);
            return InitialContext.doLookup("java:comp/DefaultManagedExecutorService");
        }
    }

    private int stopInOrder(Server running) {
        try {
            return running.stop();
        } finally {
            afterStop.run();
        }
    }

    /** Work that is done after the launcher has stopped the node, but not if only the container stops it. */
    public AfterStop afterStop() {
        return afterStop;
    }

    /** Ends the process, since the node cannot be a member. */
    private void fatal(String reason) {
        LOG.log(Level.ERROR, "node exits reason=\"{0}\"", reason);
        ProcessBridge.because(reason);
        Thread stopper = threads.newThread(() -> {
            server.ifPresent(Server::stop);
            ProcessBridge.exit(1);
        });
        try {
            stopper.start();
        } catch (OutOfMemoryError e) { // at a limit on processes; the launcher's own thread then stops the node
            ProcessBridge.exit(1);
        }
    }

    private void failed(String reason) {
        failure = Optional.of(reason);
        LOG.log(Level.ERROR, "node not started reason=\"{0}\"", reason);
        ProcessBridge.failed(reason);
    }

    private static String text(List<Problem> problems) {
        return problems.stream()
                .map(p -> p.field().isEmpty() ? p.message() : p.field() + ": " + p.message())
                .collect(Collectors.joining("; "));
    }

    /** The readiness of a node that has not started. */
    private record NotStarted(String reason) implements Readiness {
        @Override
        public Optional<String> storeTrouble() {
            return Optional.of(reason);
        }

        @Override
        public List<String> reasons() {
            return List.of(reason);
        }

        @Override
        public boolean started() {
            return false;
        }

        @Override
        public boolean stopping() {
            return false;
        }
    }
}
