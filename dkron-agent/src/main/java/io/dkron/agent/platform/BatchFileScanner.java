package io.dkron.agent.platform;

import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a command for cmd.exe and the batch files that it can reach, without running them. It follows every branch, so a variable
 * that gets different values counts as unknown. For one command.
 */
final class BatchFileScanner {
    private static final int MAX_FILES = 100;
    private static final int MAX_FOLDERS = 100;
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int MAX_VALUE_LENGTH = 1_000;
    private static final String UNKNOWN = "%?%";
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*+\"|[^\\s\"&|<>()@=])++");
    private static final Pattern REFERENCE = Pattern.compile("(?i)%~dp0|([%!])([a-z_][\\w()]*+)\\1");
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i)\\bset\\s++(?:\"([^=\"]++)=([^\"]*+)|([^=\\s]++)=([^&|]*+))");
    private static final Pattern NO_CALL = Pattern.compile("(?is)[\\s@]*+(?:rem\\b.*|:.*|(?:echo|set)\\b[^&|]*+)");

    /**
     * A line as it was written.
     *
     * @param source names its script in errors
     * @param unread a script that it may run, and that could not be found or read
     */
    record Line(String source, String text, boolean callsBatchFile, Optional<String> unread) {}

    private final Charset charset;
    private final Map<String, String> variables = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Set<String> workingFolders = new LinkedHashSet<>();
    private final List<String> searchPath;
    private final Map<String, Optional<Path>> foundInPath = new HashMap<>();
    private final Set<Path> visited = new HashSet<>();
    private final List<Line> lines = new ArrayList<>();

    private BatchFileScanner(CommandInterpreter.Request request, List<String> searchPath, Charset charset) {
        this.charset = charset;
        this.searchPath = searchPath;
        workingFolders.add(request.cwd().toString());
        variables.putAll(System.getenv());
        variables.put("CD", request.cwd().toString());
        for (Map.Entry<String, String> own : request.env()) {
            variables.remove(own.getKey());
            assign(own.getKey(), own.getValue());
        }
    }

    static List<Line> scan(String command, CommandInterpreter.Request request, List<String> searchPath, Charset charset)
            throws IOException {
        BatchFileScanner scanner = new BatchFileScanner(request, searchPath, charset);
        scanner.scanScript("the command", command, request.directory());
        return scanner.lines;
    }

    private void scanScript(String source, String script, Path folder) throws IOException {
        for (String text : script.replaceAll("\\^\\r?\\n", "").lines().toList()) {
            lines.add(scanLine(source, text, folder));
            ASSIGNMENT.matcher(text).results().forEach(set -> {
                int name = set.group(1) == null ? 3 : 1;
                assign(set.group(name), expand(set.group(name + 1), folder));
            });
        }
    }

    private Line scanLine(String source, String text, Path folder) throws IOException {
        boolean callsBatchFile = false;
        Optional<String> unread = Optional.empty();
        Set<String> tested = new HashSet<>();
        String previous = "";
        for (String written :
                WORD.matcher(text).results().map(MatchResult::group).toList()) {
            String word = expand(written, folder).replace("\"", "").replace('\\', File.separatorChar);
            if (previous.matches("cd|chdir|pushd|/d")) {
                enter(word);
            } else if (previous.equals("exist") && !word.contains("%")) {
                tested.add(word); // an optional script, such as a user's settings
            }
            List<Path> found = find(word);
            boolean script =
                    WindowsInterpreter.isBatch(word) || (previous.equals("call") && !word.matches("(?i):.*|set|echo"));
            boolean complete = !script
                    || !found.isEmpty()
                    || tested.contains(word)
                    || NO_CALL.matcher(text).matches();
            for (Path file : found) {
                if (WindowsInterpreter.isBatch(file.toString())) {
                    callsBatchFile = true;
                    complete &= scanFile(file.normalize());
                }
            }
            unread = complete ? unread : Optional.of(written);
            previous = word.toLowerCase(Locale.ROOT);
        }
        return new Line(source, text, callsBatchFile, unread);
    }

    /** False if it is beyond the limits. */
    private boolean scanFile(Path file) throws IOException {
        if (!visited.add(file)) {
            return true;
        }
        if (visited.size() > MAX_FILES || Files.size(file) > MAX_FILE_BYTES) {
            return false;
        }
        scanScript(file.toString(), new String(Files.readAllBytes(file), charset), file.getParent());
        return true;
    }

    private List<Path> find(String word) {
        return Stream.concat(
                        workingFolders.stream()
                                .flatMap(folder -> WindowsInterpreter.find(word, List.of(folder)).stream()),
                        foundInPath.computeIfAbsent(word, name -> WindowsInterpreter.find(name, searchPath)).stream())
                .toList();
    }

    private void enter(String target) {
        for (String current : List.copyOf(workingFolders)) {
            File next = new File(target).isAbsolute() ? new File(target) : new File(current, target);
            if (workingFolders.size() < MAX_FOLDERS && next.isDirectory()) {
                workingFolders.add(next.toPath().normalize().toString());
            }
        }
        variables.put("CD", UNKNOWN);
    }

    private void assign(String name, String value) {
        if (name.equalsIgnoreCase("PATH")) {
            Stream.of(value.split(";"))
                    .filter(folder -> !searchPath.contains(folder))
                    .forEach(this::enter);
        } else if (!value.isEmpty()) {
            variables.merge(
                    name,
                    value.length() > MAX_VALUE_LENGTH ? UNKNOWN : value,
                    (old, next) -> old.equals(next) ? old : UNKNOWN);
        }
    }

    private String expand(String text, Path folder) {
        return REFERENCE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(2) == null
                                ? folder + File.separator
                                : variables.getOrDefault(found.group(2), UNKNOWN)));
    }
}
