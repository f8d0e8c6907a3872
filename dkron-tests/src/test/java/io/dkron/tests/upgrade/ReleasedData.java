package io.dkron.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.job.JobField;
import io.dkron.core.job.JobFields;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Command;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Data directories as released versions left them, and what those versions answered on them. A release that changes a
 * format adds its data to the resources, under the format's number.
 */
final class ReleasedData {
    /** The tasks of the job {@code remind} that are due in 2035. */
    static final int SCHEDULED_TASKS = 29;

    /** What the job {@code month-end} prints of its secret. */
    static final String SECRET_LENGTH = "14\n";

    /** What a job keeps when it has run since. */
    private static final Set<String> OF_THE_DEFINITION =
            JobFields.all().stream().map(JobField::jsonName).collect(Collectors.toUnmodifiableSet());

    private ReleasedData() {}

    /** The flags that the cluster of that format was started with, word by word. */
    static List<String> flags(String format) throws IOException {
        try (InputStream in = ReleasedData.class.getResourceAsStream(format + "/cluster.flags")) {
            return in == null
                    ? List.of()
                    : List.of(new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .strip()
                            .split("\\s+"));
        }
    }

    static void unpack(String format, String name, Path data) throws IOException {
        Files.createDirectories(data);
        Path archive = data.resolveSibling(name + ".tar.xz");
        try (InputStream in = ReleasedData.class.getResourceAsStream(format + "/" + name + ".tar.xz")) {
            Files.copy(in, archive, StandardCopyOption.REPLACE_EXISTING);
        }
        Command.run("tar", "-xJf", archive.toString(), "--strip-components=1", "-C", data.toString());
    }

    static JsonNode answers(String format, String name) throws IOException {
        try (InputStream in = ReleasedData.class.getResourceAsStream(format + "/" + name + ".json")) {
            return Api.JSON.readTree(in);
        }
    }

    /** The backups that the server with this data directory has written before a migration. */
    static List<Path> backupBeforeMigration(Path data) throws IOException {
        Path folder = data.resolve("backups");
        if (Files.notExists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith("_before-format-6.backup"))
                    .toList();
        }
    }

    static List<String> outputsExcept(Set<String> ids, JsonNode executions) {
        return executions
                .valueStream()
                .filter(execution -> !ids.contains(execution.path("id").asText()))
                .map(execution -> execution.path("output").asText())
                .toList();
    }

    static boolean hasTasks(JsonNode answers) {
        return answers.path("executions").has("remind");
    }

    /** @param executionsOf the executions that a job of that name has now */
    static void assertJobs(JsonNode expected, JsonNode found, Function<String, JsonNode> executionsOf) {
        Map<String, JsonNode> jobs = by("name", found);
        for (JsonNode job : expected.path("jobs")) {
            String name = job.path("name").asText();
            assertThat(jobs).containsKey(name);
            boolean firedSince = !job.path("next").asText().startsWith("0001")
                    && Instant.parse(job.path("next").asText()).isBefore(Instant.now());
            assertFields(name, job, jobs.get(name), firedSince);

            Map<String, JsonNode> executions = by("id", executionsOf.apply(name));
            for (JsonNode execution : expected.path("executions").path(name)) {
                String id = execution.path("id").asText();
                assertThat(executions).as(name).containsKey(id);
                assertFields(id, execution, executions.get(id), false);
            }
        }
    }

    /** Objects may have gained fields; all else is as it was. */
    static void assertContains(String path, JsonNode expected, JsonNode found) {
        if (expected.isObject() && found.isObject()) {
            expected.properties()
                    .forEach(field ->
                            assertContains(path + "." + field.getKey(), field.getValue(), found.path(field.getKey())));
        } else if (expected.isArray() && path.endsWith(".dependent_jobs")) { // their order is not stored
            assertThat(found).as(path).containsExactlyInAnyOrderElementsOf(expected);
        } else if (expected.isArray() && found.isArray()) {
            assertThat(found).as(path).hasSameSizeAs(expected);
            for (int i = 0; i < expected.size(); i++) {
                assertContains(path + "[" + i + "]", expected.get(i), found.get(i));
            }
        } else {
            assertThat(found).as(path).isEqualTo(expected);
        }
    }

    static Map<String, JsonNode> by(String field, JsonNode list) {
        Map<String, JsonNode> found = new HashMap<>();
        list.forEach(each -> found.put(each.path(field).asText(), each));
        return found;
    }

    private static void assertFields(String what, JsonNode expected, JsonNode found, boolean definitionAlone) {
        expected.properties().forEach(field -> {
            if (!definitionAlone || OF_THE_DEFINITION.contains(field.getKey())) {
                assertContains(what + "." + field.getKey(), field.getValue(), found.path(field.getKey()));
            }
        });
    }
}
