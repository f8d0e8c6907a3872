package io.dkron.tests.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.core.store.ServerProcess;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server with {@code --microprofile} and a path prefix, whose login is switched on while it runs. */
class MicroProfileIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @AutoClose
    private static DkronProcess server;

    private static Api api;
    private static String withoutLogin;
    private static String admin;
    private static String reader;

    @BeforeAll
    static void start(@TempDir Path base) {
        server = DkronProcess.in(base)
                .with("--microprofile", "--http-path-prefix=/dkron")
                .build();
        api = server.start().api();
        withoutLogin = api.get("/metrics").text();
        String dkron = Distribution.home().resolve("bin/dkron").toString();
        String data = server.data().toString();
        admin = Command.run("env", "DKRON_ADDR=" + server.url(), dkron, "access", "init", "--data-dir", data)
                .lines()
                .reduce("", (before, line) -> line);
        reader = token("prometheus", "read");
    }

    private static Api.Answer as(String token, String method, String path, String body) {
        return api.send(method, path, body.getBytes(UTF_8), "Authorization", "Bearer " + token);
    }

    private static String token(String name, String grant) {
        return as(admin, "POST", "/v1/tokens", "{\"name\":\"" + name + "\",\"grants\":[\"" + grant + "\"]}")
                .json()
                .path("token")
                .asText();
    }

    private static String metrics(String token) {
        return as(token, "GET", "/metrics", "").text();
    }

    private static void save(String job, String schedule) {
        String body = Api.shell(job, schedule, "true").toString();
        assertThat(as(admin, "POST", "/v1/jobs", body).status()).isEqualTo(201);
    }

    private static void delete(String job) {
        assertThat(as(admin, "DELETE", "/v1/jobs/" + job, "").status()).isEqualTo(200);
    }

    private static String successes(String job) {
        return "dkron_job_executions_succeeded_total{job_name=\"" + job + "\",mp_scope=\"application\",} ";
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/dkron"})
    void mpHealthListsEachCheckOnceWithoutALogin(String prefix) {
        assertThat(api.get(prefix + "/health").json().findValuesAsText("name"))
                .containsExactlyInAnyOrder("dkron-live", "dkron-ready", "dkron-started");
        for (String kind : List.of("live", "ready", "started")) {
            Api.Answer health = api.get(prefix + "/health/" + kind);
            assertThat(health.status()).isEqualTo(200);
            assertThat(health.json().findValuesAsText("name")).containsExactly("dkron-" + kind);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/dkron"})
    void theDashboardIsServed(String prefix) {
        assertThat(api.get(prefix + "/ui/").text()).contains("<title");
        assertThat(api.get(prefix + "/ui/WEB-INF/web.xml").status()).isEqualTo(404);
    }

    @Test
    void theFirstTokenClosesTheMetrics() {
        assertThat(withoutLogin).contains("dkron_is_leader{mp_scope=\"application\"", "mp_scope=\"base\"");
        for (String path : List.of("/metrics", "/metrics/", "/metrics?scope=base", "/dkron/metrics")) {
            assertThat(api.get(path).status()).as(path).isEqualTo(401);
        }
        assertThat(as(reader, "GET", "/metrics", "").header("Access-Control-Allow-Origin"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/metrics", "/health", "/ibm/api/"})
    void noPortLeadsToLibertysOwnHost(String path) throws IOException {
        URI url = URI.create(server.url());
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            String request =
                    "GET " + path + " HTTP/1.1\r\nHost: dkron-internal.invalid:80\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 404");
        }
        assertThat(api.get("/ibm/api/").text()).contains("urn:dkron:problem:not-found");
    }

    @Test
    void aScopeIsSelectedAndABadOneIsRefused() {
        assertThat(as(reader, "GET", "/metrics?scope=base", "").text())
                .contains("memory_usedHeap_bytes")
                .doesNotContain("dkron_jobs");
        assertThat(as(reader, "GET", "/metrics?scope=unknown", "").status()).isEqualTo(404);
        assertThat(as(reader, "GET", "/metrics?scope=a%0Ab", "").status()).isEqualTo(400);
    }

    @Test
    void aLimitedTokenGetsOnlyItsJobsAndOtherwiseTheSameSeries() {
        save("team-job", "@manually");
        save("hidden-job", "@manually");
        String all = metrics(reader);
        String limited = metrics(token("team", "read:team-*"));

        assertThat(all).contains("team-job", "hidden-job");
        assertThat(limited).contains("team-job").doesNotContain("hidden-job", "mp_scope");
        assertThat(names(all)).containsAll(names(limited));
    }

    private static List<String> names(String metrics) {
        return metrics.lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("[{ ]", 2)[0])
                .toList();
    }

    @Test
    void theCounterOfAJobThatIsCreatedAgainStartsAtZero() {
        save("again", "@manually");
        assertThat(as(admin, "POST", "/v1/jobs/again/run", "").status()).isBetween(200, 202);
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(metrics(reader)).contains(successes("again") + "1.0"));
        delete("again");
        save("again", "@manually");
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(metrics(reader)).contains(successes("again") + "0.0"));
    }

    @Test
    void prometheusGetsOurMetricsBesideLibertysAndForgetsADeletedJob() {
        save("scraped", "@every 1s");
        String target = URI.create(server.url()).getAuthority();
        String options = "metrics_path: /dkron/metrics, bearer_token: \"" + reader + "\",";
        try (ServerProcess prometheus = Servers.prometheus(target, options)) {
            Api queries = new Api("http://" + prometheus.machine());
            for (String query : List.of(
                    "dkron_job_executions_succeeded_total{job_name='scraped',mp_scope='application'} > 0",
                    "histogram_quantile(0.5, rate(dkron_store_commit_seconds_bucket[1m])) > 0",
                    "memory_usedHeap_bytes{mp_scope='base'} > 0",
                    "memory_heapUtilization_percent{mp_scope='vendor'} > 0")) {
                await(query).atMost(TIMEOUT).until(() -> matches(queries, query));
            }
            delete("scraped");
            String gone = "up == 1 and on () absent(dkron_job_executions_succeeded_total{job_name='scraped'})";
            await(gone).atMost(TIMEOUT).until(() -> matches(queries, gone));
        }
    }

    private static boolean matches(Api prometheus, String query) {
        return !prometheus
                .get("/api/v1/query?query=" + URLEncoder.encode(query, UTF_8))
                .json()
                .at("/data/result")
                .isEmpty();
    }
}
