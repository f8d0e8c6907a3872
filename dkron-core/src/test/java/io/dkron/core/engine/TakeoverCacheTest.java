package io.dkron.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Codec;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Fingerprint;
import io.dkron.core.store.Layout;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.ParsedJob;
import io.dkron.core.store.Stored;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A new leader uses a job that it has in memory only where the store shows the same record. */
class TakeoverCacheTest {
    private static final Instant NOW = Instant.parse("2026-01-15T10:20:30Z");
    private static final JobName NAME = new JobName("job1");
    private static final Layout JSON = Layout.json("dkron");
    private static final String KEY = JSON.keys().job(NAME);

    private final MemoryStore store = new MemoryStore();
    private final AtomicInteger parsed = new AtomicInteger();
    private final Job inMemory = job("anna");

    @Test
    void anUnchangedRecordIsNotParsed() {
        long version = put(JobJson.store(inMemory));
        assertThat(takeOver(version).jobs()).containsExactly(new Stored<>(inMemory, version));
        assertThat(parsed).hasValue(0);
    }

    @Test
    void p21ARecordThatWasWrittenAgainHasItsNewVersionAndSharesTheJob() {
        long before = put(JobJson.store(inMemory));
        long version = put(JobJson.store(inMemory));
        Stored<Job> taken = takeOver(before).jobs().get(0);
        assertThat(taken.version()).isEqualTo(version);
        assertThat(taken.value()).isSameAs(inMemory);
    }

    @Test
    void p14AnotherValueOfTheSameVersionAndLengthIsParsed() {
        long version = put(JobJson.store(job("otto")));
        assertThat(takeOver(version).jobs()).containsExactly(new Stored<>(job("otto"), version));
    }

    @Test
    void p15AJobThatTheStoreLacksIsNotTaken() {
        long version = put(JobJson.store(inMemory));
        store.commit(new Batch().delete(KEY));
        assertThat(takeOver(version).jobs()).isEmpty();
    }

    @Test
    void aDamagedRecordIsNotReplacedByTheJobInMemory() {
        long version = put("{".getBytes(UTF_8));
        Takeover takeover = takeOver(version);
        assertThat(takeover.jobs()).isEmpty();
        assertThat(takeover.broken()).containsEntry(NAME, version);
    }

    /** @param version with which the job in memory was read */
    private Takeover takeOver(long version) {
        ParsedJob cached = new ParsedJob(inMemory, Fingerprint.of(JobJson.store(inMemory), version));
        Codec<Job> counting = Codec.of(JobJson::store, bytes -> {
            parsed.incrementAndGet();
            return JobJson.read(bytes);
        });
        Takeover.Result result = TakeoverAttempt.run(
                store,
                new Layout(JSON.keys(), counting, JSON.packedJobs(), JSON.executions()),
                Claim.of("n1", MissedFirings.Reason.NO_LEADER)
                        .knowing(name -> Optional.of(cached).filter(any -> name.equals(NAME))),
                () -> "random",
                NOW);
        return ((Takeover.Result.Taken) result).takeover();
    }

    private long put(byte[] value) {
        return ((CommitResult.Committed) store.commit(new Batch().put(KEY, value))).version();
    }

    private static Job job(String owner) {
        return new Job(
                JobDefinition.named(NAME.value())
                        .schedule("@daily")
                        .owner(owner)
                        .build(),
                JobState.created("uid", NOW));
    }
}
