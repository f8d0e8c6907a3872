package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Route;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The list of jobs: find, filter, sort, page, act; by mouse and by keyboard. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
class JobsPageIT {
    private final Node server = Site.get().follower();
    private final Api api = server.api();
    private final Jobs jobs = new Jobs(api);
    private final Visitor visitor = new Visitor(server.url());

    @BeforeEach
    void threeJobs() {
        jobs.manual("list-a", "echo a");
        jobs.manual("list-b", "echo b; exit 1");
        jobs.save(Api.shell("list-c", "0 0 3 * * *", "echo c").put("owner", "Data"));
        jobs.run("list-b");
    }

    @AfterEach
    void gone() {
        visitor.close();
        jobs.close();
    }

    private Locator rows() {
        return visitor.at("table.jobs tbody tr");
    }

    @Test
    void searchAndFiltersAreTheAddress() {
        visitor.open("/ui/jobs?q=list-");
        assertThat(rows()).hasCount(3);
        visitor.at("select[aria-label=Status]").selectOption("failed");
        assertThat(rows()).hasCount(1);
        assertThat(visitor.row("list-b")).isVisible();
        assertThat(visitor.page).hasURL(Pattern.compile("q=list-&status=failed"));
        visitor.page.reload();
        assertThat(rows()).hasCount(1);
        visitor.page.goBack();
        assertThat(rows()).hasCount(3);
        visitor.at(".main-search").fill("list-c");
        assertThat(rows()).hasCount(1);
        visitor.at("text='Clear'").click();
        assertThat(visitor.page).hasURL(Pattern.compile("/ui/jobs$"));
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aScheduleIsShownInWordsAboveItsExpression() {
        visitor.open("/ui/jobs?q=list-");
        assertThat(visitor.row("list-c").locator(".schedule-text")).hasText("every day at 03:00");
        assertThat(visitor.row("list-c").locator(".c-schedule .below")).hasText("0 0 3 * * *");
        assertThat(visitor.row("list-a").locator(".schedule-text")).hasText("only when started by hand");
    }

    @WholeRun
    @Test
    void sortingIsTheServers() {
        visitor.open("/ui/jobs?q=list-&sort=-name");
        assertThat(rows().first()).containsText("list-c");
        visitor.at("th.c-name button").click();
        assertThat(rows().first()).containsText("list-a");
        assertThat(visitor.at("th.c-name")).hasAttribute("aria-sort", "ascending");
    }

    @Tag("F70")
    @WholeRun
    @Test
    void fiftyToAPage() {
        for (int i = 0; i < 60; i++) {
            jobs.manual(String.format("paged-%02d", i), "true");
        }
        visitor.open("/ui/jobs?q=paged-");
        assertThat(rows()).hasCount(50);
        visitor.at(".pages a[aria-label='Page 2']").click();
        assertThat(rows()).hasCount(10);
        assertThat(visitor.row("paged-59")).isVisible();
        visitor.at(".pages a").first().click();
        assertThat(rows()).hasCount(50);
        visitor.at(".pages a").last().click();
        assertThat(rows()).hasCount(10);
        visitor.findsItAccessible();
    }

    @Tag("F71")
    @Test
    void aRunShowsItselfInItsRow() {
        visitor.open("/ui/jobs?q=list-a");
        assertThat(visitor.row("list-a").locator(".chip")).hasText("never ran");
        visitor.row("list-a").locator("button[aria-label='Run list-a now']").click();
        assertThat(visitor.at("dialog")).containsText("It is not running at the moment.");
        assertThat(api.executions("list-a")).isEmpty();
        visitor.confirmsRun("list-a");
        assertThat(visitor.at(".note")).containsText("Started list-a");
        assertThat(visitor.row("list-a").locator(".chip")).hasText("success");
        assertThat(visitor.row("list-a").locator(".cell.is-success")).hasCount(1);
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void aFiringElsewhereShowsItselfToo() {
        visitor.open("/ui/jobs?q=list-b");
        assertThat(visitor.at("#cluster")).containsText("live");
        assertThat(visitor.row("list-b").locator(".cell.is-failed")).hasCount(1);
        jobs.run("list-b");
        assertThat(visitor.row("list-b").locator(".cell.is-failed")).hasCount(2);
    }

    @Tag("F72")
    @WholeRun
    @Test
    void togglingThirtyTimesInARowLosesNone() {
        visitor.open("/ui/jobs?q=list-c");
        Locator button = visitor.row("list-c").locator(".c-actions button").nth(1);
        for (int i = 1; i <= 30; i++) {
            button.click();
            assertThat(button).hasAttribute("aria-label", i % 2 == 1 ? "Enable list-c" : "Disable list-c");
        }
        assertThat(api.job("list-c").get("disabled").asBoolean()).isFalse();
        assertThat(visitor.row("list-c").locator(".c-next")).containsText("in ");
    }

    @WholeRun
    @Test
    void whatOthersToggleIsSeen() {
        visitor.open("/ui/jobs?q=list-c");
        assertThat(visitor.at("#cluster")).containsText("live");
        assertThat(visitor.row("list-c").locator(".c-next")).containsText("in ");
        api.post("/v1/jobs/list-c/toggle");
        assertThat(visitor.row("list-c").locator(".c-next")).hasText("disabled");
    }

    @WholeRun
    @Test
    void deletingAsksForTheName() {
        visitor.open("/ui/jobs?q=list-");
        visitor.row("list-a").locator("button[aria-label='Delete list-a']").click();
        assertThat(visitor.at("dialog")).containsText("list-a");
        visitor.findsItAccessible();
        assertThat(visitor.at("dialog button[type=submit]")).isDisabled();
        visitor.at("dialog input").fill("list-b");
        assertThat(visitor.at("dialog button[type=submit]")).isDisabled();
        visitor.at("dialog input").fill("list-a");
        visitor.at("dialog button[type=submit]").click();
        assertThat(rows()).hasCount(2);
        await("the job to be gone").until(() -> api.get("/v1/jobs/list-a").status() == 404);
        visitor.heardNoComplaint();
    }

    @Test
    void aBulkDeletionSparesAJobThatWasCreatedAgainMeanwhile() {
        visitor.open("/ui/jobs?q=list-");
        choose("list-a");
        choose("list-c");
        visitor.at(".bulk button:has-text('Delete')").click();
        api.delete("/v1/jobs/list-c");
        jobs.save(Api.shell("list-c", "@manually", "echo new"));
        assertThat(visitor.at(".bulk")).containsText("1 job selected");

        visitor.at("dialog button[type=submit]").click();

        assertThat(visitor.at(".note.is-failed")).containsText("deleted meanwhile");
        assertThat(api.get("/v1/jobs/list-c").status()).isEqualTo(200);
    }

    @Test
    void severalJobsAreRunSwitchedAndDeletedAtOnce() {
        jobs.save(Api.shell("list-d", "", "true").put("parent_job", "list-a"));
        visitor.open("/ui/jobs?q=list-");
        choose("list-a");
        choose("list-c");
        assertThat(visitor.at(".bulk")).containsText("2 jobs selected");
        visitor.at(".bulk button:has-text('Disable')").click();
        assertThat(visitor.at(".note").last()).containsText("2 jobs are disabled.");
        assertThat(visitor.row("list-a").locator(".c-next")).hasText("disabled");
        assertThat(visitor.row("list-c").locator(".c-next")).hasText("disabled");
        assertThat(visitor.row("list-b").locator(".c-next")).not().hasText("disabled");
        assertThat(visitor.at(".bulk button:has-text('Run now')")).isDisabled();
        visitor.at(".bulk button:has-text('Enable')").click();
        assertThat(visitor.at(".note").last()).containsText("2 jobs are enabled.");
        visitor.at(".bulk button:has-text('Run now')").click();
        assertThat(visitor.at("dialog .names li")).hasText(new String[] {"list-a", "list-c"});
        visitor.confirmsRun("2 jobs");
        assertThat(visitor.at(".note").last()).containsText("Started 2 jobs.");
        assertThat(visitor.row("list-c").locator(".chip")).hasText("success");
        visitor.findsItAccessible();

        visitor.at("th.c-choose input").check();
        visitor.at(".bulk button:has-text('Delete')").click();
        assertThat(visitor.at("dialog h2")).hasText("Delete 4 jobs?");
        assertThat(visitor.at("dialog .names")).containsText("list-b");
        visitor.findsItAccessible();
        visitor.page.keyboard().press("Escape");
        assertThat(visitor.at("dialog")).hasCount(0);
        assertThat(api.get("/v1/jobs/list-b").status()).isEqualTo(200);
        visitor.row("list-b").locator(".c-choose input").uncheck();
        visitor.at(".bulk button:has-text('Delete')").click();
        visitor.at("dialog button:has-text('Delete 3 jobs')").click();
        assertThat(rows()).hasCount(1); // also the job that another followed
        assertThat(api.get("/v1/jobs/list-a").status()).isEqualTo(404);
        assertThat(visitor.at(".bulk")).isHidden();
        assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @Test
    void aChangeOfTheFilterClearsTheSelection() {
        visitor.open("/ui/jobs?q=list-");
        choose("list-a");
        choose("list-c");
        visitor.at("input.main-search").fill("list-c");
        assertThat(rows()).hasCount(1);
        assertThat(visitor.at(".bulk")).isHidden();
    }

    @Test
    void aSelectedJobThatIsNoLongerShownIsNamedBeforeItChanges() {
        visitor.open("/ui/jobs?q=list-&disabled=false");
        choose("list-a");
        visitor.at(".bulk button:has-text('Disable')").click();
        assertThat(visitor.row("list-a")).hasCount(0);
        visitor.at(".bulk button:has-text('Enable')").click();
        assertThat(visitor.at("dialog .names")).hasText("list-a");
        assertThat(api.job("list-a").get("disabled").asBoolean()).isTrue();
        visitor.at("dialog button:has-text('Enable')").click();
        assertThat(visitor.row("list-a")).hasCount(1);
    }

    private void choose(String job) {
        visitor.row(job).locator(".c-choose input").check();
    }

    @WholeRun
    @Test
    void whatIsRefusedOfManyIsNamed() {
        jobs.save(Api.shell("list-d", "", "true").put("parent_job", "list-a"));
        visitor.open("/ui/jobs?q=list-");
        choose("list-a");
        choose("list-b");
        visitor.at(".bulk button:has-text('Delete')").click();
        visitor.at("dialog button:has-text('Delete 2 jobs')").click();
        assertThat(visitor.at(".note.is-failed")).containsText("1 job was not deleted:");
        assertThat(visitor.at(".note.is-failed")).containsText("list-a");
        assertThat(visitor.at(".bulk")).containsText("1 job selected");
        assertThat(api.get("/v1/jobs/list-b").status()).isEqualTo(404);
    }

    @WholeRun
    @Test
    void aSearchFindsOwnersAndAnOwnerIsAFilter() {
        visitor.open("/ui/jobs");
        visitor.at(".main-search").fill("LIST-");
        assertThat(rows()).hasCount(3);
        jobs.save(Api.shell("list-of-team", "@manually", "true")
                .put("owner", "Night Shift")
                .put("displayname", "Counts what is left"));
        visitor.at(".main-search").fill("night sh");
        assertThat(rows()).hasCount(1);
        visitor.at(".main-search").fill("counts WHAT");
        assertThat(visitor.row("list-of-team")).isVisible();
        visitor.open("/ui/jobs?q=list-");
        visitor.at("select[aria-label=Owner]").selectOption("Data");
        assertThat(rows()).hasCount(1);
        assertThat(visitor.page).hasURL(Pattern.compile("q=list-&owner=Data"));
        visitor.at("select[aria-label=Owner]").selectOption("");
        assertThat(rows()).hasCount(4);
        visitor.row("list-of-team").locator(".c-owner a").click();
        assertThat(visitor.page).hasURL(Pattern.compile("owner=Night\\+Shift"));
        assertThat(rows()).hasCount(1);
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void whatIsTypedStaysWhileThePageStillReads() {
        List<Route> late = new ArrayList<>();
        visitor.page.route("**/v1/overview?owners=*", late::add);
        visitor.open("/ui/jobs");
        visitor.page.waitForCondition(() -> !late.isEmpty());
        visitor.page.evaluate("document.querySelector('.main-search').focus(),"
                + " document.querySelector('.main-search').value = 'half a wo'"); // as before the pause that searches
        late.forEach(Route::resume);
        assertThat(visitor.at("select[aria-label=Owner]")).isVisible();
        assertThat(visitor.at(".main-search")).hasValue("half a wo");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void backLeadsToTheJobThatWasOpened() {
        for (int i = 0; i < 60; i++) {
            jobs.manual(String.format("back-%02d", i), "true");
        }
        visitor.open("/ui/jobs?q=back-&page=1");
        visitor.row("back-40").locator(".job-name").click();
        assertThat(visitor.at("h1")).hasText("back-40");
        visitor.page.goBack();
        assertThat(visitor.row("back-40")).isInViewport();
        assertThat(visitor.row("back-40").locator(".job-name")).isFocused();
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void escapeDeletesNothing() {
        visitor.open("/ui/jobs?q=list-");
        visitor.row("list-a").locator("button[aria-label='Delete list-a']").click();
        visitor.at("dialog input").fill("list-a");
        visitor.page.keyboard().press("Escape");
        assertThat(visitor.at("dialog")).hasCount(0);
        assertThat(api.get("/v1/jobs/list-a").status()).isEqualTo(200);
    }

    @WholeRun
    @Test
    void whatIsRefusedSaysWhy() {
        visitor.open("/ui/jobs?q=list-c");
        visitor.row("list-c")
                .first()
                .locator("button[aria-label='Delete list-c']")
                .click();
        assertThat(visitor.at("dialog")).isVisible();
        // It follows only now: of one that followed before the dialog would have asked.
        jobs.save(Api.shell("list-child", "", "true").put("parent_job", "list-c"));
        visitor.at("dialog input[type=text]").fill("list-c");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".note.is-failed")).containsText("Could not delete list-c");
        assertThat(visitor.complaintsButRequests()).isEmpty();
        api.delete("/v1/jobs/list-child");
    }

    @WholeRun
    @Test
    void theKeyboardDoesIt() {
        visitor.open("/ui/jobs");
        assertThat(rows().first()).isVisible();
        visitor.page.keyboard().press("/");
        visitor.page.keyboard().type("list-");
        assertThat(rows()).hasCount(3);
        visitor.at("main").focus();
        visitor.page.keyboard().press("j");
        visitor.page.keyboard().press("j");
        visitor.page.keyboard().press("k");
        assertThat(visitor.at(".job-name:focus")).hasText("list-a");
        visitor.page.keyboard().press("t");
        assertThat(visitor.row("list-a").locator(".c-next")).hasText("disabled");
        visitor.page.keyboard().press("t");
        assertThat(visitor.row("list-a").locator(".c-next")).not().hasText("disabled");
        visitor.page.keyboard().press("r");
        visitor.confirmsRun("list-a");
        assertThat(visitor.row("list-a").locator(".chip")).hasText("success");
        visitor.page.keyboard().press("?");
        assertThat(visitor.at("dialog")).containsText("Keyboard");
        visitor.findsItAccessible();
        visitor.page.keyboard().press("Escape");
        visitor.at(".job-name").first().focus();
        visitor.page.keyboard().press("Enter");
        assertThat(visitor.at("h1")).hasText("list-a");
        assertThat(visitor.at("#cluster")).containsText("live");
        visitor.page.keyboard().press("g");
        visitor.page.keyboard().press("j");
        assertThat(visitor.at("h1")).hasText("Jobs");
        assertThat(visitor.at("#cluster")).containsText("live");
        visitor.page.keyboard().press("g");
        visitor.page.keyboard().press("o");
        assertThat(visitor.at("h1")).hasText("Overview");
    }

    @WholeRun
    @Test
    void lastResultsAreOneTabStopWithArrows() {
        jobs.run("list-b");
        visitor.open("/ui/jobs?q=list-b");
        Locator cells = visitor.row("list-b").locator(".cells");
        assertThat(visitor.row("list-b").locator(".cell.is-failed")).hasCount(2);
        cells.focus();
        assertThat(cells).hasAttribute("aria-valuenow", "1");
        visitor.page.keyboard().press("ArrowLeft");
        assertThat(cells).hasAttribute("aria-valuenow", "0");
        assertThat(cells).hasAttribute("aria-valuetext", Pattern.compile("failed, \\d\\d:\\d\\d:\\d\\d"));
        visitor.page.keyboard().press("Enter");
        assertThat(visitor.page).hasURL(Pattern.compile("/ui/jobs/list-b\\?group=\\d+"));
        assertThat(visitor.at(".history tr.picked")).hasCount(1);
    }

    @WholeRun
    @Test
    void eachColumnWithAnOrderSortsBothWays() {
        visitor.open("/ui/jobs?q=list-");
        for (String column : List.of("status", "schedule", "next", "owner", "name")) {
            Locator head = visitor.at("th.c-" + column);
            head.locator("button").click();
            assertThat(head).hasAttribute("aria-sort", "ascending");
            assertThat(visitor.page).hasURL(Pattern.compile(column.equals("name") ? "q=list-$" : "sort=" + column));
            head.locator("button").click();
            assertThat(head).hasAttribute("aria-sort", "descending");
            assertThat(visitor.page).hasURL(Pattern.compile("sort=-" + column));
            assertThat(rows()).hasCount(3);
        }
        assertThat(rows().first()).containsText("list-c");
        visitor.heardNoComplaint();
    }

    @WholeRun
    @Test
    void whatIsSwitchedOffIsFilteredAndEscapeForgetsTheSearch() {
        api.post("/v1/jobs/list-c/toggle");
        visitor.open("/ui/jobs?q=list-");
        visitor.at("select[aria-label='Enabled or disabled']").selectOption("true");
        assertThat(rows()).hasCount(1);
        assertThat(visitor.row("list-c").locator(".c-next")).hasText("disabled");
        assertThat(visitor.page).hasURL(Pattern.compile("q=list-&disabled=true"));
        visitor.at("select[aria-label='Enabled or disabled']").selectOption("false");
        assertThat(rows()).hasCount(2);
        visitor.at(".main-search").focus();
        visitor.page.keyboard().press("Escape");
        assertThat(visitor.at(".main-search")).hasValue("");
        assertThat(visitor.page).hasURL(Pattern.compile("/ui/jobs\\?disabled=false$"));
        assertThat(visitor.row("orders-import")).isVisible();
        visitor.page.keyboard().press("n");
        assertThat(visitor.at("h1")).hasText("New job");
        assertThat(visitor.complaintsButRequests()).isEmpty();
    }

    @WholeRun
    @Test
    void nothingFoundSaysSo() {
        visitor.open("/ui/jobs?q=list-nothing");
        assertThat(visitor.at(".empty")).containsText("No job matches");
        visitor.findsItAccessible();
    }
}
