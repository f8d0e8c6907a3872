package io.dkron.server.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Layout;
import io.dkron.core.store.MemoryStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChainRunCleanupTest {
    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");

    private final Layout layout = Layout.json("dkron");
    private final MemoryStore store = new MemoryStore();

    /** Stores an ended chain run, and returns its key. */
    private String ended(String root, String uid, long group) {
        ChainRun.Origin origin = new ChainRun.Origin(Trigger.MANUAL, "", NOW, new TreeMap<>(), Optional.empty());
        ChainRun run = ChainRun.opened(ChainRunIds.of(uid, group), new JobName(root), origin, NOW)
                .ended(List.of(), NOW);
        String key = StoredKinds.CHAIN_RUNS.key(layout.keys(), run.id());
        store.commit(new Batch().put(key, StoredKinds.CHAIN_RUNS.write(run)));
        return key;
    }

    private List<String> forgotten(boolean leads) {
        List<String> keys = new ArrayList<>();
        new ChainRunCleanup(
                        store,
                        layout,
                        () -> leads,
                        Runnable::run,
                        event -> keys.addAll(((Event.Forget) event.apply(NOW)).keys()))
                .run();
        return keys;
    }

    @Test
    void theLeaderDeletesTheOldestOfARootAndAllOfADeletedOne() {
        Job job = new Job(JobDefinition.named("a").schedule("@daily").build(), JobState.created("new", NOW));
        store.commit(
                new Batch().put(layout.keys().job(job.name()), layout.jobs().write(job)));
        List<String> own = LongStream.rangeClosed(1, 102)
                .mapToObj(group -> ended("a", "new", group))
                .toList();
        String ofNamesake = ended("a", "old", 500);
        String ofDeleted = ended("b", "gone", 500);

        assertThat(forgotten(false)).isEmpty();
        assertThat(forgotten(true)).containsExactlyInAnyOrder(own.get(0), own.get(1), ofNamesake, ofDeleted);
    }
}
