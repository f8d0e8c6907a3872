package io.dkron.raft;

import io.dkron.agent.disk.DurableText;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * Remembers when this server's copy last had all commits. The modification time of {@code DATA/raft/synced} keeps that across
 * restarts, and can be set on a full disk too. One thread reports; any thread may read the age.
 */
final class SyncMarker {
    private static final Logger LOG = System.getLogger(SyncMarker.class.getName());
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(10);

    private final Path file;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private volatile Sync last;
    private boolean exists;
    private boolean warned;
    private long savedAt;

    /** The copy was {@code age} old at the monotonic time {@code nanos}. */
    private record Sync(Duration age, long nanos) {}

    /** Without the file, the age counts from now. */
    SyncMarker(Path folder, InstantSource clock, LongSupplier nanoTime) {
        this.file = folder.resolve("synced");
        this.clock = clock;
        this.nanoTime = nanoTime;
        exists = Files.exists(file);
        last = new Sync(savedAge(), nanoTime.getAsLong());
        savedAt = last.nanos() - SAVE_INTERVAL.toNanos();
    }

    private Duration savedAge() {
        try {
            Duration age = Duration.between(Files.getLastModifiedTime(file).toInstant(), clock.instant());
            return age.isNegative() ? Duration.ZERO : age;
        } catch (NoSuchFileException e) {
            return Duration.ZERO;
        } catch (IOException e) {
            warn(e);
            return Duration.ZERO;
        }
    }

    /** For how long the copy may have missed commits. */
    Duration age() {
        Sync known = last;
        return known.age().plusNanos(nanoTime.getAsLong() - known.nanos());
    }

    /** The copy has all commits. */
    void inSync() {
        last = new Sync(Duration.ZERO, nanoTime.getAsLong());
        save();
    }

    /** The copy may be behind. Creates a missing file, so that a restart does not reset the age. */
    void outOfSync() {
        if (!exists) {
            save();
        }
    }

    /** No other server can commit, so the copy does not age, also while this one is down. */
    void soleMember() {
        last = new Sync(Duration.ZERO, nanoTime.getAsLong());
        try {
            if (exists) {
                Files.deleteIfExists(file);
                exists = false;
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    private void save() {
        long now = nanoTime.getAsLong();
        if (now - savedAt < SAVE_INTERVAL.toNanos()) {
            return;
        }
        savedAt = now;
        try {
            if (!Files.exists(file)) {
                DurableText.replace(file, "");
            }
            exists = true;
            Files.setLastModifiedTime(file, FileTime.from(clock.instant().minus(age())));
        } catch (IOException e) {
            warn(e);
        }
    }

    private void warn(IOException e) {
        if (!warned) {
            warned = true;
            LOG.log(Level.WARNING, "sync marker not usable file=" + file, e);
        }
    }
}
