package io.dkron.worker;

import io.dkron.worker.internal.OutboxInsert;
import io.dkron.worker.internal.OutboxTransactions;
import io.dkron.worker.internal.TaskChange;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/** Stores changes of tasks in the application's transactions, and has a thread that sends them. Thread-safe. */
final class Outbox implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DkronTasks.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final Duration PAUSE_AFTER_PROBLEM = Duration.ofMillis(250);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final OutboxTable table;
    private final DataSource dataSource;
    private final HttpTaskApi api;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread relay = new Thread(this::relay, "dkron-tasks-outbox");
    private final Set<Long> roomChecked = new HashSet<>(); // for the relay's thread
    private volatile boolean closed;
    private volatile Optional<Oldest> oldest = Optional.empty();
    private long nextWarningNanos = System.nanoTime();

    private record Oldest(long id, Instant since) {}

    Outbox(OutboxTable table, DataSource dataSource, HttpTaskApi api) {
        this.table = table;
        this.dataSource = dataSource;
        this.api = api;
    }

    void start() {
        relay.setDaemon(true);
        relay.start();
    }

    OutboxGate gate() {
        return new OutboxGate(table, dataSource, api, wakeUps::release);
    }

    Duration age() {
        Instant now = Instant.now();
        return oldest.map(Oldest::since)
                .filter(now::isAfter)
                .map(since -> Duration.between(since, now))
                .orElse(Duration.ZERO);
    }

    /** Stores the change in the thread's transaction, or else in one of its own. */
    void add(TaskChange change, TaskTransactions transactions) {
        Instant now = Instant.now();
        OutboxInsert insert = new OutboxInsert(
                change, dataSource, connection -> table.insert(connection, change, now), new WakeUp(wakeUps));
        try {
            if (transactions instanceof OutboxTransactions framework) {
                framework.store(insert);
            } else {
                insert.storeIn(transactions);
            }
        } catch (SQLException e) {
            throw notStored(change, e);
        }
    }

    /** The caller commits, and the next poll finds the row. */
    void add(TaskChange change, Connection connection) {
        try {
            table.insert(connection, change, Instant.now());
        } catch (SQLException e) {
            throw notStored(change, e);
        }
    }

    private static IllegalStateException notStored(TaskChange change, SQLException cause) {
        return new IllegalStateException(
                "the table dkron_outbox could not be written " + change + ": " + cause.getMessage(), cause);
    }

    private record WakeUp(Semaphore wakeUps) implements Runnable {
        @Override
        public void run() {
            wakeUps.release();
        }

        @Override
        public String toString() {
            return "a change in dkron_outbox, which is sent if it was committed";
        }
    }

    private void relay() {
        try {
            boolean last = false;
            while (!last) {
                if (wakeUps.tryAcquire(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    wakeUps.drainPermits();
                }
                last = closed;
                if (!sendAll() && !last) {
                    Thread.sleep(PAUSE_AFTER_PROBLEM.toMillis()); // or each commit would repeat the failing request
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false if rows remain. */
    private boolean sendAll() {
        try {
            Optional<String> problem = OutboxTable.withConnection(dataSource, this::pass);
            problem.ifPresent(this::warn);
            return problem.isEmpty();
        } catch (SQLException | RuntimeException | OutOfMemoryError e) { // the thread must outlast all of these
            warn(e.toString());
            return false;
        }
    }

    private Optional<String> pass(Connection connection) throws SQLException {
        noteOldest(connection);
        if (oldest.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> problem = new OutboxPass(table, connection, api, roomChecked).run();
        noteOldest(connection);
        return problem;
    }

    /** A row of an older library has no time, so it counts from when it was first seen here. */
    private void noteOldest(Connection connection) throws SQLException {
        oldest = table.first(connection)
                .map(row -> oldest.filter(known -> known.id() == row.id())
                        .orElseGet(() -> new Oldest(row.id(), row.written().orElseGet(Instant::now))));
    }

    private void warn(String problem) {
        if (System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + WARNING_INTERVAL.toNanos();
            LOG.log(Level.WARNING, "task changes wait in dkron_outbox: " + problem);
        }
    }

    /** Allows a last pass. What remains is sent by another instance, or after the next start. */
    @Override
    public void close() {
        closed = true;
        wakeUps.release();
        try {
            relay.join(CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        relay.interrupt();
    }
}
