package io.dkron.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dkron.client.JsonMap;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PipelinesTest {
    public record Tile(int x) {}

    @DkronPipeline(name = "tiles", workspace = true, parallel = 2, remember = "30d")
    static class Tiles {
        @DkronJob
        void find(List<String> payload, JobRun run) throws Exception {
            Files.writeString(run.workspace().resolve("found"), payload.get(0));
        }

        @DkronJob(forEach = "find.tiles", parallel = 20)
        void convert(Tile item, List<String> payload, JobRun run) {
            run.output().print(item + " " + run.itemIndex() + " " + payload + " " + run.taskKey());
        }

        @DkronJob(after = "convert", needs = @DkronNeed(job = "find", when = "mode!=dry"))
        void publish(JobRun run) {
            run.output().print(run.itemResults("convert"));
            run.result("large", "x".repeat(10_000));
        }

        @DkronJob(onFailure = true)
        void alert(JobRun run) {
            run.output().print(run.failedSteps());
        }
    }

    @TempDir
    Path volume;

    private final FakeDkron dkron = new FakeDkron();
    private final JobRegistry jobs = new JobRegistry().addAnnotated(new Tiles());
    private Optional<DkronWorker> worker = Optional.empty();

    @AfterEach
    void stop() {
        worker.ifPresent(DkronWorker::close);
        dkron.close();
    }

    private void start() {
        Map<String, String> settings = Map.of(
                "dkron.app",
                "billing",
                "dkron.servers",
                dkron.url(),
                "dkron.workspace-volume",
                "scratch",
                "dkron.workspace-dir",
                volume.toString());
        worker = Optional.of(DkronWorker.fromSettings(key -> Optional.ofNullable(settings.get(key)))
                .start(jobs));
    }

    private JsonMap run(String method, String grant) {
        String id = method + grant.hashCode();
        dkron.offer(id, method, grant.replace('\'', '"'));
        return dkron.awaitEnd(id);
    }

    @Test
    void aClassDeclaresAHeadAndItsSteps() {
        start();

        JsonMap registration = dkron.requests("PUT").get(0);
        assertThat(registration.asMap())
                .containsEntry("pipelines", true)
                .containsEntry("tasks", true)
                .containsEntry("workspace_volume", "scratch");
        assertThat(registration.objects("jobs")).isEqualTo(JsonMap.parse("""
                {"jobs":[
                {"name":"tiles","pipeline":"tiles","tasks":{"parallel":2,"remember":"30d"}},
                {"name":"tiles-alert","pipeline":"tiles","workspace":true,"on_failure":true,
                 "needs":[{"job":"billing-tiles-publish","on":"failure"}]},
                {"name":"tiles-convert","pipeline":"tiles","workspace":true,"parent_job":"billing-tiles-find",
                 "for_each":{"job":"billing-tiles-find","key":"tiles"},"tasks":{"parallel":20}},
                {"name":"tiles-find","pipeline":"tiles","workspace":true,"parent_job":"billing-tiles"},
                {"name":"tiles-publish","pipeline":"tiles","workspace":true,"needs":[{"job":"billing-tiles-convert"},
                 {"job":"billing-tiles-find","on":"success","when":{"mode":{"not":["dry"]}}}]}]}""").objects("jobs"));
    }

    @Test
    void stepsGetTheirItemPayloadResultsAndFailedSteps() {
        start();
        String task = "'chain_run':'c','task':{'key':'k','payload':'[\\'a\\']'},";

        assertThat(run("tiles-convert", "{" + task + "'item':{'index':3,'value':'{\\'x\\':7}'}}")
                        .string("output"))
                .contains("Tile[x=7] OptionalInt[3] [a] Optional[k]");
        JsonMap published = run(
                "tiles-publish",
                "{" + task + "'upstream':{'billing-tiles-convert':{'items':'[{\\'n\\':\\'1\\'},null]'}}}");
        assertThat(published.asMap()).containsEntry("state", "success").containsEntry("output", "[{n=1}, null]");
        assertThat(run("tiles-publish", "{}").string("error").orElseThrow()).contains("no results of items");
        assertThat(run(
                                "tiles-alert",
                                "{'parent_states':{'billing-tiles-find':'failed','billing-tiles-publish':'not_reached'}}")
                        .string("output"))
                .contains("[find]");
    }

    @Test
    void anItemIsNeverTakenForThePayloadOfATask() {
        start();

        JsonMap end = run("tiles-convert", "{'item':{'index':0,'value':'{}'}}");

        assertThat(end.string("error").orElseThrow()).contains("needs a payload");
    }

    @Test
    void aMethodRunsOnlyInANewOrExistingWorkspace() {
        start();
        String task = "{'chain_run':'c','task':{'key':'k','payload':'[\\'a\\']'},'workspace':";

        assertThat(run("tiles-find", task + "{'id':'ab-1','new':false}}").asMap())
                .containsEntry("state", "failed")
                .containsEntry("workspace_gone", true);
        assertThat(run("tiles-find", task + "{'id':'ab/1','new':true}}").asMap())
                .containsEntry("begun", false)
                .doesNotContainKey("workspace_gone");
        assertThat(volume).isEmptyDirectory();

        assertThat(run("tiles-find", task + "{'id':'ab-1','new':true}}").string("state"))
                .contains("success");
        assertThat(volume.resolve("ab-1/found")).hasContent("a");

        dkron.deleteWorkspace("ab-1");
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(volume).isEmptyDirectory());
    }

    @Test
    void stepsInheritThePipelinesParameters() {
        JobDeclaration step = JobDeclaration.pipeline("a")
                .with("params", Map.of("n", Map.of("default", "1")))
                .step("b");

        assertThat(step.fields().object("params").object("n").asMap())
                .isEqualTo(Map.of("default", "1", "inherit", true));
    }

    @Test
    void mistakesAreRefusedAtTheStart() {
        JobDeclaration head = JobDeclaration.pipeline("a");
        assertRefused("has no handler", () -> new JobRegistry().add(head, run -> {}));
        assertRefused("is no pipeline", () -> JobDeclaration.named("a").step("b"));
        assertRefused(
                "two jobs are named tiles",
                () -> jobs.add(JobDeclaration.pipeline("tiles").step("b"), run -> {}));
        assertRefused("has no items", () -> jobs.addForEach(head.step("b"), String.class, (item, run) -> {}));
        assertRefused(
                "takes a payload, but",
                () -> new JobRegistry()
                        .addStep(head.step("b"), String.class, (payload, run) -> {})
                        .declarations());
        assertRefused(
                "without parents and followers",
                () -> new JobRegistry()
                        .add(head.step("b").withOnFailure(true), run -> {})
                        .add(head.step("c").withParents("b"), run -> {})
                        .declarations());
        assertRefused(
                "parent.key",
                () -> jobs.addAnnotated(new Object() {
                    @DkronJob(parallel = 2)
                    void b() {}
                }));
        assertRefused(
                "both = and !=",
                () -> jobs.addAnnotated(new Object() {
                    @DkronJob(when = {"a=1", "a!=2"})
                    void b() {}
                }));
        assertRefused(
                "dkron.workspace-dir: is missing",
                () -> DkronWorker.fromSettings(
                        key -> Optional.of("scratch").filter(value -> key.equals("dkron.workspace-volume"))));
        assertRefused(
                "is no directory",
                () -> DkronWorker.builder("billing", dkron.url())
                        .workspaces("scratch", volume.resolve("missing"))
                        .start(jobs));
    }

    private static void assertRefused(String message, Runnable mistake) {
        assertThatIllegalArgumentException().isThrownBy(mistake::run).withMessageContaining(message);
    }
}
