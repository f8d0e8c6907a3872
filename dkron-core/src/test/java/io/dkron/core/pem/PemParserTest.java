package io.dkron.core.pem;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The older forms of keys are compared with the output of openssl in the agent's {@code PemTest}. */
class PemParserTest {
    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "EdDSA"})
    void aKeyIsFoundBehindOtherBlocksAndNamesItsAlgorithm(String algorithm) throws Exception {
        PrivateKey key =
                KeyPairGenerator.getInstance(algorithm).generateKeyPair().getPrivate();
        byte[] pem = (block("EC PARAMETERS", "AAAA")
                        + block("PRIVATE KEY", Base64.getMimeEncoder().encodeToString(key.getEncoded())))
                .getBytes(US_ASCII);

        assertThat(PemParser.privateKey(pem)).isEqualTo(key);
        assertThat(PemParser.pkcs8Key(pem).map(PrivateKey::getAlgorithm)).hasValue(algorithm);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA PRIVATE KEY", "EC PRIVATE KEY", "ENCRYPTED PRIVATE KEY"})
    void otherFormsAreNoPkcs8Key(String label) throws Exception {
        assertThat(PemParser.pkcs8Key(block(label, "AAAA").getBytes(US_ASCII))).isEmpty();
    }

    @Test
    void anEncryptedKeyIsRefusedWithTheCommandThatConvertsIt() {
        byte[] pem = block("ENCRYPTED PRIVATE KEY", "AAAA").getBytes(US_ASCII);

        assertThatThrownBy(() -> PemParser.privateKey(pem))
                .isInstanceOf(InvalidKeySpecException.class)
                .hasMessageContainingAll("ENCRYPTED PRIVATE KEY", "openssl pkcs8 -topk8");
    }

    @Test
    void aTruncatedKeyIsRefusedLikeAnyOtherBadKey() {
        byte[] pem = block("PRIVATE KEY", "AAAAA").getBytes(US_ASCII);

        assertThatThrownBy(() -> PemParser.privateKey(pem))
                .isInstanceOf(InvalidKeySpecException.class)
                .hasMessageContaining("not valid base64");
        assertThatThrownBy(() -> PemParser.pkcs8Key(pem)).isInstanceOf(InvalidKeySpecException.class);
    }

    private static String block(String label, String content) {
        return "-----BEGIN " + label + "-----\n" + content + "\n-----END " + label + "-----\n";
    }
}
