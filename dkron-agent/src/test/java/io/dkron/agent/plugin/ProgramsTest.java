package io.dkron.agent.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Needs no Go: see {@link JavaPlugin}. */
class ProgramsTest extends ProgramContract {
    @Override
    void install(Path file) throws IOException {
        script(
                file,
                "exec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' %s %s"
                        .formatted(
                                System.getProperty("java.home"),
                                System.getProperty("java.class.path"),
                                JavaPlugin.class.getName(),
                                file.getFileName()));
    }

    private static Path script(Path file, String text) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    @ParameterizedTest
    @CsvSource({
        "exit 3, ended with status 3",
        "echo hello; sleep 600, its first line must be",
        "echo '1|1|unix|/none'; sleep 600, PATH|grpc"
    })
    void aBrokenOneIsLeftOutAndTheKitSaysWhy(String text, String reason) throws IOException {
        Path file = script(folder.resolve("dkron-executor-broken"), text);
        try (Plugins plugins = PluginLoader.load(folder)) {
            assertThat(plugins.executors()).containsKey("shell").doesNotContainKey("broken");
        }
        assertThatThrownBy(new PluginCheck(file, Map.of(), step -> {})::run).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"'', all, all", "ab, abcd, abcd", "ab, ab, ab", "ab, '', ab", "50%, done, 50%done"})
    void nothingIsPrintedTwiceOrLost(String streamed, String answer, String printed) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        StreamedOutput output = new StreamedOutput(all::writeBytes);
        output.part(ByteString.copyFromUtf8(streamed));
        output.answer(ByteString.copyFromUtf8(answer));
        assertThat(all.toString(UTF_8)).isEqualTo(printed);
    }

    @Test
    void authorsGetTheInterfaceThatNodesUse() {
        assertThat(Path.of("../contrib/plugin/executor.proto"))
                .hasSameTextualContentAs(Path.of("src/main/protobuf/executor.proto"));
    }
}
