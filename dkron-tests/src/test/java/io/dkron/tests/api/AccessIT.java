package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.LoginServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Who may call what, on a server whose callers have to log in. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
@Tag("short")
class AccessIT {
    private static final List<String> ROLES = List.of("none", "read", "run", "edit", "admin");

    /** What would end the server, or the access of this test, if an admin called it. */
    private static final List<String> SPARED = List.of("POST /v1/leave", "DELETE /v1/access");

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Map<String, String> TOKENS = new TreeMap<>();

    private static DkronProcess server;

    @BeforeAll
    static void start() {
        server = LoginServer.get();
        TOKENS.put("admin", LoginServer.admin());
        for (String role : List.of("read", "run", "edit")) {
            TOKENS.put(role, newToken(role, role));
        }
    }

    @AfterAll
    static void stop() {
        List.of("read", "run", "edit").forEach(role -> as("admin", "DELETE", "/v1/tokens/" + role, ""));
    }

    private static Command.Outcome dkron(String input, String... arguments) {
        return LoginServer.dkron(input, arguments);
    }

    private static String lastLine(Command.Outcome outcome) {
        assertThat(outcome.exit()).as(outcome.output()).isZero();
        List<String> lines = outcome.output().lines().toList();
        return lines.get(lines.size() - 1);
    }

    private static String token(Api.Answer answer) {
        assertThat(answer.status()).as(answer.toString()).isEqualTo(201);
        return answer.json().path("token").asText();
    }

    private static String newToken(String name, String grant) {
        return token(as("admin", "POST", "/v1/tokens", "{\"name\":\"" + name + "\",\"grants\":[\"" + grant + "\"]}"));
    }

    private static Api.Answer as(String caller, String method, String path, String body) {
        return server.api()
                .send(
                        method,
                        path,
                        body.getBytes(StandardCharsets.UTF_8),
                        "Authorization",
                        "Bearer " + TOKENS.getOrDefault(caller, caller));
    }

    /** The status alone: some answers never end. */
    private static int status(String role, String method, String path) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.url() + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofSeconds(60));
        if (!role.equals("none")) {
            request.header("Authorization", "Bearer " + TOKENS.get(role));
        }
        HttpResponse<InputStream> answer = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        answer.body().close();
        return answer.statusCode();
    }

    /** Of each method and path the role, as the page of the documentation says. */
    private static Map<String, String> documented() throws IOException {
        Map<String, String> roles = new TreeMap<>();
        Matcher row = Pattern.compile("^\\| ([A-Z, ]+) \\| `([^`]+)` \\| (\\w+) \\|$", Pattern.MULTILINE)
                .matcher(Files.readString(Distribution.root().resolve("docs/6-reference/access.md")));
        while (row.find()) {
            for (String method : row.group(1).split(", ")) {
                roles.put(method + " " + row.group(2), row.group(3));
            }
        }
        return roles;
    }

    @Test
    void eachRouteNeedsTheRoleThatTheDocumentationNames() throws Exception {
        Map<String, String> documented = documented();
        Map<String, String> described = new TreeMap<>();
        JsonNode paths = as("read", "GET", "/v1/openapi.json", "").json().path("paths");
        paths.fields()
                .forEachRemaining(path -> path.getValue()
                        .fields()
                        .forEachRemaining(method -> described.put(
                                method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
                                method.getValue().path("x-role").asText("none"))));
        assertThat(described).isEqualTo(documented).hasSizeGreaterThan(50);

        List<String> wrong = new ArrayList<>();
        for (Map.Entry<String, String> route : documented.entrySet()) {
            String[] parts = route.getKey().split(" ");
            String path = parts[1].replace("{page}", "jobs").replaceAll("\\{\\w+}", "none-such");
            for (String role : ROLES) {
                String needed = route.getValue().equals("work") ? "admin" : route.getValue(); // of these roles
                boolean may = ROLES.indexOf(role) >= ROLES.indexOf(needed);
                if (may && SPARED.contains(route.getKey())) {
                    continue;
                }
                int status = status(role, parts[0], path);
                boolean refused = status == 403
                        || status == 401
                                && !path.equals("/v1/access/init")
                                && !path.startsWith("/v1/hooks/"); // they want another key
                if (refused == may) {
                    wrong.add(route.getKey() + " as " + role + ": " + status);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void aTokenForSomeJobsSeesAndChangesThoseAlone() {
        newToken("billing", "edit:team=billing");
        String billing = token(as(
                "admin",
                "POST",
                "/v1/tokens",
                "{\"name\":\"billing-2\",\"grants\":[\"edit:team=billing\"],\"nodes\":{\"dkron_server\":\"any\"}}"));
        String job = "{\"name\":\"%s\",\"schedule\":\"@manually\",\"executor\":\"shell\","
                + "\"executor_config\":{\"command\":\"true\"},\"metadata\":{\"team\":\"%s\"}}";
        assertThat(as("edit", "POST", "/v1/jobs", String.format(job, "access-sales", "sales"))
                        .status())
                .isEqualTo(201);
        assertThat(as(billing, "POST", "/v1/jobs", String.format(job, "access-mine", "billing"))
                        .status())
                .isEqualTo(201);
        assertThat(as(billing, "POST", "/v1/jobs", String.format(job, "access-mine", "sales"))
                        .status())
                .isEqualTo(403);
        assertThat(as(billing, "POST", "/v1/jobs", String.format(job, "access-sales", "billing"))
                        .status())
                .isEqualTo(403);
        assertThat(as(billing, "GET", "/v1/jobs/access-sales", "").status()).isEqualTo(404);
        assertThat(as(billing, "GET", "/v1/jobs", "").json().findValuesAsText("name"))
                .containsExactly("access-mine");
        assertThat(as(billing, "GET", "/v1/overview", "")
                        .json()
                        .at("/jobs/total")
                        .asInt())
                .isEqualTo(1);
        assertThat(as("read", "GET", "/v1/jobs", "").json().findValuesAsText("name"))
                .contains("access-mine", "access-sales");
        assertThat(as(billing, "POST", "/v1/jobs/access-mine/run", "").status()).isEqualTo(200);
        assertThat(as(billing, "DELETE", "/v1/jobs/access-mine", "").status()).isEqualTo(200);
    }

    @Test
    void aCalendarIsChangedOnlyByWhoMayEditAllJobsAndTheAuditNamesThem() {
        String some = newToken("some-days", "edit:team=billing");
        String all = newToken("all-days", "edit");

        assertThat(as(all, "PUT", "/v1/calendars/shared", "{}").status()).isEqualTo(201);

        assertThat(as("admin", "GET", "/v1/audit", "").json())
                .anySatisfy(change -> assertThat(change.toString()).contains("calendar", "shared", "all-days"));
        assertThat(as(some, "PUT", "/v1/calendars/shared", "{\"days\":[\"12-25\"]}")
                        .status())
                .isEqualTo(403);
        assertThat(as(some, "DELETE", "/v1/calendars/shared", "").status()).isEqualTo(403);
        assertThat(as(all, "DELETE", "/v1/calendars/shared", "").status()).isEqualTo(204);
    }

    @Test
    void theFirstAdminIsMadeByWhoCanReadTheDataDirectory() {
        assertThat(dkron("", "access", "init", "--data-dir", "/nowhere").output())
                .contains("access.key cannot be read");
        assertThat(server.api()
                        .post("/v1/access/init", "", "Authorization", "Bearer dkron_x")
                        .status())
                .isEqualTo(401);
    }

    @Test
    void tokensAreMadeAndRevokedOnTheCommandLine() {
        String token = lastLine(dkron("", "token", "add", "made", "--role", "read", "--expires-in", "1h"));
        assertThat(dkron("", "token", "list").output()).contains("made").doesNotContain(token);
        assertThat(as(token, "GET", "/v1/jobs", "").status()).isEqualTo(200);
        assertThat(dkron("", "token", "revoke", "made").exit()).isZero();
        assertThat(as(token, "GET", "/v1/jobs", "").status()).isEqualTo(401);
        assertThat(dkron("", "token", "add", "made", "--role", "nothing").exit())
                .isEqualTo(1);
    }

    @Test
    void theLastUseOfATokenIsShownToTheHour() {
        String token = newToken("idle", "read");
        assertThat(lastUse("idle").isNull()).isTrue();
        Instant before = Instant.now().truncatedTo(ChronoUnit.HOURS);
        assertThat(as(token, "GET", "/v1/jobs", "").status()).isEqualTo(200);
        String shown = lastUse("idle").asText();
        assertThat(Instant.parse(shown)).isBetween(before, Instant.now()).isEqualTo(hour(shown));

        if (Distribution.longRuns()) { // ServerTest stops a server too
            server.terminate();
            server.start();
        }
        assertThat(lastUse("idle").asText()).isEqualTo(shown);
        assertThat(dkron("", "token", "list").output().lines())
                .anySatisfy(line -> assertThat(line)
                        .startsWith("idle ")
                        .endsWith(hour(shown).toString()));
        assertThat(as("admin", "GET", "/v1/audit", "").json().findValuesAsText("name"))
                .filteredOn("idle"::equals)
                .hasSize(1); // its creation alone
        assertThat(as("admin", "DELETE", "/v1/tokens/idle", "").status()).isEqualTo(204);
    }

    private static Instant hour(String time) {
        return Instant.parse(time).truncatedTo(ChronoUnit.HOURS);
    }

    private static JsonNode lastUse(String token) {
        for (JsonNode each : as("admin", "GET", "/v1/tokens", "").json()) {
            if (each.path("name").asText().equals(token)) {
                return each.get("last_used_at");
            }
        }
        throw new AssertionError("no token " + token);
    }

    @Test
    void aUserLogsInAndItsStreamsEndWithIt() throws IOException {
        assertThat(dkron("correct horse\n", "user", "add", "anna", "--role", "read")
                        .exit())
                .isZero();
        String basic =
                "Basic " + Base64.getEncoder().encodeToString("anna:correct horse".getBytes(StandardCharsets.UTF_8));
        assertThat(server.api()
                        .send("GET", "/v1/account", new byte[0], "Authorization", basic)
                        .json()
                        .path("name")
                        .asText())
                .isEqualTo("anna");

        Api.Answer login = server.api().post("/v1/login", "{\"name\":\"anna\",\"password\":\"correct horse\"}");
        String cookie = login.header("Set-Cookie").orElseThrow();
        assertThat(cookie).contains("HttpOnly").contains("SameSite=Strict").doesNotContain("anna");
        HttpURLConnection events = (HttpURLConnection)
                URI.create(server.url() + "/v1/events").toURL().openConnection();
        events.setRequestProperty("Cookie", cookie.substring(0, cookie.indexOf(';')));
        events.setReadTimeout(60_000);
        try (InputStream stream = events.getInputStream()) {
            assertThat(as("admin", "DELETE", "/v1/users/anna", "").status()).isEqualTo(204);
            while (stream.read() >= 0) { // until the server ends it
                assertThat(events.getResponseCode()).isEqualTo(200);
            }
        }
        Api.Answer after = server.api()
                .send("GET", "/v1/account", new byte[0], "Cookie", cookie.substring(0, cookie.indexOf(';')));
        assertThat(after.status()).isEqualTo(401);
        assertThat(after.header("WWW-Authenticate")).isPresent();
    }

    @Test
    void noSecretStandsInTheDataDirectory() throws IOException {
        String token = newToken("kept", "read");
        for (String folder : List.of("store", "raft", "journal", "liberty/dkron/logs")) {
            searched(server.base().resolve("data").resolve(folder), token);
        }
    }

    private static void searched(Path folder, String token) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                        .as(file.toString())
                        .doesNotContain(token);
            }
        }
    }
}
