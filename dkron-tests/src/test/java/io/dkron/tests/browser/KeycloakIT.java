package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The company login at a real Keycloak; {@link OidcLoginIT} has the cases, at a small provider. */
@WholeRun
@ResourceLock(Chromium.ONE_AT_A_TIME)
class KeycloakIT {
    @TempDir
    private static Path folder;

    private static Keycloak keycloak;
    private static DkronProcess server;

    private final Visitor visitor = new Visitor(server.url());

    @BeforeAll
    static void start() {
        keycloak = new Keycloak();
        server = DkronProcess.in(folder)
                .with(
                        "--oidc-issuer=" + keycloak.issuer(),
                        "--oidc-client-id=dkron",
                        "--oidc-scopes=openid profile email microprofile-jwt", // brings roles as groups
                        "--oidc-grants=ops=admin,deployers=edit")
                .env("DKRON_OIDC_CLIENT_SECRET", "s3cret & more")
                .build();
        keycloak.knows(server.url());
        keycloak.start();
        server.launch().awaitReady();
    }

    @AfterAll
    static void stop() {
        server.close();
        keycloak.close();
    }

    @AfterEach
    void gone() {
        visitor.close();
    }

    @Test
    void theHistoryOfAJobNamesWhoLoggedInAtTheCompany() {
        Api.Answer saved = server.api()
                .send(
                        "POST",
                        "/v1/jobs",
                        Api.shell("nightly", "@manually", "true").toString().getBytes(UTF_8),
                        "Authorization",
                        "Bearer " + keycloak.tokenOfProgram());
        assertThat(saved.status()).as(saved.text()).isEqualTo(201);

        visitor.open("/ui/jobs/nightly/edit");
        visitor.at(".login a.button").click();
        visitor.at("#username").fill("anna");
        visitor.at("#password").fill("correct horse");
        visitor.at("#kc-login").click();
        assertThat(visitor.at("#account")).containsText("oidc:anna");
        visitor.at("[data-group=general] > summary").click();
        visitor.page
                .getByLabel("Owner", new Page.GetByLabelOptions().setExact(true))
                .fill("operations");
        visitor.page
                .getByRole(
                        AriaRole.BUTTON,
                        new Page.GetByRoleOptions().setName("Save").setExact(true))
                .click();
        visitor.page.waitForURL("**/ui/jobs/nightly");
        visitor.at(".tabs >> text=Changes").click();
        assertThat(visitor.at(".changes li")).hasCount(2);
        assertThat(visitor.at(".changes li").first()).containsText("changed by oidc:anna");
        assertThat(visitor.at(".changes ins")).hasText("operations");
        assertThat(visitor.at(".changes li").last()).containsText("created by oidc:service-account-deploy");

        assertThat(visitor.page.evaluate(
                        "fetch('/v1/login/oidc/renew', {method: 'POST'}).then(answer => answer.status)"))
                .isEqualTo(200);
        visitor.page.waitForResponse(
                answer -> answer.url().startsWith(keycloak.issuer())
                        && answer.url().contains("/logout"),
                () -> visitor.at("text=Log out").click());
        visitor.at(".login a.button").click();
        assertThat(visitor.at("#password")).isVisible(); // else the login there would have gone on
    }
}
