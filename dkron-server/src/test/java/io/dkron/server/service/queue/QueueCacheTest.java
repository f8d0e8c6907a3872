package io.dkron.server.service.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.JobName;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.Store;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class QueueCacheTest {
    private static final Keys KEYS = new Keys("dkron");
    private static final RequestRecord WAITING = new RequestRecord(
            "r",
            RequestRecord.Kind.RUN,
            Optional.of(new JobName("a")),
            1,
            OptionalLong.empty(),
            true,
            Instant.EPOCH,
            RequestRecord.Told.queued("q", Optional.empty()));
    private static final RequestRecord STARTED = WAITING.dequeued(OptionalLong.of(7), Optional.empty(), Instant.EPOCH);

    private final Store store = new MemoryStore();
    private final QueueCache cache = new QueueCache(KEYS, store);

    private static Batch leaving(RequestRecord... records) {
        return new Batch()
                .delete(StoredKinds.QUEUED_RUNS.key(KEYS, "q"))
                .put(StoredKinds.REQUESTS.key(KEYS, "bucket"), StoredKinds.REQUESTS.write(List.of(records)));
    }

    @Test
    void aRunCanLeaveBeforeTheWaitBegins() {
        cache.applied(1, leaving(WAITING, STARTED), 1);

        assertThat(cache.awaitLeave("q", true)).isCompletedWithValue(true);
        assertThat(cache.outcome("q")).contains(STARTED);
    }

    @Test
    void aRunThatThisCopyDoesNotKnowYetHasNotLeft() {
        assertThat(cache.awaitLeave("q", true)).isNotDone();
        assertThat(cache.awaitLeave("q", false)).isCompletedWithValue(true);
    }

    @Test
    void anOlderLeaderEndsTheWaitWithoutAnOutcome() {
        CompletableFuture<Boolean> left = cache.awaitLeave("q", true);

        cache.applied(1, leaving(), 1);

        assertThat(left).isCompletedWithValue(true);
        assertThat(cache.outcome("q")).isEmpty();
    }

    @Test
    void aReplacedCopyHasTheOutcome() {
        CompletableFuture<Boolean> left = cache.awaitLeave("q", true);
        store.commit(leaving(STARTED, WAITING));

        cache.replaced(1);

        assertThat(left).isCompletedWithValue(true);
        assertThat(cache.outcome("q")).contains(STARTED);
    }
}
