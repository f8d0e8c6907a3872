package io.dkron.core.store;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads and writes jobs in a store. Safe for use by many threads, as the store is. */
public final class JobRepository {
    private static final Logger LOG = System.getLogger(JobRepository.class.getName());
    private static final int PAGE = 500;

    private final Store store;
    private final Keys keys;
    private final Codec<Job> codec;

    public JobRepository(Store store, Keys keys, Codec<Job> codec) {
        this.store = Objects.requireNonNull(store, "store");
        this.keys = Objects.requireNonNull(keys, "keys");
        this.codec = Objects.requireNonNull(codec, "codec");
    }

    /** @throws StoreException if the store cannot be read, or the value is not a job */
    public Optional<Stored<Job>> find(JobName name) {
        return store.get(keys.job(name)).map(this::stored);
    }

    /**
     * Passes all jobs to the consumer, ordered by key. Ignores values that are not jobs, with a warning in the log, so
     * that a damaged record does not affect the other jobs.
     *
     * @throws StoreException if the store cannot be read
     */
    public void forEach(Consumer<Stored<Job>> consumer) {
        forEach(
                ParsedJob.Cache.EMPTY,
                read -> consumer.accept(new Stored<>(read.job(), read.source().version())),
                broken -> {});
    }

    /**
     * As {@link #forEach(Consumer)}. Reads every record, but parses only those that differ from the source of the cached
     * job (protocol P15). A cached job also replaces an equal one, so that no job is in memory twice.
     *
     * @param broken receives the entries that are ignored, after the warning
     * @throws StoreException if the store cannot be read
     */
    public void forEach(ParsedJob.Cache cache, Consumer<ParsedJob> consumer, Consumer<Entry> broken) {
        new Entries(store, keys.jobs(), "", PAGE)
                .forEachRemaining(entry -> read(entry, cache).ifPresentOrElse(consumer, () -> broken.accept(entry)));
    }

    /** Adds the job to a batch. */
    public void put(Batch batch, Job job) {
        batch.put(keys.job(job.name()), codec.write(job));
    }

    private Optional<ParsedJob> read(Entry entry, ParsedJob.Cache cache) {
        Fingerprint source = Fingerprint.of(entry.value(), entry.version());
        Optional<ParsedJob> cached = keys.jobOf(entry.key()).flatMap(cache::find);
        if (cached.isPresent() && cached.get().source().equals(source)) {
            return cached;
        }
        return readable(entry)
                .map(Stored::value)
                .map(job -> new ParsedJob(
                        cached.map(ParsedJob::job).filter(job::equals).orElse(job), source));
    }

    private Optional<Stored<Job>> readable(Entry entry) {
        try {
            return Optional.of(stored(entry));
        } catch (UnreadableException e) {
            LOG.log(Level.WARNING, "job ignored, its record cannot be read: {0}", e.getMessage());
            return Optional.empty();
        }
    }

    private Stored<Job> stored(Entry entry) {
        try {
            Job job = codec.read(entry.value());
            if (!entry.key().equals(keys.job(job.name()))) {
                throw new StoreException("contains a job of another name: " + job.name());
            }
            return new Stored<>(job, entry.version());
        } catch (RuntimeException e) { // a codec may fail in any way on damaged data
            throw new UnreadableException(entry.key() + ": " + e.getMessage(), e);
        }
    }
}
