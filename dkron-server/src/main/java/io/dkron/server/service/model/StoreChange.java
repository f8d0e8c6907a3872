package io.dkron.server.service.model;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Fingerprint;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Layout;
import io.dkron.core.store.ParsedJob;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a batch changed, read from its bytes. A value that cannot be read counts as deleted: it must not stop the
 * copying of all others.
 *
 * @param leader the leader record in the batch; empty if another program wrote it
 * @param paused whether new jobs are refused; empty if the batch does not change that
 */
record StoreChange(
        Optional<LeaderRecord> leader,
        List<ParsedJob> jobs,
        List<JobName> deleted,
        List<Execution> executions,
        Optional<Boolean> paused) {
    private static final Logger LOG = System.getLogger(StoreChange.class.getName());

    static StoreChange of(Layout layout, Batch batch, long version) {
        return new Reading(layout, version).read(batch);
    }

    /** Reads one batch. */
    private static final class Reading {
        private final Layout layout;
        private final Keys keys;
        private final long version;
        private final List<ParsedJob> jobs = new ArrayList<>();
        private final List<JobName> deleted = new ArrayList<>();
        private final List<Execution> executions = new ArrayList<>();
        private Optional<LeaderRecord> leader = Optional.empty();
        private Optional<Boolean> paused = Optional.empty();

        Reading(Layout layout, long version) {
            this.version = version;
            this.layout = layout;
            this.keys = layout.keys();
        }

        StoreChange read(Batch batch) {
            for (Map.Entry<String, Optional<byte[]>> write : batch.writes().entrySet()) {
                write(write.getKey(), write.getValue());
            }
            return new StoreChange(leader, jobs, deleted, executions, paused);
        }

        private void write(String key, Optional<byte[]> value) {
            if (key.startsWith(keys.executions())) {
                value.flatMap(bytes -> execution(key, bytes)).ifPresent(executions::add);
            } else if (key.startsWith(keys.jobs()) && key.length() > keys.jobs().length()) {
                JobName name = new JobName(key.substring(keys.jobs().length()));
                value.flatMap(bytes -> readable(key, () -> job(bytes)))
                        .filter(read -> read.job().name().equals(name))
                        .ifPresentOrElse(jobs::add, () -> deleted.add(name));
            } else if (key.equals(keys.leader())) {
                leader = value.flatMap(bytes -> readable(key, () -> LeaderRecords.JSON.read(bytes)));
            } else if (key.equals(keys.paused())) {
                paused = Optional.of(value.isPresent());
            }
        }

        private ParsedJob job(byte[] bytes) {
            return new ParsedJob(layout.jobs().read(bytes), Fingerprint.of(bytes, version));
        }

        private Optional<Execution> execution(String key, byte[] bytes) {
            return ExecutionId.parse(key.substring(key.lastIndexOf('/') + 1))
                    .flatMap(id -> readable(key, () -> layout.executions().read(id, bytes)));
        }

        private static <T> Optional<T> readable(String key, Supplier<T> reading) {
            try {
                return Optional.of(reading.get());
            } catch (RuntimeException e) { // whatever the codec throws
                LOG.log(Level.WARNING, "record skipped, it cannot be read key={0}: {1}", key, e.getMessage());
                return Optional.empty();
            }
        }
    }
}
