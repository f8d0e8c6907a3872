package io.dkron.core.upkeep;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.notification.Notice;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds contradictions in a keyspace, without changes. If servers write to it meanwhile, it can report contradictions
 * that do not exist. Needs memory for all jobs and unfinished executions, but not for finished ones.
 */
public final class StoreCheck {
    private static final int PAGE = 100; // outputs can be 256 KB each

    private final Store store;
    private final Layout layout;
    private final Keys keys;
    private final Consumer<Finding> consumer;
    private final Map<JobName, Set<ExecutionId>> live = new LinkedHashMap<>();
    private final Map<JobName, List<JobName>> parents = new LinkedHashMap<>();
    private final Set<JobName> fromDkron1 = new HashSet<>();
    private final Set<JobName> purged = new HashSet<>();
    // By key, the executions with notifications in the outbox, and whether they are deleted after the delivery.
    private final Map<String, Boolean> awaited = new LinkedHashMap<>();
    private long jobs;
    private long executions;
    private long findings;

    /**
     * A contradiction.
     *
     * @param key the affected key
     * @param problem what is wrong and what follows from it, for the user
     */
    public record Finding(String key, String problem) {
        public Finding {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(problem, "problem");
        }

        @Override
        public String toString() {
            return key + ": " + problem;
        }
    }

    /** The numbers of checked records and of findings. */
    public record Summary(long jobs, long executions, long findings) {}

    private StoreCheck(Store store, Layout layout, Consumer<Finding> consumer) {
        this.store = Objects.requireNonNull(store, "store");
        this.layout = Objects.requireNonNull(layout, "layout");
        this.keys = layout.keys();
        this.consumer = Objects.requireNonNull(consumer, "consumer");
    }

    /**
     * Checks all records.
     *
     * @param consumer receives the findings as they are found
     * @throws StoreException if the store cannot be read
     */
    public static Summary run(Store store, Layout layout, Consumer<Finding> consumer) {
        StoreCheck check = new StoreCheck(store, layout, consumer);
        StoredKinds.all().forEach(check::records);
        check.jobs();
        check.executions();
        check.missing();
        return new Summary(check.jobs, check.executions, check.findings);
    }

    private void found(String key, String problem) {
        findings++;
        consumer.accept(new Finding(key, problem));
    }

    /** Checks that the records of a kind can be read, and notes what the checks of jobs and executions need. */
    private <T> void records(StoredKind<T> kind) {
        if (kind == StoredKinds.JOBS || kind == StoredKinds.EXECUTIONS) {
            return; // they are many, so they are read only once, by their own checks
        }
        kind.entries(store, keys).forEachRemaining(entry -> {
            String name = kind.nameOf(keys, entry.key()).orElseThrow();
            Optional<T> value = kind.read(name, entry.value(), problem -> found(entry.key(), problem));
            if (kind == StoredKinds.COPYING) {
                found(entry.key(), "a migration to this keyspace is unfinished");
            } else if (kind == StoredKinds.PURGES) {
                name(entry, keys.purges()).ifPresent(purged::add);
            } else if (value.orElse(null) instanceof Notice notice) {
                // Its execution is kept until it is delivered, even if the job was deleted.
                Notice.Subject subject = notice.subject();
                awaited.merge(keys.execution(subject.job(), subject.execution()), notice.last(), Boolean::logicalOr);
            }
        });
    }

    private void jobs() {
        new Entries(store, keys.jobs(), "", PAGE).forEachRemaining(entry -> {
            jobs++;
            Optional<JobName> name = name(entry, keys.jobs());
            Optional<Job> job = readable(entry, () -> layout.jobs().read(entry.value()));
            name.ifPresent(n -> live.put(n, new LinkedHashSet<>()));
            if (name.isEmpty() || job.isEmpty()) {
                return;
            }
            if (!job.get().name().equals(name.get())) {
                found(entry.key(), "contains the job " + job.get().name() + ", which is ignored under this key");
                return;
            }
            parents.put(name.get(), job.get().definition().parents());
            live.get(name.get()).addAll(job.get().state().live());
            if (job.get().state().uid().equals("v1-" + name.get())) {
                fromDkron1.add(name.get());
            }
            if (purged.contains(name.get())) {
                found(keys.purge(name.get()), "the executions of this job are being deleted, but the job exists");
            }
        });
        parents.forEach((job, all) -> all.stream()
                .filter(parent -> !live.containsKey(parent))
                .forEach(parent ->
                        found(keys.job(job), "its parent job " + parent + " does not exist, so it never starts")));
    }

    private void executions() {
        new Entries(store, keys.executions(), "", PAGE).forEachRemaining(entry -> {
            executions++;
            String[] parts = entry.key().substring(keys.executions().length()).split("/", 2);
            Optional<ExecutionId> id = parts.length == 2 ? ExecutionId.parse(parts[1]) : Optional.empty();
            if (id.isEmpty()) {
                found(entry.key(), "is not the key of an execution, and is ignored");
                return;
            }
            readable(entry, () -> layout.executions().read(id.get(), entry.value()))
                    .ifPresent(execution -> execution(entry, execution, parts[0]));
        });
    }

    private void execution(Entry entry, Execution execution, String job) {
        if (!execution.job().value().equals(job)) {
            found(entry.key(), "contains an execution of " + execution.job());
            return;
        }
        Set<ExecutionId> ofJob = live.get(execution.job());
        if (ofJob == null) {
            if (!purged.contains(execution.job()) && !awaited.containsKey(entry.key())) {
                found(entry.key(), "its job does not exist, so it is never displayed or deleted");
            }
        } else if (!ofJob.remove(execution.id())
                && !execution.state().ended()
                && !awaited.getOrDefault(entry.key(), false)
                && !fromDkron1.contains(execution.job())) {
            found(entry.key(), "is " + execution.state().text() + ", but not listed in its job, so it never ends");
        }
    }

    private void missing() {
        live.forEach((job, ids) -> ids.forEach(
                id -> found(keys.execution(job, id), "is listed as running in its job, but does not exist")));
    }

    private Optional<JobName> name(Entry entry, String prefix) {
        return readable(entry, () -> new JobName(entry.key().substring(prefix.length())));
    }

    private <T> Optional<T> readable(Entry entry, java.util.function.Supplier<T> reading) {
        try {
            return Optional.of(reading.get());
        } catch (RuntimeException e) { // a codec may fail in any way on damaged data
            found(entry.key(), "cannot be read: " + e.getMessage());
            return Optional.empty();
        }
    }
}
