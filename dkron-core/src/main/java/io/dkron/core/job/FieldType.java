package io.dkron.core.job;

import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import java.util.Comparator;
import java.util.Optional;

/**
 * How the values of a {@link JobField} are read, checked, written, sorted and counted. {@link ScalarTypes} and
 * {@link CollectionTypes} have the general ones. Implementations are immutable.
 *
 * @param <T> immutable, with {@code equals}
 */
abstract class FieldType<T> {
    private final ValueSchema schema;
    private final T empty;

    /**
     * The JSON of one job.
     *
     * @param fields records values of a wrong type, which make a request malformed
     * @param invalid receives values that have the right type but no meaning, such as an unknown choice
     * @param prefix precedes the names in {@code invalid}, such as {@code jobs[3].}
     */
    record Input(JsonFields fields, Problems invalid, String prefix) {}

    /** @param empty the default of a field that declares no other */
    FieldType(ValueSchema schema, T empty) {
        this.schema = schema;
        this.empty = empty;
    }

    final ValueSchema schema() {
        return schema;
    }

    final T empty() {
        return empty;
    }

    /**
     * Reads a value from a client or from the store. A problem that is recorded here makes a stored job unreadable, so
     * limits that may ever change belong into {@link #check}.
     *
     * @return {@code fallback} if the value is unusable
     */
    abstract T read(Input in, String name, T fallback);

    /** Writes the value, without the field's name. */
    abstract void write(JsonOut json, T value, Profile profile);

    /** The bytes of heap that the value takes; see {@link Footprint}. */
    abstract long footprint(T value);

    /** The rules for values from clients. Stored jobs are not checked. */
    void check(String name, T value, Problems problems) {}

    /** The value as a job keeps it: a copy if it is mutable, and shared with other jobs if possible. */
    T intern(T value) {
        return value;
    }

    /** The ascending order; empty if lists cannot be sorted by such values. */
    Optional<Comparator<T>> order() {
        return Optional.empty();
    }
}
