package io.dkron.agent.executor.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.agent.run.TestNode;
import io.dkron.core.execution.RunReport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compression and charsets of responses. */
class HttpDecodingTest {
    private static final String TEXT = "grüße, all done";

    @TempDir
    Path directory;

    private static byte[] packed(String format, byte[] plain) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = format.equals("gzip")
                ? new GZIPOutputStream(packed)
                : new DeflaterOutputStream(packed, new Deflater(Deflater.BEST_SPEED, format.equals("raw")))) {
            out.write(plain);
        }
        return packed.toByteArray();
    }

    private RunReport run(String encoding, String type, byte[] body, String expected) throws Exception {
        try (Site site = new Site();
                TestNode node = new TestNode(directory, new HttpExecutor(Map.of()))) {
            site.page("/", exchange -> {
                exchange.getResponseHeaders().add("Content-Encoding", encoding);
                exchange.getResponseHeaders().add("Content-Type", type);
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(body);
            });
            return node.run(TestNode.order("http", "url", site.url("/"), "method", "GET", "expectBody", expected));
        }
    }

    private static byte[] decodedByteByByte(String type, byte[] body) throws IOException {
        ByteArrayOutputStream decoded = new ByteArrayOutputStream();
        new BodyDecoder(type, "").decode(byteByByte(body), decoded::write);
        return decoded.toByteArray();
    }

    private static InputStream byteByByte(byte[] body) {
        return new SequenceInputStream(Collections.enumeration(IntStream.range(0, body.length)
                .mapToObj(i -> new ByteArrayInputStream(body, i, 1))
                .toList()));
    }

    @Test
    void allGzipMembersAreUnpackedHoweverTheyArrive() throws IOException {
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        members.write(packed("gzip", "one ".getBytes(UTF_8)));
        members.write(packed("gzip", "two".getBytes(UTF_8)));
        ByteArrayOutputStream decoded = new ByteArrayOutputStream();
        new BodyDecoder("", "gzip").decode(byteByByte(members.toByteArray()), decoded::write);
        assertThat(decoded.toString(UTF_8)).isEqualTo("one two");
    }

    @ParameterizedTest
    @CsvSource({"gzip,gzip", "X-GZip,gzip", "deflate,zlib", "deflate,raw"})
    void theOutputAndExpectBodySeeTheUnpackedText(String encoding, String format) throws Exception {
        RunReport report =
                run(encoding, "text/plain; charset=ISO-8859-1", packed(format, TEXT.getBytes(ISO_8859_1)), "^grüße");
        assertThat(report.error()).isEmpty();
        assertThat(report.output().bytes()).asString(UTF_8).isEqualTo(TEXT);
    }

    @Test
    void aDamagedBodyFailsTheRunAndAnEmptyOneDoesNot() throws Exception {
        byte[] whole = packed("gzip", TEXT.getBytes(UTF_8));
        assertThat(run("gzip", "", Arrays.copyOf(whole, whole.length - 9), "").error())
                .isEqualTo("the compressed response cannot be unpacked: it ends too early");
        assertThat(run("gzip", "", TEXT.getBytes(UTF_8), "").error()).contains("cannot be unpacked");
        assertThat(run("gzip", "", new byte[0], "^$").error()).isEmpty();
    }

    @Test
    void anUnknownEncodingIsKeptAndNamedIfTheBodyDoesNotMatch() throws Exception {
        RunReport report = run("br", "text/plain; charset=UTF-16", new byte[] {1, 2, 3}, "done");
        assertThat(report.output().bytes()).containsExactly(1, 2, 3);
        assertThat(report.error()).contains("Content-Encoding br is not supported");
    }

    @Test
    void unpackingStopsAtTheLimit() throws IOException {
        byte[] mebibyte = packed("gzip", new byte[1 << 20]);
        AtomicLong unpacked = new AtomicLong();
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        for (int i = 0; i < 1_000; i++) { // gzip allows several members
            members.write(mebibyte);
        }
        assertThatThrownBy(() -> new BodyDecoder("", "gzip")
                        .decode(
                                new ByteArrayInputStream(members.toByteArray()),
                                bytes -> unpacked.addAndGet(bytes.length)))
                .hasMessage("it has more than 256 MiB");
        assertThat(unpacked.get()).isLessThanOrEqualTo(BodyDecoder.MAX_BYTES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "GB18030", "utf-8"})
    void aCharacterMaySpanSeveralParts(String charset) throws IOException {
        String text = "ü 日本 \uD83D\uDE00";
        assertThat(decodedByteByByte(
                        "Application/JSON;Charset=\"" + charset + "\"", text.getBytes(Charset.forName(charset))))
                .asString(UTF_8)
                .isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "image/png; charset=ISO-8859-1",
                "text/plain; charset=none",
                "text/plain; charset=?",
                "text/plain",
                ";"
            })
    void otherBodiesStayAsTheyAre(String type) throws IOException {
        assertThat(decodedByteByByte(type, new byte[] {-1, 0, -4})).containsExactly(-1, 0, -4);
    }
}
