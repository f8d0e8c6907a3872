package io.dkron.core.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Writes a backup in the {@link BackupFormat}. Keys are given without the keyspace. Not thread-safe. */
public final class BackupWriter implements AutoCloseable {
    private final FastGzip out;
    private final MessageDigest digest = BackupFormat.digest();

    /**
     * Writes the header.
     *
     * @param target is never closed
     * @param version of this server
     */
    public BackupWriter(OutputStream target, String version, String cluster) throws IOException {
        out = new FastGzip(target);
        line(json -> json.text("format", BackupFormat.NAME)
                .number("format_version", BackupFormat.VERSION)
                .text("version", version)
                .text("cluster", cluster));
    }

    /** Adds a record that the scan found. */
    public void record(String key, byte[] value) throws IOException {
        line(json -> value(json.text("key", key), value));
    }

    /** Adds a write that was committed during the scan. @param value empty for a delete */
    public void change(String key, Optional<byte[]> value) throws IOException {
        line(json -> {
            json.text("change", key);
            value.ifPresentOrElse(bytes -> value(json, bytes), () -> json.bool("deleted", true));
        });
    }

    /** Completes the file. @param commit the commit whose state it holds */
    public void finish(LeaderRecord commit, Instant now) throws IOException {
        line(json -> json.text("taken", now.toString())
                .number("term", commit.term())
                .number("commit", commit.sequence())
                .text("features", commit.format().text()));
        String sha256 = HexFormat.of().formatHex(digest.digest());
        line(json -> json.text("sha256", sha256));
        out.finish();
        out.flush();
    }

    /** Tells the reader why the file stays incomplete. The gzip stream gets no end, so other tools notice it too. */
    public void abort(String reason) throws IOException {
        line(json -> json.text("error", reason));
        out.flush();
    }

    /** Text stays readable, so that one job can be taken from a backup with ordinary tools. */
    private static void value(JsonOut json, byte[] value) {
        String text = new String(value, UTF_8);
        if (Arrays.equals(text.getBytes(UTF_8), value)) {
            json.text("text", text);
        } else {
            json.name("base64").base64(value);
        }
    }

    private void line(Consumer<JsonOut> fields) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(1024);
        try (JsonOut json = Json.writer(line)) {
            fields.accept(json.startObject());
            json.endObject();
        }
        line.write('\n');
        byte[] bytes = line.toByteArray();
        if (bytes.length > BackupFormat.MAX_LINE) {
            throw new BackupException(
                    BackupException.Reason.TOO_LARGE,
                    "a record takes more than the " + (BackupFormat.MAX_LINE >> 20) + " MiB that a backup allows: "
                            + new String(bytes, 0, 100, UTF_8));
        }
        digest.update(bytes);
        out.write(bytes);
    }

    /** Frees the compressor's native memory. */
    @Override
    public void close() {
        out.release();
    }

    /** The fastest level, since a backup shares the processors with the engine. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream target) throws IOException {
            super(target, BackupFormat.BUFFER, true);
            def.setLevel(Deflater.BEST_SPEED);
        }

        void release() {
            def.end();
        }
    }
}
