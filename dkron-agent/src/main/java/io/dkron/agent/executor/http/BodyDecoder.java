package io.dkron.agent.executor.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.apache.hc.client5.http.entity.DeflateInputStream;
import org.apache.hc.core5.http.ContentType;

/** Decompresses a response body as it arrives, and converts its text to UTF-8. For one thread at a time. */
final class BodyDecoder {
    /** Limit of a compressed body, packed and unpacked: a megabyte of gzip can hold a gigabyte. */
    static final long MAX_BYTES = 256L << 20;

    private static final int BUFFER = 8 << 10;
    private static final int MAX_BUFFER = 64 << 10;
    private static final Set<String> COMPRESSIONS = Set.of("gzip", "x-gzip", "deflate");
    /** Some servers declare a charset for images and archives too. */
    private static final Pattern TEXT = Pattern.compile("text/.*|.*(json|xml|yaml|csv|javascript|urlencoded)");

    /** Takes the decoded body. */
    interface Sink {
        void write(byte[] bytes) throws IOException;
    }

    private final String encoding;
    private final Optional<Charset> charset;

    BodyDecoder(String contentType, String contentEncoding) {
        encoding = contentEncoding.strip().toLowerCase(Locale.ROOT);
        charset = isUnsupported(encoding)
                ? Optional.empty()
                : declaredCharset(contentType)
                        .filter(declared -> !declared.equals(UTF_8) && !declared.equals(US_ASCII));
    }

    private static boolean isUnsupported(String encoding) {
        return !encoding.isEmpty() && !encoding.equals("identity") && !COMPRESSIONS.contains(encoding);
    }

    /** The content encoding, if the body is passed on as it came because that is not known here. */
    Optional<String> unsupportedEncoding() {
        return Optional.of(encoding).filter(BodyDecoder::isUnsupported);
    }

    static Optional<Charset> declaredCharset(String contentType) {
        try {
            return Optional.ofNullable(ContentType.parseLenient(contentType))
                    .filter(type -> TEXT.matcher(type.getMimeType().toLowerCase(Locale.ROOT))
                            .matches())
                    .map(ContentType::getCharset);
        } catch (IllegalArgumentException e) { // a malformed header declares nothing
            return Optional.empty();
        }
    }

    /**
     * Reads the body to its end, and does not close it.
     *
     * @throws ZipException if a compressed body is damaged or too large
     */
    void decode(InputStream body, Sink sink) throws IOException {
        if (!COMPRESSIONS.contains(encoding)) {
            convert(body, sink);
            return;
        }
        PushbackInputStream packed = new PushbackInputStream(new LimitedStream(body));
        int first = packed.read();
        if (first < 0) {
            return;
        }
        packed.unread(first);
        try (InputStream unpacked = decompressed(packed, encoding)) {
            convert(new LimitedStream(unpacked), sink);
            packed.transferTo(OutputStream.nullOutputStream()); // a decompressor can stop before the body's end
        } catch (EOFException e) {
            throw (ZipException) new ZipException("it ends too early").initCause(e);
        }
    }

    /** @throws ZipException if the encoding, given in lower case, is not supported */
    static InputStream decompressed(InputStream body, String encoding) throws IOException {
        if (isUnsupported(encoding)) {
            throw new ZipException("Content-Encoding " + encoding + " is not supported");
        }
        if (!COMPRESSIONS.contains(encoding)) {
            return body;
        }
        return encoding.equals("deflate") ? new DeflateInputStream(body) : new GZIPInputStream(body);
    }

    private void convert(InputStream in, Sink sink) throws IOException {
        if (charset.isEmpty()) {
            byte[] bytes = new byte[BUFFER];
            for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
                sink.write(Arrays.copyOf(bytes, read));
                if (read == bytes.length && read < MAX_BUFFER) {
                    bytes = new byte[2 * read]; // fewer writes for a fast response, little memory for a slow one
                }
            }
        } else {
            Reader reader = new InputStreamReader(in, charset.get()); // never splits a surrogate pair
            char[] text = new char[BUFFER];
            for (int read = reader.read(text); read >= 0; read = reader.read(text)) {
                sink.write(new String(text, 0, read).getBytes(UTF_8));
            }
        }
    }

    /** Fails beyond {@link #MAX_BYTES}. Closing it leaves its source open. */
    private static final class LimitedStream extends InputStream {
        private final InputStream source;
        private long size;

        LimitedStream(InputStream source) {
            this.source = source;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int read = source.read(bytes, offset, length);
            size += Math.max(read, 0);
            if (size > MAX_BYTES) {
                throw new ZipException("it has more than " + (MAX_BYTES >> 20) + " MiB");
            }
            return read;
        }

        /** Some releases of the JDK look for a further gzip member only if this is positive. */
        @Override
        public int available() {
            return 1;
        }
    }
}
