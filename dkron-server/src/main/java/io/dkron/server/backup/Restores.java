package io.dkron.server.backup;

import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Receives backups and restores their jobs. Safe for many threads. */
public final class Restores {
    /** Maximum number of jobs in a step, which is one request to the leader. */
    static final int STEP_JOBS = 500;

    /** Maximum size of a step in bytes, unless a single job is larger. */
    static final int STEP_BYTES = 1 << 20;

    private static final int AGAIN_MILLIS = 250;

    private final JobService jobs;
    private final Path directory;
    private final long heap;
    private final Patience patience;

    /**
     * The clock and the pauses with which a failed step is repeated.
     *
     * @param nanoTime the monotonic clock
     * @param pause waits before the next attempt; false if the thread was interrupted and must not try again
     */
    public record Patience(LongSupplier nanoTime, Pause pause) {
        public Patience {
            Objects.requireNonNull(nanoTime, "nanoTime");
            Objects.requireNonNull(pause, "pause");
        }

        /** By the system's clock, four times a second. */
        public static Patience real() {
            return new Patience(System::nanoTime, () -> {
                try {
                    TimeUnit.MILLISECONDS.sleep(AGAIN_MILLIS);
                    return true;
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            });
        }

        /** Waits. */
        @FunctionalInterface
        public interface Pause {
            boolean await();
        }
    }

    /**
     * @param directory for temporary files of backups
     * @param heap how many bytes of memory all jobs together may take
     */
    public Restores(JobService jobs, Path directory, long heap, Patience patience) {
        this.jobs = Objects.requireNonNull(jobs, "jobs");
        this.directory = Objects.requireNonNull(directory, "directory");
        this.heap = heap;
        this.patience = Objects.requireNonNull(patience, "patience");
    }

    /**
     * Creates a file for an incoming backup; the caller closes it.
     *
     * @throws io.dkron.core.store.StoreException if that fails
     */
    public BackupFile receive() {
        return new BackupFile(directory);
    }

    /** Whether the jobs received so far would fit into this server's memory. */
    public boolean holds(BackupFile file) {
        return file.footprint() <= heap;
    }

    /** Whether they would fit together with the stored jobs that the backup does not replace. */
    public boolean holdsBesides(BackupFile file) {
        long replaced = file.members().stream()
                .map(Lineage.Member::name)
                .distinct()
                .flatMap(name -> jobs.find(name).stream())
                .mapToLong(CatalogJob::footprint)
                .sum();
        return file.footprint() + jobs.footprint() - replaced <= heap;
    }

    /** Whether the whole backup fits into one step. */
    public boolean isSmall(BackupFile file) {
        return file.size() <= STEP_JOBS && file.bytes() <= STEP_BYTES;
    }

    /** Stores a small backup at once. */
    public CompletionStage<Outcome> restore(Request request, List<Job> all, boolean dryRun) {
        return jobs.restore(request, all, dryRun);
    }

    /** Restores a backup step by step; nothing is done before {@link StepwiseRestore#begin}. */
    public StepwiseRestore stepwise(Request request, BackupFile file, boolean dryRun) {
        return new StepwiseRestore(
                (step, some, dry) ->
                        jobs.restore(step, some, dry).toCompletableFuture().join(),
                this::parents,
                patience,
                new StepwiseRestore.Wanted(request, file, dryRun));
    }

    /** The result for jobs that an earlier request has stored. */
    public List<Outcome.Restored.Item> stored(List<Job> all) {
        List<Lineage.Member> members =
                all.stream().map(job -> Lineage.Member.of(job.definition())).toList();
        return IntStream.of(new Lineage(members, this::parents).parentsFirst())
                .mapToObj(place -> new Outcome.Restored.Item(members.get(place).name(), Optional.empty()))
                .toList();
    }

    /** The parents of a stored job; empty if it is not stored. */
    private List<JobName> parents(JobName name) {
        return jobs.find(name).map(known -> known.job().definition().parents()).orElse(List.of());
    }
}
