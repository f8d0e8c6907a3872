package io.dkron.kubernetes;

import io.dkron.core.store.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** A {@link FakeApiServer}, and a connection by a kubeconfig that the test writes. */
@Tag("system") // needs openssl
abstract class ConnectionFixture {
    static final String SECRET = "s3cr3t-0123456789abcdef";
    static final String TRUSTING = "certificate-authority: ca.pem";

    /** Beyond any test's wait, so that a limit passes no test that is not about it. */
    static final Duration NEVER = Duration.ofHours(1);

    static TestCa ca;
    private static TestCa.Issued identity;

    @TempDir
    Path folder;

    final ExecutorService threads = Executors.newCachedThreadPool();
    FakeApiServer server;
    ClusterConnection cluster;

    @BeforeAll
    static void createCertificates(@TempDir Path certificates) {
        ca = new TestCa(certificates, "cluster");
        identity = ca.issue("server", "/CN=server", "IP:127.0.0.1,IP:127.0.0.9,DNS:api.test", 2);
    }

    @BeforeEach
    void start() throws Exception {
        Files.copy(ca.certificate(), folder.resolve("ca.pem"));
        server = new FakeApiServer(identity, ca.certificate(), threads);
        cluster = connect(new ConnectionTimeouts(NEVER, NEVER, NEVER, NEVER));
    }

    @AfterEach
    void stop() {
        cluster.close();
        server.close();
        threads.shutdownNow();
    }

    ClusterConnection connect(ConnectionTimeouts timeouts) {
        return new ClusterConnection(Optional.of(folder.resolve("kubeconfig")), threads, timeouts);
    }

    static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofSeconds(60));
    }

    void configure(String user) throws IOException {
        write("kubeconfig", kubeconfig("127.0.0.1", TRUSTING, user));
    }

    String kubeconfig(String host, String cluster, String user) {
        return """
                apiVersion: v1
                kind: Config
                current-context: c
                contexts: [{name: c, context: {cluster: k, user: u}}]
                clusters: [{name: k, cluster: {server: "https://%s:%d", %s}}]
                users: [{name: u, user: {%s}}]
                """.formatted(host, server.port(), cluster, user);
    }

    Path write(String name, String content) throws IOException {
        return Files.move(
                Files.writeString(folder.resolve(name + ".new"), content),
                folder.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Makes one call, and returns what the server has received last. */
    FakeApiServer.Request call() throws ApiException, InterruptedException {
        cluster.in("batch").jobs("label", List.of("value"));
        return server.last();
    }

    /** Of a call that must fail. */
    ApiException failure() throws InterruptedException {
        try {
            throw new AssertionError("the call has succeeded: " + call());
        } catch (ApiException e) {
            return e;
        }
    }
}
