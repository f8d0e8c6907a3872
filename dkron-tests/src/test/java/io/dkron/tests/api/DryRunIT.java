package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.LoginServer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A dry run refuses what the real run refuses, and changes nothing. All JSON here has single quotes. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class DryRunIT {
    private final String admin = LoginServer.admin();
    private final List<String> created = new ArrayList<>();

    @AfterEach
    void cleanUp() {
        created.forEach(path -> send(admin, "DELETE", path, ""));
    }

    private static Api.Answer send(String token, String method, String path, String body) {
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return LoginServer.get().api().send(method, path, json, "Authorization", "Bearer " + token);
    }

    private static Api.Answer expect(int status, String token, String method, String path, String body) {
        Api.Answer answer = send(token, method, path, body);
        assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
        return answer;
    }

    private String token(String grants) {
        created.add("/v1/tokens/dry");
        String nodes = grants.contains("edit:") ? ",'nodes':{'dkron_server':'any'}" : "";
        return expect(201, admin, "POST", "/v1/tokens", "{'name':'dry','grants':[" + grants + "]" + nodes + "}")
                .json()
                .path("token")
                .asText();
    }

    private void put(String path, String body) {
        created.add(0, path);
        expect(201, admin, "PUT", path, body);
    }

    private void save(String name, String team, String more) {
        created.add(0, "/v1/jobs/" + name);
        expect(201, admin, "PUT", "/v1/jobs/" + name + "?safe_values", job(name, team, more)); // as apply would
    }

    private static String job(String name, String team, String more) {
        return "{'name':'" + name + "','schedule':'@yearly','executor':'shell','executor_config':{'command':'true'},"
                + "'metadata':{'team':'" + team + "'}" + (more.isEmpty() ? "" : "," + more) + "}";
    }

    private static void bothRefuse(int status, String token, String method, String path, String body) {
        assertThat(expect(status, token, method, path + "?dry_run", body).json().path("detail"))
                .isEqualTo(expect(status, token, method, path, body).json().path("detail"));
    }

    @Test
    void aSaveNeedsTheGrantForTheOldAndTheNewJob() {
        String team = token("'read','edit:team=dry'");
        save("dry-a", "other", "");
        String revision = expect(200, admin, "GET", "/v1/jobs/dry-a/revisions", "")
                .json()
                .at("/0/id")
                .asText();

        bothRefuse(403, team, "POST", "/v1/jobs", job("dry-new", "other", ""));
        bothRefuse(403, team, "POST", "/v1/jobs", job("dry-a", "dry", ""));
        save("dry-a", "dry", "");
        bothRefuse(403, team, "PATCH", "/v1/jobs/dry-a", "{'metadata':{'team':'other'}}");
        bothRefuse(403, team, "POST", "/v1/jobs/dry-a/revisions/" + revision + "/restore", "");
        expect(200, team, "PUT", "/v1/jobs/dry-a?dry_run", job("dry-a", "dry", ""));
        expect(200, team, "POST", "/v1/jobs/validate", job("dry-new", "other", ""));
        expect(403, team, "POST", "/v1/jobs/validate?as_save", job("dry-new", "other", ""));
    }

    @Test
    void checksChangeNothing() {
        save("dry-a", "dry", "");
        save("dry-b", "dry", "'parent_job':'dry-a'");

        expect(409, admin, "POST", "/v1/jobs/dry-a/validate-deletion", "");
        expect(204, admin, "POST", "/v1/jobs/dry-a/validate-deletion?ignore_dependents", "");
        expect(204, admin, "POST", "/v1/jobs/dry-b/validate-deletion", "");
        expect(404, admin, "POST", "/v1/jobs/dry-c/validate-deletion", "");
        expect(204, admin, "POST", "/v1/pools/dry/validate", "{'slots':1}");
        expect(400, admin, "POST", "/v1/pools/dry/validate", "{'slots':0}");
        expect(200, admin, "POST", "/v1/calendars/dry/validate?as_save", "{}");

        expect(200, admin, "GET", "/v1/jobs/dry-b", "");
        expect(404, admin, "GET", "/v1/pools/dry", "");
        expect(404, admin, "GET", "/v1/calendars/dry", "");
    }

    @Test
    void aBackfillNeedsAJobThatCanRun() {
        String path = "/v1/jobs/dry-a/backfills";
        String year = "{'from':'2020-01-01','to':'2020-12-31'}";
        save("dry-a", "dry", "'disabled':true");
        bothRefuse(404, admin, "POST", path, year);
        save("dry-a", "dry", "'tags':{'role':'mainframe'}");
        bothRefuse(404, admin, "POST", path, year);

        save("dry-a", "dry", "");
        assertThat(expect(200, admin, "POST", path + "?dry_run", year).json().path("instants"))
                .hasSize(1);
        assertThat(expect(200, admin, "GET", path, "").json()).isEmpty();
    }

    private static Command.Outcome apply(String token, String flag, String... documents) {
        return Command.feed(
                ("[" + String.join(",", documents) + "]").replace('\'', '"'),
                "env",
                "DKRON_ADDR=" + LoginServer.get().url(),
                "DKRON_TOKEN=" + token,
                Distribution.home().resolve("bin/dkron").toString(),
                "apply",
                "-f",
                "-",
                "--prune",
                "--label=team=dry",
                flag);
    }

    /** The outputs of the dry run and of the real one, which both have this exit code. */
    private List<String> applyBoth(int exit, String token, String... documents) {
        List.of("a", "b", "c", "d").forEach(name -> created.add("/v1/jobs/dry-" + name + "?cascade"));
        created.addAll(List.of("/v1/pools/dry", "/v1/calendars/dry"));
        String before = expect(200, admin, "GET", "/v1/jobs?q=dry-", "").text();
        Command.Outcome dry = apply(token, "--dry-run", documents);
        assertThat(expect(200, admin, "GET", "/v1/jobs?q=dry-", "").text()).isEqualTo(before);
        Command.Outcome real = apply(token, "--yes", documents);
        assertThat(real.exit()).as("real run: " + real.output()).isEqualTo(exit);
        assertThat(dry.exit()).as("dry run: " + dry.output()).isEqualTo(exit);
        return List.of(dry.output(), real.output());
    }

    @Test
    void pruningIsRefusedForTasksAndHiddenDependents() {
        save("dry-a", "dry", "'tasks':{}");
        put("/v1/jobs/dry-a/tasks/t", "{'in':'3d'}");
        save("dry-b", "dry", "");
        save("dry-c", "dry", "'parent_job':'dry-b'");
        save("dry-hidden", "other", "'parent_job':'dry-b'");

        List<String> outputs = applyBoth(1, token("'edit:team=dry'"), job("dry-d", "dry", ""));

        assertThat(outputs).allSatisfy(text -> assertThat(text).contains("Job dry-a has 1 scheduled"));
        assertThat(outputs.get(0))
                .contains("Job dry-b has dependents: some that you may not see")
                .doesNotContain("dry-hidden", "job dry-c:");
    }

    @Test
    void applyNeedsTheRoleForEachChangeButNotForWhatIsUnchanged() {
        save("dry-a", "dry", "");
        save("dry-b", "dry", "");

        List<String> outputs = applyBoth(
                1,
                token("'read','edit:team=other'"),
                "{'kind':'calendar','name':'dry','weekdays':['SUN']}",
                "{'kind':'pool','name':'dry','slots':1}",
                job("dry-a", "dry", ""),
                job("dry-c", "dry", ""));

        assertThat(outputs.get(0))
                .contains(
                        "calendar dry: This needs the role edit",
                        "pool dry: This needs the role admin",
                        "job dry-b: This needs the role edit",
                        "job dry-c: This needs the role edit")
                .doesNotContain("job dry-a:");
    }

    @Test
    void aPoolCannotExcludeAJobThatUsesIt() {
        put("/v1/pools/dry", "{'slots':1}");
        save("dry-a", "other", "'pools':{'dry':1}");

        assertThat(applyBoth(
                        1,
                        admin,
                        "{'kind':'pool','name':'dry','slots':1,'jobs':['team=dry']}",
                        job("dry-b", "dry", "")))
                .allSatisfy(text -> assertThat(text).contains("is used by other jobs too: dry-a"));
    }

    @Test
    void rulesAboutParentsHoldForThoseInTheSameFiles() {
        save("dry-a", "other", "'timezone':'Pacific/Chatham'");

        assertThat(applyBoth(
                        1,
                        admin,
                        job("dry-b", "dry", ""),
                        job("dry-c", "dry", "'needs':[{'job':'dry-a'},{'job':'dry-b'}],'join_period':'day'"),
                        job("dry-d", "dry", "'parent_job':'dry-b','every_weeks':2,'starts_at':'2020-01-01T00:00:00Z'")))
                .allSatisfy(text -> assertThat(text).contains("different time zones", "every_weeks to the parent"));
    }

    @Test
    void hiddenAncestorsCount() {
        save("dry-a", "dry", "");
        save("dry-hidden", "other", "'parent_job':'dry-a'");
        save("dry-b", "dry", "'parent_job':'dry-hidden'");

        assertThat(applyBoth(
                        1,
                        token("'edit:team=dry'"),
                        job("dry-a", "dry", "'parent_job':'dry-b'"),
                        job("dry-b", "dry", "'parent_job':'dry-hidden'"),
                        job("dry-c", "dry", "'parent_job':'dry-b'"),
                        job("dry-d", "dry", "'parent_job':'dry-c','params':{'x':{'inherit':true,'default':'1'}}")))
                .allSatisfy(text -> assertThat(text).contains("makes a cycle through", "read for all jobs above"));
    }

    @Test
    void whatEarlierChangesMakePossibleIsAccepted() {
        save("dry-old", "dry", "");
        save("dry-a", "dry", "'parent_job':'dry-old'");
        save("dry-b", "dry", "'parent_job':'dry-a'");

        applyBoth(
                0,
                admin,
                "{'kind':'calendar','name':'dry','weekdays':['SUN']}",
                "{'kind':'pool','name':'dry','slots':1}",
                job("dry-a", "dry", "'parent_job':'dry-b'"),
                job("dry-b", "dry", ""),
                job("dry-c", "dry", "'exclude':['dry'],'pools':{'dry':1}"),
                job("dry-d", "dry", "'needs':[{'job':'dry-a'},{'job':'dry-c'}],'join_period':'day'"));
    }
}
