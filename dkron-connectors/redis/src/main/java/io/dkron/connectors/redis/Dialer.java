package io.dkron.connectors.redis;

import io.dkron.core.pem.ReloadingTls;
import io.dkron.core.pem.TlsMaterial;
import io.dkron.core.store.CallFailedException;
import io.dkron.core.store.Deadline;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.SslVerifyMode;
import io.lettuce.core.StaticCredentialsProvider;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.resource.ClientResources;
import io.netty.resolver.DefaultAddressResolverGroup;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Opens connections as the settings say: user, TLS, time limits. Safe for use by many threads. */
final class Dialer implements AutoCloseable {
    /** Lettuce logs each broken connection with a stack trace. We report it once ourselves. */
    private static final List<Logger> CHATTER = List.of(
            Logger.getLogger("io.lettuce.core.protocol"), Logger.getLogger("io.lettuce.core.RedisChannelHandler"));

    private static final Duration QUIET = Duration.ZERO;
    private static final Duration LONGEST_CLOSE = Duration.ofSeconds(3);
    private static final int THREADS = 2;

    /** What Lettuce says if the server refused before Lettuce listened. Only another attempt tells the reason. */
    private static final String REASON_MISSED = "RedisHandshakeHandler not registered";

    private static final int ATTEMPTS = 5;

    private static final System.Logger LOG = System.getLogger(Dialer.class.getName());

    private final StoreRequest request;
    private final boolean tls;
    private final ClientResources resources;
    private final RedisClient client;

    /** @throws StoreException when a TLS file cannot be read */
    Dialer(StoreRequest request, boolean tls) {
        CHATTER.stream().filter(logger -> logger.getLevel() == null).forEach(logger -> logger.setLevel(Level.SEVERE));
        this.request = request;
        this.tls = tls || request.tls().on();
        ClientOptions options = options(); // may throw, so it comes before the threads
        this.resources = ClientResources.builder()
                .addressResolverGroup(DefaultAddressResolverGroup.INSTANCE) // the JDK's, as for all other stores
                .ioThreadPoolSize(THREADS)
                .computationThreadPoolSize(THREADS)
                .build();
        this.client = RedisClient.create(resources);
        client.setOptions(options);
    }

    private ClientOptions options() {
        ClientOptions.Builder options = ClientOptions.builder()
                // After a reconnect, Lettuce would send unanswered commits again.
                .autoReconnect(false)
                .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                .protocolVersion(ProtocolVersion.RESP2)
                .socketOptions(SocketOptions.builder()
                        .connectTimeout(request.timeout())
                        .keepAlive(true)
                        .build());
        if (tls) {
            options.sslOptions(sslOptions());
        }
        return options.build();
    }

    private SslOptions sslOptions() {
        ReloadingTls files = ReloadingTls.of(request.tls(), Files::readAllBytes, LOG);
        return SslOptions.builder()
                .jdkSslProvider()
                .handshakeTimeout(request.timeout())
                .sslContext(
                        builder -> { // Lettuce calls this for each connection
                            TlsMaterial current = files.current();
                            builder.trustManager(current.trustManager());
                            List.of(current.keyManagers()).forEach(builder::keyManager);
                        })
                .build();
    }

    /**
     * @param database the number of the database to select
     * @throws CallFailedException if the server cannot be reached, or refuses this user
     */
    Link dial(Address address, int database, boolean authenticated, Deadline deadline) throws CallFailedException {
        return await(address, begin(address, database, authenticated), deadline);
    }

    /** Opens that many connections at once, or none. */
    List<Link> dial(int count, Address address, int database, Deadline deadline) throws CallFailedException {
        List<CompletableFuture<StatefulRedisConnection<byte[], byte[]>>> dialing = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            dialing.add(begin(address, database, true));
        }
        List<Link> links = new ArrayList<>();
        try {
            for (CompletableFuture<StatefulRedisConnection<byte[], byte[]>> one : dialing) {
                links.add(await(address, one, deadline));
            }
            return links;
        } catch (CallFailedException e) {
            dialing.forEach(Dialer::abandon);
            throw e;
        }
    }

    private CompletableFuture<StatefulRedisConnection<byte[], byte[]>> begin(
            Address address, int database, boolean authenticated) {
        return begin(uri(address, database, authenticated), ATTEMPTS);
    }

    private CompletableFuture<StatefulRedisConnection<byte[], byte[]>> begin(RedisURI uri, int attempts) {
        return client.connectAsync(ByteArrayCodec.INSTANCE, uri)
                .toCompletableFuture()
                .exceptionallyCompose(failure -> attempts > 1 && reason(failure).equals(REASON_MISSED)
                        ? begin(uri, attempts - 1)
                        : CompletableFuture.failedFuture(failure));
    }

    private Link await(
            Address address, CompletableFuture<StatefulRedisConnection<byte[], byte[]>> dialing, Deadline deadline)
            throws CallFailedException {
        try {
            return new Link(address, dialing.get(deadline.left().toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            throw CallFailedException.refused("redis " + address + ": " + reason(e), e);
        } catch (TimeoutException e) {
            abandon(dialing);
            String advice = tls ? "; check that it uses TLS (backend-tls)" : "";
            throw CallFailedException.unanswered("redis " + address + ": no connection in time" + advice, e);
        } catch (InterruptedException e) {
            abandon(dialing);
            Thread.currentThread().interrupt();
            throw CallFailedException.unanswered("interrupted while connecting to redis " + address, e);
        }
    }

    private RedisURI uri(Address address, int database, boolean authenticated) {
        RedisURI.Builder uri = RedisURI.builder()
                .withHost(address.host())
                .withPort(address.port())
                .withDatabase(database)
                .withTimeout(request.timeout())
                .withSsl(tls)
                .withVerifyPeer(SslVerifyMode.FULL);
        if (authenticated && !request.password().isEmpty()) {
            // With any other provider Lettuce logs in on a second thread. Closing a refused connection can then
            // overtake the refusal, and its reason is lost.
            String user = request.username().isEmpty() ? null : request.username();
            uri.withAuthentication(
                    new StaticCredentialsProvider(user, request.password().toCharArray()));
        }
        return uri.build();
    }

    private static void abandon(CompletableFuture<StatefulRedisConnection<byte[], byte[]>> dialing) {
        dialing.whenComplete((connection, failure) -> {
            if (connection != null) {
                connection.closeAsync();
            }
        });
    }

    private static String reason(Throwable failure) {
        Throwable deepest = failure;
        while (deepest.getCause() != null
                && (deepest instanceof ExecutionException
                        || deepest instanceof CompletionException
                        || deepest instanceof io.lettuce.core.RedisException)) {
            deepest = deepest.getCause();
        }
        String text = String.valueOf(deepest.getMessage());
        if (text.startsWith("WRONGPASS") || text.startsWith("NOAUTH") || text.contains("without any password")) {
            return text + "; check backend-username and backend-password";
        }
        return text;
    }

    @Override
    public void close() {
        client.shutdownAsync(QUIET.toMillis(), LONGEST_CLOSE.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((done, failure) ->
                        resources.shutdown(QUIET.toMillis(), LONGEST_CLOSE.toMillis(), TimeUnit.MILLISECONDS));
    }
}
