package io.dkron.agent.run;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.dkron.agent.disk.FolderRemover;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.platform.CannotRunException;
import io.dkron.agent.platform.Platform;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.execution.Workspace;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The workspaces of a node on the disk: a folder for each id, whose modification time tells when a run last used it. Other nodes and
 * workers may use the same directory at the same time. Every method can hang on a dead mount; see {@link WorkspaceManager}.
 *
 * @param volume the setting {@code workspace-volume}; empty if the directory is the node's own
 * @param minFreeBytes with less free space, no workspace is created
 */
public record WorkspaceFolders(Path directory, String volume, long minFreeBytes) {
    /** How often the workspace of a run in progress is marked as used. */
    static final Duration TOUCH_INTERVAL = Duration.ofHours(1);

    private static final Logger LOG = System.getLogger(WorkspaceFolders.class.getName());
    private static final boolean UNIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("unix");
    private static final String DELETED = ".deleted-";

    public WorkspaceFolders {
        directory = directory.toAbsolutePath().normalize();
    }

    public WorkspaceFolders(Path directory, String volume) {
        this(directory, volume, 100L << 20);
    }

    private Path folder(String id) throws IOException {
        if (!Workspace.isValidId(id)) {
            throw new IOException("not the id of a workspace: " + VisibleText.quoted(id));
        }
        return directory.resolve(id);
    }

    /** Checks that the node can use the folder, and creates it if that is allowed. @return false if it is missing */
    boolean provide(String id, boolean mayCreate) throws IOException, CannotRunException {
        Path folder = folder(id);
        if (!volume.isEmpty() && !Files.isDirectory(directory)) { // its workspaces may still exist
            throw new CannotRunException("the volume " + volume + " is not mounted at workspace-dir " + directory);
        }
        if (mayCreate && Files.notExists(folder, NOFOLLOW_LINKS)) {
            create(folder);
        }
        try {
            if (!Files.readAttributes(folder, BasicFileAttributes.class, NOFOLLOW_LINKS)
                    .isDirectory()) {
                throw new CannotRunException("its workspace " + folder + " is a link or a file; remove it");
            }
        } catch (NoSuchFileException _) {
            return false;
        }
        if (!Files.isWritable(folder)) {
            throw new CannotRunException("the node's user cannot write to its workspace " + folder
                    + ", which belongs to " + Files.getOwner(folder).getName());
        }
        return true;
    }

    private void create(Path folder) throws IOException, CannotRunException {
        if (Files.notExists(directory)) {
            Files.createDirectories(directory.getParent());
            createPrivate(directory);
            if (UNIX && number(directory, "uid") == 0) { // the users of su must pass through it
                Files.setAttribute(directory, "unix:mode", 0711);
            }
        }
        long free = directory.toFile().getUsableSpace();
        if (free < minFreeBytes && directory.toFile().getTotalSpace() > 0) { // some file systems report no size
            throw new CannotRunException("workspace-dir " + directory + " has only " + (free >> 20)
                    + " MiB free, and a new workspace needs " + (minFreeBytes >> 20) + " MiB");
        }
        createPrivate(folder);
    }

    private static void createPrivate(Path folder) throws IOException {
        try {
            Files.createDirectory(folder, Platform.files().privateDirectory());
        } catch (FileAlreadyExistsException e) {
            LOG.log(Level.DEBUG, "another run has created the folder", e);
        }
    }

    /** Gives the folder to the user of {@code su}, unless it holds files or belongs to another such user. */
    void admit(String id, CommandExecutor.User user) throws IOException, CannotRunException {
        for (Path above : Stream.concat(upwards(directory).stream(), upwards(directory.toRealPath()).stream())
                .toList()) {
            int search = number(above, "uid") == user.uid()
                    ? 0100
                    : user.groups().contains(number(above, "gid")) ? 0010 : 0001;
            if ((number(above, "mode") & search) == 0) {
                throw new CannotRunException(
                        "su " + user.name() + ": the user cannot enter " + above
                                + " to reach its workspace; set workspace-dir to a folder that it can reach, outside the data directory");
            }
        }
        Path folder = folder(id);
        if (number(folder, "uid") == 0 && isEmpty(folder)) {
            Files.setAttribute(folder, "unix:uid", user.uid(), NOFOLLOW_LINKS);
        }
        if (number(folder, "uid") != user.uid()) {
            throw new CannotRunException("su " + user.name() + ": its workspace belongs to "
                    + Files.getOwner(folder).getName() + "; give all steps that share it the same su");
        }
    }

    /**
     * The node cannot know the user of a container, which may come from the image or be mapped. But a mount bypasses the folders above it.
     * So if those keep the host's other users out, the workspace itself is opened to all.
     *
     * @param user as the job names it; may be empty
     */
    void admitContainer(String id, String user) throws IOException, CannotRunException {
        if (!UNIX) {
            return;
        }
        Path folder = folder(id);
        // Other hosts mount a shared volume below other folders.
        for (Path above : volume.isEmpty() ? upwards(directory.toRealPath()) : List.of(directory)) {
            if ((number(above, "mode") & 0011) == 0) {
                Files.setAttribute(folder, "unix:mode", 0777);
                return;
            }
        }
        String owner = Integer.toUnsignedString(number(folder, "uid"));
        if (!List.of("", "root", "0", owner).contains(user.replaceFirst(":.*", ""))) {
            throw new CannotRunException("its workspace is private to the user " + owner
                    + "; run the container as that user, or close workspace-dir to others: chmod 700 " + directory);
        }
    }

    private static List<Path> upwards(Path path) {
        List<Path> all = new ArrayList<>();
        for (Path each = path; each != null; each = each.getParent()) {
            all.add(each);
        }
        return all;
    }

    private static int number(Path path, String attribute) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:" + attribute);
    }

    private static boolean isEmpty(Path folder) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            return !entries.iterator().hasNext();
        }
    }

    /** Marks the workspace as used, if it exists. */
    void touch(String id, Instant now) throws IOException {
        if (Files.isDirectory(folder(id), NOFOLLOW_LINKS)) {
            Files.getFileAttributeView(folder(id), BasicFileAttributeView.class, NOFOLLOW_LINKS)
                    .setTimes(FileTime.from(now), null, null);
        }
    }

    /** Renames it first, so that no run takes a part for the whole. If deleting fails then, {@link #sweep} goes on. */
    void delete(String id) throws IOException {
        if (Files.isDirectory(folder(id), NOFOLLOW_LINKS)) {
            Path renamed = directory.resolve(DELETED + UUID.randomUUID());
            FolderRemover.remove(Files.move(folder(id), renamed, StandardCopyOption.ATOMIC_MOVE));
        }
    }

    /** Deletes the workspaces that have expired, and the remains of deleted ones. */
    void sweep(Instant now, Predicate<String> inUse) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                try {
                    if (name.startsWith(DELETED) && Workspace.isValidId(name.substring(DELETED.length()))) {
                        FolderRemover.remove(entry);
                    } else if (ChainRunIds.isWorkspace(name) && hasExpired(entry, now) && !inUse.test(name)) {
                        delete(name);
                    }
                } catch (NoSuchFileException e) {
                    LOG.log(Level.DEBUG, "another node has deleted the workspace", e);
                } catch (IOException e) {
                    LOG.log(
                            Level.WARNING,
                            "workspace not deleted; if it has files of another user, delete it as root folder={0} cause={1}",
                            VisibleText.quoted(entry.toString()),
                            VisibleText.quoted(e.toString()));
                }
            }
        }
    }

    /** A run on another node may just have set the time back, as {@code rsync -a} and {@code tar} do. That changes {@code ctime}. */
    private static boolean hasExpired(Path folder, Instant now) throws IOException {
        FileTime used = Files.getLastModifiedTime(folder, NOFOLLOW_LINKS);
        FileTime changed = UNIX ? (FileTime) Files.getAttribute(folder, "unix:ctime", NOFOLLOW_LINKS) : used;
        return used.toInstant().isBefore(now.minus(Workspace.RETENTION))
                && changed.toInstant().isBefore(now.minus(TOUCH_INTERVAL.multipliedBy(2)));
    }
}
