package io.dkron.kubernetes;

import io.dkron.kubernetes.login.ClientLogin;
import io.dkron.kubernetes.login.LoginException;
import io.dkron.kubernetes.login.LoginManager;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.TokenRefreshInterceptor;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;

/** Creates a client. It never uses {@code KUBECONFIG} or {@code ~/.kube/config}, which may name another cluster. */
record ClientFactory(Executor threads, RetryAfterGate throttle, ConnectionTimeouts timeouts)
        implements LoginManager.Connector {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    /** It warns of each watch that an outage closes. The reference keeps the level. */
    private static final Logger TRANSPORT_LOG = Logger.getLogger("io.fabric8.kubernetes.client.jdkhttp");

    @Override
    public KubernetesClient connect(ClientLogin login, Runnable onRejected) throws LoginException {
        TRANSPORT_LOG.setLevel(Level.SEVERE);
        Config config = Config.empty();
        config.setMasterUrl(login.endpoint().server().toString());
        config.setUserAgent("dkron");
        config.setRequestTimeout((int) timeouts.call().toMillis());
        config.setRequestRetryBackoffLimit(0); // a run decides by itself what it may repeat
        config.setWatchReconnectLimit(0); // the next watch may need another login
        // Each log is a stream, and Java's client fails at a connection's limit of streams.
        config.setHttp2Disable(true);
        return new KubernetesClientBuilder()
                .withConfig(config)
                .withHttpClientFactory(new TransportFactory(login))
                .withHttpClientBuilderConsumer(builder -> builder.addOrReplaceInterceptor(
                        TokenRefreshInterceptor.NAME,
                        new CallInterceptor(login, onRejected, throttle, timeouts.call())))
                .withTaskExecutor(threads)
                .build();
    }

    private static final class TransportFactory extends JdkHttpClientFactory {
        private final ClientLogin login;
        private final SSLContext tls;

        TransportFactory(ClientLogin login) throws LoginException {
            this.login = login;
            this.tls = login.tls();
        }

        @Override
        protected void additionalConfig(HttpClient.Builder builder) {
            builder.sslContext(tls);
            login.endpoint().proxy().map(ProxySelector::of).ifPresent(builder::proxy);
        }
    }
}
