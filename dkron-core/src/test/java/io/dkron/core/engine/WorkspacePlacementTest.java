package io.dkron.core.engine;

import static io.dkron.core.engine.TilesBench.WORKSPACE;
import static io.dkron.core.engine.TilesBench.variable;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.Workspace;
import io.dkron.core.verdict.VerdictState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WorkspacePlacementTest {
    private final TilesBench tiles = new TilesBench();
    private final Bench bench = tiles.bench;
    private final ChainBench chains = tiles.chains;

    @BeforeEach
    void save() {
        tiles.head();
        tiles.steps(WORKSPACE);
    }

    private String lastOutput(String job) {
        return new String(bench.executions(job).getLast().output().bytes(), StandardCharsets.UTF_8);
    }

    private void setStatus(String node, MemberStatus status) {
        bench.members(Stream.of("node1", "far")
                .map(name -> tiles.node(name, "").in(name.equals(node) ? status : MemberStatus.ALIVE))
                .toArray(Member[]::new));
    }

    @Test
    void p58AllStepsRunWhereTheFirstDidAndOnlySuccessDeletesTheFolder() {
        bench.run("tiles");
        RunOrder first = chains.order("tiles-find");
        String id = variable(first, "DKRON_WORKSPACE_ID");
        assertThat(Workspace.isValidId(id)).isTrue();
        assertThat(variable(first, "DKRON_WORKSPACE_NEW")).isEqualTo("true");
        tiles.find("[1,2,3,4,5,6,7,8]");
        assertThat(bench.orders).hasSize(8).allSatisfy(order -> {
            assertThat(order.key().node()).isEqualTo(first.key().node());
            assertThat(order.variables().run())
                    .containsEntry("DKRON_WORKSPACE_ID", id)
                    .containsEntry("DKRON_WORKSPACE_NEW", "false");
        });
        tiles.convert();
        chains.fail("tiles-publish", 1);
        assertThat(bench.all(Effect.DeleteWorkspace.class)).isEmpty();

        chains.resume();
        assertThat(variable(chains.order("tiles-publish"), "DKRON_WORKSPACE_ID"))
                .isEqualTo(id);
        chains.succeed("tiles-publish");
        assertThat(bench.all(Effect.DeleteWorkspace.class))
                .singleElement()
                .returns(id, Effect.DeleteWorkspace::id)
                .returns(first.key().node(), Effect.DeleteWorkspace::node);
        assertThat(tiles.product.days.resume(chains.newest(), "tiles-publish"))
                .isInstanceOf(Outcome.NotResumable.class);
    }

    @Test
    void aRepairAfterEachEditFindsTheSameFolder() {
        tiles.head(PipelineBench.daily(2));
        bench.pass(Duration.between(bench.now, PipelineBench.march(2, 2)));
        RunOrder first = chains.order("tiles-find");
        tiles.find("[]");
        chains.fail("tiles-publish", 1);

        for (String name : List.of("check", "audit")) {
            tiles.step(name, "convert", WORKSPACE);
            tiles.step("publish", name, WORKSPACE);
            tiles.product
                    .commands(tiles.product.plan(List.of("tiles-" + name, "tiles-publish"), 2, 2, Caller.SYSTEM))
                    .forEach(Runnable::run);

            RunOrder order = chains.order("tiles-" + name);
            assertThat(order.key().node()).isEqualTo(first.key().node());
            assertThat(order.variables().run())
                    .containsEntry("DKRON_WORKSPACE_ID", variable(first, "DKRON_WORKSPACE_ID"))
                    .containsEntry("DKRON_WORKSPACE_NEW", "false");
            chains.succeed("tiles-" + name);
            chains.fail("tiles-publish", 1);
        }
    }

    @Test
    void aRepairAfterARestoreFindsTheSameFolder() {
        tiles.head(PipelineBench.daily(2));
        bench.pass(Duration.between(bench.now, PipelineBench.march(2, 2)));
        String id = variable(chains.order("tiles-find"), "DKRON_WORKSPACE_ID");
        tiles.find("[]");
        chains.fail("tiles-publish", 1);
        new StoreEditor(bench).backUpAndRestore();

        tiles.product
                .commands(tiles.product.plan(List.of("tiles-publish"), 2, 2, Caller.SYSTEM, VerdictState.UNKNOWN))
                .forEach(Runnable::run);

        assertThat(variable(chains.order("tiles-publish"), "DKRON_WORKSPACE_ID"))
                .isEqualTo(id);
    }

    @Test
    void aStepThatIsMovedAboveARunningOneIsRunByTheRepair() {
        tiles.head(PipelineBench.daily(2));
        tiles.step("send", "publish", WORKSPACE);
        bench.pass(Duration.between(bench.now, PipelineBench.march(2, 2)));
        tiles.find("[]");
        String id = variable(chains.order("tiles-publish"), "DKRON_WORKSPACE_ID");
        tiles.step("send", "convert", WORKSPACE);
        tiles.step("publish", "send", WORKSPACE);
        chains.succeed("tiles-publish");

        tiles.product
                .commands(tiles.product.plan(List.of("tiles-send", "tiles-publish"), 2, 2, Caller.SYSTEM))
                .forEach(Runnable::run);

        assertThat(variable(chains.order("tiles-send"), "DKRON_WORKSPACE_ID")).isEqualTo(id);
    }

    @Test
    void theFirstStepChoosesANodeThatCanRunTheLastOne() {
        tiles.step("publish", "convert", WORKSPACE, "'tags':{'n':'far:1'}");
        IntStream.range(0, 8).forEach(any -> bench.run("tiles"));
        assertThat(bench.orders).hasSize(8).allMatch(order -> order.key().node().equals("far"));
    }

    @Test
    void onlyASharedVolumeLetsStepsRunOnDifferentNodes() {
        tiles.step("find", "", WORKSPACE, "'tags':{'n':'node1:1'}");
        tiles.step("publish", "convert", WORKSPACE, "'tags':{'n':'far:1'}");
        bench.run("tiles");
        assertThat(lastOutput("tiles-find")).contains("no node or workspace-volume can serve all steps");

        bench.members(tiles.node("node1", "nfs"), tiles.node("far", "nfs"));
        chains.resume();
        tiles.find("[]");
        assertThat(chains.order("tiles-publish").key().node()).isEqualTo("far");
    }

    @Test
    void aStepWaitsForTheNodeOfItsWorkspace() {
        bench.run("tiles");
        String node = chains.order("tiles-find").key().node();
        setStatus(node, MemberStatus.FAILED);
        tiles.find("[]");
        bench.passInSeconds(5);
        assertThat(bench.orders).isEmpty();
        setStatus(node, MemberStatus.ALIVE);
        bench.passInSeconds(2);
        assertThat(chains.order("tiles-publish").key().node()).isEqualTo(node);
    }

    @Test
    void theWorkspaceOfANodeThatHasLeftIsGone() {
        bench.run("tiles");
        String node = chains.order("tiles-find").key().node();
        tiles.find("[]");
        chains.fail("tiles-publish", 1);
        setStatus(node, MemberStatus.LEFT);
        chains.resume();
        assertThat(bench.orders).isEmpty();
        assertThat(chains.step("tiles-publish").reason().code()).isEqualTo("workspace-gone");
    }

    @Test
    void aNodeThatIsTooOldGetsNoStep() {
        bench.members(bench.member("node1", Map.of("pool", "x")));
        bench.run("tiles");
        assertThat(bench.orders).isEmpty();
        assertThat(lastOutput("tiles-find")).contains("node node1 runs a release that is too old for workspace");
    }

    @Test
    void aStepByItselfHasNoWorkspace() {
        bench.run("tiles-publish");
        assertThat(bench.orders).isEmpty();
        assertThat(lastOutput("tiles-publish")).contains("only in a chain run of its pipeline");
    }
}
