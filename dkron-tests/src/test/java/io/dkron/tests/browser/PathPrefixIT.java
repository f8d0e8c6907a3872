package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A server with {@code http-path-prefix}, called as by a proxy that leaves the path as it is. {@link OidcLoginIT} has a proxy
 * that removes it and sends {@code X-Forwarded-Prefix}.
 */
@ResourceLock(Chromium.ONE_AT_A_TIME)
class PathPrefixIT {
    private static final String PREFIX = "/tools/dkron";

    @TempDir
    private static Path folder;

    private static DkronProcess server;
    private static Api below;

    @BeforeAll
    static void start() {
        server = DkronProcess.in(folder)
                .with("--http-path-prefix=" + PREFIX + "/")
                .start();
        below = new Api(server.url() + PREFIX);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void everyPathInAResponseHasThePrefixWhetherOrNotTheRequestHadIt() {
        below.save(Api.shell("other", "@manually", "true"));
        for (Api api : List.of(below, server.api())) {
            assertThat(api.change(
                                    "/v1/jobs",
                                    Api.shell("a", "@manually", "true").toString())
                            .header("Location"))
                    .contains(PREFIX + "/v1/jobs/a");
            assertThat(api.post("/v1/jobs/a/run").header("Location")).contains(PREFIX + "/v1/jobs/a/run");
            assertThat(api.post("/v1/jobs/other/toggle").header("Location")).contains(PREFIX + "/v1/jobs/other/toggle");
            assertThat(api.get("/v1/jobs?_start=0&_end=1").header("Link").orElseThrow())
                    .startsWith("<" + PREFIX + "/v1/jobs?");
            assertThat(api.get("/v1/jobs/none").json().path("instance").asText())
                    .isEqualTo(PREFIX + "/v1/jobs/none");
            assertThat(api.get("/v1/openapi.json").json().at("/servers/0/url").asText())
                    .isEqualTo(PREFIX);
            assertThat(api.get("/dashboard/jobs").header("Location")).contains(PREFIX + "/ui/jobs");
            assertThat(api.get("/ui").header("Location")).contains(PREFIX + "/ui/");
            assertThat(api.get("/ui/WEB-INF/web.xml").status()).isEqualTo(404);
            assertThat(api.get("/ui/prefixed").status()).isEqualTo(404);
            assertThat(api.get("/health/ready").status()).isEqualTo(200);
        }
    }

    @Test
    void theCommandTakesAnAddressWithAPath() {
        below.save(Api.shell("greeting", "@manually", "echo hello"));
        String dkron = Distribution.home().resolve("bin/dkron").toString();
        String address = server.url() + PREFIX + "/";
        assertThat(Command.run(dkron, "job", "run", "greeting", "--server", address))
                .contains("success");
        assertThat(Command.run(dkron, "job", "logs", "greeting", "-f", "--server", address))
                .contains("hello");
    }

    @Test
    void everyPageStaysBelowThePrefix() {
        below.save(Api.shell("parent", "@manually", "echo from the parent"));
        below.save(Api.shell("child", "@manually", "true").put("parent_job", "parent"));
        below.post("/v1/jobs/parent/run");
        String run = below.executions("parent").get(0).path("id").asText();
        try (Visitor visitor = new Visitor(server.url() + PREFIX)) {
            List<String> requests = new ArrayList<>();
            visitor.page.onRequest(request -> requests.add(request.url()));
            for (String page : List.of(
                    "",
                    "jobs/parent",
                    "pipelines",
                    "pipelines?job=parent",
                    "jobs/parent/runs/" + run,
                    "jobs/parent/edit",
                    "calendars",
                    "reports",
                    "runs",
                    "runs?view=nodes",
                    "cluster",
                    "access",
                    "alerts",
                    "audit",
                    "secrets",
                    "api",
                    "jobs")) {
                visitor.open("/ui/" + page);
                assertThat(visitor.at(".page-body[aria-busy=true]")).hasCount(0);
                assertThat(visitor.at("[href^='/']:not([href^='" + PREFIX + "/']), [action^='/']:not([action^='"
                                + PREFIX + "/'])"))
                        .hasCount(0);
            }
            below.save(Api.shell("arrives-by-event", "@manually", "true"));
            visitor.row("arrives-by-event").locator(".job-name").click();
            assertThat(visitor.page).hasURL(server.url() + PREFIX + "/ui/jobs/arrives-by-event");
            assertThat(requests).allMatch(url -> url.startsWith(server.url() + PREFIX + "/"));
            assertThat(visitor.complaintsButRequests()).isEmpty();
        }
    }
}
