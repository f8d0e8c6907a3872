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
import java.util.ArrayList;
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
    void aKeyIsFoundBehindOtherBlocks(String algorithm) throws Exception {
        PrivateKey key =
                KeyPairGenerator.getInstance(algorithm).generateKeyPair().getPrivate();
        byte[] pem = (block("EC PARAMETERS", "AAAA")
                        + block("PRIVATE KEY", Base64.getMimeEncoder().encodeToString(key.getEncoded())))
                .getBytes(US_ASCII);

        assertThat(PemParser.privateKey(pem)).isEqualTo(key);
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
                .hasMessageContainingAll("PRIVATE KEY", "damaged");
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
        assertThat(PemParser.privateKey(key.getBytes(UTF_16LE))).isEqualTo(PemParser.privateKey(key.getBytes(UTF_8)));
        for (int length = "-----BEGIN C".length(); length < second.strip().length(); length++) {
            byte[] cut = (first + second.substring(0, length)).getBytes(UTF_8);
            assertThatThrownBy(() -> PemParser.certificates(cut))
                    .isInstanceOf(CertificateException.class)
                    .hasMessageContaining("incomplete");
        }
    }

    @Test
    void aBundleTrustsWhatOpensslTrusts(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa(folder, "ours");
        Path leaf = ca.issue("leaf").certificate();
        String ours = Files.readString(ca.certificate());
        String other = Files.readString(new TestCa(folder, "other").certificate());
        X509Certificate authority = PemParser.certificates(ours.getBytes(UTF_8)).get(0);
        List<String> bundles = new ArrayList<>(List.of(
                other + "# Büro\n-----\nsee -----BEGIN CERTIFICATE----- below\n" + ours + "-----\nthe end",
                ("\uFEFF" + ours + other).replace("\n", "\r\n"),
                other + block("DH PARAMETERS", "AAAA") + Files.readString(folder.resolve("leaf.csr")) + ours,
                other + Files.readString(folder.resolve("leaf.key")) + ours,
                other + ours.replace("CERTIFICATE", "X509 CERTIFICATE"),
                other + ours.replaceAll("(?m)^", "# ")));
        for (String options : List.of(
                "-text",
                "-trustout",
                "-setalias ours",
                "-addtrust serverAuth",
                "-addtrust clientAuth",
                "-addtrust emailProtection",
                "-addtrust anyExtendedKeyUsage -addreject clientAuth",
                "-addreject serverAuth",
                "-addreject emailProtection",
                "-addreject anyExtendedKeyUsage")) {
            List<String> command =
                    new ArrayList<>(List.of("x509", "-in", ca.certificate().toString()));
            command.addAll(List.of(options.split(" ")));
            bundles.add(other + TestCa.openssl(command) + other);
        }

        for (String bundle : bundles) {
            Path file = Files.writeString(folder.resolve("bundle.pem"), bundle);
            byte[] pem = Files.readAllBytes(file);
            assertThat(PemParser.certificates(pem).contains(authority))
                    .as("for servers: %s", bundle)
                    .isEqualTo(opensslVerifies(file, "sslserver", leaf));
            assertThat(PemParser.clientAuthorities(pem).contains(authority))
                    .as("for clients: %s", bundle)
                    .isEqualTo(opensslVerifies(file, "sslclient", leaf));
        }
    }

    @Test
    void aDamagedBlockIsRefusedWithItsLine(@TempDir Path folder) throws Exception {
        String whole = Files.readString(new TestCa(folder, "ours").certificate());
        String line = "line " + (whole.lines().count() + 1);

        for (String damaged :
                List.of(whole.substring(0, 100) + "\n", whole.substring(0, 100), block("CERTIFICATE", "AAAA"))) {
            assertThatThrownBy(() -> PemParser.certificates((whole + damaged + whole).getBytes(UTF_8)))
                    .isInstanceOf(CertificateException.class)
                    .hasMessageContaining(line);
        }
    }

    private static boolean opensslVerifies(Path bundle, String purpose, Path leaf) throws Exception {
        return new ProcessBuilder(
                                "openssl", "verify", "-CAfile", bundle.toString(), "-purpose", purpose, leaf.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }

    private static String block(String label, String content) {
        return "-----BEGIN " + label + "-----\n" + content + "\n-----END " + label + "-----\n";
    }
}
