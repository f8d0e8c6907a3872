package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.LoginServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.Period;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A team with a limited role reaches neither the jobs, nor the secrets, nor the nodes of another. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
@Tag("short")
class TeamIsolationIT {
    private static final String ON_SERVERS = "'nodes':{'dkron_server':'any'}";

    private static final String HIDDEN = "iso-merger";

    private final String admin = LoginServer.admin();
    private final List<String> created = new ArrayList<>();

    @AfterEach
    void cleanUp() {
        created.forEach(path -> as(admin, "DELETE", path, ""));
    }

    /** @param body JSON with single quotes */
    private static Api.Answer as(String token, String method, String path, String body, String... headers) {
        String[] all = Stream.concat(Stream.of("Authorization", "Bearer " + token), Stream.of(headers))
                .toArray(String[]::new);
        return LoginServer.get()
                .api()
                .send(method, path, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8), all);
    }

    private static Api.Answer expect(int status, Api.Answer answer) {
        assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
        return answer;
    }

    private Api.Answer createToken(String name, String fields) {
        created.add("/v1/tokens/" + name);
        return as(admin, "POST", "/v1/tokens", "{'name':'" + name + "'," + fields + "}");
    }

    private String token(String name, String fields) {
        return expect(201, createToken(name, fields)).json().path("token").asText();
    }

    private Api.Answer save(String token, String name, String team, String more, String... headers) {
        created.add(0, "/v1/jobs/" + name + "?cascade=true");
        return as(token, "POST", "/v1/jobs", job(name, team, more), headers);
    }

    private static String job(String name, String team, String more) {
        String config = more.contains("executor_config") ? "" : ",'executor_config':{'command':'false'}";
        return "{'name':'" + name + "','schedule':'@yearly','executor':'shell','metadata':{'team':'" + team + "'}"
                + config + (more.isEmpty() ? "" : "," + more) + "}";
    }

    private static Command.Outcome dkron(String input, String line) {
        Command.Outcome outcome = LoginServer.dkron(input, line.split(" "));
        assertThat(outcome.exit()).as(outcome.output()).isZero();
        return outcome;
    }

    @Test
    void aTeamListsItsOwnBackfillsAndCannotLiftAnAdminsSuspension() {
        String team = token("iso-filler", "'grants':['edit:team=fill']," + ON_SERVERS);
        expect(201, save(team, "iso-fill", "fill", ""));
        expect(201, save(admin, "iso-foreign", "other", ""));
        String suspension = "/v1/suspensions/"
                + expect(201, as(admin, "POST", "/v1/suspensions", "{'jobs':'iso-fill','reason':'incident'}"))
                        .json()
                        .path("id")
                        .asText();
        String year = "{'from':'2020-01-01','to':'2020-12-31'}";
        expect(400, as(team, "POST", "/v1/jobs/iso-fill/backfills", year.replace("2020", "0020")));
        expect(400, as(team, "POST", "/v1/jobs/iso-fill/backfills", year, "Dkron-Key-Retention", "long"));
        expect(201, as(team, "POST", "/v1/jobs/iso-fill/backfills", year));
        expect(201, as(admin, "POST", "/v1/jobs/iso-foreign/backfills", year));

        assertThat(as(admin, "GET", "/v1/backfills", "").json().findValuesAsText("job"))
                .containsSubsequence("iso-foreign", "iso-fill");
        assertThat(as(team, "GET", "/v1/backfills", "").json().findValuesAsText("job"))
                .containsExactly("iso-fill");
        assertThat(as(team, "GET", "/v1/backfills?state=finished", "").json()).isEmpty();
        assertThat(as(team, "GET", "/v1/suspensions?job=iso-fill", "").json().findValuesAsText("may_resume"))
                .containsExactly("false");
        expect(403, as(team, "DELETE", suspension, ""));
        expect(403, as(team, "DELETE", "/v1/jobs/iso-fill", ""));
        expect(200, as(admin, "DELETE", "/v1/jobs/iso-fill", ""));
        expect(404, as(admin, "DELETE", suspension, ""));
    }

    @Test
    void noAnswerNamesAHiddenJob() {
        String team = token("iso-reader", "'grants':['edit:team=iso']," + ON_SERVERS);
        expect(201, as(admin, "PUT", "/v1/calendars/iso", "{}"));
        created.add("/v1/calendars/iso");
        expect(201, save(team, "iso-first", "iso", ""));
        expect(201, save(admin, HIDDEN, "other", "'parent_job':'iso-first'"));
        expect(201, save(admin, HIDDEN + "-2", "other", "'exclude':['iso']"));
        as(admin, "POST", "/v1/jobs/" + HIDDEN + "/run", "", "Prefer", "wait=60");
        assertThat(as(admin, "GET", "/v1/executions", "").text()).contains(HIDDEN);

        List<Api.Answer> answers = new ArrayList<>(List.of(
                expect(201, save(team, "iso-first", "iso", "")),
                expect(200, as(team, "POST", "/v1/jobs/validate", job("iso-first", "iso", ""))),
                expect(200, as(team, "POST", "/v1/jobs/iso-first/run", "")),
                expect(200, as(team, "POST", "/v1/jobs/iso-first/toggle", "")),
                expect(200, as(team, "POST", "/v1/jobs/bulk", "{'action':'delete','names':['iso-first']}")),
                expect(409, as(team, "DELETE", "/v1/jobs/iso-first", "")),
                expect(403, as(team, "DELETE", "/v1/jobs/iso-first?cascade=true", "")),
                expect(403, as(team, "DELETE", "/v1/calendars/iso", ""))));
        JsonNode paths = as(team, "GET", "/v1/openapi.json", "").json().path("paths");
        paths.fieldNames().forEachRemaining(path -> {
            if (paths.path(path).at("/get/x-role").asText().equals("read") && !path.equals("/v1/events")) {
                String filled = path.replace("{job}", "iso-first").replaceAll("\\{\\w+}", "iso");
                answers.add(as(team, "GET", filled + "?broken=10&owners=10", ""));
            }
        });

        answers.add(expect(200, as(team, "GET", "/v1/executions?search=iso", "")));
        answers.add(expect(200, as(team, "GET", "/v1/executions?job=" + HIDDEN, "")));
        String stranger = token("iso-stranger", "'grants':['read:team=nobody']");
        assertThat(as(admin, "GET", "/v1/stats/hourly", "").json().findValuesAsText("failed"))
                .anyMatch(count -> !count.equals("0"));
        assertThat(as(stranger, "GET", "/v1/stats/hourly", "").json().findValuesAsText("failed"))
                .containsOnly("0");

        assertThat(answers).filteredOn(answer -> answer.status() == 200).hasSizeGreaterThan(25);
        assertThat(answers).allSatisfy(answer -> assertThat(answer.text()).doesNotContain(HIDDEN));
        assertThat(expect(404, save(team, "iso-second", "iso", "'parent_job':'" + HIDDEN + "'"))
                        .text())
                .contains("parent-not-found");
    }

    /** The refusal names the join without a check, which is safe only while these calls need a grant for all jobs. */
    @Test
    void aTeamCannotReachTheRefusalOfACalendarThatNamesAJoin() {
        String team = token("iso-planner", "'grants':['edit:team=iso']," + ON_SERVERS);
        String calendar = "/v1/calendars/iso-closed";
        expect(201, as(admin, "PUT", calendar, "{}"));
        created.add(calendar);
        for (String parent : List.of("iso-sales", "iso-stock")) {
            created.add(0, "/v1/jobs/" + parent + "?cascade=true");
            String more = parent.equals("iso-sales") ? "'exclude':['iso-closed']" : "";
            expect(201, as(admin, "POST", "/v1/jobs", job(parent, "iso", more).replace("@yearly", "@daily")));
        }
        expect(201, save(admin, HIDDEN, "other", "'needs':[{'job':'iso-sales'},{'job':'iso-stock'}]"));
        LocalDate today = LocalDate.now(ZoneOffset.UTC);
        String everyOtherDay = today.datesUntil(today.plusDays(60), Period.ofDays(2))
                .map(LocalDate::toString)
                .collect(Collectors.joining("','", "{'days':['", "']}"));

        assertThat(expect(400, as(admin, "PUT", calendar, everyOtherDay)).text())
                .contains(HIDDEN);
        assertThat(List.of(
                        expect(403, as(team, "PUT", calendar, everyOtherDay)),
                        expect(403, as(team, "POST", calendar + "/validate?as_save", everyOtherDay)),
                        expect(200, as(team, "POST", calendar + "/validate", everyOtherDay))))
                .allSatisfy(answer -> assertThat(answer.text()).doesNotContain(HIDDEN));
    }

    @Test
    void aChainRunShowsAndResumesOnlyWhatTheCallerMay() {
        String team = token("iso-chains", "'grants':['edit:team=iso']," + ON_SERVERS);
        String stranger = token("iso-outsider", "'grants':['run:team=nobody']");
        expect(201, save(admin, HIDDEN + "-root", "other", ""));
        expect(201, save(admin, "iso-follower", "iso", "'needs':[{'job':'" + HIDDEN + "-root'}]"));
        expect(200, as(admin, "POST", "/v1/jobs/" + HIDDEN + "-root/run", "", "Prefer", "wait=60"));
        JsonNode run = await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> as(team, "GET", "/v1/chain-runs?job=iso-follower", "")
                                .json()
                                .path(0),
                        found -> found.path("finished_at").isTextual());
        String path = "/v1/chain-runs/" + run.path("id").asText();

        assertThat(run.path("jobs").findValuesAsText("state")).containsExactly("not_reached");
        assertThat(run.path("state").asText()).isEqualTo("incomplete");
        assertThat(List.of(
                        expect(200, as(team, "GET", path, "")),
                        expect(200, as(team, "GET", "/v1/chain-runs?job=iso-follower", "")),
                        expect(200, as(team, "GET", "/v1/jobs/iso-follower/chain", "")),
                        expect(403, as(team, "POST", path + "/resume", ""))))
                .allSatisfy(answer -> assertThat(answer.text()).doesNotContain(HIDDEN));
        assertThat(expect(200, as(team, "GET", "/v1/chain-steps", "")).text())
                .contains("iso-follower", "another job")
                .doesNotContain(HIDDEN);
        assertThat(expect(200, as(stranger, "GET", "/v1/chain-steps", "")).json())
                .isEmpty();
        expect(404, as(stranger, "GET", path, ""));
        expect(404, as(stranger, "POST", path + "/resume", ""));
        expect(404, save(team, "iso-second", "iso", "'needs':[{'job':'iso-follower'},{'job':'" + HIDDEN + "-root'}]"));
    }

    @Test
    void aBackfillWhoseHiddenFollowerFailedIsNoSuccessAndShowsNothingOfIt() {
        String team = token("iso-steps", "'grants':['edit:team=iso']," + ON_SERVERS);
        String writes = "'executor_config':{'shell':'true','command':'echo rows=7 >> $DKRON_RESULT; exit %d'}";
        expect(201, save(admin, "iso-first", "iso", writes.formatted(0)));
        expect(201, save(admin, HIDDEN + "-step", "other", writes.formatted(1) + ",'parent_job':'iso-first'"));
        expect(
                201,
                save(
                        admin,
                        "iso-last",
                        "iso",
                        writes.formatted(0) + ",'needs':[{'job':'iso-first'},{'job':'" + HIDDEN
                                + "-step','on':'always'}]"));
        expect(
                201,
                as(
                        admin,
                        "POST",
                        "/v1/jobs/iso-first/backfills",
                        "{'from':'2020-01-01','to':'2020-01-01','chain':true}"));

        JsonNode run = await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> as(team, "GET", "/v1/chain-runs?pipeline=iso-last", "")
                                .json()
                                .path(0),
                        found -> found.path("finished_at").isTextual());

        assertThat(run.path("state").asText()).isEqualTo("incomplete");
        String steps = "/v1/chain-runs/" + run.path("id").asText() + "/steps/";
        assertThat(as(admin, "GET", steps + "iso-last", "").text()).contains(HIDDEN);
        for (String path : List.of(steps + "iso-last", "/v1/pipelines", "/v1/pipelines?job=iso-last")) {
            assertThat(as(team, "GET", path, "").text()).contains("iso-first").doesNotContain(HIDDEN);
        }
        for (String path : List.of(steps, "/v1/pipelines?job=", "/v1/chain-runs?pipeline=")) {
            expect(404, as(team, "GET", path + HIDDEN + "-step", ""));
        }
        assertThat(as(team, "GET", "/v1/pipelines?search=" + HIDDEN, "").json()).isEmpty();

        String grid = "/v1/jobs/iso-first/grid?from=2020-01-01&to=2020-01-01";
        assertThat(as(team, "GET", grid, "").text())
                .contains("\"hidden_undone\":[\"2020-01-01\"]")
                .doesNotContain(HIDDEN);
        assertThat(as(admin, "GET", grid, "").text()).contains("\"hidden_undone\":[]");
    }

    @Test
    void nobodyIsToldOfASuccessIfAHiddenStepFailed() {
        String job = "{'name':'%s','schedule':'@manually','metadata':{'dkron_pipeline':'iso'},%s}";
        String step = "'executor':'shell','executor_config':{'command':'%s'},'parent_job':'%s'";
        created.add("/v1/jobs/iso?cascade=true");
        for (String body : List.of(
                job.formatted("iso", "'executor':'pipeline'"),
                job.formatted("iso-find", step.formatted("true", "iso")),
                job.formatted(HIDDEN, step.formatted("false", "iso-find")))) {
            expect(201, as(admin, "POST", "/v1/jobs", body));
        }
        expect(200, as(admin, "POST", "/v1/jobs/iso/run", ""));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> newestChainRun(admin, "iso").path("state").asText().equals("failed"));

        JsonNode ofHead = newestChainRun(token("iso-head", "'grants':['run:iso']"), "iso");
        JsonNode ofStep = newestChainRun(token("iso-step", "'grants':['run:iso-find']"), "iso-find");

        assertThat(ofHead.path("state").asText()).isEqualTo("failed");
        assertThat(ofStep.path("state").asText()).isEqualTo("incomplete");
        assertThat(List.of(ofHead, ofStep)).allSatisfy(run -> {
            assertThat(run.path("hidden_undone").asBoolean()).isTrue();
            assertThat(run.toString()).doesNotContain(HIDDEN);
        });
        assertThat(newestChainRun(admin, "iso").has("hidden_undone")).isFalse();
    }

    private static JsonNode newestChainRun(String token, String job) {
        return as(token, "GET", "/v1/chain-runs?job=" + job, "").json().path(0);
    }

    @Test
    void aRepeatedRequestDoesNotShowAJobThatWentToAnotherTeam() {
        String team = token("iso-repeater", "'grants':['edit:team=iso']," + ON_SERVERS);
        expect(201, save(team, "iso-moved", "iso", ""));
        expect(200, as(team, "DELETE", "/v1/jobs/iso-moved", ""));
        expect(201, save(team, "iso-moved", "iso", "", "Idempotency-Key", "moved"));
        expect(200, as(team, "DELETE", "/v1/jobs/iso-moved", ""));
        expect(201, save(admin, "iso-moved", "other", "'owner':'" + HIDDEN + "'"));

        Api.Answer repeated = expect(201, save(team, "iso-moved", "iso", "", "Idempotency-Key", "moved"));

        assertThat(repeated.header("Idempotent-Replayed")).contains("true");
        assertThat(repeated.text()).doesNotContain(HIDDEN);
    }

    @Test
    void aSecretIsForGrantsWithinItsScopeAndForTheCallersThatItNames() {
        String team = token("iso-secret", "'grants':['edit:team=iso']," + ON_SERVERS);
        String uses = "'executor_config':{'command':'true','env_secrets':'P=iso-db'}";
        expect(204, as(admin, "PUT", "/v1/secrets/iso-db", "{'value':'of-ops','jobs':['iso-ops-*']}"));
        created.add("/v1/secrets/iso-db");
        assertThat(expect(400, save(team, "iso-ops-1", "iso", uses)).text())
                .contains("not available to token:iso-secret");

        dkron("", "secret set iso-db --keep-value --caller token:iso-secret");
        expect(204, as(admin, "PUT", "/v1/secrets/iso-db", "{'value':'rotated'}"));

        expect(201, save(team, "iso-ops-1", "iso", uses));
        expect(400, save(team, "iso-1", "iso", uses));
        assertThat(as(admin, "GET", "/v1/secrets", "")
                        .json()
                        .findValues("callers")
                        .toString())
                .contains("token:iso-secret");
        expect(400, as(admin, "PUT", "/v1/secrets/iso-db", "{'callers':['group:ops']}"));
    }

    @Test
    void aTokenThatIsLimitedToNodesSavesAndRestoresOnlyJobsWithTheirTags() {
        String team = token("iso-nodes", "'grants':['edit:team=iso'],'nodes':{'team':'iso'}");
        expect(201, save(admin, "iso-tagged", "iso", ""));
        String untagged = as(team, "GET", "/v1/jobs/iso-tagged/revisions", "")
                .json()
                .at("/0/id")
                .asText();

        assertThat(expect(403, save(team, "iso-tagged", "iso", "")).text()).contains("must have the tags team=iso");
        assertThat(expect(403, save(team, "iso-other", "other", "'tags':{'team':'iso:1'}"))
                        .text())
                .contains("only jobs that match team=iso");
        expect(201, save(team, "iso-tagged", "iso", "'tags':{'team':'iso:1'}"));
        expect(403, as(team, "PATCH", "/v1/jobs/iso-tagged", "{'tags':null}"));
        expect(403, as(team, "POST", "/v1/jobs/iso-tagged/revisions/" + untagged + "/restore", ""));
        expect(403, as(team, "POST", "/v1/tokens", "{'name':'iso-wider','grants':['edit:team=iso']}"));

        String cookie = as(team, "POST", "/v1/login", "{'token':'" + team + "'}")
                .header("Set-Cookie")
                .orElseThrow();
        JsonNode session = LoginServer.get()
                .api()
                .send("GET", "/v1/account", new byte[0], "Cookie", cookie.substring(0, cookie.indexOf(';')))
                .json();
        assertThat(session.path("grants").toString()).isEqualTo("[\"edit:team=iso\"]");
        assertThat(session.at("/nodes/team").asText()).isEqualTo("iso");
    }

    @Test
    void noWayToSaveTakesTheJobOfALimitedEditorToTheServer() {
        String team = token("iso-closed", "'grants':['edit:team=iso']");
        expect(201, save(admin, "iso-stored", "iso", ""));
        String path = "/v1/jobs/iso-stored";
        String revision =
                as(team, "GET", path + "/revisions", "").json().at("/0/id").asText();

        Stream.of(
                        save(team, "iso-new", "iso", ""),
                        as(team, "PUT", path, job("iso-stored", "iso", "")),
                        as(team, "PATCH", path, "{'owner':'me'}"),
                        as(team, "POST", path + "/revisions/" + revision + "/restore", ""))
                .forEach(answer -> assertThat(expect(400, answer).text())
                        .contains("dkron token add iso-closed", "--nodes dkron_server=any"));
        expect(200, as(team, "POST", path + "/run", ""));
        expect(200, as(team, "POST", path + "/toggle", ""));
        assertThat(expect(200, as(team, "PATCH", path, "{'tags':{'team':'iso'}}"))
                        .json()
                        .at("/tags/dkron_server")
                        .asText())
                .isEqualTo("false");
    }

    @Test
    void anInvalidLimitIsRefused() {
        Stream.of(
                        "'grants':['admin'],'nodes':{'team':'iso'}",
                        "'grants':['work:iso'],'nodes':{'team':'iso'}",
                        "'grants':['edit'],'nodes':{'team':'iso:1'}",
                        "'grants':['edit'],'nodes':{'team':''}",
                        "'grants':['edit'],'nodes':{'team':null}",
                        "'grants':['edit'],'nodes':['team=iso']",
                        "'grants':['edit@team=iso']")
                .forEach(fields -> assertThat(
                                expect(400, createToken("iso-invalid", fields)).text())
                        .contains("nodes"));
    }

    @Test
    void aUserKeepsItsLimitUntilItIsLifted() {
        created.add("/v1/users/iso-anna");
        dkron("correct horse\n", "user add iso-anna --role read --nodes team=iso");
        expect(204, as(admin, "PUT", "/v1/users/iso-anna", "{'grants':['edit:iso-*']}"));
        expect(400, as(admin, "PUT", "/v1/users/iso-anna", "{'grants':['admin']}"));

        assertThat(dkron("", "user list").output()).contains("edit:iso-* on nodes team=iso");
        dkron("", "user change iso-anna --all-nodes");
        assertThat(dkron("", "user list").output()).doesNotContain("edit:iso-* on nodes");
    }

    @Test
    void aRouteWithoutADryRunRefusesOne() {
        expect(201, save(admin, "iso-kept", "iso", ""));
        expect(400, as(admin, "DELETE", "/v1/jobs/iso-kept?dry_run", ""));
        expect(400, as(admin, "POST", "/v1/jobs/iso-kept/validate-deletion?cascade=true", ""));
        expect(400, as(admin, "POST", "/v1/jobs/iso-kept/run?dry_run=true", ""));
        assertThat(expect(200, as(admin, "GET", "/v1/jobs/iso-kept/executions", ""))
                        .json())
                .isEmpty();
    }

    @Test
    void p44OnlyItsTeamSeesAndCancelsTheRunOfADeletedJobThatHoldsAPool(@TempDir Path folder) {
        String owner = token("iso-owner", "'grants':['edit:team=gone']," + ON_SERVERS);
        String other = token("iso-waiter", "'grants':['edit:team=iso']," + ON_SERVERS);
        expect(201, as(admin, "PUT", "/v1/pools/iso", "{'slots':1}"));
        created.add("/v1/pools/iso");
        Path started = folder.resolve("started");
        expect(201, save(admin, "iso-gone", "gone", "'pools':{'iso':1},'executor_config':{'command':'sleep 600'}"));
        expect(
                201,
                save(
                        admin,
                        "iso-next",
                        "iso",
                        "'pools':{'iso':1},'executor_config':{'command':'touch " + started + "'}"));
        expect(200, as(owner, "POST", "/v1/jobs/iso-gone/run", ""));
        expect(200, as(owner, "DELETE", "/v1/jobs/iso-gone", ""));
        expect(202, as(other, "POST", "/v1/jobs/iso-next/run", ""));

        assertThat(as(admin, "GET", "/v1/jobs/iso-next/explain", "").text())
                .contains("the deleted job iso-gone still holds slots of pool iso", "dkron job cancel iso-gone ");
        assertThat(as(other, "GET", "/v1/jobs/iso-next/explain", "").text())
                .contains("a deleted job")
                .doesNotContain("iso-gone");
        assertThat(as(owner, "GET", "/v1/pools/iso", "").json().findValuesAsText("job_deleted"))
                .containsExactly("true");
        assertThat(as(other, "GET", "/v1/pools/iso", "").text()).doesNotContain("iso-gone");
        expect(404, as(other, "POST", "/v1/jobs/iso-gone/cancel", ""));
        assertThat(as(other, "GET", "/v1/overview", "").text()).doesNotContain("iso-gone");
        assertThat(dkron("", "status").output()).containsPattern("Deleted job: +iso-gone: execution .* is running");
        assertThat(started).doesNotExist();

        expect(202, as(owner, "POST", "/v1/jobs/iso-gone/cancel", ""));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> Files.exists(started)
                        && as(admin, "GET", "/v1/pools/iso", "")
                                        .json()
                                        .path("used")
                                        .asInt()
                                == 0);
    }

    @Test
    void undoneDaysNameOnlyVisibleJobsAndAreDismissedOnlyWhereTheCallerMayRun() {
        created.add("/v1/jobs/" + HIDDEN + "?cascade=true");
        expect(201, as(admin, "POST", "/v1/jobs", job(HIDDEN, "legal", "").replace("@yearly", "@manually")));
        expect(201, save(admin, "iso-load", "shop", "'parent_job':'" + HIDDEN + "'"));
        expect(201, save(admin, "iso-publish", "shop", "'parent_job':'iso-load'"));
        String token = token("iso-undone", "'grants':['run:iso-load','read:iso-publish']");
        expect(200, as(admin, "POST", "/v1/jobs/" + HIDDEN + "/run", ""));
        await().untilAsserted(() -> assertThat(undone(token)).contains("[\"iso-load\",\"iso-publish\"]"));
        assertThat(undone(token)).doesNotContain(HIDDEN);

        expect(403, as(token, "POST", "/v1/jobs/iso-publish/dismissals/days", ""));
        expect(400, as(token, "POST", "/v1/jobs/iso-load/dismissals/days?days=today", ""));
        expect(200, as(token, "POST", "/v1/jobs/iso-load/dismissals/days?days=2020-01-01", ""));
        assertThat(undone(token)).as("a day that was not listed").contains("[\"iso-load\",\"iso-publish\"]");
        Api.Answer dismissed = expect(200, as(token, "POST", "/v1/jobs/iso-load/dismissals/days", ""));

        assertThat(dismissed.json().path("left")).hasToString("[\"iso-publish\"]");
        assertThat(undone(admin)).contains("[\"" + HIDDEN + "\",\"iso-publish\"]");
        assertThat(as(admin, "GET", "/v1/audit?kind=dismissal", "").text()).contains("iso-load", "iso-undone");
    }

    private static String undone(String token) {
        return as(token, "GET", "/v1/overview?explain", "")
                .json()
                .path("undone")
                .toString();
    }
}
