package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.LoginServer;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A session alone is not enough to change its user's password. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class PasswordChangeIT {
    private static final String USER = "/v1/users/changer";
    private static final String LOGIN = "{\"name\":\"changer\",\"password\":\"correct horse\"}";

    private final Api api = LoginServer.get().api();
    private final String[] admin = {"Authorization", "Bearer " + LoginServer.admin()};
    private String session = "";

    @BeforeEach
    void logIn() {
        put(USER, "{\"password\":\"correct horse\",\"grants\":[\"read\"]}", admin);
        session =
                api.post("/v1/login", LOGIN).header("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
    }

    @AfterEach
    void removeUser() {
        api.send("DELETE", USER, new byte[0], admin);
    }

    @Test
    void aTokenIsNotTheOldPassword() {
        assertThat(change("192.0.2.11", LoginServer.admin())).isEqualTo(409);
        assertThat(api.post("/v1/login", LOGIN).status()).isEqualTo(200);
    }

    @Test
    void wrongOldPasswordsDelayOnlyTheirSender() {
        assertThat(IntStream.range(0, 20).anyMatch(i -> change("192.0.2.12", "guess") == 429))
                .isTrue();
        assertThat(change("192.0.2.13", "correct horse")).isEqualTo(204);
        assertThat(api.post("/v1/login", LOGIN).status()).isEqualTo(401);
    }

    private int change(String client, String old) {
        String body = "{\"old\":\"" + old + "\",\"new\":\"battery staple\"}";
        return put("/v1/account/password", body, "Cookie", session, "X-Forwarded-For", client);
    }

    private int put(String path, String body, String... headers) {
        return api.send("PUT", path, body.getBytes(StandardCharsets.UTF_8), headers)
                .status();
    }
}
