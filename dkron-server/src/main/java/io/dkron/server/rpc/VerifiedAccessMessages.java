package io.dkron.server.rpc;

import io.dkron.agent.rpc.proto.ForwardVerifiedAccess;
import io.dkron.agent.rpc.proto.ForwardVerifiedAccount;
import io.dkron.agent.rpc.proto.ForwardVerifiedSecret;
import io.dkron.core.access.Grant;
import io.dkron.core.access.VerifiedAccess;
import java.time.Instant;
import java.util.Optional;

/** Converts {@link VerifiedAccess} to its message and back. Bad messages throw IllegalArgumentException. */
public final class VerifiedAccessMessages {
    private VerifiedAccessMessages() {}

    public static ForwardVerifiedAccess of(VerifiedAccess access) {
        ForwardVerifiedAccess.Builder message = ForwardVerifiedAccess.newBuilder();
        switch (access) {
            case VerifiedAccess.ByAccount account ->
                message.setAccount(ForwardVerifiedAccount.newBuilder()
                        .setId(AccountMessages.id(account.id()))
                        .setSecret(account.secret())
                        .addAllGrants(
                                account.grants().stream().map(Grant::toString).toList()));
            case VerifiedAccess.BySecret secret ->
                message.setSecret(ForwardVerifiedSecret.newBuilder()
                        .setName(secret.name())
                        .setChangedSeconds(secret.changed().getEpochSecond())
                        .setChangedNanos(secret.changed().getNano()));
            case VerifiedAccess.Anonymous _ -> message.setAnonymous(true);
        }
        return message.build();
    }

    /** Empty if the sending server named none, or one of a later version. */
    public static Optional<VerifiedAccess> read(ForwardVerifiedAccess message) {
        return switch (message.getKindCase()) {
            case ANONYMOUS -> Optional.of(new VerifiedAccess.Anonymous());
            case ACCOUNT -> Optional.of(account(message.getAccount()));
            case SECRET -> Optional.of(secret(message.getSecret()));
            case KIND_NOT_SET -> Optional.empty();
        };
    }

    /** A grant of a later version gives nothing here, so it need not be checked. */
    private static VerifiedAccess account(ForwardVerifiedAccount message) {
        return new VerifiedAccess.ByAccount(
                AccountMessages.id(message.getId()),
                message.getSecret(),
                message.getGrantsList().stream()
                        .flatMap(grant -> Grant.parse(grant).stream())
                        .toList());
    }

    private static VerifiedAccess secret(ForwardVerifiedSecret message) {
        return new VerifiedAccess.BySecret(
                message.getName(), Instant.ofEpochSecond(message.getChangedSeconds(), message.getChangedNanos()));
    }
}
