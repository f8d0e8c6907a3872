package io.dkron.cli.launch;

import io.dkron.agent.pem.Pem;
import io.dkron.core.config.HttpCertificate;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The authorities whose client certificates the API accepts, in a key store that Liberty reads, made of their PEM file. It is
 * apart from the server's own certificate, which must not vouch for clients.
 */
final class HttpsClients {
    private static final Logger LOG = System.getLogger(HttpsClients.class.getName());
    private static final String CONFIGURATION = "https-clients.xml";

    private final Path authorities;
    private final Path store;
    private final char[] password;
    private final ReplacedFiles replaced;

    private HttpsClients(Path authorities, Path store, char[] password) throws IOException {
        this.authorities = authorities;
        this.store = store;
        this.password = password.clone();
        this.replaced = new ReplacedFiles(List.of(authorities));
        write();
    }

    /** What is wrong with the file that the settings name; empty if it can be used, or there is none. */
    static Optional<String> mistake(Settings settings) {
        Optional<Path> file = authorities(settings);
        try {
            if (file.isPresent()) {
                read(file.get());
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    /**
     * Writes the key store and the configuration for it, or deletes that configuration if the settings name no authorities.
     *
     * @param server the distribution's directory of the server, with https-clients.xml
     * @param output this node's directory of the server
     * @throws IOException saying what is wrong with the file
     */
    static Optional<HttpsClients> of(Settings settings, Path server, Path output, String password) throws IOException {
        Optional<Path> file = authorities(settings);
        Path configuration = output.resolve(CONFIGURATION);
        if (file.isEmpty()) {
            Files.deleteIfExists(configuration);
            return Optional.empty();
        }
        Files.copy(server.resolve(CONFIGURATION), configuration, StandardCopyOption.REPLACE_EXISTING);
        return Optional.of(new HttpsClients(file.get(), output.resolve("https-clients.p12"), password.toCharArray()));
    }

    private static Optional<Path> authorities(Settings settings) {
        return HttpCertificate.of(settings).flatMap(https -> settings.path(Setting.HTTP_CLIENT_CA_FILE));
    }

    /** The variables of https-clients.xml. */
    Map<String, String> variables() {
        return Map.of("dkron.https.clients", store.toString());
    }

    /** Reads the file again where it has been replaced. If it cannot be used, the old authorities stay. */
    void look() {
        if (!replaced.settled()) {
            return;
        }
        try {
            write();
        } catch (IOException e) {
            LOG.log(Level.ERROR, "client authorities not renewed, the old ones stay reason=\"{0}\"", e.getMessage());
        }
    }

    private static List<X509Certificate> read(Path file) throws IOException {
        return HttpsFiles.read(Setting.HTTP_CLIENT_CA_FILE, file, Pem::clientAuthorities);
    }

    private void write() throws IOException {
        List<X509Certificate> found = read(authorities);
        try {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            for (int i = 0; i < found.size(); i++) {
                trusted.setCertificateEntry("authority" + i, found.get(i));
            }
            HttpsFiles.save(trusted, store, password);
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + ": " + e.getMessage(), e);
        }
        LOG.log(Level.INFO, "client authorities read file={0} certificates={1}", authorities, found.size());
    }
}
