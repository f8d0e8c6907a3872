package io.dkron.core.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * How every client of a server uses certificate files and host names. The module's one {@link Connector} and
 * {@link StoreServerSource} are tested; a {@link TlsFront} stands before the server, so that it needs no restart.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class StoreTlsContract {
    /** What a protocol exchanges before the TLS handshake. */
    @FunctionalInterface
    public interface Preamble {
        void answer(Socket client) throws IOException;
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RECOVERY = Duration.ofSeconds(60);
    private static final String NAMES = "IP:127.0.0.1,DNS:my_store";

    private Path folder;
    private StoreServer server;
    private TlsFront front;
    private TestCa ca;
    private TestCa.Issued ofServer;
    private TestCa.Issued first;

    /** A server without TLS that is not started yet. */
    protected StoreServer createServer() {
        return only(StoreServerSource.class).create();
    }

    protected Preamble preamble() {
        return client -> {};
    }

    /** Adds what the server needs, such as a user. */
    protected StoreRequest complete(StoreRequest request) {
        return request;
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        server = createServer();
        server.start();
        front = new TlsFront(serverPort(), preamble());
        ca = new TestCa(folder, "ours");
        ofServer = ca.issue("server", "/CN=server", NAMES, 2);
        first = ca.issue("first");
    }

    @AfterAll
    void stop() throws IOException {
        if (front != null) {
            front.close();
        }
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void useTheFirstFiles() throws Exception {
        front.present(ofServer, ca);
        front.cut();
        install(ca.certificate(), "ca");
        install(first.certificate(), "cert");
        install(first.key(), "key");
    }

    @Test
    void newConnectionsUseRenewedFilesButNotHalfOfAPair() throws Exception {
        TestCa.Issued second = ca.issue("second");
        try (StoreClient store = open()) {
            store.get("dkron/a");

            install(second.certificate(), "cert");
            awaitConnection(store, "CN=first");
            Files.writeString(
                    folder.resolve("key"), Files.readString(second.key()).substring(0, 100));
            awaitConnection(store, "CN=first");
            install(second.key(), "key");
            awaitConnection(store, "CN=second");

            TestCa next = new TestCa(folder, "next");
            install(next.certificate(), "ca");
            front.present(next.issue("renewed", "/CN=server", NAMES, 2), ca);
            awaitConnection(store, "CN=second");
        }
    }

    private void awaitConnection(StoreClient store, String subject) {
        await("a new connection of " + subject).atMost(RECOVERY).untilAsserted(() -> {
            front.cut();
            await().atMost(RECOVERY).ignoreException(StoreException.class).until(() -> {
                store.get("dkron/a");
                return !front.clients().isEmpty();
            });
            assertThat(front.clients()).containsExactly(subject);
        });
    }

    /** {@code PemParserTest} compares further bundles with what OpenSSL reads. */
    @Test
    void aBundleIsReadWholeAndAKeyMayHaveAnOlderForm() throws Exception {
        String bundle = "\uFEFF" + Files.readString(first.certificate())
                + "# Büro\n-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----\n"
                + TestCa.openssl(List.of("x509", "-in", ca.certificate().toString(), "-addtrust", "serverAuth"))
                + "the end\n";
        Files.writeString(folder.resolve("ca"), bundle.replace("\n", "\r\n"));
        Files.writeString(
                folder.resolve("key"),
                TestCa.openssl(
                        List.of("pkey", "-traditional", "-in", first.key().toString())));

        try (StoreClient store = open()) {
            assertThat(store.get("dkron/a")).isEmpty();
        }
        assertThat(front.clients()).containsExactly("CN=first");
    }

    @Test
    void aFileThatIsCutOffIsNamedWithItsSetting() throws IOException {
        for (Map.Entry<String, String> each : Map.of("ca", "trusted-ca-file", "cert", "cert-file", "key", "key-file")
                .entrySet()) {
            Path file = folder.resolve(each.getKey());
            String whole = Files.readString(file);
            Files.writeString(file, (each.getKey().equals("key") ? "" : whole) + whole.substring(0, 100));

            assertThatThrownBy(this::open)
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining(each.getValue() + ": " + file + ": ");
            Files.writeString(file, whole);
        }
    }

    /** In a JVM of its own, since the JDK chooses its hosts file once. */
    @Test
    void aHostNameMayHaveAnUnderscoreAndMustBeInTheCertificate() throws Exception {
        Path hosts = Files.writeString(
                folder.resolve("hosts"),
                "127.0.0.1 localhost my_store a.my_net.test other_store otherstore "
                        + InetAddress.getLocalHost().getHostName() + "\n");
        // Without an IP address, so that only the name can match.
        front.present(ca.issue("named", "/CN=server", "DNS:my_store,DNS:*.my_net.test", 2), ca);
        Path output = folder.resolve("output");
        Process probe = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Probe.class.getName(),
                        getClass().getName(),
                        folder.toString(),
                        Integer.toString(serverPort()),
                        Integer.toString(front.port()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(probe.waitFor(2, TimeUnit.MINUTES)).isTrue();
            // On one line, since the summary of a build shows only the first line of a failure.
            String printed =
                    Files.readString(output).replaceAll("\\R\\s+at .*", "").replaceAll("\\s+", " ");
            assertThat(probe.exitValue())
                    .as("server running: %s; %s", server.isRunning(), printed)
                    .isZero();
        } finally {
            probe.destroyForcibly();
        }
    }

    /** The part of that test that needs the names. */
    static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) {
            try {
                var constructor = Class.forName(arguments[0]).getDeclaredConstructor();
                constructor.setAccessible(true);
                StoreTlsContract test = (StoreTlsContract) constructor.newInstance();
                test.folder = Path.of(arguments[1]);
                test.useNames(arguments[2], arguments[3]);
                System.exit(0);
            } catch (ReflectiveOperationException | RuntimeException | AssertionError e) {
                System.getLogger(Probe.class.getName()).log(System.Logger.Level.ERROR, "failed", e);
                System.exit(1);
            }
        }
    }

    private void useNames(String plainPort, String tlsPort) {
        try (StoreClient store = open("my_store:" + plainPort, StoreRequest.Tls.OFF, TIMEOUT)) {
            assertThat(store.commit(new Batch().put("dkron/b", "one".getBytes(UTF_8))))
                    .isInstanceOf(CommitResult.Committed.class);
        }
        for (String named : List.of("my_store:", "a.my_net.test:")) {
            try (StoreClient store = open(named + tlsPort, files(), TIMEOUT)) {
                assertThat(store.get("dkron/b")).isPresent();
            }
        }
        for (String other : List.of("other_store:", "otherstore:")) {
            assertThatThrownBy(() -> {
                        try (StoreClient store = open(other + tlsPort, files(), Duration.ofSeconds(2))) {
                            store.get("dkron/b");
                        }
                    })
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining(other);
        }
    }

    private StoreClient open() {
        return open("127.0.0.1:" + front.port(), files(), TIMEOUT);
    }

    private StoreClient open(String machine, StoreRequest.Tls tls, Duration timeout) {
        String backend = only(StoreServerSource.class).backend();
        return only(Connector.class)
                .open(complete(new StoreRequest(
                        backend, List.of(machine), "dkron", "", "", tls, "eu-central-1", "", "", true, timeout)));
    }

    private StoreRequest.Tls files() {
        return new StoreRequest.Tls(
                true,
                folder.resolve("ca").toString(),
                folder.resolve("cert").toString(),
                folder.resolve("key").toString());
    }

    private void install(Path source, String name) throws IOException {
        Files.copy(source, folder.resolve(name), REPLACE_EXISTING);
    }

    private int serverPort() {
        return Integer.parseInt(server.machine().replaceFirst(".*:", ""));
    }

    private static <T> T only(Class<T> service) {
        return ServiceLoader.load(service).findFirst().orElseThrow();
    }
}
