package io.dkron.tests.bench;

import static org.awaitility.Awaitility.await;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** Counts the work of a server from outside, so that it can measure any build. Needs Linux and {@code strace}. */
final class WorkMeter implements AutoCloseable {
    private final Node server;
    private final Path process;
    private final VirtualMachine jvm;
    private final Path probe;

    /** What is measured. */
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** @param wakeUps how often a thread slept, for another thread, a timer, the network or the disk */
    record Counts(double commits, double wakeUps, double written, double allocated, double processorSeconds) {}

    WorkMeter(Node server) throws IOException, AttachNotSupportedException {
        this.server = server;
        process = Path.of("/proc/" + server.pid());
        jvm = VirtualMachine.attach(Long.toString(server.pid()));
        probe = Files.createTempFile("dkron-bench", ".jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Agent-Class", AllocationProbe.class.getName());
        String entry = AllocationProbe.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(probe), manifest);
                InputStream code = AllocationProbe.class.getResourceAsStream("/" + entry)) {
            jar.putNextEntry(new JarEntry(entry));
            code.transferTo(jar);
        }
    }

    Counts count(Work work) throws IOException, InterruptedException {
        double commits = commits();
        long allocated = allocated();
        long written = field(process.resolve("io"), "wchar:");
        double processor = ProcessorTime.of(List.of(server.pid()));
        Map<Path, Long> sleeps = sleeps();
        work.run();
        long wakeUps = sleeps().entrySet().stream()
                .mapToLong(thread -> thread.getValue() - sleeps.getOrDefault(thread.getKey(), 0L))
                .sum();
        processor = ProcessorTime.of(List.of(server.pid())) - processor;
        written = field(process.resolve("io"), "wchar:") - written;
        allocated = allocated() - allocated;
        return new Counts(commits() - commits, wakeUps, written, allocated, processor);
    }

    /** A pass of its own, since tracing stops the threads and so changes the other counts. */
    long forcedWrites(Work work) throws IOException, InterruptedException {
        Path calls = Files.createTempFile("dkron-bench", ".calls");
        Path console = Files.createTempFile("dkron-bench", ".strace");
        Process strace = new ProcessBuilder(
                        "strace", "-f", "-e", "trace=fsync,fdatasync", "-o", calls.toString(), "-p", "" + server.pid())
                .redirectError(console.toFile())
                .start();
        try {
            await("strace to attach, see " + console)
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> Files.readString(console).contains("attached"));
            work.run();
        } finally {
            strace.destroy();
            strace.waitFor();
        }
        long count = Files.readAllLines(calls).stream()
                .filter(line -> line.contains("sync("))
                .count();
        Files.delete(calls);
        Files.delete(console);
        return count;
    }

    private double commits() {
        return server.metric("dkron_store_commit_seconds_count").orElseThrow();
    }

    private long allocated() throws IOException {
        Path answer = Files.createTempFile("dkron-bench", ".allocated");
        try {
            jvm.loadAgent(probe.toString(), answer.toString());
            return Long.parseLong(Files.readString(answer));
        } catch (AgentLoadException | AgentInitializationException e) {
            throw new IOException("the probe failed", e);
        } finally {
            Files.delete(answer);
        }
    }

    private Map<Path, Long> sleeps() throws IOException {
        Map<Path, Long> sleeps = new HashMap<>();
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            for (Path thread : threads.toList()) {
                try {
                    sleeps.put(thread, field(thread.resolve("status"), "voluntary_ctxt_switches:"));
                } catch (NoSuchFileException e) {
                    continue; // it ended meanwhile
                }
            }
        }
        return sleeps;
    }

    private static long field(Path file, String name) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(name.length()).strip()))
                .sum();
    }

    @Override
    public void close() throws IOException {
        jvm.detach();
        Files.delete(probe);
    }
}
