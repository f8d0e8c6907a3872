package io.dkron.cli.launch;

import io.dkron.core.config.HttpCertificate;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;

/**
 * The API's certificate and key in the form that Liberty reads: a key store that only the node's user can read, made of
 * the PEM files. A thread looks at them each second. Renewed files replace the store, which Liberty then reads again;
 * if they cannot be used, the old ones stay.
 */
final class HttpsKeys {
    private static final Logger LOG = System.getLogger(HttpsKeys.class.getName());
    private static final Duration LOOK_EACH = Duration.ofSeconds(1);
    /** Every answer has this header anyway; Liberty warns if there is none to add. */
    private static final String HARMLESS = "X-Content-Type-Options: nosniff";

    /** RFC 5280: the kind of a host name among the names in a certificate. */
    private static final Integer DNS_NAME = 2;

    private static final String CONFIGURATION = "https.xml";

    private final HttpCertificate files;
    private final ReplacedFiles replaced;
    private final Optional<HttpsClients> clients;
    private final Path store;
    private final Duration insist;
    private final String password;
    private X509Certificate served;

    private HttpsKeys(
            HttpCertificate files, Path store, Duration insist, String password, Optional<HttpsClients> clients)
            throws IOException {
        this.files = files;
        this.replaced = new ReplacedFiles(List.of(files.certificate(), files.key()));
        this.clients = clients;
        this.store = store;
        this.insist = insist;
        this.password = password;
        write();
    }

    private static String newPassword() {
        byte[] random = new byte[20];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /**
     * Writes the key store and the configuration for it, or deletes that configuration if the API has no certificate.
     *
     * @param server the distribution's directory of the server, with https.xml
     * @param output this node's directory of the server
     * @throws IOException saying which file cannot be used, and why
     */
    static Optional<HttpsKeys> of(Settings settings, Path server, Path output) throws IOException {
        Optional<HttpCertificate> files = HttpCertificate.of(settings);
        Path configuration = output.resolve(CONFIGURATION);
        if (files.isEmpty()) {
            Files.deleteIfExists(configuration);
            return Optional.empty();
        }
        Files.createDirectories(output);
        Files.copy(server.resolve(CONFIGURATION), configuration, StandardCopyOption.REPLACE_EXISTING);
        String password = newPassword();
        return Optional.of(new HttpsKeys(
                files.get(),
                output.resolve("https.p12"),
                settings.duration(Setting.HTTP_HSTS),
                password,
                HttpsClients.of(settings, server, output, password)));
    }

    /**
     * Keeps Liberty's TLS feature from changing how everything else in this process calls HTTPS: it would trust other
     * authorities, and accept certificates for any name.
     */
    static void keepJdkDefaults() {
        System.setProperty("com.ibm.ssl.performURLHostNameVerification", "true");
        HttpsURLConnection.getDefaultSSLSocketFactory(); // the JDK keeps the first one
    }

    /** The variables of https.xml. Also calls {@link #keepJdkDefaults}. */
    Map<String, String> variables() {
        keepJdkDefaults();
        Map<String, String> variables = new HashMap<>(Map.of(
                "dkron.https.keys",
                store.toString(),
                "dkron.https.password",
                password,
                "dkron.https.header",
                insist.isZero() ? HARMLESS : "Strict-Transport-Security: max-age=" + insist.toSeconds()));
        clients.ifPresent(authorities -> variables.putAll(authorities.variables()));
        return variables;
    }

    /** The host names in the certificate: the server is called by them. */
    List<String> names() {
        try {
            return Optional.ofNullable(served.getSubjectAlternativeNames()).stream()
                    .flatMap(Collection::stream)
                    .filter(name -> name.get(0).equals(DNS_NAME))
                    .map(name -> String.valueOf(name.get(1)))
                    .filter(name -> !name.contains("*"))
                    .toList();
        } catch (CertificateParsingException e) {
            LOG.log(Level.WARNING, "HTTPS certificate has unreadable names certificate=" + files.certificate(), e);
            return List.of();
        }
    }

    /** Whether less than a tenth of the certificate's time is left. */
    boolean endsSoon(Instant now) {
        Instant end = served.getNotAfter().toInstant();
        Duration whole = Duration.between(served.getNotBefore().toInstant(), end);
        return Duration.between(now, end).compareTo(whole.dividedBy(10)) < 0;
    }

    /** Starts to look for renewed files, until the process ends. Warns each day if they are due. */
    void follow() {
        Thread thread = new Thread(
                () -> {
                    Instant warn = Instant.MIN;
                    try {
                        while (true) {
                            Thread.sleep(LOOK_EACH.toMillis());
                            look();
                            Instant now = Instant.now();
                            if (now.isAfter(warn) && endsSoon(now)) {
                                LOG.log(
                                        Level.WARNING,
                                        "HTTPS certificate has to be renewed certificate={0} expires={1}",
                                        files.certificate(),
                                        served.getNotAfter().toInstant());
                                warn = now.plus(Duration.ofDays(1));
                            }
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "dkron-https");
        thread.setDaemon(true);
        thread.start();
    }

    /** Reads the files again where they have been replaced. */
    void look() {
        clients.ifPresent(HttpsClients::look);
        if (!replaced.settled()) {
            return;
        }
        try {
            write();
        } catch (IOException e) {
            LOG.log(Level.ERROR, "HTTPS certificate not renewed, the old one stays reason=\"{0}\"", e.getMessage());
        }
    }

    private void write() throws IOException {
        KeyStore keys = HttpsFiles.load(files, password.toCharArray());
        HttpsFiles.save(keys, store, password.toCharArray());
        try {
            served = (X509Certificate) keys.getCertificate(HttpsFiles.ENTRY);
            LOG.log(
                    Level.INFO,
                    "HTTPS certificate read certificate={0} expires={1}",
                    files.certificate(),
                    served.getNotAfter().toInstant());
        } catch (KeyStoreException e) {
            throw new IOException(store + ": " + e.getMessage(), e);
        }
    }
}
