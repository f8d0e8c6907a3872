package io.dkron.core.pem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.store.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes are tested by {@code StoreTlsContract}. */
@Tag("system")
class ReloadingTlsTest {
    @TempDir
    Path folder;

    private TestCa ca;
    private TestCa.Issued node;

    @BeforeEach
    void issue() {
        ca = new TestCa(folder, "ours");
        node = ca.issue("node");
    }

    @Test
    void onlyACompletePairReplacesTheOldOneWhateverItsTimes() throws IOException {
        ReloadingTls tls = read(node.certificate(), node.key());
        TlsMaterial first = tls.current();
        TestCa.Issued renewed = ca.issue("renewed");
        assertThat(tls.current()).isSameAs(first);

        overwrite(node.certificate(), renewed.certificate());
        assertThat(tls.current()).isSameAs(first);
        assertThat(tls.reload().orElseThrow()).contains("key-file: " + node.key(), "is not the private key");

        overwrite(node.key(), renewed.key());
        TlsMaterial second = tls.current();
        assertThat(second).isNotSameAs(first);

        Files.delete(node.key());
        assertThat(tls.current()).isSameAs(second);
    }

    @Test
    void aKeyOfAnotherCertificateIsRefusedAtTheStart() {
        assertThatThrownBy(() -> read(node.certificate(), ca.issue("other").key()))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("key-file: ", "other.key", "cert-file: " + node.certificate());
    }

    @Test
    void aBundleMayHaveAuthoritiesForServersOnly() throws IOException {
        Files.writeString(
                ca.certificate(),
                TestCa.openssl(List.of("x509", "-in", ca.certificate().toString(), "-addtrust", "serverAuth")));

        assertThat(read(node.certificate(), node.key()).current().trustManager())
                .isInstanceOfSatisfying(
                        PeerTrustManager.class,
                        trust -> assertThat(trust.getAcceptedIssuers()).isEmpty());
    }

    private ReloadingTls read(Path certificate, Path key) throws IOException {
        return new ReloadingTls(
                certificate.toString(),
                key.toString(),
                ca.certificate().toString(),
                Files::readAllBytes,
                System.getLogger(ReloadingTlsTest.class.getName()));
    }

    private static void overwrite(Path file, Path source) throws IOException {
        FileTime before = Files.getLastModifiedTime(file);
        Files.write(file, Files.readAllBytes(source));
        Files.setLastModifiedTime(file, before);
    }
}
