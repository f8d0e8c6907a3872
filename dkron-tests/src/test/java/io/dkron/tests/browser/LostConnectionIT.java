package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.DkronProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A server alone, that has no job yet and says how to begin, and that goes away: nothing leaves the screen, and the page
 * heals when it is back.
 */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LostConnectionIT {
    private static DkronProcess server;

    @BeforeAll
    static void start(@TempDir Path base) {
        server = DkronProcess.in(base).with("--tag=role=web").start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Order(2)
    @Test
    void theBannerComesAndGoesWithoutAReload() {
        try (Visitor visitor = new Visitor(server.url())) {
            Jobs jobs = new Jobs(server.api());
            jobs.manual("before", "true");
            visitor.open("/ui/jobs");
            assertThat(visitor.row("before")).isVisible();
            assertThat(visitor.at("#cluster")).containsText("live");
            visitor.page.evaluate("window.notReloaded = true");
            server.kill();
            assertThat(visitor.at("#banner")).containsText("Connection lost");
            assertThat(visitor.row("before")).isVisible();
            visitor.findsItAccessible();
            server.start();
            // Not as a user clicks: the page tries by itself too, now and then, and may have taken the banner away.
            visitor.page.evaluate("document.querySelector('#banner button').click()");
            jobs.manual("after", "true");
            assertThat(visitor.at("#banner")).isHidden();
            assertThat(visitor.row("after")).isVisible();
            assertThat(visitor.page.evaluate("window.notReloaded")).isEqualTo(true);
            assertThat(visitor.complaintsButRequests()).isEmpty();
        }
    }

    @Order(1)
    @Test
    void anEmptyServerAloneSaysHowToBegin() {
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.open("/ui/jobs");
            assertThat(visitor.at(".empty")).containsText("No jobs yet");
            assertThat(visitor.at(".empty code")).containsText("curl " + server.url() + "/v1/jobs");
            visitor.findsItAccessible();
            visitor.photograph("empty");
            visitor.page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
            visitor.at(".empty button:has-text('Copy')").click();
            assertThat(visitor.page.evaluate("navigator.clipboard.readText()").toString())
                    .startsWith("curl " + server.url());
            visitor.open("/ui/");
            assertThat(visitor.at("main")).containsText("Nothing runs at the moment");
            visitor.at(".rail a[href='/ui/cluster']").click();
            assertThat(visitor.at(".state-line")).containsText("leader node1 term");
            assertThat(visitor.at("table.members tbody tr")).hasCount(1);
            assertThat(visitor.at("table.members tbody tr")).containsText("serves this page");
            assertThat(visitor.at(".hint code")).containsText("dkron agent --server --join 127.0.0.1:");
            visitor.heardNoComplaint();
        }
    }
}
