package io.dkron.agent.platform;

import io.dkron.core.job.CommandLine;
import io.dkron.core.job.ParameterUse;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Commands on Windows. A process gets a single command line there, and splits it by its own rules. */
final class WindowsInterpreter implements CommandInterpreter {
    private static final List<String> EXTENSIONS = List.of(".com", ".exe", ".bat", ".cmd");

    /** Some programs expand unquoted wildcards. */
    private static final Pattern PLAIN_ARGUMENT = Pattern.compile("(?U)[^\\s\"*?]+");

    private static final Pattern PLAIN_BATCH_ARGUMENT = Pattern.compile("[^\\s&|<>^(),;=]+");

    private static final Pattern COMMAND = Pattern.compile("(?:\"[^\"]*+\"|>&|\\^.|[^\"&|])++");
    private static final Pattern PROGRAM = Pattern.compile("[\\s@]*+((?:\"[^\"]*+\"|[^\\s\"<>])++)");
    private static final Pattern NOT_EXTENSIBLE = Pattern.compile("(?i)\"|[&^]$|\\bfor\\s");

    /** cmd.exe takes 8,191 characters, with its own path and options. */
    private static final int MAX_CMD_LINE = 8_000;

    private final Path cmd;
    private final List<String> searchPath;
    private final CodePage console;

    WindowsInterpreter(Path cmd, List<String> searchPath, CodePage console) {
        this.cmd = cmd;
        this.searchPath = List.copyOf(searchPath);
        this.console = console;
    }

    static WindowsInterpreter ofThisMachine() {
        Path system = Path.of(Objects.requireNonNullElse(System.getenv("SystemRoot"), "C:\\Windows"), "System32");
        List<String> searchPath = Stream.of(
                        Objects.requireNonNullElse(System.getenv("PATH"), "").split(";"))
                .map(folder -> folder.replace("\"", "").strip())
                .filter(folder -> !folder.isEmpty())
                .toList();
        return new WindowsInterpreter(
                system.resolve("cmd.exe"), searchPath, CodePage.ofNewConsole(system.resolve("chcp.com")));
    }

    @Override
    public Invocation resolve(Request request) throws CannotRunException {
        try {
            return request.shell() ? script(request) : program(request);
        } catch (IOException e) {
            throw new CannotRunException("shell: cannot prepare the command: " + e);
        }
    }

    private Invocation script(Request request) throws CannotRunException, IOException {
        String command = request.command().strip();
        checkLineLength(command);
        checkCmdInput(request, command);
        boolean delayed = CmdValueGuard.needsDelayedExpansion(request);
        if (command.lines().count() == 1) {
            return throughCmd(
                    endsWithBatchFile(command, request.cwd()) ? withErrorLevel(command, request) : command,
                    delayed,
                    Map.of());
        }
        // Of a command line, cmd.exe would run only the first line.
        BatchFile batch = BatchFile.of(command, console.charset());
        Path file = Files.write(request.directory().resolve("command.cmd").toAbsolutePath(), batch.content());

        return throughCmd(withErrorLevel("\"" + file + "\"", request), delayed, batch.variables());
    }

    private static String withErrorLevel(String batchCall, Request request) throws IOException {
        Path exit = Files.writeString(request.directory().resolve("exit.cmd").toAbsolutePath(), BatchFile.EXIT_SCRIPT);
        return batchCall + " && \"" + exit + "\"";
    }

    /** False for a loop, which would repeat a command that is appended, and for an unfinished line. */
    private boolean endsWithBatchFile(String line, Path cwd) {
        if (NOT_EXTENSIBLE.matcher(line.replaceAll("\"[^\"]*+\"", "_")).find()) {
            return false;
        }
        String last = COMMAND.matcher(line).results().map(MatchResult::group).reduce("", (earlier, later) -> later);
        Matcher program = PROGRAM.matcher(last);
        String name = program.lookingAt() ? program.group(1).replace("\"", "") : "";
        return isBatch(name)
                || find(name, List.of(cwd.toString()))
                        .or(() -> find(name, searchPath))
                        .filter(file -> isBatch(file.toString()))
                        .isPresent();
    }

    private Invocation throughCmd(String line, boolean delayedExpansion, Map<String, String> env)
            throws CannotRunException {
        checkLineLength(line);
        // /d skips the registry's AutoRun commands, and /s removes exactly the outer quotes.
        return new Invocation(
                List.of(cmd.toString(), "/d", delayedExpansion ? "/v:on" : "/v:off", "/s", "/c", "\"" + line + "\""),
                Optional.empty(),
                env);
    }

    private static void checkLineLength(String text) throws CannotRunException {
        if (text.lines().anyMatch(line -> line.length() > MAX_CMD_LINE)) {
            throw new CannotRunException("shell: a line for cmd.exe may have at most " + MAX_CMD_LINE + " characters");
        }
    }

    private Invocation program(Request request) throws CannotRunException, IOException {
        List<String> words = split(request);
        Path file = findProgram(words.get(0), request.cwd());
        String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
        List<String> filled = ParameterUse.words(words, request.variables().params());
        List<String> arguments = filled.subList(1, filled.size());
        CmdValueGuard.checkPowerShell(words, filled);
        if (words.stream().anyMatch(CmdValueGuard::namesCmd) || isBatch(name)) {
            CmdValueGuard.checkArguments(request, words);
            checkCmdInput(
                    request,
                    String.join(
                            " ", words.stream().map(word -> "\"" + word + "\"").toList()));
        }
        if (isBatch(name)) {
            return throughCmd(withErrorLevel(batchCall(file, arguments), request), false, Map.of());
        }
        List<String> argv = new ArrayList<>(List.of(file.toString()));
        arguments.forEach(word -> argv.add(name.equals("cmd.exe") ? quoteForCmd(word) : quoteForProgram(word)));
        return new Invocation(argv, Optional.empty(), Map.of());
    }

    private static List<String> split(Request request) throws CannotRunException {
        StringBuilder fault = new StringBuilder();
        // The server checked the parameters in the words that the general rules give. Without such words it checked
        // nothing.
        if (!request.variables().params().isEmpty()
                && CommandLine.parse(request.command(), fault::append).isEmpty()) {
            throw new CannotRunException(fault + "; with parameters, put such a path in single quotes");
        }
        List<String> words = CommandLine.parseForWindows(request.command(), fault::append)
                .orElseThrow(() -> new CannotRunException(fault.toString()))
                .words();
        if (words.isEmpty() || words.get(0).isEmpty()) {
            throw new CannotRunException("shell: Command missing");
        }
        return words;
    }

    private Path findProgram(String name, Path cwd) throws CannotRunException {
        boolean isPath = name.contains("\\") || name.contains("/");
        Optional<Path> found = find(name, isPath ? List.of(cwd.toString()) : searchPath);
        if (found.isPresent()) {
            return found.get();
        }
        String why = isPath
                ? "no such .exe, .com, .bat or .cmd file; quote a path with spaces, and start other scripts by their interpreter, such as powershell -File"
                : "executable file not found in %PATH%; a file in cwd needs .\\ before its name, and commands of cmd.exe, such as echo, need \"shell\": \"true\"";
        throw new CannotRunException("exec: \"" + name + "\": " + why);
    }

    /** Uses {@link File}, which accepts any text as a name. */
    static Optional<Path> find(String name, List<String> folders) {
        boolean complete = EXTENSIONS.stream().anyMatch(name.toLowerCase(Locale.ROOT)::endsWith);
        boolean absolute = new File(name).isAbsolute() || name.startsWith("\\");
        List<String> names =
                complete ? List.of(name) : EXTENSIONS.stream().map(name::concat).toList();
        return folders.stream()
                .flatMap(folder -> names.stream().map(each -> absolute ? new File(each) : new File(folder, each)))
                .filter(File::isFile)
                .findFirst()
                .map(file -> file.toPath().toAbsolutePath());
    }

    static boolean isBatch(String name) {
        return name.matches("(?is).*\\.(bat|cmd)");
    }

    /** Checks a text for cmd.exe, and the batch files that it can reach. */
    private void checkCmdInput(Request request, String text) throws CannotRunException, IOException {
        if (request.cwd().toString().startsWith("\\\\")) { // it would go on in C:\Windows
            throw new CannotRunException("shell: cmd.exe cannot start in the network path " + request.cwd()
                    + "; use pushd in the command instead of cwd");
        }
        CmdValueGuard guard = new CmdValueGuard(request);
        if (guard.hasSpecialValues()) {
            guard.checkScripts(BatchFileScanner.scan(text, request, searchPath, console.charset()));
        }
    }

    private static String batchCall(Path file, List<String> arguments) throws CannotRunException {
        StringBuilder line = new StringBuilder("\"" + file + "\"");
        for (String argument : arguments) {
            if (argument.matches("(?s).*[\"\\r\\n].*")) {
                throw new CannotRunException("shell: an argument of a batch file cannot contain \" or a line break");
            }
            line.append(' ')
                    .append(PLAIN_BATCH_ARGUMENT.matcher(argument).matches() ? argument : "\"" + argument + "\"");
        }
        return line.toString();
    }

    /** cmd.exe has no escape for a quote. Backslashes at the end are doubled for the program that it starts. */
    private static String quoteForCmd(String word) {
        return word.matches("(?sU)\\S+|\".*\"") ? word : "\"" + word.replaceFirst("\\\\++\\z", "$0$0") + "\"";
    }

    /** By the rules of Microsoft's C runtime: backslashes are literal, except before a quote. */
    private static String quoteForProgram(String word) {
        if (PLAIN_ARGUMENT.matcher(word).matches()) {
            return word;
        }
        StringBuilder quoted = new StringBuilder("\"");
        int backslashes = 0;
        for (int i = 0; i < word.length(); i++) {
            char c = word.charAt(i);
            quoted.append(c == '"' ? "\\".repeat(backslashes + 1) : "").append(c);
            backslashes = c == '\\' ? backslashes + 1 : 0;
        }
        return quoted.append("\\".repeat(backslashes)).append('"').toString();
    }

    @Override
    public boolean runsScripts() {
        return false;
    }

    /** Java would pass both {@code Path} and {@code PATH}. */
    @Override
    public void setVariable(Map<String, String> environment, String name, String value) {
        environment.keySet().removeIf(name::equalsIgnoreCase);
        environment.put(name, value);
    }

    @Override
    public Optional<CodePage> codePage(String configured) throws CannotRunException {
        return Optional.of(configured.isEmpty() ? console : console.withNumber(configured));
    }
}
