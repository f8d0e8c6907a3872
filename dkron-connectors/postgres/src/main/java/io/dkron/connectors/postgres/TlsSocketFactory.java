package io.dkron.connectors.postgres;

import io.dkron.core.pem.ReloadingTls;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.nio.file.Files;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.postgresql.PGProperty;
import org.postgresql.ssl.WrappedFactory;

/** The driver creates one for each connection, by its class name, and can pass it only text. */
public final class TlsSocketFactory extends WrappedFactory {
    private static final System.Logger LOG = System.getLogger(TlsSocketFactory.class.getName());

    /** One entry for each combination of files. */
    private static final Map<String, ReloadingTls> REGISTERED = new ConcurrentHashMap<>();

    public TlsSocketFactory(Properties properties) {
        ReloadingTls tls = REGISTERED.get(PGProperty.SSL_FACTORY_ARG.getOrDefault(properties));
        factory = tls.current().context().getSocketFactory();
    }

    /**
     * @return the value for the driver's {@code sslfactoryarg}
     * @throws StoreException if a file cannot be used
     */
    static String register(StoreRequest.Tls files) {
        REGISTERED.put(files.toString(), ReloadingTls.of(files, Files::readAllBytes, LOG));
        return files.toString();
    }
}
