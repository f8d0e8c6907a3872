package io.dkron.tests.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.connectors.postgres.PostgresServers;
import io.dkron.core.store.ServerProcess;
import io.dkron.worker.DkronTasks;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A new database with the outbox's table as it is shipped. */
final class OutboxDatabase implements AutoCloseable {
    private final ServerProcess server;
    private final String url;

    /** PostgreSQL. */
    OutboxDatabase() throws IOException, SQLException {
        this("postgresql");
    }

    /** @param product {@code postgresql} or {@code mariadb} */
    OutboxDatabase(String product) throws IOException, SQLException {
        server = product.equals("mariadb") ? new MariaDbServer() : PostgresServers.with("fsync=off");
        server.start();
        url = "jdbc:" + product + "://" + server.machine() + "/dkron?user=dkron"
                + (server instanceof MariaDbServer ? "&sslMode=disable" : "");
        try (InputStream definition = DkronTasks.class.getResourceAsStream("outbox/" + product + ".sql")) {
            execute(new String(definition.readAllBytes(), UTF_8));
        } catch (SQLException e) {
            server.close();
            throw e;
        }
    }

    /** Its host and port. */
    String machine() {
        return server.machine();
    }

    String url() {
        return url;
    }

    /** At this level, MariaDB locks what it reads. */
    DataSource serializable() throws SQLException {
        if (server instanceof MariaDbServer) {
            return new MariaDbDataSource(url + "&transactionIsolation=SERIALIZABLE");
        }
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setURL(url);
        source.setOptions("-c default_transaction_isolation=serializable");
        return source;
    }

    void execute(String script) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String sql : script.strip().split(";\n", -1)) {
                statement.execute(sql);
            }
        }
    }

    /** The first column of each row. */
    List<Integer> numbers(String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<Integer> numbers = new ArrayList<>();
            while (rows.next()) {
                numbers.add(rows.getInt(1));
            }
            return numbers;
        }
    }

    int count(String from) throws SQLException {
        return numbers("SELECT count(*) FROM " + from).get(0);
    }

    int rows() throws SQLException {
        return count("dkron_outbox");
    }

    @Override
    public void close() {
        server.close();
    }
}
