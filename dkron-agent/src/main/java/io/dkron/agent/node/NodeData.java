package io.dkron.agent.node;

import io.dkron.agent.disk.DurableText;
import io.dkron.agent.disk.PrivateFiles;
import io.dkron.agent.gossip.CloneDetector;
import io.dkron.agent.gossip.GossipConfig;
import io.dkron.agent.gossip.SelfMember;
import io.dkron.agent.log.VisibleText;
import io.dkron.core.cluster.Member;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;

/**
 * A node's data directory: created for its owner only, and open in one process at a time. It holds the node's identity,
 * which is created with the directory and stays the same when name or address change.
 */
public final class NodeData implements AutoCloseable {
    /** Beyond the process id in the file, since Windows lets nobody else read a locked part. */
    private static final long LOCKED_BYTE = 1_024;

    /** The launcher locks the same file, so both ways to start a node exclude each other. */
    private static final String LOCK = "node.lock";

    /** File with this node's identity. */
    static final String IDENTITY = "node.properties";

    /** File in which a server remembers the other members. */
    public static final String MEMBERS = "members";

    /**
     * Who this node is.
     *
     * @param id random, created with the directory
     * @param starts how often it was opened, this time included; of two processes with one id the higher is the later
     *     one
     */
    public record Identity(String id, long starts) {
        public Identity {
            Objects.requireNonNull(id, "id");
        }
    }

    private final Path directory;
    private final Optional<FileChannel> channel;
    private final Identity identity;

    private NodeData(Path directory, Optional<FileChannel> channel, Identity identity) {
        this.directory = directory;
        this.channel = channel;
        this.identity = identity;
    }

    /**
     * Opens a data directory, creating it where it is missing.
     *
     * @param lock whether to lock it; not where the launcher of this process did
     * @throws IOException when it cannot be used: the message names the setting, the cause and what to do
     */
    public static NodeData open(Path directory, boolean lock) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        Optional<FileChannel> channel = Optional.empty();
        try {
            create(absolute);
            channel = lock ? Optional.of(locked(absolute)) : Optional.empty();
            Path store = absolute.resolve("store");
            if (Files.isDirectory(store)) { // restored with other permissions, perhaps; who opens it does not look
                PrivateFiles.folder(store);
            }
            return new NodeData(absolute, channel, identify(absolute));
        } catch (IOException e) {
            if (channel.isPresent()) {
                channel.get().close();
            }
            throw e instanceof InUseException
                    ? e
                    : new IOException(
                            "data-dir " + absolute + ": " + e.getClass().getSimpleName() + ": " + e.getMessage()
                                    + "; it must be a directory that this user can write",
                            e);
        }
    }

    /** The id of a data directory that is open. */
    static String idOf(Path directory) throws IOException {
        return Objects.requireNonNull(read(directory).getProperty("id"), "id");
    }

    /**
     * Records where this node runs. If the directory was last used elsewhere, it may be a clone, so this looks for the
     * original first. Call it before the journal or the store is opened: a clone would adopt the original's runs, and
     * vote in its name.
     *
     * @throws IOException if the original is running; the message says what to do
     */
    public void claim(Settings settings) throws IOException {
        GossipConfig config = GossipConfig.from(settings);
        Member self = SelfMember.of(settings, identity.id(), "", 0, "");
        Map<String, String> here = Map.of(
                "address", self.address(),
                "port", Integer.toString(self.port()),
                "bind", config.bind().getHostAddress()); // a clone may have kept advertise-addr
        Properties properties = read(directory);
        if (here.keySet().stream().allMatch(key -> here.get(key).equals(properties.getProperty(key)))) {
            return;
        }
        if (identity.starts() > 1) {
            Optional<InetSocketAddress> former = Optional.ofNullable(properties.getProperty("address"))
                    .map(host -> new InetSocketAddress(host, Integer.parseInt(properties.getProperty("port", "0"))));
            Optional<String> refusal = CloneDetector.refusal(config, self, former);
            if (refusal.isPresent()) {
                throw new InUseException("data-dir " + directory + ": " + VisibleText.of(refusal.get()));
            }
        }
        properties.putAll(here);
        write(directory, properties);
    }

    public Path directory() {
        return directory;
    }

    public Identity identity() {
        return identity;
    }

    /** Releases the directory. */
    @Override
    public void close() throws IOException {
        if (channel.isPresent()) {
            channel.get().close();
        }
    }

    private static void create(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Files.createDirectories(Objects.requireNonNullElse(directory.getParent(), directory));
        PrivateFiles.folder(directory);
    }

    private static FileChannel locked(Path directory) throws IOException {
        Path file = directory.resolve(LOCK);
        FileChannel channel =
                FileChannel.open(PrivateFiles.file(file), StandardOpenOption.READ, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock(LOCKED_BYTE, 1, false);
        } catch (OverlappingFileLockException e) {
            lock = null; // this process holds it already, through another node
        }
        if (lock == null) {
            String holder = Files.readString(file, StandardCharsets.US_ASCII).trim();
            channel.close();
            throw new InUseException("data-dir " + directory + ": in use by process "
                    + (holder.isEmpty() ? "(unknown)" : holder) + "; stop it or choose another");
        }
        byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII);
        channel.truncate(0);
        channel.write(ByteBuffer.wrap(pid), 0);
        return channel;
    }

    private static Identity identify(Path directory) throws IOException {
        Properties properties = read(directory);
        String id = properties.getProperty("id", UUID.randomUUID().toString());
        long starts = Long.parseLong(properties.getProperty("starts", "0")) + 1;
        properties.setProperty("id", id);
        properties.setProperty("starts", Long.toString(starts));
        write(directory, properties);
        return new Identity(id, starts);
    }

    private static Properties read(Path directory) throws IOException {
        Path file = directory.resolve(IDENTITY);
        Properties properties = new Properties();
        if (Files.exists(file)) {
            properties.load(new StringReader(Files.readString(file)));
        }
        return properties;
    }

    private static void write(Path directory, Properties properties) throws IOException {
        StringWriter text = new StringWriter();
        properties.store(text, null);
        DurableText.replace(directory.resolve(IDENTITY), text.toString());
    }

    /** Another process holds the directory. */
    private static final class InUseException extends IOException {
        private static final long serialVersionUID = 1L;

        InUseException(String message) {
            super(message);
        }
    }
}
