package io.dkron.core.kind;

import io.dkron.core.store.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A user's put or delete of one record of a {@linkplain StoredKind#role managed} kind.
 *
 * @param value empty to delete the record
 * @param ifVersion the record must exist with this {@link StoredKind#version}; empty for any
 * @param ifAbsent the record must not exist
 */
public record RecordChange<T>(
        StoredKind<T> kind, String name, Optional<T> value, Optional<String> ifVersion, boolean ifAbsent) {
    /** @throws IllegalArgumentException if users do not manage the kind, or the value cannot have this name */
    public RecordChange {
        Objects.requireNonNull(ifVersion, "ifVersion");
        if (kind.role().isEmpty()) {
            throw new IllegalArgumentException("records of the kind " + kind + " cannot be changed directly");
        }
        if (!kind.isName(name) || value.filter(v -> !kind.belongsTo(v, name)).isPresent()) {
            throw new IllegalArgumentException("\"" + name + "\" is not the name of this " + kind);
        }
        Keys.check(kind.path() + name); // else the engine would fail on the whole batch
    }

    /** A change without a condition; an empty value deletes the record. */
    public static <T> RecordChange<T> of(StoredKind<T> kind, String name, Optional<T> value) {
        return new RecordChange<>(kind, name, value, Optional.empty(), false);
    }

    /**
     * The same for a value in its stored form, as another server sends it.
     *
     * @throws IllegalArgumentException if the value cannot be read
     */
    public static <T> RecordChange<T> decoded(StoredKind<T> kind, String name, Optional<byte[]> value) {
        List<String> problems = new ArrayList<>();
        Optional<T> read = value.flatMap(bytes -> kind.read(name, bytes, problems::add));
        if (!problems.isEmpty() || read.isPresent() != value.isPresent()) { // it must not turn into a deletion
            throw new IllegalArgumentException("not a valid " + kind + ": " + String.join("; ", problems));
        }
        return of(kind, name, read);
    }

    /** The same change with this condition. */
    public RecordChange<T> onlyIf(Optional<String> version, boolean absent) {
        return new RecordChange<>(kind, name, value, version, absent);
    }

    /** Whether the condition holds for what is stored now. */
    public boolean appliesTo(Optional<T> stored) {
        return ifAbsent ? stored.isEmpty() : ifVersion.isEmpty() || ifVersion.equals(stored.map(kind::version));
    }

    /** The message of the kind's limit, if these records would exceed it after the change. A deletion never does. */
    public Optional<String> exceededLimit(Map<String, T> records) {
        StoredKind.Limit limit = kind.limit();
        if (value.isEmpty() || limit.equals(StoredKind.Limit.NONE)) {
            return Optional.empty();
        }
        Map<String, T> after = new HashMap<>(records);
        after.put(name, value.get());
        long bytes = after.values().stream()
                .mapToLong(each -> kind.write(each).length)
                .sum();
        return after.size() > limit.records() || bytes > limit.bytes()
                ? Optional.of(limit.message())
                : Optional.empty();
    }

    /** The stored form of the value; empty for a deletion. */
    public Optional<byte[]> bytes() {
        return value.map(kind::write);
    }

    @Override
    public String toString() {
        return "RecordChange[" + kind + " " + name + "]";
    }
}
