package io.dkron.cli.importing;

import io.dkron.agent.yaml.YamlWriter;
import io.dkron.cli.print.Safe;
import io.dkron.core.job.SafeDefaults;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A job for a file, with its remarks and warnings as comments above it. */
record ImportedJob(List<String> remarks, List<String> warnings, Map<String, Object> fields) {
    /** @param config of the shell executor */
    static ImportedJob of(
            String name, List<String> comments, ForeignSchedule schedule, ZoneId zone, Map<String, Object> config) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("schedule", schedule.ours());
        fields.put("timezone", zone.getId());
        fields.put("executor", "shell");
        fields.put("executor_config", new TreeMap<>(config));
        return new ImportedJob(
                Stream.concat(comments.stream(), schedule.remarks().stream()).toList(), schedule.warnings(), fields);
    }

    ImportedJob with(String field, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(fields);
        more.put(field, value);
        return new ImportedJob(remarks, warnings, more);
    }

    ImportedJob warned(List<String> more) {
        return new ImportedJob(
                remarks, Stream.concat(warnings.stream(), more.stream()).toList(), fields);
    }

    String yaml() {
        return Stream.concat(remarks.stream(), warnings.stream().map(warning -> "warning: " + warning))
                .map(line -> "# " + Safe.text(line.replace('\t', ' ')) + "\n")
                .collect(Collectors.joining("", "---\n", YamlWriter.write(SafeDefaults.withCommandAsItIs(fields))));
    }
}
