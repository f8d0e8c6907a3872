package io.dkron.cli.file;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A check for crontabs that were given in place of a job file. Stateless. */
final class Crontab {
    private static final Pattern VARIABLE = Pattern.compile("\\s*[A-Za-z_][A-Za-z0-9_]*\\s*=.*");
    private static final Pattern LINE =
            Pattern.compile("\\s*(?:(?:[0-9*][-0-9*/,~]*\\s+){2}(?:[-0-9A-Za-z*?/,~]+\\s+){3}|@[a-z]+\\s+)\\S.*");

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
        return Optional.of("this is a crontab; convert it with: dkron import crontab FILE > jobs.yaml");
    }
}
