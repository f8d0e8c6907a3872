package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Api.Answer;
import io.dkron.tests.support.SharedServer;
import io.dkron.tests.support.Workbench;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values on their way from a request to a process or a web service, and from a process back to the API. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class ParametersIT {
    private static final String AT = "2026-01-01T23:30:00Z";

    @RegisterExtension
    final Workbench bench = new Workbench();

    @TempDir
    Path folder;

    private final Api api = bench.api();

    private record Received(URI uri, Headers headers, String body) {}

    private String hostile() {
        return "a 'b' \"c\" $(touch " + folder + "/ran) `touch " + folder + "/ran`\n${secret:x} ${param:v} \\ é&=";
    }

    private static ObjectNode withParams(ObjectNode job, String params) {
        return job.set("params", Api.parse(params));
    }

    private JsonNode runWith(String job, String value) {
        ObjectNode body = Api.parse("{}").put("at", AT);
        body.putObject("params").put("v", value);
        Answer answer = api.post("/v1/jobs/" + job + "/run", body.toString(), "Prefer", "respond-async");
        assertThat(answer.status()).as(answer.text()).isEqualTo(202);
        return bench.awaitEnded(job, 1).get(0);
    }

    @Test
    void aProcessGetsAValueAndHandsItOnUnchanged() {
        ObjectNode job = Api.shell(
                "params-shell",
                "@manually",
                "echo $DKRON_SCHEDULED_AT $DKRON_SCHEDULED_DATE $DKRON_RUN_ID $DKRON_ATTEMPT $DKRON_TRIGGER $DKRON_PARAM_N;"
                        + " printf 'v<<END\\n%s\\nEND\\n' \"$DKRON_PARAM_V\" >\"$DKRON_RESULT\"");
        bench.save(withParams(
                job.put("timezone", "Europe/Berlin"), "{\"v\":{},\"n\":{\"type\":\"integer\",\"default\":7}}"));
        JsonNode execution = runWith("params-shell", hostile());
        assertThat(execution.path("output").asText())
                .isEqualTo(AT + " 2026-01-02 " + execution.path("group").asText() + " 1 manual 7\n");
        assertThat(execution.path("at").asText()).isEqualTo(AT);
        assertThat(execution.at("/params/v").asText()).isEqualTo(hostile());
        assertThat(execution.at("/result/v").asText()).isEqualTo(hostile());
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aRequestCarriesAValueUnchangedBesideASecret() throws Exception {
        byte[] secret = "{\"value\":\"hunter22\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(api.send("PUT", "/v1/secrets/x", secret).status()).isEqualTo(204);
        CompletableFuture<Received> received = new CompletableFuture<>();
        HttpServer service = service(received);
        try {
            ObjectNode job = Api.parse("{\"name\":\"params-http\",\"schedule\":\"@manually\",\"executor\":\"http\"}");
            job.putObject("executor_config")
                    .put("method", "POST")
                    .put("url", "http://127.0.0.1:" + service.getAddress().getPort() + "/${param:v}?q=${param:v}")
                    .put("body", "{\"v\":\"${param:v}\",\"key\":\"${secret:x}\"}");
            bench.save(withParams(job, "{\"v\":{}}"));
            JsonNode execution = runWith("params-http", hostile());
            Received request = received.get(30, TimeUnit.SECONDS);
            assertThat(request.uri().getPath()).isEqualTo("/" + hostile());
            assertThat(request.uri().getQuery()).isEqualTo("q=" + hostile());
            assertThat(Api.parse(request.body()))
                    .isEqualTo(Api.parse("{}").put("v", hostile()).put("key", "hunter22"));
            assertThat(request.headers().getFirst("Dkron-Scheduled-At")).isEqualTo(AT);
            assertThat(request.headers().getFirst("Dkron-Run-Id"))
                    .isEqualTo(execution.path("group").asText());
        } finally {
            service.stop(0);
            api.delete("/v1/jobs/params-http");
            api.delete("/v1/secrets/x");
        }
    }

    private static HttpServer service(CompletableFuture<Received> received) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            received.complete(new Received(exchange.getRequestURI(), exchange.getRequestHeaders(), body));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    @Test
    void allErrorsAreReportedAtOnceAndNothingStarts() {
        bench.save(withParams(
                Api.shell("params-wrong", "@manually", "true"), "{\"n\":{\"type\":\"integer\",\"max\":9},\"v\":{}}"));
        Answer values = api.post("/v1/jobs/params-wrong/run", "{\"params\":{\"n\":10,\"other\":1}}");
        assertThat(values.status()).isEqualTo(400);
        assertThat(values.json().findValuesAsText("field"))
                .containsExactlyInAnyOrder("params.n", "params.v", "params.other");
        Answer all = api.post("/v1/jobs/params-wrong/run", "{\"params\":{\"n\":10,\"v\":[]},\"at\":\"yesterday\"}");
        assertThat(all.json().findValuesAsText("field")).containsExactlyInAnyOrder("at", "params.n", "params.v");
        assertThat(api.post("/v1/jobs/params-wrong/run", "{\"params\":{\"n\":1").status())
                .isEqualTo(400);
        assertThat(api.executions("params-wrong")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /run                  | {"parms":{}}                                         | did you mean params?
            /run?qeue             | ''                                                   | did you mean queue?
            ?limit=5              | ''                                                   | limit is unknown
            /run                  | limit=5                                              | malformed
            /backfills?dryrun     | {"from":"2026-03-01","to":"2026-03-02"}              | did you mean dry_run?
            /backfills            | {"from":"2026-03-01","to":"2026-03-02","paralel":2}  | did you mean parallel?
            /backfills/1/continue | {"parallel":2}                                       | parallel is unknown
            /repairs?dry-run      | {"from":"2026-03-01","to":"2026-03-02"}              | did you mean dry_run?
            /repairs              | {"from":"2026-03-01","to":"2026-03-02","instant":[]} | did you mean instants?
            """)
    void aMisspeltRequestIsRefusedAndStartsNothing(String route, String body, String error) {
        bench.save(Api.shell("params-typo", "0 0 2 1 3 *", "true"));

        Answer answer = api.post("/v1/jobs/params-typo" + route, body);

        assertThat(answer.status()).as(answer.text()).isEqualTo(400);
        assertThat(answer.text()).contains(error);
        assertThat(api.executions("params-typo")).isEmpty();
        assertThat(api.get("/v1/jobs/params-typo/backfills").json()).isEmpty();
    }

    @Test
    void whatClientsOfTheOriginalSendStartsARun() {
        bench.save(Api.shell("params-none", "@manually", "true"));
        List<String> bodies = List.of("", "{}", "null", api.job("params-none").toString());
        for (String body : bodies) {
            Answer answer = api.post("/v1/jobs/params-none?pretty", body);
            assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        }
        assertThat(bench.awaitEnded("params-none", bodies.size())).hasSameSizeAs(bodies);
    }
}
