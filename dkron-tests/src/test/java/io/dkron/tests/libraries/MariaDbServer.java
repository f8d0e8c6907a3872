package io.dkron.tests.libraries;

import io.dkron.core.store.ServerProcess;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/** MariaDB with the database {@code dkron} and no accounts. Its default character set is the old latin1. */
final class MariaDbServer extends ServerProcess {
    MariaDbServer() {
        super("mariadb");
    }

    @Override
    protected List<String> command() {
        return List.of(
                program("mariadbd", "mariadb-server-core/usr/sbin/mariadbd"),
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + data(),
                "--socket=" + folder().resolve("socket"),
                "--bind-address=127.0.0.1",
                "--port=" + port(),
                "--skip-grant-tables",
                "--innodb-log-file-size=8M");
    }

    @Override
    protected boolean serves() throws SQLException {
        String url = "jdbc:mariadb://" + machine() + "/dkron?user=dkron&createDatabaseIfNotExist=true&sslMode=disable";
        try (Connection connection = DriverManager.getConnection(url)) {
            return !connection.isClosed();
        }
    }
}
