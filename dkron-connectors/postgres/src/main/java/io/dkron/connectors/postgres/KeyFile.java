package io.dkron.connectors.postgres;

import io.dkron.core.pem.PemParser;
import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.spec.InvalidKeySpecException;

/** The private key of a client certificate. */
final class KeyFile {
    private KeyFile() {}

    /**
     * The algorithm of the key in a PEM file, which the driver needs to know.
     *
     * @throws StoreException if the file contains no usable key; the message never contains the key
     */
    static String algorithm(Path file) {
        try {
            return PemParser.pkcs8Key(Files.readAllBytes(file))
                    .orElseThrow(() -> new StoreException(
                            "key-file: " + file + " contains no PKCS #8 key without a password; convert it with:"
                                    + " openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW"))
                    .getAlgorithm();
        } catch (IOException e) {
            throw new StoreException("key-file: " + file + " cannot be read: " + e.getMessage(), e);
        } catch (InvalidKeySpecException e) {
            throw new StoreException(
                    "key-file: " + file + " contains a key of an unknown kind; use RSA, EC or EdDSA", e);
        }
    }
}
