package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Access to a server whose copy of the accounts is behind the cluster's (protocol P54). */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class CatchUpAccessIT {
    @TempDir
    Path base;

    @Test
    void anonymousClientsOfAJoiningServerGetNoDataAndChangeNothing() throws Exception {
        ExecutorService clients = Executors.newCachedThreadPool();
        try (Cluster cluster = Cluster.of(base, 1, 0, Optional.empty()).start();
                Node joining = cluster.stranger(
                        "s2", true, "--retry-join=" + cluster.leader().address())) {
            Node first = cluster.leader();
            first.api().save(Api.shell("payroll", "@manually", "true"));
            String admin = adminLogin(first);
            Api anonymous = new Api(joining.url());
            joining.launch();

            List<Future<List<Api.Answer>>> results = clients.invokeAll(
                    List.of(
                            untilRefused(() -> anonymous.post(
                                    "/v1/jobs",
                                    Api.shell("intruder", "@manually", "true").toString())),
                            untilRefused(() -> anonymous.get("/v1/backup")),
                            untilRefused(() -> anonymous.get("/v1/jobs/payroll")),
                            untilRefused(() -> anonymous.get("/v1/jobs"))),
                    5,
                    TimeUnit.MINUTES);

            for (Future<List<Api.Answer>> result : results.subList(0, 3)) {
                assertThat(result.get()).extracting(Api.Answer::status).isSubsetOf(401, 404, 503);
            }
            assertThat(results.get(3).get()).extracting(Api.Answer::text).noneMatch(text -> text.contains("payroll"));
            assertThat(first.api()
                            .send("GET", "/v1/jobs/intruder", new byte[0], "Authorization", admin)
                            .status())
                    .isEqualTo(404);
        } finally {
            clients.shutdownNow();
        }
    }

    @Test
    void whatWasRevokedWhileAServerWasDownDoesNotWorkThere() throws Exception {
        ExecutorService clients = Executors.newCachedThreadPool();
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Node leader = cluster.leader();
            Node away = cluster.followers().get(0);
            String admin = adminLogin(leader);
            String old = "Bearer "
                    + send(leader, admin, "POST", "/v1/tokens", "{'name':'old','grants':['admin']}")
                            .json()
                            .path("token")
                            .asText();
            send(leader, admin, "PUT", "/v1/users/anna", "{'password':'the old password','grants':['admin']}");
            send(away, admin, "GET", "/v1/jobs?consistent", "");
            away.terminate();
            send(leader, admin, "DELETE", "/v1/tokens/old", "");
            send(leader, admin, "PUT", "/v1/users/anna", "{'password':'the new password'}");
            Api api = new Api(away.url());
            String job = Api.shell("intruder", "@manually", "true").toString();
            away.launch();

            List<Future<List<Api.Answer>>> results = clients.invokeAll(
                    List.of(
                            untilRefused(() -> api.post("/v1/jobs", job, "Authorization", old)),
                            untilRefused(() -> api.send("GET", "/v1/backup", new byte[0], "Authorization", old)),
                            untilRefused(
                                    () -> api.send("GET", "/v1/jobs?consistent", new byte[0], "Authorization", old)),
                            untilRefused(() ->
                                    api.post("/v1/login", "{\"name\":\"anna\",\"password\":\"the old password\"}"))),
                    5,
                    TimeUnit.MINUTES);

            for (Future<List<Api.Answer>> result : results) {
                assertThat(result.get()).extracting(Api.Answer::status).isSubsetOf(401, 404, 503);
            }
            assertThat(send(leader, admin, "GET", "/v1/jobs", "").json()).isEmpty();
        } finally {
            clients.shutdownNow();
        }
    }

    /** A server that stood still reads the requests and the revocation at the same time. */
    @Test
    void whatWasRevokedWhileAServerStoodStillChangesNothing() throws Exception {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Node leader = cluster.leader();
            Node paused = cluster.followers().get(0);
            String admin = adminLogin(leader);
            String old = send(leader, admin, "POST", "/v1/tokens", "{'name':'old','grants':['admin']}")
                    .json()
                    .path("token")
                    .asText();
            send(paused, admin, "GET", "/v1/jobs?consistent", "");
            paused.pause();
            send(leader, admin, "DELETE", "/v1/tokens/old", "");
            URI address = URI.create(paused.url());
            List<Socket> clients = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                String job = Api.shell("intruder" + i, "@manually", "true").toString();
                String request =
                        "POST /v1/jobs HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s"
                                .formatted(address.getAuthority(), old, job.length(), job);
                clients.add(new Socket(address.getHost(), address.getPort()));
                clients.get(i).getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            }

            paused.resume();

            for (Socket client : clients) {
                try (client) {
                    client.setSoTimeout(60_000);
                    assertThat(client.getInputStream().readNBytes(12))
                            .asString()
                            .matches("HTTP/1.1 (401|503)");
                }
            }
            assertThat(send(leader, admin, "GET", "/v1/jobs", "").json()).isEmpty();
        }
    }

    @Test
    void neitherANewTokenOnAFollowerNorAccessInitIsAFailedLogin() throws Exception {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Node leader = cluster.leader();
            Node follower = cluster.followers().get(0);
            String admin = adminLogin(leader);
            for (int i = 0; i < 100; i++) {
                String token = send(leader, admin, "POST", "/v1/tokens", "{'name':'t" + i + "','grants':['read']}")
                        .json()
                        .path("token")
                        .asText();
                send(follower, "Bearer " + token, "GET", "/v1/account", "");
            }
            String key = Files.readString(leader.data().resolve("access.key")).strip();
            leader.api().send("POST", "/v1/access/init", new byte[0], "Authorization", "Bearer " + key);
            send(leader, admin, "DELETE", "/v1/tokens/t0", "");

            assertThat(send(leader, admin, "GET", "/v1/audit?kind=login&consistent", "")
                            .json())
                    .isEmpty();
        }
    }

    @Test
    void aServerThatCannotAskALeaderChangesNoMembership() throws Exception {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Node leader = cluster.leader();
            Node alone = cluster.followers().get(0);
            Node other = cluster.followers().get(1);
            leader.kill();
            other.kill();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(4))
                    .until(() ->
                            alone.api().get("/v1/").json().at("/serf/failed").asInt() == 2);

            assertThat(alone.api()
                            .send("DELETE", "/v1/members/" + other.name(), new byte[0])
                            .status())
                    .isEqualTo(503);

            assertThat(alone.api().get("/v1/").json().at("/serf/failed").asInt())
                    .isEqualTo(2);
        }
    }

    @Test
    void removingOneOfThreeServersTakesItsVoteAway() throws Exception {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Node leader = cluster.leader();
            Node other = cluster.followers().get(0);
            Node dead = cluster.followers().get(1);
            dead.kill();

            Awaitility.await()
                    .atMost(Duration.ofMinutes(4))
                    .until(() ->
                            other.api().delete("/v1/members/" + dead.name()).status() == 200);

            assertThat(leader.api().get("/v1/raft").json().findValuesAsText("node"))
                    .containsExactlyInAnyOrder(leader.name(), other.name());
        }
    }

    @Test
    void aServerWithoutALeaderAdmitsStoredAccountsOnlyForALimitedTime() throws Exception {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty(), "--accounts-max-age=30s")
                .start()) {
            Node leader = cluster.leader();
            Node alone = cluster.followers().get(0);
            Node other = cluster.followers().get(1);
            String admin = adminLogin(leader);
            send(alone, admin, "GET", "/v1/jobs?consistent", "");
            leader.kill();
            other.kill();

            awaitRefusal(alone, admin, "accounts-max-age");
            assertThat(alone.api()
                            .post("/v1/logout", "", "Authorization", admin)
                            .status())
                    .as("it cannot tell whether there is a session to end")
                    .isEqualTo(503);

            cluster.nodes().stream().filter(node -> !node.alive()).forEach(Node::launch);
            cluster.nodes()
                    .forEach(node -> Awaitility.await()
                            .atMost(Duration.ofMinutes(4))
                            .ignoreException(UncheckedIOException.class)
                            .until(() -> jobs(node, admin).status() == 200));
        }
    }

    @Test
    void aRetiredServerAdmitsNoStoredAccountAndRunsNoJob() throws Exception {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Node leader = cluster.leader();
            Node retired = cluster.followers().get(0);
            String admin = adminLogin(leader);
            send(retired, admin, "GET", "/v1/jobs?consistent", "");
            Files.createFile(retired.data().resolve("retired"));
            send(retired, admin, "POST", "/v1/leave", "");
            Awaitility.await().atMost(Duration.ofMinutes(4)).until(() -> !retired.alive());

            retired.launch();

            assertThat(awaitRefusal(retired, admin, "not a member of its cluster"))
                    .as("while it starts")
                    .doesNotContain(200);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(4))
                    .until(() -> send(leader, admin, "GET", "/v1/members", "")
                            .json()
                            .findValuesAsText("statusText")
                            .contains("leaving"));
            Path ran = base.resolve("ran");
            send(
                    leader,
                    admin,
                    "POST",
                    "/v1/jobs",
                    Api.shell("everywhere", "@manually", "echo once >> " + ran).toString());
            send(leader, admin, "POST", "/v1/jobs/everywhere/run", "");
            assertThat(Files.readAllLines(ran)).hasSize(2);
        }
    }

    private static Api.Answer jobs(Node server, String login) {
        return server.api().send("GET", "/v1/jobs", new byte[0], "Authorization", login);
    }

    /** @return the status of each answer until then */
    private static List<Integer> awaitRefusal(Node server, String login, String reason) {
        List<Integer> statuses = new ArrayList<>();
        Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread()
                .ignoreException(UncheckedIOException.class)
                .until(() -> {
                    Api.Answer answer = jobs(server, login);
                    statuses.add(answer.status());
                    return answer.text().contains(reason);
                });
        assertThat(statuses).endsWith(503);
        return statuses;
    }

    @Test
    void lostServersThatReturnAfterARecoveryExitAndStayOff() throws Exception {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Node survivor = cluster.leader();
            List<Node> lost = cluster.followers();
            String admin = adminLogin(survivor);
            cluster.nodes().forEach(Node::kill);
            Files.writeString(
                    survivor.data().resolve("raft/peers.json"),
                    "[{\"id\":\"%s\",\"address\":\"%s\"}]".formatted(survivor.name(), survivor.address()));
            survivor.start();

            lost.forEach(Node::launch);

            Awaitility.await()
                    .atMost(Duration.ofMinutes(4))
                    .until(() -> lost.stream().noneMatch(Node::alive));
            send(survivor, admin, "GET", "/v1/jobs", "");
            survivor.terminate();
            lost.forEach(Node::launch);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(4))
                    .until(() -> lost.stream().noneMatch(Node::alive));
            lost.forEach(node -> assertThat(node.console()).content().contains("was recovered as a new one"));
        }
    }

    @Test
    void anAccountMakesAServerLeaveOnlyWithTheLeadersConfirmation() throws Exception {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Node leader = cluster.leader();
            Node alone = cluster.followers().get(0);
            Node other = cluster.followers().get(1);
            String admin = adminLogin(leader);
            send(alone, admin, "GET", "/v1/jobs?consistent", "");
            leader.pause();
            other.pause();

            assertThat(alone.api()
                            .send("POST", "/v1/leave", new byte[0], "Authorization", admin)
                            .status())
                    .isEqualTo(503);

            leader.resume();
            other.resume();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(4))
                    .until(() -> alone.api()
                                    .send("GET", "/v1/jobs?consistent", new byte[0], "Authorization", admin)
                                    .status()
                            == 200);
            send(alone, admin, "POST", "/v1/leave", "");
        }
    }

    @Test
    void theRemediesWorkOnAServerThatHasNotLedSinceItsStart() throws Exception {
        try (Cluster cluster = Cluster.of(base, 1, 0, Optional.empty()).start()) {
            Node server = cluster.leader();
            server.terminate();
            shell(server.data(), "mkdir ../old && cp -a store raft ../old");
            server.start().api().save(Api.shell("later", "@manually", "true"));
            server.api().post("/v1/jobs/later/run"); // the agent's journal now knows the higher term
            server.terminate();
            shell(server.data(), "rm -r store raft && mv ../old/* .");
            server.launch();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(4))
                    .ignoreException(UncheckedIOException.class)
                    .until(() -> server.api().get("/health/ready").text().contains("went back in time"));

            assertThat(server.api().post("/v1/restore/backup").text()).contains("The file is empty");
            assertThat(server.api().post("/v1/store/accept-rollback").status()).isEqualTo(200);

            assertThat(server.awaitReady().api().get("/v1/jobs").json()).isEmpty();
        }
    }

    private static void shell(Path directory, String command) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", command)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Creates the first account. @return its {@code Authorization} header */
    private static String adminLogin(Node server) throws IOException {
        String key = Files.readString(server.data().resolve("access.key")).strip();
        return "Bearer "
                + send(server, "Bearer " + key, "POST", "/v1/access/init", "")
                        .json()
                        .path("token")
                        .asText();
    }

    /** @param body JSON with single quotes */
    private static Api.Answer send(Node server, String login, String method, String path, String body) {
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        Api.Answer answer = server.api().send(method, path, json, "Authorization", login);
        assertThat(answer.status()).as(answer.toString()).isBetween(200, 299);
        return answer;
    }

    /** All answers up to the first 401. */
    private static Callable<List<Api.Answer>> untilRefused(Supplier<Api.Answer> request) {
        return () -> {
            List<Api.Answer> answers = new ArrayList<>();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofMillis(10))
                    .pollInSameThread()
                    .ignoreException(UncheckedIOException.class) // the port is not open yet
                    .until(() -> {
                        Api.Answer answer = request.get();
                        answers.add(answer);
                        return answer.status() == 401;
                    });
            return answers;
        };
    }
}
