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

/**
 * Stores changes of tasks in the application's transactions, and has a thread that sends them. Thread-safe.
 *
 * <p>A required outbox is in use from the start. An optional one comes into use when {@link #check} finds its table, or when a
 * row has been written. Until then it has no thread, so an application without the table is not affected.
 */
final class Outbox implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DkronTasks.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final Duration PAUSE_AFTER_PROBLEM = Duration.ofMillis(250);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final OutboxTable table;
    private final DataSource dataSource;
    private final HttpTaskApi api;
    private final boolean required;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread relay = new Thread(this::relay, "dkron-tasks-outbox");
    private final Set<Long> roomChecked = new HashSet<>(); // for the relay's thread
    private volatile State state = State.UNUSED;
    private volatile boolean closed;
    private volatile Optional<Oldest> oldest = Optional.empty();
    private long nextWarningNanos = System.nanoTime();

    private enum State {
        UNUSED,
        /** The database has not responded yet, so it may hold rows of an earlier process. */
        UNCERTAIN,
        IN_USE
    }

    private record Oldest(long id, Instant since) {}

    Outbox(OutboxTable table, DataSource dataSource, HttpTaskApi api, boolean required) {
        this.table = table;
        this.dataSource = dataSource;
        this.api = api;
        this.required = required;
    }

    void start() {
        if (required) {
            enter(State.IN_USE);
        }
    }

    /** @throws IllegalStateException if the table is missing, and the outbox or the caller requires it */
    void check(boolean needsTable) {
        OutboxProbe probe = OutboxProbe.of(dataSource);
        if (probe instanceof OutboxProbe.Missing missing) {
            if (required || needsTable) {
                throw new IllegalStateException(
                        "the outbox cannot be read: " + missing.cause().getMessage() + "; " + OutboxTable.REMEDY,
                        missing.cause());
            }
            LOG.log(Level.DEBUG, "there is no outbox, so tasks cannot be changed in transactions", missing.cause());
            enter(State.UNUSED);
        } else if (probe instanceof OutboxProbe.Unreachable unreachable) {
            warn("tasks wait until their outbox can be looked up: "
                    + unreachable.cause().getMessage());
            enter(State.UNCERTAIN);
        } else {
            enter(State.IN_USE);
        }
    }

    /** An outbox that is in use stays so, since it may hold rows. */
    private void enter(State next) {
        if (isInUse()) {
            return;
        }
        synchronized (this) {
            if (!isInUse()) {
                state = next;
            }
            if (state != State.UNUSED && relay.getState() == Thread.State.NEW) {
                relay.setDaemon(true);
                relay.start();
            }
        }
    }

    boolean isInUse() {
        return state == State.IN_USE;
    }

    /** Empty while no row can cancel or replace a task. */
    Optional<OutboxGate> gate() {
        return state == State.UNUSED
                ? Optional.empty()
                : Optional.of(new OutboxGate(table, dataSource, api, wakeUps::release));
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
                change, dataSource, connection -> insert(connection, change, now), new WakeUp(wakeUps));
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
            insert(connection, change, Instant.now());
        } catch (SQLException e) {
            throw notStored(change, e);
        }
    }

    private void insert(Connection connection, TaskChange change, Instant now) throws SQLException {
        table.insert(connection, change, now);
        enter(State.IN_USE);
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
                if (state == State.UNCERTAIN) {
                    check(false);
                }
                if (isInUse() && !sendAll() && !last) {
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
            problem.ifPresent(this::warnOfWaitingRows);
            return problem.isEmpty();
        } catch (SQLException | RuntimeException | OutOfMemoryError e) { // the thread must outlast all of these
            warnOfWaitingRows(e.toString());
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

    private void warnOfWaitingRows(String problem) {
        warn("task changes wait in dkron_outbox: " + problem);
    }

    private synchronized void warn(String message) {
        if (System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + WARNING_INTERVAL.toNanos();
            LOG.log(Level.WARNING, message);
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
