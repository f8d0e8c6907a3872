package io.dkron.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.connectors.embedded.EmbeddedStore;
import io.dkron.core.testing.Claims;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.InProcessServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code dkron store migrate} and {@code check}, and the conversion to RocksDB, on data directories of released versions. */
class StoreCommandsIT {
    private static final String JOBS = "dkron/jobs/";

    private final String dkron = Distribution.home().resolve("bin/dkron").toString();

    @TempDir
    Path base;

    /** The servers of clusters among these were stopped with an entry in the log that the store lacks. */
    @ParameterizedTest
    @CsvSource({
        "format-1,one,one",
        "format-5,s1,cluster",
        "format-5-features,s3,cluster",
        "format-5-tasks,s2,cluster",
        "format-5-rocksdb,s1,cluster"
    })
    void aServerThatWasStoppedNormallyIsCopied(String format, String name, String answers) throws IOException {
        String output = assertCopied(unpack(format, name), format, answers);

        assertThat(output.contains("one server of a cluster")).as(output).isEqualTo(answers.equals("cluster"));
    }

    @Test
    void commandsLeaveAnMvStoreFileAsItIsAndAServerConvertsIt() throws IOException {
        Path data = unpack("format-5-killed", "one");
        Map<Path, Integer> released = checksums(data);
        List<String> jobs = jobs(data);

        Command.run(dkron, "store", "check", "embedded:" + data);
        assertThat(migrate(data, target()).exit()).isZero();
        assertThat(checksums(data)).isEqualTo(released);
        try (EmbeddedStore _ = open(data)) {
            assertRefused(Command.attempt(dkron, "store", "check", "embedded:" + data), "in use");
        }

        try (InProcessServer server = new InProcessServer("one", Claims.network() + 1, data, Map.of())) {
            server.ready();
            assertThat(data.resolve("store/rocksdb-a")).isNotEmptyDirectory();
            assertRefused(Command.attempt(dkron, "store", "check", "embedded:" + data), "in use");
        }
        assertThat(jobs(data)).isNotEmpty().containsAll(jobs);
    }

    private static Map<Path, Integer> checksums(Path data) throws IOException {
        Map<Path, Integer> sums = new TreeMap<>();
        try (Stream<Path> files = Files.list(data.resolve("store"))) {
            for (Path file : files.toList()) {
                sums.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return sums;
    }

    @ParameterizedTest
    @CsvSource({
        "format-1,one",
        "format-1,s1",
        "format-5,one",
        "format-5,s1",
        "format-5-features,one",
        "format-5-features,s2",
        "format-5-killed,one",
        "format-5-holidays,one",
        "format-5-tasks,one",
        "format-5-tasks,s3"
    })
    void releasedDataAreConvertedWithEqualContents(String format, String name) throws IOException {
        Path data = unpack(format, name);
        byte[] released = image(data);

        try (EmbeddedStore store = open(data)) {
            store.upgrade();
        }

        assertThat(data.resolve("store/rocksdb-a")).isNotEmptyDirectory();
        assertThat(image(data)).isEqualTo(released);
    }

    private static byte[] image(Path data) throws IOException {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        try (EmbeddedStore store = open(data)) {
            store.writeImage(image);
        }
        return image.toByteArray();
    }

    @Test
    void changesThatAreOnlyInTheLogAreCheckedAndCopied() throws IOException {
        Path data = withEmptyStore(unpack("format-5-tasks", "one"));

        assertThat(Command.run(dkron, "store", "check", "embedded:" + data))
                .contains(ReleasedData.answers("format-5-tasks", "one")
                                .path("jobs")
                                .size() + " jobs, ");
        assertCopied(data, "format-5-tasks", "one");

        assertThat(jobs(data)).as("the source's store").isEmpty();
    }

    @Test
    void aDamagedLogFailsBothCommands() throws IOException {
        Path data = unpack("format-5-killed", "one");
        Path segment = data.resolve("raft/log/0000000000000001.log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[bytes.length / 2] ^= 1;
        Files.write(segment, bytes);

        assertRefused(Command.attempt(dkron, "store", "check", "embedded:" + data), segment.toString());
        assertRefused(migrate(data, target()), segment.toString());
        assertThat(target()).doesNotExist();
    }

    @Test
    void aKilledServerOfAClusterIsRefusedUntilItIsRecovered() throws IOException {
        Path data = unpack("format-5-tasks", "s1");
        Files.write(data.resolve("store/dkron.redo"), new byte[100]); // a normal stop deletes this file

        assertRefused(migrate(data, target()), "raft/peers.json");
        assertThat(target()).doesNotExist();

        String address = Claims.network() + 1;
        Files.delete(data.resolve("members")); // their addresses are not this test's
        Files.writeString(data.resolve("raft/peers.json"), "[{\"id\":\"s1\",\"address\":\"" + address + "\"}]");
        try (InProcessServer server = new InProcessServer("s1", address, data, Map.of())) {
            server.ready();
        }
        assertCopied(data, "format-5-tasks", "cluster");
    }

    @Test
    void aTargetWithChangesInItsLogIsRefused() throws IOException {
        Path target = withEmptyStore(unpack("format-5-killed", "one"));

        assertRefused(migrate(unpack("format-1", "one"), target), "copy into an empty data directory");

        assertThat(jobs(target)).isEmpty();
    }

    @Test
    void anUnusedKeyspaceOfAClusterIsRefusedAsTarget() throws IOException {
        String from = "--from=embedded:" + unpack("format-1", "one");
        String to = "--to=embedded:" + unpack("format-5-tasks", "s1") + "?keyspace=other";

        assertRefused(Command.attempt(dkron, "store", "migrate", from, to), "copy into an empty data directory");
    }

    private String assertCopied(Path data, String format, String answers) throws IOException {
        Command.Outcome outcome = migrate(data, target());
        assertThat(outcome.exit()).as(outcome.output()).isZero();
        assertThat(jobs(target()))
                .containsExactlyInAnyOrderElementsOf(ReleasedData.by(
                                "name", ReleasedData.answers(format, answers).path("jobs"))
                        .keySet());
        return outcome.output();
    }

    private static void assertRefused(Command.Outcome outcome, String reason) {
        assertThat(outcome.exit()).as(outcome.output()).isEqualTo(1);
        assertThat(outcome.output()).contains(reason);
    }

    private Command.Outcome migrate(Path from, Path to) {
        return Command.attempt(dkron, "store", "migrate", "--from=embedded:" + from, "--to=embedded:" + to);
    }

    private Path target() {
        return base.resolve("target");
    }

    private Path unpack(String format, String name) throws IOException {
        Path data = base.resolve(format);
        ReleasedData.unpack(format, name, data);
        return data;
    }

    /** As after a power failure before the store's first checkpoint. */
    private Path withEmptyStore(Path data) throws IOException {
        Files.move(data.resolve("store"), base.resolve("lost"));
        open(data).close();
        return data;
    }

    private static List<String> jobs(Path data) {
        try (EmbeddedStore store = open(data)) {
            return store.list(JOBS, "", 1_000).entries().stream()
                    .map(entry -> entry.key().substring(JOBS.length()))
                    .toList();
        }
    }

    private static EmbeddedStore open(Path data) {
        return EmbeddedStore.open(data.resolve("store"), false, Duration.ofMinutes(1));
    }
}
