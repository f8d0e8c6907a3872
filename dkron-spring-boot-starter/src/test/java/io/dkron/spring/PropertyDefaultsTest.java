package io.dkron.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.client.JsonMap;
import io.dkron.worker.DkronWorker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Omitting a property equals giving its documented default. All frameworks share the worker's part of them. */
class PropertyDefaultsTest {
    private static final Pattern ROW_WITH_DEFAULT =
            Pattern.compile("(?m)^\\| `(dkron\\.[a-z-]+)` \\|.*\\| (\\d+|`[^`]+`) \\|$");

    static Stream<Arguments> manual() throws IOException {
        return ROW_WITH_DEFAULT
                .matcher(Files.readString(Path.of("../docs/4-applications/java.md"))
                        + Files.readString(Path.of("../docs/4-applications/spring.md")))
                .results()
                .map(row -> Arguments.of(row.group(1), row.group(2).replace("`", "")));
    }

    static Stream<Arguments> metadata() throws IOException {
        Path file = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
        return JsonMap.parse(Files.readString(file)).objects("properties").stream()
                .filter(property -> property.string("name").orElseThrow().startsWith("dkron."))
                .map(JsonMap::asMap)
                .filter(property -> property.containsKey("defaultValue"))
                .map(property -> Arguments.of(property.get("name"), property.get("defaultValue")));
    }

    @ParameterizedTest
    @MethodSource("manual")
    void theManualNamesTheDefault(String key, String value) {
        assertThat(read(Map.of(key, value))).usingRecursiveComparison().isEqualTo(read(Map.of()));
    }

    @ParameterizedTest
    @MethodSource("metadata")
    void theMetadataNameTheDefault(String key, Object value) {
        assertThat(read(Map.of(key, value))).usingRecursiveComparison().isEqualTo(read(Map.of()));
    }

    private static List<Object> read(Map<String, Object> given) {
        Map<String, Object> properties = new HashMap<>(given);
        properties.putAll(Map.of("dkron.app", "billing", "dkron.servers", "http://localhost:8080"));
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", properties));
        SpringSettings settings = new SpringSettings(environment);
        return List.of(
                DkronWorker.fromSettings(settings::get),
                settings.isEnabled(),
                settings.runsWorker(),
                settings.outboxMode(),
                settings.adoptsScheduled(),
                settings.readyTimeout(),
                settings.keptLocal());
    }
}
