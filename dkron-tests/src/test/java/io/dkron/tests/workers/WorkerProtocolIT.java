package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.LoginServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The server's side, with requests as {@code docs/4-applications/workers.md} shows them. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class WorkerProtocolIT {
    private static final String APP = "by-hand";
    private static final String WORKER = "/v1/apps/by-hand/workers/w1";
    private static final String JOB = "/v1/jobs/by-hand-mail";

    private final WorkerClient admin = WorkerClient.admin();
    private final WorkerClient pod = WorkerClient.forApp(APP);

    @AfterEach
    void cleanUp() {
        pod.send("DELETE", WORKER, "");
        pod.send("DELETE", WORKER + "-web", "");
        WorkerClient.remove(APP);
    }

    @Test
    void outputAndProgressOfARunningMethodAreVisible() {
        pod.expect(200, "PUT", WORKER, "{'version':'1.2','host':'pod-1','jobs':[{'name':'mail'}]}");
        admin.expect(202, "POST", JOB + "/run", "");
        String run = post("/poll", "{'slots':1}").at("/offers/0/id").asText();
        String execution = JOB + "/executions/"
                + post("/claims", "{'token':'12345678','runs':['" + run + "']}")
                        .at("/granted/0/execution")
                        .asText();

        post(
                "/reports",
                "{'reports':[{'id':'" + run + "','output':'half\\n','progress':0.5,'message':'two of four'}]}");

        assertThat(admin.get(execution).path("output").asText()).isEqualTo("half\n");
        assertThat(admin.get(execution).path("worker").asText()).isEqualTo("w1");
        assertThat(admin.send("GET", execution + "/output", "").bytes())
                .asString()
                .isEqualTo("half\n");
        JsonNode app = admin.get("/v1/apps/" + APP);
        assertThat(app.at("/runs/0/progress").asDouble()).isEqualTo(0.5);
        assertThat(app.at("/runs/0/message").asText()).isEqualTo("two of four");
        assertThat(app.at("/workers/0/host").asText()).isEqualTo("pod-1");
        assertThat(LoginServer.dkron("", "app", "list").output()).containsPattern("by-hand +1\\.2 +1 +1 +1 +0");
        assertThat(LoginServer.dkron("", "job", "get", "by-hand-mail").output())
                .containsPattern("Runs on +app:by-hand");

        post("/reports", "{'reports':[{'id':'" + run + "','state':'success','output':'half\\nall\\n'}]}");
        assertThat(admin.get(execution).path("output").asText()).isEqualTo("half\nall\n");
        assertThat(admin.get("/v1/audit").toString()).contains("deployed", "token:by-hand");
    }

    @Test
    void theCommandShowsALateSuccessAndUncapturedLogs() {
        pod.expect(200, "PUT", WORKER, "{'jobs':[{'name':'mail'}]}");
        admin.expect(202, "POST", JOB + "/run", "");
        String run = post("/poll", "{'slots':1}").at("/offers/0/id").asText();
        JsonNode grant =
                post("/claims", "{'token':'12345678','runs':['" + run + "']}").at("/granted/0");
        assertThat(grant.has("traceparent")).as("this server sends no traces").isFalse();

        post("/reports", "{'reports':[{'id':'" + run + "','state':'success','late':true,'logs_captured':false}]}");

        String path = JOB + "/executions/" + grant.path("execution").asText();
        JsonNode execution = await().atMost(Duration.ofSeconds(60))
                .until(() -> admin.get(path), found -> found.path("success").asBoolean());
        assertThat(execution.at("/details/late").asText()).isEqualTo("true");
        assertThat(execution.path("output").asText()).isEmpty();
        assertThat(LoginServer.dkron("", "job", "history", "by-hand-mail").output())
                .contains("success (late)");
        assertThat(LoginServer.dkron("", "job", "logs", "by-hand-mail").output())
                .contains("dkron.capture-logs");
        assertThat(LoginServer.dkron("", "job", "logs", "-f", "by-hand-mail").output())
                .contains("dkron.capture-logs");
    }

    @Test
    void theCommandShowsARetiredJobThatIsStillDeclared() {
        pod.expect(200, "PUT", WORKER, "{'jobs':[{'name':'mail'}]}");
        pod.expect(200, "PUT", WORKER + "-web", "{'version':'web','jobs':[]}");

        assertThat(LoginServer.dkron("", "app", "list").output())
                .contains("job by-hand-mail is retired, but worker w1 (no version) still declares it");
    }

    @Test
    void aPollIsHeldLongerThanOtherRequestsMayWait() {
        pod.expect(200, "PUT", WORKER, "{'jobs':[]}");

        assertThat(post("/poll", "{'slots':1,'wait_ms':11000}")).hasToString("{\"offers\":[],\"cancel\":[]}");
    }

    @Test
    void refusalsSayWhatToDo() {
        assertThat(pod.expect(404, "POST", WORKER + "/poll", "{'slots':1}")
                        .path("type")
                        .asText())
                .endsWith(":not-registered");
        JsonNode invalid =
                pod.expect(400, "PUT", WORKER, "{'jobs':[{'name':'A'},{'name':'b','retries':'x','tags':{}}]}");
        assertThat(invalid.findValuesAsText("field"))
                .containsExactly("jobs[0].name", "jobs[1].tags", "jobs[1].retries");
        pod.expect(400, "PUT", WORKER, "{'jobs':[{'name':'a','exclude':['no-such-calendar']}]}");
        pod.expect(400, "PUT", WORKER, "");
        pod.expect(400, "PUT", WORKER, "[]");
        pod.expect(400, "PUT", WORKER + "%20", "{'jobs':[]}");
        pod.expect(400, "POST", WORKER + "/claims", "{'token':'short','runs':[1]}");
        pod.expect(400, "POST", WORKER + "/reports", "{'reports':[{'id':'a/1','state':'lost'}]}");
        admin.expect(404, "GET", "/v1/apps/" + APP, "");
    }

    @Test
    void aManualRunWithoutAWorkerIsRefusedWithTheReason() {
        pod.expect(200, "PUT", WORKER, "{'jobs':[{'name':'mail'}]}");
        pod.expect(204, "DELETE", WORKER, "");

        // For a moment after its election, the leader expects workers to come back.
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(admin.expect(404, "POST", JOB + "/run", "")
                                .path("detail")
                                .asText())
                        .isEqualTo("No worker of the application by-hand has the method mail."));
    }

    @Test
    void aWorkersTokenServesItsApplicationAndNothingElse() {
        pod.expect(200, "PUT", WORKER, "{'jobs':[{'name':'mail'}]}");

        pod.expect(403, "PUT", "/v1/apps/by-hand-2/workers/w1", "{'jobs':[]}");
        pod.expect(403, "POST", JOB + "/run", "");
        pod.expect(403, "POST", "/v1/jobs", "{'name':'by-hand-x','schedule':'@manually','executor':'shell'}");
        for (String path : List.of("/v1/jobs", JOB, "/v1/apps", "/v1/secrets", "/v1/members", "/v1/events")) {
            pod.expect(403, "GET", path, "");
        }
    }

    private JsonNode post(String path, String body) {
        return pod.expect(200, "POST", WORKER + path, body);
    }
}
