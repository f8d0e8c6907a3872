package io.dkron.cli.launch;

import io.dkron.agent.disk.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The directory below the data directory where Liberty keeps its caches and its log. The caches recognise changed files
 * by their modification time, which is the same in all our builds, so they are deleted whenever the build changes, and after a crash. They
 * are replaced by the caches that {@code dkron optimize} created in the distribution, if those belong to this build.
 */
final class LibertyOutput {
    private static final Logger LOG = System.getLogger(LibertyOutput.class.getName());
    private static final String BUILD = "build.id";
    /** Contains the caches. The rest is logs and locks. */
    private static final Path KNOWN = Path.of("dkron", "workarea");

    /** Left by a crash. Liberty would discard its caches, which may be half written, and build them anew. */
    private static final Path RUNNING = KNOWN.resolve(".sRunning");

    /** With less, Liberty may write its caches in part, and then hangs as it starts. */
    private static final long MIN_FREE_BYTES = 8L << 20;

    private LibertyOutput() {}

    /** @throws IOException if the disk has too few free bytes for a start */
    static void requireRoom(File disk) throws IOException {
        if (isFull(disk)) {
            throw new IOException("its disk has only " + disk.getUsableSpace()
                    + " bytes left; free space, and start the server again");
        }
    }

    /** Some file systems report no size at all. */
    private static boolean isFull(File disk) {
        return disk.getTotalSpace() > 0 && disk.getUsableSpace() < MIN_FREE_BYTES;
    }

    /** Call it after Liberty has stopped, which is when it saves its caches. */
    static void dropCachesIfFull(Path output, File disk) throws IOException {
        if (isFull(disk)) {
            delete(output.resolve(KNOWN));
        }
    }

    /**
     * Returns the directory, with caches that match this build.
     *
     * @param cache the distribution's cache directory, which need not exist
     */
    static Path prepare(Path data, Path server, Path cache) throws IOException {
        Path output = data.resolve("liberty");
        Path stamp = output.resolve(BUILD);
        String build = Files.readString(server.resolve(BUILD)) + " " + server + " " + Runtime.version();
        if (!Files.exists(stamp) || !Files.readString(stamp).equals(build)) {
            delete(output);
            PrivateFiles.folder(output);
            takePrepared(cache, build, output);
            Files.writeString(stamp, build);
        } else if (Files.exists(output.resolve(RUNNING))) {
            Path discarded = output.resolve("workarea.discarded"); // half of them without the marker would be used
            delete(discarded);
            Files.move(output.resolve(KNOWN), discarded);
            delete(discarded);
            takePrepared(cache, build, output);
        }
        return output;
    }

    private static void takePrepared(Path cache, String build, Path output) throws IOException {
        if (!Files.isDirectory(cache)) {
            return;
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(cache, "*.runtime")) {
            for (Path each : all) {
                if (Files.readString(each.resolve(BUILD)).equals(build)) {
                    Path partial = output.resolve("workarea.partial"); // a crash must not leave half of them in use
                    delete(partial);
                    copy(each.resolve(KNOWN), partial);
                    Files.createDirectories(output.resolve(KNOWN).getParent());
                    Files.move(partial, output.resolve(KNOWN));
                    return;
                }
            }
        } catch (IOException | DirectoryIteratorException | UncheckedIOException e) {
            // They may have been replaced meanwhile. The start takes a second longer without them.
            LOG.log(Level.DEBUG, "prepared caches not used cache=" + cache, e);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> {
                try {
                    Files.delete(file);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
