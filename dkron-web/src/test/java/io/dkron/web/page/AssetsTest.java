package io.dkron.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class AssetsTest {
    private static Asset script(String text) {
        return Asset.of("js/a.js", text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void theHashFollowsNamesAndContents() {
        String hash = Assets.hashOf(new TreeMap<>(Map.of("a.js", script("1"))));
        assertThat(hash).matches("[0-9a-f]{8}");
        assertThat(Assets.hashOf(new TreeMap<>(Map.of("a.js", script("1"))))).isEqualTo(hash);
        assertThat(Assets.hashOf(new TreeMap<>(Map.of("a.js", script("2"))))).isNotEqualTo(hash);
        assertThat(Assets.hashOf(new TreeMap<>(Map.of("b.js", script("1"))))).isNotEqualTo(hash);
    }

    @Test
    void theCompressedFormHoldsTheSame() throws IOException {
        Asset asset = script("export default 1;\n".repeat(100));
        assertThat(asset.gzip()).hasSizeLessThan(asset.plain().length);
        assertThat(new GZIPInputStream(new ByteArrayInputStream(asset.gzip())).readAllBytes())
                .isEqualTo(asset.plain());
    }

    @Test
    void aPageNeedsWhatItsScriptsImportAndNothingElse() {
        Map<String, Asset> files = Map.of(
                "js/a.js", script("import { b } from './b.js';\nawait import('./c.js');"),
                "js/b.js", script("import './a.js';\nimport d from '../lib/d.js';"),
                "js/c.js", script(""),
                "lib/d.js", script(""),
                "js/other.js", script("import './a.js';"));
        assertThat(Assets.withImports(files, "js/a.js", "js/absent.js"))
                .containsExactly("js/a.js", "js/b.js", "js/c.js", "lib/d.js");
    }

    @Test
    void theChartLibraryIsServedAsAModule() {
        assertThat(BrowserLibraries.files().get("lib/uplot.js"))
                .contains("var uPlot=")
                .endsWith("export default uPlot;\n");
        assertThat(BrowserLibraries.files().get("lib/uplot.css")).contains(".u-over");
    }

    @Test
    void theLayoutLibraryKeepsItsLicenceNotice() {
        assertThat(BrowserLibraries.files().get("lib/dagre.js"))
                .contains("Chris Pettitt", "Permission is hereby granted");
    }

    @Test
    void commentsGoButCodeKeepsItsLines() {
        String script = "// one\n/**\n * two\n */\n  /** three */ a = 'http://x/**/';\nb = c; /** $1 */\n";
        assertThat(Assets.withoutComments(script.getBytes(StandardCharsets.UTF_8)))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("\n\n\n\n a = 'http://x/**/';\nb = c; /** $1 */\n");
    }

    @Test
    void aFileOfUnknownKindIsRefusedAtStart() {
        assertThatThrownBy(() -> Asset.of("x.exe", new byte[0])).hasMessageContaining("x.exe");
    }
}
