package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.PythonLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A Django project commits 2,000 orders through two outages of Dkron and kills of its web process. Its own tables judge. The
 * outbox has the definition that the Java library ships.
 */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class DjangoOutageIT {
    private static final String TABLES = """
            CREATE TABLE progress (allowed INT);
            INSERT INTO progress VALUES (0);
            CREATE SEQUENCE numbers;
            CREATE TABLE orders (n BIGINT PRIMARY KEY);
            CREATE TABLE runs (n BIGINT)""";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final List<Process> processes = new ArrayList<>();
    private Map<String, String> environment = Map.of();

    private ConditionFactory await(String what) {
        return Awaitility.await(what + "; the logs are in " + folder)
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(100));
    }

    @AfterEach
    void endTheProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void everyCommittedOrderRunsOnceAndNoOtherDoes() throws Exception {
        try (OutboxDatabase database = new OutboxDatabase();
                DkronProcess dkron = DkronProcess.in(Files.createDirectory(folder.resolve("dkron")))
                        .start()) {
            database.execute(TABLES);
            environment = Map.of("POSTGRES", database.machine(), "DKRON_SERVERS", dkron.url());
            assertThat(django("migrate", "--fake-initial").waitFor()).isZero();
            django("dkron_worker");
            Process web = web();

            allow(database, 600);
            await("the first runs").until(() -> database.count("runs") >= 100);
            dkron.terminate();
            allow(database, 1_200);
            await("orders during the outage").until(() -> database.count("orders") >= 800);
            web.destroyForcibly().waitFor();
            web = web();
            await("more orders").until(() -> database.count("orders") >= 1_200);
            dkron.start();

            await("work in the backlog").until(() -> database.count("runs") >= 700);
            dkron.kill();
            allow(database, 2_000);
            await("the last orders").until(() -> database.count("orders") >= 2_000);
            web.destroyForcibly().waitFor(); // so the worker alone has to send what is left
            assertThat(database.rows()).isGreaterThanOrEqualTo(800);
            dkron.start();

            await("every task").until(() -> database.rows() == 0 && isIdle(dkron));
            assertThat(database.numbers("SELECT n FROM runs ORDER BY n"))
                    .hasSize(2_000)
                    .isEqualTo(database.numbers("SELECT n FROM orders ORDER BY n"))
                    .noneMatch(order -> order % 5 == 0);
        }
    }

    private static boolean isIdle(DkronProcess dkron) {
        var counts = dkron.api()
                .get("/v1/jobs/shop-shop-tasks-ship/tasks?limit=1")
                .json()
                .path("counts");
        return counts.path("scheduled").asInt(1) + counts.path("running").asInt(1) == 0;
    }

    private static void allow(OutboxDatabase database, int orders) throws SQLException {
        database.execute("UPDATE progress SET allowed = " + orders);
    }

    private Process web() throws IOException {
        return django("shell", "-c", "import web");
    }

    private Process django(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(PythonLibrary.python(), "-m", "django"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(Distribution.root()
                        .resolve("dkron-tests/src/test/resources/django")
                        .toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(processes.size() + "-" + arguments[0] + ".log")
                        .toFile());
        builder.environment().putAll(environment);
        builder.environment()
                .putAll(Map.of(
                        "DJANGO_SETTINGS_MODULE", "settings",
                        "PYTHONDONTWRITEBYTECODE", "1",
                        "PYTHONPATH", PythonLibrary.folder().resolve("src").toString()));
        processes.add(builder.start());
        return processes.getLast();
    }
}
