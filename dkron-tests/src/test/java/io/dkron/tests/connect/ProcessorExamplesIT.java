package io.dkron.tests.connect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.agent.pem.Pem;
import io.dkron.core.store.TestCa;
import io.dkron.tests.support.Manual;
import io.dkron.tests.support.SharedServer;
import io.dkron.tests.support.Workbench;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The manual's first example of each processor delivers the output. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class ProcessorExamplesIT {
    private static final String PAGE = "2-jobs/output.md";
    private static final String SCRIPT = "/opt/reconcile.sh";

    @RegisterExtension
    final Workbench bench = new Workbench();

    @TempDir
    Path folder;

    private JsonNode run(ObjectNode job) {
        String name = bench.save(job).path("name").asText();
        bench.start(name);
        JsonNode execution = bench.awaitEnded(name, 1).get(0);
        assertThat(execution.path("state").asText()).as("%s", execution).isEqualTo("success");
        assertThat(execution.path("processor_errors")).isEmpty();
        return execution;
    }

    private String script() throws IOException {
        Path script = Files.writeString(folder.resolve("reconcile.sh"), "#!/bin/sh\necho 42 rows\n");
        Files.setAttribute(script, "unix:mode", 0700);
        return script.toString();
    }

    /** What the first client sends, until it closes the connection. */
    private static Future<String> received(ServerSocket receiver) {
        FutureTask<String> task = new FutureTask<>(() -> {
            try (Socket client = receiver.accept()) {
                return new String(client.getInputStream().readAllBytes(), ISO_8859_1);
            }
        });
        new Thread(task, "receiver").start();
        return task;
    }

    @Test
    void files() {
        JsonNode execution = run(Manual.job(PAGE, "files", "/srv/", folder + "/"));
        Path file = folder.resolve("logs/" + execution.path("id").asText() + ".log");
        assertThat(file).hasContent("42 rows");
        assertThat(execution.path("output").asText()).isEqualTo(file.toString());
    }

    @Test
    void log() {
        JsonNode execution = run(Manual.job(PAGE, "log", "/srv/", folder + "/"));
        await("the output in the server's log")
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(SharedServer.get().printed())
                        .containsSubsequence(execution.path("id").asText() + " -----", "42 rows", "END OUTPUT"));
    }

    @Test
    void syslog() throws Exception {
        TestCa authority = new TestCa(folder, "logs");
        TestCa.Issued identity = authority.issue("logs-server", "/CN=logs", "IP:127.0.0.1", 2);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {Pem.identity(identity.certificate(), identity.key())}, null, null);
        try (ServerSocket receiver =
                tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Future<String> messages = received(receiver);
            run(Manual.job(
                    PAGE,
                    "syslog",
                    SCRIPT,
                    script(),
                    "logs.example:6514",
                    "127.0.0.1:" + receiver.getLocalPort(),
                    "/etc/dkron/logs-ca.pem",
                    authority.certificate().toString()));
            assertThat(messages.get(1, TimeUnit.MINUTES)).matches("\\d+ <134>1 .* billing .* to-syslog .*42 rows");
        }
    }

    @Test
    void fluent() throws Exception {
        try (ServerSocket receiver = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Future<String> records = received(receiver);
            run(Manual.job(
                    PAGE,
                    "to-fluent",
                    SCRIPT,
                    script(),
                    "logs.example",
                    "127.0.0.1",
                    "24224",
                    "" + receiver.getLocalPort()));
            assertThat(records.get(1, TimeUnit.MINUTES)).contains("dkron.billing", "to-fluent", "42 rows");
        }
    }
}
