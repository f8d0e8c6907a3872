package io.dkron.agent.platform;

import io.dkron.agent.process.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How to read text of Windows programs. Newer ones write UTF-8, others the console's (OEM) or the system's (ANSI) code page.
 *
 * @param charset for text that is not valid UTF-8
 * @param inUse the numbers of the code pages that the run's programs may write
 * @param encoder encodes a text in a code page as Windows does
 */
public record CodePage(Charset charset, List<Integer> inUse, BiFunction<String, Integer, byte[]> encoder) {
    private static final Logger LOG = System.getLogger(CodePage.class.getName());

    /** Asks {@code chcp}, which gets a console of its own, as each job does. The registry can give it another code page than the OEM one. */
    static CodePage ofNewConsole(Path chcp) {
        Charset ansi = Charset.forName(System.getProperty("native.encoding"));
        CodePage system = new CodePage(
                ansi, List.of(WindowsApi.KERNEL.GetACP(), WindowsApi.KERNEL.GetOEMCP()), WindowsApi::encode);
        try {
            Process process =
                    Programs.start(Programs.command(chcp.toString()).redirectErrorStream(true), Duration.ofSeconds(30));
            process.getOutputStream().close();
            try (InputStream in = process.getInputStream()) {
                return system.withNumber(
                        new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).replaceAll("\\D", ""));
            }
        } catch (IOException | CannotRunException e) {
            LOG.log(Level.WARNING, "code page of the console unknown assumed=" + ansi, e);
            return system;
        }
    }

    CodePage withNumber(String number) throws CannotRunException {
        return new CodePage(
                numbered(number),
                Stream.concat(inUse.stream(), Stream.of(Integer.valueOf(number)))
                        .toList(),
                encoder);
    }

    private static Charset numbered(String number) throws CannotRunException {
        return find(number)
                .orElseThrow(() -> new CannotRunException(
                        "shell: code_page must be a number such as 850 or 1252, not \"" + number + "\""));
    }

    private static Optional<Charset> find(String number) {
        return Stream.of(number.equals("65001") ? "UTF-8" : "windows-" + number, "cp" + number)
                .filter(name -> number.matches("\\d{3,5}") && Charset.isSupported(name))
                .findFirst()
                .map(Charset::forName);
    }

    /** A stream that passes text on as UTF-8 with LF. Closing it passes on the rest. */
    public OutputStream decoder(Consumer<byte[]> target) {
        return new CodePageDecoder(charset, target);
    }

    /** What becomes of this text if a program prints it in a code page, which may be another one or lack characters. */
    public List<String> renderings(String text) {

        return Stream.concat(
                        Stream.of(text.getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.UTF_16LE)),
                        inUse.stream().flatMap(number -> encodings(text, number)))
                .map(CodePage::withoutNuls)
                .flatMap(bytes -> Stream.of(new String(bytes, charset), new String(bytes, StandardCharsets.UTF_8)))
                .distinct()
                .toList();
    }

    /**
     * For a missing character, Windows writes a similar one, such as L for Ł, and Java writes {@code ?}. Other programs have escapes of
     * their own, so the parts between these characters count too, as lines.
     */
    private Stream<byte[]> encodings(String text, int number) {
        Charset written = find(Integer.toString(number)).orElse(StandardCharsets.US_ASCII);
        CharsetEncoder strict = written.newEncoder();
        String parts = text.codePoints()
                .mapToObj(Character::toString)
                .map(each -> strict.canEncode(each) ? each : "\n")
                .collect(Collectors.joining());
        return Stream.of(encoder.apply(text, number), text.getBytes(written), parts.getBytes(written));
    }

    /** As the decoder sees them. */
    private static byte[] withoutNuls(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "").getBytes(StandardCharsets.ISO_8859_1);
    }
}
