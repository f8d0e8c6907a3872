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
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Publishes a message, and waits until the server has handled it. Safe for many threads. */
public final class NatsPublisher implements Publisher {
    /** What precedes the host, a host with an underscore, and the rest. */
    private static final Pattern UNDERSCORED = Pattern.compile("((?:\\w+://)?+(?:.*@)?+)([\\w.-]*_[\\w.-]*)([:/].*|)");

    @Override
    public String publish(BrokerJob job)
            throws BadConfigException, GeneralSecurityException, IOException, InterruptedException {
        Options.Builder options = options(job);
        String subject = job.required("subject", "subject is empty");
        Connection connection = connect(options, job);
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

    private static Options.Builder options(BrokerJob job)
            throws BadConfigException, GeneralSecurityException, IOException {
        List<String> servers = ListText.split(job.required("url", "url is empty"));
        Options.Builder options = new Options.Builder()
                .connectionName("dkron")
                .noReconnect()
                .dataPortType(WatchedSocket.class.getName())
                // The one mode that both resolves a name and keeps it for the check of the certificate.
                .hostnameResolveMode(Options.HostnameResolveMode.HappyEyeballs)
                .connectionTimeout(Duration.ofMillis(Math.max(1, job.millisLeft() / Math.max(1, servers.size()))));
        try {
            options.servers(parsable(servers));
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

    /** The client cannot parse a host name with an underscore, as Docker gives them, so it gets the address. */
    private static String[] parsable(List<String> servers) throws IOException {
        List<String> urls = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (String server : servers) {
            Matcher parts = UNDERSCORED.matcher(server);
            try {
                urls.add(parts.matches() ? parts.group(1) + address(parts.group(2)) + parts.group(3) : server);
            } catch (UnknownHostException e) { // another server may be there
                unknown.add(parts.group(2));
            }
        }
        if (urls.isEmpty()) { // the client would go to localhost
            throw new IOException(
                    unknown.isEmpty() ? "url names no server" : "no such host: " + String.join(", ", unknown));
        }
        return urls.toArray(String[]::new);
    }

    private static String address(String host) throws UnknownHostException {
        String address = InetAddress.getByName(host).getHostAddress();
        return address.contains(":") ? "[" + address + "]" : address;
    }

    /** Switches to TLS if a server requires it. The client gives up instead, before it has sent the login. */
    private static Connection connect(Options.Builder options, BrokerJob job)
            throws IOException, InterruptedException, BadConfigException, GeneralSecurityException {
        Handshake first = new Handshake();
        try {
            return connect(options, first);
        } catch (IOException e) {
            if (!first.needsTls()) {
                throw e;
            }
        }
        return connect(options.sslContext(NameCheck.context(job.tls())), new Handshake());
    }

    private static Connection connect(Options.Builder options, Handshake handshake)
            throws IOException, InterruptedException {
        try {
            return Nats.connect(options.errorListener(handshake).build());
        } catch (IOException e) {
            throw new IOException("error connecting to NATS", handshake.reason(e));
        }
    }
}
