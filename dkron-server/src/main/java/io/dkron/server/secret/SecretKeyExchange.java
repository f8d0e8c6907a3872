package io.dkron.server.secret;

import io.dkron.agent.rpc.proto.SecretKeysGrpc;
import io.dkron.agent.rpc.proto.SecretKeysRequest;
import io.dkron.agent.rpc.proto.SecretKeysResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Copies the keys of stored secrets between servers, so that a server that joins can start jobs with secrets once it leads. Keys do
 * not go through the store, which would put them into backups. An agent key cannot make this call. Safe for many threads.
 */
public final class SecretKeyExchange extends SecretKeysGrpc.SecretKeysImplBase {
    private static final Logger LOG = System.getLogger(SecretKeyExchange.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final SecretDirectory secrets;
    private final Supplier<Map<String, Channel>> otherServers;

    /** @param otherServers those that are alive, by name */
    public SecretKeyExchange(SecretDirectory secrets, Supplier<Map<String, Channel>> otherServers) {
        this.secrets = secrets;
        this.otherServers = otherServers;
    }

    @Override
    public void fetch(SecretKeysRequest request, StreamObserver<SecretKeysResponse> observer) {
        try {
            List<String> keys = secrets.keys().lines(Set.copyOf(request.getIdsList()));
            observer.onNext(SecretKeysResponse.newBuilder().addAllKeys(keys).build());
            observer.onCompleted();
        } catch (CannotOpenException e) {
            observer.onError(
                    Status.FAILED_PRECONDITION.withDescription(e.getMessage()).asRuntimeException());
        }
    }

    /** Fetches the keys that this server lacks. Returns why jobs with secrets would still fail while it leads. */
    public Optional<String> fetchMissing() {
        try {
            Set<String> missing = secrets.missingKeyIds();
            if (missing.isEmpty()) {
                return Optional.empty();
            }
            for (Map.Entry<String, Channel> server : otherServers.get().entrySet()) {
                List<String> keys = ask(server.getKey(), server.getValue(), missing);
                if (!keys.isEmpty()) {
                    // Keys that open no secret were retired while this server was away, and must not seal again.
                    secrets.keys().add(keys, missing.equals(secrets.usedKeyIds()));
                    LOG.log(Level.INFO, "key of secrets copied from={0}", server.getKey());
                    missing = secrets.missingKeyIds();
                }
                if (missing.isEmpty()) {
                    return Optional.empty();
                }
            }
            return Optional.of("it lacks the key of a secret and got it from no other server, so jobs that use it fail"
                    + " while this server leads; put your copy of " + SealingKeys.FILE
                    + " into its data directory, or set the secret again");
        } catch (CannotOpenException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static List<String> ask(String name, Channel server, Set<String> ids) {
        try {
            return SecretKeysGrpc.newBlockingV2Stub(server)
                    .withDeadlineAfter(TIMEOUT)
                    .fetch(SecretKeysRequest.newBuilder().addAllIds(ids).build())
                    .getKeysList();
        } catch (StatusException e) {
            LOG.log(Level.DEBUG, "key of secrets not fetched from=" + name, e); // the caller reports what stays missing
            return List.of();
        }
    }
}
