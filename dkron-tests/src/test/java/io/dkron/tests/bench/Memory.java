package io.dkron.tests.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The memory of processes, as Linux counts it. */
final class Memory {
    private Memory() {}

    /**
     * The proportional set size (PSS) of a process and all below it, in megabytes. A page that several processes share
     * is divided among them, so it counts once in the sum. Unrelated processes that map the same files, such as other
     * JVMs, lower the figure.
     */
    static long pss(long pid) {
        return ProcessHandle.of(pid).stream()
                        .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
                        .mapToLong(Memory::kilobytes)
                        .sum()
                / 1024;
    }

    private static long kilobytes(ProcessHandle process) {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid() + "/smaps_rollup")).stream()
                    .filter(line -> line.startsWith("Pss:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D+", "")))
                    .sum();
        } catch (IOException e) {
            if (hasEnded(process)) {
                return 0;
            }
            throw new UncheckedIOException(e);
        }
    }

    /** Also true for a zombie, which Java considers alive, and whose memory map cannot be read. */
    private static boolean hasEnded(ProcessHandle process) {
        try {
            return !Files.readString(Path.of("/proc/" + process.pid() + "/status"))
                    .contains("VmSize:");
        } catch (IOException e) {
            return true;
        }
    }
}
