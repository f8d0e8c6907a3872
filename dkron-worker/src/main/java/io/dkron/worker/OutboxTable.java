package io.dkron.worker;

import io.dkron.worker.internal.TaskChange;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** The rows of one application in the table {@code dkron_outbox}, in standard SQL. The caller commits. */
record OutboxTable(String app) {
    static final String REMEDY =
            "create the table dkron_outbox with the definition in io/dkron/worker/outbox/ of the jar"
                    + " dkron-worker, or accept that a crash or an outage can lose tasks with dkron.outbox=false";

    private static final int PAGE = 100;
    private static final int MAX_REFUSAL = 1_000;
    private static final int TIMEOUT_SECONDS = 10;
    private static final String PENDING = " FROM dkron_outbox WHERE app = ? AND refusal IS NULL";
    private static final String ROWS = "SELECT id, name, task_key, request" + PENDING;

    interface Work<T> {
        T on(Connection connection) throws SQLException;
    }

    /**
     * Does the work without auto-commit, and rolls back what it has not committed. The level is READ COMMITTED, since at
     * stricter ones some databases lock what they read, and so would wait for each transaction that has added a row.
     */
    static <T> T withConnection(DataSource database, Work<T> work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(true); // a driver may refuse to change the level inside a transaction
            int isolation = connection.getTransactionIsolation();
            changeIsolation(connection, isolation, Connection.TRANSACTION_READ_COMMITTED);
            connection.setAutoCommit(false);
            try {
                return work.on(connection);
            } finally {
                connection.rollback(); // restoring auto-commit would commit the deletion of an unsent row
                changeIsolation(connection, Connection.TRANSACTION_READ_COMMITTED, isolation);
                connection.setAutoCommit(autoCommit);
            }
        }
    }

    private static void changeIsolation(Connection connection, int from, int to) throws SQLException {
        if (from != to) {
            connection.setTransactionIsolation(to);
        }
    }

    void insert(Connection connection, TaskChange change, Instant now) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(
                "INSERT INTO dkron_outbox (app, name, task_key, request) VALUES (?, ?, ?, ?)")) {
            insert.setString(1, app);
            insert.setString(2, change.name());
            insert.setString(3, change.key());
            insert.setString(4, OutboxRow.request(change, now));
            insert.executeUpdate();
        } catch (SQLException e) {
            throw isSchemaError(e) ? new SQLException(e.getMessage() + "; " + REMEDY, e.getSQLState(), e) : e;
        }
    }

    /** Class 42 of the SQL standard has unknown tables and missing rights; SQL Server has a code of its own. */
    private static boolean isSchemaError(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return state.startsWith("42") || state.equals("S0002");
    }

    /** The highest id of the rows to be sent; 0 if there are none. */
    long lastId(Connection connection) throws SQLException {
        try (PreparedStatement select = prepare(connection, "SELECT MAX(id)" + PENDING, List.of(app));
                ResultSet result = select.executeQuery()) {
            return result.next() ? result.getLong(1) : 0;
        }
    }

    Optional<OutboxRow> first(Connection connection) throws SQLException {
        List<OutboxRow> rows = new ArrayList<>();
        read(connection, ROWS + " ORDER BY id", List.of(app), 1, rows::add);
        return rows.stream().findFirst();
    }

    /** The next rows to be sent, in the order of their ids. */
    List<OutboxRow> page(Connection connection, long afterId, long lastId) throws SQLException {
        List<OutboxRow> rows = new ArrayList<>();
        read(connection, ROWS + " AND id > ? AND id <= ? ORDER BY id", List.of(app, afterId, lastId), PAGE, rows::add);
        return rows;
    }

    /** The id of the last row that cancels or replaces, for each {@linkplain OutboxRow#task task} of these keys that has one. */
    Map<List<String>, Long> lastOverrides(Connection connection, String name, List<String> keys) throws SQLException {
        Map<List<String>, Long> last = new HashMap<>();
        if (keys.isEmpty()) {
            return last;
        }
        List<Object> values = new ArrayList<>(List.of(app, name));
        values.addAll(keys);
        String marks = String.join(", ", Collections.nCopies(keys.size(), "?"));
        read(connection, ROWS + " AND name = ? AND task_key IN (" + marks + ")", values, 0, row -> {
            if (row.overrides()) {
                last.merge(row.task(), row.id(), Math::max);
            }
        });
        return last;
    }

    /**
     * Waits while another instance sends the row. Returns false if that one has dealt with it. It takes one row, since for a
     * list of ids a database may scan the table, and wait for rows that are not yet committed.
     */
    boolean delete(Connection connection, OutboxRow row) throws SQLException {
        try (PreparedStatement delete =
                prepare(connection, "DELETE FROM dkron_outbox WHERE id = ? AND refusal IS NULL", List.of(row.id()))) {
            return delete.executeUpdate() > 0;
        }
    }

    void markRefused(Connection connection, OutboxRow row, String reason) throws SQLException {
        List<Object> values = List.of(reason.substring(0, Math.min(reason.length(), MAX_REFUSAL)), row.id());
        try (PreparedStatement update =
                prepare(connection, "UPDATE dkron_outbox SET refusal = ? WHERE id = ?", values)) {
            update.executeUpdate();
        }
    }

    /** @param limit 0 for none */
    private static void read(
            Connection connection, String sql, List<Object> values, int limit, Consumer<OutboxRow> rows)
            throws SQLException {
        try (PreparedStatement select = prepare(connection, sql, values)) {
            select.setMaxRows(limit);
            select.setFetchSize(limit == 0 ? PAGE : limit);
            try (ResultSet result = select.executeQuery()) {
                while (result.next()) {
                    rows.accept(OutboxRow.parse(
                            result.getLong(1), result.getString(2), result.getString(3), result.getString(4)));
                }
            }
        }
    }

    private static PreparedStatement prepare(Connection connection, String sql, List<Object> values)
            throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.setQueryTimeout(TIMEOUT_SECONDS);
        for (int i = 0; i < values.size(); i++) {
            statement.setObject(i + 1, values.get(i));
        }
        return statement;
    }
}
