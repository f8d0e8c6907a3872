package io.dkron.agent.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.agent.platform.CommandInterpreter.Invocation;
import io.dkron.core.execution.RunVariables;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command lines for Windows. {@code WindowsIT} runs some of them. */
class WindowsInterpreterTest {
    private static final Charset OEM = Charset.forName("cp850");

    @TempDir
    Path folder;

    private WindowsInterpreter windows;

    @BeforeEach
    void install() throws IOException {
        for (String name : List.of("tool.exe", "cmd.exe", "powershell.exe", "run.bat", "job.ps1")) {
            Files.createFile(folder.resolve(name));
        }
        Files.writeString(folder.resolve("reads.cmd"), "@echo %dkron_param_v%\r\n");
        Files.writeString(folder.resolve("delays.bat"), "@setlocal EnableDelayedExpansion\r\n@echo %OK%\r\n");
        Path sub = Files.createDirectory(folder.resolve("sub"));
        Files.copy(folder.resolve("reads.cmd"), sub.resolve("inner.cmd"));
        Files.writeString(sub.resolve("outer.cmd"), "set \"HERE=%~dp0\"\r\n\"%here%inner\"\r\n");
        Files.writeString(
                folder.resolve("copies.cmd"),
                ":top\r\necho %B%\r\nset B=!A!\r\nset \"A=!DKRON_PARAM_V!\"\r\ngoto top\r\n");
        windows = new WindowsInterpreter(
                Path.of("cmd.exe"),
                List.of(folder.toString()),
                new CodePage(OEM, List.of(850), (text, number) -> text.getBytes(OEM)));
    }

    private Invocation resolve(String command, boolean shell, String value) throws CannotRunException {
        RunVariables variables =
                new RunVariables(new TreeMap<>(), new TreeMap<>(Map.of("v", value)), new TreeMap<>(), "");
        return windows.resolve(new CommandInterpreter.Request(
                command, shell, folder, List.of(), variables, Map.of("PW", "a&b", "OK", "a!()%"), folder));
    }

    @Test
    void backslashesStayAndQuotesAreEscaped() throws CannotRunException {
        assertThat(resolve(
                                "tool C:\\new\\t \\\\host\\share \"C:\\a b\\\\\" \"a \\\"b\" *.txt ${param:v}",
                                false,
                                "x\\\" & y\\")
                        .argv())
                .containsExactly(
                        folder + "/tool.exe",
                        "C:\\new\\t",
                        "\\\\host\\share",
                        "\"C:\\a b\\\\\"",
                        "\"a \\\"b\"",
                        "\"*.txt\"",
                        "\"x\\\\\\\" & y\\\\\"");
    }

    @Test
    void oneLineGoesToCmdAsTyped() throws CannotRunException {
        assertThat(resolve("\"a b\" %OK% & echo hi!\r\n", true, "a&b").argv())
                .containsExactly("cmd.exe", "/d", "/v:off", "/s", "/c", "\"\"a b\" %OK% & echo hi!\"");
        assertThat(resolve("echo !DKRON_PARAM_V! || exit 2", true, "a&b").argv())
                .contains("/v:on");
        assertThat(resolve("tool \"!pw!\"", true, "").argv()).contains("/v:on");
        assertThat(resolve("if exist a (tool \"%OK%\")", true, "").argv()).contains("/v:off");
    }

    @Test
    void severalLinesBecomeABatchFileThatNeedsNoCodePage() throws CannotRunException {
        Invocation invocation = resolve("echo 日本 %Größe%\n:zurück\r\necho 5%% ä", true, "");

        assertThat(folder.resolve("command.cmd"))
                .content(OEM)
                .isEqualTo("@echo off\r\nsetlocal\r\necho %_dk_text0% %Größe%\r\n:zurück\r\necho 5%% %_dk_text1%\r\n");
        assertThat(invocation.env()).isEqualTo(Map.of("_dk_text0", "日本", "_dk_text1", "ä"));
    }

    @Test
    void argumentsOfABatchFileAreQuotedForCmd() throws CannotRunException {
        assertThat(resolve("run a 'b&c' '' ${param:v}", false, "d,e").argv())
                .endsWith("\"\"" + folder + "/run.bat\" a \"b&c\" \"\" \"d,e\" && \"" + folder + "/exit.cmd\"\"");
    }

    @ParameterizedTest
    @CsvSource({
        "echo \"%DKRON_PARAM_V%\",true",
        "echo %dkron_param_v:~1%,true",
        "echo !DKRON_PARAM_V! | more,true",
        "call :x !DKRON_PARAM_V!,true",
        "run !DKRON_PARAM_V!,true",
        "echo a & reads,true",
        "reads.cmd,false",
        "sub/outer.cmd,false",
        "cd sub && inner,true",
        "copies,true",
        "call %UNSET%\\x,true",
        "tool >made.cmd & made.cmd,true",
        "run ${param:v},false",
        "cmd /c echo ${param:v},false",
        "tool cmd /c echo %DKRON_PARAM_V%,false"
    })
    void aValueNeverBecomesCodeOfCmd(String command, boolean shell) throws CannotRunException {
        assertThat(resolve(command, shell, "C:\\plain text").argv()).isNotEmpty();
        for (String value : List.of("a&b", "a|b", "a>b", "\"", "%PW%", "!PW!", "a\nb", ")", "^")) {
            assertThatThrownBy(() -> resolve(command, shell, value))
                    .as(value)
                    .hasMessageContaining("would run as code");
        }
    }

    @Test
    void powerShellTakesParametersOnlyAsArgumentsOfAFile() throws CannotRunException {
        assertThat(resolve("powershell -NoProfile -File job.ps1 ${param:v}", false, "a;b")
                        .argv())
                .endsWith("a;b");
        for (String arguments : List.of("echo", "-File", "-Command dir -File x")) {
            assertThatThrownBy(() -> resolve("powershell " + arguments + " ${param:v}", false, "a"))
                    .hasMessageContaining("PowerShell would run");
        }
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "echo %OK% !DKRON_PARAM_V!,true,change the secret OK",
                "delays,false,change the secret OK",
                "call run %OK%,true,change the secret OK",
                "if exist a (tool %OK%),true,change the secret OK",
                "echo hi,false,need \"shell\"",
                "./job.ps1,false,powershell -File",
                "run 'a\"b',false,cannot contain",
                "tool ${param:v} C:\\,false,single quotes",
                "echo %PW%,true,write !PW!"
            })
    void whatCannotRunSaysWhatToDo(String command, boolean shell, String advice) {
        assertThatThrownBy(() -> resolve(command, shell, ""))
                .isInstanceOf(CannotRunException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void namesOfVariablesIgnoreCase() {
        Map<String, String> environment = new HashMap<>(Map.of("Path", "old"));
        windows.setVariable(environment, "PATH", "new");

        assertThat(environment).isEqualTo(Map.of("PATH", "new"));
    }

    @ParameterizedTest
    @CsvSource({"Windows Server 2022,windows", "Mac OS X,macos", "Linux,linux"})
    void theTagNamesTheSystem(String javaName, String tag) {
        assertThat(Platform.nameOf(javaName)).isEqualTo(tag);
    }

    @Test
    void scriptsThatLeaveAValueToTheirProgramRun() throws Exception {
        Files.writeString(folder.resolve("sub/safe.cmd"), """
    @rem see other.cmd
    echo usage: safe.cmd
    if exist "%~dp0local.cmd" call "%~dp0local.cmd"
    if "%1"=="" call "%~dp0..\\sub\\safe.cmd" again
    call run & call :label
    set "COPY=!DKRON_PARAM_V!"
    tool "!COPY!"
    """);
        assertThat(resolve("sub\\safe", true, "a&b").argv()).endsWith("\"sub\\safe\"");
    }

    @Test
    void argumentsOfCmdGetQuotesButNoEscapes() throws CannotRunException {
        assertThat(resolve("cmd /c tool 'a b\\' '\"c d\"' * ''", false, "").argv())
                .endsWith("\"a b\\\\\"", "\"c d\"", "*", "\"\"");
    }

    @Test
    void aLongLineInAScriptIsRefused() {
        assertThatThrownBy(() -> resolve("echo a\necho " + "a".repeat(9_000), true, ""))
                .hasMessageContaining("at most 8000");
    }

    @ParameterizedTest
    @CsvSource({
        "run a,true",
        "cd sub && \"a&b.cmd\" >log 2>&1,true",
        "type run.bat,false",
        "run & tool,false",
        "run &,false",
        "run \"a,false",
        "for %a in (1 2) do tool & run,false"
    })
    void theErrorLevelIsCheckedAfterAFinalBatchFile(String line, boolean checked) throws CannotRunException {
        assertThat(resolve(line, true, "").argv())
                .endsWith("\"" + line + (checked ? " && \"" + folder + "/exit.cmd\"" : "") + "\"");
    }
}
