package io.dkron.connectors.zookeeper;

import io.dkron.core.pem.ReloadingTls;
import io.dkron.core.pem.TlsMaterial;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.ZKConfig;

/**
 * The settings of one client. None of them is a system property, which all clients of the process would share. The
 * library takes certificates only from a file, which it reads for each connection. So the current ones are written to a
 * temporary key store, which only its owner can read, and which is deleted with the client.
 */
final class ClientSettings implements AutoCloseable {
    /** The largest answer, in bytes. A list of a node's children can be long; values are limited by the server. */
    private static final int LARGEST_ANSWER = 256 << 20;

    private static final Logger LOG = System.getLogger(ClientSettings.class.getName());

    private record KeyStoreFile(Path path, TlsMaterial content) {}

    private final Optional<ReloadingTls> tls;
    private final ZKClientConfig config = new ZKClientConfig();
    private Optional<KeyStoreFile> written = Optional.empty();

    /** @throws StoreException if a TLS file cannot be used */
    ClientSettings(StoreRequest.Tls files, boolean secure) {
        tls = secure ? Optional.of(ReloadingTls.of(files, Files::readAllBytes, LOG)) : Optional.empty();
        config.setProperty(ZKConfig.JUTE_MAXBUFFER, Integer.toString(LARGEST_ANSWER));
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        if (secure) {
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            write(tls.orElseThrow().current());
        }
    }

    /** Called before each connection. */
    synchronized void prepareFor(String host) {
        if (written.isEmpty()) {
            return;
        }
        // In this mode the JDK checks the name, and refuses an underscore. Otherwise the library checks it.
        try (ClientX509Util names = new ClientX509Util()) {
            config.setProperty(names.getFipsModeProperty(), Boolean.toString(!host.contains("_")));
        }
        TlsMaterial current = tls.orElseThrow().current();
        // The temporary directory may have been cleaned.
        if (!current.equals(written.get().content())
                || !Files.exists(written.get().path())) {
            try {
                write(current);
            } catch (StoreException e) {
                LOG.log(Level.WARNING, "TLS files not passed to the ZooKeeper client", e);
            }
        }
    }

    private void write(TlsMaterial material) {
        Path folder = Path.of(System.getProperty("java.io.tmpdir"));
        try (ClientX509Util names = new ClientX509Util()) {
            Path file = Files.createTempFile(
                    Files.isDirectory(folder) ? folder : Files.createDirectories(folder), "dkron-zookeeper-", ".p12");
            file.toFile().deleteOnExit();
            try (OutputStream out = Files.newOutputStream(file)) {
                material.keyStore().store(out, new char[0]);
            } catch (IOException e) {
                Files.delete(file);
                throw e;
            }
            config.setProperty(names.getSslKeystoreLocationProperty(), file.toString());
            config.setProperty(names.getSslTruststoreLocationProperty(), file.toString());
            close();
            written = Optional.of(new KeyStoreFile(file, material));
        } catch (IOException | GeneralSecurityException e) {
            throw new StoreException("zookeeper: the certificates cannot be written to " + folder + ": " + e, e);
        }
    }

    ZKClientConfig config() {
        return config;
    }

    @Override
    public synchronized void close() {
        written.ifPresent(file -> file.path().toFile().delete());
        written = Optional.empty();
    }
}
