package io.dkron.core.pem;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.HexFormat;

/**
 * What follows the certificate in OpenSSL's {@code TRUSTED CERTIFICATE}: the purposes for which it is trusted, and those
 * for which it is rejected. System bundles list distrusted authorities in this way. Stateless.
 *
 * @see "X509_CERT_AUX in OpenSSL's crypto/x509/x_x509a.c, and obj_trust in x509_trust.c"
 */
final class TrustSettings {
    /** Object identifiers in DER. */
    static final String SERVER_AUTH = "06082b06010505070301";

    static final String CLIENT_AUTH = "06082b06010505070302";
    private static final String ANY_PURPOSE = "0604551d2500";

    private static final int SEQUENCE = 0x30;
    private static final int REJECTED = 0xa0;

    private TrustSettings() {}

    /** @param block the content of the block, which begins with a certificate */
    static boolean allow(byte[] block, String purpose) throws CertificateException {
        try {
            int at = LegacyKeys.skip(block, 0, SEQUENCE);
            if (at == block.length) {
                return true;
            }
            int end = LegacyKeys.skip(block, at, SEQUENCE);
            at = LegacyKeys.enter(block, at, SEQUENCE);
            if (at < end && block[at] == SEQUENCE) {
                if (!lists(block, at, SEQUENCE, purpose)) {
                    return false;
                }
                at = LegacyKeys.skip(block, at, SEQUENCE);
            }
            return !(at < end && (block[at] & 0xff) == REJECTED && lists(block, at, REJECTED, purpose));
        } catch (IOException | IndexOutOfBoundsException e) {
            throw new CertificateException("its trust settings are damaged", e);
        }
    }

    private static boolean lists(byte[] der, int at, int tag, String purpose) throws IOException {
        String listed = HexFormat.of().formatHex(der, LegacyKeys.enter(der, at, tag), LegacyKeys.skip(der, at, tag));
        return listed.contains(purpose) || listed.contains(ANY_PURPOSE);
    }
}
