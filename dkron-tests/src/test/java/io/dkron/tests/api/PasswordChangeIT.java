package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.LoginServer;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What a change of a password needs, and what it ends. */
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
        session = newSession();
    }

    private String newSession() {
        return api.post("/v1/login", LOGIN).header("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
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

    @Test
    void aNewPasswordEndsAllSessionsButTheOneThatSetIt() {
        String other = newSession();
        put(USER, "{\"grants\":[\"run\"]}", admin);
        assertThat(read(other)).isEqualTo(200);

        assertThat(change("192.0.2.14", "correct horse")).isEqualTo(204);
        assertThat(List.of(read(session), read(other))).containsExactly(200, 401);

        put(USER, "{\"password\":\"reset by an admin\"}", admin);
        assertThat(read(session)).isEqualTo(401);
    }

    @Test
    void aBodyThatArrivesAfterTheSessionHasEndedChangesNothing() throws IOException {
        put(USER, "{\"grants\":[\"edit\"]}", admin);
        String job = Api.shell("delayed-body", "@manually", "true").toString();
        URI server = URI.create(LoginServer.get().url());
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            socket.setSoTimeout(60_000);
            String head =
                    "POST /v1/jobs HTTP/1.1\r\nHost: %s\r\nCookie: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n"
                            .formatted(server.getAuthority(), session, job.length());
            socket.getOutputStream().write((head + job.charAt(0)).getBytes(StandardCharsets.UTF_8));

            put(USER, "{\"password\":\"reset by an admin\"}", admin);
            socket.getOutputStream().write(job.substring(1).getBytes(StandardCharsets.UTF_8));

            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 401");
        }
        assertThat(api.send("GET", "/v1/jobs/delayed-body", new byte[0], admin).status())
                .isEqualTo(404);
    }

    private int read(String cookie) {
        return api.send("GET", "/v1/jobs", new byte[0], "Cookie", cookie).status();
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
