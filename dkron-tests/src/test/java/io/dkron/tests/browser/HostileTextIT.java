package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Text that wants to be more than text stays text, and what it hides is shown. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class HostileTextIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>";
    private static final String HIDDEN = "txt\u202eexe.\u0007\u200b";
    private final Node server = Site.get().follower();
    private final Jobs jobs = new Jobs(server.api());
    private final Visitor visitor = new Visitor(server.url());

    @BeforeEach
    void aHostileJob() {
        ObjectNode job = Api.shell(
                "hostile",
                "@manually",
                "printf '%s\\n' '" + MARKUP + "' 'a\u202eb' ; printf '\\033[31mred\\033[0m \\007bell\\n'; "
                        + "head -c 200000 /dev/zero | tr '\\0' x; exit 1");
        job.put("displayname", MARKUP + HIDDEN).put("owner", "\"><svg onload=alert(3)>" + HIDDEN);
        job.putObject("metadata").put("<b>key</b>", MARKUP);
        jobs.save(job);
        jobs.run("hostile");
        visitor.page.onDialog(dialog -> {
            dialog.dismiss();
            throw new AssertionError("a script of the job ran: " + dialog.message());
        });
    }

    @AfterEach
    void gone() {
        visitor.close();
        jobs.close();
    }

    @Tag("F69")
    @Test
    void inTheList() {
        visitor.open("/ui/jobs?q=hostile");
        assertThat(visitor.at("tbody tr .c-name")).containsText(MARKUP + "txt[U+202E]exe.^G[U+200B]");
        assertThat(visitor.at("tbody tr .c-owner")).containsText("\"><svg onload=alert(3)>txt[U+202E]exe.");
        assertThat(visitor.at("select[aria-label=Owner]")).containsText("\"><svg onload=alert(3)>txt[U+202E]exe.");
        nothingCameAlive();
    }

    @Tag("F69")
    @Test
    void onItsPageAndInItsOutput() {
        visitor.open("/ui/jobs/hostile");
        assertThat(visitor.at("h1")).containsText(MARKUP);
        assertThat(visitor.at(".facts")).containsText("<b>key</b>");
        assertThat(visitor.at(".log")).containsText(MARKUP);
        assertThat(visitor.at(".log")).containsText("a[U+202E]b");
        assertThat(visitor.at(".log .fg-1")).hasText("red");
        assertThat(visitor.at(".log")).containsText("^Gbell");
        assertThat(visitor.at(".log")).containsText("more characters, in the download");
        nothingCameAlive();
    }

    @Test
    void inTheQuestionBeforeARunAndInReports() {
        visitor.open("/ui/jobs/hostile").at("text=Run now").click();
        assertThat(visitor.at("dialog h2")).containsText(MARKUP + "txt[U+202E]exe.");
        assertThat(visitor.at("dialog img")).hasCount(0);
        visitor.open("/ui/reports?group=owner&q=hostile");
        assertThat(visitor.at("[aria-labelledby=h-unreliable]"))
                .containsText("\"><svg onload=alert(3)>txt[U+202E]exe.");
        nothingCameAlive();
    }

    @Test
    void inTheOverview() {
        visitor.open("/ui/");
        Locator broken = visitor.at(".problem").filter(new Locator.FilterOptions().setHasText("hostile"));
        assertThat(broken).containsText("\"><svg onload=alert(3)>txt[U+202E]exe.");
        assertThat(broken).containsText("exit status 1");
        nothingCameAlive();
    }

    @Test
    void amongTheRuns() {
        String owner = "<b>team</b>" + HIDDEN;
        jobs.save(Api.shell("hostile-cause", "@manually", "echo 'error: " + MARKUP + "a\u202eb'; exit 1")
                .put("owner", owner));
        jobs.run("hostile-cause");
        String ofOwner = "/ui/runs?owner=" + URLEncoder.encode(owner, StandardCharsets.UTF_8);
        visitor.open(ofOwner);
        assertThat(visitor.at(".cause-line")).hasText("error: " + MARKUP + "a[U+202E]b");
        assertThat(visitor.at("select[name=owner]")).containsText("<b>team</b>txt[U+202E]exe.");
        nothingCameAlive();

        String markup = URLEncoder.encode(MARKUP, StandardCharsets.UTF_8);
        visitor.open(ofOwner + "&view=jobs&job=" + markup + "&node=" + markup + "&q=" + markup);
        assertThat(visitor.at(".job-filter")).hasText(MARKUP);
        assertThat(visitor.at(".run-results")).containsText("No runs match");
        nothingCameAlive();
    }

    private void nothingCameAlive() {
        assertThat(visitor.at("main img, main script, main svg[onload], main b").count())
                .isZero();
        visitor.needsNoSidewaysScrolling();
        visitor.findsItAccessible();
        visitor.heardNoComplaint();
    }
}
