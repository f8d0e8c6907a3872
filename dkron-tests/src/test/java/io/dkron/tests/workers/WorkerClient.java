package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.LoginServer;
import java.nio.charset.StandardCharsets;

/** A caller of the server with a login. Bodies are JSON with single quotes. */
record WorkerClient(String token) {
    static WorkerClient admin() {
        return new WorkerClient(LoginServer.admin());
    }

    /** A new token with the grant {@code work:} for the application, and with its name. */
    static WorkerClient forApp(String app) {
        String body = "{'name':'" + app + "','grants':['work:" + app + "']}";
        return new WorkerClient(
                admin().expect(201, "POST", "/v1/tokens", body).path("token").asText());
    }

    /** Deletes the application's token and jobs. */
    static void remove(String app) {
        admin().send("DELETE", "/v1/tokens/" + app, "");
        for (JsonNode job : admin().send("GET", "/v1/apps/" + app, "").json().path("jobs")) {
            admin().send("DELETE", "/v1/jobs/" + job.path("name").asText() + "?cascade=true", "");
        }
    }

    Api.Answer send(String method, String path, String body) {
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return LoginServer.get()
                .api()
                .send(method, path, json, "Authorization", "Bearer " + token, "Prefer", "respond-async");
    }

    JsonNode expect(int status, String method, String path, String body) {
        Api.Answer answer = send(method, path, body);
        assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
        return answer.json();
    }

    JsonNode get(String path) {
        return expect(200, "GET", path, "");
    }
}
