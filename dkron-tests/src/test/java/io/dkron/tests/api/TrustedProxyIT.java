package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.LoginServer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The test plays a proxy that the server trusts. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class TrustedProxyIT {
    private static final String FORWARDED = "X-Forwarded-For";

    private final Api api = LoginServer.get().api();

    @Test
    void theAuditLogNamesTheClient() {
        String[] headers = {
            "Authorization", "Bearer " + LoginServer.admin(), FORWARDED, "192.0.2.66", FORWARDED, "192.0.2.7, 127.0.0.9"
        };
        assertThat(api.post("/v1/jobs", Api.base("proxied").toString(), headers).status())
                .isEqualTo(201);
        assertThat(api.send("DELETE", "/v1/jobs/proxied", new byte[0], headers).status())
                .isEqualTo(200);

        assertThat(api.send("GET", "/v1/audit", new byte[0], headers).json())
                .filteredOn(change -> change.path("name").asText().equals("proxied"))
                .extracting(change -> change.path("address").asText())
                .containsOnly("192.0.2.7");
    }

    @Test
    void wrongWebhookTokensThrottleOnlyTheirSender() {
        assertThat(IntStream.range(0, 40).map(i -> deliver("192.0.2.1"))).containsOnly(401, 429);
        assertThat(deliver("192.0.2.2")).isEqualTo(401);
    }

    private int deliver(String client) {
        return api.post("/v1/hooks/proxied", "{}", "X-Gitlab-Token", "old", FORWARDED, client)
                .status();
    }

    @Test
    void wrongPasswordsDelayOnlyTheirSender() {
        assertThat(IntStream.range(0, 20).anyMatch(i -> logIn("192.0.2.1") == 429))
                .isTrue();
        assertThat(logIn("192.0.2.2")).isEqualTo(401);
    }

    private int logIn(String client) {
        return api.post("/v1/login", "{\"name\":\"proxied\",\"password\":\"guess\"}", FORWARDED, client)
                .status();
    }

    @Test
    void aForwardedLoopbackAddressHasNoRights() {
        assertThat(api.send("GET", "/v1/jobs", new byte[0], FORWARDED, "127.0.0.1")
                        .status())
                .isEqualTo(401);
    }
}
