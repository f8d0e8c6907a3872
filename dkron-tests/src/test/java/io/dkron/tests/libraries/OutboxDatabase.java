package io.dkron.tests.libraries;

import io.dkron.connectors.postgres.PostgresServers;
import io.dkron.core.store.ServerProcess;
import io.dkron.tests.support.Manual;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** A new PostgreSQL with the manual's outbox table. */
final class OutboxDatabase implements AutoCloseable {
    private final ServerProcess server = PostgresServers.with("fsync=off");

    OutboxDatabase() throws SQLException {
        server.start();
        try (Connection connection = DriverManager.getConnection(url());
                Statement statement = connection.createStatement()) {
            statement.execute(Manual.blockWith("java.md", "sql", "dkron_outbox"));
        } catch (SQLException e) {
            server.close();
            throw e;
        }
    }

    String url() {
        return "jdbc:postgresql://" + server.machine() + "/dkron?user=dkron";
    }

    int rows() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url());
                Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery("SELECT count(*) FROM dkron_outbox")) {
            count.next();
            return count.getInt(1);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
