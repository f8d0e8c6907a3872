package io.dkron.agent.config;

import io.dkron.agent.disk.DurableText;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;

/**
 * The cluster key that a single server makes for itself, in its data directory. It protects gossip, RPC and Raft, but never
 * encrypts secrets: they may be older than the key, and nobody was asked to keep a copy of it.
 *
 * <p>That must still hold when the key is given to a node as {@code encrypt}, so its text begins with a mark. The mark is valid
 * base64, and all other code reads the key as 32 ordinary bytes.
 */
public final class OwnKey {
    /** In the data directory. */
    public static final String FILE = "cluster.key";

    /** Six bytes, so a random key begins like this with a probability of 2^-48. */
    private static final String MARK = "network0";

    private static final int RANDOM_BYTES = 26;

    private OwnKey() {}

    /** Whether a server made this value of {@code encrypt} for itself. */
    public static boolean isOwn(String key) {
        return key.startsWith(MARK);
    }

    /** Whether this node uses the key in its data directory, once there is one. */
    public static boolean appliesTo(Settings settings) {
        return settings.bool(Setting.SERVER)
                && settings.string(Setting.ENCRYPT).isEmpty()
                && !settings.bool(Setting.TRUSTED_NETWORK);
    }

    /**
     * The key of a node's gossip, RPC and Raft: {@code encrypt}, or else its own. Empty for none.
     *
     * @throws UncheckedIOException as {@link #read}
     */
    public static String orEncrypt(Settings settings) {
        return appliesTo(settings)
                ? settings.path(Setting.DATA_DIR).flatMap(OwnKey::read).orElse("")
                : settings.string(Setting.ENCRYPT);
    }

    /**
     * The key in a data directory; empty if there is none.
     *
     * @throws UncheckedIOException if the file is unreadable or damaged; the message says what to do
     */
    public static Optional<String> read(Path data) {
        Path file = data.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String key;
        try {
            key = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(file + " cannot be read: run this as the server's user", e);
        }
        if (!key.matches(MARK + "[A-Za-z0-9+/]{35}=")) {
            String message = file + " is damaged: put back the key that the other nodes have as encrypt. If there are"
                    + " none, let the server make a new key: rm " + file;
            throw new UncheckedIOException(message, new IOException("not a key"));
        }
        return Optional.of(key);
    }

    /** Makes a key and forces it to the disk. The caller holds the lock of the directory. */
    public static String create(Path data) throws IOException {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        String key = MARK + Base64.getEncoder().encodeToString(random);
        DurableText.replace(data.resolve(FILE), key + "\n");
        return key;
    }
}
