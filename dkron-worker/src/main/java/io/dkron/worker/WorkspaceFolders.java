package io.dkron.worker;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The workspaces on a volume that this worker shares with other workers and nodes. Each is the folder {@code DIRECTORY/ID}, and its
 * modification time tells all of them when a run last used it. Other names in the directory are left alone. Thread-safe.
 */
final class WorkspaceFolders implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DkronWorker.class.getName());
    private static final Pattern ID = Pattern.compile("[0-9a-f][0-9a-f-]{0,63}");

    /** The ids that servers make. Only these expire, so that a folder such as {@code db} or {@code 2024} never does. */
    private static final Pattern SERVER_ID = Pattern.compile("[0-9a-f]{12}-[0-9a-f]{16}(-1)?-[0-9a-f]{12}");

    private static final String DELETED = ".deleted-";
    private static final Duration RETENTION = Duration.ofDays(14);
    private static final long MIN_FREE_BYTES = 100 << 20;
    private static final int MAX_QUEUED = 10_000;
    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private final Path directory;
    private final ScheduledThreadPoolExecutor cleaner;
    private final List<Path> inUse = new CopyOnWriteArrayList<>(); // once for each run

    private interface FileAction {
        void run() throws IOException;
    }

    /** @throws IllegalArgumentException if the directory is missing: creating it would hide that the volume is not mounted */
    WorkspaceFolders(Path directory, ThreadFactory threads) {
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException(
                    "dkron.workspace-dir: " + directory + " is no directory; mount the shared volume there");
        }
        this.directory = directory.toAbsolutePath();
        this.cleaner = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the sweep logs its failures
    void start() {
        cleaner.scheduleWithFixedDelay(() -> sweep(Instant.now()), 0, 1, TimeUnit.HOURS);
    }

    /** Gives the run its folder, until {@link #release}. Otherwise returns how the run ends instead of beginning. */
    Optional<Verdict> acquire(ActiveRun run, String id, boolean isNew) {
        try {
            if (!ID.matcher(id).matches()) {
                throw new IOException("its id is invalid");
            }
            if (!Files.isDirectory(directory)) { // the workspace may still exist
                throw new IOException("the volume is not mounted at " + directory);
            }
            Path folder = directory.resolve(id);
            if (!isFolder(folder)) {
                if (!isNew) {
                    return Optional.of(Verdict.WORKSPACE_GONE);
                }
                create(folder);
            }
            touch(folder);
            inUse.add(folder);
            run.useWorkspace(folder);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(Verdict.failed("the method was not called: its workspace cannot be used: " + e));
        }
    }

    void release(Path folder) {
        inUse.remove(folder);
        attempt(folder, () -> touch(folder));
    }

    /** Unlike {@link Files#isDirectory}, it does not take a volume that cannot be read for an empty one. */
    private static boolean isFolder(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS)
                    .isDirectory();
        } catch (NoSuchFileException missing) {
            return false;
        }
    }

    private void create(Path folder) throws IOException {
        // Some file systems report no size.
        if (directory.toFile().getUsableSpace() < MIN_FREE_BYTES
                && directory.toFile().getTotalSpace() > 0) {
            throw new IOException(directory + " has less than " + (MIN_FREE_BYTES >> 20) + " MiB free");
        }
        try {
            if (isUnix()) {
                Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(PRIVATE));
            } else {
                Files.createDirectory(folder);
            }
        } catch (FileAlreadyExistsException e) {
            if (!isFolder(folder)) { // or else a parallel step was faster
                throw e;
            }
        }
    }

    private boolean isUnix() {
        return directory.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    private static void touch(Path folder) throws IOException {
        Files.getFileAttributeView(folder, BasicFileAttributeView.class, NOFOLLOW_LINKS)
                .setTimes(FileTime.from(Instant.now()), null, null);
    }

    /** Does not block. If the volume hangs and too many wait, the folder is left to expire. */
    void deleteSoon(String id) {
        if (ID.matcher(id).matches() && cleaner.getQueue().size() < MAX_QUEUED) {
            Path folder = directory.resolve(id);
            cleaner.execute(() -> attempt(folder, () -> delete(folder)));
        }
    }

    /** Marks the folders in use, deletes the expired ones, and completes deletions that were cut short. */
    void sweep(Instant now) {
        inUse.forEach(folder -> attempt(folder, () -> touch(folder)));
        attempt(directory, () -> children(directory).forEach(path -> attempt(path, () -> expire(path, now))));
    }

    private void expire(Path path, Instant now) throws IOException {
        String name = path.getFileName().toString();
        if (name.startsWith(DELETED)
                && ID.matcher(name.substring(DELETED.length())).matches()) {
            deleteTree(path);
        } else if (SERVER_ID.matcher(name).matches()
                && !inUse.contains(path)
                && isFolder(path)
                && hasExpired(path, now)) {
            delete(path);
        }
    }

    /** A run elsewhere may just have set the time back, as {@code rsync -a} and {@code tar} do. That changes {@code ctime}. */
    private boolean hasExpired(Path folder, Instant now) throws IOException {
        FileTime used = Files.getLastModifiedTime(folder, NOFOLLOW_LINKS);
        FileTime changed = isUnix() ? (FileTime) Files.getAttribute(folder, "unix:ctime", NOFOLLOW_LINKS) : used;
        return used.toInstant().isBefore(now.minus(RETENTION))
                && changed.toInstant().isBefore(now.minus(Duration.ofHours(2)));
    }

    /** Renames it first, so that a half-deleted folder never passes for a whole one. */
    private void delete(Path folder) throws IOException {
        deleteTree(Files.move(folder, directory.resolve(DELETED + UUID.randomUUID()), StandardCopyOption.ATOMIC_MOVE));
    }

    private void deleteTree(Path path) throws IOException {
        if (isFolder(path)) {
            if (isUnix() && !(Files.isWritable(path) && Files.isReadable(path) && Files.isExecutable(path))) {
                Files.setPosixFilePermissions(path, PRIVATE);
            }
            for (Path child : children(path)) {
                deleteTree(child);
            }
        }
        Files.deleteIfExists(path);
    }

    private static List<Path> children(Path folder) throws IOException {
        try (Stream<Path> children = Files.list(folder)) {
            return children.toList();
        }
    }

    private static void attempt(Path path, FileAction action) {
        try {
            action.run();
        } catch (IOException | UncheckedIOException e) {
            // Another user of the volume may have deleted it.
            Level level = e instanceof NoSuchFileException ? Level.DEBUG : Level.WARNING;
            LOG.log(level, "workspace not marked as used or not deleted path=" + path + ": " + e);
        }
    }

    @Override
    public void close() {
        cleaner.shutdown();
    }
}
