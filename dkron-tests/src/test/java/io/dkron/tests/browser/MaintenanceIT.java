package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.LoginServer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Cordons and suspensions in the API and the dashboard, for an admin and for a caller with a narrow scope. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class MaintenanceIT {
    private static final List<String> JOBS = List.of("upkeep-mine", "upkeep-theirs");
    private static final String SUSPENSIONS = "/v1/suspensions";

    private final String admin = LoginServer.admin();
    private final String node =
            as(admin, "GET", "/v1/members", "").json().at("/0/Name").asText();

    /** @param body JSON with single quotes */
    private static Api.Answer as(String token, String method, String path, String body) {
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return LoginServer.get().api().send(method, path, json, "Authorization", "Bearer " + token);
    }

    private static Api.Answer suspend(String token, String scope) {
        return as(token, "POST", SUSPENSIONS, "{'jobs':'" + scope + "','reason':'upgrade'}");
    }

    private static String pathOf(Api.Answer created) {
        assertThat(created.status()).as(created.toString()).isEqualTo(201);
        return SUSPENSIONS + "/" + created.json().path("id").asText();
    }

    @BeforeEach
    void twoJobs() {
        JOBS.forEach(job ->
                as(admin, "POST", "/v1/jobs", Api.shell(job, "@yearly", "true").toString()));
    }

    @AfterEach
    void cleanUp() {
        as(admin, "GET", SUSPENSIONS, "")
                .json()
                .findValuesAsText("id")
                .forEach(id -> as(admin, "DELETE", SUSPENSIONS + "/" + id, ""));
        as(admin, "DELETE", "/v1/members/" + node + "/cordon", "");
        as(admin, "DELETE", "/v1/tokens/upkeep", "");
        as(admin, "DELETE", "/v1/users/upkeep", "");
        JOBS.forEach(job -> as(admin, "DELETE", "/v1/jobs/" + job, ""));
    }

    @Test
    void aCallerWithAScopeSeesWhatHoldsItsJobsAndEndsOnlyItsOwn() {
        String team = as(admin, "POST", "/v1/tokens", "{'name':'upkeep','grants':['run:*-mine']}")
                .json()
                .path("token")
                .asText();
        String wide = pathOf(suspend(admin, "upkeep-*"));
        String foreign = pathOf(suspend(admin, "upkeep-theirs"));
        String own = pathOf(suspend(team, "upkeep-mine"));

        JsonNode seen = as(team, "GET", SUSPENSIONS, "").json();

        assertThat(seen)
                .extracting(each ->
                        each.path("jobs").asText() + " " + each.path("job_count") + " " + each.path("may_resume"))
                .containsExactlyInAnyOrder("upkeep-mine 1 true", "upkeep-* 1 false");
        assertThat(as(team, "GET", SUSPENSIONS + "?job=upkeep-theirs", "").json())
                .isEmpty();
        assertThat(suspend(team, "*").status()).isEqualTo(403);
        assertThat(as(team, "DELETE", wide, "").status()).isEqualTo(403);
        assertThat(as(team, "DELETE", foreign, "").status()).isEqualTo(404);
        assertThat(as(team, "DELETE", own, "").status()).isEqualTo(204);
        assertThat(as(admin, "GET", SUSPENSIONS, "").json()).hasSize(2);
    }

    @Test
    void badInputIsNamedAndChangesNothing() {
        String cordon = "/v1/members/" + node + "/cordon";

        assertThat(as(admin, "POST", SUSPENSIONS, "").wrongFields()).containsExactly("reason");
        assertThat(as(admin, "POST", SUSPENSIONS, "{'job':'a','reason':'r'}").wrongFields())
                .containsExactly("job");
        assertThat(suspend(admin, "").wrongFields()).containsExactly("jobs");
        assertThat(as(admin, "POST", cordon, "{'reason':'a\\nb','until':'2020-01-01T00:00:00Z'}")
                        .wrongFields())
                .containsExactly("reason", "until");
        assertThat(as(admin, "POST", cordon, "{'reason':'r','until':'9999-01-01T00:00:00Z'}")
                        .wrongFields())
                .containsExactly("until");
        assertThat(as(admin, "POST", "/v1/members/nobody/cordon", "{'reason':'r'}")
                        .status())
                .isEqualTo(404);

        assertThat(as(admin, "GET", SUSPENSIONS, "").json()).isEmpty();
        assertThat(as(admin, "GET", "/v1/cordons", "").json()).isEmpty();
    }

    @Test
    void theClusterPageCordonsAndSuspendsAndTheBannerFollows() {
        LoginServer.dkron("correct horse\n", "user", "add", "upkeep", "--role", "admin");
        try (Visitor visitor = new Visitor(LoginServer.get().url(), 1440, ColorScheme.LIGHT)) {
            visitor.open("/ui/cluster");
            visitor.at("input[name=name]").fill("upkeep");
            visitor.at("input[name=password]").fill("correct horse");
            visitor.at(".login button[type=submit]").click();
            Locator row = visitor.at("table.members tbody tr");
            Locator banner = visitor.at("#suspensions");

            row.locator("button:has-text('Cordon')").click();
            visitor.at("dialog[open] input").fill("<b>kernel</b>");
            visitor.at("dialog[open] button[type=submit]").click();
            assertThat(row).containsText("<b>kernel</b>");
            assertThat(as(admin, "POST", "/v1/jobs/upkeep-mine/run", "").text()).contains("are cordoned");

            visitor.at("button:has-text('Suspend jobs')").click();
            visitor.at("dialog[open] input").first().fill("upkeep-*");
            visitor.at("dialog[open] input").last().fill("<i>database</i>");
            visitor.at("dialog[open] select").selectOption("2");
            visitor.at("dialog[open] button[type=submit]").click();
            assertThat(banner).containsText("Suspended: upkeep-* until ");
            assertThat(banner).containsText("<i>database</i> (upkeep)");
            visitor.findsItAccessible();
            visitor.photograph("maintenance-1440");
            visitor.page.setViewportSize(390, 1400);
            visitor.needsNoSidewaysScrolling();
            visitor.photograph("maintenance-390");

            visitor.at(".banners-toggle").click();
            banner.locator("button").click();
            visitor.at("dialog[open] button[type=submit]").click();
            assertThat(banner).hasCount(0);
            row.locator("button:has-text('Uncordon')").click();
            assertThat(row).not().containsText("Cordoned");
            assertThat(visitor.complaintsButRequests()).isEmpty();
        }
    }
}
