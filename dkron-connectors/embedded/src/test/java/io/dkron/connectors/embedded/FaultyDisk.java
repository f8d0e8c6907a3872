package io.dkron.connectors.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The disk of a process that runs {@link NumberedBatches}, simulated below the JVM by {@code faulty-disk.c}. It relies on RocksDB only
 * appending to its files.
 */
final class FaultyDisk {
    private final Path library;
    private final Path records;
    private final Path folder;
    private final Map<String, Long> forcedSizes = new HashMap<>();
    private final Map<String, List<String>> forcedEntries = new HashMap<>();

    /** @param folder what it contains now counts as forced */
    FaultyDisk(Path library, Path folder) throws IOException {
        this.library = library;
        this.folder = Files.createDirectories(folder).toRealPath();
        records = Files.createTempDirectory(folder.getParent(), "records");
        Files.createDirectory(records.resolve("inodes"));
        Files.createFile(records.resolve("journal"));
        noteAsForced(this.folder);
    }

    static Path compile(Path into) throws IOException, InterruptedException {
        assumeTrue(Files.exists(Path.of("/proc/self/fd")), "needs Linux");
        Path source = into.resolve("faulty-disk.c");
        try (InputStream text = FaultyDisk.class.getResourceAsStream("faulty-disk.c")) {
            Files.copy(text, source);
        }
        Path library = into.resolve("faulty-disk.so");
        Process compiler = new ProcessBuilder(
                        "cc",
                        "-std=c23",
                        "-Wall",
                        "-Wextra",
                        "-Werror",
                        "-shared",
                        "-fPIC",
                        "-o",
                        library.toString(),
                        source.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(compiler.getInputStream().readAllBytes(), UTF_8);
        assertThat(compiler.waitFor()).as(said).isZero();
        return library;
    }

    private void noteAsForced(Path at) throws IOException {
        List<String> entries = new ArrayList<>();
        for (Path file : NumberedBatches.filesIn(at)) {
            String inode = Files.isDirectory(file)
                    ? "folder"
                    : Files.getAttribute(file, "unix:ino").toString();
            entries.add(file.getFileName() + "=" + inode);
            if (Files.isDirectory(file)) {
                noteAsForced(file);
            } else {
                Files.createLink(records.resolve("inodes/" + inode), file);
                forcedSizes.put(inode, Files.size(file));
            }
        }
        forcedEntries.put(at.toString(), entries);
    }

    /** @param command of {@link NumberedBatches} */
    Process start(Map<String, String> faults, String... command) throws IOException {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + records,
                "-cp",
                System.getProperty("java.class.path"),
                NumberedBatches.class.getName(),
                folder.toString()));
        line.addAll(List.of(command));
        ProcessBuilder builder =
                new ProcessBuilder(line).redirectError(records.resolve("errors").toFile());
        builder.environment().putAll(faults);
        builder.environment()
                .putAll(Map.of(
                        "LD_PRELOAD",
                        library.toString(),
                        "DISK_FOLDER",
                        folder.toString(),
                        "DISK_RECORDS",
                        records.toString()));
        return builder.start();
    }

    String errors() throws IOException {
        return Files.readString(records.resolve("errors"));
    }

    /** Writes what a power failure leaves: all that was forced, and by chance the beginning of the rest, or that with a hole. */
    Path afterPowerFailure(Path to, Random random) throws IOException {
        for (String line : Files.readAllLines(records.resolve("journal"))) {
            List<String> words = List.of(line.split(" "));
            if (line.startsWith("file") && line.endsWith(" end")) {
                forcedSizes.put(words.get(1), Long.parseLong(words.get(2)));
            } else if (line.startsWith("folder") && line.endsWith(" end")) {
                forcedEntries.put(words.get(1), words.subList(2, words.size() - 1));
            }
        }
        restore(folder, to, random);
        Files.deleteIfExists(to.resolve("dkron.mark"));
        if (Files.exists(folder.resolve("dkron.mark"))) { // never forced, and at its worst when it is newest
            Files.copy(folder.resolve("dkron.mark"), to.resolve("dkron.mark"));
        }
        return to;
    }

    private void restore(Path from, Path to, Random random) throws IOException {
        Files.createDirectory(to);
        for (String entry : forcedEntries.getOrDefault(from.toString(), List.of())) {
            String name = entry.substring(0, entry.indexOf('='));
            String inode = entry.substring(name.length() + 1);
            if (inode.equals("folder")) {
                restore(from.resolve(name), to.resolve(name), random);
                continue;
            }
            byte[] written = Files.readAllBytes(records.resolve("inodes/" + inode));
            int forced = (int) Math.min(written.length, forcedSizes.getOrDefault(inode, 0L));
            int kept = random.nextBoolean() ? forced : random.nextInt(forced, written.length + 1);
            if (random.nextBoolean()) {
                int hole = random.nextInt(forced, kept + 1);
                Arrays.fill(written, hole, Math.min(kept, hole + 4096), (byte) 0);
            }
            Files.write(to.resolve(name), Arrays.copyOf(written, kept));
        }
    }

    void deleteRecords() throws IOException {
        Folders.delete(records);
    }
}
