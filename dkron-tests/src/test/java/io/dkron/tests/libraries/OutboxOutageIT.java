package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.DkronProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Two instances of a Spring application change 5,000 tasks through an outage of Dkron and a kill. Its own tables judge. */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class OutboxOutageIT {
    private static final Duration OUTAGE = Duration.ofMinutes(2);
    private static final String TABLES = """
            CREATE TABLE progress (step INT, allowed INT);
            INSERT INTO progress VALUES (0, 0);
            CREATE TABLE orders (n INT PRIMARY KEY, version INT, due TIMESTAMPTZ, changed TIMESTAMPTZ);
            CREATE TABLE runs (id SERIAL, n INT, version INT, instance TEXT);
            CREATE INDEX ON runs (n)""";

    /**
     * Step n schedules the task n, and cancels or replaces that of 500 steps before. An order's version is the one that must run,
     * or 0 after a cancellation. Two fifths of the tasks are in partitions, and due at once.
     */
    private static final String SHOP = """
            @org.springframework.beans.factory.annotation.Autowired org.springframework.jdbc.core.JdbcTemplate sql;
            @org.springframework.beans.factory.annotation.Autowired
            org.springframework.transaction.support.TransactionTemplate transaction;
            @org.springframework.beans.factory.annotation.Autowired DkronTasks tasks;

            @DkronTask(onLost = OnLost.RETRY, parallel = 20)
            void ship(Integer version, JobRun run) {
                sql.update("INSERT INTO runs (n, version, instance) VALUES (?, ?, ?)",
                        Integer.valueOf(run.taskKey().orElseThrow()), version, System.getenv("INSTANCE"));
            }

            @org.springframework.context.event.EventListener(
                    org.springframework.boot.context.event.ApplicationReadyEvent.class)
            void takeOrders() {
                new Thread(() -> {
                    while (true) {
                        if (!transaction.execute(status -> step())) {
                            java.util.concurrent.locks.LockSupport.parkNanos(100_000_000);
                        }
                    }
                }).start();
            }

            boolean step() {
                var next = sql.queryForList(
                        "UPDATE progress SET step = step + 1 WHERE step < allowed RETURNING step", Integer.class);
                if (next.isEmpty()) {
                    return false;
                }
                int n = next.get(0);
                var due = java.time.Instant.now().plusSeconds(90);
                if (n <= 5000) {
                    TaskRequest task = TaskRequest.of("" + n);
                    sql.update("INSERT INTO orders VALUES (?, 1, ?)", n, java.sql.Timestamp.from(due));
                    tasks.schedule("ship", n % 5 < 2 ? task.withPartition("p" + n % 100) : task.withTime(due), 1);
                }
                int earlier = n - 500;
                if (earlier > 0 && (n % 5 == 2 || n % 5 == 3)) {
                    if (n % 5 == 2) {
                        tasks.cancel("ship", "" + earlier);
                    } else {
                        tasks.schedule("ship", TaskRequest.of("" + earlier).withReplace(), 2);
                    }
                    sql.update("UPDATE orders SET version = ?, changed = clock_timestamp() WHERE n = ?",
                            n % 5 == 2 ? 0 : 2, earlier);
                }
                return true;
            }""";

    private static final String NOT_RUN =
            "orders o WHERE version > 0 AND NOT EXISTS (SELECT FROM runs r WHERE r.n = o.n AND r.version = o.version)";

    /** The margin is for the commit, which follows the time in the table. */
    private static final String IN_TIME = "changed < due - INTERVAL '5 seconds'";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(Duration.ofMinutes(10)).pollInterval(Duration.ofMillis(500));
    }

    @Test
    @SuppressWarnings("try") // the instances act by themselves
    void nothingThatWasCancelledInTimeRunsAndEverythingElseRunsInOrder() throws Exception {
        try (LibraryInstallation libraries = new LibraryInstallation()) {
            Framework.SPRING_BOOT_3.build(folder, libraries, Map.of("shop", SHOP));
        }
        try (OutboxDatabase database = new OutboxDatabase();
                DkronProcess dkron = DkronProcess.in(Files.createDirectory(folder.resolve("dkron")))
                        .start()) {
            database.execute(TABLES);
            try (Application killed = start("killed", dkron, database);
                    Application survivor = start("survivor", dkron, database)) {
                await("both workers")
                        .until(() -> dkron.api()
                                        .get("/v1/apps/shop")
                                        .json()
                                        .path("workers")
                                        .size()
                                == 2);
                advance(database, 1_000);
                await("the first tasks to reach the server").until(() -> database.rows() == 0);

                dkron.kill();
                Instant end = Instant.now().plus(OUTAGE);
                advance(database, 5_500);
                await("the end of the outage").until(() -> Instant.now().isAfter(end));
                int before = database.count("runs WHERE instance = 'killed'");
                dkron.start();

                await("work in the backlog")
                        .until(() -> database.count("runs WHERE instance = 'killed'") > before + 20);
                killed.kill();
                await("every task").until(() -> database.rows() == 0 && database.count(NOT_RUN) == 0);
                await("the last attempts").until(() -> isIdle(dkron));
            }
            judge(database);
        }
    }

    private static void judge(OutboxDatabase database) throws SQLException {
        assertThat(database.count("orders")).isEqualTo(5_000);
        assertThat(database.count("orders WHERE " + IN_TIME))
                .as("changes in time, of 2,000")
                .isGreaterThan(1_000);
        assertThat(database.numbers(
                        "SELECT n FROM runs r JOIN orders o USING (n) WHERE r.version <> o.version AND " + IN_TIME))
                .as("tasks that ran although they were cancelled or replaced in time")
                .isEmpty();
        assertThat(
                        database.numbers(
                                "SELECT n FROM runs a JOIN runs b USING (n, version) WHERE a.id < b.id AND a.instance <> 'killed'"))
                .as("repeated attempts of the survivor")
                .isEmpty();
        assertThat(database.numbers("""
                        SELECT n FROM (SELECT n, lag(n) OVER (PARTITION BY n % 100 ORDER BY id) AS previous
                        FROM runs WHERE n % 5 < 2) sequence WHERE n < previous"""))
                .as("tasks that were overtaken in their partition")
                .isEmpty();
    }

    private static boolean isIdle(DkronProcess dkron) {
        JsonNode counts =
                dkron.api().get("/v1/jobs/shop-ship/tasks?limit=1").json().path("counts");
        return counts.path("scheduled").asInt(1) + counts.path("running").asInt(1) == 0;
    }

    private static void advance(OutboxDatabase database, int step) throws SQLException {
        database.execute("UPDATE progress SET allowed = " + step);
        await("step " + step).until(() -> database.count("progress WHERE step = allowed") == 1);
    }

    private Application start(String instance, DkronProcess dkron, OutboxDatabase database) throws IOException {
        return Framework.SPRING_BOOT_3.start(
                folder.resolve("shop"),
                Map.of(
                        "DKRON_APP",
                        "shop",
                        "DKRON_SERVERS",
                        dkron.url(),
                        "DKRON_OUTBOX",
                        "true",
                        "DATABASE_URL",
                        database.url(),
                        "INVOICES_SCHEDULE",
                        "-",
                        "SHARED",
                        folder.toString(),
                        "INSTANCE",
                        instance));
    }
}
