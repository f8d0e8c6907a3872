package io.dkron.cli.job;

import static io.dkron.agent.yaml.BoundedYaml.MAX_FILE_BYTES;
import static io.dkron.agent.yaml.BoundedYaml.MAX_VALUE_LENGTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.cli.file.DocumentReader;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class YamlLimitsTest extends CommandTest {
    private static final String LIMIT = "more than 2,000,000 characters";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "b: %s",
                "b: '%s'",
                "b: \"%s\"",
                "b: |\n  %s",
                "b: >\n  %s",
                "# %s",
                "? %s\n: c",
                "b: &%s c",
                "b: [%s]"
            })
    void aHugeTokenIsRefusedInEveryKindOfFile(String form) {
        String huge = file("huge.yaml", "a: 1\n" + form.formatted("x".repeat(2 * MAX_VALUE_LENGTH)));
        String pipeline = file("p.yaml", "kind: pipeline\nname: p\nsteps: [{name: a, run: x}]");

        assertThat(dkron("render", "-f", huge).ends(1).err())
                .contains("huge.yaml:", LIMIT)
                .hasSizeLessThan(500);
        assertThat(dkron("render", "-f", pipeline, "--var-file", huge).ends(1).err())
                .contains(LIMIT);
        assertThat(dkron("import", "cronjob", huge).ends(1).err()).contains(LIMIT);
    }

    @Test
    void theLimitIsExactAndHoldsForEachValue() {
        String longest = "x".repeat(MAX_VALUE_LENGTH);

        assertThat(DocumentReader.read(file("a.yaml", "a: " + longest + "\nb: '" + longest + "'"))
                        .require("b")
                        .text())
                .hasSize(MAX_VALUE_LENGTH);
        assertThat(dkron("render", "-f", file("b.yaml", "a: 1\nb: x" + longest))
                        .ends(1)
                        .err())
                .contains("b.yaml:2: ", LIMIT);
        assertThat(dkron("render", "-f", file("c.yaml", "b: |\n" + "  x\n".repeat(MAX_VALUE_LENGTH)))
                        .ends(1)
                        .err())
                .contains(LIMIT);
    }

    @Test
    void aHugeFileIsNotRead() {
        assertThat(dkron("render", "-f", file("a.yaml", "\n".repeat(MAX_FILE_BYTES + 1)))
                        .ends(1)
                        .err())
                .contains("larger than 32 MiB");
    }

    @Test
    void manyDocumentsMayBeLongerThanOneValue() {
        String jobs = IntStream.range(0, 3_000)
                .mapToObj(i -> "---\nname: j" + i + "\nschedule: '@manually'\nrun: " + "x".repeat(1_000) + "\n")
                .collect(Collectors.joining());

        assertThat(dkron("render", "-f", file("a.yaml", jobs)).ends(0).out()).contains("name: j2999");
    }
}
