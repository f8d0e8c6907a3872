package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Who changed a job, and the way back; at a follower, which passes on who asked. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class ChangesTabIT {
    private final Node server = Site.get().follower();
    private final Api api = server.api();
    private final Jobs jobs = new Jobs(api);
    private final Visitor visitor = new Visitor(server.url());

    @AfterEach
    void gone() {
        visitor.close();
        jobs.close();
    }

    @Test
    void anEarlierRevisionIsRestored() {
        jobs.save(Api.shell("changes-tab", "@manually", "echo <b>one</b>"));
        jobs.save(Api.shell("changes-tab", "@manually", "echo two").put("disabled", true));
        visitor.open("/ui/jobs/changes-tab");
        visitor.at(".tabs >> text=Changes").click();
        assertThat(visitor.at(".changes li")).hasCount(2);
        assertThat(visitor.at(".changes li").first()).containsText("changed by anonymous");
        assertThat(visitor.at(".changes li").first()).containsText("127.0.0.");
        assertThat(visitor.at(".changes del").last()).hasText("echo <b>one</b>");
        assertThat(visitor.at(".changes ins").last()).hasText("echo two");
        visitor.at(".changes >> button:has-text('Restore')").click();
        assertThat(visitor.at("dialog tbody td")).hasText(new String[] {"echo two", "echo <b>one</b>"});
        visitor.findsItAccessible();
        visitor.at("dialog >> button:has-text('Restore')").click();
        assertThat(visitor.at(".changes li")).hasCount(3);
        assertThat(api.job("changes-tab").at("/executor_config/command").asText())
                .isEqualTo("echo <b>one</b>");
        assertThat(api.job("changes-tab").get("disabled").asBoolean()).isTrue();
        visitor.at("a:has-text('Audit log')").click();
        assertThat(visitor.page).hasURL(Pattern.compile("/ui/audit\\?job=changes-tab$"));
        visitor.heardNoComplaint();
    }
}
