package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.LoginServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Situations where features meet: pipelines, reruns, suspensions, calendars, and callers who see only some jobs. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class ExplainIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String admin = LoginServer.admin();
    private final Deque<String> created = new ArrayDeque<>();

    @TempDir
    Path folder;

    private static Api.Answer as(String token, String method, String path, String body) {
        return LoginServer.get()
                .api()
                .send(
                        method,
                        "/v1/" + path,
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        "Authorization",
                        "Bearer " + token,
                        "Prefer",
                        "respond-async");
    }

    private JsonNode send(String method, String path, String body) {
        Api.Answer answer = as(admin, method, path, body);
        assertThat(answer.status()).as(answer.text()).isLessThan(300);
        return answer.json();
    }

    private void put(String path, String body) {
        send("PUT", path, body);
        created.push(path);
    }

    private void save(String name, String command, String fields) {
        put(
                "jobs/" + name,
                "{'name':'" + name + "','executor':'shell','executor_config':{'shell':'true','command':'" + command
                        + "'}," + fields + "}");
    }

    private String suspend(String fields) {
        created.push("suspensions/"
                + send("POST", "suspensions", "{" + fields + "}").path("id").asText());
        return created.peek();
    }

    private JsonNode explain(String job, String query) {
        return send("GET", "jobs/" + job + "/explain" + query, "");
    }

    private String state(String job) {
        return explain(job, "").path("state").asText();
    }

    private String message(String job, Object at) {
        return explain(job, "?at=" + at).path("message").asText();
    }

    private JsonNode chainEnded() {
        return await().atMost(TIMEOUT)
                .until(
                        () -> send("GET", "chain-runs?job=why-secret", "").path(0),
                        run -> run.path("finished_at").isTextual());
    }

    private JsonNode runPipeline(String body) {
        send("POST", "jobs/why-secret/run", body);
        return chainEnded();
    }

    private JsonNode brokenPipeline() throws IOException {
        save("why-secret", "test ! -e " + folder.resolve("broken"), "'schedule':'@manually','timezone':'Asia/Tokyo'");
        save("why-middle", "true", "'parent_job':'why-secret'");
        save("why-load-mine", "true", "'parent_job':'why-middle'");
        save("why-alarm", "true", "'needs':[{'job':'why-secret','on':'failure'}]");
        runPipeline("");
        assertThat(state("why-load-mine")).isEqualTo("success");
        assertThat(explain("why-alarm", "").findValuesAsText("code")).containsExactly("untriggered", "not-needed");
        Files.createFile(folder.resolve("broken"));
        return runPipeline("");
    }

    @AfterEach
    void cleanUp() {
        created.forEach(path -> as(admin, "DELETE", path, ""));
    }

    @Test
    void aStepIsNotReachedUntilItsOwnChainRunIsResumed() throws IOException {
        String id = brokenPipeline().path("id").asText();
        assertThat(explain("why-load-mine", "").path("message").asText()).endsWith(" JST: why-secret failed.");
        assertThat(explain("why-secret", "").at("/reasons/0/advice").asText()).endsWith("dkron chain resume " + id);
        assertThat(send("GET", "jobs?situation=success&q=why-", "").findValuesAsText("name"))
                .containsExactly("why-alarm");

        runPipeline("{'at':'2024-03-02T00:00:00Z'}");
        assertThat(message("why-load-mine", "2024-03-02T00:00:00Z"))
                .isEqualTo("Not reached for 2024-03-02 09:00 JST: why-secret failed.");
        assertThat(message("why-secret", "2024-03-02T00:00:00Z")).contains("failed (exit code 1)");
        Files.delete(folder.resolve("broken"));
        runPipeline("{'at':'2024-03-02T00:00:00Z'}");
        assertThat(message("why-load-mine", "2024-03-02T00:00:00Z")).contains("succeeded");
        assertThat(state("why-load-mine")).isEqualTo("not_reached");
        assertThat(explain("why-secret", "?at=2024-03-02T00:00:00Z").findValues("resumable"))
                .isEmpty();

        send("POST", "chain-runs/" + id + "/resume", "");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(state("why-load-mine")).isEqualTo("success"));
    }

    @Test
    void noHiddenJobIsNamed() throws IOException {
        String at = brokenPipeline().path("at").asText();
        put("pools/why", "{'slots':1}");
        save("why-secret-holder", "sleep 600", "'schedule':'@manually','pools':{'why':1}");
        save("why-queued-mine", "true", "'schedule':'@manually','pools':{'why':1}");
        send("POST", "jobs/why-secret-holder/run", "");
        send("POST", "jobs/why-queued-mine/run", "");
        suspend("'jobs':'why-secret','reason':'secret'");
        created.push("tokens/why");
        String team = send("POST", "tokens", "{'name':'why','grants':['run:why-*-mine']}")
                .path("token")
                .asText();

        for (String path : List.of(
                "jobs?explain",
                "overview?explain&broken=20",
                "jobs/why-load-mine?explain",
                "jobs/why-queued-mine/explain",
                "jobs/why-load-mine/explain")) {
            assertThat(as(team, "GET", path, "").text())
                    .as(path)
                    .contains("another job")
                    .doesNotContain("secret", "resumable");
        }
        assertThat(as(team, "GET", "jobs/why-load-mine/explain?at=" + at, "").text())
                .contains("reasons")
                .doesNotContain("secret");
        assertThat(as(team, "GET", "jobs?situation=running", "").json()).isEmpty();
        assertThat(as(team, "GET", "jobs/why-secret/explain", "").status()).isEqualTo(404);
        assertThat(explain("why-load-mine", "").path("next_message").asText())
                .isEqualTo("It runs after why-middle, but why-secret is suspended.");
    }

    @Test
    void aSuspendedJobPromisesNoRunAndItsInstantsNameTheSuspensionAfterwards() {
        save("why-tick", "true", "'schedule':'* * * * * *'");
        Instant until = Instant.now().plus(1, ChronoUnit.DAYS).truncatedTo(ChronoUnit.SECONDS);
        String limited = suspend("'jobs':'why-t*','reason':'note: a move','until':'" + until + "'");
        assertThat(explain("why-tick", "?upcoming=2").path("upcoming"))
                .extracting(JsonNode::asText)
                .containsExactly(
                        until.plusSeconds(1).toString(), until.plusSeconds(2).toString());
        String missed = await().atMost(TIMEOUT)
                .until(
                        () -> send("GET", "jobs/why-tick/missed", "").path(0),
                        miss -> miss.path("count").asInt() > 1
                                && miss.path("reason").asText().equals("suspended"))
                .path("last")
                .asText();
        assertThat(explain("why-tick", "").findValuesAsText("state"))
                .contains("suspended")
                .doesNotContain("skipped");
        String said = message("why-tick", missed);
        assertThat(said).startsWith("Suspended by token:admin").endsWith(": note: a move.");

        suspend("'jobs':'why-tick','reason':'later'");
        send("DELETE", limited, "");
        assertThat(message("why-tick", missed)).isEqualTo(said);
        assertThat(explain("why-tick", "").path("next_run").isNull()).isTrue();
        assertThat(send("GET", "upcoming?limit=1000", "").findValuesAsText("job"))
                .doesNotContain("why-tick");
    }

    @Test
    void anInstantNamesTheCalendarThatExcludesIt() {
        put("calendars/why", "{'days':['12-25']}");
        save("why-daily", "true", "'schedule':'30 0 2 * * *','timezone':'UTC','exclude':['why']");
        assertThat(message("why-daily", "2090-12-25T02:00:00Z"))
                .isEqualTo("No run for 2090-12-25 02:00:30 UTC: calendar why excludes it.");
        assertThat(message("why-daily", "2090-12-26T02:00:00Z"))
                .isEqualTo("The run is scheduled to start at 2090-12-26 02:00:30 UTC.");
        send("POST", "jobs/why-daily/toggle", "");
        assertThat(message("why-daily", "2090-12-26T02:00:00Z")).endsWith("the job is disabled.");
        assertThat(message("why-daily", "0001-01-01T00:00:01Z")).contains("did not exist");
        assertThat(message("why-daily", "9999-12-31T23:59:59Z")).endsWith("the job is disabled.");
        Stream.of("jobs/why-daily/explain?at=yesterday", "jobs/why-daily/explain?upcoming=101", "jobs?situation=odd")
                .forEach(path ->
                        assertThat(as(admin, "GET", path, "").status()).as(path).isEqualTo(400));
    }

    private JsonNode backfill(String job, String body) {
        String path = "jobs/" + job + "/backfills";
        String id = send("POST", path, body).path("id").asText();
        return await().atMost(TIMEOUT)
                .until(
                        () -> send("GET", path + "/" + id, ""),
                        its -> its.path("state").asText().equals("finished"));
    }

    @Test
    void aDayThatWasRunAgainIsNoLongerOfferedForAResume() throws IOException {
        save("why-secret", "true", "'schedule':'0 0 2 29 2 *','timezone':'UTC'");
        save("why-middle", "test -e " + folder.resolve("mended"), "'parent_job':'why-secret'");
        save("why-alarm", "true", "'needs':[{'job':'why-secret','on':'failure'}]");
        String range = "{'from':'2024-02-29','to':'2024-02-29','chain':true";
        String first = "jobs/why-secret/backfills/"
                + backfill("why-secret", range + "}").path("id").asText();
        JsonNode broken = chainEnded();
        assertThat(broken.path("restarts")).extracting(JsonNode::asText).containsExactly("why-middle");
        assertThat(broken.findParents("needed"))
                .extracting(step -> step.path("name").asText())
                .containsExactly("why-alarm");
        assertThat(send("GET", "chain-steps?search=why-", "").findValuesAsText("job_name"))
                .containsExactly("why-middle");
        assertThat(send("GET", first + "/instants", "").findValuesAsText("resumable"))
                .containsExactly("true");

        Files.createFile(folder.resolve("mended"));
        backfill("why-secret", range + ",'only':'failed'}");

        String path = "chain-runs/" + broken.path("id").asText();
        assertThat(send("GET", path, "").path("restarts")).isEmpty();
        assertThat(send("GET", "chain-steps?search=why-", "").findValuesAsText("resumable"))
                .containsExactly("false");
        assertThat(send("GET", first, "").at("/made_up/0").asText()).isEqualTo("2024-02-29T02:00:00Z");
        Api.Answer again = as(admin, "POST", path + "/resume", "");
        assertThat(again.status()).isEqualTo(409);
        assertThat(again.text()).contains("Later runs have done all its work");
        assertThat(as(admin, "POST", path + "/resume", "{'from':'why-middle'}")
                        .header("Warning")
                        .orElseThrow())
                .contains("repeats its work");
    }

    @Test
    void listsSortByWhatTheyShow() {
        save("why-a", "true", "'schedule':'@at 2090-01-01T00:00:00Z'");
        save("why-b", "true", "'schedule':'@at 2091-01-01T00:00:00Z'");
        suspend("'jobs':'why-a','reason':'move'");
        assertThat(send("GET", "jobs?q=why-&explain&_sort=next_run", "").findValuesAsText("name"))
                .containsExactly("why-b", "why-a");
        assertThat(send("GET", "jobs?q=why-&explain&_sort=situation&_order=DESC", "")
                        .findValuesAsText("name"))
                .containsExactly("why-b", "why-a");
    }

    @Test
    void aResumeIsOfferedOnlyForStepsThatItWouldRepair() throws IOException {
        String mended = "test -e " + folder.resolve("mended");
        save("why-secret", "true", "'schedule':'@manually'");
        save("why-left", mended, "'parent_job':'why-secret'");
        save("why-right", mended, "'parent_job':'why-secret'");
        String path = "chain-runs/"
                + runPipeline("{'at':'2024-03-02T00:00:00Z'}").path("id").asText();
        suspend("'jobs':'why-right','reason':'move'");

        assertThat(explain("why-left", "").findValues("resumable")).hasSize(1);
        assertThat(explain("why-right", "").findValues("resumable")).isEmpty();
        assertThat(send("GET", "chain-steps?job=why-right", "").findValuesAsText("resumable"))
                .containsExactly("false");

        Files.createFile(folder.resolve("mended"));
        send("POST", "jobs/why-left/run", "{'at':'2024-03-02T00:00:00Z'}");
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(send("GET", path, "").path("restarts")).isEmpty());
    }

    @Test
    void aJoinThatAParentInAnotherChainRunHasBlockedIsListedAndFailsTheBackfill() {
        save("why-secret", "false", "'schedule':'0 0 2 29 2 *','timezone':'UTC'");
        save("why-rates", "true", "'schedule':'0 0 3 29 2 *','timezone':'UTC'");
        save("why-join", "true", "'needs':[{'job':'why-secret'},{'job':'why-rates'}],'join_period':'day'");
        save("why-mail", "true", "'parent_job':'why-join'");
        save("why-alarm", "true", "'needs':[{'job':'why-rates','on':'failure'}]");
        String range = "{'from':'2024-02-29','to':'2024-02-29','chain':true}";
        backfill("why-secret", range);
        assertThat(explain("why-mail", "").path("timezone").asText()).isEqualTo("UTC");

        JsonNode second = backfill("why-rates", range);

        assertThat(second.path("failed")).extracting(JsonNode::asText).containsExactly("2024-02-29T03:00:00Z");
        assertThat(send("GET", "chain-steps?search=why-&state=not_reached", "").findValuesAsText("job_name"))
                .containsExactly("why-join", "why-mail");
    }

    @Test
    void aDailyJoinNamesTheFailedHourThatHoldsItBackUntilItsAdviceIsFollowed() throws IOException {
        Instant five = Instant.now().truncatedTo(ChronoUnit.DAYS).minus(Duration.ofHours(19)); // yesterday
        Path broken = Files.createFile(folder.resolve("broken"));
        Instant midnight =
                five.plus(Duration.ofHours(19)); // its schedule ends there, so that no run of today gets in the way
        save(
                "why-secret",
                "test ! -e " + broken,
                "'schedule':'0 0 * * * *','timezone':'UTC','expires_at':'" + midnight + "'");
        save("why-daily", "true", "'parent_job':'why-secret','join_period':'day'");
        runPipeline("{'at':'" + five + "'}");

        assertThat(explain("why-daily", "").path("reasons").toString())
                .contains(
                        "held back: why-secret failed for " + five.toString().substring(0, 10) + " 05:00 UTC",
                        "dkron chain repair why-daily --from " + five + " --to " + five);

        Files.delete(broken);
        send("POST", "jobs/why-daily/repairs", "{'from':'" + five + "','to':'" + five + "'}");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(explain("why-secret", "?at=" + five)
                                .path("state")
                                .asText())
                        .isEqualTo("success"));
        assertThat(explain("why-daily", "").toString()).doesNotContain("held back");
    }

    @Test
    void anEditThatSkipsTheRunOfADayWarnsAndIsAccepted() {
        int offset = OffsetDateTime.now(ZoneOffset.UTC).getHour() - 12; // so that it is about noon
        String zone = "'timezone':'Etc/GMT%+d'".formatted(offset);
        save("why-moved", "true", "'schedule':'0 0 18 * * *'," + zone);
        String moved = "{'name':'why-moved','executor':'shell','executor_config':{'command':'true'},"
                + "'schedule':'0 0 6 * * *'," + zone + "}";

        assertThat(send("POST", "jobs/validate?strict", moved).path("warnings").toString())
                .contains("is skipped");
        Api.Answer saved = as(admin, "PUT", "jobs/why-moved?strict", moved);

        assertThat(saved.status()).isEqualTo(201);
        assertThat(saved.header("Warning").orElseThrow()).contains("is skipped", "dkron job run why-moved --at");
        assertThat(as(admin, "PUT", "jobs/why-moved", moved).header("Warning")).isEmpty();

        String at = saved.header("Warning").orElseThrow().replaceAll(".* --at ([0-9TZ:-]+).*", "$1");
        send("POST", "jobs/why-moved/run", "{'at':'" + at + "'}");
        await().atMost(TIMEOUT).until(() -> state("why-moved").equals("success"));
        assertThat(as(admin, "PUT", "jobs/why-moved", moved.replace("0 0 6", "0 0 20"))
                        .header("Warning")
                        .orElseThrow())
                .contains("runs for that day again");
    }
}
