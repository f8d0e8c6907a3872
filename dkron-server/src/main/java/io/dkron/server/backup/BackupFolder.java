package io.dkron.server.backup;

import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.platform.Platform;
import io.dkron.core.backup.BackupReader;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URLEncoder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The automatic backups of one server of one cluster, in a folder that may hold other files too. It touches only regular
 * files with exactly the names that it gives. For one thread.
 */
final class BackupFolder {
    private static final String COMPLETE = ".backup";
    private static final String PARTIAL = ".partial";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT)
            .withZone(ZoneOffset.UTC);

    private static final Logger LOG = System.getLogger(BackupFolder.class.getName());

    /** Writes a backup. */
    @FunctionalInterface
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private final Path folder;
    private final BackupDisk disk;
    private final String prefix;

    BackupFolder(Path folder, BackupDisk disk, String cluster, String node) {
        this.folder = folder;
        this.disk = disk;
        this.prefix = "dkron_" + encoded(cluster) + "_" + encoded(node) + "_";
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("*", "%2A");
    }

    /** When the newest backup began. Files from the future, written before the clock was set back, do not count. */
    Optional<Instant> newest(Instant now) throws IOException {
        return times(COMPLETE).stream().filter(time -> !time.isAfter(now)).findFirst();
    }

    /** Deletes what a crash has left of a backup. */
    void deletePartial() throws IOException {
        for (Instant time : times(PARTIAL)) {
            Files.deleteIfExists(file(time, PARTIAL));
        }
    }

    /** Creates the folder if it is missing. An existing one keeps its mode, since others may use it. */
    void create() throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder, Platform.files().privateDirectory());
        }
    }

    /**
     * Creates a missing folder, and checks that a folder that was used before is still on its disk. Without that check,
     * backups would go to the disk below after an unmount.
     *
     * @param lastUsed a file on another disk, in which the folder's path and mount point are remembered; empty for the
     *     folder in the data directory
     */
    void prepare(Optional<Path> lastUsed) throws IOException {
        if (lastUsed.isPresent()) {
            prepareOnItsDisk(lastUsed.get());
        } else {
            create();
        }
    }

    private void prepareOnItsDisk(Path lastUsed) throws IOException {
        String heading = folder + "\n";
        String remembered =
                Files.exists(lastUsed) ? new String(Files.readAllBytes(lastUsed), StandardCharsets.UTF_8) : "";
        boolean used = remembered.startsWith(heading);
        if (used && Files.notExists(folder)) {
            throw new IOException("the folder is gone; mount its disk, or create it again");
        }
        create();
        Path mountPoint = mountPoint();
        if (used && !mountPoint.startsWith(remembered.substring(heading.length()))) {
            throw new IOException("the folder is no longer on the disk at " + remembered.substring(heading.length())
                    + "; mount that disk, or delete " + lastUsed + " to accept the present one");
        }
        if (!remembered.equals(heading + mountPoint)) {
            PrivateFiles.write(lastUsed, (heading + mountPoint).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Identifies the disk by where it is mounted, since device names and numbers can change with a reboot. */
    private Path mountPoint() throws IOException {
        Path top = folder.toRealPath();
        FileStore store = Files.getFileStore(top);
        while (top.getParent() != null && Files.getFileStore(top.getParent()).equals(store)) {
            top = top.getParent();
        }
        return top;
    }

    /**
     * Writes a backup, which gets its final name only after it was forced to disk and read again.
     *
     * @throws BackupException if the content is not a complete backup
     */
    Path write(Instant time, Content content) throws IOException {
        return write(file(time, PARTIAL), file(time, COMPLETE), time, content);
    }

    /** As {@link #write}, under a name that rotation ignores. It replaces the file of an earlier attempt. */
    Path writePermanent(String label, Instant now, Content content) throws IOException {
        Path partial = folder.resolve(prefix + label + PARTIAL);
        Files.deleteIfExists(partial);
        return write(partial, folder.resolve(prefix + label + COMPLETE), now, content, StandardCopyOption.ATOMIC_MOVE);
    }

    private Path write(Path partial, Path complete, Instant time, Content content, CopyOption... move)
            throws IOException {
        PrivateFiles.create(partial);
        try {
            try (OutputStream out = Channels.newOutputStream(open(partial))) {
                content.writeTo(
                        disk.holdsData(folder) ? new SpaceLimitedStream(out, disk, folder, backups(time)) : out);
            }
            try (FileChannel written = open(partial)) { // the content closes its stream
                written.force(true);
            }
            BackupReader.verify(Files.newInputStream(partial));
            Files.move(partial, complete, move);
            forceNames();
            return complete;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Some network mounts cannot do this. The backup is whole all the same, and without rotation the disk would fill up. */
    private void forceNames() {
        try {
            disk.force(folder);
        } catch (IOException e) {
            LOG.log(Level.INFO, "backup folder not forced to disk folder={0} reason=\"{1}\"", folder, e.getMessage());
        }
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    }

    /** Deletes the oldest backups beyond {@code keep}. */
    void rotate(Instant now, int keep) throws IOException {
        for (Path file : backups(now).stream().skip(keep).toList()) {
            Files.deleteIfExists(file);
        }
    }

    /** Newest first. Files from the future neither count nor are deleted. */
    private List<Path> backups(Instant now) throws IOException {
        return times(COMPLETE).stream()
                .filter(time -> !time.isAfter(now))
                .map(time -> file(time, COMPLETE))
                .toList();
    }

    private Path file(Instant time, String suffix) {
        return folder.resolve(prefix + TIME.format(time) + suffix);
    }

    /** The times in the names of this server's files, newest first. */
    private List<Instant> times(String suffix) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        Pattern own = Pattern.compile(Pattern.quote(prefix) + "(\\d{8}T\\d{6}Z)" + Pattern.quote(suffix));
        List<Instant> times = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Matcher name = own.matcher(file.getFileName().toString());
                if (name.matches() && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                    parse(name.group(1)).ifPresent(times::add);
                }
            }
        }
        times.sort(Comparator.reverseOrder());
        return times;
    }

    private static Optional<Instant> parse(String time) {
        try {
            return Optional.of(TIME.parse(time, Instant::from));
        } catch (DateTimeParseException e) {
            LOG.log(Level.DEBUG, "file with an impossible time ignored", e);
            return Optional.empty();
        }
    }
}
