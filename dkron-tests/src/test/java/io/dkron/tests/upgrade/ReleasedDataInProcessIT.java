package io.dkron.tests.upgrade;

import static io.dkron.tests.upgrade.ReleasedData.answers;
import static io.dkron.tests.upgrade.ReleasedData.assertContains;
import static io.dkron.tests.upgrade.ReleasedData.assertJobs;
import static io.dkron.tests.upgrade.ReleasedData.unpack;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.connectors.embedded.EmbeddedStore;
import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Origin;
import io.dkron.core.access.Role;
import io.dkron.core.backfill.BackfillJson;
import io.dkron.core.backup.BackupReader;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.config.Setting;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.RunInput;
import io.dkron.core.history.Revision;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.queue.Pool;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskJson;
import io.dkron.core.task.TaskState;
import io.dkron.core.testing.Claims;
import io.dkron.core.worker.WorkerRequest;
import io.dkron.server.Server;
import io.dkron.server.access.Credentials;
import io.dkron.server.access.Identification;
import io.dkron.server.service.execution.ShownExecutions;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.service.pipeline.ChainRunService;
import io.dkron.server.service.task.TaskService;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.InProcessServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases of {@link ReleasedDataIT} with servers in this JVM, asked through their services instead of HTTP. */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class ReleasedDataInProcessIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Revisions are kept for ever, so that the tests do not depend on today's date. */
    private final Map<Setting, String> settings = new HashMap<>(Map.of(Setting.AUDIT_KEPT, "876000h"));

    private final String network = Claims.network();
    private final List<InProcessServer> running = new ArrayList<>();

    @TempDir
    Path base;

    @AfterEach
    void stop() {
        running.forEach(InProcessServer::close);
        running.clear();
    }

    @Test
    void theOldestFormatOpensAgainAfterItWasWrittenTo() throws IOException {
        JsonNode expected = answers("format-1", "one");
        Server server = single("format-1");
        assertHolds(server, expected);
        JobDefinition added = JobDefinition.named("new").schedule("@manually").build();
        assertThat(server.jobs().save(request(), added, List.of(), Condition.NONE, JobService.SaveMode.STORE))
                .succeedsWithin(TIMEOUT);
        stop();

        Server again = start("one").ready();
        assertThat(again.jobs().exists("new")).isTrue();
        assertHolds(again, expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "format-1",
                "format-5",
                "format-5-features",
                "format-5-tasks",
                "format-5-rocksdb",
                "format-5-outcomes"
            })
    void ofThreeServers(String format) throws IOException {
        JsonNode expected = answers(format, "cluster");
        List<String> flags = ReleasedData.flags(format);
        if (flags.contains("--encrypt")) {
            settings.put(Setting.ENCRYPT, flags.get(flags.indexOf("--encrypt") + 1));
        }
        settings.put(Setting.BOOTSTRAP_EXPECT, "3");
        settings.put(Setting.RETRY_JOIN, network + "1," + network + "2," + network + "3");
        settings.put(Setting.RETRY_INTERVAL, "1s");
        for (String name : List.of("s1", "s2", "s3")) {
            unpack(format, name, base.resolve(name));
            start(name);
        }
        running.forEach(InProcessServer::ready);
        assertAllHold(expected);
    }

    /** The backup before the migration has the records as the earlier release wrote them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "format-1",
                "format-5",
                "format-5-features",
                "format-5-tasks",
                "format-5-rocksdb",
                "format-5-outcomes"
            })
    void ofASingleServerAndItsBackup(String format) throws IOException {
        JsonNode expected = answers(format, "one");
        single(format);
        assertAllHold(expected);
        stop();
        byte[] backup = Files.readAllBytes(
                ReleasedData.backupBeforeMigration(base.resolve("one")).getFirst());
        assertThat(BackupReader.verify(new ByteArrayInputStream(backup))
                        .format()
                        .version())
                .isEqualTo(5);

        Path keys = base.resolve("one/secrets.key");
        if (Files.exists(keys)) {
            Files.copy(
                    keys,
                    Files.createDirectories(base.resolve("new")).resolve("secrets.key"),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        Server server = start("new").ready();
        server.backupRestores()
                .restore(
                        new ByteArrayInputStream(backup),
                        Long.MAX_VALUE,
                        new RestoreOptions(false, false, false, false, Origin.LEADER));

        // A restore turns the queued run of this job into a missed one.
        Optional.ofNullable(ReleasedData.by("name", expected.path("jobs")).get("waits"))
                .ifPresent(job -> ((ObjectNode) job).put("missed_count", 1));
        assertHolds(running.getFirst().ready(), expected);
        assertThat(server.cluster().format().version()).isEqualTo(StoreFormat.VERSION);
        assertThat(ReleasedData.backupBeforeMigration(base.resolve("new"))).isEmpty();
        if (expected.has("login")) {
            assertHoldsMore(server, expected);
        }
        if (ReleasedData.hasTasks(expected)) {
            assertThat(server.tasks().totals(job(server, "remind").job()).held())
                    .isEqualTo(ReleasedData.SCHEDULED_TASKS);
        }
    }

    private void assertAllHold(JsonNode expected) {
        running.forEach(server -> assertHolds(server.ready(), expected));
        running.forEach(server ->
                assertThat(server.ready().cluster().format().version()).isEqualTo(StoreFormat.VERSION));
        if (expected.has("login")) { // format 1 has no accounts, calendars, revisions or secrets
            running.forEach(server -> assertHoldsMore(server.ready(), expected));

            assertPrints(running.get(0).ready(), "month-end", ReleasedData.SECRET_LENGTH);
        }
        if (expected.path("more").has("/v1/pools")) {
            running.forEach(server -> assertHoldsWork(server.ready(), expected.path("more")));
            running.forEach(server -> assertHoldsChainRuns(server.ready(), expected.path("more")));
        }
        if (ReleasedData.hasTasks(expected)) {
            running.forEach(server -> assertHoldsTasks(server.ready(), expected.path("more")));
        }
    }

    private static void assertHoldsTasks(Server server, JsonNode more) {
        TaskService tasks = server.tasks();
        Job job = job(server, "remind").job();
        assertThat(tasks.totals(job).count(TaskState.SCHEDULED)).isEqualTo(ReleasedData.SCHEDULED_TASKS);
        assertThat(tasks.totals(job).held()).isZero();
        assertThat(tasks.list(job, TaskState.SCHEDULED, "", 100).tasks())
                .hasSize(ReleasedData.SCHEDULED_TASKS)
                .allSatisfy(task -> {
                    int order = Integer.parseInt(task.key().substring("order-".length()));
                    assertThat(task.work().partition()).isEqualTo("p" + order % 3);
                    assertThat(task.time())
                            .isEqualTo(more.path("/v1/jobs/remind/tasks/order-0")
                                    .path("due_at")
                                    .asText());
                    assertThat(Api.parse(tasks.payload(job, task).orElseThrow().json()))
                            .isEqualTo(Api.JSON
                                    .createObjectNode()
                                    .put("order", order)
                                    .put("text", "Füll ✓"));
                });
    }

    /** Read without a server, which would delete them once they have expired. */
    @ParameterizedTest
    @CsvSource({"format-5-tasks,one", "format-5-tasks,s1", "format-5-rocksdb,one", "format-5-rocksdb,s1"})
    void endedTasksAreKept(String format, String name) throws IOException {
        unpack(format, name, base.resolve(name));
        try (EmbeddedStore store = EmbeddedStore.open(base.resolve(name + "/store"), false, TIMEOUT)) {
            assertThat(store.list("dkron/_dkron/tasks/", "", 100).entries())
                    .map(entry -> TaskJson.TASK.read(entry.value()))
                    .filteredOn(task -> task.state().ended())
                    .extracting(Task::key, Task::state, task -> task.attempts().count())
                    .containsExactlyInAnyOrder(
                            tuple("done", TaskState.SUCCESS, 1),
                            tuple("fails", TaskState.FAILED, 1),
                            tuple("order-7", TaskState.CANCELLED, 0));
        }
    }

    private static void assertHoldsMore(Server server, JsonNode expected) {
        JsonNode more = expected.path("more");
        String[] login = expected.path("login").asText().split(":", 2);
        assertThat(caller(server, new Credentials.Password(login[0], login[1])).name())
                .isEqualTo(login[0]);
        assertThat(server.access().all(Account.Kind.USER))
                .map(Account::name)
                .isEqualTo(more.path("/v1/users").findValuesAsText("name"));
        JsonNode calendar =
                json(server.records().all(StoredKinds.CALENDARS).get("de").json());
        for (String field : List.of("days", "weekdays", "ranges", "work")) {
            assertThat(calendar.path(field))
                    .isEqualTo(more.path("/v1/calendars/de").path(field));
        }
        assertThat(server.store().history().revisions(new JobName("month-end")))
                .map(revision -> Long.toString(revision.id()))
                .containsExactlyInAnyOrderElementsOf(
                        more.path("/v1/jobs/month-end/revisions").findValuesAsText("id"));
    }

    private static void assertHoldsWork(Server server, JsonNode more) {
        List<?> backfills = server.backfills().of(job(server, "extract").job()).stream()
                .map(BackfillJson::shown)
                .toList();
        JsonNode stored = more.path("/v1/jobs/extract/backfills").deepCopy();
        // The REST layer derives these two, and ReleasedDataIT compares them.
        stored.forEach(backfill -> ((ObjectNode) backfill).remove(List.of("made_up", "waits_for")));
        assertContains("backfills", stored, json(Json.write(backfills)));
        assertThat(server.records().all(StoredKinds.POOLS).values())
                .extracting(Pool::name, Pool::slots)
                .containsExactly(tuple("db", 2), tuple("tight", 1));
        assertThat(server.queue().items())
                .map(item -> item.job().name().value())
                .containsExactly("waits");

        JsonNode suspension = more.path("/v1/suspensions").get(0);
        assertThat(server.records().all(StoredKinds.SUSPENSIONS).values())
                .extracting(
                        Suspension::id,
                        Suspension::jobs,
                        found -> found.window().reason())
                .containsExactly(tuple(suspension.path("id").asText(), "plain-3*", "sample"));

        WorkerRequest describe = WorkerRequest.parse(WorkerRequest.Kind.DESCRIBE, "billing", "", Map.of());
        assertThat(server.workers().ask(request(), describe))
                .succeedsWithin(TIMEOUT)
                .isInstanceOfSatisfying(Outcome.Reply.class, reply -> {
                    JsonNode app = json(Json.write(reply.body())).at("/apps/0");
                    assertThat(app.path("version").asText()).isEqualTo("1");
                    assertThat(app.path("jobs").toString()).contains("billing-invoices");
                });
    }

    private static void assertHoldsChainRuns(Server server, JsonNode more) {
        ChainRunService chains = server.store().chainRuns();
        assertThat(more.path("/v1/chain-runs")).isNotEmpty().allSatisfy(expected -> {
            ChainRun run = chains.find(expected.path("id").asText()).orElseThrow();
            assertThat(run.state().text()).isEqualTo(expected.path("state").asText());
            assertThat(chains.steps(run))
                    .flatMap(step -> step.run().map(its -> Long.toString(its.group())).stream()
                            .toList())
                    .containsExactlyInAnyOrderElementsOf(expected.findValuesAsText("group"));
        });
    }

    @Test
    void accountsKeepWhatTheyMayDo() throws IOException {
        Server server = single("format-2");
        assertThat(server.access().authentication().required()).isTrue();
        assertThat(readable(server, new Credentials.Token("dkron_hC6GccriAmuDvpHHW2o_KK8zUHL2LHtvy23xH-PCJaw", false)))
                .containsExactly("billing-1", "sales-1");
        assertThat(readable(server, new Credentials.Token("dkron_LEF0KUAhxskY_QpzbQtB0Rk6drsHjqxDTjesqDXqyu0", false)))
                .containsExactly("billing-1");
        assertThat(readable(server, new Credentials.Password("anna", "correct horse")))
                .hasSize(2);
    }

    @Test
    void secretsHistoryAndUsesOfTokensAreKept() throws IOException {
        Server server = single("format-3");
        assertThat(server.access().find(Account.Kind.TOKEN, "used").flatMap(Account::lastUsed))
                .contains(Instant.parse("2026-12-25T06:00:00Z"));
        assertThat(server.store().history().revisions(new JobName("opener")))
                .map(Revision::job)
                .anyMatch(job -> job.filter(then -> then.definition().owner().equals("anna"))
                        .isPresent());
        assertPrints(server, "opener", "OPEN SESAME");
    }

    @Test
    void calendarsAndAlertsAreKept() throws IOException {
        Server server = single("format-4");
        assertThat(new String(
                        server.records().all(StoredKinds.CALENDARS).get("de").json(), UTF_8))
                .contains("2027-03-26", "SAT");
        JsonNode salaries = json(job(server, "salaries").json(Profile.V4));
        assertThat(salaries.at("/exclude/0").asText()).isEqualTo("de");
        assertThat(salaries.path("on_excluded").asText()).isEqualTo("before");
        assertThat(alerts(server, "unplaced"))
                .flatMap(alert -> alert.acknowledged().map(Alert.Acknowledgement::note).stream()
                        .toList())
                .containsExactly("known");
        assertThat(alerts(server, "slow"))
                .flatMap(alert -> alert.closed().stream().toList())
                .containsExactly(Instant.parse("2026-12-25T12:26:23.383697614Z"));
    }

    /** The last commits before the kill are those of the job {@code third}: a rejected checksum would lose them. */
    @Test
    void commitsWithChecksumsAreAccepted() throws IOException {
        Server server = single("format-5-killed");
        assertThat(jobs(server).findValuesAsText("name")).containsExactlyInAnyOrder("first", "second", "third");
        assertThat(executions(server, "third").findValuesAsText("output")).containsExactly("third\n");
    }

    private Server single(String format) throws IOException {
        unpack(format, "one", base.resolve("one"));
        return start("one").ready();
    }

    private InProcessServer start(String name) throws IOException {
        InProcessServer server =
                new InProcessServer(name, network + (running.size() + 1), base.resolve(name), settings);
        running.add(server);
        return server;
    }

    private static void assertHolds(Server server, JsonNode expected) {
        // The REST layer derives this field, and ReleasedDataIT compares it.
        expected.findParents("run_status").forEach(execution -> ((ObjectNode) execution).remove("run_status"));
        assertJobs(expected, jobs(server), job -> executions(server, job));
    }

    private static void assertPrints(Server server, String job, String output) {
        Set<String> before = ReleasedData.by("id", executions(server, job)).keySet();
        assertThat(server.executions().run(request(), new JobName(job), false, RunInput.NONE, Condition.NONE, TIMEOUT))
                .succeedsWithin(TIMEOUT.multipliedBy(2));
        await(job + " to print " + output)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(ReleasedData.outputsExcept(before, executions(server, job)))
                        .containsOnly(output));
    }

    private static Request request() {
        return Request.system(UUID.randomUUID().toString(), false);
    }

    private static Caller caller(Server server, Credentials credentials) {
        Identification found = server.access().authentication().identify(credentials, "127.0.0.1");
        assertThat(found).isInstanceOf(Identification.Known.class);
        return ((Identification.Known) found).caller();
    }

    private static List<String> readable(Server server, Credentials credentials) {
        Caller caller = caller(server, credentials);
        return server.jobs().list(JobQuery.ALL).jobs().stream()
                .map(CatalogJob::job)
                .filter(job -> caller.may(Role.READ, job.definition()))
                .map(Job::name)
                .map(JobName::value)
                .toList();
    }

    private static CatalogJob job(Server server, String name) {
        return server.jobs().find(new JobName(name)).orElseThrow();
    }

    private static List<Alert> alerts(Server server, String job) {
        return job(server, job).job().state().watch().alerts();
    }

    private static JsonNode jobs(Server server) {
        ArrayNode all = Api.JSON.createArrayNode();
        server.jobs().list(JobQuery.ALL).jobs().forEach(job -> all.add(json(job.json(Profile.V4))));
        return all;
    }

    private static JsonNode executions(Server server, String job) {
        ArrayNode all = Api.JSON.createArrayNode();
        try (ShownExecutions shown = server.executions()
                .shown(server.executions().list(new JobName(job)).orElseThrow(), -1)) {
            shown.forEach(each -> all.add(json(ExecutionJson.write(each, Profile.V4, ExecutionJson.View.LISTED))));
        }
        return all;
    }

    private static JsonNode json(byte[] text) {
        try {
            return Api.JSON.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
