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
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How to read text of Windows programs. Newer ones write UTF-8, others the console's (OEM) or the system's (ANSI) code page.
 *
 * @param charset for text that is not valid UTF-8
 * @param installed the code pages that programs on this machine use
 */
public record CodePage(Charset charset, List<Charset> installed) {
    private static final Pattern LATIN_LETTER =
            Pattern.compile("LATIN (CAPITAL|SMALL) LETTER (?:DOTLESS )?([A-Z])(?: WITH .*)?");
    private static final Logger LOG = System.getLogger(CodePage.class.getName());

    /** Asks {@code chcp}, which gets a console of its own, as each job does. Java knows only the ANSI code page. */
    static CodePage ofNewConsole(Path chcp) {
        Charset ansi = Charset.forName(System.getProperty("native.encoding"));
        try {
            Process process = Programs.start(Programs.command(chcp.toString()).redirectErrorStream(true));
            process.getOutputStream().close();
            var unused = process.onExit()
                    .completeOnTimeout(process, 30, TimeUnit.SECONDS)
                    .thenAccept(Process::destroy);
            try (InputStream in = process.getInputStream()) {
                Charset oem =
                        numbered(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).replaceAll("\\D", ""));
                return new CodePage(oem, List.of(oem, ansi));
            }
        } catch (IOException | CannotRunException e) {
            LOG.log(Level.WARNING, "code page of the console unknown assumed=" + ansi, e);
            return new CodePage(ansi, List.of(ansi));
        }
    }

    CodePage withNumber(String number) throws CannotRunException {
        return new CodePage(numbered(number), installed);
    }

    private static Charset numbered(String number) throws CannotRunException {
        return Stream.of(number.equals("65001") ? "UTF-8" : "windows-" + number, "cp" + number)
                .filter(name -> number.matches("\\d{3,5}") && Charset.isSupported(name))
                .findFirst()
                .map(Charset::forName)
                .orElseThrow(() -> new CannotRunException(
                        "shell: code_page must be a number such as 850 or 1252, not \"" + number + "\""));
    }

    /** A stream that passes text on as UTF-8 with LF. Closing it passes on the rest. */
    public OutputStream decoder(Consumer<byte[]> target) {
        return new CodePageDecoder(charset, target);
    }

    /** What becomes of this text if a program prints it in a code page, which may be another one or lack characters. */
    public List<String> renderings(String text) {
        return Stream.concat(installed.stream(), Stream.of(charset, StandardCharsets.UTF_8))
                .flatMap(written ->
                        approximations(text, written).map(each -> new String(each.getBytes(written), charset)))
                .distinct()
                .toList();
    }

    /**
     * For a missing character, a program prints {@code ?} or a similar one, such as L for Ł. Not all such choices are known, so the parts between these
     * characters count too, as lines.
     */
    private static Stream<String> approximations(String text, Charset written) {
        CharsetEncoder encoder = written.newEncoder();
        return Stream.<IntFunction<String>>of(missing -> "?", CodePage::similarLetter, missing -> "\n")
                .map(substitute -> text.codePoints()
                        .mapToObj(c ->
                                encoder.canEncode(Character.toString(c)) ? Character.toString(c) : substitute.apply(c))
                        .collect(Collectors.joining()));
    }

    private static String similarLetter(int character) {
        Matcher name = LATIN_LETTER.matcher(String.valueOf(Character.getName(character)));
        if (!name.matches()) {
            return "?".repeat(Character.charCount(character));
        }
        return name.group(1).equals("SMALL") ? name.group(2).toLowerCase(Locale.ROOT) : name.group(2);
    }
}
