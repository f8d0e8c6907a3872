package io.dkron.cli.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.cronutils.model.CronType;
import io.dkron.cli.file.Crontab;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a crontab as cron does: a variable counts for the lines after it. For one use. */
final class CrontabReader {
    private static final Pattern VARIABLE = Pattern.compile("([A-Za-z_]\\w*)\\s*=\\s*(?:(['\"])(.*)\\2|(.*))");
    private static final Pattern ENTRY = Pattern.compile("(@\\S+|(?:\\S+\\s+){4}\\S+)\\s+(.+)");
    private static final Set<String> OF_CRON = Set.of("MAILTO", "MAILFROM", "CRON_TZ", "RANDOM_DELAY");

    final List<ImportedJob> jobs = new ArrayList<>();
    /** Each begins with the number of its line. */
    final List<String> faults = new ArrayList<>();

    private final boolean withUsers;
    private final ZonedDateTime now;
    private final Map<String, String> variables = new TreeMap<>();
    private final List<String> comments = new ArrayList<>();
    private final Set<String> names = new HashSet<>();

    CrontabReader(String text, boolean withUsers, ZonedDateTime now) {
        this.withUsers = withUsers;
        this.now = now;
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith("#")) {
                comments.add(lines.get(i).substring(1).strip());
                continue;
            }
            try {
                read(lines.get(i));
            } catch (IllegalArgumentException | DateTimeException e) {
                faults.add((i + 1) + ": " + e.getMessage());
            }
            comments.clear();
        }
    }

    private void read(String line) {
        Matcher variable = VARIABLE.matcher(line);
        Matcher entry = ENTRY.matcher(line);
        if (variable.matches()) {
            variables.put(variable.group(1), variable.group(variable.group(2) == null ? 4 : 3));
            if (variable.group(1).equals("RANDOM_DELAY")) {
                throw new IllegalArgumentException("RANDOM_DELAY has no equal; ~ in a schedule spreads jobs");
            }
        } else if (entry.matches()) {
            comments.add(line);
            add(entry.group(1), entry.group(2));
        } else if (!line.isEmpty()) {
            throw new IllegalArgumentException("needs five fields and a command, with ordinary blanks between them");
        }
    }

    private void add(String times, String rest) {
        ZoneId zone =
                variables.getOrDefault("CRON_TZ", "").isEmpty() ? now.getZone() : ZoneId.of(variables.get("CRON_TZ"));
        ForeignSchedule schedule = ForeignSchedule.of(CronType.UNIX, times, now.withZoneSameInstant(zone));
        String[] words = rest.split("\\s+", 2);
        if (withUsers ? words.length < 2 || words[0].contains("/") : words[0].equals("root")) {
            throw new IllegalArgumentException(
                    withUsers ? "needs a user before the command" : "names a user; add --system");
        }
        List<String> parts = Stream.of((withUsers ? words[1] : rest).split("(?<!\\\\)%", -1))
                .map(part -> part.replace("\\%", "%"))
                .toList();
        Map<String, Object> config = config(parts);
        if (withUsers) {
            config.put("su", words[0]);
        }
        ImportedJob job = ImportedJob.of(name(parts.get(0)), comments, schedule, zone, config);
        String mail = variables.getOrDefault("MAILTO", "");
        jobs.add(mail.contains("@") ? job.with("owner_email", mail).with("notify_on", "failure") : job);
    }

    /** @param parts the command, then the lines of its input */
    private Map<String, Object> config(List<String> parts) {
        String shell = variables.getOrDefault("SHELL", "/bin/sh");
        String command = shell.equals("/bin/sh")
                ? parts.get(0)
                : "exec \"$SHELL\" -c '" + parts.get(0).replace("'", "'\\''") + "'";
        Map<String, Object> config =
                new HashMap<>(Map.of("shell", "true", "command", "cd; " + command)); // cron starts at home
        if (parts.size() > 1) {
            String input = String.join("\n", parts.subList(1, parts.size()));
            config.put(
                    "payload",
                    Base64.getEncoder().encodeToString((input.endsWith("\n") ? input : input + "\n").getBytes(UTF_8)));
        }
        Map<String, String> environment = new TreeMap<>(variables);
        environment.keySet().removeAll(OF_CRON);
        if (!environment.isEmpty()) {
            config.put("env", environment);
        }
        return config;
    }

    private String name(String command) {
        String program =
                Crontab.name(command.replaceFirst("^((cd|test|\\[)\\s[^&|;]*[&|;]+[\\s({]*|\\w+=\\S*\\s+)+", ""));
        String name = program;
        for (int number = 2; !names.add(name); number++) {
            name = program + "-" + number;
        }
        return name;
    }
}
