package io.dkron.core.store;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The settings of a store. Equal requests share one client.
 *
 * @param backend name of the backend, such as {@code embedded}
 * @param machines addresses of the servers; empty for the backend's default
 * @param keyspace prefix of all keys
 * @param username empty for none
 * @param password empty for none; never printed
 * @param tls how to secure the connection
 * @param region the cloud region, for DynamoDB; empty to take it from the environment
 * @param endpoint the address of DynamoDB; empty for that of the region
 * @param dataDir the node's data directory, for the embedded store
 * @param fsync whether the embedded store forces each commit to disk
 * @param timeout maximum duration of a call
 */
public record StoreRequest(
        String backend,
        List<String> machines,
        String keyspace,
        String username,
        String password,
        Tls tls,
        String region,
        String endpoint,
        String dataDir,
        boolean fsync,
        Duration timeout) {
    public StoreRequest {
        Objects.requireNonNull(backend, "backend");
        Objects.requireNonNull(keyspace, "keyspace");
        Objects.requireNonNull(username, "username");
        Objects.requireNonNull(password, "password");
        Objects.requireNonNull(tls, "tls");
        Objects.requireNonNull(region, "region");
        Objects.requireNonNull(endpoint, "endpoint");
        Objects.requireNonNull(dataDir, "dataDir");
        Objects.requireNonNull(timeout, "timeout");
        machines = List.copyOf(machines);
    }

    /**
     * How to secure a connection. The files are in PEM format; a path is empty for none.
     *
     * @param on whether to use TLS
     * @param caFile trusted CA certificates, instead of the platform's
     * @param certFile this node's certificate, for stores that require one
     * @param keyFile private key of the certificate
     */
    public record Tls(boolean on, String caFile, String certFile, String keyFile) {
        /** Plain text. */
        public static final Tls OFF = new Tls(false, "", "", "");

        public Tls {
            Objects.requireNonNull(caFile, "caFile");
            Objects.requireNonNull(certFile, "certFile");
            Objects.requireNonNull(keyFile, "keyFile");
        }
    }

    /** A request with the backend's defaults for all other settings. */
    public static StoreRequest of(String backend, List<String> machines, String keyspace, Duration timeout) {
        return new StoreRequest(backend, machines, keyspace, "", "", Tls.OFF, "", "", "", true, timeout);
    }

    @Override
    public String toString() {
        return "StoreRequest[" + backend + " " + machines + " keyspace=" + keyspace + "]";
    }
}
