package io.dkron.connectors.postgres;

import io.dkron.core.store.StoreException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.configuration.FluentConfiguration;

/**
 * Creates and updates the tables when a store is opened. If several servers do that at the same time, one of them works
 * and the others wait. Released scripts are never changed. Each script keeps what servers of the previous version need,
 * so that servers can be upgraded one by one.
 */
final class Schema {
    /** The newest script. If the database has it, Flyway is not needed, which would send about fifty queries. */
    static final String NEWEST = "4";

    private static final String HISTORY = "dkron_schema_history";

    /** The id of the lock in this database: "dkron" in ASCII. */
    private static final long LOCK = 0x64_6B_72_6F_6EL;

    /** The time after which the others no longer wait for a server that disappeared. */
    private static final Duration LONGEST_MIGRATION = Duration.ofMinutes(10);

    private final DataSource source;

    Schema(DataSource source) {
        this.source = source;
    }

    static FluentConfiguration configuration(DataSource source) {
        return Flyway.configure(Schema.class.getClassLoader())
                .dataSource(source)
                .locations("classpath:io/dkron/connectors/postgres/migration")
                .table(HISTORY)
                .baselineOnMigrate(true) // the schema may contain tables of other programs
                .baselineVersion("0")
                .failOnMissingLocations(true);
    }

    /**
     * Creates or updates the tables.
     *
     * @param connection to the same database; must not be used again if this fails
     * @return the version, as Flyway names it
     * @throws StoreException if a script failed; the message names it and the cause
     */
    String migrate(Connection connection, Failures failures) throws SQLException {
        if (version(connection).equals(NEWEST)) {
            return NEWEST;
        }
        // Flyway fails if several servers create the history table at the same time. The lock belongs to the
        // transaction, since behind a pooler another session may have to release it.
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("set local idle_in_transaction_session_timeout = " + LONGEST_MIGRATION.toMillis());
            statement.execute("select pg_advisory_xact_lock(" + LOCK + ")");
            if (!version(connection).equals(NEWEST)) {
                configuration(source).load().migrate();
            }
        } catch (FlywayException e) {
            throw failures.exception("its tables cannot be created or updated", e);
        }
        connection.commit();
        connection.setAutoCommit(true);
        return version(connection);
    }

    /** The version of the newest script that ran, maybe one of a newer Dkron; empty if none did. */
    private static String version(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            try (ResultSet row = statement.executeQuery("select to_regclass('" + HISTORY + "') is not null")) {
                row.next();
                if (!row.getBoolean(1)) {
                    return "";
                }
            }
            try (ResultSet row = statement.executeQuery("select version from " + HISTORY
                    + " where success and version is not null order by installed_rank desc limit 1")) {
                return row.next() ? row.getString(1) : "";
            }
        }
    }
}
