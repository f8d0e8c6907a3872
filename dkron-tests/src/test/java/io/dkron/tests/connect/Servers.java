package io.dkron.tests.connect;

import io.dkron.core.store.ServerProcess;
import io.dkron.core.store.TestCa;
import io.dkron.core.testing.Claims;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/** Real brokers and Prometheus, on loopback. Users are called {@code jobs}. */
final class Servers {
    static final String PASSWORD = "open-sesame";

    private Servers() {}

    /** A server that a shell script starts in its folder, with {@code $PORT} and {@code $SPARE} free. */
    private static ServerProcess started(String name, String ready, String script) {
        ServerProcess server = new ServerProcess(name) {
            @Override
            protected List<String> command() {
                return List.of("bash", "-ec", script);
            }

            @Override
            protected Map<String, String> environment() {
                return Map.of(
                        "PORT",
                        "" + port(),
                        "SPARE",
                        "" + Claims.port(),
                        "HOME",
                        folder().toString(),
                        "PASSWORD",
                        PASSWORD,
                        "CLASSPATH",
                        System.getProperty("java.class.path"));
            }

            @Override
            protected boolean serves() throws IOException {
                new Socket("127.0.0.1", port()).close();
                return endOfLog().contains(ready);
            }

            @Override
            protected Duration longestStart() {
                return Duration.ofMinutes(5);
            }
        };
        server.start();
        return server;
    }

    static String unpacked(String path) {
        Path file = Path.of(System.getProperty("user.home"), ".cache/dkron-tests", path);
        Assumptions.assumeTrue(Files.exists(file), path + " is missing: ./test full installs it");
        return file.toString();
    }

    static ServerProcess nats() {
        return nats("");
    }

    static ServerProcess nats(TestCa.Issued tls) {
        return nats("tls {cert_file: '%s', key_file: '%s', timeout: 120}".formatted(tls.certificate(), tls.key()));
    }

    /** By default it hangs up on a handshake or a login after 2 s, which a busy machine outlasts. */
    private static ServerProcess nats(String settings) {
        return started(
                "nats", "Server is ready", """
    cat > conf << END
    authorization {timeout: 120, users: [{user: jobs, password: $PASSWORD, permissions: {publish: {deny: closed}}}]}
    %s
    END
    exec %s -c conf -a 127.0.0.1 -p $PORT""".formatted(settings, unpacked("nats-server/usr/sbin/nats-server")));
    }

    static ServerProcess rabbit(int tlsPort, TestCa.Issued tls) {
        return started("rabbitmq", "completed with", """
    cat > rabbit.conf << END
    listeners.tcp.default = 127.0.0.1:$PORT
    listeners.ssl.default = 127.0.0.1:%d
    ssl_options.certfile = %s
    ssl_options.keyfile = %s
    default_user = jobs
    default_pass = $PASSWORD
    END
    export ERL_EPMD_PORT=$SPARE ERL_EPMD_ADDRESS=127.0.0.1 RABBITMQ_DIST_PORT=%d RABBITMQ_NODENAME=test@localhost
    export RABBITMQ_CONFIG_FILE=$PWD/rabbit.conf RABBITMQ_MNESIA_BASE=$PWD/data RABBITMQ_LOG_BASE=$PWD
    export RABBITMQ_ENABLED_PLUGINS_FILE=$PWD/plugins RABBITMQ_CONF_ENV_FILE=$PWD/none
    export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}'
    epmd &
    until epmd -names; do sleep 0.1; done
    %s/*/sbin/rabbitmq-server""".formatted(
                        tlsPort,
                        tls.certificate(),
                        tls.key(),
                        Claims.port(),
                        unpacked("rabbitmq-server/usr/lib/rabbitmq/lib")));
    }

    /** Its own port is open to all; the other one needs TLS and SCRAM. */
    static ServerProcess kafka(int tlsPort, TestCa.Issued tls) {
        return started("kafka", "", """
    cat %s %s > identity.pem
    cat > conf << END
    process.roles=broker,controller
    node.id=1
    controller.quorum.voters=1@127.0.0.1:$SPARE
    controller.listener.names=CONTROL
    listeners=PLAINTEXT://127.0.0.1:$PORT,CONTROL://127.0.0.1:$SPARE,SASL_SSL://127.0.0.1:%d
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROL:PLAINTEXT,SASL_SSL:SASL_SSL
    sasl.enabled.mechanisms=SCRAM-SHA-512
    listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
    ssl.keystore.type=PEM
    ssl.keystore.location=identity.pem
    log.dirs=data
    message.max.bytes=10000
    broker.session.timeout.ms=120000
    END
    java='java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
    $java kafka.tools.StorageTool format -c conf -t ZGtyb24tdGVzdHMtMDAwMQ --add-scram "SCRAM-SHA-512=[name=jobs,password=$PASSWORD]"
    exec $java kafka.Kafka conf""".formatted(tls.key(), tls.certificate(), tlsPort));
    }

    static ServerProcess prometheus(String target) {
        return prometheus(target, "");
    }

    /** @param options further keys of the scrape configuration, each followed by a comma */
    static ServerProcess prometheus(String target, String options) {
        return started("prometheus", "ready to receive", """
    echo '{rule_files: ["%s"], scrape_configs: [{job_name: dkron, scrape_interval: 2s, %s static_configs: [{targets: ["%s"]}]}]}' > conf
    exec %s --config.file=conf --storage.tsdb.path=data --web.listen-address=127.0.0.1:$PORT""".formatted(
                        Distribution.root().resolve("contrib/prometheus/alerts.yml"),
                        options,
                        target,
                        unpacked("prometheus/usr/bin/prometheus")));
    }
}
