package io.dkron.connectors.postgres;

import io.dkron.core.store.Deadline;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Properties;
import javax.sql.DataSource;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

/** The servers that a request names, and how the driver reaches them. Immutable. */
final class Server {
    /** The server cancels a statement this long after its client gave up, so a client never sees that. */
    private static final Duration AFTER_CLIENT = Duration.ofSeconds(5);

    private static final Driver DRIVER = new Driver();

    private final Machines machines;
    private final String url;
    private final Properties properties;
    private final Duration patience;

    /** @throws StoreException if a machine or file in the request is wrong */
    Server(StoreRequest request) {
        machines = Machines.parse(request.machines());
        StringBuilder hosts = new StringBuilder();
        for (int i = 0; i < machines.hosts().size(); i++) {
            hosts.append(i == 0 ? "" : ",")
                    .append(machines.hosts().get(i))
                    .append(':')
                    .append(machines.ports().get(i));
        }
        url = "jdbc:postgresql://" + hosts + "/" + URLEncoder.encode(machines.database(), StandardCharsets.UTF_8);
        properties = properties(request, machines.hosts().size());
        patience = request.timeout().plus(AFTER_CLIENT);
    }

    Machines machines() {
        return machines;
    }

    /** Opens a connection. */
    Connection connect(Deadline deadline) throws SQLException {
        Properties all = new Properties();
        all.putAll(properties);
        PGProperty.LOGIN_TIMEOUT.set(
                all, String.format(Locale.ROOT, "%.3f", deadline.left().toMillis() / 1000.0));
        Connection connection = DRIVER.connect(url, all);
        connection.setNetworkTimeout(Runnable::run, (int) deadline.left().toMillis());
        return SessionSetup.begin(connection, patience);
    }

    /** A source of connections whose timeouts are whole seconds. */
    DataSource source() {
        PGSimpleDataSource source = new PGSimpleDataSource() {
            private static final long serialVersionUID = 1L;

            @Override
            public Connection getConnection(String user, String password) throws SQLException {
                return SessionSetup.begin(super.getConnection(user, password), patience);
            }
        };
        source.setUrl(url);
        try {
            for (String name : properties.stringPropertyNames()) {
                source.setProperty(name, properties.getProperty(name));
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e); // these are the driver's own names
        }
        return source;
    }

    private static Properties properties(StoreRequest request, int machines) {
        Properties p = new Properties();
        if (!request.username().isEmpty()) {
            PGProperty.USER.set(p, request.username());
        }
        if (!request.password().isEmpty()) {
            PGProperty.PASSWORD.set(p, request.password());
        }
        PGProperty.APPLICATION_NAME.set(p, "dkron " + request.keyspace());
        PGProperty.ASSUME_MIN_SERVER_VERSION.set(
                p, Integer.toString(ServerCheck.OLDEST_MAJOR)); // saves the first statement of a connection
        if (machines > 1) {
            PGProperty.TARGET_SERVER_TYPE.set(p, "primary"); // a standby shows an older state (protocol P15)
        }
        PGProperty.TCP_KEEP_ALIVE.set(p, true);
        int seconds = (int) Math.max(1, request.timeout().toSeconds()); // the driver accepts only whole seconds
        PGProperty.CONNECT_TIMEOUT.set(p, Math.max(1, seconds / machines)); // leaves time for the next machine
        PGProperty.SOCKET_TIMEOUT.set(p, seconds);
        secure(p, request.tls());
        return p;
    }

    private static void secure(Properties p, StoreRequest.Tls tls) {
        if (!tls.on()) {
            PGProperty.SSL_MODE.set(p, "disable");
            return;
        }
        PGProperty.SSL_MODE.set(p, "verify-full");
        PGProperty.SSL_FACTORY.set(p, TlsSocketFactory.class.getName());
        PGProperty.SSL_FACTORY_ARG.set(p, TlsSocketFactory.register(tls));
    }
}
