package io.dkron.core.access;

import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.store.Codec;
import io.dkron.core.store.StoreException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The stored form of accounts. */
public final class AccountRecords {
    /**
     * Its codec; pure, safe for use by many threads. It ignores fields that it does not know, so later versions can add some. A
     * grant that it does not know is left out: it gives no access.
     */
    public static final Codec<Account> JSON = new Codec<>() {
        @Override
        public byte[] write(Account account) {
            return Json.render(json -> {
                json.startObject().text("kind", account.kind().text()).text("name", account.name());
                json.name("grants").startArray();
                account.grants().forEach(grant -> json.text(grant.toString()));
                json.endArray()
                        .text("secret", account.secret())
                        .text("created", account.created().toString())
                        .text("created_by", account.createdBy());
                account.expires().ifPresent(end -> json.text("expires", end.toString()));
                account.owner()
                        .ifPresent(owner ->
                                json.text("owner_kind", owner.kind().text()).text("owner", owner.name()));
                account.lastUsed().ifPresent(hour -> json.text("last_used", hour.toString()));
                json.endObject();
            });
        }

        @Override
        public Account read(byte[] bytes) {
            try {
                Map<String, Object> fields = Json.readObject(bytes);
                return new Account(
                        kind(text(fields, "kind")),
                        text(fields, "name"),
                        grants(fields.get("grants")),
                        text(fields, "secret"),
                        Instant.parse(text(fields, "created")),
                        text(fields, "created_by"),
                        time(fields, "expires"),
                        fields.containsKey("owner")
                                ? Optional.of(
                                        new Account.Owner(kind(text(fields, "owner_kind")), text(fields, "owner")))
                                : Optional.empty(),
                        time(fields, "last_used"));
            } catch (InvalidInputException | IllegalArgumentException | DateTimeException e) {
                throw new StoreException("not an account: " + e.getMessage(), e);
            }
        }
    };

    private AccountRecords() {}

    /**
     * Reads a record; one that cannot be read counts as an account without any access, so that it can be removed, and so that
     * access stays controlled.
     *
     * @param path kind and name, as the end of the record's key
     * @param broken told why a record cannot be read
     * @return empty if the key is of a kind that this version does not know
     */
    public static Optional<Account> read(String path, byte[] value, Consumer<String> broken) {
        int slash = path.indexOf('/');
        Optional<Account.Kind> kind = known(slash < 0 ? path : path.substring(0, slash));
        if (kind.isEmpty()) {
            return Optional.empty();
        }
        String name = path.substring(slash + 1);
        try {
            Account account = JSON.read(value);
            if (account.kind() == kind.get() && account.name().equals(name)) {
                return Optional.of(account);
            }
            broken.accept("it holds the " + account.kind().text() + " " + account.name());
        } catch (RuntimeException e) { // a codec may stumble over anything
            broken.accept(String.valueOf(e.getMessage()));
        }
        return Optional.of(new Account(
                kind.get(), name, List.of(), "", Instant.EPOCH, "", Optional.of(Instant.EPOCH), Optional.empty()));
    }

    private static Optional<Account.Kind> known(String text) {
        return Arrays.stream(Account.Kind.values())
                .filter(kind -> kind.text().equals(text))
                .findFirst();
    }

    private static Account.Kind kind(String text) {
        return known(text).orElseThrow(() -> new IllegalArgumentException("unknown kind " + text));
    }

    private static List<Grant> grants(Object value) {
        return value instanceof List<?> texts
                ? texts.stream()
                        .flatMap(text -> Grant.parse(text.toString()).stream())
                        .toList()
                : List.of();
    }

    private static Optional<Instant> time(Map<String, Object> fields, String name) {
        return Optional.ofNullable(fields.get(name)).map(time -> Instant.parse(time.toString()));
    }

    private static String text(Map<String, Object> fields, String name) {
        Object value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("field " + name + " is missing");
        }
        return value.toString();
    }
}
