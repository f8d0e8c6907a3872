package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.SharedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What the page Runs says of runs that wait, or did not start. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class RunsPageIT {
    private static final String JOB = "listed-job";
    private static final String RUN = "/v1/jobs/" + JOB + "/run";

    private final Api api = SharedServer.get().api();
    private final Visitor visitor = new Visitor(SharedServer.get().url());
    private final Locator rows = visitor.at(".run-results tbody tr");

    @AfterEach
    void delete() {
        visitor.close();
        api.post("/v1/jobs/" + JOB + "/cancel?queued");
        api.delete("/v1/jobs/" + JOB + "?cascade=true");
        visitor.heardNoComplaint();
    }

    private void start(String path, String body) {
        Assertions.assertThat(api.post(path, body, "Prefer", "respond-async").status())
                .isEqualTo(202);
    }

    private JsonNode awaitFirst(String path, String field, String value) {
        return await(path)
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> api.get(path).json().path(0),
                        first -> first.path(field).asText().equals(value));
    }

    private void assertStates(String... states) {
        assertThat(rows.locator(".chip")).hasText(states);
    }

    @Test
    void aQueuedRunAppearsOnTopAndFollowsTheFilters() {
        api.save(
                Api.shell(JOB, "@manually", "sleep 600").put("overlap", "queue").put("owner", "Listers"));
        start(RUN, "");
        visitor.open("/ui/runs?owner=Listers");
        assertStates("running");
        start(RUN + "?queue", "");
        assertStates("queued", "running");
        assertThat(rows.first()).containsText("waits for an earlier run");
        visitor.at("select[name=state]").selectOption("queued");
        assertStates("queued");
        for (String other : new String[] {"owner=others", "search=others", "trigger=hook", "to=2020-01-01T00:00:00Z"}) {
            Assertions.assertThat(api.get("/v1/queue?job=" + JOB + "&" + other).text())
                    .as(other)
                    .startsWith("[]");
        }
    }

    @WholeRun
    @Test
    void aFailedStepOffersResumeAndItsFollowerWasNotReached(@TempDir Path files) throws IOException {
        api.save(Api.shell(JOB, "@manually", "test -e " + files + "/mended"));
        api.save(Api.shell("listed-follower", "", "true").put("parent_job", JOB));
        start(RUN, "{\"at\":\"2020-01-01T12:00:00Z\"}");
        String chainRun = awaitFirst("/v1/chain-runs?job=" + JOB, "state", "failed")
                .path("id")
                .asText();

        visitor.open("/ui/runs?q=listed-");
        assertThat(rows).hasCount(2);
        assertThat(visitor.at(".unstarted")).containsText("not reachedlisted-follower");
        assertThat(visitor.at(".unstarted .c-job")).containsText(JOB);
        assertThat(rows.getByText("for Jan 1, 2020, 12:00:00 ")).hasCount(2);
        assertThat(rows.getByText("Resume"))
                .hasAttribute("href", "/ui/pipelines?run=" + chainRun + "&step=" + JOB + "&resume");
        visitor.findsItAccessible();
        visitor.open("/ui/runs?job=listed-follower&state=not_reached");
        assertStates("not reached");

        Files.createFile(files.resolve("mended"));
        start("/v1/chain-runs/" + chainRun + "/resume", "");
        awaitFirst("/v1/chain-runs?job=" + JOB, "state", "success");
        visitor.open("/ui/runs?q=listed-");
        assertStates("success", "success", "failed");
        assertThat(rows.getByText("Resume")).hasCount(0);
    }

    @WholeRun
    @Test
    void aWaitingRetryShowsItsTime() {
        api.save(Api.shell(JOB, "@manually", "false")
                .put("retries", 1)
                .put("retry_delay", "1h")
                .put("retry_max_delay", "1h")
                .put("retry_jitter", 0));
        start(RUN, "");
        JsonNode retry = awaitFirst("/v1/executions?job=" + JOB, "attempt", "2");
        visitor.open("/ui/runs?job=" + JOB);
        Instant shown =
                Instant.parse(rows.getByText("next retry").locator("time").getAttribute("datetime"));
        Assertions.assertThat(
                        Duration.between(Instant.parse(retry.path("started_at").asText()), shown))
                .isCloseTo(Duration.ofHours(1), Duration.ofMinutes(5));
    }

    @WholeRun
    @Test
    void suspendedRunsAreListedAndDoNotCountAsMissed() {
        String suspension = api.post("/v1/suspensions", "{\"jobs\":\"" + JOB + "\",\"reason\":\"test\"}")
                .json()
                .path("id")
                .asText();
        try {
            api.save(Api.shell(JOB, "@every 1s", "true"));
            awaitFirst("/v1/missed?job=" + JOB, "kind", "suspended");
            visitor.open("/ui/runs?job=" + JOB);
            assertStates("suspended");
            assertThat(visitor.at(".missed-notice")).isHidden();
            visitor.at("select[name=state]").selectOption("missed");
            assertThat(visitor.at(".run-results")).containsText("No runs match");
            visitor.at("select[name=state]").selectOption("suspended");
            assertStates("suspended");
        } finally {
            api.delete("/v1/suspensions/" + suspension);
        }
    }
}
