package io.dkron.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunResult;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.job.SecretValues;
import io.dkron.core.json.Json;
import io.dkron.core.store.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the programs are shell scripts")
class ProgramLoginTest extends ConnectionFixture {
    private static final String V1 = "client.authentication.k8s.io/v1";
    private static final String EXEC = "apiVersion: " + V1 + ", command: ./login, interactiveMode: Never";
    private static final String HANG = "sleep 600 & echo $$ $! > pids.new; mv pids.new pids; wait";

    private Optional<KubernetesExecutor> executor = Optional.empty();

    @AfterEach
    void disconnect() {
        executor.ifPresent(KubernetesExecutor::disconnect);
    }

    /** The script counts its starts in the file {@code starts}, and has their number in {@code $n}. */
    private void program(String script) throws IOException {
        Path file = write(
                "login", "#!/bin/sh\ncd '" + folder + "'; echo >> starts; n=$(($(wc -l < starts)))\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
        configure("exec: {" + EXEC + "}");
    }

    /** @param status with single quotes for double ones */
    private static String print(String status) {
        return ("echo \"{'apiVersion': '" + V1 + "', 'kind': 'ExecCredential', 'status': {" + status + "}}\"")
                .replace("'", "\\\"");
    }

    private List<ProcessHandle> awaitHangingProcesses() throws IOException {
        await().until(() -> Files.exists(folder.resolve("pids")));
        return List.of(Files.readString(folder.resolve("pids")).strip().split(" ")).stream()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .toList();
    }

    /** A zombie counts as alive, but has no command. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    private static void awaitEnd(List<ProcessHandle> processes) {
        await().until(() -> processes.stream().noneMatch(ProgramLoginTest::isRunning));
    }

    @ParameterizedTest
    @ValueSource(strings = {V1, V1 + "beta1"})
    void aProgramMayWarnAndGetsItsArgumentsAndVariables(String version) throws Exception {
        program("yes warning | head -n 20000 >&2; cat; echo \"$KUBERNETES_EXEC_INFO\" > info\n"
                + print("'token': '$1-$2-$TEAM'").replace(V1, version));
        configure("exec: {" + EXEC.replace(V1, version) + ", args: ['a b', '$HOME;'], env: [{name: TEAM, value: x}]}");

        assertThat(call().authorization()).isEqualTo("Bearer a b-$HOME;-x");
        assertThat(Json.read(Files.readString(folder.resolve("info"))))
                .isEqualTo(
                        Map.of("apiVersion", version, "kind", "ExecCredential", "spec", Map.of("interactive", false)));
    }

    @Test
    void aProgramOnThePathIsToldOfTheClusterIfItAsks() throws Exception {
        program("echo \"$KUBERNETES_EXEC_INFO\" > info\n" + print("'token': 't'"));
        write(
                "kubeconfig",
                kubeconfig(
                        "127.0.0.1",
                        TRUSTING
                                + ", extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: a}}]",
                        "exec: {apiVersion: " + V1 + ", command: sh, args: ['" + folder.resolve("login")
                                + "'], provideClusterInfo: true}"));

        call();

        assertThat(Json.object(Json.readObject(Files.readAllBytes(folder.resolve("info")))
                                .get("spec"))
                        .get("cluster"))
                .isEqualTo(Map.of(
                        "server", "https://127.0.0.1:" + server.port(),
                        "certificate-authority-data",
                                Base64.getEncoder().encodeToString(Files.readAllBytes(ca.certificate())),
                        "config", Map.of("audience", "a")));
    }

    @Test
    void aTokenIsKeptUntilItIsRejected() throws Exception {
        program(print("'token': 't$n', 'expirationTimestamp': '2999-01-01T00:00:00+01:00'"));
        await().during(Duration.ofMillis(1200))
                .until(() -> call().authorization().equals("Bearer t1"));

        server.acceptOnly("t2");

        assertThat(call().authorization()).isEqualTo("Bearer t2");
    }

    @Test
    void anExpiredCertificateOfAProgramIsReplaced() throws Exception {
        for (String name : List.of("1", "2")) {
            TestCa.Issued issued = ca.issue(name);
            Map<String, String> status = Map.of(
                    "clientCertificateData", Files.readString(issued.certificate()),
                    "clientKeyData", Files.readString(issued.key()),
                    "expirationTimestamp", name.equals("1") ? "2001-01-01T00:00:00Z" : "2999-01-01T00:00:00Z");
            Files.write(
                    folder.resolve(name),
                    Json.write(Map.of("apiVersion", V1, "kind", "ExecCredential", "status", status)));
        }
        program("cat $n");

        assertThat(call().client()).isEqualTo("CN=1");
        await().until(() -> call().client().equals("CN=2"));
    }

    @Test
    void aFailureIsTemporaryOnceTheLoginHasWorked() throws Exception {
        program("[ $n = 2 ] && exit 1\n" + print("'token': 't$n'"));
        call();
        server.acceptOnly("t3");

        assertThat(failure()).hasMessageContaining("exit status 1").matches(ApiException::isTemporary);
        await().ignoreExceptions().until(() -> call().authorization().equals("Bearer t3"));
    }

    @Test
    void aFailureShowsItsCauseInTheLogAndATokenNowhere() throws Exception {
        program(print("'token': '" + SECRET + "'") + "; echo \"session expired: " + SECRET
                + " $PIN token=abc1\" >&2; exit 3");
        configure("exec: {" + EXEC.replace("./login", folder + "/login") + ", env: [{name: PIN, value: hunter2}]}");
        List<String> logged = new CopyOnWriteArrayList<>();
        Handler recorder = new Handler() {
            @Override
            public void publish(LogRecord record) {
                logged.add(new SimpleFormatter().format(record));
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger.getLogger("").addHandler(recorder);
        try {
            assertThat(failure())
                    .hasMessageContaining("login has failed with exit status 3")
                    .hasMessageNotContaining(SECRET);
        } finally {
            Logger.getLogger("").removeHandler(recorder);
        }

        assertThat(String.join("\n", logged)).contains("session expired").doesNotContain(SECRET, "hunter2", "abc1");
        assertThat(server.requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            echo SECRET                  |         |                                  | has printed no ExecCredential
            echo '{"token": "SECRET'     |         |                                  | has printed no ExecCredential
            yes SECRET                   |         |                                  | has printed 1 MiB
            'token': ''                  |         |                                  | neither a token nor a certificate
            'clientKeyData': 'SECRET'    |         |                                  | neither a token nor a certificate
            'expirationTimestamp': 'now' |         |                                  | RFC 3339
            'token': 'SECRET'            | /v1     | /v1beta1                         | another apiVersion
            'token': 'SECRET'            | /v1     | /v1alpha1                        | v1alpha1"; supported are
            'token': 'SECRET'            | Never   | Always                           | interactiveMode Always
            'token': 'SECRET'            | ./login | ./gone, installHint: install it  | install it
            'token': 'SECRET'            | command | installHint                      | exec has no command
            """)
    void aProgramThatCannotWorkIsRefusedByName(String script, String part, String replacement, String message)
            throws Exception {
        program((script.startsWith("'") ? print(script) : script).replace("SECRET", SECRET));
        if (part != null) {
            configure("exec: {" + EXEC.replace(part, replacement) + "}");
        }

        assertThat(failure())
                .hasMessageContaining(message)
                .hasMessageNotContaining(SECRET)
                .matches(refusal -> !refusal.isTemporary());
        assertThat(server.requests).isEmpty();
    }

    @Test
    void aProgramThatHangsIsKilledWithItsChildren() throws Exception {
        program(HANG);
        cluster = connect(new ConnectionTimeouts(NEVER, Duration.ofSeconds(1), NEVER, NEVER));

        await().untilAsserted(
                        () -> { // on a busy machine, the limit can pass before the program has started
                            assertThat(failure())
                                    .hasMessage("the login program ./login has not ended within 1s")
                                    .matches(ApiException::isTemporary);
                            assertThat(folder.resolve("pids")).exists();
                        });

        awaitEnd(awaitHangingProcesses());
    }

    @Test
    void closingTheConnectionKillsTheProgram() throws Exception {
        program(HANG);
        Future<ApiException> call = threads.submit(this::failure);
        List<ProcessHandle> processes = awaitHangingProcesses();

        cluster.close();

        awaitEnd(processes);
        await().until(call::isDone);
    }

    @Test
    void eachRunCanBeCancelledDuringALoginAndTheLastOneEndsIt() throws Exception {
        program(HANG);
        Run first = start(1, Optional.empty());
        Run second = start(2, Optional.empty());
        List<ProcessHandle> processes = awaitHangingProcesses();
        await().until(() -> waitingRuns() == 2);

        second.stop(Run.StopReason.CANCEL);
        assertThat(result(second).error()).isEqualTo("cancelled: the login program ./login has not ended");
        assertThat(processes).hasSize(2).allMatch(ProgramLoginTest::isRunning);

        first.stop(Run.StopReason.CANCEL);
        assertThat(result(first).termination().reason()).contains(Reason.CANCELLED);
        awaitEnd(processes);
        assertThat(server.requests).isEmpty();
    }

    private static long waitingRuns() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getState() == Thread.State.TIMED_WAITING)
                .filter(thread -> List.of(thread.getValue()).toString().contains("JobCreator.attempt"))
                .count();
    }

    @Test
    void aRunTimesOutDuringTheRenewalOfALogin() throws Exception {
        program("[ $n = 1 ] || { " + HANG + "; }\n" + print("'token': 'old'"));
        server.acceptOnly("new");

        RunResult result = result(start(1, Optional.of(Duration.ofSeconds(2))));

        assertThat(result.termination().reason()).contains(Reason.TIMEOUT);
        if (Files.exists(folder.resolve("pids"))) { // on a busy machine, the run can time out sooner
            awaitEnd(awaitHangingProcesses());
        }
    }

    private static RunResult result(Run run) {
        CompletableFuture<RunResult> result = run.result().toCompletableFuture();
        await().atMost(ConnectionTimeouts.DEFAULT.login().minusSeconds(10)).until(result::isDone);
        return result.join();
    }

    private Run start(int number, Optional<Duration> timeout) {
        executor = executor.or(() -> Optional.of(new KubernetesExecutor(
                KubernetesPolicy.of(List.of("batch"), List.of()), Optional.of(folder.resolve("kubeconfig")))));
        RunOrder order = new RunOrder(
                new ExecutionId(number, "n1"),
                new RunKey("uid", "due:" + number, "n1", 1),
                new JobName("report"),
                number,
                "kubernetes",
                new TreeMap<>(Map.of("image", "app:1")),
                timeout,
                Instant.MAX,
                "",
                Optional.empty(),
                SecretValues.NONE,
                RunVariables.NONE);
        return executor.get().start(new WaitingRun(order, folder));
    }

    /** For a run that never gets a Job. */
    private record WaitingRun(RunOrder order, Path directory) implements RunContext {
        @Override
        public OutputSink output() {
            throw new UnsupportedOperationException();
        }

        @Override
        public ScheduledExecutorService workers() {
            throw new UnsupportedOperationException();
        }

        @Override
        public InstantSource clock() {
            return InstantSource.system();
        }

        @Override
        public Duration killGrace() {
            return Duration.ZERO;
        }
    }
}
