package io.dkron.agent.gossip;

import io.dkron.core.config.AgentKey;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.BiConsumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jgroups.Address;
import org.jgroups.stack.Protocol;

/**
 * The cluster's key, what an agent has in its place, or none. Keys of single purposes are derived from it, so one secret
 * guards every port and no purpose learns another's key. Never printed. Safe for many threads.
 */
public final class Encryption {
    /** Purpose of the key that encrypts gossip. */
    public static final String GOSSIP = "gossip";

    private static final byte[] SALT = "dkron cluster key 1".getBytes(StandardCharsets.US_ASCII);

    private volatile Optional<byte[]> key;
    private final Optional<AgentKey> agentKey;

    private Encryption(Optional<byte[]> key, Optional<AgentKey> agentKey) {
        this.key = key;
        this.agentKey = agentKey;
    }

    /** No key: traffic is clear. */
    public static Encryption none() {
        return new Encryption(Optional.empty(), Optional.empty());
    }

    /**
     * Encryption with a key.
     *
     * @param base64 16, 24 or 32 bytes, or an agent key; empty for none
     * @throws IllegalArgumentException for anything else
     */
    public static Encryption of(String base64) {
        if (base64.isBlank()) {
            return none();
        }
        Optional<AgentKey> agentKey = AgentKey.parse(base64);
        if (agentKey.isPresent()) {
            return new Encryption(Optional.empty(), agentKey);
        }
        byte[] bytes = Base64.getDecoder().decode(base64.trim());
        if (bytes.length != 16 && bytes.length != 24 && bytes.length != 32) {
            throw new IllegalArgumentException("a key has 16, 24 or 32 bytes, not " + bytes.length);
        }
        return new Encryption(Optional.of(bytes), Optional.empty());
    }

    /** Begins to use a cluster key where there was none, also in the protocols that exist already. */
    public void adopt(String base64) {
        if (enabled()) {
            throw new IllegalStateException("a key cannot be replaced");
        }
        key = of(base64).key;
    }

    public boolean enabled() {
        return key.isPresent() || agentKey.isPresent();
    }

    /**
     * A key for one purpose, of the length of the cluster's key; empty without one. The same on all nodes with that
     * key.
     *
     * @param purpose a label such as {@code raft}
     * @throws IllegalStateException with an agent key, for any other purpose than gossip
     */
    public Optional<byte[]> derive(String purpose) {
        if (agentKey.isPresent()) {
            if (!purpose.equals(GOSSIP)) {
                throw new IllegalStateException("an agent key has no key for " + purpose);
            }
            return agentKey.map(AgentKey::gossip);
        }
        return key.map(secret -> derive(secret, purpose.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * A protocol for a JGroups stack, directly above the transport, that encrypts and authenticates each message
     * (AES-GCM). Without a key it passes clear messages and refuses encrypted ones, so that both sides log why they do
     * not meet.
     *
     * @param purpose label of the channel; channels of different purposes do not understand each other
     */
    public Protocol protocol(String purpose) {
        return protocol(purpose, (address, reason) -> {});
    }

    Protocol protocol(String purpose, BiConsumer<Address, String> refused) {
        return new SecuredProtocol(purpose, () -> derive(purpose), refused);
    }

    /** Extract and expand of RFC 5869 for one block. */
    static byte[] derive(byte[] secret, byte[]... info) {
        byte[] extracted = hmac(SALT, secret);
        byte[] expanded = hmac(extracted, concat(info, new byte[] {1}));
        return Arrays.copyOf(expanded, secret.length);
    }

    private static byte[] concat(byte[][] parts, byte[] last) {
        int length = last.length;
        for (byte[] part : parts) {
            length += part.length;
        }
        byte[] all = new byte[length];
        int at = 0;
        for (byte[] part : parts) {
            System.arraycopy(part, 0, all, at, part.length);
            at += part.length;
        }
        System.arraycopy(last, 0, all, at, last.length);
        return all;
    }

    private static byte[] hmac(byte[] key, byte[] text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no HmacSHA256", e);
        }
    }

    @Override
    public String toString() {
        return enabled() ? "encrypted" : "clear";
    }
}
