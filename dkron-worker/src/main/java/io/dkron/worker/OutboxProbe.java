package io.dkron.worker;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import javax.sql.DataSource;

/** Whether a database has the table {@code dkron_outbox}. Only a query can tell, since the name may be a view or a synonym. */
sealed interface OutboxProbe {
    int TIMEOUT_SECONDS = 10;

    record Present() implements OutboxProbe {}

    /** The database responds, but the table cannot be read. */
    record Missing(Exception cause) implements OutboxProbe {}

    record Unreachable(SQLException cause) implements OutboxProbe {}

    static OutboxProbe of(DataSource database) {
        try (Connection connection = database.getConnection()) {
            return query(connection);
        } catch (SQLException e) {
            return new Unreachable(e);
        } catch (RuntimeException e) { // a data source that is not configured, or that needs a tenant
            return new Missing(e);
        }
    }

    /** Drivers have no common code for a missing table, so every lasting error on a working connection counts as one. */
    private static OutboxProbe query(Connection connection) throws SQLException {
        OutboxProbe result = new Present();
        try (Statement select = connection.createStatement()) {
            select.setQueryTimeout(TIMEOUT_SECONDS);
            select.execute("SELECT id, app, name, task_key, request, refusal FROM dkron_outbox WHERE 1 = 0");
        } catch (SQLTransientException e) {
            throw e;
        } catch (SQLException e) {
            result = new Missing(e);
        }
        if (!connection.getAutoCommit()) {
            connection.rollback();
        }
        if (result instanceof Missing missing && !connection.isValid(TIMEOUT_SECONDS)) {
            throw new SQLException("the connection broke: " + missing.cause().getMessage(), missing.cause());
        }
        return result;
    }
}
