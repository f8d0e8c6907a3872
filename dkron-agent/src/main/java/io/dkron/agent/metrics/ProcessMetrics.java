package io.dkron.agent.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.dkron.agent.log.LogBuffer;
import io.dkron.agent.metrics.MetricSet.Kind;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/** What this process uses, under the names of Prometheus' clients and of the original Dkron. Stateless. */
final class ProcessMetrics {
    private static final Logger LOG = System.getLogger(ProcessMetrics.class.getName());
    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");

    private ProcessMetrics() {}

    static void write(MetricSet out) {
        Runtime runtime = Runtime.getRuntime();
        Duration collecting = Duration.ofMillis(collections(GarbageCollectorMXBean::getCollectionTime));
        out.single(
                        Kind.GAUGE,
                        "dkron_runtime_alloc_bytes",
                        "Heap in use.",
                        runtime.totalMemory() - runtime.freeMemory())
                .single(Kind.GAUGE, "dkron_runtime_sys_bytes", "Heap taken from the system.", runtime.totalMemory())
                .single(Kind.GAUGE, "dkron_runtime_max_bytes", "Limit of the heap.", runtime.maxMemory())
                .single(
                        Kind.GAUGE,
                        "dkron_runtime_num_goroutines",
                        "Threads.",
                        ManagementFactory.getThreadMXBean().getThreadCount())
                .single(
                        Kind.GAUGE,
                        "dkron_runtime_total_gc_runs",
                        "Garbage collections.",
                        collections(GarbageCollectorMXBean::getCollectionCount))
                .single(
                        Kind.GAUGE,
                        "dkron_runtime_total_gc_pause_ns",
                        "Time spent collecting garbage.",
                        collecting.toNanos())
                .single(Kind.COUNTER, "dkron_runtime_gc_seconds_total", "Time spent collecting garbage.", collecting)
                .single(
                        Kind.COUNTER,
                        "dkron_log_lines_dropped_total",
                        "Log lines that were dropped or could not be written.",
                        LogBuffer.droppedLines())
                .single(
                        Kind.GAUGE,
                        "process_start_time_seconds",
                        "Start of the process, since 1970.",
                        Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getStartTime()));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            out.single(
                            Kind.COUNTER,
                            "process_cpu_seconds_total",
                            "Processor time, without that of jobs.",
                            Duration.ofNanos(system.getProcessCpuTime()))
                    .single(Kind.GAUGE, "process_open_fds", "Open files.", system.getOpenFileDescriptorCount())
                    .single(Kind.GAUGE, "process_max_fds", "Limit of open files.", system.getMaxFileDescriptorCount())
                    .single(
                            Kind.GAUGE,
                            "process_virtual_memory_bytes",
                            "Virtual memory.",
                            system.getCommittedVirtualMemorySize());
        }
        try {
            RESIDENT.matcher(Files.readString(Path.of("/proc/self/status")))
                    .results()
                    .forEach(found -> out.single(
                            Kind.GAUGE,
                            "process_resident_memory_bytes",
                            "Resident memory.",
                            Long.parseLong(found.group(1)) << 10));
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "resident memory unknown", e);
        }
    }

    private static long collections(ToLongFunction<GarbageCollectorMXBean> part) {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(part)
                .filter(n -> n > 0) // -1 where the collector does not say
                .sum();
    }
}
