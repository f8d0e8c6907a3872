package io.dkron.core.engine.commit;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.Footprint;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What one step writes, or a part of one, and the effects that follow when it is stored. Values become bytes only when a batch
 * is made.
 */
final class UnitOfWork {
    /** A value to put, or its absence. */
    sealed interface Write {
        /** About how many bytes it takes. */
        int weight();
    }

    record PutJob(Job job, boolean packed) implements Write {
        @Override
        public int weight() {
            return (int) Math.max(1_500, Math.min(Footprint.of(job.definition()) / 2, 1 << 30));
        }
    }

    record DeleteJob(JobName job) implements Write {
        @Override
        public int weight() {
            return 50;
        }
    }

    /** Writes nothing, but the commit fails if the job has changed. */
    record Guard(JobName job) implements Write {
        @Override
        public int weight() {
            return 0;
        }
    }

    record PutExecution(Execution execution) implements Write {
        @Override
        public int weight() {
            return 500 + execution.output().bytes().length;
        }
    }

    record PutBytes(byte[] bytes) implements Write {
        @Override
        public int weight() {
            return bytes.length;
        }
    }

    record PutLazily(Supplier<byte[]> bytes) implements Write {
        @Override
        public int weight() {
            return 500;
        }
    }

    /** @param pruned it must not replace a result in the same batch, which events, metrics and logs would never see */
    record Delete(boolean pruned) implements Write {
        Delete() {
            this(false);
        }

        @Override
        public int weight() {
            return 50;
        }
    }

    private final Map<String, Write> writes = new LinkedHashMap<>();
    private final List<Effect> held = new ArrayList<>();
    private final List<RequestRecord> requests = new ArrayList<>();

    private Optional<Supplier<List<RemainingWork>>> rest = Optional.empty();
    private boolean fenced;

    /** Further parts of the step follow. If the batch ends with this one, the store says what they were to do. */
    void followed(Supplier<List<RemainingWork>> left) {
        rest = Optional.of(left);
    }

    /** This is the last part of its step after all. */
    void last() {
        rest = Optional.empty();
    }

    /** What is left to do of its step after this part; no value where it is the last. */
    Optional<Supplier<List<RemainingWork>>> rest() {
        return rest;
    }

    /** Waits for a commit even without writes: what is held is true only if this node still leads. */
    void fence() {
        fenced = true;
    }

    /** Whether there is something to commit. */
    boolean commits() {
        return fenced || !writes.isEmpty() || !requests.isEmpty();
    }

    Map<String, Write> writes() {
        return writes;
    }

    /** To be performed once the writes are stored, in this order. */
    List<Effect> held() {
        return held;
    }

    List<RequestRecord> requests() {
        return requests;
    }

    int weight() {
        int sum = 0;
        for (Write write : writes.values()) {
            sum += write.weight();
        }
        return sum;
    }
}
