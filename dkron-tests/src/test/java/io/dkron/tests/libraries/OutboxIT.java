package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.DkronClient;
import io.dkron.client.Job;
import io.dkron.client.Task;
import io.dkron.client.TaskRequest;
import io.dkron.tests.support.SharedServer;
import io.dkron.worker.DkronTasks;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobRegistry;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.postgresql.ds.PGSimpleDataSource;

/** The outbox on PostgreSQL, with a real server. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class OutboxIT {
    private static final String APP = "outbox";
    private static final int ORDERS = 20;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path folder;

    @AutoClose
    private final OutboxDatabase database;

    OutboxIT() throws IOException, SQLException {
        database = new OutboxDatabase();
    }

    record Reminder(int order, BigDecimal amount) {}

    @AfterEach
    void deleteJob() {
        DkronClient.builder(SharedServer.get().url()).build().delete(Job.named(APP + "-remind"));
    }

    @Test
    @SuppressWarnings("try") // the second instance and the worker act by themselves
    void afterAKillBetweenCommitAndSendTwoInstancesSendEveryChangeInItsOrder() throws Exception {
        killWhileItSends();
        assertThat(database.rows())
                .as("all rows, since even a superseded one stays until a server has its successor")
                .isEqualTo(5 * ORDERS);
        List<Reminder> reminded = new CopyOnWriteArrayList<>();
        JobRegistry jobs = new JobRegistry().addTask("remind", Reminder.class, (payload, run) -> reminded.add(payload));
        DkronWorker.Builder settings =
                DkronWorker.builder(APP, SharedServer.get().url());

        try (DkronTasks first = tasks(settings, database.url());
                DkronTasks second = tasks(settings, database.url());
                DkronWorker worker = settings.start(jobs)) {
            Awaitility.await("an empty outbox").atMost(LIMIT).until(() -> database.rows() == 0);
            for (int order = 0; order < ORDERS; order++) {
                String key = unpaid(order);
                Awaitility.await("the success of " + key)
                        .atMost(LIMIT)
                        .pollDelay(Duration.ZERO)
                        .until(() ->
                                first.find("remind", key).orElseThrow().state().equals("success"));
                assertThat(first.find("remind", "paid-" + order).map(Task::state))
                        .contains("cancelled");
            }
            assertThat(first.find("remind", "rolled-back")).isEmpty();
        }

        assertThat(reminded)
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, ORDERS)
                        .mapToObj(order -> reminder(order, "19.90"))
                        .toList());
    }

    @Test
    @SuppressWarnings("try") // the worker acts by itself
    void aReplacementBehindAnAdditionToAFullJobFreesItsTaskAndKeepsItsTurn() throws SQLException {
        List<String> ran = new CopyOnWriteArrayList<>();
        JobRegistry jobs = new JobRegistry()
                .addTask(
                        JobDeclaration.named("remind").with("tasks", Map.of("limit", 1)),
                        String.class,
                        (payload, run) -> ran.add(payload));
        DkronWorker.Builder settings =
                DkronWorker.builder(APP, SharedServer.get().url());
        DkronClient client = DkronClient.builder(SharedServer.get().url()).build();
        TaskRequest held = TaskRequest.of("a").withPartition("p");

        try (DkronTasks tasks = DkronTasks.builder(settings, jobs)
                        .outbox(dataSource(database.url()))
                        .build();
                DkronWorker worker = settings.start(jobs)) {
            Awaitility.await("the job")
                    .atMost(LIMIT)
                    .until(() -> client.job(APP + "-remind").isPresent());
            client.addTask(APP + "-remind", held.withDelay(Duration.ofDays(3)).withPayloadJson("\"old\""));
            tasks.schedule("remind", TaskRequest.of("b").withPartition("p"), "added");
            tasks.schedule("remind", held.withReplace(), "replaced");

            Awaitility.await("both tasks")
                    .atMost(LIMIT)
                    .until(() -> tasks.find("remind", "a").orElseThrow().state().equals("success"));
        }

        assertThat(ran).containsExactly("added", "replaced");
        assertThat(database.rows()).isZero();
    }

    /** Its only server never responds, so a row is locked and on its way when the process dies. */
    @SuppressWarnings("try")
    private void killWhileItSends() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            silent.setSoTimeout((int) LIMIT.toMillis());
            List<String> arguments = List.of(
                    "-cp",
                    System.getProperty("java.class.path"),
                    Shop.class.getName(),
                    "http://127.0.0.1:" + silent.getLocalPort(),
                    database.url());
            try (Application shop = new Application(folder, arguments, Map.of());
                    Socket request = silent.accept()) {
                shop.kill();
            }
        }
    }

    private static String unpaid(int order) {
        return "unpaid+" + order + "@shop:a=b";
    }

    private static Reminder reminder(int order, String amount) {
        return new Reminder(order, new BigDecimal(amount));
    }

    private static DataSource dataSource(String url) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setURL(url);
        return source;
    }

    private static DkronTasks tasks(DkronWorker.Builder settings, String databaseUrl) {
        return DkronTasks.builder(settings).outbox(dataSource(databaseUrl)).build();
    }

    /** The application. Each key ends in another state if its last change is overtaken. */
    public static final class Shop {
        private Shop() {}

        public static void main(String[] arguments) throws SQLException, InterruptedException {
            Instant later = Instant.now().plus(Duration.ofDays(3));
            try (Connection connection = dataSource(arguments[1]).getConnection()) {
                DkronTasks tasks = tasks(DkronWorker.builder(APP, arguments[0]), arguments[1])
                        .using(connection);
                connection.setAutoCommit(false);
                tasks.schedule("remind", "rolled-back", null);
                connection.rollback();
                for (int order = 0; order < ORDERS; order++) {
                    TaskRequest paid =
                            TaskRequest.of("paid-" + order).withTime(later).withReplace();
                    tasks.schedule("remind", paid, reminder(order, "0"));
                    tasks.cancel("remind", paid.key());
                    TaskRequest unpaid = TaskRequest.of(unpaid(order))
                            .withPartition("p" + order % 3)
                            .withReplace();
                    tasks.schedule("remind", unpaid.withTime(later), reminder(order, "1"));
                    tasks.cancel("remind", unpaid.key());
                    tasks.schedule("remind", unpaid, reminder(order, "19.90"));
                }
                connection.commit();
            }
            Thread.currentThread().join();
        }
    }
}
