package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.dkron.agent.pem.Pem;
import io.dkron.core.store.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that show a certificate to a server that asks for one, and does not demand it. */
@Tag("system")
class ClientTlsTest extends CommandTest {
    private TestCa authority;
    private HttpsServer https;
    private String shown = "";

    @BeforeEach
    void start() throws Exception {
        authority = new TestCa(folder, "company");
        TestCa.Issued own = authority.issue("server");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {Pem.identity(own.certificate(), own.key())},
                new TrustManager[] {Pem.trust(authority.certificate())},
                null);
        https = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        https.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters asking = getSSLContext().getDefaultSSLParameters();
                asking.setWantClientAuth(true);
                parameters.setSSLParameters(asking);
            }
        });
        https.createContext("/", exchange -> {
            shown = client((HttpsExchange) exchange);
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("[]".getBytes(StandardCharsets.US_ASCII));
            exchange.close();
        });
        https.start();
    }

    @AfterEach
    void end() {
        https.stop(0);
    }

    private static String client(HttpsExchange exchange) {
        try {
            return exchange.getSSLSession().getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException e) {
            return "nobody";
        }
    }

    private Result list(String... more) throws IOException {
        String[] command = new String[more.length + 6];
        System.arraycopy(
                new String[] {
                    "job",
                    "list",
                    "--server",
                    "https://127.0.0.1:" + https.getAddress().getPort(),
                    "--trusted-ca-file",
                    authority.certificate().toString()
                },
                0,
                command,
                0,
                6);
        System.arraycopy(more, 0, command, 6, more.length);
        return dkron(command);
    }

    private Result listAs(Path certificate, Path key) throws IOException {
        return list("--client-cert-file", certificate.toString(), "--client-key-file", key.toString());
    }

    @Test
    void theServerSeesTheCertificate() throws IOException {
        list().ends(0);
        assertThat(shown).isEqualTo("nobody");
        TestCa.Issued deploy = authority.issue("deploy");
        listAs(deploy.certificate(), deploy.key()).ends(0);
        assertThat(shown).isEqualTo("CN=deploy");
        shown = "";
        with(Map.of(
                "DKRON_CLIENT_CERT_FILE",
                deploy.certificate().toString(),
                "DKRON_CLIENT_KEY_FILE",
                deploy.key().toString()));
        list().ends(0);
        assertThat(shown).isEqualTo("CN=deploy");
    }

    @Test
    void aCertificateThatTheServerRefusesIsToldFromNone() throws IOException {
        TestCa.Issued foreign = new TestCa(folder, "other").issue("stranger");
        assertThat(listAs(foreign.certificate(), foreign.key()).ends(1).err())
                .contains(" refused ", "http-client-ca-file");
        TestCa.Issued old = authority.issue("old", "/CN=old", "DNS:old", -1);
        assertThat(listAs(old.certificate(), old.key()).ends(1).err()).contains(" refused ", "has it expired");
        assertThat(shown).isEmpty();
    }

    @Test
    void aWrongFileIsNamedWithItsFlag() throws IOException {
        TestCa.Issued deploy = authority.issue("deploy");
        Path other = authority.issue("other").key();
        assertThat(listAs(folder.resolve("gone"), other).ends(2).err())
                .contains("--client-cert-file: " + folder.resolve("gone") + ": there is no such file");
        assertThat(listAs(deploy.certificate(), deploy.certificate()).ends(2).err())
                .contains("--client-key-file: " + deploy.certificate() + ": holds no private key");
        assertThat(listAs(deploy.certificate(), other).ends(2).err())
                .contains("--client-key-file: " + other + ": is not the key of the first certificate in ");
        assertThat(list("--client-cert-file", other.toString()).ends(2).err())
                .contains("--client-cert-file: needs --client-key-file");
        assertThat(shown).isEmpty();
    }
}
