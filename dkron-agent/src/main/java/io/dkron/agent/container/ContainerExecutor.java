package io.dkron.agent.container;

import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.ContainerKeys;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunResult;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.problem.Validated;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs jobs as containers, which outlive the node (protocol P35). A run has two threads, one of them for its log; that is
 * little beside a container, and {@code max-runs} bounds them. Safe for many threads.
 */
public final class ContainerExecutor implements Executor, AutoCloseable {
    private static final Logger LOG = System.getLogger(ContainerExecutor.class.getName());
    private static final int CLOSE_SECONDS = 2;

    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.numbered("dkron-container"));
    /** The runs whose results are not in the journal, by the names of their containers. */
    private final Map<String, ContainerRun> open = new ConcurrentHashMap<>();

    private final ContainerHost host;
    private final ContainerRemover remover;

    /**
     * Does not need the engine to be there yet.
     *
     * @param node the id of the node's data directory
     */
    public ContainerExecutor(String node, Path socket, ContainerPolicy policy) {
        host = new ContainerHost(node, new EngineTransport(socket), new MountGuard(policy), policy, threads);
        remover = new ContainerRemover(host, open::containsKey);
    }

    @Override
    public String name() {
        return ContainerConfig.EXECUTOR;
    }

    @Override
    public boolean takesPayload(RunOrder order) {
        return true;
    }

    @Override
    public List<ConfigKey> keys() {
        return ContainerKeys.all();
    }

    @Override
    public boolean outlivesNode() {
        return true;
    }

    @Override
    public Run start(RunContext context) {
        return begin(context, false);
    }

    @Override
    public Optional<Run> adopt(RunContext context) {
        return Optional.of(begin(context, true));
    }

    @Override
    public void recovered() {
        remover.start();
    }

    private Run begin(RunContext context, boolean adopted) {
        ContainerRun run = new ContainerRun(context, adopted);
        open.put(run.name, run);
        unlessClosed(run::supervise);
        return run;
    }

    private void unlessClosed(Runnable work) {
        try {
            threads.execute(work);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "container left to the next start of the node", e);
        }
    }

    /** Stops watching the containers; they go on. */
    @Override
    public void close() {
        open.values().forEach(run -> run.control.detach());
        remover.close();
        threads.shutdown();
        boolean ended = awaitThreads(); // for removals in progress
        host.transport().close();
        if (!ended && !awaitThreads()) {
            LOG.log(Level.WARNING, "threads of container runs have not ended");
        }
    }

    private boolean awaitThreads() {
        try {
            return threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private final class ContainerRun implements Run {
        private final RunContext context;
        private final boolean adopted;
        private final String name;
        private final RunControl control = new RunControl();
        private final CompletableFuture<RunResult> result = new CompletableFuture<>();

        ContainerRun(RunContext context, boolean adopted) {
            this.context = context;
            this.adopted = adopted;
            this.name = ContainerLabels.name(host.node(), context.order());
        }

        void supervise() {
            Validated<ContainerConfig> config = ContainerConfig.parse(
                    context.order().config(), context.order().timeout());
            try {
                end(
                        config.problems().isEmpty()
                                ? new ContainerSupervisor(host, context, config.orThrow(), control, adopted).supervise()
                                : failed(
                                        Reason.NOT_STARTED,
                                        config.problems().stream()
                                                .map(problem -> problem.field() + " " + problem.message())
                                                .collect(Collectors.joining("; "))));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // the next start of the node goes on
            } catch (IOException | RuntimeException | Error e) {
                if (!control.isDetached()) {
                    LOG.log(
                            Level.ERROR,
                            "container run failed execution=" + context.order().id(),
                            e);
                }
                end(failed(Reason.OUTCOME_UNKNOWN, e.toString()));
            }
        }

        /** After the node began to stop, a failure may be only that of its closed connections. */
        private void end(RunResult end) {
            if (!control.isDetached()) {
                result.complete(end);
            }
        }

        private RunResult failed(Reason reason, String why) {
            Instant now = context.clock().instant();
            return new RunResult(
                    ExecutionState.FAILED, now, now, "docker: " + EngineTransport.oneLine(why), Termination.of(reason));
        }

        @Override
        public CompletionStage<RunResult> result() {
            return result.minimalCompletionStage();
        }

        @Override
        public void stop(StopReason reason) {
            control.stop(reason);
        }

        @Override
        public boolean isStarting() {
            return !control.hasStarted();
        }

        @Override
        public void recorded() {
            control.detach(); // the node may have ended the run without us
            open.remove(name);
            unlessClosed(() -> remover.remove(name));
        }
    }
}
