package io.dkron.cli.file;

import io.dkron.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognises crontabs, and shows how to write a line as a job. Stateless. */
public final class Crontab {
    private static final Pattern VARIABLE = Pattern.compile("\\s*[A-Za-z_][A-Za-z0-9_]*\\s*=.*");
    private static final Pattern LINE =
            Pattern.compile("\\s*((?:[0-9*][-0-9*/,~]*\\s+){2}(?:[-0-9A-Za-z*?/,~]+\\s+){3}|@[a-z]+\\s+)(\\S.*)");

    private Crontab() {}

    /** An error message if the text is a crontab; otherwise empty. */
    static Optional<String> advice(String text) {
        List<String> lines = text.lines()
                .filter(line -> !line.isBlank() && !line.stripLeading().startsWith("#"))
                .filter(line -> !VARIABLE.matcher(line).matches())
                .toList();
        if (lines.isEmpty()
                || !lines.stream().allMatch(line -> LINE.matcher(line).matches())) {
            return Optional.empty();
        }
        return Optional.of(
                "this is a crontab. dkron import crontab makes jobs of it. Or write each line as a job, with the second before the minute: "
                        + job(lines.get(0)));
    }

    private static String job(String line) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a line of a crontab: " + line);
        }
        String times = parts.group(1).strip().replaceAll("\\s+", " ");
        String command = parts.group(2).strip();
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("command", command);
        config.put("shell", "true");
        Map<String, Object> job = new LinkedHashMap<>();
        job.put("name", name(command));
        job.put("schedule", times.equals("@reboot") ? "@manually" : times.startsWith("@") ? times : "0 " + times);
        job.put("executor", "shell");
        job.put("executor_config", config);
        return new String(Json.write(job), StandardCharsets.UTF_8);
    }

    /** The program's name without its directory and extension. */
    public static String name(String command) {
        String program = command.split("\\s", 2)[0].toLowerCase(Locale.ROOT);
        String name = program.substring(program.lastIndexOf('/') + 1)
                .replaceAll("\\..*", "")
                .replaceAll("[^a-z0-9_-]", "");
        return name.isEmpty() ? "job1" : name;
    }
}
