package io.dkron.agent.executor.broker;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallRun;
import io.dkron.agent.executor.call.Secrets;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.agent.process.JarFolder;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.CallTimeout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs jobs that post a message. Each run has a connection and a thread of its own. Safe for many threads. */
public final class BrokerExecutor implements Executor, AutoCloseable {
    private static final int AT_ONCE = 16;
    private static final int CAUSES = 4;

    private final Broker broker;
    private final Callable<Publisher> client;
    private final ThreadPoolExecutor threads;
    private Optional<Publisher> loaded = Optional.empty();

    /** @param client called by the first run */
    public BrokerExecutor(Broker broker, Callable<Publisher> client) {
        this.broker = broker;
        this.client = client;
        threads = DaemonThreads.pool(DaemonThreads.numbered("dkron-" + broker.text()), AT_ONCE);
    }

    /** @param folder holds the jars of the client */
    public static BrokerExecutor in(Path folder, Broker broker) {
        return new BrokerExecutor(
                broker,
                () -> JarFolder.load(folder, broker.publisher(), Publisher.class)
                        .getConstructor()
                        .newInstance());
    }

    @Override
    public String name() {
        return broker.text();
    }

    @Override
    public boolean takesPayload(RunOrder order) {
        return true;
    }

    @Override
    public List<ConfigKey> keys() {
        return broker.keys();
    }

    @Override
    public Run start(RunContext context) {
        Map<String, String> config = broker.config(context.order());
        StringBuilder fault = new StringBuilder("timeout ");
        Optional<Duration> timeout = CallTimeout.parse(
                config.getOrDefault("timeout", "").strip(), context.order().timeout(), fault::append);
        if (timeout.isEmpty()) {
            return CallRun.failed(context, fault.toString());
        }
        CallRun run = new CallRun(context, "message to " + config.getOrDefault(broker.target(), ""), timeout.get());
        BrokerJob job = new BrokerJob(run, config, context.order().timeLimit(timeout.filter(time -> !time.isZero())));
        Future<?> work = threads.submit(() -> publish(run, job));
        run.aborting(() -> work.cancel(true));
        return run;
    }

    private void publish(CallRun run, BrokerJob job) {
        Runnable end;
        try {
            Publisher publisher = publisher();
            Thread.currentThread().setContextClassLoader(publisher.getClass().getClassLoader());
            run.print(publisher.publish(job));
            end = run::succeed;
        } catch (BadConfigException e) {
            end = () -> run.fail(e.getMessage());
        } catch (Exception | LinkageError e) {
            end = () -> run.fail(name() + ": " + reason(e));
        }
        // Not on this thread: the end of the run interrupts it, which would close the files that the result is written
        // to.
        run.context().workers().execute(end);
    }

    private synchronized Publisher publisher() throws Exception {
        if (loaded.isEmpty()) {
            loaded = Optional.of(client.call());
        }
        return loaded.get();
    }

    private static String reason(Throwable failure) {
        String said = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES)
                .filter(each -> each.getMessage() != null && !each.getMessage().equals(String.valueOf(each.getCause())))
                .map(Throwable::getMessage)
                .distinct()
                .collect(Collectors.joining(": "));
        return said.isEmpty() ? failure.getClass().getSimpleName() : Secrets.url(said);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
