package io.dkron.cli.doc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.cli.command.DkronCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class CommandListTest {
    private static final Pattern COMMAND = Pattern.compile("`dkron ([a-z-]+)`");

    @Test
    void theManualListsEveryCommand() throws IOException {
        List<String> listed = Files.readAllLines(Path.of("../docs/6-reference/cli.md")).stream()
                .dropWhile(line -> !line.startsWith("| command |"))
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> COMMAND.matcher(row.split("\\|", -1)[1]).results())
                .map(match -> match.group(1))
                .toList();

        assertThat(listed)
                .as("the table of commands in docs/6-reference/cli.md")
                .containsExactlyInAnyOrderElementsOf(
                        DkronCommand.line().getSubcommands().keySet());
    }
}
