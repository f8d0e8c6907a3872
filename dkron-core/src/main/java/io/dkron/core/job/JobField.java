package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonName;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import java.io.ByteArrayOutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A field of a job that users set: one row of {@link JobFields}. Immutable.
 *
 * @param <T> the type of its values in {@link JobDefinition#get}
 */
public final class JobField<T> implements JobProperty {
    /** Where a field is written although it has its default. */
    enum Presence {
        /** In both dialects and in the store: the fields of Dkron 1.x. */
        ALWAYS,
        /** In dialect v4. */
        IN_V4,
        /** Nowhere. New fields are like this, so that jobs which do not use them look as before. */
        IF_SET
    }

    private final int index;
    private final String name;
    private final JsonName encodedName;
    private final FieldType<T> type;
    private final T defaultValue;
    private final Presence presence;
    private final Optional<BiConsumer<T, Problems>> check;
    private final FieldGroup group;
    private final boolean advanced;
    private final String label;
    private final String help;
    private final String example;

    private JobField(Builder<T> row, int index) {
        this.index = index;
        name = row.name;
        encodedName = new JsonName(row.name);
        type = row.type;
        defaultValue = row.defaultValue;
        presence = row.presence;
        check = row.check;
        group = row.group;
        advanced = row.advanced;
        label = row.label;
        help = Objects.requireNonNull(row.help, "a job field needs a help text");
        example = Objects.requireNonNull(row.example, "a job field needs an example");
    }

    @Override
    public String jsonName() {
        return name;
    }

    @Override
    public ValueSchema schema() {
        return type.schema();
    }

    @Override
    public String help() {
        return help;
    }

    public String label() {
        return label;
    }

    public FieldGroup group() {
        return group;
    }

    /** Whether few jobs need the field, so that a form may hide it at first. */
    public boolean isAdvanced() {
        return advanced;
    }

    public T defaultValue() {
        return defaultValue;
    }

    /** The default as {@link Json} would read it. Empty maps and lists are {@link Json#NULL}. */
    public Object defaultJson() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonOut json = Json.writer(out)) {
            type.write(json, defaultValue, Profile.V1);
        }
        return Json.read(out.toByteArray());
    }

    /** A valid value other than the default, as {@link Json} would read it. */
    public Object exampleJson() {
        return schema().type() == ValueSchema.Type.STRING ? example : Json.read(example);
    }

    /** Whether responses in dialect v4 omit the field if it has its default. */
    public boolean isOmittedByDefault() {
        return presence == Presence.IF_SET;
    }

    @Override
    public boolean isNullable() {
        return !isOmittedByDefault() && defaultJson() == Json.NULL;
    }

    @Override
    public Optional<Comparator<Job>> order() {
        return type.order()
                .map(values -> Comparator.comparing(job -> job.definition().get(this), values));
    }

    /** The position in {@link JobFields#all}, which is never stored. */
    int index() {
        return index;
    }

    Presence presence() {
        return presence;
    }

    T intern(T value) {
        return type.intern(value);
    }

    void read(FieldType.Input in, JobDefinition.Builder job) {
        if (in.fields().has(name)) {
            job.set(this, type.read(in, name, defaultValue));
        }
    }

    void check(JobDefinition job, Problems problems) {
        if (job.isSet(this)) {
            T value = job.get(this);
            type.check(name, value, problems);
            check.ifPresent(rule -> rule.accept(value, problems));
        }
    }

    void write(JsonOut json, JobDefinition job, Profile profile) {
        if (presence == Presence.ALWAYS || job.isSet(this) || presence == Presence.IN_V4 && profile == Profile.V4) {
            type.write(json.name(encodedName), job.get(this), profile);
        }
    }

    long footprint(JobDefinition job) {
        return job.isSet(this) ? type.footprint(job.get(this)) : 0;
    }

    @Override
    public String toString() {
        return name;
    }

    /** A row that is being written. {@link #help} and {@link #example} are required. */
    static final class Builder<T> {
        private final List<JobField<?>> table;
        private final String name;
        private final FieldType<T> type;
        private final FieldGroup group;
        private final String label;
        private T defaultValue;
        private Presence presence = Presence.IF_SET;
        private Optional<BiConsumer<T, Problems>> check = Optional.empty();
        private boolean advanced;
        private String help;
        private String example;

        Builder(List<JobField<?>> table, String name, FieldType<T> type, FieldGroup group, String label) {
            this.table = table;
            this.name = name;
            this.type = type;
            this.group = group;
            this.label = label;
            defaultValue = type.empty();
        }

        Builder<T> help(String text) {
            help = text;
            return this;
        }

        /** A valid value other than the default: a string as it is, anything else in JSON. Tests use it too. */
        Builder<T> example(String value) {
            example = value;
            return this;
        }

        /** Never change it for a released field: stored jobs omit their defaults. */
        Builder<T> defaultValue(T value) {
            defaultValue = value;
            return this;
        }

        /** A rule for values from clients, beyond those of the type. Rules for several fields are {@link JobRules}. */
        Builder<T> check(BiConsumer<T, Problems> rule) {
            check = Optional.of(rule);
            return this;
        }

        Builder<T> written(Presence where) {
            presence = where;
            return this;
        }

        Builder<T> advanced() {
            advanced = true;
            return this;
        }

        /** Appends the row to the table. */
        JobField<T> add() {
            JobField<T> field = new JobField<>(this, table.size());
            table.add(field);
            return field;
        }
    }
}
