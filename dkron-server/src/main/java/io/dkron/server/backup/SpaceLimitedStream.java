package io.dkron.server.backup;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Writes a backup to the disk of the server's data without filling it. All backups together may be as large as the space that stays
 * free, which the store needs to grow and to compact its files. Old backups are deleted to make room, except the newest. The size of
 * a backup is not known in advance, so this checks while it writes. For one thread.
 */
final class SpaceLimitedStream extends FilterOutputStream {
    /** Twice the free space below which a node refuses runs. */
    static final long MIN_FREE = 128L << 20;

    private static final long CHECK_INTERVAL = 1 << 20;

    private final BackupDisk disk;
    private final Path folder;
    private final Deque<Path> old;
    private long written;
    private long granted;

    /** @param old this server's backups in the folder, newest first */
    SpaceLimitedStream(OutputStream out, BackupDisk disk, Path folder, List<Path> old) {
        super(out);
        this.disk = disk;
        this.folder = folder;
        this.old = new ArrayDeque<>(old);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (written + length > granted) {
            granted = written + Math.max(length, CHECK_INTERVAL);
            makeRoom();
        }
        out.write(bytes, offset, length);
        written += length;
    }

    private void makeRoom() throws IOException {
        long free = disk.freeBytes(folder) - (granted - written);
        long newest = old.isEmpty() ? 0 : size(old.getFirst());
        long deletable =
                old.stream().skip(1).mapToLong(SpaceLimitedStream::size).sum();
        if (!fits(granted + newest, free + deletable)) {
            throw new IOException("it would leave too little space on the disk of the data directory;"
                    + " free some, or set backup-dir to another disk");
        }
        while (old.size() > 1 && !fits(granted + newest + deletable, free)) {
            Path oldest = old.removeLast();
            long size = size(oldest);
            Files.deleteIfExists(oldest);
            deletable -= size;
            free += size;
        }
    }

    private static boolean fits(long backups, long free) {
        return free >= Math.max(MIN_FREE, backups);
    }

    /** Zero if somebody has deleted the file meanwhile. */
    private static long size(Path file) {
        return file.toFile().length();
    }
}
