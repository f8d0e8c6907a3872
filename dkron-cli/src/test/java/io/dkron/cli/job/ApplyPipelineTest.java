package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ApplyPipelineTest extends CommandTest {
    private String pipeline(String name, String... steps) {
        return file(
                name + ".yaml",
                "kind: pipeline\nname: " + name + "\ncron: 0 2 * * *\nhook: {secret: s, verify: token}\nsteps:\n"
                        + Stream.of(steps)
                                .map(step -> "- {name: " + step + ", run: " + name + "}\n")
                                .collect(Collectors.joining()));
    }

    private void storeForeign(String name) {
        server.storeApplied("{\"name\":\"" + name
                + "\",\"schedule\":\"@daily\",\"owner\":\"other\",\"metadata\":{\"team\":\"x\"}}");
    }

    @Test
    void aNewPipelineGetsItsScheduleAndHookLast() {
        String file = pipeline("p", "a", "b");
        server.beforeNextSave(() -> server.beforeNextSave(() -> {
            assertThat(server.job("p").schedule()).isEqualTo("@manually");
            assertThat(server.job("p").isSet(JobFields.HOOK)).isFalse();
        }));

        assertThat(dkron("apply", "-f", file).ends(0).out().lines())
                .containsExactly("p-a created", "p-b created", "p created");

        assertThat(server.writes())
                .containsExactly("PUT /v1/jobs/p", "PUT /v1/jobs/p-a", "PUT /v1/jobs/p-b", "PUT /v1/jobs/p");
        assertThat(server.job("p").schedule()).isEqualTo("0 0 2 * * *");
        assertThat(server.job("p").isSet(JobFields.HOOK)).isTrue();
        assertThat(dkron("apply", "-f", file).ends(0).out().lines())
                .containsExactly("p unchanged", "p-a unchanged", "p-b unchanged");
    }

    @Test
    void eachStepIsCheckedOnceAndOnlyAChangedOneIsReadAlone() {
        dkron("apply", "-f", pipeline("p", "a", "b", "c")).ends(0);
        assertThat(server.asked())
                .filteredOn(call -> call.contains("/validate"))
                .hasSize(4);
        assertThat(server.bodies())
                .as("only the saves name parents, since none was stored during the checks")
                .filteredOn(body -> body.contains("\"needs\":[{"))
                .hasSize(3);

        assertThat(dkron("apply", "-f", pipeline("p", "a", "b", "new", "c"))
                        .ends(0)
                        .out()
                        .lines())
                .containsExactly("p unchanged", "p-a unchanged", "p-b unchanged", "p-new created", "p-c updated");

        assertThat(server.asked())
                .filteredOn(call -> call.startsWith("GET /v1/jobs/"))
                .containsExactly("GET /v1/jobs/p", "GET /v1/jobs/p-c");
    }

    @Test
    void aJobThatIsNotItsOwnIsNeverOverwritten() {
        storeForeign("p-b");
        dkron("apply", "-f", pipeline("q", "a-b")).ends(0);
        List<String> before = server.writes();

        for (String command : List.of("apply", "validate")) {
            assertThat(dkron(command, "-f", pipeline("p", "a", "b")).ends(1).err())
                    .contains("p.yaml:7: job p-b: name: exists already and is not a step of this pipeline");
            assertThat(dkron(command, "-f", pipeline("q-a", "b")).ends(1).err()).contains("belongs to the pipeline q;");
        }
        assertThat(server.writes()).isEqualTo(before);
    }

    @Test
    void aJobThatAppearsMeanwhileStopsThePipelineBeforeItCanStart() {
        String file = pipeline("p", "a", "b", "c");
        server.beforeNextSave(() -> storeForeign("p-b"));

        assertThat(dkron("apply", "-f", file).ends(1).err())
                .contains("job p-b: somebody else changed it", "1 steps were not saved", "has no schedule or hook yet");

        assertThat(server.names()).containsExactly("p", "p-a", "p-b");
        assertThat(server.job("p-b").owner()).isEqualTo("other");
        assertThat(server.job("p").schedule()).isEqualTo("@manually");

        dkron("apply", "-f", pipeline("p", "a", "c")).ends(0);
        assertThat(server.writes()).endsWith("PUT /v1/jobs/p-c", "PUT /v1/jobs/p");
        assertThat(server.job("p").schedule()).isEqualTo("0 0 2 * * *");
    }

    @Test
    void aHeadThatIsReplacedBeforeItGetsItsScheduleStaysReplaced() {
        server.beforeNextSave(() -> server.beforeNextSave(() -> storeForeign("p")));

        dkron("apply", "-f", pipeline("p", "a", "b")).ends(1);

        assertThat(server.job("p").owner()).isEqualTo("other");
    }

    @Test
    void aStepThatIsDeletedAndCreatedAgainMeanwhileIsNotOverwritten() {
        dkron("apply", "-f", pipeline("p", "a", "b")).ends(0);
        server.beforeNextSave(() -> server.recreate("p-b", "other"));

        assertThat(dkron("apply", "-f", pipeline("p", "a", "c", "b")).ends(1).err())
                .contains("job p-b: somebody else changed it");

        assertThat(server.job("p-b").owner()).isEqualTo("other");
    }

    @Test
    void aJobThatOnlyCopiedThePipelinesKeyIsNoStep() {
        server.storeApplied("{\"name\":\"other\",\"schedule\":\"@daily\",\"metadata\":{\"dkron_pipeline\":\"p\"}}");

        dkron("apply", "-f", file("j.yaml", "name: other\nschedule: '@hourly'")).ends(0);

        assertThat(server.job("other").schedule()).isEqualTo("@hourly");
    }

    @Test
    void aJobFileNeitherTakesOverAStepNorMakesOne() {
        dkron("apply", "-f", pipeline("p", "a")).ends(0);
        String claim = "schedule: '@daily'\nmetadata: {dkron_pipeline: p}";

        assertThat(dkron("apply", "-f", file("j.yaml", "name: p-a\nschedule: '@daily'"))
                        .ends(1)
                        .err())
                .contains("belongs to the pipeline p");
        assertThat(dkron("apply", "-f", file("j.yaml", "name: p-a\n" + claim))
                        .ends(1)
                        .err())
                .contains("belongs to the pipeline p");
        assertThat(dkron("apply", "-f", file("j.yaml", "name: j\n" + claim))
                        .ends(1)
                        .err())
                .contains("j.yaml:3: job j: metadata.dkron_pipeline: ");
        String exported = dkron("job", "get", "p-a", "-o", "yaml").ends(0).out();
        assertThat(dkron("apply", "-f", file("j.yaml", exported)).ends(0).out()).contains("p-a unchanged");
    }

    @Test
    void aRemovedStepNeedsPruneWhichDeletesNothingElse() {
        storeForeign("p-foreign");
        dkron("apply", "-f", pipeline("p", "a", "b", "c"), "-f", pipeline("q", "a"))
                .ends(0);
        List<String> before = server.writes();
        String shorter = pipeline("p", "a", "c");

        assertThat(dkron("apply", "-f", shorter).ends(1).err())
                .contains("would keep running: p-b; delete them with --prune");
        assertThat(dkron("apply", "-f", shorter, "--prune", "-l", "team=x", "-y")
                        .ends(1)
                        .err())
                .contains("--prune without --label");
        assertThat(dkron("apply", "-f", shorter, "--prune", "--dry-run").ends(0).out())
                .contains("delete p-b");
        dkron("apply", "-f", shorter, "--prune").ends(2);
        assertThat(server.writes()).isEqualTo(before);

        dkron("apply", "-f", shorter, "--prune", "-y").ends(0);
        assertThat(server.names()).containsExactly("p", "p-a", "p-c", "p-foreign", "q", "q-a");
        dkron("apply", "-f", shorter, "--prune", "-l", "team=x", "-y").ends(0);
        assertThat(server.names()).containsExactly("p", "p-a", "p-c", "q", "q-a");
    }

    @Test
    void aJobOfAnotherNameCannotMakeItselfAStep() {
        server.storeApplied("{\"name\":\"other\",\"schedule\":\"@daily\",\"metadata\":{\"dkron_pipeline\":\"p\"}}");

        dkron("apply", "-f", pipeline("p", "a")).ends(0);
        dkron("apply", "-f", pipeline("p", "a"), "--prune", "-y").ends(0);

        assertThat(server.names()).containsExactly("other", "p", "p-a");
    }

    @Test
    void aJobWithThePipelinesNameStopsIt() {
        storeForeign("p");

        assertThat(dkron("apply", "-f", pipeline("p", "a")).ends(1).err())
                .contains("job p: name: is the name of a job already");
        assertThat(server.writes()).isEmpty();
    }

    @Test
    void aPipelineWithoutAHeadGetsOneWithItsPause() {
        server.storeApplied(
                "{\"name\":\"p-a\",\"schedule\":\"0 0 2 * * *\",\"disabled\":true,\"metadata\":{\"dkron_pipeline\":\"p\"}}");

        assertThat(dkron("apply", "-f", pipeline("p", "renamed"), "--prune", "-y")
                        .ends(1)
                        .err())
                .contains("p-a has the past days of its pipeline");
        assertThat(dkron("apply", "-f", pipeline("p", "a")).ends(0).out()).contains("p created, and stays disabled");

        assertThat(server.writes()).startsWith("PUT /v1/jobs/p", "PUT /v1/jobs/p-a");
        assertThat(server.job("p").disabled()).isTrue();
        assertThat(server.job("p").schedule()).isEqualTo("0 0 2 * * *");
        assertThat(server.job("p-a").disabled()).isFalse();
    }

    @Test
    void anotherFirstStepTakesAnAddressOfTheHookOnlyIfThatIsConfirmed() {
        dkron("apply", "-f", pipeline("p", "a")).ends(0);
        List<String> before = server.writes();

        assertThat(dkron("apply", "-f", pipeline("p", "new", "a")).ends(1).err())
                .contains("/v1/hooks/p-a will no longer start the pipeline; senders must use /v1/hooks/p");
        assertThat(server.writes()).isEqualTo(before);
        dkron("apply", "-f", pipeline("p", "new", "a"), "-y").ends(0);
        dkron("apply", "-f", pipeline("p", "new", "a", "b")).ends(0);
    }

    @Test
    void aPipelineThatOthersFollowChangesItsLastStepsOnlyTogetherWithThem() {
        String follower = file("q.yaml", "kind: pipeline\nname: q\nafter: p\nsteps: [{name: a, run: x}]");
        dkron("apply", "-f", follower, "-f", pipeline("p", "a")).ends(0);

        assertThat(dkron("apply", "-f", pipeline("p", "a", "b")).ends(1).err())
                .contains("the pipeline q follows the last steps of p");
        dkron("apply", "-f", pipeline("p", "a")).ends(0);
        dkron("apply", "-f", follower, "-f", pipeline("p", "a", "b")).ends(0);
        assertThat(server.job("q").parents()).containsExactly(new JobName("p-b"));
    }

    @Test
    void aJoinOfNewPipelinesIsSavedOnceTheyHaveTheirSchedules() {
        String join = file("j.yaml", "kind: pipeline\nname: j\nafter: [p, q]\nsteps: [{name: a, run: x}]");

        dkron("apply", "-f", join, "-f", pipeline("p", "a"), "-f", pipeline("q", "a"))
                .ends(0);

        assertThat(server.writes()).endsWith("PUT /v1/jobs/p", "PUT /v1/jobs/q", "PUT /v1/jobs/j", "PUT /v1/jobs/j-a");
    }

    @Test
    void pruningAFolderNamesAPipelineWhoseFileIsGone() throws IOException {
        pipeline("p", "a");
        String gone = pipeline("q", "a");
        dkron("apply", "-f", folder.toString()).ends(0);
        Files.delete(Path.of(gone));

        assertThat(dkron("apply", "-f", folder.toString(), "--prune").ends(0).err())
                .contains("the pipeline q is in none of these files")
                .doesNotContain("pipeline p ");
        assertThat(server.names()).contains("q", "q-a");
    }

    @Test
    void aChangeDuringAChainRunIsWarnedOf() {
        dkron("apply", "-f", pipeline("p", "a", "b")).ends(0);
        server.chainRuns("[{\"id\":\"8\",\"state\":\"success\"},{\"id\":\"7\",\"state\":\"running\"}]");

        assertThat(dkron("apply", "-f", pipeline("p", "a", "b")).ends(0).err()).doesNotContain("chain run");
        assertThat(dkron("apply", "-f", pipeline("p", "a", "b", "c")).ends(0).err())
                .contains("warning: pipeline p: chain run 7 has not ended");
    }

    @Test
    void theVariablesOfAParentThatWasLeftOutOfTheCheckAreNotWarnedOf() {
        answers("{'job':{'name':'a'}}", "{'job':{'name':'b'},'warnings':['DKRON_FROM_A_X','DKRON_FROM_C_X']}");
        String file = file("j.yaml", "[{name: a, schedule: '@daily'}, {name: b, parent_job: a}]");

        String out = dkron("validate", "-f", file).ends(0).out();

        assertThat(out).contains("DKRON_FROM_C_X").doesNotContain("DKRON_FROM_A_X");
    }

    @Test
    void conditionsAreComparedAsStoredAlsoWhileAParentIsNew() {
        String jobs = """
                - {name: %1$s, schedule: '@daily'}
                - name: b
                  parent_job: %1$s
                  needs: [{job: c, optional: true, when: {z: 007, a: [x, true]}}]
                  params: {dry: {type: boolean, default: false}}
                  when: {dry: %2$s}
                  allow_failure: true
                  chain_timeout: 1h
                - {name: c, schedule: '@daily'}
                """;
        String file = file("j.yaml", jobs.formatted("a", false));
        dkron("apply", "-f", file).ends(0);
        assertThat(server.job("b").needs())
                .anySatisfy(need -> assertThat(need.when().json()).containsEntry("z", List.of("007")));
        assertThat(dkron("apply", "-f", file).ends(0).out()).contains("b unchanged");

        assertThat(dkron("apply", "--dry-run", "-f", file("j.yaml", jobs.formatted("new", false)))
                        .ends(0)
                        .out())
                .contains("+ parent_job")
                .doesNotContain("needs", "when", "allow_failure", "chain_timeout");
        assertThat(dkron("apply", "--dry-run", "-f", file("j.yaml", jobs.formatted("new", true)))
                        .ends(0)
                        .out())
                .contains("+ when.dry: [\"true\"]");
    }
}
