package io.dkron.server.secret;

import io.dkron.core.secret.Secret;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;

/** Seals secrets and opens them, by AES-GCM with the name as associated data. Safe for many threads. */
final class SecretBox {
    private static final int NONCE = 12;
    private static final int TAG_BITS = 128;

    private final SealingKeys keys;
    private final SecureRandom random = new SecureRandom();

    SecretBox(SealingKeys keys) {
        this.keys = keys;
    }

    /** @param key id of the key that sealed the text */
    record Sealed(String key, String text) {}

    Sealed seal(String name, String value) throws CannotOpenException {
        SealingKeys.Key key = keys.sealing();
        byte[] nonce = new byte[NONCE];
        random.nextBytes(nonce);
        try {
            byte[] sealed =
                    cipher(Cipher.ENCRYPT_MODE, key, nonce, name).doFinal(value.getBytes(StandardCharsets.UTF_8));
            byte[] all = Arrays.copyOf(nonce, NONCE + sealed.length);
            System.arraycopy(sealed, 0, all, NONCE, sealed.length);
            return new Sealed(key.id(), Base64.getEncoder().encodeToString(all));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES/GCM", e);
        }
    }

    Set<String> keyIds() throws CannotOpenException {
        return keys.all().stream().map(SealingKeys.Key::id).collect(Collectors.toSet());
    }

    String open(Secret secret) throws CannotOpenException {
        Optional<SealingKeys.Key> key = keys.all().stream()
                .filter(each -> each.id().equals(secret.key()))
                .findFirst();
        if (key.isEmpty()) {
            throw new CannotOpenException("the secret " + secret.name()
                    + " was sealed with a key that this server does not have: give all servers the same encrypt, or the same "
                    + SealingKeys.FILE + " in their data directories, or set the secret again");
        }
        try {
            byte[] all = Base64.getDecoder().decode(secret.sealed());
            byte[] opened = cipher(Cipher.DECRYPT_MODE, key.get(), Arrays.copyOf(all, NONCE), secret.name())
                    .doFinal(all, NONCE, all.length - NONCE);
            return new String(opened, StandardCharsets.UTF_8);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new CannotOpenException("the secret " + secret.name() + " is damaged in the store: set it again");
        }
    }

    private static Cipher cipher(int mode, SealingKeys.Key key, byte[] nonce, String name)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key.key(), new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }
}
