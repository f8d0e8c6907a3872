package io.dkron.core.engine;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobName;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A job, backfill or chain run: what the engine can quarantine without affecting the others (protocol P36).
 *
 * @param id of the backfill or chain run; empty for a job
 * @param job for a chain run, its root
 */
public record WorkOwner(Kind kind, String id, JobName job) {
    /** The names are stored. */
    public enum Kind {
        JOB,
        BACKFILL,
        CHAIN_RUN;

        /** For messages. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    public static WorkOwner of(JobName job) {
        return new WorkOwner(Kind.JOB, "", job);
    }

    public static WorkOwner of(Backfill backfill) {
        return new WorkOwner(Kind.BACKFILL, backfill.id(), backfill.job());
    }

    public static WorkOwner of(ChainRun run) {
        return new WorkOwner(Kind.CHAIN_RUN, run.id(), run.root());
    }

    /** A backfill answers for the start of its own runs, since it chose their instants and parameters. */
    public static WorkOwner of(PendingRun run) {
        return run.input()
                .backfill()
                .filter(id -> run.trigger() == Trigger.BACKFILL)
                .map(id -> new WorkOwner(Kind.BACKFILL, id, run.job()))
                .orElseGet(() -> of(run.job()));
    }

    /** Does work of this owner. A failure is blamed on it, unless nested work has named another owner. */
    public <T> T call(Supplier<T> work) {
        try {
            return work.get();
        } catch (RuntimeException | StackOverflowError e) {
            throw WorkFailedException.of(Optional.of(this), e);
        }
    }

    /** As {@link #call}. */
    public void run(Runnable work) {
        call(() -> {
            work.run();
            return true;
        });
    }

    /** The name of its {@link WorkFault} in the store. */
    public String key() {
        return kind.name().toLowerCase(Locale.ROOT) + "/" + (kind == Kind.JOB ? job.value() : id);
    }

    @Override
    public String toString() {
        return (kind == Kind.JOB ? "" : kind.text() + " " + id + " of ") + "job " + job;
    }
}
