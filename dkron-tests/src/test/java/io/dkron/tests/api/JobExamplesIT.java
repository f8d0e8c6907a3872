package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Api.Answer;
import io.dkron.tests.support.Manual;
import io.dkron.tests.support.SharedServer;
import io.dkron.tests.support.Workbench;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The jobs that the guide shows: each is taken as printed, does what its result says, and between them they say all that a
 * job can say. For {@code http://localhost:8080} and the folder {@code /srv} they get a server and a folder of the test.
 */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class JobExamplesIT {
    private static final Duration CHECKING = Duration.ofSeconds(20);
    private static final List<String> OF_ALL_BROKERS =
            List.of("timeout", "tlsNoVerifyPeer", "tlsCertificateFile", "tlsCertificateKeyFile", "tlsRootCAsFile");

    @RegisterExtension
    final Workbench bench = new Workbench();

    @TempDir
    Path folder;

    private final Api api = bench.api();
    private final Set<String> savedNames = new TreeSet<>();

    static List<JobExample> examples() {
        return Stream.of(
                        "6-reference/jobs.md",
                        "2-jobs/schedules.md",
                        "2-jobs/shell.md",
                        "2-jobs/http.md",
                        "2-jobs/grpc.md",
                        "2-jobs/output.md",
                        "2-jobs/notifications.md",
                        "2-jobs/brokers.md",
                        "2-jobs/parameters.md",
                        "6-reference/pipelines.md",
                        "3-pipelines/branches.md",
                        "2-jobs/placement.md",
                        "5-operations/platforms.md",
                        "6-reference/queues.md",
                        "2-jobs/machine-failures.md",
                        "2-jobs/webhooks.md",
                        Manual.WALKTHROUGHS + "job-examples.md")
                .flatMap(page -> JobExample.of(page).stream())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("examples")
    void anExampleIsTakenAsPrintedAndDoesWhatItsResultSays(JobExample example) {
        save(example);
        ExampleCheck check = new ExampleCheck(bench, example.name());
        example.result().stream()
                .filter(s -> !s.of().equals("warning"))
                .forEach(s -> check.holds(s.of(), here(s.says())));
        check.firesAsTold();
    }

    /** Checks it, saves it, and before it the parents that it needs. */
    private void save(JobExample example) {
        if (!savedNames.add(example.name())) {
            return; // the common parent of two branches
        }
        List<String> parents = new ArrayList<>(example.job().path("needs").findValuesAsText("job"));
        parents.add(example.job().path("parent_job").asText());
        examples().stream().filter(e -> parents.contains(e.name())).forEach(this::save);
        ObjectNode job = Api.parse(here(example.json()));
        byte[] secret = "{\"value\":\"hunter22\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(api.send("PUT", "/v1/secrets/db-password", secret).status()).isEqualTo(204);
        assertThat(api.send("PUT", "/v1/secrets/api-token", secret).status()).isEqualTo(204);
        assertThat(api.send("PUT", "/v1/secrets/deploy-hook", secret).status()).isEqualTo(204);
        assertThat(api.send("PUT", "/v1/secrets/partner-key", secret).status()).isEqualTo(204);
        assertThat(api.send("PUT", "/v1/secrets/old-partner-key", secret).status())
                .isEqualTo(204);
        assertThat(api.send("PUT", "/v1/secrets/broker", secret).status()).isEqualTo(204);
        byte[] weekend = "{\"weekdays\":[\"SAT\",\"SUN\"]}".getBytes(StandardCharsets.UTF_8);
        assertThat(api.send("PUT", "/v1/calendars/weekend", weekend).status()).isIn(200, 201);
        byte[] pool = "{\"slots\":3}".getBytes(StandardCharsets.UTF_8);
        assertThat(api.send("PUT", "/v1/pools/db", pool).status()).isIn(200, 201);
        Answer checked = api.post("/v1/jobs/validate", job.toString());
        assertThat(checked.status()).as(checked.text()).isEqualTo(200);
        assertThat(checked.json().path("valid").asBoolean()).isTrue();
        List<String> told = example.result().stream()
                .filter(s -> s.of().equals("warning"))
                .map(JobExample.Statement::says)
                .toList();
        JsonNode warnings = checked.json().path("warnings");
        assertThat(warnings).as(checked.text()).hasSameSizeAs(told);
        for (int i = 0; i < told.size(); i++) {
            assertThat(warnings.get(i).asText()).contains(told.get(i));
        }
        taken(job, checked.json().path("job"));
        taken(job, savedClearOfItsFiring(job));
        taken(job, api.job(example.name()));
    }

    /** A job that is about to fire, as an hourly one at the full hour, would have more runs than its result says. */
    private JsonNode savedClearOfItsFiring(ObjectNode job) {
        JsonNode saved = bench.save(job);
        Instant next = Workbench.at(saved, "next");
        boolean soon =
                next.isAfter(Instant.EPOCH) && next.isBefore(Instant.now().plus(CHECKING));
        if (!soon || job.path("schedule").asText().startsWith("@every")) { // that counts from the save
            return saved;
        }
        assertThat(api.delete("/v1/jobs/" + job.path("name").asText()).status()).isIn(200, 404);
        await("its firing to pass").atMost(CHECKING.multipliedBy(3)).until(() -> next.isBefore(Instant.now()));
        return bench.save(job);
    }

    private String here(String text) {
        return text.replace("http://localhost:8080", SharedServer.get().url()).replace("/srv/", folder + "/");
    }

    /** What was sent is there again, but for a boolean and an object that are kept as text. */
    private static void taken(JsonNode sent, JsonNode shown) {
        sent.properties().forEach(field -> {
            JsonNode kept = shown.path(field.getKey());
            JsonNode there = field.getValue().isObject() && kept.isTextual() ? Api.parse(kept.asText()) : kept;
            if (field.getValue().isObject()) {
                taken(field.getValue(), there);
            } else if (field.getValue().isArray()) {
                assertThat(there).as(field.getKey()).isEqualTo(field.getValue());
            } else if (field.getValue().isNumber()) {
                assertThat(there.asDouble())
                        .as(field.getKey())
                        .isEqualTo(field.getValue().asDouble());
            } else {
                assertThat(there.asText())
                        .as(field.getKey())
                        .isEqualTo(field.getValue().asText());
            }
        });
    }

    @Test
    void noTwoExamplesHaveOneName() {
        assertThat(examples()).extracting(JobExample::name).doesNotHaveDuplicates();
    }

    @Test
    void eachFieldThatAJobCanSayHasAnExample() {
        Set<String> said = new TreeSet<>();
        examples().forEach(e -> e.job().fieldNames().forEachRemaining(said::add));
        assertThat(said).isEqualTo(described(field -> !field.path("readOnly").asBoolean()));
    }

    @Test
    void eachFieldThatTheServerAddsIsShown() {
        Set<String> shown = new TreeSet<>();
        for (JobExample example : examples()) {
            for (JobExample.Statement statement : example.result()) {
                if (statement.of().equals("shows")) {
                    Api.parse(statement.says()).fieldNames().forEachRemaining(shown::add);
                }
            }
        }
        shown.addAll(List.of("situation", "uid", "pipeline")); // only on request, and explained on other pages
        assertThat(shown).isEqualTo(described(field -> field.path("readOnly").asBoolean()));
    }

    @Test
    void eachWordOfAFieldThatTakesOneOfSomeStandsOnThePage() {
        Set<String> words = new TreeSet<>();
        properties().forEach(field -> {
            if (!field.path("readOnly").asBoolean()) {
                field.path("enum").forEach(word -> words.add(word.asText()));
            }
        });
        words.remove(""); // stands for the default
        assertThat(words).isNotEmpty();
        assertThat(Manual.text("6-reference/job-fields.md"))
                .contains(words.stream().map(word -> "`" + word + "`").toList());
    }

    @Test
    void eachKeyOfAnExecutorHasAnExampleOrStandsInTheTableOfBrokers() {
        Set<String> said = new TreeSet<>();
        for (JobExample example : examples()) {
            JsonNode job = example.job();
            job.path("executor_config")
                    .fieldNames()
                    .forEachRemaining(key -> said.add(job.path("executor").asText() + " " + key));
        }
        for (String row : Manual.text("2-jobs/brokers.md")
                .lines()
                .filter(line -> line.startsWith("| `"))
                .toList()) {
            String[] words = row.split("`");
            Stream.concat(Stream.of(words), OF_ALL_BROKERS.stream()).forEach(key -> said.add(words[1] + " " + key));
        }
        assertThat(said).containsAll(installed("/v1/executors"));
    }

    @Test
    void eachKeyOfAProcessorHasAnExample() {
        Set<String> said = new TreeSet<>();
        for (JobExample example : examples()) {
            example.job()
                    .path("processors")
                    .properties()
                    .forEach(processor -> processor
                            .getValue()
                            .fieldNames()
                            .forEachRemaining(key -> said.add(processor.getKey() + " " + key)));
        }
        assertThat(said).containsAll(installed("/v1/processors")).contains("log forward");
    }

    private JsonNode properties() {
        return api.get("/v1/openapi.json").json().at("/components/schemas/Job/properties");
    }

    private Set<String> described(Predicate<JsonNode> which) {
        Set<String> names = new TreeSet<>();
        properties().properties().forEach(field -> {
            if (which.test(field.getValue())) {
                names.add(field.getKey());
            }
        });
        assertThat(names).isNotEmpty();
        return names;
    }

    private List<String> installed(String path) {
        List<String> keys = new ArrayList<>();
        api.get(path)
                .json()
                .forEach(each -> each.path("keys")
                        .forEach(key -> keys.add(each.path("name").asText() + " "
                                + key.path("name").asText())));
        assertThat(keys).isNotEmpty();
        return keys;
    }
}
