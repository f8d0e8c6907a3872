package io.dkron.tests.bench;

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

    /** Its own, and what its children had used when they ended. */
    private static long ticks(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return Stream.of(fields)
                    .skip(11)
                    .limit(4)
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
