package io.dkron.tests.stock;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarOutputStream;
import java.util.zip.ZipEntry;

/**
 * A plug-in whose runs each hold a thread. A run creates {@code JOB.started} in the directory {@code gate} of its
 * configuration, waits for the file {@code open} there, and prints the highest number of runs that have waited at once.
 */
public final class BlockingExecutor implements Executor {
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger peak = new AtomicInteger();

    private record Blocked(CompletionStage<RunResult> result) implements Run {
        @Override
        public void stop(StopReason reason) {}
    }

    /** Writes the plug-in's jar into the directory. */
    static void install(Path plugins) throws IOException {
        Path file = Files.createDirectories(plugins).resolve("blocking.jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file))) {
            jar.putNextEntry(new ZipEntry("META-INF/services/" + Executor.class.getName()));
            jar.write(BlockingExecutor.class.getName().getBytes(StandardCharsets.UTF_8));
            for (Class<?> type : BlockingExecutor.class.getNestMembers()) {
                String name = type.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new ZipEntry(name));
                try (InputStream code = type.getResourceAsStream("/" + name)) {
                    code.transferTo(jar);
                }
            }
        }
    }

    @Override
    public String name() {
        return "blocking";
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of();
    }

    @Override
    public Run start(RunContext context) {
        return new Blocked(CompletableFuture.supplyAsync(() -> block(context), context.workers()));
    }

    private RunResult block(RunContext context) {
        Instant began = context.clock().instant();
        Path gate = Path.of(context.order().config().get("gate"));
        peak.accumulateAndGet(waiting.incrementAndGet(), Math::max);
        try {
            Files.createFile(gate.resolve(context.order().job().value() + ".started"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        while (!Files.exists(gate.resolve("open")) && Files.exists(gate)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
        waiting.decrementAndGet();
        byte[] output = String.valueOf(peak.get()).getBytes(StandardCharsets.UTF_8);
        context.output().write(output, 0, output.length);
        return new RunResult(ExecutionState.SUCCESS, began, context.clock().instant(), "");
    }
}
