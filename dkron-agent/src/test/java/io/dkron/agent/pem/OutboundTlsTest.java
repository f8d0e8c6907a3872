package io.dkron.agent.pem;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.TestCa;
import java.nio.file.Path;
import java.security.KeyStore;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class OutboundTlsTest {
    @Test
    void theAuthoritiesOfTheJdkStayTrusted(@TempDir Path folder) throws Exception {
        Path file = new TestCa(folder, "company").certificate();
        TrustManagerFactory jdk = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        jdk.init((KeyStore) null);

        assertThat(OutboundTls.withJdkAuthorities(Pem.certificates(file)))
                .containsAll(Pem.certificates(file))
                .contains(((X509TrustManager) jdk.getTrustManagers()[0]).getAcceptedIssuers());
    }
}
