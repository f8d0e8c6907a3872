package io.dkron.tests.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Manual;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manual's examples of the channels that {@link NotificationsIT} does not have. To save a node, the server also has the
 * manual's first login, with a password.
 */
class ChannelExamplesIT {
    private static final String PAGE = "2-jobs/notifications.md";
    private static final String PASSWORD = "correct horse";
    private static final String[] AS_ANNA = {
        "Authorization", "Basic " + Base64.getEncoder().encodeToString(("anna:" + PASSWORD).getBytes(UTF_8))
    };

    /** Each request as its path and query, a space, and its body. */
    private static final List<String> RECEIVED = new CopyOnWriteArrayList<>();

    @TempDir
    private static Path folder;

    private static HttpServer receiver;

    @AutoClose
    private static DkronProcess server;

    @BeforeAll
    static void start() throws IOException {
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", ChannelExamplesIT::receive);
        receiver.start();
        String settings = Manual.settings(PAGE, "public-url")
                + Manual.settings(PAGE, "pre-webhook-endpoint")
                + Manual.settings(PAGE, "cronitor-endpoint")
                + Manual.settings("2-jobs/alerts.md", "heartbeat-url");
        assertThat(settings).contains(Manual.blocks(PAGE, "yaml").get(0));
        server = DkronProcess.in(folder)
                .with(Manual.configFlag(
                        folder,
                        settings,
                        "https://",
                        "http://127.0.0.1:" + receiver.getAddress().getPort() + "/"))
                .with(Manual.serverFlags(
                        "6-reference/access.md",
                        " --http-cert-file api.pem --http-key-file api.key --data-dir /var/lib/dkron",
                        ""))
                .start();
        addAnna();
    }

    private static void addAnna() {
        List<String> commands = Manual.adapted(
                        Manual.blocks("6-reference/access.md", "sh").get(0),
                        "/var/lib/dkron",
                        server.data().toString())
                .lines()
                .toList();
        String token = shell(commands.get(1), "", "").lines().reduce("", (before, last) -> last);
        shell(commands.get(2), token, PASSWORD + "\n");
    }

    private static String shell(String command, String token, String input) {
        Command.Outcome outcome = Command.feed(
                input,
                "env",
                "-C",
                Distribution.home().toString(),
                "DKRON_ADDR=" + server.url(),
                "DKRON_TOKEN=" + token,
                "sh",
                "-c",
                command);
        assertThat(outcome.exit()).as(outcome.output()).isZero();
        return outcome.output();
    }

    @AfterAll
    static void stop() {
        receiver.stop(0);
    }

    private static void receive(HttpExchange exchange) throws IOException {
        RECEIVED.add(exchange.getRequestURI() + " "
                + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        exchange.sendResponseHeaders(200, -1);
        exchange.close();
    }

    private static void run(String name, String team) {
        ObjectNode job = Api.base(name);
        job.putObject("metadata").put("team", team);
        assertThat(server.api().change("/v1/jobs", job.toString(), AS_ANNA).status())
                .isEqualTo(201);
        assertThat(server.api().change("/v1/jobs/" + name + "/run", "", AS_ANNA).status())
                .isEqualTo(200);
    }

    private static void awaitRequest(String path, String... parts) {
        await().atMost(Duration.ofMinutes(3))
                .untilAsserted(() -> assertThat(RECEIVED)
                        .anySatisfy(
                                request -> assertThat(request).startsWith(path).contains(parts)));
    }

    @Test
    void aRunIsReportedToSlackThePreWebhookAndCronitor() {
        run("backup", "ops");
        awaitRequest("/hooks.example.com/dkron/started", "{\"job\": \"backup\"}");
        awaitRequest("/cronitor.link/p/KEY/backup?", "state=run");
        awaitRequest("/cronitor.link/p/KEY/backup?", "state=complete");
        awaitRequest("/hooks.slack.com/services/", "\"blocks\"", "backup", "cron.example.com/ui/jobs/backup/");
    }

    @Test
    void routesReachDiscordAndTeamsInTheirFormats() {
        run("restock", "shop");
        awaitRequest("/discord.com/api/webhooks/", "\"embeds\"", "restock");
        run("forecast", "sales");
        awaitRequest("/example.logic.azure.com/workflows/", "AdaptiveCard", "forecast");
    }

    @Test
    void theLeaderSendsAHeartbeat() {
        awaitRequest("/monitor.example.com/ping/KEY", " ");
    }

    @Test
    void aCallerWithoutThePasswordIsRefused() {
        assertThat(server.api().get("/v1/jobs").status()).isEqualTo(401);
    }
}
