package io.dkron.connectors.dynamodb;

import io.dkron.core.pem.ReloadingTls;
import io.dkron.core.pem.TlsMaterial;
import io.dkron.core.store.Deadline;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.nio.file.Files;
import java.time.Duration;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Replaces the SDK's HTTP client when the TLS files change. That client does not tell when it connects, so requests
 * check the files, once a second at most. Safe for many threads.
 */
final class TlsHttpClient implements SdkHttpClient {
    private static final System.Logger LOG = System.getLogger(TlsHttpClient.class.getName());
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final ReloadingTls tls;
    private final UrlConnectionHttpClient.Builder builder;
    private final AttributeMap defaults;
    private TlsMaterial material;
    private SdkHttpClient client;
    private Deadline nextCheck = Deadline.in(Duration.ZERO, System::nanoTime);

    /** @throws StoreException if a file cannot be used */
    TlsHttpClient(StoreRequest.Tls files, UrlConnectionHttpClient.Builder builder, AttributeMap defaults) {
        this.tls = ReloadingTls.of(files, Files::readAllBytes, LOG);
        this.builder = builder;
        this.defaults = defaults;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return current().prepareRequest(request);
    }

    private synchronized SdkHttpClient current() {
        if (client == null || nextCheck.isOver()) {
            nextCheck = Deadline.in(CHECK_INTERVAL, System::nanoTime);
            TlsMaterial now = tls.current();
            if (!now.equals(material)) {
                material = now;
                client = builder.tlsKeyManagersProvider(now::keyManagers)
                        .tlsTrustManagersProvider(() -> new TrustManager[] {now.trustManager()})
                        .buildWithDefaults(defaults);
            }
        }
        return client;
    }

    /** The SDK's client holds nothing: its connections belong to the JDK's pool. */
    @Override
    public void close() {}
}
