package io.dkron.tests.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.agent.pem.Pem;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Origin;
import io.dkron.core.config.Setting;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Request;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.json.Profile;
import io.dkron.core.store.TestCa;
import io.dkron.core.testing.Claims;
import io.dkron.server.service.job.JobService;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.InProcessServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server passes {@code outbound-ca-file} on to its parts. {@code NotifierTest} covers the notifications. */
class OutboundCaIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void heartbeatProcessorAndAuditLogTrustIt(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa(folder, "company");
        TestCa.Issued identity = ca.issue("receiver");
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {Pem.identity(identity.certificate(), identity.key())}, null, null);
        try (ServerSocket monitor = listen(tls);
                ServerSocket audit = listen(tls);
                ServerSocket logs = listen(tls)) {
            List<Future<Boolean>> received = List.of(
                    receives(monitor, "GET /ping"), receives(audit, "dkron - audit"), receives(logs, "42 rows"));
            Map<Setting, String> settings = Map.of(
                    Setting.OUTBOUND_CA_FILE, ca.certificate().toString(),
                    Setting.HEARTBEAT_URL, "https://127.0.0.1:" + monitor.getLocalPort() + "/ping",
                    Setting.AUDIT_SYSLOG, "tls://127.0.0.1:" + audit.getLocalPort());
            try (InProcessServer server =
                    new InProcessServer("s1", Claims.network() + 1, folder.resolve("s1"), settings)) {
                runJob(server.ready().jobs(), "tls://127.0.0.1:" + logs.getLocalPort());
                received.forEach(
                        each -> assertThat(each).succeedsWithin(TIMEOUT).isEqualTo(true));
            }
        }
    }

    private static void runJob(JobService jobs, String syslog) {
        ObjectNode json = Api.shell("logged", "@manually", "echo 42 rows");
        json.putObject("processors").putObject("syslog").put("address", syslog);
        JobDefinition job = JobJson.parse(
                        json.toString().getBytes(UTF_8), JobJson.Reading.of(Profile.V4, name -> false))
                .definition();
        Request request = Request.system("save", false).from(Origin.of(Caller.SYSTEM));
        assertThat(jobs.save(request, job, List.of(), Condition.NONE, new JobService.SaveMode(true, false)))
                .succeedsWithin(TIMEOUT);
    }

    private static ServerSocket listen(SSLContext tls) throws IOException {
        return tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    /** Whether the first client sends this text. */
    private static Future<Boolean> receives(ServerSocket receiver, String text) {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            try (Socket client = receiver.accept();
                    Scanner in = new Scanner(client.getInputStream(), UTF_8)) {
                return in.findWithinHorizon(text, 0) != null;
            }
        });
        new Thread(task, "receiver").start();
        return task;
    }
}
