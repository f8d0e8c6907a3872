package io.dkron.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is said of a shell job's command when it is saved. */
class ShellDoubtsTest {
    private static List<String> doubts(String command, String shell) {
        return JobRules.doubts(
                        JobDefinition.named("a")
                                .executor("shell")
                                .executorConfig(Map.of("command", command, "shell", shell))
                                .build(),
                        "shell"::equals)
                .stream()
                .map(Problem::message)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"#!/bin/bash\nls", "\n#!/usr/bin/env python3\nprint(1)", "#!/bin/sh -e\nls"})
    void anInterpreterLineWithoutEffectIsDoubted(String command) {
        assertThat(doubts(command, "true")).singleElement().asString().contains("#! line has no effect");
        assertThat(doubts(command, "false")).singleElement().asString().contains("#! line has no effect", "fail");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#!/bin/sh\nls", "#! /usr/bin/env sh\r\nls\r\n", "cat >a <<E\n#!/bin/bash\nE"})
    void aHarmlessInterpreterLineIsNot(String command) {
        assertThat(doubts(command, "true")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '!',
            quoteCharacter = '`',
            value = {
                "date >> /tmp/x 2>&1!'>' needs a shell",
                "ls | wc -l!'|' needs a shell",
                "cd /tmp && ls!'&' needs a shell",
                "a; b!';' needs a shell",
                "sort < x!'<' needs a shell",
                "(ls)!'(' needs a shell",
                "echo it's!the last ' is not closed",
                "echo \"a!the last \" is not closed",
                "echo \\!a single \\ at the end",
                "cd /tmp!cd works only in a shell",
                "TOKEN=secret ./run!TOKEN=… works only in a shell",
                "ls $HOME \"${TMP}/x\" *.log ~/a `id`!nothing expands $HOME, ${TMP}, *, ~, `",
            })
    void whatNeedsAShellAndHasNoneIsDoubted(String command, String doubt) {
        assertThat(doubts(command, "false")).singleElement().asString().contains(doubt);
        assertThat(doubts(command, "true")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/opt/backup.sh --to 's3://a/$b/*' \\$x \\* a~b",
                "awk '{print $1; exit}' /etc/passwd",
                "curl \"http://h/?a=1&b=*\" --data 5$",
                "find /var/log -name \"*.gz\"",
            })
    void whatMeansTheSameWithoutAShellIsNot(String command) {
        assertThat(doubts(command, "")).isEmpty();
    }

    /** Whoever saves it must not keep the server busy. */
    @Timeout(60)
    @Test
    void whatIsLongIsReadInOnePass() {
        int length = 40_000;
        for (String part :
                List.of("x", "${", "$x", "~ ", "a=", "a=b,", "\n", "\r", "\r\n", " ", ",", "\\$", "=", "\na=b")) {
            String text = part.repeat(length);
            doubts("a" + text, "false");
            doubts("a" + text, "true");
            ShellEnv.doubts("A=" + text, doubt -> {});
            ShellEnv.doubts(text, doubt -> {});
        }
    }

    @Test
    void aScriptOfWindowsIsReadByItsLines() {
        assertThat(ShellScript.unixLines("cd /tmp\r\npwd\r\n")).isEqualTo("cd /tmp\npwd\n");
        assertThat(ShellScript.unixLines("pwd\r")).isEqualTo("pwd");
        assertThat(doubts("cd /tmp\r\npwd\r\n", "true")).isEmpty();
        String mixed = "cat <<X\na\r\nX";
        assertThat(ShellScript.unixLines(mixed)).isEqualTo(mixed);
        assertThat(doubts(mixed, "true")).singleElement().asString().startsWith("line 2 of the command ends with");
    }

    @Test
    void aJobForWindowsIsJudgedByTheRulesOfWindows() {
        JobDefinition job = JobDefinition.named("a")
                .executor("shell")
                .tags(Map.of("dkron_os", "windows:1"))
                .executorConfig(Map.of("command", "robocopy %TEMP% *.log D:\\", "su", "anna"))
                .build();

        assertThat(JobRules.doubts(job, "shell"::equals))
                .extracting(Problem::message)
                .satisfiesExactly(
                        text -> assertThat(text).contains("nothing expands %TEMP%:"),
                        text -> assertThat(text).contains("su needs Linux"));
    }
}
