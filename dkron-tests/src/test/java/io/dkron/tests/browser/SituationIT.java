package io.dkron.tests.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.WorkFault;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Layout;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Node;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * API, list, job page and command say the same about a job, in each state. Waits are real. Outages
 * and the other outcomes are stored before the server starts; the simulation proves that the engine records them.
 */
@WholeRun
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Cluster.ONE_AT_A_TIME)
class SituationIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Instant NIGHT =
            Instant.now().minus(5, ChronoUnit.DAYS).truncatedTo(ChronoUnit.DAYS).plus(2, ChronoUnit.HOURS);
    private static final String THEN = NIGHT.toString().substring(0, 10) + " 02:00 UTC";
    private static final String NIGHTLY = "'schedule':'0 0 2 * * *'";
    private static final String ON_AGENT = "'tags':{'role':'web'},'misfire_grace':'1h'";

    @TempDir
    static Path folder;

    private static Cluster cluster;
    private static Node server;
    private static Node agent;

    private record Row(String job, String state, String message, Consumer<Past> stored, Consumer<String> arrange) {}

    private static Row live(String job, String state, String message, Consumer<String> arrange) {
        return new Row(job, state, message, past -> {}, arrange);
    }

    /** In order: the agent is free, then full, then cordoned, then down. A * stands for any text. */
    private static Stream<Row> waits() {
        return Stream.of(
                live("fresh", "untriggered", "It has not run yet.", job -> save(job, "true", "")),
                live("off", "disabled", "The job is disabled.", job -> save(job, "true", "'disabled':true")),
                live("vacuum", "running", "Running* on s1.", job -> {
                    send("PUT", "/v1/pools/db", "{'slots':1}");
                    run(save(job, forever(), "'pools':{'db':1},'overlap':'queue'"));
                }),
                live(
                        "report",
                        "queued",
                        "Queued*: pool db is held by vacuum.",
                        job -> run(save(job, "true", "'pools':{'db':1}"))),
                live("second", "queued", "Queued*: an earlier run of the pipeline has not ended.", job -> {
                    save(job, "true", "'overlap':'queue','overlap_scope':'chain'");
                    save("slow", forever(), after(job));
                    save("last", "true", after("slow"));
                    run(job);
                    run(job);
                }),
                live("last", "waiting", "Waiting for slow.", job -> {}),
                live(
                        "paused",
                        "suspended",
                        "Suspended by *: <b>audit</b>.",
                        job -> suspend(save(job, "true", "'schedule':'@at 2099-01-01T00:00:00Z'"))),
                live("late-work", "queued", "Queued*: the job is suspended.", job -> {
                    save("early-work", "true", "'schedule':'0 0 2 29 2 *'");
                    suspend(save(job, "true", after("early-work")));
                    send(
                            "POST",
                            "/v1/jobs/early-work/backfills",
                            "{'from':'2024-02-29','to':'2024-02-29','chain':true}");
                }),
                live("early-work", "backfilled", "It has run only for backfills so far.", job -> {}),
                live(
                        "flaky",
                        "retrying",
                        "Attempt 1 failed; the next one starts at * UTC.",
                        job -> run(save(job, "false", "'retries':1,'retry_delay':'1h','retry_max_delay':'1h'"))),
                live("crowded", "queued", "Queued*: its nodes are full.", job -> {
                    run(save("hog", forever(), ON_AGENT));
                    run(save(job, "true", ON_AGENT));
                }),
                live(
                        "crowded",
                        "queued",
                        "Queued*: its nodes are cordoned.",
                        job -> send("POST", "/v1/members/a1/cordon", "{'reason':'kernel'}")),
                live("crowded", "queued", "Queued*: its nodes are down or stopping.", job -> {
                    agent.kill();
                    send("DELETE", "/v1/members/a1/cordon", "");
                }));
    }

    private static Stream<Row> outcomes() {
        return Stream.of(
                ran(JobStatus.SUCCESS, "succeeded", ExecutionState.SUCCESS),
                ran(JobStatus.FAILED, "failed", ExecutionState.FAILED),
                ran(JobStatus.PARTIALLY_FAILED, "failed on some nodes", ExecutionState.SUCCESS, ExecutionState.FAILED),
                ran(JobStatus.CANCELLED, "was cancelled", ExecutionState.CANCELLED),
                missed(MissedFirings.Reason.DOWN, "Missed", "no server was up"),
                missed(MissedFirings.Reason.SUSPENDED, "Skipped", "the job was suspended"),
                new Row(
                        "orphan",
                        "not_reached",
                        "Not reached for " + THEN + ": missed-down did not run, since no server was up.",
                        past -> past.write(
                                stored("orphan", after("missed-down")),
                                List.of(group(NIGHT.minus(1, ChronoUnit.DAYS), ExecutionState.SUCCESS)),
                                List.of()),
                        job -> {}),
                new Row("poison", "quarantined", "Quarantined: *.", SituationIT::quarantine, job -> {}));
    }

    private static Row ran(JobStatus status, String verb, ExecutionState... ends) {
        String job = "ran-" + status.text();
        return new Row(
                job,
                status.text(),
                "The last run, at " + THEN + ", " + verb + ".",
                past -> past.write(stored(job, ""), List.of(group(NIGHT, ends)), List.of()),
                any -> {});
    }

    private static Row missed(MissedFirings.Reason reason, String word, String cause) {
        String job = "missed-" + reason.text();
        return new Row(
                job,
                word.toLowerCase(Locale.ROOT),
                word + " the run of " + THEN + ": " + cause + ".",
                past -> past.write(
                        stored(job, ""),
                        List.of(group(NIGHT.minus(1, ChronoUnit.DAYS), ExecutionState.SUCCESS)),
                        List.of(new MissedFirings(reason, 1, NIGHT, NIGHT))),
                any -> {});
    }

    private static void quarantine(Past past) {
        JobDefinition job = stored("poison", "");
        past.write(job, List.of(), List.of());
        WorkFault fault = new WorkFault(
                WorkOwner.of(job.name()),
                new Job(job, JobState.created(Past.uid(job), NIGHT)).version(),
                WorkFault.QUARANTINED,
                "IllegalStateException",
                NIGHT);
        past.commit(new Batch()
                .put(
                        StoredKinds.QUARANTINE.key(
                                Layout.json("dkron").keys(), fault.owner().key()),
                        fault.write()));
    }

    private static Past.Group group(Instant at, ExecutionState... ends) {
        return new Past.Group(
                at,
                Trigger.SCHEDULE,
                Optional.of(at),
                IntStream.range(0, ends.length)
                        .mapToObj(i -> new Past.Attempt("n" + i, 1, at, Duration.ofSeconds(1), ends[i], ""))
                        .toList(),
                List.of());
    }

    @BeforeAll
    static void start() {
        cluster = Cluster.of(folder, 1, 1, Optional.empty(), "--agent-lost-after=1h");
        server = cluster.node("s1");
        agent = cluster.node("a1");
        try (Past past = new Past(server.data())) {
            outcomes().forEach(row -> row.stored().accept(past));
            past.write(
                    stored("nightly", NIGHTLY),
                    List.of(group(night(-3), ExecutionState.SUCCESS)),
                    List.of(new MissedFirings(MissedFirings.Reason.DOWN, 3, night(-1), night(1))));
            past.write(stored("after-nightly", after("nightly")), List.of(), List.of());
        }
        server.launch();
        agent.launch("--slots=1");
        cluster.awaitWhole();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @TestFactory
    Stream<DynamicTest> allPlacesMakeTheSameStatement() {
        Visitor visitor = new Visitor(server.url());
        Set<String> states = new HashSet<>();
        return Stream.concat(outcomes(), waits())
                .map(row -> DynamicTest.dynamicTest(
                        row.job() + ": " + row.message(), () -> check(row, visitor, states.add(row.state()))))
                .onClose(visitor::close);
    }

    /** @param firstOfState each command costs the start of a JVM, so only such rows try all of them */
    private static void check(Row row, Visitor visitor, boolean firstOfState) {
        row.arrange().accept(row.job());
        Pattern message = Pattern.compile(row.message().replace(".", "\\.").replace("*", ".*"));
        await().atMost(TIMEOUT).pollDelay(Duration.ZERO).untilAsserted(() -> {
            JsonNode said =
                    server.api().get("/v1/jobs/" + row.job() + "/explain").json();
            assertThat(said.path("message").asText()).matches(message);
            assertThat(said.path("state").asText()).isEqualTo(row.state());
        });
        assertThat(server.api().get("/v1/jobs?explain&situation=" + row.state()).json())
                .filteredOn(job -> job.path("name").asText().equals(row.job()))
                .singleElement()
                .satisfies(
                        job -> assertThat(job.at("/situation/message").asText()).matches(message));
        if (!firstOfState && !Distribution.longRuns()) {
            return; // pages and commands only print the message of the API
        }
        visitor.open("/ui/jobs?q=" + row.job());
        PlaywrightAssertions.assertThat(
                        visitor.at("tr:has(.job-name[href='/ui/jobs/" + row.job() + "']) .situation-message"))
                .hasText(message);
        visitor.open("/ui/jobs/" + row.job());
        PlaywrightAssertions.assertThat(visitor.at(".situation-message")).hasText(message);
        if (row.state().equals("retrying")) { // a retry in its pause does not count as running
            assertThat(dkron("status")).contains(", and 1 waiting");
            visitor.at(".job-head button:has-text('Run now')").click();
            PlaywrightAssertions.assertThat(visitor.at("dialog .held-runs")).containsText(message);
            PlaywrightAssertions.assertThat(visitor.at("dialog .active-runs")).hasCount(0);
        }
        assertThat(dkron("job", "explain", row.job())).containsPattern(message);
        if (firstOfState) {
            assertThat(dkron("job", "get", row.job())).containsPattern(message);
            assertThat(dkron("job", "list", "--status", row.state())).contains(row.job());
        }
    }

    @Test
    void anInstantIsExplainedByTheRecordsOrNotAtAll() {
        assertThat(at("nightly", night(-3))).startsWith("success: The run for");
        assertThat(at("nightly", night(-2))).startsWith("unknown: The records no longer tell");
        assertThat(at("nightly", NIGHT)).startsWith("missed: Missed 3 runs").endsWith("no server was up.");
        assertThat(at("nightly", NIGHT.plusSeconds(3_600))).startsWith("not_scheduled");
        assertThat(dkron("job", "explain", "nightly", "--at", THEN.substring(0, 10)))
                .contains("Missed 3 runs");
        String advice = server.api()
                .get("/v1/jobs/nightly/explain?at=" + NIGHT)
                .json()
                .at("/reasons/0/advice")
                .asText();
        assertThat(advice).endsWith("--only missed --chain");
        assertThat(at("nightly", night(-400))).startsWith("unknown: The job did not exist");
        assertThat(at("after-nightly", NIGHT))
                .startsWith("not_reached: Not reached for " + THEN
                        + ": nightly has no run at that time. For nightly: Missed 3 runs");
        assertThat(at("after-nightly", NIGHT.plusSeconds(3_600))).startsWith("not_scheduled");
    }

    @Test
    void runsListsTheFollowerOfAMissedRun() {
        try (Visitor visitor = new Visitor(server.url())) {
            visitor.open("/ui/runs?job=orphan&range=7d&state=not_reached");
            PlaywrightAssertions.assertThat(visitor.at("tr.unstarted"))
                    .containsText("missed-down did not run, since no server was up");
        }
        assertThat(dkron("runs", "--job", "orphan", "--range", "7d")).contains("not reached (missed-down did not run");
    }

    private static Instant night(int days) {
        return NIGHT.plus(days, ChronoUnit.DAYS);
    }

    private static String at(String job, Instant at) {
        JsonNode said =
                server.api().get("/v1/jobs/" + job + "/explain?at=" + at).json();
        return said.path("state").asText() + ": " + said.path("message").asText();
    }

    private static String dkron(String... arguments) {
        return Command.run(Stream.concat(
                        Stream.of(
                                "env",
                                "DKRON_ADDR=" + server.url(),
                                Distribution.home().resolve("bin/dkron").toString()),
                        Stream.of(arguments))
                .toArray(String[]::new));
    }

    private static String forever() {
        return "while test -d " + folder + "; do sleep 1; done";
    }

    private static String after(String parent) {
        return "'schedule':'','parent_job':'" + parent + "'";
    }

    private static ObjectNode json(String name, String command, String fields) {
        ObjectNode job = Api.shell(name, "@manually", command).put("timezone", "UTC");
        job.putObject("tags").put("host", "s1");
        return job.setAll(Api.parse("{" + fields.replace('\'', '"') + "}"));
    }

    private static JobDefinition stored(String name, String fields) {
        return Past.read(json(name, "true", fields));
    }

    private static String save(String name, String command, String fields) {
        server.api().save(json(name, command, fields));
        return name;
    }

    private static void run(String job) {
        send("POST", "/v1/jobs/" + job + "/run?queue", "");
    }

    private static void suspend(String job) {
        send("POST", "/v1/suspensions", "{'jobs':'" + job + "','reason':'<b>audit</b>'}");
    }

    private static void send(String method, String path, String body) {
        Api.Answer answer = server.api()
                .send(
                        method,
                        path,
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        "Prefer",
                        "respond-async");
        assertThat(answer.status()).as(answer.text()).isLessThan(300);
    }
}
