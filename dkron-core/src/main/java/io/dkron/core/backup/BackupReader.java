package io.dkron.core.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.store.Keys;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Reads and verifies a backup in the {@link BackupFormat}, with one line in memory at a time. */
public final class BackupReader {
    private static final int PEEK = 16;

    private final InputStream in;
    private final MessageDigest digest = BackupFormat.digest();
    private final byte[] buffer = new byte[BackupFormat.BUFFER];
    private int start;
    private int end;
    private long number;

    /**
     * A line with a key.
     *
     * @param number of the line, from 1
     * @param value empty for a delete
     * @param change whether it was committed during the scan
     */
    record Line(long number, String key, Optional<byte[]> value, boolean change) {}

    private BackupReader(InputStream in) {
        this.in = in;
    }

    /**
     * Reads the stream to its end, and closes it.
     *
     * @throws BackupException if it is not a complete, undamaged backup
     */
    public static BackupInfo verify(InputStream file) throws IOException {
        return read(file, line -> {});
    }

    /** As {@link #verify}. The lines are passed on before the checksum is known to be right. */
    static BackupInfo read(InputStream file, Consumer<Line> lines) throws IOException {
        try (PushbackInputStream peeked = new PushbackInputStream(file, PEEK)) {
            requireGzip(peeked);
            try (InputStream text = new GZIPInputStream(peeked, BackupFormat.BUFFER)) {
                return new BackupReader(text).read(lines);
            }
        } catch (EOFException e) {
            throw incomplete();
        } catch (ZipException e) {
            throw invalid("the backup is damaged: " + e.getMessage());
        }
    }

    private static void requireGzip(PushbackInputStream file) throws IOException {
        byte[] head = file.readNBytes(PEEK);
        if (head.length == 0) {
            throw invalid("the file is empty");
        }
        if (head[0] != 0x1f) {
            throw notBackup(head);
        }
        file.unread(head);
    }

    private static BackupException notBackup(byte[] head) {
        String text = new String(head, 0, Math.min(head.length, PEEK), UTF_8)
                .replace("\uFEFF", "")
                .strip();
        if (text.startsWith("[")) {
            return invalid("the file is a JSON export of jobs, not a backup of dkron backup: load it with dkron apply"
                    + " -f FILE, or with POST /v1/restore to keep the counters");
        }
        return invalid(
                text.startsWith("{\"format\"")
                        ? "the backup was unpacked: compress it with gzip again"
                        : "the file is not a backup of dkron backup");
    }

    private BackupInfo read(Consumer<Line> lines) throws IOException {
        Map<String, Object> header = header();
        Map<String, Object> fields = next();
        while (!fields.containsKey("taken")) {
            lines.accept(line(fields));
            fields = next();
        }
        String sha256 = HexFormat.of().formatHex(digest.digest());
        if (!sha256.equals(text(next(), "sha256"))) {
            throw invalid("the backup is damaged: its checksum is wrong");
        }
        if (start < end || in.read() >= 0) { // reading to the end also checks the CRC of gzip
            throw damaged("data follow the checksum");
        }
        try {
            return new BackupInfo(
                    text(header, "version"),
                    text(header, "cluster"),
                    Instant.parse(text(fields, "taken")),
                    StoreFormat.parse(text(fields, "features")),
                    sha256);
        } catch (DateTimeException e) {
            throw damaged("taken is not a time");
        }
    }

    private Map<String, Object> header() throws IOException {
        byte[] expected = ("{\"format\":\"" + BackupFormat.NAME + "\"").getBytes(UTF_8);
        end = in.readNBytes(buffer, 0, expected.length);
        if (!Arrays.equals(buffer, 0, end, expected, 0, expected.length)) {
            throw notBackup(buffer);
        }
        Map<String, Object> header = next();
        String format = String.valueOf(header.get("format_version"));
        if (!format.equals(Integer.toString(BackupFormat.VERSION))) {
            throw invalid("the backup has format " + format + ", and this version reads format " + BackupFormat.VERSION
                    + ": restore it with Dkron " + text(header, "version") + " or later");
        }
        return header;
    }

    private Line line(Map<String, Object> fields) {
        boolean change = fields.containsKey("change");
        String key = text(fields, change ? "change" : "key");
        try {
            Keys.check(key);
            if (change && Boolean.TRUE.equals(fields.get("deleted"))) {
                return new Line(number, key, Optional.empty(), true);
            }
            byte[] value = fields.containsKey("base64")
                    ? Base64.getDecoder().decode(text(fields, "base64"))
                    : text(fields, "text").getBytes(UTF_8);
            return new Line(number, key, Optional.of(value), change);
        } catch (IllegalArgumentException e) {
            throw damaged("its key or value is invalid");
        }
    }

    private Map<String, Object> next() throws IOException {
        byte[] line = nextLine();
        digest.update(line);
        Map<String, Object> fields;
        try {
            fields = Json.readObject(line);
        } catch (InvalidInputException e) {
            throw damaged("it is not a JSON object");
        }
        if (fields.containsKey("error")) {
            throw invalid("the backup is incomplete, since the server gave it up: " + text(fields, "error"));
        }
        return fields;
    }

    /** The next line with its line feed. */
    private byte[] nextLine() throws IOException {
        number++;
        ByteArrayOutputStream line = new ByteArrayOutputStream(1024);
        while (line.size() <= BackupFormat.MAX_LINE) {
            for (int i = start; i < end; i++) {
                if (buffer[i] == '\n') {
                    line.write(buffer, start, i + 1 - start);
                    start = i + 1;
                    return line.toByteArray();
                }
            }
            line.write(buffer, start, end - start);
            start = 0;
            end = in.read(buffer);
            if (end < 0) {
                throw incomplete();
            }
        }
        throw damaged("it has no end");
    }

    private String text(Map<String, Object> fields, String name) {
        if (fields.get(name) instanceof String text) {
            return text;
        }
        throw damaged("the field " + name + " is missing");
    }

    private BackupException damaged(String why) {
        return invalid("the backup is damaged in line " + number + ": " + why);
    }

    private static BackupException incomplete() {
        return invalid("the backup is incomplete: it ends before its checksum");
    }

    private static BackupException invalid(String message) {
        return new BackupException(BackupException.Reason.INVALID_FILE, message);
    }
}
