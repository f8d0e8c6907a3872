package io.dkron.agent.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class YamlWriterTest {
    @Test
    void everyCharacterComesBackWhereverItStands() {
        List<String> lost = new ArrayList<>();
        characters().forEach(c -> {
            String each = Character.toString(c);
            for (String text : List.of(each, each + "a", "a" + each, "a\nb" + each + "\nc\n", each + "\n a")) {
                if (!text.equals(readBack(text))) {
                    lost.add(String.format(
                            "%04x in %s", c, text.replace(each, "_").replace("\n", "|")));
                }
            }
        });

        assertThat(lost).isEmpty();
    }

    /** U+0085, U+2028 and U+2029 end lines for readers of YAML 1.1, and U+FEFF is no character of a text for others. */
    @Test
    void whatReadersDisagreeAboutIsWrittenAsAnEscape() {
        assertThat(YamlWriter.write(Map.of("a", "x\u0085y\u2028z\u2029\ufeff\nb")))
                .isEqualTo("a: \"x\\Ny\\u2028z\\u2029\\ufeff\\nb\"\n");
    }

    private static IntStream characters() {
        return IntStream.concat(
                IntStream.concat(IntStream.range(1, 0x180), IntStream.range(0x2000, 0x2070)),
                IntStream.of(0x6771, 0xfeff, 0xfffd, 0xfffe, 0xffff, 0x1f600, 0xe0001));
    }

    private static Object readBack(String text) {
        try {
            Object read = new Load(LoadSettings.builder().build()).loadFromString(YamlWriter.write(Map.of("a", text)));
            return ((Map<?, ?>) read).get("a");
        } catch (RuntimeException e) { // as wrong as another text
            return e;
        }
    }
}
