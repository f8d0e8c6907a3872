package io.dkron.core.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.StoreFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class BackupFileTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final LeaderRecord COMMIT =
            new LeaderRecord("c1", 7, "n1", "x", 3, NOW).with(StoreFormat.parse("node-limits"));
    private static final int GZIP_HEADER = 10;

    /** Every later version must read this. */
    private static final String FORMAT_1 = """
            {"format":"dkron-backup","format_version":1,"version":"1.0.0","cluster":"c1"}
            {"key":"jobs/a","text":"old"}
            {"change":"jobs/a","text":"new"}
            {"change":"jobs/b","text":"short-lived"}
            {"change":"jobs/b","deleted":true}
            {"key":"jobs/b","text":"short-lived"}
            {"key":"jobs/c","base64":"/wA="}
            {"taken":"2026-01-02T03:04:05Z","term":7,"commit":3,"features":"node-limits"}
            {"sha256":"903b04d88bbcb4c6660f9760f0aad60848fc08cdf2009c929a069b595d09b532"}
            """;

    @Test
    void theWriterProducesTheDocumentedFormat() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (BackupWriter writer = new BackupWriter(file, "1.0.0", "c1")) {
            writer.record("jobs/a", bytes("old"));
            writer.change("jobs/a", Optional.of(bytes("new")));
            writer.change("jobs/b", Optional.of(bytes("short-lived")));
            writer.change("jobs/b", Optional.empty());
            writer.record("jobs/b", bytes("short-lived"));
            writer.record("jobs/c", new byte[] {-1, 0});
            writer.finish(COMMIT, NOW);
        }

        assertThat(new GZIPInputStream(new ByteArrayInputStream(file.toByteArray())))
                .hasContent(FORMAT_1);
    }

    @Test
    void theLastChangeOfAKeyOverridesTheScanWhereverItStands() throws IOException {
        BackupArchive archive = archive(gzip(FORMAT_1));

        List<Map.Entry<String, List<Byte>>> records = new ArrayList<>();
        archive.forEach((key, value) -> records.add(entry(key, boxed(value))));

        assertThat(records)
                .containsExactly(entry("jobs/a", boxed(bytes("new"))), entry("jobs/c", List.of((byte) -1, (byte) 0)));
        assertThat(archive.info())
                .isEqualTo(new BackupInfo(
                        "1.0.0",
                        "c1",
                        NOW,
                        COMMIT.format(),
                        "903b04d88bbcb4c6660f9760f0aad60848fc08cdf2009c929a069b595d09b532"));
    }

    @Test
    void anyBytesComeBackUnchanged() throws IOException {
        Map<String, byte[]> records = new TreeMap<>(Map.of(
                "jobs/empty",
                new byte[0],
                "jobs/ü \"😀\"\n",
                bytes("\0\n\r\"\\\u2028\uFEFF\uFFFD😀"),
                "jobs/surrogate",
                new byte[] {(byte) 0xed, (byte) 0xa0, (byte) 0x80},
                "jobs/long",
                bytes("😀x".repeat(100_000))));

        Map<String, byte[]> read = new TreeMap<>();
        archive(Backups.file(records, COMMIT, NOW)).forEach(read::put);

        assertThat(read.keySet()).isEqualTo(records.keySet());
        records.forEach((key, value) -> assertThat(read.get(key)).isEqualTo(value));
    }

    @Test
    void aFileThatIsCutAnywhereIsRefused() throws IOException {
        byte[] file = gzip(FORMAT_1);

        for (int length = 1; length < file.length; length++) {
            assertRefused(Arrays.copyOf(file, length), "incomplete");
        }
        assertRefused(gzip(FORMAT_1.substring(0, FORMAT_1.indexOf("{\"taken\""))), "incomplete");
    }

    @Test
    void aFileWithAnyDamagedByteIsRefused() throws IOException {
        byte[] file = gzip(FORMAT_1);

        for (int at = GZIP_HEADER; at < file.length; at++) {
            byte[] damaged = file.clone();
            damaged[at] ^= (byte) 0xff;
            assertRefused(damaged, "backup");
        }
    }

    @Test
    void editedTextIsRefusedEvenInAValidGzip() throws IOException {
        assertRefused(gzip(FORMAT_1.replace("\"new\"", "\"now\"")), "checksum is wrong");
        assertRefused(gzip(FORMAT_1.replace("{\"key\":\"jobs/a\",\"text\":\"old\"}\n", "")), "checksum is wrong");
        assertRefused(gzip(FORMAT_1 + FORMAT_1), "data follow the checksum");
        assertRefused(gzip(FORMAT_1.replace("jobs/c", "")), "line 7");
    }

    @Test
    void otherFilesGetAMessageThatNamesWhatTheyAre() throws IOException {
        assertRefused(new byte[0], "the file is empty");
        assertRefused(bytes("\uFEFF [{\"name\":\"a\"}]"), "JSON export of jobs");
        assertRefused(gzip("[{\"name\":\"a\"}]"), "JSON export of jobs");
        assertRefused(bytes(FORMAT_1), "unpacked");
        assertRefused(gzip("some tar archive"), "not a backup");
        assertRefused(bytes("name: a"), "not a backup");
        assertRefused(gzip(FORMAT_1.replace("\"format_version\":1", "\"format_version\":2")), "has format 2");
    }

    @Test
    void aBackupThatTheServerGaveUpSaysWhy() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (BackupWriter writer = new BackupWriter(file, "1.0.0", "c1")) {
            writer.record("jobs/a", bytes("a"));
            writer.abort("the leader changed");
        }

        assertRefused(file.toByteArray(), "gave it up: the leader changed");
    }

    @Test
    void theMemoryForChangedKeysIsBounded() throws IOException {
        byte[] file = gzip(FORMAT_1);

        assertThatThrownBy(() -> new BackupArchive(() -> new ByteArrayInputStream(file), 200))
                .isInstanceOfSatisfying(
                        BackupException.class, e -> assertThat(e.reason()).isEqualTo(BackupException.Reason.TOO_LARGE));
    }

    private static void assertRefused(byte[] file, String message) {
        assertThatThrownBy(() -> archive(file))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        BackupException.class,
                        e -> assertThat(e.reason()).isEqualTo(BackupException.Reason.INVALID_FILE));
    }

    private static BackupArchive archive(byte[] file) throws IOException {
        return new BackupArchive(() -> new ByteArrayInputStream(file), Long.MAX_VALUE);
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(file)) {
            out.write(bytes(text));
        }
        return file.toByteArray();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static List<Byte> boxed(byte[] bytes) {
        List<Byte> all = new ArrayList<>();
        for (byte b : bytes) {
            all.add(b);
        }
        return all;
    }
}
