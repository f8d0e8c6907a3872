package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What job files and pipeline files accept as {@code run} and as a command. */
class ScriptFilesTest extends CommandTest {
    private static final String COMMAND = "executor: shell\nexecutor_config:\n  command: ";

    private Result job(String fields) {
        return dkron("render", "-f", file("job.yaml", "name: a\nschedule: '@manually'\n" + fields));
    }

    private Result step(String fields) {
        return dkron(
                "render",
                "-f",
                file("p.yaml", "kind: pipeline\nname: p\nvars: {x: 1}\nsteps:\n- name: a\n" + fields.indent(2)));
    }

    @Test
    void runIsStoredAsItWasWritten() {
        dkron("apply", "-f", file("a.yaml", "name: a\nschedule: '@manually'\nrun: |\n  #!/bin/bash\n  a | b\n"))
                .ends(0);

        assertThat(server.job("a").executor()).isEqualTo("shell");
        assertThat(server.job("a").executorConfig()).containsOnlyKeys("script").containsValue("#!/bin/bash\na | b\n");
    }

    @Test
    void theExportOfACommandWithAPipeIsAppliedUnchanged() {
        server.store("""
                {"name":"a","schedule":"@manually","executor":"shell","executor_config":{"shell":"true","command":"a | b"}}""");
        String exported = dkron("job", "get", "a", "-o", "yaml").ends(0).out();

        dkron("apply", "-f", file("a.yaml", exported)).ends(0);
        assertThat(server.job("a").executorConfig()).containsEntry("command", "a | b");
    }

    static Stream<Arguments> ambiguous() {
        return Stream.of(
                arguments("run: a\n  b", "run: is written on several lines"),
                arguments("run: 'a\n  b'", "run: is written on several lines"),
                arguments("run: \"a\n  b\"", "run: is written on several lines"),
                arguments("run: >\n  a\n  b", "run: is written on several lines"),
                arguments("run: >-\n  a\n\n  b\n\nretries: 1", "run: is written on several lines"),
                arguments("run: ''", "run: is empty"),
                arguments("run: ! grep -q ERROR log", "run: begins with !"),
                arguments("run: #!/bin/bash\n  a", "run: begins with a #! line"),
                arguments("run:\n  #!/bin/bash\n  a", "run: begins with a #! line"),
                arguments("run: '#!/bin/sh a'", "run: needs an interpreter"),
                arguments("run: a\nexecutor: http", "run: works only with"),
                arguments("run: a\nexecutor_config: {script: b}", "run: cannot be combined"),
                arguments(
                        "executor: shell\nexecutor_config:\n  script: a\n    b", "script: is written on several lines"),
                arguments(COMMAND + "a\n    b\n  shell: true", "command: is written on several lines"),
                arguments(COMMAND + "\"#!/bin/bash\\na\"\n  shell: true", "command: begins with #!"),
                arguments(COMMAND + "|\n    a\n    b", "command: has several lines"),
                arguments(COMMAND + "a | b\n  shell: true", "command: has a pipe"),
                arguments(COMMAND + "a; b\n  shell: true\nlast_command_decides: false", "command: has a pipe"),
                arguments(COMMAND + "|\n    a\n    b\n  shell: true", "command: has a pipe"),
                arguments(COMMAND + "touch $DKRON_JOB", "command: has a $DKRON_ variable"),
                arguments(COMMAND + "touch \"it's ${DKRON_JOB}\"", "command: has a $DKRON_ variable"));
    }

    @ParameterizedTest
    @MethodSource("ambiguous")
    void codeWithTwoReadingsIsRefused(String fields, String error) {
        assertThat(job(fields).ends(1).err()).contains(error);
        assertThat(step(fields).ends(1).err()).contains(error);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run:\n  a\n\nretries: 1",
                "run: >\n  a\n\n\nretries: 1",
                "run: \"a\\nb\"",
                "run: '! a'",
                "run: !!str a",
                "run: a\ndescription: >\n  a\n  b",
                COMMAND + "|\n    a",
                COMMAND + "|\n    a\n    b $DKRON_JOB\n  shell: true\nlast_command_decides: true",
                COMMAND + "a 'b;c' \"d|e\" && f || g\n  shell: true",
                COMMAND + "|\n    sh -c 'a\n    b $DKRON_JOB'",
                "run: a ${x} ${HOME}\nexecutor_config: {env: {x: 2}}"
            })
    void codeWithOneReadingIsAccepted(String fields) {
        job(fields).ends(0);
        step(fields).ends(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run: a ${x}",
                "run: a ${x:-2}",
                "run: a\nexecutor_config: {env: {x: 'b${x}'}}",
                "run: a\nowner: b${x}"
            })
    void aVariableOfTheFileNeedsItsPrefix(String fields) {
        assertThat(step(fields).ends(1).err()).contains("is written ${var:x}");
    }

    @Test
    void aVariableDoesNotHideJoinedLines() {
        assertThat(step("run: a ${var:x}\n  b").ends(1).err()).contains("p.yaml:6", "several lines");
    }
}
