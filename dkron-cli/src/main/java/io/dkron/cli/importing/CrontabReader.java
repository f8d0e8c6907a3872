package io.dkron.cli.importing;

import static io.dkron.cli.importing.ForeignField.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a crontab as cron does: a variable counts for the lines after it. For one use. */
final class CrontabReader {
    private static final Pattern VARIABLE = Pattern.compile("(?s)([A-Za-z_]\\w*)\\s*=\\s*+(?:(['\"])(.*)\\2|(.*))");
    /** In cronie, a leading hyphen keeps the run out of the system log. */
    private static final Pattern ENTRY = Pattern.compile("(?s)-?(@\\S++|(?:\\S++\\s++){4}\\S++)\\s++(.+)");

    private static final Pattern BLANKS = Pattern.compile("\\s+");
    private static final Pattern NUMERIC_FIELD = Pattern.compile("[*?0-9][-*?0-9/,#LW]*");
    private static final Pattern WEEKDAY_FIELD =
            Pattern.compile("(?i)(sun|mon|tue|wed|thu|fri|sat)(L|[-,#/][-,#/\\w]+)?");
    private static final Set<String> OF_CRON = Set.of("MAILTO", "MAILFROM", "CRON_TZ", "RANDOM_DELAY");
    private static final String CRON_PATH = "/usr/bin:/bin";
    private static final int MAX_VARIABLES = 200; // each job repeats them all

    final List<ImportedJob> jobs = new ArrayList<>();
    /** Lines that gave no job. Each begins with the number of its line. */
    final List<String> faults = new ArrayList<>();
    /** Lines whose job the user should check. Each begins with the number of its line. */
    final List<String> warnings = new ArrayList<>();

    private final boolean withUsers;
    private final Map<String, String> tags;
    private final ZonedDateTime now;
    private final Map<String, String> cronVariables = new HashMap<>();
    private final List<String> comments = new ArrayList<>();
    private final Map<String, Integer> nameCounts = new HashMap<>();
    private final Map<String, ForeignSchedule> schedules = new HashMap<>();
    private Map<String, String> environment = Map.of("PATH", CRON_PATH);

    /** @param tags where the jobs will run; the same line for other nodes gets another name */
    CrontabReader(String text, boolean withUsers, Map<String, String> tags, ZonedDateTime now) {
        this.withUsers = withUsers;
        this.tags = new TreeMap<>(tags);
        this.now = now;
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith("#")) {
                comments.add(lines.get(i).substring(1).strip());
                continue;
            }
            try {
                read(lines.get(i), i + 1);
            } catch (IllegalArgumentException | DateTimeException e) {
                faults.add((i + 1) + ": " + e.getMessage());
            }
            comments.clear();
        }
    }

    private void read(String line, int number) {
        Matcher variable = VARIABLE.matcher(line);
        Matcher entry = ENTRY.matcher(line);
        if (variable.matches()) {
            assign(variable.group(1), variable.group(variable.group(2) == null ? 4 : 3));
        } else if (entry.matches()) {
            comments.add(line);
            ImportedJob job = job(entry.group(1), entry.group(2));
            jobs.add(job);
            job.warnings().forEach(warning -> warnings.add(number + ": " + warning));
        } else {
            require(line.isEmpty(), "needs five fields and a command, with ordinary blanks between them");
        }
    }

    private void assign(String name, String value) {
        if (OF_CRON.contains(name)) {
            cronVariables.put(name, value);
            require(!name.equals("RANDOM_DELAY"), "RANDOM_DELAY is not supported; ~ in a schedule spreads jobs");
            return;
        }
        require(
                environment.size() < MAX_VARIABLES || environment.containsKey(name),
                "a crontab may set " + MAX_VARIABLES + " variables at most, PATH included");
        Map<String, String> changed = new TreeMap<>(environment); // earlier jobs share the old one
        changed.put(name, value);
        environment = Collections.unmodifiableMap(changed);
    }

    private ImportedJob job(String times, String rest) {
        String[] words = BLANKS.split(rest, 2);
        require(
                times.startsWith("@") || !isTimeField(words[0]),
                "has more than five time fields, which cron does not allow. Remove a year;"
                        + " if the first field means seconds, use: dkron import spring 'SIX FIELDS' --command COMMAND");
        require(
                withUsers ? words.length == 2 && !words[0].contains("/") : !words[0].equals("root"),
                withUsers ? "needs a user before the command" : "names a user; add --system");
        String user = withUsers ? words[0] : "";
        // cronie's -n asks for mail on failure only, which is what MAILTO gets here anyway.
        CronCommand command = CronCommand.parse((withUsers ? words[1] : rest).replaceFirst("^-n\\s+", ""));
        require(!command.script().isBlank(), "has no command before %");

        String zoneName = cronVariables.getOrDefault("CRON_TZ", "");
        ZoneId zone = zoneName.isEmpty() ? now.getZone() : ZoneId.of(zoneName);
        Map<String, Object> config = config(command, user);
        UUID identity = UUID.nameUUIDFromBytes(
                String.join("\n", BLANKS.matcher(times).replaceAll(" "), zoneName, tags.toString(), config.toString())
                        .getBytes(UTF_8));
        ForeignSchedule schedule = schedule(times, zone, identity.getLeastSignificantBits());
        ImportedJob job = ImportedJob.of(name(command, identity), comments, schedule, zone, config)
                .warned(command.warnings());
        String mail = cronVariables.getOrDefault("MAILTO", "");
        return mail.contains("@") ? job.with("owner_email", mail).with("notify_on", "failure") : job;
    }

    /** Large crontabs repeat few schedules; only those with random values differ from line to line. */
    private ForeignSchedule schedule(String times, ZoneId zone, long seed) {
        return schedules.computeIfAbsent(
                times + " " + zone + " " + (times.contains("~") ? seed : 0),
                key -> ForeignSchedule.of(ForeignCron.parse(Dialect.CRON, times, seed), now.withZoneSameInstant(zone)));
    }

    /** Whether the word after the fifth field is another field. A user may be called {@code mon}. */
    private boolean isTimeField(String word) {
        return NUMERIC_FIELD.matcher(word).matches()
                || WEEKDAY_FIELD.matcher(word).matches() && !(withUsers && word.matches("[a-z]+"));
    }

    /** Sorted, since the job's name depends on its text. */
    private Map<String, Object> config(CronCommand command, String user) {
        String script = environment.getOrDefault("SHELL", "/bin/sh").equals("/bin/sh")
                ? command.script()
                : "exec \"$SHELL\" -c '" + command.script().replace("'", "'\\''") + "'";
        Map<String, Object> config = new TreeMap<>(
                Map.of("shell", "true", "command", "cd; " + script, "env", environment)); // cron starts at home
        if (!command.input().isEmpty()) {
            config.put(
                    "payload",
                    Base64.getEncoder().encodeToString(command.input().getBytes(UTF_8)));
        }
        if (!user.isEmpty()) {
            config.put("su", user);
        }
        return config;
    }

    /** The program and a hash of the entry, so that a name depends neither on other lines nor on other crontabs. */
    private String name(CronCommand command, UUID identity) {
        String name =
                ProgramName.of(command.script()) + "-" + identity.toString().substring(0, 6);
        int count = nameCounts.merge(name, 1, Integer::sum);
        return count == 1 ? name : name + "-" + count;
    }
}
