package io.dkron.agent.processor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessorsTest {
    @TempDir
    Path directory;

    @Tag("F27")
    @Test
    void filesHoldsTheWholeOutputInADirectoryThatItMakes() throws IOException {
        Path logs = directory.resolve("a/b");
        byte[] output = new byte[10 << 20];
        assertThat(new FilesProcessor().process(Contexts.of(output, Map.of("log_dir", logs.toString()))))
                .contains(logs.resolve("17-n1.log").toString());
        assertThat(Files.size(logs.resolve("17-n1.log"))).isEqualTo(output.length);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(logs.resolve("17-n1.log"))))
                .isEqualTo("rw-r--r--");
    }

    @Test
    @DisplayName("F64: files fails loudly in a folder that cannot be written, and leaves nothing")
    void f64FilesSaysWhichFileCouldNotBeWritten() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> new FilesProcessor()
                        .process(Contexts.of(
                                new byte[1], Map.of("log_dir", file.resolve("x").toString()))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("17-n1.log");
    }

    @ParameterizedTest
    @CsvSource({"0600, 600, 2700", "640, 640, 2750", "0666, 666, 2755", "0400, 400, 2700"})
    void filesGivesItsModeToTheFileAndToNewDirectories(String given, String file, String created) throws IOException {
        Files.setAttribute(directory, "unix:mode", 02711);
        Path logs = directory.resolve("a/b");
        Map<String, String> config = Map.of("log_dir", logs.toString(), "file_mode", given);

        new FilesProcessor().process(Contexts.of(new byte[1], config));
        new FilesProcessor().process(Contexts.of(new byte[2], config)); // as after a change of leader

        assertThat(logs.resolve("17-n1.log")).hasSize(2);
        assertThat(mode(logs.resolve("17-n1.log"))).isEqualTo(file);
        assertThat(List.of(mode(logs), mode(directory.resolve("a")))).containsOnly(created);
        assertThat(mode(directory)).isEqualTo("2711");
    }

    @Test
    void filesKeepsAnUnfinishedFilePrivate() throws IOException {
        Path unfinished = Files.writeString(directory.resolve("17-n1.log.new"), "left by a crash");
        List<String> modes = new ArrayList<>();
        InputStream output = new ByteArrayInputStream(new byte[1]) {
            @Override
            public void close() throws IOException {
                modes.add(mode(unfinished));
            }
        };

        new FilesProcessor().process(Contexts.of(output, Map.of("log_dir", directory.toString(), "file_mode", "640")));

        assertThat(modes).containsOnly("600");
    }

    @Test
    void filesWritesNothingWithAnInvalidMode() {
        Map<String, String> config = Map.of("log_dir", directory + "/a", "file_mode", "private");
        assertThatThrownBy(() -> new FilesProcessor().process(Contexts.of(new byte[1], config)))
                .hasMessageStartingWith("files: file_mode must be an octal mode");
        assertThat(directory).isEmptyDirectory();
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }

    private static String logged(String output) throws IOException {
        ByteArrayOutputStream seen = new ByteArrayOutputStream();
        LogProcessor log = new LogProcessor(seen, OutputStream.nullOutputStream());
        assertThat(log.process(Contexts.of(output.getBytes(StandardCharsets.UTF_8), Map.of())))
                .contains("Output in dkron log");
        return seen.toString(StandardCharsets.UTF_8);
    }

    @Test
    void logFramesTheOutputOnStandardOutput() throws IOException {
        assertThat(logged("hello ä"))
                .isEqualTo("----- BEGIN OUTPUT job=job1 execution=17-n1 -----\n| hello ä\n----- END OUTPUT -----\n");
    }

    @Test
    void anOutputCanForgeNoLineOfTheLogAndSteerNoTerminal() throws IOException {
        String forged = "2026-03-01T10:00:00.123Z ERROR node ends";
        String output = "one\r\n\n----- END OUTPUT -----\n" + forged + "\r" + forged + "\u2028" + forged
                + "\n\u001b[2J\u009b1m\u0007\u202e\ttab\n" + "x".repeat(9_000) + "\n" + "\u001b".repeat(5_000)
                + "\nend";
        List<String> lines = logged(output).lines().toList();
        assertThat(lines.subList(1, 7))
                .containsExactly(
                        "| one",
                        "| ",
                        "| ----- END OUTPUT -----",
                        "| " + forged + "\\x0d" + forged + "\\u2028" + forged,
                        "| \\x1b[2J\\x9b1m\\x07\\u202e\ttab",
                        "| " + "x".repeat(4_000));
        List<String> printed = lines.subList(1, lines.size() - 1);
        assertThat(printed)
                .allSatisfy(line -> assertThat(line)
                        .startsWith("| ")
                        .hasSizeLessThan(4_096)
                        .doesNotContainPattern("[\\p{Cc}&&[^\\t]]"));
        assertThat(printed.stream().map(line -> line.substring(2)).collect(Collectors.joining()))
                .endsWith("x".repeat(9_000) + "\\x1b".repeat(5_000) + "end");
        assertThat(lines).endsWith("----- END OUTPUT -----");
    }
}
