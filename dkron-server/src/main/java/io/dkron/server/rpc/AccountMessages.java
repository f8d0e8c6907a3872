package io.dkron.server.rpc;

import com.google.protobuf.ByteString;
import io.dkron.agent.rpc.proto.ForwardAccountChange;
import io.dkron.agent.rpc.proto.ForwardAccountId;
import io.dkron.agent.rpc.proto.ForwardChangeAccess;
import io.dkron.agent.rpc.proto.ForwardTokenUse;
import io.dkron.core.access.Account;
import io.dkron.core.access.AccountRecords;
import io.dkron.core.access.Grant;
import io.dkron.core.engine.AccountChange;
import io.dkron.core.engine.AccountChange.Part;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Changes of accounts as messages and back. Bad messages throw IllegalArgumentException. */
final class AccountMessages {
    private AccountMessages() {}

    static ForwardChangeAccess of(List<AccountChange> changes) {
        ForwardChangeAccess.Builder message = ForwardChangeAccess.newBuilder();
        for (AccountChange change : changes) {
            switch (change) {
                case AccountChange.Put put -> message.addChanges(of(put));
                case AccountChange.Remove remove -> message.addChangesBuilder().setRemove(id(remove.id()));
                case AccountChange.RemoveAll _ -> message.addChangesBuilder().setRemoveAll(true);
                case AccountChange.Used used ->
                    message.addUses(ForwardTokenUse.newBuilder()
                            .setToken(used.token())
                            .setSecret(used.secret())
                            .setHourSeconds(used.hour().getEpochSecond()));
            }
        }
        return message.build();
    }

    private static ForwardAccountChange of(AccountChange.Put put) {
        ForwardAccountChange.Builder message = ForwardAccountChange.newBuilder();
        put.exists().ifPresent(message::setExists);
        message.setKeepGrants(put.kept().contains(Part.GRANTS))
                .setKeepSecret(put.kept().contains(Part.SECRET));
        put.basedOn().forEach(grant -> message.addBasedOn(grant.toString()));
        message.setPut(ByteString.copyFrom(AccountRecords.JSON.write(put.account())));
        return message.build();
    }

    static ForwardAccountId id(Account.Owner id) {
        return ForwardAccountId.newBuilder()
                .setKind(id.kind().text())
                .setName(id.name())
                .build();
    }

    static Account.Owner id(ForwardAccountId message) {
        Account.Kind kind = Arrays.stream(Account.Kind.values())
                .filter(known -> known.text().equals(message.getKind()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown kind of account " + message.getKind()));
        return new Account.Owner(kind, message.getName());
    }

    static List<AccountChange> read(ForwardChangeAccess message) {
        return Stream.concat(
                        message.getChangesList().stream().map(AccountMessages::read),
                        message.getUsesList().stream().map(AccountMessages::use))
                .toList();
    }

    private static Grant grant(String text) {
        return Grant.parse(text).orElseThrow(() -> new IllegalArgumentException("unknown grant " + text));
    }

    private static AccountChange use(ForwardTokenUse message) {
        return new AccountChange.Used(
                message.getToken(), message.getSecret(), Instant.ofEpochSecond(message.getHourSeconds()));
    }

    private static AccountChange read(ForwardAccountChange message) {
        switch (message.getChangeCase()) {
            case PUT:
                return new AccountChange.Put(
                        AccountRecords.JSON.read(message.getPut().toByteArray()),
                        message.hasExists() ? Optional.of(message.getExists()) : Optional.empty(),
                        Part.of(message.getKeepGrants(), message.getKeepSecret()),
                        message.getBasedOnList().stream()
                                .map(AccountMessages::grant)
                                .toList());
            case REMOVE:
                return new AccountChange.Remove(id(message.getRemove()));
            case REMOVE_ALL:
                return new AccountChange.RemoveAll();
            default:
                throw new IllegalArgumentException("a change of accounts that this server does not know");
        }
    }
}
