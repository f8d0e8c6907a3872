package io.dkron.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.core.backup.BackupArchive;
import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.BackupScope;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CopyMarker;
import io.dkron.core.store.Keys;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.Page;
import io.dkron.server.ForwardingStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The store holds balances, and each commit moves one of them to another key: their sum never changes. */
class BackupScanTest {
    private static final Keys KEYS = new Keys("dkron");
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final List<String> FOLDERS = List.of("jobs/", "executions/", "_dkron/calendars/");
    private static final int BALANCES = 300;
    private static final int PAGE = 7;
    private static final int MAX_WAITING = 16 << 20;

    private final MemoryStore store = new MemoryStore();
    private final CommitFeed feed = new CommitFeed(KEYS, store);
    private final Map<String, Long> balances = new HashMap<>();
    private final Deque<Batch> undelivered = new ArrayDeque<>();
    private final Random random = new Random(1);
    private final ByteArrayOutputStream file = new ByteArrayOutputStream();
    private LeaderRecord leader = new LeaderRecord("cluster", 1, "n1", "x", 0, NOW);
    private int pages;

    @BeforeEach
    void fill() {
        Batch batch = new Batch();
        while (balances.size() < BALANCES) {
            String key = randomKey();
            balances.put(key, 1L);
            batch.put(KEYS.root() + key, "1".getBytes(UTF_8));
        }
        commit(batch);
        deliver(0);
    }

    @Test
    void commitsBetweenAllPagesLeaveExactlyTheStateOfTheLastOne() throws IOException {
        Map<String, Long> saved = backup(() -> {
            transfer();
            transfer();
            deliver(0);
        });

        assertThat(saved).isEqualTo(balances);
        assertThat(pages).isGreaterThan(BALANCES / PAGE / 2);
    }

    @Test
    void commitsThatReachTheServerLateOverrideNothingNewer() throws IOException {
        for (int i = 0; i < 100; i++) {
            transfer();
        }

        assertThat(backup(() -> deliver(50))).isEqualTo(balances);
    }

    @Test
    void theSumHoldsWhileAnotherThreadCommitsAndTheFeedLags() throws IOException {
        ExecutorService writer = Executors.newSingleThreadExecutor();
        Runnable burst = () -> {
            for (int i = 0; i < 10; i++) {
                transfer();
                deliver(5);
            }
            deliver(0);
        };
        try {
            for (int round = 0; round < 3; round++) {
                Map<String, Long> saved = backup(() -> {
                    long before = store.commits();
                    writer.execute(burst);
                    await().pollDelay(Duration.ZERO)
                            .pollInterval(Duration.ofMillis(1))
                            .until(() -> store.commits() > before);
                });
                assertThat(saved.values().stream().mapToLong(Long::longValue).sum())
                        .isEqualTo(BALANCES);
            }
        } finally {
            writer.shutdownNow();
        }
    }

    @Test
    void aChangeOfTermEndsTheBackupAndTheFileSaysSo() {
        assertAborted(
                () -> {
                    leader = leader.succeeded("n2", "y", NOW);
                    transfer();
                },
                "the leader changed");
    }

    @Test
    void aMissedCommitEndsTheBackup() {
        assertAborted(
                () -> {
                    transfer();
                    undelivered.clear();
                    transfer();
                    deliver(0);
                },
                "missed a commit");
    }

    @Test
    void aCopyThatWasReplacedEndsTheBackup() {
        assertAborted(() -> feed.replaced(1), "lost track");
    }

    @Test
    void aStoreThatFailsEndsTheBackup() {
        assertAborted(() -> store.up(false), "");
    }

    @Test
    void commitsNeverWaitForASlowBackupWhichFailsInstead() {
        assertAborted(
                () -> {
                    commit(new Batch().put("dkron/jobs/large", new byte[MAX_WAITING / 2]));
                    commit(new Batch().put("dkron/jobs/large", new byte[MAX_WAITING / 2]));
                    deliver(0);
                },
                "faster than the backup is read");
    }

    @Test
    void aHalfRestoredStoreGivesNoBackup() {
        commit(new Batch().put(KEYS.copying(), CopyMarker.ofBackup("sum")));
        deliver(0);

        assertThat(feed.incomplete()).isPresent();
        assertThatThrownBy(() -> backup(() -> {})).hasMessageContaining("restore of a backup is not finished");
    }

    private void assertAborted(Runnable fault, String reason) {
        assertThatThrownBy(() -> backup(() -> {
                    if (pages == 3) {
                        fault.run();
                    }
                }))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining(reason);
        assertThatThrownBy(this::saved).hasMessageContaining("gave it up").hasMessageContaining(reason);
    }

    private Map<String, Long> backup(Runnable beforeEachPage) throws IOException {
        file.reset();
        ForwardingStore paged = new ForwardingStore(store) {
            @Override
            public Page list(String prefix, String after, int limit) {
                pages++;
                beforeEachPage.run();
                return super.list(prefix, after, Math.min(limit, PAGE));
            }
        };
        try (CommitFeed.Subscription commits = feed.subscribe(MAX_WAITING)) {
            new BackupScan(paged, new BackupScope(KEYS), commits).write(file, "1.0.0", () -> NOW);
        }
        return saved();
    }

    private Map<String, Long> saved() throws IOException {
        Map<String, Long> saved = new HashMap<>();
        new BackupArchive(() -> new ByteArrayInputStream(file.toByteArray()), Long.MAX_VALUE)
                .forEach((key, value) -> saved.merge(key, Long.valueOf(new String(value, UTF_8)), Long::sum));
        return saved;
    }

    private void transfer() {
        String from = List.copyOf(balances.keySet()).get(random.nextInt(balances.size()));
        String to = randomKey();
        long sum = balances.merge(to, balances.remove(from), Long::sum);
        commit(new Batch()
                .delete(KEYS.root() + from)
                .put(KEYS.root() + to, Long.toString(sum).getBytes(UTF_8)));
    }

    private String randomKey() {
        return FOLDERS.get(random.nextInt(FOLDERS.size())) + random.nextInt(BALANCES);
    }

    private void commit(Batch batch) {
        leader = leader.next(NOW);
        store.commit(batch.put(KEYS.leader(), LeaderRecords.JSON.write(leader)));
        undelivered.add(batch);
    }

    /** Passes on all commits but the newest {@code lag}. */
    private void deliver(int lag) {
        while (undelivered.size() > lag) {
            feed.applied(0, undelivered.remove(), 0);
        }
    }
}
