package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.dkron.core.testing.LoginProvider;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Logging in at a company, whose provider runs in this process. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
class OidcLoginIT {
    @TempDir
    private static Path folder;

    private static LoginProvider provider;
    private static DkronProcess server;

    private final Visitor visitor = new Visitor(server.url());

    @BeforeAll
    static void start() throws IOException {
        provider = new LoginProvider();
        server = DkronProcess.in(folder)
                .with(Manual.configFlag(
                        folder,
                        Manual.settings("5-operations/oidc.md", "oidc-issuer"),
                        "https://login.example.com/realms/staff",
                        provider.issuer(),
                        "/etc/dkron/oidc.secret",
                        Files.writeString(folder.resolve("oidc.secret"), LoginProvider.SECRET + "\n")
                                .toString()))
                .start();
    }

    @AfterAll
    static void stop() {
        server.close();
        provider.close();
    }

    @AfterEach
    void gone() {
        visitor.close();
        provider.away(false);
        provider.lasting(Duration.ofMinutes(5));
        provider.rateLimited(false);
        provider.idTokenOnRefresh(true);
        provider.idTokens(claims -> {});
    }

    private void logIn(String link) {
        visitor.at(".login a.button").click();
        visitor.at("#" + link).click();
    }

    @Test
    void somebodyLogsInAtTheCompanyAndOutThere() {
        provider.person("anna", "ops");
        visitor.open("/ui/jobs?q=a");
        assertThat(visitor.at(".login a.button")).containsText("Log in with 127.0.0.1");
        visitor.findsItAccessible();
        visitor.photograph("company-login");
        logIn("cancel");
        assertThat(visitor.at(".login .fault")).containsText("The login was cancelled");
        logIn("go");
        assertThat(visitor.at("#account")).containsText("oidc:anna");
        assertThat(visitor.page).hasURL(server.url() + "/ui/jobs?q=a");
        assertThat(visitor.at(".login")).hasCount(0);
        assertThat(renew()).isEqualTo(200);
        visitor.at("text=Log out").click();
        assertThat(visitor.at(".login")).isVisible();
        assertThat(provider.logoutHints()).isNotEmpty().allSatisfy(hint -> {
            Api.Answer refused = as(hint, "GET", "/v1/jobs");
            assertThat(refused.status()).isEqualTo(401);
            assertThat(refused.text()).contains("not an API credential");
        });
    }

    @Test
    void loginLiveUpdatesAndLogoutWorkBelowThePathOfAProxy() throws IOException {
        provider.person("gina", "ops");
        try (StrippingProxy proxy = new StrippingProxy(server.url(), "/dkron");
                Visitor behind = new Visitor(proxy.url())) {
            behind.open("/");
            behind.at(".login a.button").click();
            behind.at("#cancel").click();
            assertThat(behind.at(".login .fault")).containsText("The login was cancelled");
            behind.open("/ui/jobs?q=proxied");
            behind.at(".login a.button").click();
            behind.at("#go").click();
            assertThat(behind.at("#account")).containsText("oidc:gina");
            assertThat(behind.page).hasURL(proxy.url() + "/ui/jobs?q=proxied");
            assertThat(behind.page.context().cookies())
                    .extracting(cookie -> cookie.path)
                    .containsExactlyInAnyOrder("/dkron/", "/dkron/v1/login/oidc", "/dkron/v1/logout");
            assertThat(behind.at(".page-body[aria-busy=true]")).hasCount(0);
            Api.Answer saved = new Api(proxy.url())
                    .change(
                            "/v1/jobs",
                            Api.shell("proxied", "@manually", "true").toString(),
                            "Authorization",
                            "Bearer " + token(claims -> {}));
            assertThat(saved.header("Location")).contains("/dkron/v1/jobs/proxied");
            assertThat(behind.row("proxied")).isVisible();
            behind.at("text=Log out").click();
            assertThat(behind.at(".login")).isVisible();
            assertThat(behind.page.context().cookies()).isEmpty();
            assertThat(proxy.outside()).allMatch(line -> line.contains("/favicon.ico")); // of pages without an icon
        }
    }

    @Test
    void afterAnExpiredSessionTheLoginUsesAnotherTabAndKeepsTheInput() {
        provider.person("hana", "ops");
        visitor.open("/ui/secrets");
        logIn("go");
        visitor.at("text=New secret").click();
        visitor.at("dialog input[name=name]").fill("typed-before");
        visitor.page.evaluate("fetch('/v1/logout', {method: 'POST'}).then(response => response.status)");
        try (Page tab = visitor.page
                .context()
                .waitForPage(() -> visitor.at(".login a.button").click())) {
            tab.locator("#go").click();
            assertThat(tab.locator("main")).containsText("You are logged in");
        }
        visitor.page.evaluate("dispatchEvent(new Event('focus'))"); // a headless browser sends none
        assertThat(visitor.at(".login")).hasCount(0);
        assertThat(visitor.at("#account")).containsText("oidc:hana");
        assertThat(visitor.at("dialog input[name=name]")).hasValue("typed-before");
    }

    @Test
    void aPrefixThatIsNoPlainPathIsRefused() {
        for (String path : List.of("/", "/ui", "/ui/", "/v1/login/oidc")) {
            for (String prefix : List.of("//example.com", "/a\"><b>")) {
                Api.Answer refused = server.api().send("GET", path, new byte[0], "X-Forwarded-Prefix", prefix);
                assertThat(refused.status()).isEqualTo(400);
                assertThat(refused.text())
                        .contains("X-Forwarded-Prefix must be one path")
                        .doesNotContain(prefix);
            }
        }
    }

    private Object renew() {
        return visitor.page.evaluate("fetch('/v1/login/oidc/renew', {method: 'POST'}).then(answer => answer.status)");
    }

    @Test
    void aSessionSurvivesARateLimitAndARefreshWithoutAnIdToken() {
        provider.person("fred", "ops");
        visitor.open("/ui/");
        logIn("go");
        assertThat(visitor.at("#account")).containsText("oidc:fred");
        provider.rateLimited(true);
        assertThat(renew()).isEqualTo(503);
        provider.rateLimited(false);
        provider.idTokenOnRefresh(false);
        assertThat(renew()).isEqualTo(200);
        assertThat(renew()).isEqualTo(200);
        assertThat((Integer) visitor.page.evaluate(
                        "fetch('/v1/account').then(answer => answer.json()).then(account => account.renew_in)"))
                .as("later than the first token, of five minutes, would need")
                .isGreaterThan(300);
        assertThat(as(token(claims -> {}), "DELETE", "/v1/users/oidc:fred").status())
                .isEqualTo(204);
        assertThat(renew()).isEqualTo(401);
    }

    @Test
    void whoHasNoRoleOrFindsTheProviderAwayIsTold() {
        provider.person("eve", "guests");
        visitor.open("/ui/");
        logIn("go");
        assertThat(visitor.at(".login .fault")).containsText("none of your groups has access");
        assertThat(server.printed()).contains("groups=[guests]: none of them is in oidc-grants");
        provider.person("eve");
        logIn("go");
        assertThat(visitor.at(".login .fault")).containsText("none of your groups has access");
        assertThat(server.printed()).contains("groups=[]: the ID token names none");
        logIn("fail");
        assertThat(visitor.at(".login .fault")).containsText("The log of this server says why");
        Awaitility.await()
                .untilAsserted(() ->
                        assertThat(server.printed()).contains("error=invalid_scope", "No such scope. Trace ID: 7"));
        provider.idTokens(claims -> claims.put("_claim_names", Map.of("groups", "src1")));
        logIn("go");
        assertThat(visitor.at(".login .fault")).containsText("too many groups");
        visitor.open("/v1/login/oidc/callback?code=x&state=" + "a".repeat(43));
        assertThat(visitor.at(".login .fault")).containsText("This login has expired");
    }

    @Test
    void theSessionGoesOnWithTheGroupsOfNowUntilTheCompanyEndsIt() {
        provider.person("carl", "ops");
        provider.lasting(Duration.ofSeconds(-50)); // with the leeway for clocks, ten seconds
        visitor.open("/ui/");
        logIn("go");
        assertThat(visitor.at("#account")).containsText("oidc:carl");
        long before = renewals();
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> renewals() > before);
        provider.dismiss();
        assertThat(visitor.at(".login")).isVisible(new LocatorAssertions.IsVisibleOptions().setTimeout(60_000));
    }

    @Test
    void anAdminEndsTheSessionsOfSomebodyWhoHasLeft() {
        provider.person("dora", "ops");
        visitor.open("/ui/");
        logIn("go");
        assertThat(visitor.at("#account")).containsText("oidc:dora");
        provider.dismiss();
        provider.person("anna", "ops");
        assertThat(as(token(claims -> {}), "DELETE", "/v1/users/oidc:dora").status())
                .isEqualTo(204);
        assertThat(visitor.at(".login")).isVisible();
        assertThat(as(token(claims -> {}), "DELETE", "/v1/users/oidc:dora").status())
                .isEqualTo(409);
    }

    private static long renewals() {
        return provider.asked().stream().filter("/token"::equals).count();
    }

    private static Api.Answer as(String token, String method, String path) {
        return server.api().send(method, path, new byte[0], "Authorization", "Bearer " + token);
    }

    private static String token(Consumer<Map<String, Object>> change) {
        return provider.token(change);
    }

    @Test
    void programsSendATokenOfTheCompany() {
        provider.person("deploy", "billing");
        assertThat(as(token(claims -> {}), "GET", "/v1/account")
                        .json()
                        .path("name")
                        .asText())
                .isEqualTo("oidc:deploy");
        Api.Answer forbidden = as(token(claims -> {}), "GET", "/v1/users");
        assertThat(forbidden.status()).isEqualTo(403);
        assertThat(forbidden.text()).contains("needs the role admin, which oidc:deploy does not have");
        Api.Answer foreign = as(token(claims -> claims.put("aud", "another")), "GET", "/v1/jobs");
        assertThat(foreign.status()).isEqualTo(401);
        assertThat(foreign.text()).contains("not meant for dkron");
        assertThat(foreign.header("WWW-Authenticate")).isPresent();
        assertThat(as("x.y.z", "GET", "/v1/jobs").status()).isEqualTo(401);
        provider.away(true);
        assertThat(as(token(claims -> {}), "GET", "/v1/jobs").status()).isEqualTo(200);
        assertThat(as(provider.token(LoginProvider.Key.rsa("new"), claims -> {}), "GET", "/v1/jobs")
                        .status())
                .isIn(401, 503);
    }
}
