package io.dkron.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.connectors.embedded.EmbeddedStore;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Entry;
import io.dkron.core.store.StoreException;
import io.dkron.core.upkeep.ReplicaReader.Replica;
import io.dkron.raft.log.SegmentLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftReplicaReaderTest extends SeveralServers {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String SEGMENT = "raft/log/0000000000000001.log";

    private record Found(List<String> keys, boolean clustered, boolean killed) {}

    @ParameterizedTest
    @ValueSource(strings = {"whole", "short", "damaged", "missing"})
    void theLogSuppliesWhatTheStoreLacks(String state) throws IOException {
        Path data = killedAfter("a", "b", "c");
        Path unforced = storeLog(data);
        byte[] bytes = Files.readAllBytes(unforced);
        switch (state) {
            case "short" -> Files.write(unforced, Arrays.copyOf(bytes, bytes.length / 2));
            case "damaged" -> damage(unforced);
            case "missing" -> Files.delete(unforced);
            default -> assertThat(bytes).isNotEmpty();
        }

        assertThat(read(data).keys()).containsExactly("a", "b", "c");
    }

    @Test
    void anIncompleteLastWriteIsSkippedAndNothingIsChanged() throws IOException {
        Path data = killedAfter("a", "b", "torn");
        Files.delete(storeLog(data));
        Path segment = data.resolve(SEGMENT);
        byte[] torn = Arrays.copyOf(Files.readAllBytes(segment), (int) Files.size(segment) - 3);
        Files.write(segment, torn);

        assertThat(read(data).keys()).containsExactly("a", "b");

        assertThat(segment).hasBinaryContent(torn);
        try (EmbeddedStore store = open(data)) {
            assertThat(store.applied()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"damaged", "missing", "gap", "later format"})
    void anUnusableLogIsRefusedUntilItIsMovedAway(String state) throws IOException {
        Path data = killedAfter("a", "b", "c");
        try (SegmentLog log = SegmentLog.open(data.resolve("raft/log"))) {
            switch (state) {
                case "damaged" -> damage(data.resolve(SEGMENT));
                case "missing" -> log.delete();
                case "gap" -> log.reinitializeTo(4, new LogEntry(1, null));
                default -> log.append(4, LogEntries.create(new LogEntry(1, new byte[] {99})));
            }
        }

        assertThatThrownBy(() -> read(data))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("move " + data.resolve("raft") + " away");

        Files.move(data.resolve("raft"), folder.resolve("away"));
        assertThat(read(data).keys()).containsExactly("a", "b", "c");
    }

    @Test
    void aFollowerCountsAsKilledUntilItHasRejoinedAndStoppedNormally() {
        List.of("s1", "s2", "s3").forEach(name -> server(name).expecting(3).start());
        TestServer leader = leader();
        voters(leader, 3);
        committed(leader.put("before", "1"));
        copied("before");
        TestServer follower = servers.get(servers.indexOf(leader) == 0 ? 1 : 0);
        awaitLeaderKnown(follower);
        follower.kill();
        committed(leader.put("later", "1"));
        servers.forEach(TestServer::stop);
        assertThat(read(leader.data)).isEqualTo(new Found(List.of("before", "later"), true, false));
        assertThat(read(follower.data)).isEqualTo(new Found(List.of("before"), true, true));

        follower.start();
        await().atMost(TIMEOUT)
                .until(() -> follower.group().trouble().orElse("").contains("waiting for servers"));
        follower.stop();
        assertThat(read(follower.data).killed())
                .as("after a start without the others")
                .isTrue();

        servers.forEach(TestServer::start);
        awaitLeaderKnown(follower);
        await().atMost(TIMEOUT).until(() -> follower.get("later").isPresent());
        follower.stop();
        assertThat(read(follower.data)).isEqualTo(new Found(List.of("before", "later"), true, false));
    }

    private static void awaitLeaderKnown(TestServer server) {
        await().atMost(TIMEOUT).until(() -> server.told.stream().anyMatch(told -> told.startsWith("follow s")));
    }

    /** The files of a server that has these keys in its log, and unforced in its store. */
    private Path killedAfter(String... keys) throws IOException {
        Path running = folder.resolve("running");
        Path killed = folder.resolve("killed");
        RaftMembershipFile.open(running.resolve("raft"), "one");
        try (EmbeddedStore store = open(running);
                SegmentLog log = SegmentLog.open(running.resolve("raft/log"))) {
            for (String key : keys) {
                Batch batch = new Batch().put(key, new byte[] {1});
                long index = log.lastAppended() + 1;
                log.append(index, LogEntries.create(new LogEntry(1, BatchCodec.write(batch))));
                store.apply(index, batch);
            }
            new RunningMarker(running.resolve("raft")).leaderKnown();
            Copies.folder(running, killed);
        }
        return killed;
    }

    /** RocksDB's newest log. */
    private static Path storeLog(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("store/rocksdb-a"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
    }

    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private static Found read(Path data) {
        try (EmbeddedStore store = open(data)) {
            Replica replica = new RaftReplicaReader().read(data, store);
            List<String> keys = replica.content().list("", "", 100).entries().stream()
                    .map(Entry::key)
                    .toList();
            return new Found(keys, replica.clustered(), replica.killed());
        }
    }

    private static EmbeddedStore open(Path data) {
        return EmbeddedStore.open(data.resolve("store"), false, TIMEOUT);
    }
}
