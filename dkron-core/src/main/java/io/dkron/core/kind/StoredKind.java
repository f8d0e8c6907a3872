package io.dkron.core.kind;

import io.dkron.core.access.Role;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.store.Codec;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * The declaration of one kind of record in the store: its keys, its codec, and how servers treat it. The takeover, the
 * servers' caches, {@code store check}, {@code store migrate} and backups follow from it. Immutable, and compared by
 * identity.
 *
 * <p>A record's <em>name</em> is the rest of its key after {@link #prefix}. A kind whose path does not end in a slash
 * has a single key, and the name of its record is {@link #SINGLE}.
 *
 * @param <T> an immutable value
 */
public final class StoredKind<T> {
    /** The name of the record of a kind that has only one. */
    public static final String SINGLE = "";

    private static final int PAGE = 100; // records with outputs can be 256 KB each

    /** What the records belong to, which decides where they are copied. */
    public enum Scope {
        /** What users made or want to keep. A backup restores it, and a migration copies it. */
        USER_DATA,
        /** What one leader leaves for the next. A migration copies it; a backup does not restore it. */
        LEADER_STATE,
        /** About this one store, such as its fence. Never copied. */
        STORE_LOCAL
    }

    /** Reads records that need more than a {@link Codec}: their name, or a substitute if they are damaged. */
    @FunctionalInterface
    public interface Reader<T> {
        /**
         * An exception counts as a damaged record without a substitute.
         *
         * @param damaged is told why the record cannot be read
         * @return empty if the record counts as missing, as one of a later version does
         */
        Optional<T> read(String name, byte[] value, Consumer<String> damaged);
    }

    /**
     * The most that all records of a kind may take together.
     *
     * @param message tells the user what the limit is, and what to do about it
     */
    public record Limit(int records, long bytes, String message) {
        public static final Limit NONE = new Limit(Integer.MAX_VALUE, Long.MAX_VALUE, "");

        /** A limit on the sum of the stored values. */
        public static Limit bytes(long most, String message) {
            return new Limit(Integer.MAX_VALUE, most, message);
        }
    }

    private final String name;
    private final String path;
    private final Scope scope;
    private final Function<T, byte[]> writer;
    private final Reader<T> reader;
    private final Optional<Function<T, String>> naming;
    private final String consequence;
    private final boolean readAtTakeover;
    private final boolean cached;
    private final Optional<Role> role;
    private final Limit limit;
    private final Function<JobDefinition, Collection<String>> references;
    private final Optional<Function<T, String>> versioning;

    private StoredKind(Builder<T> builder) {
        name = builder.name;
        path = builder.path;
        scope = builder.scope;
        writer = builder.writer;
        reader = builder.reader;
        naming = builder.naming;
        consequence = builder.consequence;
        readAtTakeover = builder.readAtTakeover;
        cached = builder.cached;
        role = builder.role;
        limit = builder.limit;
        references = builder.references;
        versioning = builder.versioning;
    }

    /**
     * Begins a declaration.
     *
     * @param name a singular noun. It is stored in audit records and sent between servers, so it can never change
     * @param path below the keyspace: a prefix that ends in a slash, or else the one key of this kind
     */
    public static <T> Builder<T> of(String name, String path, Scope scope, Codec<T> codec) {
        return of(name, path, scope, codec::write, (record, value, damaged) -> Optional.of(codec.read(value)));
    }

    /** As {@link #of(String, String, Scope, Codec)}, for records that need a {@link Reader}. */
    public static <T> Builder<T> of(
            String name, String path, Scope scope, Function<T, byte[]> writer, Reader<T> reader) {
        return new Builder<>(name, path, scope, writer, reader);
    }

    public String name() {
        return name;
    }

    /** The prefix or the single key, without the keyspace. */
    public String path() {
        return path;
    }

    public Scope scope() {
        return scope;
    }

    /** Whether a new leader gets all records, from {@code Takeover.records}. */
    public boolean readAtTakeover() {
        return readAtTakeover;
    }

    /** Whether every server keeps all records in its {@link RecordCache}. */
    public boolean cached() {
        return cached;
    }

    /** The role that may put and delete records with the generic command; empty if that command is refused. */
    public Optional<Role> role() {
        return role;
    }

    public Limit limit() {
        return limit;
    }

    /** The names of the records of this kind that the job refers to. */
    public Collection<String> referencedBy(JobDefinition job) {
        return references.apply(job);
    }

    /** A number above 0 that changes with the stored form, for ETags. */
    public long revision(T value) {
        CRC32C sum = new CRC32C();
        sum.update(write(value));
        return sum.getValue() + 1;
    }

    /** What the condition of a {@link RecordChange} compares: the {@link #revision}, unless the kind declares another. */
    public String version(T value) {
        return versioning.map(of -> of.apply(value)).orElseGet(() -> Long.toString(revision(value)));
    }

    boolean isName(String record) {
        return record.isEmpty() == isSingle();
    }

    boolean belongsTo(T value, String record) {
        return naming.map(own -> own.apply(value).equals(record)).orElse(true);
    }

    public boolean isSingle() {
        return !path.endsWith("/");
    }

    /** What all keys of this kind begin with. */
    public String prefix(Keys keys) {
        return keys.root() + path;
    }

    /** @throws IllegalArgumentException unless the name is {@link #SINGLE} exactly if the kind has a single key */
    public String key(Keys keys, String record) {
        if (!isName(record)) {
            throw new IllegalArgumentException("\"" + record + "\" is not the name of a record of the kind " + name);
        }
        return keys.root() + path + record;
    }

    /** The name of the record with this key; empty if the key is of another kind. */
    public Optional<String> nameOf(Keys keys, String key) {
        // Asked for each key of each batch, so it builds no string unless the key matches.
        int root = keys.root().length();
        boolean matches = key.startsWith(path, root)
                && key.startsWith(keys.root())
                && (!isSingle() || key.length() == root + path.length());
        return matches ? Optional.of(key.substring(root + path.length())) : Optional.empty();
    }

    /** All entries of this kind by key, a page at a time. It and the iterator throw {@link StoreException}. */
    public Iterator<Entry> entries(Store store, Keys keys) {
        return isSingle() ? store.get(prefix(keys)).stream().iterator() : new Entries(store, prefix(keys), "", PAGE);
    }

    /** Reads one record; a damaged one counts as missing, and is left to {@code store check}. */
    public Optional<T> find(Store store, Keys keys, String record) {
        return store.get(key(keys, record)).flatMap(entry -> read(record, entry.value(), damaged -> {}));
    }

    public byte[] write(T value) {
        return writer.apply(value);
    }

    /**
     * Reads a record and never throws: one damaged record must not keep a cluster from starting.
     *
     * @param damaged is told what is wrong and what follows from it, in words that can follow the key
     * @return empty if the record counts as missing
     */
    public Optional<T> read(String record, byte[] value, Consumer<String> damaged) {
        Consumer<String> report = why -> damaged.accept(consequence + "cannot be read: " + why);
        Optional<T> read;
        try {
            read = reader.read(record, value, report);
        } catch (RuntimeException e) { // a codec may fail in any way on damaged data
            report.accept(e.getMessage() == null ? e.toString() : e.getMessage());
            return Optional.empty();
        }
        Optional<String> other = naming.flatMap(read::map).filter(own -> !own.equals(record));
        other.ifPresent(own -> report.accept("it holds the " + name + " " + own));
        return other.isPresent() ? Optional.empty() : read;
    }

    @Override
    public String toString() {
        return name;
    }

    /** The optional parts of a declaration. */
    public static final class Builder<T> {
        private final String name;
        private final String path;
        private final Scope scope;
        private final Function<T, byte[]> writer;
        private final Reader<T> reader;
        private Optional<Function<T, String>> naming = Optional.empty();
        private String consequence = "";
        private boolean readAtTakeover;
        private boolean cached;
        private Optional<Role> role = Optional.empty();
        private Limit limit = Limit.NONE;
        private Function<JobDefinition, Collection<String>> references = job -> List.of();
        private Optional<Function<T, String>> versioning = Optional.empty();

        private Builder(String name, String path, Scope scope, Function<T, byte[]> writer, Reader<T> reader) {
            this.name = name;
            this.path = path;
            this.scope = scope;
            this.writer = writer;
            this.reader = reader;
        }

        /** The value contains its own name. A record under another name counts as damaged. */
        public Builder<T> namedBy(Function<T, String> own) {
            naming = Optional.of(own);
            return this;
        }

        /** What follows from a damaged record, for logs and {@code store check}: "lists no day". */
        public Builder<T> ifDamaged(String follows) {
            consequence = follows + ", since it ";
            return this;
        }

        /** A new leader reads all records, so their number needs a bound. */
        public Builder<T> readAtTakeover() {
            readAtTakeover = true;
            return this;
        }

        /** Every server keeps all records in memory. Meant for few records that seldom change. */
        public Builder<T> cached() {
            cached = true;
            return this;
        }

        /**
         * Users put and delete records with the generic command, if they have this role for all jobs. Implies {@link
         * #readAtTakeover} and {@link #cached}.
         */
        public Builder<T> managedBy(Role needed, Limit most) {
            role = Optional.of(needed);
            limit = most;
            return readAtTakeover().cached();
        }

        /** Jobs refer to records by name. A record cannot be deleted while a job does. */
        public Builder<T> referencedBy(Function<JobDefinition, Collection<String>> names) {
            references = names;
            return this;
        }

        /** Conditions compare this text in place of the revision. */
        public Builder<T> versionedBy(Function<T, String> version) {
            versioning = Optional.of(version);
            return this;
        }

        public StoredKind<T> build() {
            return new StoredKind<>(this);
        }
    }
}
