package io.dkron.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobFiles;
import io.dkron.cli.file.JobSource;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Need;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.ShellEnv;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of pipeline files, as {@code dkron render} shows them. */
@Timeout(120)
class RenderCommandTest extends CommandTest {
    private static final String HEAD = "kind: pipeline\nname: p\n";
    private static final String ONE_STEP = "steps: [{name: a, run: x}]\n";

    private Result attempt(String body, String... flags) {
        return dkron(Stream.concat(Stream.of("render", "-f", file("p.yaml", HEAD + body)), Stream.of(flags))
                .toArray(String[]::new));
    }

    /** Without the head. */
    private Map<String, JobDefinition> render(String body, String... flags) {
        Map<String, JobDefinition> steps = renderAll(body, flags);
        steps.remove("p");
        return steps;
    }

    private Map<String, JobDefinition> renderAll(String body, String... flags) {
        byte[] yaml = attempt(body, flags).ends(0).out().getBytes(UTF_8);
        Map<String, JobDefinition> jobs = new LinkedHashMap<>();
        for (JobSource job : new JobFiles(new ByteArrayInputStream(yaml), false, false)
                .read(List.of("-"))
                .jobs()) {
            jobs.put(
                    job.name(),
                    JobJson.parse(job.json(), JobJson.Reading.of(Profile.V4, name -> false))
                            .definition());
        }
        return jobs;
    }

    private String refusal(String body, String... flags) {
        Result result = attempt(body, flags).ends(1);
        assertThat(result.out()).isEmpty();
        return result.err().replace(folder + "/", "");
    }

    private static List<String> parents(JobDefinition job) {
        return job.parents().stream().map(JobName::value).toList();
    }

    private static String command(JobDefinition job) {
        return job.executorConfig().get("script");
    }

    @Test
    void stepsFollowEachOtherAndOnlyTheHeadStartsByItself() {
        Map<String, JobDefinition> jobs = renderAll("""
                cron: 30 2 * * 7
                timezone: Europe/Berlin
                overlap: queue
                hook: {secret: s, verify: token}
                params: {version: {default: 1.10}}
                steps:
                  - {name: a, run: x}
                  - {name: b, run: y, params: {own: {default: z}}}
                """);

        assertThat(jobs).containsOnlyKeys("p", "p-a", "p-b");
        JobDefinition first = jobs.get("p");
        JobDefinition second = jobs.get("p-b");
        assertThat(first.schedule()).matches("0 30 2 \\* \\* (0|SUN)");
        assertThat(second.schedule()).isEmpty();
        assertThat(parents(second)).containsExactly("p-a");
        assertThat(List.of(JobFields.HOOK, JobFields.OVERLAP))
                .allMatch(first::isSet)
                .noneMatch(second::isSet);
        assertThat(second.get(JobFields.PARAMS))
                .extracting(p -> p.name() + "=" + p.defaultValue().orElseThrow() + " " + p.inherit())
                .containsExactlyInAnyOrder("version=1.10 true", "own=z false");
        assertThat(jobs.values()).allSatisfy(job -> {
            assertThat(job.timezone()).isEqualTo("Europe/Berlin");
            assertThat(job.metadata()).containsEntry("dkron_pipeline", "p");
        });
        assertThat(server.asked()).isEmpty();
    }

    @Test
    void theHeadStartsAllFirstStepsAndTakesTheirParameters() {
        Map<String, JobDefinition> jobs = renderAll("""
        defaults: {run: x, metadata: {team: t}, owner_email: t@example.com}
        steps:
        - {name: a, params: {limit: {default: 5}}}
        - {name: b, needs: []}
        """);

        JobDefinition head = jobs.get("p");
        assertThat(head.isHead()).isTrue();
        assertThat(head.get(JobFields.OVERLAP)).isEqualTo(Overlap.QUEUE);
        assertThat(head.metadata()).containsEntry("team", "t");
        assertThat(head.ownerEmail()).isEqualTo("t@example.com");
        assertThat(head.get(JobFields.PARAMS))
                .extracting(p -> p.name() + " " + p.inherit())
                .containsExactly("limit false");
        assertThat(jobs.get("p-a").get(JobFields.PARAMS))
                .extracting(p -> p.name() + " " + p.inherit())
                .containsExactly("limit true");
        assertThat(List.of("p-a", "p-b"))
                .allMatch(step -> parents(jobs.get(step)).equals(List.of("p")));
        assertThat(renderAll("concurrency: allow\n" + ONE_STEP).get("p").isExclusive())
                .isFalse();
    }

    @Test
    void afterStandsForAJobOrTheLastStepsOfAPipeline() {
        String other = file("q.yaml", """
        kind: pipeline
        name: q
        defaults: {run: x}
        steps:
        - {name: a}
        - {name: b, needs: [{job: a, when: {mode: full}}]}
        - {name: c, needs: [{job: a, when: {mode: delta}}]}
        - {name: alarm, needs: [{job: a, on: failure}]}
        """);

        assertThat(renderAll("after: [q, rates]\njoin_period: day\n" + ONE_STEP, "-f", other)
                        .get("p")
                        .needs())
                .extracting(need -> need.job() + " " + need.optional())
                .containsExactlyInAnyOrder("q-b true", "q-c true", "rates false");
    }

    @Test
    void mapsMergeListsReplaceAndNullRemoves() {
        JobDefinition job = render("""
                defaults: {metadata: {a: 1, b: 2}, retries: 3, retry_on: [timeout, "exit:1"], owner: me}
                steps: [{name: a, run: x, metadata: {b: null, c: 3}, retry_on: ["exit:2"], owner: null}]
                """).get("p-a");

        assertThat(job.metadata()).containsOnlyKeys("a", "c", "dkron_pipeline");
        assertThat(job.retry().retries()).isEqualTo(3);
        assertThat(job.owner()).isEmpty();
        assertThat(attempt("defaults: {retry_on: [timeout]}\nsteps: [{name: a, run: x, retry_on: ['exit:2']}]")
                        .ends(0)
                        .out())
                .contains("exit:2")
                .doesNotContain("timeout");
    }

    @Test
    void aStepRunsOnOneNodeUnlessItSaysOtherwise() {
        assertThat(render("""
                steps:
                  - {name: a, run: x}
                  - {name: b, run: x, tags: {disk: ssd}}
                  - {name: c, run: x, tags: {disk: ssd, role: "web:3"}}
                  - {name: d, run: x, all_nodes: true}
                  - {name: e, run: x, wave: {size: 2}}
                  - {name: f, executor: worker, executor_config: {app: shop, method: pay}}
                  - {name: g, run: x, all_nodes: false}
                """).values())
                .extracting(job -> job.tags().toString())
                .containsExactly(
                        "{dkron_node=true:1}",
                        "{disk=ssd:1}",
                        "{disk=ssd, role=web:3}",
                        "{}",
                        "{}",
                        "{}",
                        "{dkron_node=true:1}");
    }

    @Test
    void aLongRetryDelayRaisesItsCap() {
        assertThat(render("""
                steps:
                  - {name: a, run: x, retry_delay: 5m}
                  - {name: b, run: x, retry_delay: 5s}
                  - {name: c, run: x, retry_delay: 5m, retry_max_delay: 1h}
                """).values())
                .extracting(job -> job.retry().longestDelay().orElseThrow().toMinutes())
                .containsExactly(5L, 1L, 60L);
    }

    @Test
    void variablesAreOverriddenInOrderAndReplacedOnce() {
        JobDefinition job = render(
                        """
                        vars: {a: file, b: file, c: file, n: 1, both: "${var:a}+${var:b}"}
                        steps:
                          - {name: a, run: "echo ${var:both} $HOME ${HOME}", retries: "${var:n}", description: "${var:c}"}
                        """,
                        "--var=b=flag",
                        "--var=c=${var:a}",
                        "--var-file",
                        file("v.yaml", "{a: 007, b: lost, n: 4}"))
                .get("p-a");

        assertThat(command(job)).endsWith("echo 007+flag $HOME ${HOME}");
        assertThat(job.retry().retries()).isEqualTo(4);
        assertThat(job.get(JobFields.DESCRIPTION)).isEqualTo("${var:a}");
        assertThat(refusal("vars: {bucket: a}\n" + ONE_STEP, "--var=buckte=b")).contains("did you mean bucket?");
    }

    @Test
    void copiesRunSideBySideAndPatternsJoinThem() {
        Map<String, JobDefinition> jobs = render("""
                steps:
                  - {name: a, run: x}
                  - {name: "e-${var:x}${var:y}", repeat: {x: [a, b], y: [1, 2]}, run: x}
                  - {name: next, run: x}
                  - {name: e-all, needs: [{job: "e-a*", when: {code: 007}}], run: x}
                """);

        assertThat(parents(jobs.get("p-e-b2"))).containsExactly("p-a");
        assertThat(parents(jobs.get("p-next"))).containsExactly("p-e-a1", "p-e-a2", "p-e-b1", "p-e-b2");
        assertThat(parents(jobs.get("p-e-all"))).containsExactly("p-e-a1", "p-e-a2");
        assertThat(jobs.get("p-e-all").needs())
                .allSatisfy(need -> assertThat(need.when().json()).containsEntry("code", List.of("007")));
    }

    @Test
    void aUsedFileIsCopiedUnderEachName() {
        file("lib/part.yaml", """
                kind: steps
                vars: {region: null, limit: 5}
                defaults: {retries: 1}
                steps:
                  - {name: fetch, run: "f ${var:region} ${var:limit}"}
                  - {name: load, run: "l $DKRON_FROM_${var:PIPELINE}_FETCH_FILE ${var:pipeline}"}
                  - {name: tidy, needs: [{job: load, on: always}], run: x}
                """);
        Map<String, JobDefinition> jobs = render("""
                defaults: {retries: 9, owner: me}
                steps:
                  - {name: a, run: x}
                  - {name: "${var:r}", use: lib/part.yaml, repeat: {r: [eu, us]}, vars: {region: "${var:r}"}}
                  - {name: sum, run: x}
                  - {name: early, needs: ["*-fetch"], run: x}
                """);

        assertThat(command(jobs.get("p-us-fetch"))).endsWith("f us 5");
        assertThat(command(jobs.get("p-eu-load"))).endsWith("l $DKRON_FROM_P_EU_FETCH_FILE p-eu");
        assertThat(jobs.get("p-eu-load").retry().retries()).isEqualTo(1);
        assertThat(jobs.get("p-eu-load").owner()).isEqualTo("me");
        assertThat(parents(jobs.get("p-us-fetch"))).containsExactly("p-a");
        assertThat(parents(jobs.get("p-sum"))).containsExactly("p-eu-load", "p-us-load");
        assertThat(parents(jobs.get("p-early"))).containsExactly("p-eu-fetch", "p-us-fetch");
        assertThat(dkron("render", "-Rf", folder.toString()).ends(0).out()).contains("name: p-eu-tidy");
        assertThat(dkron("render", "-f", folder + "/lib/part.yaml").ends(1).err())
                .contains("cannot be applied by itself");
    }

    private static List<String> optionalParents(JobDefinition job) {
        return job.needs().stream()
                .filter(Need::optional)
                .map(need -> need.job().value())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", needs: ['r-*']", ", needs: [r-eu, r-us, start]"})
    void anUntakenBranchInOneCopyDoesNotLeaveOutTheFollowerOfAll(String needs) {
        file("region.yaml", """
                kind: steps
                steps:
                - {name: check, run: x}
                - {name: load, needs: [{job: check, when: {data: 'yes'}}], run: x}
                - {name: log, needs: [check], run: x}
                """);

        JobDefinition sum = render("""
                steps:
                - {name: start, run: x}
                - {name: 'r-${var:r}', use: region.yaml, repeat: {r: [eu, us]}}
                - {name: sum, run: x%s}
                """.formatted(needs)).get("p-sum");

        assertThat(optionalParents(sum)).containsExactly("p-r-eu-load", "p-r-us-load");
        assertThat(parents(sum)).contains("p-r-eu-log", "p-r-us-log");
    }

    @Test
    void copiesAreOptionalOnlyIfTheirConditionsDifferAndTheFileDoesNotSay() {
        Map<String, JobDefinition> jobs = render("""
                params: {only: {default: all}}
                steps:
                - {name: check, run: x}
                - {name: 'same-${var:t}', repeat: {t: [a, b]}, needs: [{job: check, when: {data: 'yes'}}], run: x}
                - {name: after-same, run: x}
                - {name: 'own-${var:t}', repeat: {t: [a, b]}, when: {only: [all, '${var:t}']}, run: x}
                - {name: after-own, run: x}
                - {name: 'below-${var:t}', repeat: {t: [a, b]}, needs: ['own-${var:t}'], run: x}
                - {name: after-below, run: x}
                - {name: strict, needs: [{job: 'own-*', optional: false}], run: x}
                - {name: named, needs: [own-a, own-b], run: x}
                """);

        assertThat(optionalParents(jobs.get("p-after-own"))).containsExactly("p-own-a", "p-own-b");
        assertThat(optionalParents(jobs.get("p-after-below"))).containsExactly("p-below-a", "p-below-b");
        assertThat(List.of("p-after-same", "p-strict", "p-named"))
                .allSatisfy(name -> assertThat(optionalParents(jobs.get(name))).isEmpty());
    }

    @Test
    void anErrorNamesTheFileThatHasIt() {
        file("part.yaml", "kind: steps\nsteps:\n  - name: b\n    run: x\n    timeout: soon\n");

        assertThat(refusal("defaults:\n  priority: 500\nsteps: [{name: u, use: part.yaml}]"))
                .contains("p.yaml:4: job p-u-b: priority: ");
        assertThat(refusal("steps: [{name: u, use: part.yaml}]")).contains("part.yaml:5: job p-u-b: timeout: ");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void useStaysWithinTheAppliedTree() throws IOException {
        Path outside = Path.of(file("outside.yaml", "kind: steps\n" + ONE_STEP));
        String direct = file("tree/a.yaml", HEAD + "steps: [{name: u, use: ../outside.yaml}]");
        String linked = file("tree/b.yaml", "kind: pipeline\nname: q\nsteps: [{name: u, use: link.yaml}]");
        Files.createSymbolicLink(folder.resolve("tree/link.yaml"), outside);

        assertThat(dkron("render", "-f", direct).ends(1).err()).contains("is outside of");
        assertThat(dkron("render", "-f", linked).ends(1).err()).contains("is outside of");
        assertThat(dkron("render", "-Rf", folder.toString()).ends(0).out()).contains("p-u-a", "q-u-a");
        assertThat(refusal("steps: [{name: u, use: " + outside + "}]")).contains("must be a path relative");
        typed(HEAD + "steps: [{name: u, use: outside.yaml}]");
        assertThat(dkron("render", "-f", "-").ends(1).err()).contains("does not work on standard input");
    }

    @Test
    void theDeadlineSparesHandlersAndWhatCanOnlyRunBelowThem() {
        Map<String, JobDefinition> jobs = render("""
                chain_timeout: 1h
                defaults: {run: x}
                steps:
                  - {name: a}
                  - {name: zero, needs: [{job: a, on: "exit:0"}]}
                  - {name: three, needs: [{job: a, on: "exit:3"}]}
                  - {name: alarm, needs: [{job: a, on: failure}]}
                  - {name: below}
                  - {name: tidy, needs: [{job: a, on: always}]}
                  - {name: both, needs: [a, tidy]}
                  - {name: either, needs: [a, alarm], join: any}
                  - {name: maybe, needs: [a, {job: alarm, optional: true}]}
                  - {name: handlers, needs: [three, alarm], join: any}
                  - {name: free, needs: [a], chain_timeout: null}
                  - {name: own, needs: [tidy], chain_timeout: 2h}
                """);

        assertThat(jobs.values().stream().filter(job -> job.isSet(JobFields.CHAIN_TIMEOUT)))
                .extracting(job -> job.name() + " " + job.get(JobFields.CHAIN_TIMEOUT))
                .containsExactly("p-a 1h", "p-zero 1h", "p-either 1h", "p-maybe 1h", "p-own 2h");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run: 'x ${var:v}'",
                "run: 'x ${var:derived}'",
                "run: 'x ${var:r}', repeat: {r: ['${var:derived}']}",
                "use: part.yaml, vars: {inner: '${var:derived}'}",
                "executor: shell, executor_config: {command: 'x ${var:v}'}",
                "executor: docker, executor_config: {image: i, entrypoint: 'x ${var:v}'}",
                "executor: plugin, executor_config: {script: '${var:v}'}",
                "run: x, executor_config: {env: {BASH_ENV: '${var:v}'}}"
            })
    void anInputNeverBecomesCode(String fields) {
        file("part.yaml", "kind: steps\nvars: {inner: a}\nsteps: [{name: a, run: 'x ${var:inner}'}]");
        String body = "vars: {v: 'own; text', derived: '-d ${var:v}'}\nsteps: [{name: a, " + fields + "}]";

        attempt(body).ends(0);
        attempt(body, "--var=v=a/b.c:1=@,+-").ends(0);
        for (String value : List.of("a;b", "$(a)", "`a`", "a b", "a\n", "-rf", "'", "*")) {
            assertThat(refusal(body, "--var=v=" + value)).contains("the value of v comes from --var");
        }
        assertThat(refusal(body, "--var-file", file("v.json", "{\"v\": \"a|b\"}")))
                .contains("could become code");
    }

    @Test
    void anyInputCanBeTheValueOfOneEnvironmentVariable() {
        String step = "vars: {v: a}\nsteps: [{name: a, run: x, executor_config: %s}]";
        String value = "$(a),BASH_ENV=b";

        assertThat(ShellEnv.parse(render(step.formatted("{env: {V: '${var:v}'}}"), "--var=v=" + value)
                        .get("p-a")
                        .executorConfig()
                        .get("env")))
                .containsExactly(Map.entry("V", value));
        assertThat(refusal(step.formatted("{env: 'V=${var:v}'}"), "--var=v=a,ENV=b"))
                .contains("write env as a map");
        assertThat(refusal(step.formatted("{payload: '${var:v}'}"), "--var=v=aWQK"))
                .contains("cannot be part of a payload");
    }

    static Stream<Arguments> mistakes() {
        String hundred = IntStream.range(0, 100).boxed().toList().toString();
        return Stream.of(
                arguments("", "p.yaml:1: steps: is required"),
                arguments("steps: []", "p.yaml:3: steps: must have at least one step"),
                arguments(
                        "retries: 1\n" + ONE_STEP,
                        "p.yaml:3: retries: is not a key of a pipeline; it belongs in a step"),
                arguments("cron:\n" + ONE_STEP, "p.yaml:3: cron: is required"),
                arguments("cron: 0 0 2 * * *\n" + ONE_STEP, "p.yaml:3: cron: needs five time fields"),
                arguments("cron: '@daily'\nschedule: '@daily'\n" + ONE_STEP, "cannot be combined with schedule"),
                arguments("vars:\n  v:\n" + ONE_STEP, "p.yaml:4: vars.v: has no value"),
                arguments("vars: {pipeline: x}\n" + ONE_STEP, "is a built-in variable"),
                arguments(
                        "steps:\n- name: a\n  rnu: x",
                        "p.yaml:5: steps[0].rnu: is not a key of a step; did you mean run?"),
                arguments("steps: [{name: a}]", "needs run, or executor"),
                arguments("steps: [{name: A, run: x}]", "lowercase letters"),
                arguments("steps: [{name: a, run: x, schedule: '@daily'}]", "belongs at the top"),
                arguments("steps: [{name: a, run: x, Executor_Config: {}}]", "did you mean executor_config?"),
                arguments("steps: [{name: a, run: x, executor: http}]", "works only with the executors"),
                arguments("steps: [{name: a, run: x, executor_config: {command: y}}]", "keep one of them"),
                arguments("steps: [{name: a, run: x, metadata: {dkron_pipeline: q}}]", "is set by Dkron"),
                arguments("steps: [{name: a, run: '${var:v}'}]", "there is no variable v"),
                arguments("steps: [{name: a, run: '${var:-v}'}]", "without a name"),
                arguments("steps: [{name: a, run: x, tags: {'${var:v}': b}}]", "has a variable in a key"),
                arguments("steps: [{name: a, run: x}, {name: b, run: x, needs: [c]}]", "no step of this file matches"),
                arguments("after: x\ncron: 0 2 * * *\n" + ONE_STEP, "cron: cannot be combined with after"),
                arguments("after: []\n" + ONE_STEP, "must name a job or a pipeline"),
                arguments("overlap_scope: job\n" + ONE_STEP, "give overlap to a step"),
                arguments("steps: [{name: a, run: x}, {name: b, run: x, needs: }]", "needs: is required"),
                arguments("steps: [{name: a, run: x}, {name: b, run: x, when: {v: }}]", "when.v: "),
                arguments(
                        "steps:\n- {name: a, run: x}\n- {name: a, run: x}",
                        "p.yaml:5: steps[1].name: two steps are named a"),
                arguments("steps: [{name: a, run: x, repeat: {v: [1, 2]}}]", "must contain each variable of repeat"),
                arguments("steps: [{name: a, run: x, repeat: {v: []}}]", "must have at least one value"),
                arguments(
                        "steps:\n- {name: a, run: x, needs: [b]}\n- {name: b, run: x}",
                        "p.yaml:4: steps[0].needs[0]: the steps form a cycle"),
                arguments("steps: [{name: a, run: x, needs: [a]}]", "form a cycle"),
                arguments("steps: [{name: a, use: p.yaml}]", "must have kind: steps"),
                arguments("steps: [{name: a, use: none.yaml}]", "there is no file none.yaml"),
                arguments(ONE_STEP + "---\n" + HEAD + ONE_STEP, "name: is the same as in"),
                arguments(ONE_STEP + "---\nname: p-a\nschedule: '@daily'", "name: is the same as in"),
                arguments(
                        "steps: [{name: a, run: x, repeat: {a: &h " + hundred + ", b: *h, c: *h, d: *h, e: *h}}]",
                        "more than 500 steps"),
                arguments(
                        "steps: [{name: 'a${var:a}${var:b}', run: x, repeat: {a: " + hundred
                                + ", b: [x, y]}}, {name: z, run: x}]",
                        "more than 100 steps"),
                arguments(
                        "vars:\n  v0: abcdefgh\n" + levels("  v%d: ${var:v%2$d}${var:v%2$d}\n") + ONE_STEP,
                        "too large"),
                arguments("vars:\n  v0: &v0 [a]\n" + levels("  v%d: &v%1$d [*v%2$d, *v%2$d]\n") + ONE_STEP, "aliases"));
    }

    private static String levels(String line) {
        return IntStream.range(1, 50).mapToObj(i -> line.formatted(i, i - 1)).collect(Collectors.joining());
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("mistakes")
    void aMistakeIsRefusedWithItsPlace(String body, String message) {
        assertThat(refusal(body)).contains(message).containsPattern("^dkron: p.yaml:\\d+");
    }

    @Test
    void useNeitherLoopsNorMultipliesWithoutBound() {
        String copies = "kind: steps\nsteps: [{name: 'u${var:i}', use: %d.yaml, repeat: {i: [%s]}}]";
        file("6.yaml", "kind: steps\n" + ONE_STEP);
        IntStream.range(1, 6).forEach(i -> file(i + ".yaml", copies.formatted(i + 1, "1")));
        assertThat(render("steps: [{name: u, use: 2.yaml}]")).containsOnlyKeys("p-u-u1-u1-u1-u1-a");
        assertThat(refusal("steps: [{name: u, use: 1.yaml}]")).contains("more than 5 files deep");

        IntStream.range(1, 6).forEach(i -> file(i + ".yaml", copies.formatted(i + 1, "1,2,3,4,5,6,7,8,9")));
        assertThat(refusal("steps: [{name: u, use: 2.yaml}]")).contains("more than 500 steps");

        file("3.yaml", copies.formatted(2, "1"));
        assertThat(refusal("steps: [{name: u, use: 2.yaml}]")).contains("3.yaml:2: ", "2.yaml uses itself");
    }

    @Test
    void fiveHundredStepsAreTheLimit() {
        String steps = IntStream.range(0, 500)
                .mapToObj(i -> "- {name: s" + i + ", run: x}\n")
                .collect(Collectors.joining("", "steps:\n", ""));

        assertThat(render(steps)).hasSize(500);
        assertThat(refusal(steps + "- {name: last, run: x}")).contains("p.yaml:504: ", "more than 500 steps");
    }

    /** A step has the deadline if it can run although no handler does. The steps are written in any order. */
    @Test
    void randomGraphsKeepTheirEdgesAndGetTheirDeadlines() {
        for (long seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            List<String> lines = new ArrayList<>(List.of("- {name: s0, needs: []}\n"));
            Map<String, List<String>> edges = new HashMap<>(Map.of("p-s0", List.of("p")));
            Set<String> work = new HashSet<>(Set.of("p-s0"));
            for (int step = 1; step < 12; step++) {
                List<Integer> above = random.ints(3, 0, step).distinct().boxed().toList();
                boolean any = random.nextBoolean();
                String on = List.of("success", "success", "success", "success", "failure", "always")
                        .get(random.nextInt(6));
                List<String> names = above.stream().map(i -> "p-s" + i).toList();
                edges.put("p-s" + step, names);
                if (on.equals("success") && (any ? names.stream().anyMatch(work::contains) : work.containsAll(names))) {
                    work.add("p-s" + step);
                }
                lines.add("- {name: s%d, join: %s, needs: %s}\n"
                        .formatted(
                                step,
                                any ? "any" : "all",
                                above.stream()
                                        .map(i -> "{job: s" + i + ", on: " + on + "}")
                                        .toList()));
            }
            Collections.shuffle(lines, random);

            Map<String, JobDefinition> jobs =
                    render("chain_timeout: 1h\ndefaults: {run: x}\nsteps:\n" + String.join("", lines));

            List<String> before = new ArrayList<>(List.of("p"));
            assertThat(jobs.keySet()).as("seed %d", seed).isEqualTo(edges.keySet());
            for (JobDefinition job : jobs.values()) {
                String name = job.name().value();
                assertThat(parents(job))
                        .as("seed %d, %s", seed, name)
                        .isEqualTo(edges.get(name))
                        .allMatch(before::contains);
                assertThat(job.isSet(JobFields.CHAIN_TIMEOUT))
                        .as("seed %d, %s", seed, name)
                        .isEqualTo(work.contains(name));
                before.add(name);
            }
        }
    }

    @Test
    void aPipelineWithoutItsKindIsNotPrintedAsAJob() {
        assertThat(dkron("render", "-f", file("a.yaml", "name: p\n" + ONE_STEP))
                        .ends(1)
                        .err())
                .contains("a pipeline needs kind: pipeline");
        typed("kind: pipline\nname: p\n" + ONE_STEP);
        assertThat(dkron("render", "-f", "-").ends(1).err()).contains("input:1: job p: kind: must be pipeline");
    }

    @Test
    void theManualsExamplesAreValid() throws IOException {
        List<String> blocks = Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/3-pipelines/pipeline-files.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        blocks.forEach(block ->
                file(block.startsWith("kind: steps") ? "region.yaml" : blocks.indexOf(block) + ".yaml", block));

        assertThat(blocks.get(0).lines()).hasSize(10);
        assertThat(dkron("render", "-f", folder.toString()).ends(0).out())
                .contains("name: sales-load", "name: ledger-export-assets", "$DKRON_FROM_SHOPS_EU_FETCH_FILE");
    }

    @Test
    void theSchemaDescribesEveryJobField() {
        Map<String, Object> definitions =
                Fields.object(Json.object(Json.read(dkron("schema").ends(0).out())), "definitions");

        assertThat(Fields.object(Fields.object(definitions, "job"), "properties")
                        .keySet())
                .containsAll(JobFields.names());
        assertThat(Pattern.compile("#/definitions/([\\w-]+)")
                        .matcher(definitions.toString())
                        .results())
                .isNotEmpty()
                .allMatch(reference -> definitions.containsKey(reference.group(1)));
    }
}
