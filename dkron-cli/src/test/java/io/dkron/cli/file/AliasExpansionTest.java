package io.dkron.cli.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class AliasExpansionTest {
    private static JobText.Read read(String yaml) throws IOException {
        return JobText.read("a.yaml", new ByteArrayInputStream(yaml.getBytes(UTF_8)));
    }

    private static String document(int aliases) {
        return "name: a\nx: &a " + "x".repeat(10_000) + "\ny: [" + "*a,".repeat(aliases) + "]\n---\n";
    }

    @Test
    void aliasesOfALongTextAreLimitedByTheirSize() throws IOException {
        assertThat(read(document(1_000)).faults()).isEmpty();
        assertThat(read(document(50_000)).faults()).singleElement().asString().contains("too large");
    }

    @Test
    void allDocumentsShareTheLimit() throws IOException {
        assertThat(read(document(2_000).repeat(2)).faults())
                .singleElement()
                .asString()
                .contains("document 2", "too large");
    }
}
