package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.dkron.core.job.ForEach;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Need;
import io.dkron.core.job.Overlap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The keys workspace, for_each, tasks, on_failure and after_previous of a pipeline file. */
class StepFeaturesTest extends CommandTest {
    private static final String TWO_STEPS = "steps: [{name: a, run: x}, {name: b, run: x}]";

    private Result apply(String body) {
        return dkron("apply", "-f", file("p.yaml", "kind: pipeline\nname: p\n" + body));
    }

    private void applyTwice(String body) {
        apply(body).ends(0);
        assertThat(apply(body).ends(0).out().lines()).allMatch(line -> line.endsWith(" unchanged"));
    }

    private List<String> parents(String job) {
        return server.job(job).parents().stream().map(JobName::value).toList();
    }

    @Test
    void everyStepWithFilesGetsTheWorkspaceUnlessItDeclines() {
        applyTwice("""
                workspace: true
                on_failure: tell
                steps:
                  - {name: tell, run: x}
                  - {name: a, run: x}
                  - {name: b, run: x, workspace: false}
                  - {name: c, executor: http, executor_config: {method: GET, url: "http://localhost/"}}
                  - {name: d, run: x, executor: docker, executor_config: {image: alpine}}
                """);

        assertThat(server.names())
                .filteredOn(name -> server.job(name).isSet(JobFields.WORKSPACE))
                .containsExactly("p-a", "p-d");
    }

    @Test
    void stepsOnDifferentNodesShareAWorkspaceOnlyOnOneVolume() {
        String body =
                "workspace: true\nsteps: [{name: a, run: x, tags: {role: etl}}, {name: b, run: x, tags: {role: gpu}}]";
        String members = """
                [{"Name":"n1","statusText":"alive","Tags":{"role":"etl","dkron_workspace_volume":"nfs"}},
                 {"Name":"n2","statusText":"alive","Tags":{"role":"gpu","dkron_workspace_volume":"%s"}}]""";

        server.members(members.formatted("other"));
        assertThat(apply(body).ends(1).err()).contains("p.yaml:4: job p-b: tags.role: is gpu, but etl in p-a");
        assertThat(server.writes()).isEmpty();

        server.members(members.formatted("nfs"));
        applyTwice(body);
    }

    @Test
    void theStepWithTheListBecomesAParentAlsoInAUsedFile() {
        file("part.yaml", """
                kind: steps
                steps:
                  - {name: find, run: x}
                  - {name: warm, run: x}
                  - {name: each, run: x, for_each: {job: find, key: tiles}, tasks: {parallel: 3}}
                """);

        applyTwice("steps: [{name: eu, use: part.yaml}, {name: more, run: x, for_each: {job: eu, key: items}}]");

        assertThat(parents("p-eu-each")).containsExactly("p-eu-warm", "p-eu-find");
        assertThat(server.job("p-eu-each").get(JobFields.FOR_EACH))
                .contains(new ForEach(new JobName("p-eu-find"), "tiles"));
        assertThat(server.job("p-eu-each").taskPolicy().orElseThrow().parallel())
                .isEqualTo(3);
        assertThat(parents("p-more")).containsExactly("p-eu-each");
    }

    @Test
    void aListCanMoveToANewStep() {
        applyTwice("steps: [{name: a, run: x}, {name: b, run: x, for_each: {job: a, key: k}}]");

        applyTwice("""
                steps:
                  - {name: a, run: x}
                  - {name: new, run: x, for_each: {job: a, key: k}}
                  - {name: b, run: x, for_each: {job: new, key: items}}
                """);

        assertThat(parents("p-b")).containsExactly("p-new");
    }

    @Test
    void aPipelineTakesTasksOnlyOnceItsStepsAreStored() {
        server.beforeNextSave(() -> server.beforeNextSave(
                () -> assertThat(server.job("p").takesTasks()).isFalse()));

        applyTwice("tasks: {}\n" + TWO_STEPS);

        assertThat(server.writes())
                .containsExactly("PUT /v1/jobs/p", "PUT /v1/jobs/p-a", "PUT /v1/jobs/p-b", "PUT /v1/jobs/p");
        assertThat(server.names())
                .filteredOn(name -> server.job(name).takesTasks())
                .containsExactly("p");
    }

    @Test
    void tasksReplaceTheDefaultOverlap() {
        applyTwice("cron: 0 2 * * *\nafter_previous: true\n" + TWO_STEPS);
        assertThat(server.job("p").get(JobFields.AFTER_PREVIOUS)).isTrue();
        assertThat(server.job("p").get(JobFields.OVERLAP)).isEqualTo(Overlap.QUEUE);

        applyTwice("tasks: {parallel: 2}\n" + TWO_STEPS);

        assertThat(server.job("p").isSet(JobFields.OVERLAP)).isFalse();
    }

    @Test
    void theFailureStepFollowsAllOthersWhereverItStands() {
        applyTwice("""
                on_failure: tell
                chain_timeout: 1h
                steps:
                  - {name: a, run: x}
                  - {name: tell, run: x}
                  - {name: b, run: x}
                  - {name: c, run: x, needs: a}
                  - {name: tidy, run: x, needs: [{job: c, on: always}]}
                """);

        assertThat(parents("p-b")).containsExactly("p-a");
        assertThat(server.job("p-tell").needs())
                .containsExactlyInAnyOrder(
                        new Need(new JobName("p-b"), Need.Outcome.FAILURE),
                        new Need(new JobName("p-tidy"), Need.Outcome.FAILURE));
        assertThat(server.job("p-tell").get(JobFields.ON_FAILURE)).isTrue();
        assertThat(server.job("p-tell").isSet(JobFields.CHAIN_TIMEOUT)).isFalse();
    }

    @Test
    void conditionsKeepTheirFormAndText() {
        applyTwice("""
                hook: {secret: s, verify: token, when: {/a: 007, /b: [x, 1.10], /c: {not: 007}}}
                params: {mode: {default: full}}
                steps:
                  - {name: a, run: x}
                  - {name: b, run: x, when: {mode: {not: dry}}, needs: [{job: a, when: {code: {not: [007, x]}}}]}
                """);

        assertThat(server.job("p").get(JobFields.HOOK).orElseThrow().when().json())
                .isEqualTo(
                        Map.of("/a", List.of("007"), "/b", List.of("x", "1.10"), "/c", Map.of("not", List.of("007"))));
        assertThat(server.job("p-b").needs().getFirst().when().json())
                .isEqualTo(Map.of("code", Map.of("not", List.of("007", "x"))));
        assertThat(server.job("p-b").get(JobFields.WHEN).json())
                .isEqualTo(Map.of("mode", Map.of("not", List.of("dry"))));
    }

    static Stream<Arguments> mistakes() {
        String many = IntStream.range(0, 101).mapToObj(String::valueOf).collect(Collectors.joining(","));
        String first = "steps:\n- {name: a, run: x}\n";
        return Stream.of(
                arguments("on_failure: c\n" + TWO_STEPS, "on_failure: must name a step of this file"),
                arguments("on_failure:\n" + TWO_STEPS, "on_failure: is required"),
                arguments("on_failure: a\n" + first, "names the only step"),
                arguments("on_failure: b\n" + first + "- {name: b, run: x, needs: a}", "needs: is not allowed"),
                arguments("on_failure: a\n" + first + "- {name: b, run: x, needs: a}", "none can follow it"),
                arguments(
                        "on_failure: a\n" + first + "- {name: 'b${var:i}', run: x, repeat: {i: [" + many + "]}}",
                        "would wait for 101 last steps"),
                arguments(first + "- {name: b, run: x, on_failure: true}", "belongs at the top"),
                arguments(first + "- {name: b, run: x, for_each: {job: z, key: k}}", "no step of this file matches"),
                arguments(first + "- {name: b, run: x, for_each: {key: k}}", "for_each.job: is required"),
                arguments(
                        first + "- {name: a2, run: x}\n- {name: b, run: x, for_each: {job: 'a*', key: k}}",
                        "stands for 2 steps"),
                arguments(
                        first + "- {name: b, run: x, needs: [], for_each: {job: a, key: k}}",
                        "must be one of the job's parents"),
                arguments("workspace: true\n" + first + "- {name: b, run: x, all_nodes: true}", "runs on one node"),
                arguments("tasks: {}\noverlap: queue\n" + first, "tasks: is not allowed with overlap"),
                arguments("after_previous: true\n" + first, "is only for a pipeline with a schedule"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMistakeIsNamedAndChangesNothing(String body, String message) {
        assertThat(apply(body).ends(1).err()).contains("p.yaml:", message);
        assertThat(server.writes()).isEmpty();
    }
}
