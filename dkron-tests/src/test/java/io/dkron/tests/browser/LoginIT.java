package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import io.dkron.tests.support.LoginServer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The dashboard of a server whose callers have to log in. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class LoginIT {
    private final Visitor visitor = new Visitor(LoginServer.get().url());

    @AfterEach
    void gone() {
        visitor.close();
        LoginServer.dkron("", "user", "revoke", "ben");
    }

    private void logIn(String name, String password) {
        visitor.at("input[name=name]").fill(name);
        visitor.at("input[name=password]").fill(password);
        visitor.at(".login button[type=submit]").click();
    }

    private void addGrant(String role, String scope) {
        visitor.at("text=Add a grant").click();
        visitor.at("dialog select[name=role]").last().selectOption(role);
        visitor.at("dialog input[name=scope]").last().fill(scope);
    }

    @Test
    void anAdminEditsTheGrantsOfAUser() {
        LoginServer.dkron("correct horse\n", "user", "add", "ben", "--role", "run:shop-*", "--nodes", "team=shop");
        visitor.open("/ui/access");
        visitor.at("text=Use a token instead").click();
        visitor.page.getByLabel("Token").fill(LoginServer.admin());
        visitor.page.keyboard().press("Enter");
        visitor.at("[aria-label='Edit ben']").click();
        assertThat(visitor.at("dialog input[name=scope]")).hasValue("shop-*");
        assertThat(visitor.at("dialog input[name=nodes]")).hasValue("team=shop");
        addGrant("edit", "team=a b");
        visitor.at("[aria-label='Remove this grant']").first().click();
        visitor.at("dialog input[name=nodes]").fill("");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at(".accounts tr:has([aria-label='Edit ben']) .c-roles"))
                .hasText("edit:team=a b");

        visitor.at("[aria-label='Edit ben']").click();
        LoginServer.dkron("correct horse\n", "user", "add", "ben", "--role", "read", "--nodes", "team=shop");
        visitor.at("dialog input[name=password]").fill("a newer password");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at("dialog")).hasCount(0);
        assertThat(visitor.at(".accounts tr:has([aria-label='Edit ben']) .c-roles"))
                .containsText("read on nodes team=shop");

        visitor.at("text=Add a user").click();
        visitor.at("dialog input[name=name]").fill("ben");
        visitor.at("dialog input[name=password]").fill("another password");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at("dialog .fault")).containsText("already exists");
    }

    @Test
    void anExpiredSessionKeepsWhatWasTyped() {
        visitor.open("/ui/jobs/new");
        logIn("", LoginServer.admin());
        Locator name = visitor.at("dk-editor input[type=text]").first();
        name.fill("typed-before");
        visitor.page.evaluate("fetch('/v1/logout', {method: 'POST'}).then(response => response.status)");
        assertThat(visitor.at("dialog")).containsText("Your session has expired");
        visitor.findsItAccessible();
        visitor.at("dialog input[name=password]").fill(LoginServer.admin());
        visitor.page.keyboard().press("Enter");
        assertThat(visitor.at("dialog")).hasCount(0);
        assertThat(visitor.at("#cluster")).containsText("live");
        assertThat(name).hasValue("typed-before");
        assertThat(visitor.page).hasURL(LoginServer.get().url() + "/ui/jobs/new");
    }

    @Test
    void theEditorPrefillsWhatAGrantDemandsAndSaysWhyItCannotSave() {
        LoginServer.dkron("correct horse\n", "user", "add", "ben", "--role", "edit:granted-*", "--nodes", "team=shop");
        visitor.open("/ui/jobs/new");
        logIn("ben", "correct horse");
        Locator name = visitor.at("[data-field=name] input");
        Locator save = visitor.at(".editor-bar .primary");
        assertThat(name).hasValue("granted-");
        assertThat(visitor.at(".editor-limits")).containsText("jobs named granted-* on nodes tagged team=shop");
        name.fill("other");
        assertThat(save).isDisabled();
        assertThat(visitor.at(".editor-state")).hasText("Your role requires a name that matches granted-*.");
        name.fill("granted-job");
        visitor.at("[data-field=schedule] input").fill("@manually");
        assertThat(visitor.at(".field-warning p:has-text('no command')")).isVisible();
        assertThat(visitor.at("[data-field=tags] .field-warning p")).containsText("no node matches the tags team=shop");
        visitor.page.getByLabel("Value, row 1").fill("billing");
        assertThat(save).isDisabled();
        assertThat(visitor.at("[data-field=tags] .fault")).hasText("Your role requires the tags team=shop.");
        visitor.page.getByLabel("Value, row 1").fill("shop");
        visitor.at("[data-group=webhook] > summary").press("Enter");
        visitor.at("[data-field='hook.secret'] input").press("ArrowDown");
        assertThat(visitor.at(".suggestions:visible")).hasText("Only admins can list the secrets. Type the name.");
        visitor.page.keyboard().press("Escape");
        save.click();
        assertThat(visitor.at("#notes")).containsText("granted-job is saved"); // with a warning: it has no command
        visitor.open("/ui/calendars");
        assertThat(visitor.at(".page-head button")).isDisabled();
        assertThat(visitor.at(".page-head button"))
                .hasAttribute("title", "Changing calendars needs the role edit for all jobs.");
        LoginServer.dkron("", "job", "delete", "granted-job", "--yes");
    }

    @Test
    void theLoginLeadsOnlyToPagesOfTheDashboard() {
        visitor.open("/ui/login?next=/v1/jobs");
        logIn("", LoginServer.admin());
        assertThat(visitor.page).hasURL(LoginServer.get().url() + "/ui/");
        visitor.open("/ui/login?next=/ui/cluster");
        assertThat(visitor.at("h1")).hasText("Cluster");
    }

    @Test
    void anAdminGivesAccessAndTakesItAway() {
        visitor.open("/ui/access");
        logIn("", LoginServer.admin());
        visitor.at("text=Add a token").click();
        visitor.at("dialog input[name=name]").fill("page-made");
        visitor.at("dialog input[name=scope]").fill("=nothing");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at("dialog .fault")).containsText("must be read, run, edit or admin");
        visitor.at("dialog input[name=scope]").fill("");
        addGrant("edit", "team=billing");
        visitor.at("dialog input[name=nodes]").fill("dc");
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at("dialog .fault")).containsText("key=value");
        visitor.at("dialog input[name=nodes]").fill("dc=dc1");
        visitor.findsItAccessible();
        visitor.at("dialog button[type=submit]").click();
        assertThat(visitor.at("dialog code")).containsText("dkron_");
        visitor.at("dialog .icon-button").click();
        assertThat(visitor.at(".accounts tr:has-text('page-made')")).containsText("edit:team=billing on nodes dc=dc1");
        visitor.photograph("access");
        visitor.at(".accounts tr:has-text('page-made') button").click();
        visitor.at("dialog button.danger").click();
        assertThat(visitor.at(".accounts tr:has-text('page-made')")).hasCount(0);
    }

    @Test
    void aUserLogsInAndSeesWhatItMayDo() {
        LoginServer.dkron("correct horse\n", "user", "add", "ben", "--role", "read");
        LoginServer.dkron("", "job", "delete", "login-job", "--yes");
        visitor.open("/ui/jobs/new");
        assertThat(visitor.at(".login")).isVisible();
        assertThat(visitor.page).hasURL(LoginServer.get().url() + "/ui/login?next=%2Fui%2Fjobs%2Fnew");
        visitor.findsItAccessible();
        visitor.photograph("login");
        logIn("ben", "wrong horse");
        assertThat(visitor.at(".login .fault")).containsText("Name or password is wrong");
        logIn("ben", "correct horse");
        assertThat(visitor.at("#account")).containsText("ben");
        assertThat(visitor.at(".login")).hasCount(0);
        assertThat(visitor.at("button.needs-leader").first()).isDisabled();
        assertThat(visitor.at("button.needs-leader").first())
                .hasAttribute("title", "This needs the role edit, which you do not have.");
        visitor.photograph("logged-in");
        assertThat(visitor.at(".rail a[href='/ui/alerts']")).isVisible();
        for (String page : List.of("access", "secrets", "audit")) {
            visitor.open("/ui/" + page);
            assertThat(visitor.at(".empty")).containsText("This needs the role admin");
            assertThat(visitor.at(".rail a[href='/ui/" + page + "']")).isHidden();
        }

        LoginServer.dkron("", "user", "revoke", "ben");
        assertThat(visitor.at(".login")).isVisible(); // the session ended with its user, though nobody touched the page
        logIn("", LoginServer.admin());
        assertThat(visitor.at("#account")).containsText("token:admin-");
        visitor.at("text=Log out").click();
        assertThat(visitor.at(".login")).isVisible();
        org.assertj.core.api.Assertions.assertThat(visitor.complaintsButRequests())
                .isEmpty();
    }
}
