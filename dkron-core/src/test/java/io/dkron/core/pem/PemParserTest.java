package io.dkron.core.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.store.TestCa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The older forms of keys are compared with the output of openssl in the agent's {@code PemTest}. */
@Tag("system")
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

    @Test
    void certificatesAreReadAsPeopleSaveThem(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa(folder, "first");
        TestCa.Issued issued = ca.issue("second");
        String first = Files.readString(ca.certificate());
        String second = Files.readString(issued.certificate());
        String key = Files.readString(issued.key());
        String both = first + second;
        List<X509Certificate> expected = PemParser.certificates(both.getBytes(US_ASCII));
        Map<String, byte[]> files = Map.of(
                "byte-order marks", ("\uFEFF" + first + "\uFEFF" + second).getBytes(UTF_8),
                "PowerShell", ("\uFEFF" + both.replace("\n", "\r\n")).getBytes(UTF_16LE),
                "no final line breaks", (first.strip() + second.strip()).getBytes(UTF_8),
                "trailing blanks", both.replace("\n", " \n").getBytes(UTF_8),
                "comments", ("0 s:CN=Büro\n" + both + "# end\n").getBytes(ISO_8859_1),
                "with a key", (first + key + second).getBytes(UTF_8));

        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            assertThat(PemParser.certificates(file.getValue()))
                    .as(file.getKey())
                    .hasSize(2)
                    .isEqualTo(expected);
        }
        assertThat(PemParser.certificates(expected.get(0).getEncoded())).containsExactly(expected.get(0));
        assertThat(PemParser.pkcs8Key(key.getBytes(UTF_16LE))).isPresent();
        for (int length = "-----BEGIN C".length(); length < second.strip().length(); length++) {
            byte[] cut = (first + second.substring(0, length)).getBytes(UTF_8);
            assertThatThrownBy(() -> PemParser.certificates(cut))
                    .isInstanceOf(CertificateException.class)
                    .hasMessageContaining("incomplete");
        }
    }

    private static String block(String label, String content) {
        return "-----BEGIN " + label + "-----\n" + content + "\n-----END " + label + "-----\n";
    }
}
