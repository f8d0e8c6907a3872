package io.dkron.server.secret;

import io.dkron.agent.config.OwnKey;
import io.dkron.agent.disk.DurableText;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys that seal secrets: one derived from the cluster key, the setting {@code encrypt}, then one from each line of a file
 * in the data directory. The first seals, all of them open. The file is read at each use, so it can be changed while the server
 * runs. Safe for many threads.
 */
final class SealingKeys {
    /** In the data directory: keys of 16 bytes or more in base64, a line each. */
    static final String FILE = "secrets.key";

    private static final int LEAST_BYTES = 16;
    private static final int NEW_BYTES = 32;
    private static final byte[] SALT = "dkron".getBytes(StandardCharsets.US_ASCII);

    private final String clusterKey;
    private final Optional<Path> file;
    private final BooleanSupplier alone;

    /** @param id tells keys apart, and nothing about them */
    record Key(String id, SecretKey key) {}

    /** @param alone whether no other server has to open what this one seals */
    SealingKeys(Settings settings, BooleanSupplier alone) {
        String encrypt = settings.string(Setting.ENCRYPT);
        this.clusterKey = OwnKey.isOwn(encrypt) ? "" : encrypt;
        this.file = settings.path(Setting.DATA_DIR).map(data -> data.resolve(FILE));
        this.alone = alone;
    }

    /** All keys, the one that seals first. @throws CannotOpenException if the file cannot be read */
    List<Key> all() throws CannotOpenException {
        List<Key> keys = new ArrayList<>();
        if (!clusterKey.isEmpty()) {
            keys.add(derived(clusterKey));
        }
        fromFile().forEach((line, key) -> keys.add(key));
        return keys;
    }

    /** The keys in the file, by their lines. */
    private Map<String, Key> fromFile() throws CannotOpenException {
        Map<String, Key> keys = new LinkedHashMap<>();
        if (file.filter(Files::exists).isPresent()) {
            try {
                for (String line : Files.readAllLines(file.get())) {
                    if (!line.isBlank()) {
                        keys.put(line.strip(), derived(line.strip()));
                    }
                }
            } catch (IOException | IllegalArgumentException e) {
                throw new CannotOpenException(
                        file.get() + " cannot be read: it must hold keys of 16 bytes or more in base64, a line each: "
                                + (e instanceof IOException ? e.toString() : "one is not"));
            }
        }
        return keys;
    }

    /** The lines of the file whose keys have these ids. */
    List<String> lines(Set<String> ids) throws CannotOpenException {
        Map<String, Key> keys = fromFile();
        keys.values().removeIf(key -> !ids.contains(key.id()));
        return List.copyOf(keys.keySet());
    }

    /** @param first whether they come before the file's own keys, so that one of them seals from now on */
    synchronized void add(List<String> lines, boolean first) throws CannotOpenException {
        Set<String> all = new LinkedHashSet<>(first ? lines : List.of());
        all.addAll(fromFile().keySet());
        all.addAll(lines);
        Path path = file.orElseThrow(); // the data directory has a default
        try {
            DurableText.replace(path, String.join("\n", all) + "\n");
        } catch (IOException e) {
            throw new CannotOpenException(path + " cannot be written: " + e);
        }
    }

    /** The key that seals. A server on its own makes one, if it has none. */
    synchronized Key sealing() throws CannotOpenException {
        List<Key> keys = all();
        if (!keys.isEmpty()) {
            return keys.get(0);
        }
        if (file.isEmpty() || !alone.getAsBoolean()) {
            throw new CannotOpenException(
                    "the servers have no common key for secrets: set encrypt on all of them to one new key from dkron keygen,"
                            + " or put the same file " + FILE
                            + " into their data directories, made by: openssl rand -base64 32");
        }
        byte[] fresh = new byte[NEW_BYTES];
        new SecureRandom().nextBytes(fresh);
        String line = Base64.getEncoder().encodeToString(fresh);
        add(List.of(line), true);
        return derived(line);
    }

    /** HKDF with SHA-256 (RFC 5869); one block is enough for a key of 256 bits. */
    private static Key derived(String base64) {
        byte[] given = Base64.getDecoder().decode(base64);
        if (given.length < LEAST_BYTES) {
            throw new IllegalArgumentException("too short");
        }
        byte[] random = mac(SALT, given);
        byte[] key = mac(random, "secrets\1".getBytes(StandardCharsets.US_ASCII));
        byte[] id = mac(random, "id\1".getBytes(StandardCharsets.US_ASCII));
        return new Key(HexFormat.of().formatHex(Arrays.copyOf(id, 8)), new SecretKeySpec(key, "AES"));
    }

    private static byte[] mac(byte[] key, byte[] text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256", e);
        }
    }
}
