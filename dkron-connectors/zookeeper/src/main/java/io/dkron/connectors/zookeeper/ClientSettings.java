package io.dkron.connectors.zookeeper;

import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.ZKConfig;

/**
 * The settings of one client. None of them is a system property, which all clients of the process would share. The
 * library needs certificate and key in one file, so a temporary one is created, accessible only to its owner, and
 * deleted with the client.
 */
final class ClientSettings implements AutoCloseable {
    /** The largest answer, in bytes. A list of a node's children can be long; values are limited by the server. */
    private static final int LARGEST_ANSWER = 256 << 20;

    private static final Logger LOG = System.getLogger(ClientSettings.class.getName());

    private final StoreRequest.Tls tls;
    private final ZKClientConfig config = new ZKClientConfig();
    private Optional<Path> identity = Optional.empty();

    /** @throws StoreException if a TLS file cannot be read */
    ClientSettings(StoreRequest.Tls tls, boolean secure) {
        this.tls = tls;
        config.setProperty(ZKConfig.JUTE_MAXBUFFER, Integer.toString(LARGEST_ANSWER));
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        if (secure) {
            secure(tls);
        }
    }

    private void secure(StoreRequest.Tls tls) {
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
        try (ClientX509Util names = new ClientX509Util()) {
            if (!tls.caFile().isEmpty()) {
                config.setProperty(
                        names.getSslTruststoreLocationProperty(),
                        readable(tls.caFile()).toString());
                config.setProperty(names.getSslTruststoreTypeProperty(), "PEM");
            }
            if (!tls.certFile().isEmpty()) {
                config.setProperty(
                        names.getSslKeystoreLocationProperty(), identity(tls).toString());
                config.setProperty(names.getSslKeystoreTypeProperty(), "PEM");
            }
        }
    }

    private Path identity(StoreRequest.Tls tls) {
        Path certificate = readable(tls.certFile());
        Path key = readable(tls.keyFile());
        try {
            String pem = Files.readString(key) + "\n" + Files.readString(certificate);
            Path folder = Path.of(System.getProperty("java.io.tmpdir"));
            Path joined = Files.createTempFile(
                    Files.isDirectory(folder) ? folder : Files.createDirectories(folder),
                    "dkron-zookeeper-",
                    ".pem",
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            joined.toFile().deleteOnExit();
            identity = Optional.of(Files.writeString(joined, pem));
            return joined;
        } catch (IOException e) {
            throw new StoreException(
                    "zookeeper: " + certificate + " and " + key + " cannot be joined in the temporary directory", e);
        }
    }

    private static Path readable(String file) {
        Path path = Path.of(file);
        if (!Files.isReadable(path)) {
            throw new StoreException("zookeeper: the TLS file \"" + file + "\" cannot be read");
        }
        return path.toAbsolutePath();
    }

    /** The library reads the file for each connection, and the temporary folder may have been cleaned since. */
    synchronized void restoreIdentity() {
        if (identity.isPresent() && !Files.exists(identity.get())) {
            try {
                secure(tls);
            } catch (StoreException e) {
                LOG.log(Level.WARNING, "client certificate not available", e);
            }
        }
    }

    ZKClientConfig config() {
        return config;
    }

    @Override
    public synchronized void close() {
        identity.ifPresent(file -> file.toFile().delete());
        identity = Optional.empty();
    }
}
