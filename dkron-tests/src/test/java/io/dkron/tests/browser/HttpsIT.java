package io.dkron.tests.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ClientCertificate;
import io.dkron.agent.pem.Pem;
import io.dkron.core.store.TestCa;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Command.Outcome;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Manual;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A server with a certificate: commands, the dashboard, and a renewal. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
class HttpsIT {
    private static final Duration MUCH_TIME = Duration.ofSeconds(60);

    @TempDir
    static Path folder;

    private static final String FRIEND = "https://tools.example.org";

    private static TestCa authority;
    private static TestCa clients;
    private static TestCa.Issued deploy;
    private static DkronProcess server;
    private static URI url;

    @BeforeAll
    static void start() throws IOException {
        authority = new TestCa(folder, "company");
        install(authority.issue("one"));
        clients = new TestCa(folder, "clients");
        deploy = clients.issue("deploy");
        Files.copy(clients.certificate(), folder.resolve("clients.pem"));
        server = DkronProcess.in(folder.resolve("server"))
                .with(
                        "--http-cert-file=" + folder.resolve("api.pem"),
                        "--http-key-file=" + folder.resolve("api.key"),
                        "--http-hsts=1h",
                        "--http-cors-origins=" + FRIEND,
                        Manual.configFlag(
                                folder,
                                Manual.settings("6-reference/access.md", "http-client-grants"),
                                "/etc/dkron",
                                folder.toString()))
                .build()
                .launch();
        url = URI.create(server.url().replace("http:", "https:"));
        await("the ready line")
                .atMost(MUCH_TIME)
                .failFast("the server ended", () -> !server.alive())
                .until(() -> server.printed().contains("http=" + url));
        String token = ok(dkron(
                        "", "access", "init", "--data-dir", server.data().toString()))
                .lines()
                .reduce("", (before, line) -> line);
        Path file = Files.writeString(folder.resolve("token"), token);
        ok(dkron("correct horse\n", "user", "add", "anna", "--role", "admin", "--token-file", file.toString()));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static void install(TestCa.Issued issued) throws IOException {
        Files.copy(issued.certificate(), folder.resolve("api.pem"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(issued.key(), folder.resolve("api.key"), StandardCopyOption.REPLACE_EXISTING);
    }

    private static Outcome dkron(String input, String... arguments) {
        return dkron(Optional.empty(), input, arguments);
    }

    /** @param shown the client's certificate */
    private static Outcome dkron(Optional<TestCa.Issued> shown, String input, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "HOME=" + (shown.isPresent() ? folder.resolve("without-a-session") : folder),
                "DKRON_ADDR=" + url,
                "DKRON_TRUSTED_CA_FILE=" + authority.certificate()));
        shown.ifPresent(own -> command.addAll(
                List.of("DKRON_CLIENT_CERT_FILE=" + own.certificate(), "DKRON_CLIENT_KEY_FILE=" + own.key())));
        command.add(Distribution.home().resolve("bin/dkron").toString());
        command.addAll(List.of(arguments));
        return Command.feed(input, command.toArray(String[]::new));
    }

    private static String ok(Outcome outcome) {
        assertThat(outcome.exit()).as(outcome.output()).isZero();
        return outcome.output();
    }

    /** The subject of the certificate that a new connection gets. */
    private static String served() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {Pem.trust(authority.certificate())}, null);
            try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(url.getHost(), url.getPort())) {
                socket.startHandshake();
                return socket.getSession().getPeerPrincipal().getName();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void commandsLogInAndJobsTrustNobodyNew() throws IOException {
        ok(dkron("correct horse\n", "login", "anna"));
        Path jobs = Files.writeString(folder.resolve("calls.yaml"), """
            name: calls
            schedule: "@manually"
            executor: http
            executor_config: {method: GET, url: "%s/health", timeout: "10"}
            """.formatted(url));
        ok(dkron("", "apply", "-f", jobs.toString()));
        Outcome run = dkron("", "job", "run", "calls");
        assertThat(run.exit()).as(run.output()).isEqualTo(1);
        assertThat(dkron("", "job", "logs", "calls").output())
                .as("its own certificate, and the server's, are none of the JDK's authorities")
                .contains("certificat");
        ok(dkron("", "logout"));
        assertThat(dkron("", "job", "list").output()).contains("requires a login");
    }

    /** Sends a request over a connection of its own. @param headers name, value, name, value, … */
    private static HttpResponse<String> call(
            Optional<TestCa.Issued> shown, String method, String path, String body, String... headers) {
        try {
            KeyManager[] keys = shown.isEmpty()
                    ? null
                    : new KeyManager[] {
                        Pem.identity(shown.get().certificate(), shown.get().key())
                    };
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {Pem.trust(authority.certificate())}, null);
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(url.resolve(path)).method(method, HttpRequest.BodyPublishers.ofString(body));
            if (headers.length > 0) {
                request.headers(headers);
            }
            return HttpClient.newBuilder()
                    .sslContext(context)
                    .version(HttpClient.Version.HTTP_1_1)
                    .build()
                    .send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static String account(Optional<TestCa.Issued> shown, String... headers) {
        HttpResponse<String> answer = call(shown, "GET", "/v1/account", "", headers);
        return answer.statusCode() + " " + answer.body();
    }

    private static String basic(String password) {
        return "Basic " + Base64.getEncoder().encodeToString(("anna:" + password).getBytes(UTF_8));
    }

    @Test
    void aCertificateIsACallerWithItsGrants() {
        Optional<TestCa.Issued> program = Optional.of(deploy);
        assertThat(account(program)).startsWith("200 ").contains("\"cert:deploy\"", "edit:team=billing");
        assertThat(account(Optional.empty())).startsWith("401 ").contains("requires a login");
        assertThat(account(program, "Authorization", basic("correct horse")))
                .startsWith("200 ")
                .contains("\"anna\"");
        assertThat(account(program, "Authorization", basic("wrong"))).startsWith("401 ");
        assertThat(account(program, "Cookie", "dkron_session=over")).contains("\"cert:deploy\"");
        assertThat(account(Optional.of(clients.issue("guest"))))
                .startsWith("403 ")
                .contains("no-grant", "http-client-grants has no entry for guest or localhost");

        String job = "{\"name\":\"invoices\",\"schedule\":\"@manually\",\"executor\":\"shell\","
                + "\"executor_config\":{\"command\":\"true\"},\"metadata\":{\"team\":\"%s\"}}";
        assertThat(call(program, "POST", "/v1/jobs", job.formatted("ops")).statusCode())
                .isEqualTo(403);
        assertThat(call(program, "POST", "/v1/jobs", job.formatted("billing")).body())
                .contains("can run on the server", "http-client-grants");
        String onAgents = job.formatted("billing").replaceFirst("\\{", "{\"tags\":{\"dkron_server\":\"false\"},");
        assertThat(call(program, "POST", "/v1/jobs", onAgents).statusCode()).isEqualTo(201);
        assertThat(ok(dkron(program, "", "job", "history", "invoices", "--changes")))
                .contains("cert:deploy", "certificate");
    }

    @Test
    void aPageOfAnotherSiteCannotUseTheBrowsersCertificate() {
        Optional<TestCa.Issued> browser = Optional.of(deploy);
        assertThat(call(browser, "DELETE", "/v1/jobs/none", "", "Origin", url.toString())
                        .statusCode())
                .isEqualTo(404);
        assertThat(call(browser, "DELETE", "/v1/jobs/none", "", "Origin", "https://evil.example")
                        .statusCode())
                .isEqualTo(403);
        assertThat(call(browser, "DELETE", "/v1/jobs/none", "", "Origin", FRIEND)
                        .statusCode())
                .as("it may call the API, with a login of its own")
                .isEqualTo(401);
        assertThat(account(browser, "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate"))
                .startsWith("401 ");
    }

    @Test
    void aCertificateInAHeaderProvesNothing() throws IOException {
        String text = Files.readString(deploy.certificate());
        String plain = text.replaceAll("-----[A-Z ]+-----|\\s", "");
        for (String name : List.of("$WSCC", "$wscc", "X-Client-Cert", "X-Forwarded-Client-Cert", "SSL_CLIENT_CERT")) {
            assertThat(account(Optional.empty(), name, plain, "$WSIS", "true"))
                    .as(name)
                    .startsWith("401 ");
        }
        assertThat(account(Optional.of(clients.issue("other")), "$WSCC", plain)).startsWith("403 ");
    }

    @Test
    void aForeignOrExpiredCertificateIsRefusedWithAReason() {
        TestCa.Issued foreign = new TestCa(folder, "foreign").issue("stranger");
        TestCa.Issued old = clients.issue("old", "/CN=deploy", "DNS:old", -1);
        for (TestCa.Issued each : List.of(foreign, old, authority.issue("server"))) {
            Outcome refused = dkron(Optional.of(each), "", "job", "list");
            assertThat(refused.exit()).as(refused.output()).isEqualTo(1);
            assertThat(refused.output()).contains(" refused ", "http-client-ca-file");
        }
        assertThat(server.printed()).as("no error of the server").doesNotContain("HANDSHAKE");
    }

    @Test
    void renewedAuthoritiesAreTakenOverWithoutARestart() throws IOException {
        TestCa next = new TestCa(folder, "next");
        TestCa.Issued renewed = next.issue("renewed", "/CN=x", "URI:spiffe://example.com/ops", 2);
        Files.writeString(
                folder.resolve("clients.pem"), Files.readString(next.certificate()), StandardOpenOption.APPEND);
        await("the new authority")
                .atMost(MUCH_TIME)
                .untilAsserted(
                        () -> assertThat(account(Optional.of(renewed))).contains("\"cert:spiffe://example.com/ops\""));
        assertThat(account(Optional.of(deploy))).contains("\"cert:deploy\"");
    }

    @Test
    void aBrowserWithACertificateNeedsNoLogin() {
        try (BrowserContext context = Chromium.get()
                .newContext(new Browser.NewContextOptions()
                        .setIgnoreHTTPSErrors(true)
                        .setClientCertificates(List.of(new ClientCertificate(url.toString())
                                .setCertPath(deploy.certificate())
                                .setKeyPath(deploy.key()))))) {
            Page page = context.newPage();
            page.navigate(url + "/ui/");
            com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat(page.locator("#account"))
                    .containsText("cert:deploy");
            page.locator("#account button").click();
            page.locator("input[name=name]").fill("anna");
            page.locator("input[name=password]").fill("correct horse");
            page.locator(".login button[type=submit]").click();
            com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat(page.locator("#account"))
                    .containsText("anna");
        }
    }

    @Test
    void theSessionOfTheDashboardIsSentByHttpsOnly() {
        try (Visitor visitor = new Visitor(url.toString())) {
            visitor.open("/");
            visitor.at("input[name=name]").fill("anna");
            visitor.at("input[name=password]").fill("correct horse");
            visitor.at(".login button[type=submit]").click();
            com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat(visitor.at("#account"))
                    .containsText("anna");
            assertThat(visitor.page.url()).startsWith(url + "/ui/");
            assertThat(visitor.page.context().cookies())
                    .filteredOn(cookie -> cookie.name.equals("dkron_session"))
                    .singleElement()
                    .matches(cookie -> cookie.secure && cookie.httpOnly);
            assertThat(visitor.page.navigate(url + "/ui/jobs").headers())
                    .containsEntry("strict-transport-security", "max-age=3600");
        }
    }

    @Test
    void aRenewedCertificateIsServedWithoutARestart() throws IOException {
        TestCa.Issued two = authority.issue("two");
        install(two);
        await("the new certificate")
                .atMost(MUCH_TIME)
                .untilAsserted(() -> assertThat(served()).isEqualTo("CN=two"));

        Files.copy(authority.issue("three").key(), folder.resolve("api.key"), StandardCopyOption.REPLACE_EXISTING);
        await("a word about the wrong key")
                .atMost(MUCH_TIME)
                .until(() -> server.printed().contains("HTTPS certificate not renewed, the old one stays"));
        assertThat(served()).isEqualTo("CN=two");
    }
}
