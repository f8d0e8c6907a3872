package io.dkron.jaxrs.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ProblemListTest {
    private static final Pattern TYPE = Pattern.compile("`([a-z-]+)`");

    @Test
    void theManualListsEveryProblemTypeWithItsStatus() throws IOException {
        List<String> listed = Files.readAllLines(Path.of("../docs/6-reference/api.md")).stream()
                .dropWhile(line -> !line.startsWith("| type | status |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(row -> row.split("\\|", -1))
                .flatMap(cells -> TYPE.matcher(cells[1]).results().map(type -> type.group(1) + " " + cells[2].strip()))
                .toList();

        assertThat(listed)
                .as("the table of errors in docs/6-reference/api.md")
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(ProblemType.values())
                        .map(type -> type.text() + " " + status(type))
                        .toList());
    }

    private static String status(ProblemType type) {
        return type.status(false) + (type.status(true) == type.status(false) ? "" : ", v1 " + type.status(true));
    }
}
