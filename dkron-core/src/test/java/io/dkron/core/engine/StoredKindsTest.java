package io.dkron.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.store.Keys;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class StoredKindsTest {
    private static final Keys KEYS = new Keys("k");

    @Test
    void everyKeyThatKeysBuildsBelongsToAKind() throws ReflectiveOperationException {
        Map<Class<?>, Object> arguments = Map.of(
                String.class,
                "x",
                int.class,
                1,
                long.class,
                1L,
                JobName.class,
                new JobName("job"),
                ExecutionId.class,
                ExecutionId.parse("5-n").orElseThrow(),
                LocalDate.class,
                LocalDate.EPOCH);
        List<String> keys = new ArrayList<>();
        for (Method method : Keys.class.getDeclaredMethods()) {
            if (Modifier.isPublic(method.getModifiers()) && method.getReturnType() == String.class) {
                keys.add((String) method.invoke(
                        KEYS,
                        Arrays.stream(method.getParameterTypes())
                                .map(arguments::get)
                                .toArray()));
            }
        }
        keys.remove(KEYS.root());

        assertThat(keys)
                .contains("k/jobs/job")
                .allSatisfy(key -> assertThat(StoredKinds.ownerOf(KEYS, key))
                        .as("the kind of " + key)
                        .isPresent());
    }

    @Test
    void kindsShareNoNameAndNoKey() {
        assertThat(StoredKinds.all()).extracting(StoredKind::name).doesNotHaveDuplicates();
        for (StoredKind<?> kind : StoredKinds.all()) {
            assertThat(StoredKinds.all())
                    .filteredOn(other -> other.nameOf(KEYS, kind.prefix(KEYS)).isPresent())
                    .containsExactly(kind);
        }
    }

    @Test
    void keysOfOtherKeyspacesAndOfLaterVersionsHaveNoKind() {
        assertThat(List.of("j/jobs/a", "k/_dkron/later/a", "k/_dkron/leaders", "k/leader"))
                .allSatisfy(key -> assertThat(StoredKinds.ownerOf(KEYS, key)).isEmpty());
    }

    @Test
    void noKindThrowsOnADamagedRecord() {
        for (StoredKind<?> kind : StoredKinds.all()) {
            List<String> problems = new ArrayList<>();
            kind.read("user/anna", "{".getBytes(UTF_8), problems::add);
            assertThat(problems).as(kind.name()).hasSizeLessThan(2).allMatch(text -> text.contains("cannot be read: "));
        }
    }

    @Test
    void theManualListsEveryKindWithItsScope() throws IOException {
        Map<StoredKind.Scope, String> words = Map.of(
                StoredKind.Scope.USER_DATA, "users",
                StoredKind.Scope.LEADER_STATE, "leader",
                StoredKind.Scope.STORE_LOCAL, "store");
        String page = Files.readString(Path.of("../docs/development/stores.md"));
        String section = page.substring(page.indexOf("## Keys"), page.indexOf("## Embedded store"));

        // Placeholders in keys are written in capitals.
        List<String> rows = Pattern.compile("(?m)^\\| `([^`A-Z]+)[^`]*` \\|.*\\| (\\w+) \\|$")
                .matcher(section)
                .results()
                .map(row -> row.group(1) + " " + row.group(2))
                .toList();

        assertThat(rows)
                .as("the table of keys in docs/development/stores.md")
                .containsExactlyInAnyOrderElementsOf(StoredKinds.all().stream()
                        .map(kind -> kind.path() + " " + words.get(kind.scope()))
                        .toList());
    }
}
