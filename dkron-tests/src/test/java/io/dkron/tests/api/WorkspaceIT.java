package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.job.PipelineHead;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.SharedServer;
import io.dkron.tests.support.Workbench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The life of a pipeline's workspace, through the API of one server. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class WorkspaceIT {
    @RegisterExtension
    final Workbench bench = new Workbench();

    private final Api api = bench.api();

    private void saveStep(String pipeline, String name, String parent, String command) {
        ObjectNode step = Api.shell(pipeline + "-" + name, "", command).put("workspace", true);
        step.putObject("metadata").put(PipelineHead.KEY, pipeline);
        step.putObject("tags").put("dkron_node", "true:1");
        step.putArray("needs").addObject().put("job", parent);
        bench.save(step);
    }

    /** Runs a pipeline whose second step fails until the file {@code go} is in the workspace. @return that workspace */
    private Path failOnce(String pipeline) {
        ObjectNode head = Api.parse("{}")
                .put("name", pipeline)
                .put("schedule", "@manually")
                .put("executor", "pipeline");
        head.putObject("metadata").put(PipelineHead.KEY, pipeline);
        bench.save(head);
        saveStep(pipeline, "write", pipeline, "echo rows > \"$DKRON_WORKSPACE/a\"; printf %s \"$DKRON_WORKSPACE\"");
        saveStep(pipeline, "read", pipeline + "-write", "cd \"$DKRON_WORKSPACE\" && test -e go && cat a");
        bench.start(pipeline);
        awaitChainRun(pipeline, "failed");
        return Path.of(bench.onlyExecution(pipeline + "-write").path("output").asText());
    }

    private JsonNode awaitChainRun(String pipeline, String state) {
        return await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> api.get("/v1/chain-runs?job=" + pipeline).json().path(0),
                        run -> run.path("state").asText().equals(state));
    }

    private Api.Answer resume(String pipeline) {
        return api.post(
                "/v1/chain-runs/" + awaitChainRun(pipeline, "failed").path("id").asText() + "/resume");
    }

    @Test
    void aResumeFindsTheFilesAndItsSuccessDeletesThem() throws IOException {
        Path workspace = failOnce("ws-kept");
        Files.createFile(workspace.resolve("go"));

        assertThat(resume("ws-kept").status()).isEqualTo(202);

        awaitChainRun("ws-kept", "success");
        assertThat(api.executions("ws-kept-write")).hasSize(1);
        assertThat(bench.awaitEnded("ws-kept-read", 2))
                .anyMatch(run -> run.path("output").asText().equals("rows\n"));
        await().atMost(Duration.ofSeconds(60)).until(() -> Files.notExists(workspace));
    }

    @Test
    void withoutItsFolderTheStepFailsAndTheDayHasChanged() throws IOException {
        Path workspace = failOnce("ws-gone");
        assertThat(ChainRunIds.isWorkspace(workspace.getFileName().toString()))
                .as("a name that expires")
                .isTrue();
        Files.delete(workspace.resolve("a"));
        Files.delete(workspace);

        assertThat(resume("ws-gone").status()).isEqualTo(202);

        assertThat(bench.awaitEnded("ws-gone-read", 2))
                .anyMatch(run -> run.toString().contains("its workspace is gone"));
        assertThat(awaitChainRun("ws-gone", "failed").at("/jobs/2/reason").asText())
                .isEqualTo("workspace-gone");
        assertThat(workspace).doesNotExist();
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(api.get("/v1/jobs/ws-gone/grid")
                                .json()
                                .path("changed")
                                .findValuesAsText("reason"))
                        .containsExactly("workspace-gone"));
        assertThat(resume("ws-gone").status()).isEqualTo(409);

        String advice = api.get("/v1/jobs/ws-gone-read/explain")
                .json()
                .at("/reasons/0/advice")
                .asText();
        saveStep("ws-gone", "read", "ws-gone-write", "cat \"$DKRON_WORKSPACE/a\"");
        Command.Outcome repair = Command.attempt(Stream.concat(
                        Stream.of(
                                "env",
                                "DKRON_ADDR=" + SharedServer.get().url(),
                                Distribution.home().resolve("bin/dkron").toString()),
                        Stream.of(advice.replaceFirst(".*: dkron ", "").split(" ")))
                .toArray(String[]::new));
        assertThat(repair.exit()).as(repair.output()).isZero();
        assertThat(api.executions("ws-gone-write")).hasSize(2);
    }
}
