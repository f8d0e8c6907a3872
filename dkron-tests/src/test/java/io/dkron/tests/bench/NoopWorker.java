package io.dkron.tests.bench;

import io.dkron.tests.bench.Contender.Lateness;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobRegistry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;

/** A worker in a JVM of its own, with the JVM's defaults like the peers. Its one method notes how late it started. */
public final class NoopWorker implements AutoCloseable {
    static final String APP = "bench";
    static final String METHOD = "noop";

    // As db-scheduler is set: 20 threads, and 20 times as many runs fetched ahead.
    private static final int THREADS = 20;
    private static final int SLOTS = 400;

    private record Start(Instant due, Instant at) {}

    private final Process process;

    private NoopWorker(Process process) {
        this.process = process;
    }

    /** Returns when the worker has registered. */
    static NoopWorker start(String server) {
        try {
            NoopWorker worker = new NoopWorker(new ProcessBuilder(
                            "java", "-cp", System.getProperty("java.class.path"), NoopWorker.class.getName(), server)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start());
            worker.lateSince(Instant.now());
            return worker;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Of the runs that were due from this instant on. */
    Lateness lateSince(Instant since) {
        try {
            process.outputWriter().append(since + "\n").flush();
            String answer = process.inputReader().readLine();
            if (answer == null) {
                throw new IllegalStateException("the worker has ended");
            }
            return Lateness.parse(answer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** The worker's process. It answers each instant on its input with the lateness since then. */
    public static void main(String[] args) throws IOException {
        Queue<Start> starts = new ConcurrentLinkedQueue<>();
        DkronWorker.builder(APP, args[0])
                .slots(SLOTS)
                .executor(Executors.newFixedThreadPool(THREADS))
                .start(new JobRegistry()
                        .add(
                                JobDeclaration.named(METHOD).withTasks(SLOTS),
                                run -> starts.add(new Start(run.scheduledAt(), Instant.now()))));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Instant since = Instant.parse(line);
            Samples late = new Samples(starts.stream()
                    .filter(start -> !start.due().isBefore(since))
                    .map(start -> Duration.between(start.due(), start.at()).toNanos() / 1e6)
                    .toList());
            starts.clear();
            System.out.println(late.median() + " " + late.quantile(0.99));
        }
        System.exit(0); // the benchmark has ended, and the worker's threads would go on
    }
}
