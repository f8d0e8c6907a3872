package io.dkron.worker.internal;

import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

/**
 * Finds out whether a JTA transaction will commit what is written to a data source. JTA has no query for that, but JDBC
 * forbids local transaction control on an enlisted connection. Managers log such an attempt, so a success is remembered.
 */
public final class EnlistmentProbe {
    private static final System.Logger LOG = System.getLogger(EnlistmentProbe.class.getName());

    /** GlassFish and Payara pass a rollback on to the driver even in a transaction, so they must not be probed. */
    private static final String UNGUARDED_CONNECTIONS = "com.sun.gjc.";

    private final Set<DataSource> enlisting = ConcurrentHashMap.newKeySet();

    /** The error for a data source that is not enlisted. */
    public static SQLException notInTransaction() {
        return new SQLException(
                "its data source is not part of the transaction; set dkron.outbox-data-source to one that is");
    }

    /**
     * To be called in an open transaction. If the connection is not enlisted, this rolls back its uncommitted changes, which
     * nobody would commit.
     */
    public boolean isEnlisted(DataSource source, Connection connection) throws SQLException {
        if (enlisting.contains(source) || connection.getClass().getName().startsWith(UNGUARDED_CONNECTIONS)) {
            return true;
        }
        connection.createStatement().close(); // Atomikos and Narayana enlist it only with its first statement
        if (allowsLocalControl(connection)) {
            return false;
        }
        connection.createStatement().close(); // throws if the call failed because the connection is broken
        enlisting.add(source);
        return true;
    }

    private static boolean allowsLocalControl(Connection connection) throws SQLException {
        boolean autoCommit = connection.getAutoCommit();
        try {
            if (autoCommit) {
                connection.setAutoCommit(true);
            } else {
                connection.rollback();
            }
            return true;
        } catch (SQLException refusal) {
            LOG.log(Level.DEBUG, "the outbox's data source takes part in JTA transactions", refusal);
            return false;
        }
    }
}
