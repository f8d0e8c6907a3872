package io.dkron.brokers.nats;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.executor.broker.BrokerJob;
import io.dkron.agent.executor.broker.Publisher;
import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.core.config.ListText;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** Publishes a message, and waits until the server has handled it. Safe for many threads. */
public final class NatsPublisher implements Publisher {
    @Override
    public String publish(BrokerJob job)
            throws BadConfigException, GeneralSecurityException, IOException, InterruptedException {
        Options.Builder options = options(job);
        String subject = job.required("subject", "subject is empty");
        Connection connection = connect(options);
        try {
            job.debug("server " + connection.getServerInfo().getServerName() + " "
                    + connection.getServerInfo().getVersion());
            connection.clearLastError(); // of another server, which refused the login
            connection.publish(subject, job.text("message").getBytes(UTF_8));
            connection.flush(Duration.ofMillis(job.millisLeft()));
            String refusal = connection.getLastError(); // comes before the answer to the flush
            if (refusal != null && !refusal.isEmpty()) {
                throw new IOException(refusal);
            }
            return "Result: Message successfully sent\n";
        } catch (TimeoutException e) {
            throw new IOException("the server did not acknowledge the message", e);
        } finally {
            connection.close();
        }
    }

    private static Options.Builder options(BrokerJob job) throws BadConfigException, GeneralSecurityException {
        List<String> servers = ListText.split(job.required("url", "url is empty"));
        Options.Builder options = new Options.Builder()
                .connectionName("dkron")
                .noReconnect()
                .dataPortType(WatchedSocket.class.getName())
                .hostnameResolveMode(Options.HostnameResolveMode.Unresolved)
                .connectionTimeout(Duration.ofMillis(Math.max(1, job.millisLeft() / Math.max(1, servers.size()))));
        try {
            options.server(job.text("url").replace(" ", ""));
        } catch (IllegalArgumentException e) { // its message shows the password
            throw new BadConfigException("url must be nats://host:port, or several with commas");
        }
        if (!job.text("userName").isEmpty()) {
            options.userInfo(job.text("userName"), job.text("password"));
        }
        if (job.tls().chosen() || servers.stream().anyMatch(url -> url.matches("(?i)(tls|wss)://.*"))) {
            options.sslContext(NameCheck.context(job.tls()));
        }
        return options;
    }

    private static Connection connect(Options.Builder options) throws IOException, InterruptedException {
        try (Handshake handshake = new Handshake()) {
            try {
                return Nats.connect(options.errorListener(handshake).build());
            } catch (IOException e) {
                throw new IOException("error connecting to NATS", handshake.reason(e));
            }
        }
    }
}
