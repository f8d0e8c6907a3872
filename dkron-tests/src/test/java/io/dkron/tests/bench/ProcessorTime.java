package io.dkron.tests.bench;

import com.sun.jna.Function;
import com.sun.jna.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What processes have used of the processors, as Linux counts it. */
final class ProcessorTime {
    private static final double TICKS_PER_SECOND = 100;
    /** The index of utime in /proc/PID/stat, counted after the name. It is followed by stime, cutime and cstime. */
    private static final int OWN_TIME = 11;

    private static final int CHILDREN_TIME = 13;

    private ProcessorTime() {}

    /** Seconds of these processes and all below them, those that have ended included. */
    static double of(Collection<Long> roots) {
        return roots.stream()
                        .flatMap(pid -> ProcessHandle.of(pid).stream())
                        .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
                        .mapToLong(ProcessorTime::ticks)
                        .sum()
                / TICKS_PER_SECOND;
    }

    /**
     * Like {@link #of}, but running processes are counted in nanoseconds instead of ticks of 10 ms. This reads their CPU
     * clocks, because a sum of each thread's schedstat would lose the threads that end, as those of the compilers do.
     */
    static double precise(ProcessHandle root) {
        return Stream.concat(Stream.of(root), root.descendants())
                .mapToDouble(process -> clockSeconds(process) + ofEndedChildren(process))
                .sum();
    }

    /** Seconds of the children that this process has waited for, in ticks of 10 ms. */
    static double ofEndedChildren(ProcessHandle process) {
        return ticks(process, CHILDREN_TIME, 2) / TICKS_PER_SECOND;
    }

    /** Zero if the process has ended meanwhile. */
    private static double clockSeconds(ProcessHandle process) {
        int[] clock = new int[1];
        long[] timespec = new long[2];
        boolean read = libc("clock_getcpuclockid", (int) process.pid(), clock) == 0
                && libc("clock_gettime", clock[0], timespec) == 0;
        return read ? timespec[0] + timespec[1] / 1e9 : 0;
    }

    private static int libc(String function, Object... arguments) {
        return Function.getFunction(Platform.C_LIBRARY_NAME, function).invokeInt(arguments);
    }

    /** Its own, and what its children had used when they ended. */
    private static long ticks(ProcessHandle process) {
        return ticks(process, OWN_TIME, 4);
    }

    private static long ticks(ProcessHandle process, int firstField, int count) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return Stream.of(fields)
                    .skip(firstField)
                    .limit(count)
                    .mapToLong(Long::parseLong)
                    .sum();
        } catch (NoSuchFileException e) {
            return 0; // it ended meanwhile, and its parent has its time
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Seconds of the whole machine without this process: counts also processes that have left their parents. */
    static double ofOthers() throws IOException {
        String[] all = Files.readAllLines(Path.of("/proc/stat")).get(0).trim().split("\\s+");
        long busy = IntStream.of(1, 2, 3, 7)
                .mapToLong(column -> Long.parseLong(all[column]))
                .sum();
        return (busy - ticks(ProcessHandle.current())) / TICKS_PER_SECOND;
    }
}
