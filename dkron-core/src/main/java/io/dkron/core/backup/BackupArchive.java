package io.dkron.core.backup;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A verified backup, seen as the state of the store at one commit. Memory holds only the keys that changed while the
 * backup was taken; the records are read from the file each time.
 */
public final class BackupArchive {
    private static final int BYTES_PER_KEY = 120; // of a map entry, without the key's text

    /** The backup file, which must not change. */
    @FunctionalInterface
    public interface Source {
        /** A new stream from the start. */
        InputStream open() throws IOException;
    }

    private final Source source;
    private final Map<String, Long> lastChanges = new HashMap<>(); // line numbers by key
    private final BackupInfo info;
    private long memory;

    /**
     * Reads the whole file once.
     *
     * @param maxMemory in bytes
     * @throws BackupException if it is not a complete, undamaged backup, or needs more memory
     */
    public BackupArchive(Source source, long maxMemory) throws IOException {
        this.source = source;
        this.info = BackupReader.read(source.open(), line -> {
            if (line.change() && lastChanges.put(line.key(), line.number()) == null) {
                memory += BYTES_PER_KEY + line.key().length();
                requireMemory(maxMemory);
            }
        });
    }

    private void requireMemory(long maxMemory) {
        if (memory > maxMemory) {
            throw new BackupException(
                    BackupException.Reason.TOO_LARGE,
                    "more than " + lastChanges.size() + " records changed while this backup was taken, which is too"
                            + " many for this server's memory: give the servers more, for example with"
                            + " DKRON_JAVA_OPTS=-Xmx1g");
        }
    }

    public BackupInfo info() {
        return info;
    }

    /** Passes on each record once, in no particular order. Keys come without the keyspace. */
    public void forEach(BiConsumer<String, byte[]> records) throws IOException {
        BackupReader.read(source.open(), line -> {
            if (lastChanges.getOrDefault(line.key(), line.number()) == line.number()) {
                line.value().ifPresent(value -> records.accept(line.key(), value));
            }
        });
    }
}
