package io.dkron.core.feature;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Users look up in the manual which release a feature needs, before an upgrade and before a downgrade. */
class FeatureTableTest {
    private static final Path PAGE = Path.of("../docs/upgrading.md");

    @Test
    void theManualNamesEachFeatureOnce() throws IOException {
        List<String> listed = Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.equals("### What needs which feature"))
                .dropWhile(line -> !line.startsWith("|---"))
                .skip(1)
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> Stream.of(row.split("\\|")[2].split(";")))
                .map(name -> name.replace("`", "").strip())
                .toList();

        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Feature.values()).map(Feature::text).toList());
    }
}
