package io.dkron.core.pem;

import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;

/**
 * TLS from {@code cert-file}, {@code key-file} and {@code trusted-ca-file}, for RPC and for the stores. The files are
 * read for each new connection, and parsed if their content has changed. If they cannot be used, as between the renewal
 * of a certificate and that of its key, this is logged once, and the last usable version stays in use. Existing
 * connections keep what they were made with. Safe for many threads.
 */
public final class ReloadingTls {
    /** The access to files: {@code Files::readAllBytes}. */
    @FunctionalInterface
    public interface FileReader {
        byte[] read(Path file) throws IOException;
    }

    @FunctionalInterface
    private interface Parser<T> {
        T parse(byte[] content) throws GeneralSecurityException;
    }

    /** @param path empty if the setting is not given */
    private record Source(String setting, String path) {
        boolean isGiven() {
            return !path.isEmpty();
        }

        byte[] read(FileReader reader) throws IOException {
            try {
                return isGiven() ? reader.read(Path.of(path)) : new byte[0];
            } catch (IOException e) {
                throw new IOException(this + ": is not a readable file (" + e + ")", e);
            }
        }

        <T> T parse(byte[] content, Parser<T> parser) throws IOException {
            try {
                return parser.parse(content);
            } catch (GeneralSecurityException e) {
                throw new IOException(this + ": " + e.getMessage(), e);
            }
        }

        @Override
        public String toString() {
            return setting + ": " + path;
        }
    }

    private final Source certificate;
    private final Source key;
    private final Source authorities;
    private final FileReader reader;
    private final Logger log;
    private byte[][] contents;
    private TlsMaterial material;
    private Optional<String> logged = Optional.empty();

    /**
     * Reads the files. A path is empty for none; without {@code caFile}, the JDK's authorities are trusted.
     *
     * @throws IOException naming the setting, its file, and what is wrong with it
     */
    public ReloadingTls(String certFile, String keyFile, String caFile, FileReader reader, Logger log)
            throws IOException {
        if (certFile.isEmpty() != keyFile.isEmpty()) {
            throw new IOException("cert-file and key-file belong together; set both, or neither");
        }
        this.certificate = new Source("cert-file", certFile);
        this.key = new Source("key-file", keyFile);
        this.authorities = new Source("trusted-ca-file", caFile);
        this.reader = reader;
        this.log = log;
        this.contents = read();
        this.material = parse(contents[0], contents[1], contents[2]);
    }

    /** @throws StoreException naming the setting, its file, and what is wrong with it */
    public static ReloadingTls of(StoreRequest.Tls files, FileReader reader, Logger log) {
        try {
            return new ReloadingTls(files.certFile(), files.keyFile(), files.caFile(), reader, log);
        } catch (IOException e) {
            throw new StoreException(e.getMessage(), e);
        }
    }

    /** What a new connection should use. It is the same object until the files change. */
    public synchronized TlsMaterial current() {
        Optional<String> problem = reload();
        if (problem.isPresent() && !problem.equals(logged)) {
            log.log(
                    Level.WARNING,
                    "TLS files changed and cannot be used, the old ones stay reason=\"{0}\"",
                    problem.get());
        }
        logged = problem;
        return material;
    }

    /** Reads the files again. @return what is wrong with them, nothing is changed then; empty when they are in use */
    public synchronized Optional<String> reload() {
        try {
            byte[][] now = read();
            if (!Arrays.deepEquals(now, contents)) {
                material = parse(now[0], now[1], now[2]);
                contents = now;
                log.log(Level.INFO, "TLS files read certificate={0}", certificate.isGiven() ? certificate.path() : "-");
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** For a library that keeps one context for all its connections. */
    public SSLContext context() {
        return context((host, port) -> host);
    }

    /** @param peerName gives the name that a server's certificate must have, from the host and port of a connection */
    public SSLContext context(BiFunction<String, Integer, String> peerName) {
        return new DelegatingSslContext(() -> current().context(), peerName);
    }

    private byte[][] read() throws IOException {
        return new byte[][] {certificate.read(reader), key.read(reader), authorities.read(reader)};
    }

    private TlsMaterial parse(byte[] chainPem, byte[] keyPem, byte[] caPem) throws IOException {
        try {
            List<X509Certificate> servers =
                    authorities.isGiven() ? certificates(authorities, caPem) : TlsManagers.jdkAuthorities();
            List<X509Certificate> clients =
                    authorities.isGiven() ? authorities.parse(caPem, PemParser::clientAuthorities) : servers;
            if (!certificate.isGiven()) {
                return new TlsMaterial(Optional.empty(), List.of(), servers, clients);
            }
            List<X509Certificate> chain = certificates(certificate, chainPem);
            PrivateKey secret = key.parse(keyPem, PemParser::privateKey);
            if (!TlsManagers.belong(chain.get(0), secret)) {
                throw new IOException(key + ": is not the private key of the first certificate in " + certificate);
            }
            return new TlsMaterial(Optional.of(secret), chain, servers, clients);
        } catch (GeneralSecurityException e) {
            throw new IOException((certificate.isGiven() ? certificate : authorities) + ": " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> certificates(Source source, byte[] pem) throws IOException {
        List<X509Certificate> found = source.parse(pem, PemParser::certificates);
        if (found.isEmpty()) {
            throw new IOException(source + ": holds no certificate");
        }
        return found;
    }
}
