package io.dkron.core.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class JobScriptTest {
    @TempDir
    Path directory;

    private record Ended(int status, String output) {}

    /** As in a container, but with the script's file in the test's directory. */
    private String command(String script) {
        return JobScript.of(Map.of("script", script))
                .orElseThrow()
                .containerCommand()
                .replace("/dev/shm", directory.toString());
    }

    private Ended execute(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("/bin/sh", "-c", command)
                .redirectInput(
                        Files.writeString(directory.resolve("input"), "input\n").toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Ended(process.waitFor(), output);
    }

    private Ended run(String script) throws IOException, InterruptedException {
        return execute(command(script));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"#", "#!/bin/sh", "#!/usr/bin/env sh", "#! /bin/sh -u", "#!/bin/bash", "#!/usr/bin/env bash"})
    void everyShellStopsAtTheFirstErrorAndKeepsInputAndLineNumbers(String first) throws Exception {
        for (String failure : List.of("false", "false | cat", "x=$(false; echo)", "x=$(false | cat)")) {
            assertThat(run(first + "\ncat\n" + failure + "\necho went on")).isEqualTo(new Ended(1, "input\n"));
        }
        assertThat(run("\n" + first + "\nno-such-program").output()).containsPattern("\\b3: no-such-program");
        assertThat(run(first + "\r\nfalse || echo 'it'\\''s'\r\n")).isEqualTo(new Ended(0, "it's\n"));
    }

    @Test
    void aShellKeepsItsOptions() throws Exception {
        assertThat(run("#!/bin/sh -f\necho /*").output()).isEqualTo("/*\n");
        assertThat(run("#!/bin/bash -f\n[[ $0 == \"$BASH_SOURCE\" ]] && echo /* {1..2}")
                        .output())
                .isEqualTo("/* 1 2\n");
    }

    @Test
    void aScriptPrintsWhatItWouldInTheSystemShell() throws Exception {
        String script = "echo 'a\\tb' {1..2} $#; echo -n c; echo d | cat";

        assertThat(run(script)).isEqualTo(execute(script));
    }

    @Test
    void anotherInterpreterReadsTheScriptUnchangedAndCanReadItAgain() throws Exception {
        String script = "#!/bin/cat\necho '$HOME' `x` %s \\n\n\n";

        assertThat(run(script)).isEqualTo(new Ended(0, script));
        assertThat(run("#!/bin/sh\ntail -n 1 \"$0\"").output()).isEqualTo("tail -n 1 \"$0\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "#!/bin/sh\n"})
    void withoutPipefailOnlyAScriptWithoutAPipeRuns(String first) throws Exception {
        Ended refused = execute(withoutPipefail(command(first + "echo began\nfalse | cat")));

        assertThat(refused.status()).isEqualTo(126);
        assertThat(refused.output()).contains("Install bash").doesNotContain("began");
        assertThat(execute(withoutPipefail(command(first + "false || echo a\nfalse\necho b"))))
                .isEqualTo(new Ended(1, "a\n"));
    }

    private static String withoutPipefail(String command) {
        return command.replace("-o pipefail", "-o missing").replace("/bin/bash bash", "/no/bash");
    }

    @Test
    void aContainerNeverRunsItsOwnCommandForAnInvalidScript() {
        for (Map<String, String> config : List.of(
                Map.of("image", "a", "script", " "),
                Map.of("image", "a", "script", "#!/bin/sh"),
                Map.of("image", "a", "script", "x", "command", "y"))) {
            assertThat(ContainerConfig.parse(config).problems())
                    .extracting(Problem::field)
                    .containsExactly("script");
            assertThat(KubernetesConfig.parse(config).problems())
                    .extracting(Problem::field)
                    .containsExactly("script");
        }
        ContainerConfig valid =
                ContainerConfig.parse(Map.of("image", "a", "script", "x")).orThrow();
        assertThat(valid.entrypoint()).containsExactly("/bin/sh", "-c");
        assertThat(valid.command()).containsExactly(command("x"));
    }

    @Test
    void aJobIsCheckedWhenItIsSaved() {
        assertThatThrownBy(() -> save("'script':'x','command':'y'}")).hasMessageContaining("keep one of them");
        assertThatThrownBy(() -> save("'script':'x'},'tags':{'dkron_os':'windows:1'}"))
                .hasMessageContaining("does not run on Windows");
        assertThatThrownBy(() -> save("'script':'x ${param:n}'},'params':{'n':{'type':'integer'}}"))
                .hasMessageContaining("in a script, which would run the value as code");
        assertThat(VariableWarnings.ofParameters(save("'script':'x $DKRON_PARAM_N'}")))
                .extracting(Problem::field)
                .containsExactly("executor_config.script");
    }

    private static JobDefinition save(String rest) {
        String json = "{'name':'a','schedule':'@manually','executor':'shell','executor_config':{" + rest + "}";
        return JobJson.parse(json.replace('\'', '"').getBytes(UTF_8), JobJson.Reading.of(Profile.V4, name -> false))
                .definition();
    }
}
