package io.dkron.tests.platform;

import static io.dkron.tests.platform.Wine.dkron;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.testing.Claims;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.DkronProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The zip under Wine: its command line, and its agent in the cluster of a Linux server, with an encryption key. */
@WholeRun
class WindowsIT {
    private static final String KEY = "--encrypt=kPpdjphiipNSsjd4QHWbkA==";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    static Path base;

    private static Wine wine;
    private static DkronProcess server;
    private static Api api;
    private static String agentCommand;
    private static Process agent;

    @BeforeAll
    static void start() throws Exception {
        wine = new Wine(base.resolve("wine"));
        server = DkronProcess.in(base.resolve("server")).with(KEY).start();
        api = server.api();
        agentCommand = dkron("agent --node-name win --data-dir \"C:\\Dkron data\" " + KEY + " --bind-addr 127.0.0.1:"
                + Claims.port() + " --rpc-port " + Claims.port() + " --join 127.0.0.1:"
                + api.get("/v1/members").json().at("/0/Port").asInt());
        startAgent();
    }

    private static void startAgent() throws IOException {
        Path log = Files.createTempFile(base, "agent", ".log");
        agent = wine.start(agentCommand, log);
        await("the agent")
                .atMost(TIMEOUT)
                .until(() -> !agent.isAlive() || Files.readString(log).contains("node ready"));
        assertThat(log).content().contains("node ready").doesNotContain(" ERROR ");
        await("its join").atMost(TIMEOUT).until(() -> statuses().equals(List.of("1", "1")));
    }

    private static List<String> statuses() {
        return api.get("/v1/members").json().findValuesAsText("Status");
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(wine).ifPresent(Wine::close);
        Optional.ofNullable(server).ifPresent(DkronProcess::close);
    }

    private static ObjectNode job(String name, String command, String... config) {
        ObjectNode job = Api.shell(name, "@manually", command);
        job.putObject("tags").put("dkron_os", "windows:1");
        ObjectNode keys = ((ObjectNode) job.get("executor_config")).put("shell", "true");
        for (int i = 0; i < config.length; i += 2) {
            keys.put(config[i], config[i + 1]);
        }
        return job;
    }

    private static String begin(ObjectNode job) {
        String name = api.save(job).get("name").asText();
        Api.Answer answer = api.post("/v1/jobs/" + name + "/run", "", "Prefer", "respond-async");
        assertThat(answer.status()).as("%s", answer).isIn(200, 202);
        return name;
    }

    private static JsonNode result(String job) {
        return await("the end of " + job)
                .atMost(TIMEOUT)
                .until(
                        () -> api.executions(job).path(0),
                        run -> run.path("state").asText().matches("success|failed|cancelled"));
    }

    private static JsonNode run(ObjectNode job) {
        return result(begin(job));
    }

    private static String cli(String arguments) throws Exception {
        Command.Outcome outcome = wine.run(dkron(arguments + " --server " + server.url()));
        assertThat(outcome.exit()).as(outcome.output()).isZero();
        return outcome.output();
    }

    /** Wine stores the owner's entry of an ACL as the permissions of user and group, and Everyone's as those of others. */
    private static void assertPrivate(String name) throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(wine.drive(name))))
                .as(name)
                .endsWith("---");
    }

    @Test
    void theLauncherFindsJavaAndPassesTheExitCodeOn() throws Exception {
        assertThat(wine.run("set PATH=%JAVA_HOME%\\bin;%PATH%\nset JAVA_HOME=\n" + dkron("version"))
                        .output())
                .contains("Dkron ", "Java 25");
        assertThat(wine.run("set JAVA_HOME=C:\\none\n" + dkron("version")).output())
                .contains("no Java found");
        assertThat(wine.run(dkron("jbo")).exit()).isEqualTo(2);
        // In the batch file's code page, these bytes are characters that the system's lacks.
        assertThat(wine.run(dkron("version ä")).output()).contains("an argument has characters");
    }

    @Test
    void aStoreCommandReportsItsOwnResultAndRemovesItsJars() throws Exception {
        String address = "127.0.0.1:" + Claims.port();

        assertThat(wine.run(dkron("store check redis://" + address)).output())
                .contains(address)
                .doesNotContain("dkron-backend-");
    }

    @Test
    void aServerAndASecondAgentOnTheSameDataAreRefused() throws Exception {
        Command.Outcome refused = wine.run(dkron("agent --server --data-dir refused --bind-addr 127.0.0.1:0"));

        assertThat(refused.exit()).isOne();
        assertThat(refused.output()).contains("WSL", "Docker").doesNotContain("too old");
        assertThat(wine.drive("refused")).doesNotExist();
        assertThat(wine.run(agentCommand).output()).containsPattern("in use by process \\d+");
    }

    @Test
    void applyReadsAFileOfNotepadAndBackupWritesAPrivateOne() throws Exception {
        Files.writeString(
                Files.createDirectory(wine.drive("my jobs")).resolve("a.yaml"),
                "\uFEFFname: applied\r\nschedule: '@manually'\r\nexecutor: shell\r\nexecutor_config:\r\n  command: C:\\Büro\\a.exe\r\n");
        cli("apply -f \"C:\\my jobs\"");
        assertThat(api.job("applied").at("/executor_config/command").asText()).isEqualTo("C:\\Büro\\a.exe");

        Files.writeString(wine.drive("a backup.gz"), "older");
        cli("backup \"C:\\a backup.gz\"");
        wine.run("echo a>ordinary.txt");

        assertThat(Command.run("gzip", "-t", wine.drive("a backup.gz").toString()))
                .isEmpty();
        assertThat(Files.getPosixFilePermissions(wine.drive("ordinary.txt"))).contains(PosixFilePermission.OTHERS_READ);
        assertPrivate("a backup.gz");
        assertPrivate("Dkron data");
        assertPrivate("Dkron data/node.properties");
    }

    @Test
    void aScriptSucceedsWithItsTextResultAndSecret() throws Exception {
        Files.writeString(wine.drive("secret.txt"), "pässword-日€Ł9“aＢc–d\r\n");
        cli("secret set pw <C:\\secret.txt");
        Path cwd = Files.createDirectory(wine.drive("Büro 1"));

        JsonNode run = run(job(
                "script",
                "echo Größe %A%\necho %PW%\necho x>日本.txt\necho city=Köln>\"%DKRON_RESULT%\"",
                "cwd",
                "C:\\Büro 1",
                "env",
                "A=C:\\new",
                "env_secrets",
                "PW=pw"));

        assertThat(run.get("output").asText()).isEqualTo("Größe C:\\new\n***\n");
        assertThat(run.get("success").asBoolean()).isTrue();
        assertThat(run(job("variables", "set")).get("output").asText())
                .contains("ENV_JOB_NAME")
                .doesNotContain(KEY);
        assertThat(run.at("/result/city").asText()).isEqualTo("Köln");
        assertThat(cwd.resolve("日本.txt")).exists();
    }

    @Test
    void aProgramGetsItsArgumentsAndInputUnchanged() throws IOException {
        Path source = Files.writeString(
                wine.drive("Show.java"),
                "class Show { public static void main(String[] a) throws Exception { System.out.println(String.join(\"|\", a)); System.in.transferTo(System.out); } }");
        Command.run(Path.of(System.getProperty("java.home"), "bin", "javac").toString(), source.toString());
        String value = "a\" & \\\"b %OS% \\";
        ObjectNode job = job(
                "program",
                "\"C:\\Program Files\\jdk\\bin\\java\" -XX:-PrintWarnings -cp C:/ Show 'C:\\a b\\' '' * € ${param:v}",
                "shell",
                "false",
                "payload",
                "YWJj",
                "code_page",
                "1252");
        job.putObject("params").putObject("v").put("pattern", ".*").put("default", value);

        assertThat(run(job).get("output").asText()).isEqualTo("C:\\a b\\||*|€|" + value + "\nabc");
    }

    @Test
    void failuresHaveTheirCodesAndReasons() throws IOException {
        Files.writeString(wine.drive("a b.cmd"), "@echo %~1\r\n@exit /b 3010\r\n");
        JsonNode batch = run(job("batch", "'C:\\a b.cmd' 'c d'", "shell", "false"));
        assertThat(batch.get("output").asText()).contains("c d\n");
        assertThat(batch.get("exit_code").asInt()).isEqualTo(3010);
        assertThat(batch.get("success").asBoolean()).isFalse();
        assertThat(run(job("typed", "cd \\ && \"a b.cmd\" e 2>&1"))
                        .get("exit_code")
                        .asInt())
                .isEqualTo(3010);

        assertThat(run(job("lines", "echo a\ncmd /c exit 4")).get("exit_code").asInt())
                .isEqualTo(4);
        assertThat(run(job("crash", "exit -1073741819")).toString()).contains("exit status 0xc0000005");
        assertThat(run(job("user", "echo a", "su", "anna")).toString()).contains("su needs Linux", "not-started");
    }

    @Test
    void aTimeoutEndsTheWholeTree() {
        String name = begin(job(
                "slow",
                "cmd /c start /b ping -n 6002 127.0.0.1 & cmd /c ping -n 6001 127.0.0.1 & echo x>C:\\next",
                "timeout",
                "15s"));
        await("the grandchild")
                .atMost(TIMEOUT)
                .until(() -> Command.run("ps", "-eo", "args").contains("\nping -n 6001"));

        assertThat(Command.run("ps", "-eo", "args")).containsPattern("(?i)ping.exe -n 6002");
        assertThat(result(name).get("reason").asText()).isEqualTo("timeout");
        assertThat(Command.run("ps", "-eo", "args")).doesNotContain("-n 6001", "-n 6002");
        assertThat(wine.drive("next")).doesNotExist();
    }

    @Test
    void afterACrashALiveProcessBlocksItsJobAndItsOutcomeIsUnknown() throws Exception {
        ObjectNode job = job(
                        "survivor",
                        "echo once>>C:\\starts\n:wait\nping -n 2 127.0.0.1 >nul\necho.>C:\\waiting\nif not exist C:\\go goto wait\necho.>C:\\finished")
                .put("concurrency", "forbid");
        String name = begin(job);
        String detaching = begin(
                job(
                        "detaching",
                        ":wait\nping -n 2 127.0.0.1 >nul\necho.>C:\\ready\nif not exist C:\\detach goto wait\ncmd /c start /b cmd /c C:\\orphan.cmd\nping -n 6004 127.0.0.1 >nul"));
        Files.writeString(wine.drive("orphan.cmd"), "@ping -n 6003 127.0.0.1 >nul\r\n");
        await("the other loop").atMost(TIMEOUT).until(() -> Files.exists(wine.drive("ready")));
        await("the loop").atMost(TIMEOUT).until(() -> Files.exists(wine.drive("waiting")));
        wine.run("taskkill /f /pid " + Files.readString(wine.drive("Dkron data/node.lock")));
        await("the agent's end")
                .atMost(TIMEOUT)
                .until(() -> !agent.isAlive() && !statuses().equals(List.of("1", "1")));
        Files.createFile(wine.drive("detach"));
        await("the orphan")
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(Command.run("ps", "-eo", "args")).contains("-n 6003", "-n 6004"));
        startAgent();
        assertThat(run(job("other", "echo back")).get("output").asText()).isEqualTo("back\n");
        api.post("/v1/jobs/" + detaching + "/executions/"
                + api.executions(detaching).at("/0/id").asText() + "/cancel");
        assertThat(result(detaching).get("state").asText()).isEqualTo("cancelled");
        assertThat(Command.run("ps", "-eo", "args")).doesNotContain("-n 6003", "-n 6004");

        api.save(job.put("schedule", "@every 1s"));
        await("a skipped run")
                .atMost(TIMEOUT)
                .until(() -> api.job(name).path("skipped_count").asInt() > 0);
        api.save(job.put("schedule", "@manually"));
        assertThat(api.executions(name).findValuesAsText("state")).containsExactly("running");
        Files.createFile(wine.drive("go"));

        assertThat(result(name).get("reason").asText()).isEqualTo("outcome-unknown");
        assertThat(wine.drive("finished")).exists();
        assertThat(wine.drive("starts")).hasContent("once");
    }

    @Test
    void aBackgroundProcessOutlivesItsRun() throws IOException {
        Files.writeString(
                wine.drive("later.cmd"),
                "@echo off\r\n:wait\r\nping -n 2 127.0.0.1 >nul\r\nif not exist C:\\ended goto wait\r\necho.>C:\\later\r\n");
        assertThat(run(job("background", "start /b cmd /c C:\\later.cmd"))
                        .get("success")
                        .asBoolean())
                .isTrue();
        Files.createFile(wine.drive("ended"));
        await("its work").atMost(TIMEOUT).until(() -> Files.exists(wine.drive("later")));
    }

    @Test
    void aScriptCannotHideItsFailure() {
        assertThat(run(job("shadow", "set errorlevel=0\ncmd /c exit 4"))
                        .get("exit_code")
                        .asInt())
                .isEqualTo(4);
        assertThat(run(job("preset", "echo a\ncmd /c exit 4", "env", "ERRORLEVEL=0"))
                        .get("exit_code")
                        .asInt())
                .isPositive();
        assertThat(run(job("unclosed", "echo a\nif 1==1 (\ncmd /c exit 3"))
                        .get("exit_code")
                        .asInt())
                .isEqualTo(3);
        assertThat(run(job("negative", "echo a\nexit /b -2")).get("exit_code").asInt())
                .isEqualTo(-2);
    }
}
