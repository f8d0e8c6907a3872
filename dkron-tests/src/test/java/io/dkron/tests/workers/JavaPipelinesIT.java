package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.client.DkronClient;
import io.dkron.client.Task;
import io.dkron.tests.support.LoginServer;
import io.dkron.worker.DkronJob;
import io.dkron.worker.DkronPipeline;
import io.dkron.worker.DkronTasks;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.JobRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Pipelines that a Java application declares, on a real server. */
@ResourceLock(LoginServer.ONE_AT_A_TIME)
class JavaPipelinesIT {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final String APP = "maps";
    private static final String OLD = "/v1/apps/maps/workers/old";

    public record Order(String city) {}

    @TempDir
    Path volume;

    private final WorkerClient admin = WorkerClient.admin();
    private final WorkerClient pod = WorkerClient.forApp(APP);
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private volatile boolean broken = true;

    @DkronPipeline(name = "tiles", tasks = true, workspace = true, remember = "30d")
    class Tiles {
        @DkronJob
        void find(Order order, JobRun run) throws IOException {
            calls.add("find " + run.taskKey().orElseThrow());
            Files.writeString(run.workspace().resolve("city"), order.city());
            run.result("tiles", "[10,11,12]");
        }

        @DkronJob(forEach = "find.tiles", parallel = 2)
        void convert(int tile, Order order, JobRun run) throws IOException {
            calls.add("convert " + tile);
            if (tile == 11 && broken) {
                throw new IOException("a broken tile");
            }
            Files.writeString(
                    run.workspace().resolve("tile" + tile),
                    order.city() + run.itemIndex().orElseThrow());
            run.result("file", "tile" + tile);
        }

        @DkronJob(after = "convert")
        void publish(JobRun run) throws IOException {
            StringBuilder map =
                    new StringBuilder(Files.readString(run.workspace().resolve("city")));
            for (Map<String, String> tile : run.itemResults("convert")) {
                map.append(' ').append(Files.readString(run.workspace().resolve(tile.get("file"))));
            }
            run.result("map", map.toString());
        }

        @DkronJob(onFailure = true)
        void alert(JobRun run) {
            calls.add("alert " + run.failedSteps());
        }
    }

    @AfterEach
    void cleanUp() {
        closeWorkers();
        pod.send("DELETE", OLD, "");
        WorkerClient.remove(APP);
    }

    private void closeWorkers() {
        while (!closers.isEmpty()) {
            closers.pop().run();
        }
    }

    private DkronTasks start(JobRegistry jobs, int slots) {
        DkronWorker.Builder settings = DkronWorker.builder(
                        APP, LoginServer.get().url())
                .token(pod.token())
                .slots(slots)
                .shutdownTimeout(Duration.ZERO)
                .workspaces("scratch", volume);
        DkronTasks tasks = DkronTasks.builder(settings, jobs).build();
        closers.push(tasks::close);
        closers.push(settings.start(jobs)::close);
        return tasks;
    }

    private Task awaitTask(DkronTasks tasks, String job, String state) {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(tasks.find(job, "k").map(Task::fields))
                        .as("after %s", calls)
                        .hasValueSatisfying(task -> assertThat(task.asMap()).containsEntry("state", state)));
        return tasks.find(job, "k").orElseThrow();
    }

    private DkronTasks failAtAnItem() {
        DkronTasks tasks = start(new JobRegistry().addAnnotated(new Tiles()), 4);
        tasks.schedule("tiles", "k", new Order("Ulm"));
        assertThat(awaitTask(tasks, "tiles", "failed").error().orElseThrow()).startsWith("steps are undone: failed.");
        assertThat(calls)
                .containsExactlyInAnyOrder("find k", "convert 10", "convert 11", "convert 12", "alert [convert]");
        assertThat(volume.toFile().list()).hasSize(1);
        calls.clear();
        broken = false;
        return tasks;
    }

    private void retry() {
        DkronClient.builder(LoginServer.get().url()).token(pod.token()).build().retryTask("maps-tiles", "k");
    }

    @Test
    void aRetryContinuesAtTheFailedItemAndSuccessDeletesTheWorkspace() {
        DkronTasks tasks = failAtAnItem();

        retry();

        assertThat(awaitTask(tasks, "tiles", "success").result().string("map")).contains("Ulm Ulm0 Ulm1 Ulm2");
        assertThat(calls).containsExactly("convert 11");
        await().atMost(LONG).untilAsserted(() -> assertThat(volume).isEmptyDirectory());
    }

    @Test
    void aTaskWhoseWorkspaceIsGoneAsksAndThenStartsOver() throws IOException {
        DkronTasks tasks = failAtAnItem();
        Files.move(volume.resolve(volume.toFile().list()[0]), volume.resolve("moved"));

        retry();
        awaitTask(tasks, "tiles", "failed");
        retry();
        assertThat(awaitTask(tasks, "tiles", "failed").error().orElseThrow()).contains("not continued", "workspace");
        assertThat(calls).noneMatch(call -> call.startsWith("convert"));

        retry();
        assertThat(awaitTask(tasks, "tiles", "success").result().string("map")).contains("Ulm Ulm0 Ulm1 Ulm2");
    }

    @Test
    void aScheduledPipelineRunsUntilItsDeclarationIsRemoved() {
        JobDeclaration head =
                JobDeclaration.pipeline("daily").withSchedule("@every 1s").withAfterPrevious(true);
        start(
                new JobRegistry()
                        .add(head.step("find"), run -> run.result("list", "[\"a\"]"))
                        .addForEach(
                                head.step("each").withForEach("find", "list"),
                                String.class,
                                (item, run) -> calls.add(item + " " + run.taskKey())),
                4);
        await().atMost(LONG).until(() -> calls.size() >= 2);
        assertThat(calls).containsOnly("a Optional.empty");
        assertThat(admin.get("/v1/jobs/maps-daily").path("executor").asText()).isEqualTo("pipeline");

        start(new JobRegistry(), 1);

        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(admin.get("/v1/apps/maps").path("jobs").findValuesAsText("retired"))
                                .containsExactly("true", "true", "true"));
        assertThat(admin.get("/v1/jobs/maps-daily").path("next").asText("")).doesNotStartWith("2");
    }

    @Test
    void aTaskSucceedsWithoutTheStepsThatADeploymentHasRemoved() {
        JobDeclaration head = JobDeclaration.pipeline("order").withTasks(1);
        start(
                new JobRegistry()
                        .add(head.step("a"), run -> calls.add("old a"))
                        .add(head.step("b").withParents("a"), run -> calls.add("old b"))
                        .add(head.step("c").withParents("b"), run -> calls.add("old c")),
                1);
        closeWorkers();
        DkronTasks tasks = start(
                new JobRegistry()
                        .add(head.step("a"), run -> calls.add("a"))
                        .add(head.step("c").withParents("a"), run -> calls.add("c"))
                        .add(head.step("alert").withOnFailure(true), run -> calls.add("alert")),
                1);

        tasks.schedule("order", "k", null);

        awaitTask(tasks, "order", "success");
        assertThat(calls).containsExactly("a", "c");
    }

    @Test
    void aWorkerWithoutPipelinesGetsNoItemNoStepOfATaskAndNoWorkspace() {
        CountDownLatch gate = new CountDownLatch(1);
        JobRegistry jobs = new JobRegistry()
                .add(JobDeclaration.named("block"), run -> {
                    calls.add("block");
                    gate.await();
                })
                .add(JobDeclaration.named("list"), run -> {})
                .add(JobDeclaration.named("each").withForEach("list", "all"), run -> calls.add("item"))
                .add(JobDeclaration.pipeline("order").withTasks(1).step("a"), run -> calls.add("step"))
                .add(JobDeclaration.pipeline("files").withWorkspace(true).step("a"), run -> calls.add("files"));
        String old = """
                {'tasks':true,'workspace_volume':'scratch','jobs':[{'name':'list'},
                {'name':'each','parent_job':'maps-list','for_each':{'job':'maps-list','key':'all'}},
                {'name':'order','pipeline':'order','tasks':{'parallel':1}},
                {'name':'order-a','pipeline':'order','parent_job':'maps-order'},
                {'name':'files','pipeline':'files'},
                {'name':'files-a','pipeline':'files','parent_job':'maps-files','workspace':true}]}""";
        pod.expect(200, "PUT", OLD, old);
        DkronTasks tasks = start(jobs, 1);
        admin.expect(202, "POST", "/v1/jobs/maps-block/run", "");
        await().atMost(LONG).until(() -> calls.contains("block"));

        // Only the old worker has free slots now.
        tasks.schedule("order", "k", null);
        admin.expect(202, "POST", "/v1/jobs/maps-files/run", "");
        admin.expect(202, "POST", "/v1/jobs/maps-list/run", "");
        finishList("token-one");
        await().atMost(LONG)
                .until(() -> admin.get("/v1/apps/maps").path("waiting").asInt() >= 2
                        && !admin.get("/v1/jobs/maps-each/executions").isEmpty());
        admin.expect(202, "POST", "/v1/jobs/maps-list/run", "");
        finishList("token-two");

        gate.countDown();
        await().atMost(LONG).untilAsserted(() -> {
            assertThat(poll()).isEmpty();
            assertThat(calls).containsExactlyInAnyOrder("block", "step", "files", "item", "item");
        });
    }

    private JsonNode poll() {
        JsonNode offers = pod.expect(200, "POST", OLD + "/poll", "{'slots':10,'wait_ms':500}")
                .path("offers");
        if (!offers.findValuesAsText("method").stream().allMatch("list"::equals)) {
            throw new IllegalStateException("the old worker was offered " + offers); // which no wait repeats
        }
        return offers;
    }

    private void finishList(String token) {
        String run = await().atMost(LONG)
                .until(this::poll, offers -> !offers.isEmpty())
                .at("/0/id")
                .asText();
        pod.expect(200, "POST", OLD + "/claims", "{'token':'" + token + "','runs':['" + run + "']}");
        pod.expect(
                200,
                "POST",
                OLD + "/reports",
                "{'reports':[{'id':'" + run + "','state':'success','result':{'all':'[1]'}}]}");
    }
}
