package io.dkron.server.leader;

import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.processor.Processor;
import io.dkron.core.processor.ProcessorContext;
import io.dkron.core.text.GoBool;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the processors of an ended execution, in the order of the job's JSON, off the engine's thread. Each gets the
 * original output. If all of them forward it, the original is stored; otherwise the text that the last one without
 * {@code forward} returned. A processor that fails or is not installed does not change the output; it is logged,
 * counted, and named in the result. At the deadline the running processor is interrupted, the others are skipped, and
 * the engine gets what is done so far.
 *
 * <p>A call can hang in spite of the interrupt, as on a network disk that is gone. A processor with several such calls
 * fails at once until they return, so that it does not take the threads of the others.
 */
public final class Processing {
    private static final Logger LOG = System.getLogger(Processing.class.getName());
    private static final String NOT_INSTALLED = "not-installed"; // label of the metric: names in jobs are arbitrary
    private static final int LONGEST_ERROR = 250;
    private static final int MOST_ERRORS = 8;
    private static final int MAX_OVERDUE_CALLS = 8;

    /** Opens the whole output of an ended execution, error line first, up to {@code output-max}. */
    @FunctionalInterface
    public interface WholeOutput {
        InputStream open(Execution execution) throws IOException;
    }

    private final String node;
    private final Function<String, Optional<Processor>> processors;
    private final WholeOutput outputs;
    private final OutboundTls tls;
    private final ExecutorService workers;
    private final ScheduledExecutorService timer;
    private final InstantSource clock;
    private final Consumer<Function<Instant, Event>> engine;
    private final Consumer<String> failures;
    /** The processor in which each is still running after its deadline. */
    private final Map<Handling, String> overdue = new ConcurrentHashMap<>();
    /** To interrupt a thread that hangs in a file channel blocks too, so this needs up to one thread for each worker. */
    private final Executor interrupter = Executors.newCachedThreadPool(DaemonThreads.named("dkron-processor-stop"));

    /**
     * @param node the name of this node
     * @param processors the installed ones, by name
     * @param workers for processors alone, since a stalled receiver can hold all of them
     * @param engine receives events; never refuses one
     * @param failures counts failures by processor, with one common name for all that are not installed
     */
    public Processing(
            String node,
            Function<String, Optional<Processor>> processors,
            WholeOutput outputs,
            OutboundTls tls,
            ExecutorService workers,
            ScheduledExecutorService timer,
            InstantSource clock,
            Consumer<Function<Instant, Event>> engine,
            Consumer<String> failures) {
        this.node = Objects.requireNonNull(node, "node");
        this.processors = Objects.requireNonNull(processors, "processors");
        this.outputs = Objects.requireNonNull(outputs, "outputs");
        this.tls = Objects.requireNonNull(tls, "tls");
        this.workers = Objects.requireNonNull(workers, "workers");
        this.timer = Objects.requireNonNull(timer, "timer");
        this.clock = Objects.requireNonNull(clock, "clock");
        this.engine = Objects.requireNonNull(engine, "engine");
        this.failures = Objects.requireNonNull(failures, "failures");
    }

    /** Starts the processors of an execution. Returns at once; the engine gets the result as an event. */
    public void process(Effect.Process effect) {
        Handling handling = new Handling(effect);
        try {
            Future<?> running = workers.submit(handling);
            Duration left = Duration.between(clock.instant(), effect.deadline());
            timer.schedule(
                    () -> {
                        handling.timeIsUp();
                        if (!running.isDone()) {
                            interrupter.execute(() -> running.cancel(true));
                        }
                    },
                    Math.max(0, left.toMillis()),
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.log(
                    Level.INFO,
                    "processors not run, the node stops execution={0}",
                    effect.execution().id());
        }
    }

    /** The result of one processor. */
    private record Done(Optional<String> replacement, Optional<String> error) {
        private static Done failed(String error) {
            return new Done(Optional.empty(), Optional.of(error));
        }
    }

    /** The processors of one execution. Tells the engine once: at their end, or when the time is up. */
    private final class Handling implements Runnable {
        private final Execution execution;
        private final Map<String, SortedMap<String, String>> wanted;
        private final Deque<String> left;
        private final List<String> errors = new ArrayList<>();
        private Optional<OutputTail> replacement = Optional.empty();
        private boolean reported;
        private boolean running;

        private Handling(Effect.Process effect) {
            this.execution = effect.execution();
            this.wanted = effect.processors();
            this.left = new ArrayDeque<>(wanted.keySet());
        }

        @Override
        public void run() {
            try {
                if (begin()) {
                    runAll();
                }
            } finally {
                end();
            }
        }

        private synchronized boolean begin() {
            running = !reported;
            return running;
        }

        private synchronized void end() {
            running = false;
            overdue.remove(this);
        }

        private void runAll() {
            for (Map.Entry<String, SortedMap<String, String>> each : wanted.entrySet()) {
                Done done = one(execution, each.getKey(), each.getValue());
                boolean forward = GoBool.isTrue(each.getValue().getOrDefault("forward", "false"));
                if (!took(each.getKey(), done, forward)) {
                    return;
                }
            }
            tell();
        }

        /** Takes a processor's result; returns false if the engine has its answer already. */
        private synchronized boolean took(String name, Done done, boolean forward) {
            if (reported) {
                return false;
            }
            left.remove(name);
            done.error().ifPresent(why -> error(name, why));
            if (done.replacement().isPresent() && !forward) {
                byte[] text = done.replacement().get().getBytes(StandardCharsets.UTF_8);
                replacement = Optional.of(OutputTail.whole(text));
            }
            return true;
        }

        private synchronized void timeIsUp() {
            if (!reported) {
                Iterator<String> names = left.iterator();
                if (names.hasNext()) {
                    if (running) {
                        overdue.put(this, left.element());
                    }
                    error(names.next(), "did not end in time");
                }
                names.forEachRemaining(name -> error(name, "not started, the time was up"));
                tell();
            }
        }

        private synchronized void tell() {
            if (!reported) {
                reported = true;
                Optional<OutputTail> stored = replacement;
                List<String> failed = List.copyOf(errors);
                engine.accept(now -> new Event.Processed(now, execution.key(), stored, failed));
            }
        }

        private void error(String name, String why) {
            failures.accept(processors.apply(name).isPresent() ? name : NOT_INSTALLED);
            String text = why.startsWith(name + ":") ? why : name + ": " + why;
            String line = text.replaceAll("\\p{Cntrl}+", " ").strip();
            if (errors.size() < MOST_ERRORS) {
                errors.add(line.length() > LONGEST_ERROR ? line.substring(0, LONGEST_ERROR) + "…" : line);
            }
            LOG.log(
                    Level.WARNING,
                    "processor failed name={0} job={1} execution={2} reason=\"{3}\"",
                    name,
                    execution.job().value(),
                    execution.id(),
                    line);
        }
    }

    private Done one(Execution execution, String name, SortedMap<String, String> config) {
        Optional<Processor> processor = processors.apply(name);
        if (processor.isEmpty()) {
            return Done.failed("not installed on " + node);
        }
        if (Collections.frequency(overdue.values(), name) >= MAX_OVERDUE_CALLS) {
            return Done.failed("not started, earlier calls still hang");
        }
        try {
            return new Done(processor.get().process(new Context(execution, config)), Optional.empty());
        } catch (IOException e) { // processors report failures like this
            return Done.failed(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        } catch (RuntimeException | LinkageError | StackOverflowError e) { // a faulty plug-in must not stop the others
            LOG.log(Level.WARNING, "processor threw an exception name=" + name + " execution=" + execution.id(), e);
            return Done.failed(e.toString());
        }
    }

    /** What a processor can read of an execution. */
    private final class Context implements ProcessorContext {
        private final Execution execution;
        private final SortedMap<String, String> config;

        private Context(Execution execution, SortedMap<String, String> config) {
            this.execution = execution;
            this.config = config;
        }

        @Override
        public Execution execution() {
            return execution;
        }

        @Override
        public SortedMap<String, String> config() {
            return config;
        }

        @Override
        public String reportingNode() {
            return node;
        }

        @Override
        public InputStream output() throws IOException {
            return outputs.open(execution);
        }

        @Override
        public List<X509Certificate> caCertificates() {
            return tls.certificates();
        }
    }
}
