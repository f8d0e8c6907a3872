package io.dkron.worker;

import io.dkron.client.DkronException;
import io.dkron.worker.OutboxTable.Row;
import io.dkron.worker.internal.TaskApi;
import io.dkron.worker.internal.TaskChange;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Sends the rows of the outbox once, in the order of their ids. For one use.
 *
 * <p>A row is deleted, then sent, and the deletion is committed only after that. Its lock makes other instances wait, so none
 * overtakes it. After a crash in between, the row is sent again with the same idempotency key.
 *
 * <p>A row that has to wait holds back the later rows of its key and its partition.
 */
final class OutboxPass {
    private static final System.Logger LOG = System.getLogger(DkronTasks.class.getName());
    private static final Set<Integer> REFUSED_FOR_GOOD = Set.of(400, 413, 422);
    private static final Set<Integer> REFUSED_FOR_THE_JOB = Set.of(401, 403, 404, 409);
    private static final int LIMIT_REACHED = 429;

    private final OutboxTable table;
    private final Connection connection;
    private final TaskApi api;
    private final Set<String> waitingJobs = new HashSet<>();
    private final Set<String> fullJobs = new HashSet<>();
    private final Set<List<String>> waitingKeys = new HashSet<>();
    private final Set<List<String>> waitingPartitions = new HashSet<>();
    private Optional<String> problem = Optional.empty();

    /** @param connection without auto-commit */
    OutboxPass(OutboxTable table, Connection connection, TaskApi api) {
        this.table = table;
        this.connection = connection;
        this.api = api;
    }

    /**
     * Returns why the first of the remaining rows waits.
     *
     * @throws DkronException if no server is available
     */
    Optional<String> run() throws SQLException {
        // Without this bound, a later page could have the successor of a row that was uncommitted when its own page was
        // read.
        long lastId = table.lastId(connection);
        long afterId = 0;
        while (afterId < lastId && !Thread.currentThread().isInterrupted()) {
            List<Row> rows = table.page(connection, afterId, lastId);
            connection.commit();
            for (Row row : rows) {
                process(row);
            }
            afterId = rows.isEmpty() ? lastId : rows.get(rows.size() - 1).id();
        }
        return problem;
    }

    private void process(Row row) throws SQLException {
        try {
            TaskChange change = row.change();
            if (mustWait(change) || !send(row, change)) {
                waitingKeys.add(List.of(change.name(), change.key()));
                if (!change.partition().isEmpty()) {
                    waitingPartitions.add(List.of(change.name(), change.partition()));
                }
            }
        } catch (IllegalArgumentException damaged) {
            refuse(row, "the row cannot be read: " + damaged.getMessage());
        }
    }

    /** A job that is full still takes cancellations and replacements. */
    private boolean mustWait(TaskChange change) {
        boolean adds = change.request().filter(task -> !task.isReplace()).isPresent();
        return waitingJobs.contains(change.name())
                || (adds && fullJobs.contains(change.name()))
                || waitingKeys.contains(List.of(change.name(), change.key()))
                || waitingPartitions.contains(List.of(change.name(), change.partition()));
    }

    /** Returns false if the row has to wait. */
    private boolean send(Row row, TaskChange change) throws SQLException {
        try {
            if (table.delete(connection, row)) {
                api.apply(change);
            }
            connection.commit();
            return true;
        } catch (SQLException e) { // such as a timeout, because a frozen instance holds the row's lock
            postpone(row, e);
        } catch (DkronException e) {
            if (e.isTransient() || e.status() == 0) {
                throw e;
            } else if (REFUSED_FOR_GOOD.contains(e.status())) {
                refuse(row, e.getMessage());
                return true;
            } else if (REFUSED_FOR_THE_JOB.contains(e.status())) {
                waitingJobs.add(row.name());
            } else if (e.status() == LIMIT_REACHED) {
                fullJobs.add(row.name());
            }
            postpone(row, e);
        }
        return false;
    }

    private void postpone(Row row, Exception cause) throws SQLException {
        problem = problem.or(() -> Optional.of(row + ": " + cause.getMessage()));
        connection.rollback();
    }

    private void refuse(Row row, String reason) throws SQLException {
        connection.rollback();
        table.markRefused(connection, row, reason);
        connection.commit();
        LOG.log(Level.ERROR, "task change refused, and kept in dkron_outbox " + row + ": " + reason);
    }
}
