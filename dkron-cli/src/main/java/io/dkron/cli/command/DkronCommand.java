package io.dkron.cli.command;

import io.dkron.agent.platform.Platform;
import io.dkron.cli.access.AccessCommand;
import io.dkron.cli.access.AuditCommand;
import io.dkron.cli.access.LoginCommands;
import io.dkron.cli.access.SecretCommand;
import io.dkron.cli.access.TokenCommand;
import io.dkron.cli.access.UserCommand;
import io.dkron.cli.backup.BackupCommand;
import io.dkron.cli.backup.RestoreCommand;
import io.dkron.cli.cluster.AppCommand;
import io.dkron.cli.cluster.NodeCommand;
import io.dkron.cli.cluster.StatusCommand;
import io.dkron.cli.cluster.SuspensionCommands;
import io.dkron.cli.days.AlertsCommand;
import io.dkron.cli.days.CalendarCommand;
import io.dkron.cli.days.ReportCommand;
import io.dkron.cli.importing.ImportCommand;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.ApplyCommand;
import io.dkron.cli.job.ChainCommand;
import io.dkron.cli.job.Commands;
import io.dkron.cli.job.JobCommand;
import io.dkron.cli.job.RenderCommand;
import io.dkron.cli.job.RunsCommand;
import io.dkron.cli.job.SchemaCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.job.TaskCommand;
import io.dkron.cli.job.ValidateCommand;
import io.dkron.cli.notify.NotifyCommand;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.StandardOutput;
import io.dkron.cli.print.Terminal;
import io.dkron.cli.queue.PoolCommand;
import io.dkron.cli.queue.QueueCommand;
import io.dkron.cli.upgrade.UpgradeCheckCommand;
import java.io.ByteArrayInputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * {@code dkron} with all its subcommands. They exit with 0 on success and 1 on errors. The commands that the original
 * does not have exit with 2 if the command line is wrong, and so does an unknown command.
 */
@Command(name = "dkron", description = "Runs scheduled jobs on a cluster.")
public final class DkronCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int USAGE_ERROR = 2;
    private static final Set<String> WITH_USAGE_ERROR = Set.of(
            "job",
            "runs",
            "task",
            "status",
            "node",
            "app",
            "chain",
            "suspend",
            "resume",
            "apply",
            "validate",
            "render",
            "schema",
            "login",
            "logout",
            "access",
            "user",
            "token",
            "secret",
            "audit",
            "import",
            "calendar",
            "pool",
            "queue",
            "alerts",
            "notify",
            "report",
            "backup",
            "restore",
            "check-plugin",
            "upgrade-check");

    private static final Set<String> DESCRIBING_ALL = Set.of("help", "doc", "completion");

    /** In the order of the help. */
    private static final Map<String, Class<?>> SUBCOMMANDS = subcommands();

    @Spec
    private CommandSpec spec;

    @CommandLine.Option(names = "--version", description = "print the version")
    private boolean version;

    /** Runs a command line. */
    public static int run(String... typed) {
        if (Platform.argumentsAreDamaged()) {
            System.err.println(
                    "dkron: an argument has characters that the code page of this system lacks; use a file, the API or the dashboard");
            return USAGE_ERROR;
        }
        String[] arguments = withNestedHelp(typed);
        CommandLine line = lineFor(Surroundings.here(), arguments);
        line.setOut(new StandardOutput(
                new FileOutputStream(FileDescriptor.out), Platform.outputCharset(Terminal::isAttached)));
        boolean agent = (arguments.length > 0 && arguments[0].equals("agent"))
                || (arguments.length > 1 && arguments[0].equals("upgrade-check") && arguments[1].equals("node"));
        return line.execute(agent ? AgentCommand.withBooleans(arguments) : arguments);
    }

    /** The library's command {@code help} reads only one name, so {@code help job logs} becomes {@code job logs --help}. */
    static String[] withNestedHelp(String... arguments) {
        if (arguments.length < 3
                || !arguments[0].equals("help")
                || Stream.of(arguments).anyMatch(word -> word.startsWith("-"))) {
            return arguments;
        }
        return Stream.concat(Stream.of(arguments).skip(1), Stream.of("--help")).toArray(String[]::new);
    }

    /** All commands, to run them or to describe them. */
    public static CommandLine line() {
        return line(Surroundings.here());
    }

    /** All commands, in the given surroundings. */
    public static CommandLine line(Surroundings surroundings) {
        return lineFor(surroundings);
    }

    /** Only the commands that these arguments can need. */
    static CommandLine lineFor(Surroundings surroundings, String... arguments) {
        Set<String> names = namedBy(arguments);
        String second = names.size() == 1 && arguments.length > 1 ? arguments[1] : "";
        Commands factory = new Commands(surroundings);
        CommandLine line = new CommandLine(new DkronCommand(), factory);
        SUBCOMMANDS.forEach((name, command) -> {
            if (names.contains(name)) {
                line.addSubcommand(
                        name,
                        switch (name) {
                            case "agent" -> AgentCommand.line();
                            case "job" -> JobCommand.line(factory, second);
                            case "upgrade-check" ->
                                new CommandLine(command, factory).addSubcommand("node", AgentCommand.checkingLine());
                            default -> new CommandLine(command, factory);
                        });
            }
        });
        line.setExpandAtFiles(false);
        line.setParameterExceptionHandler(DkronCommand::wrong);
        line.setExecutionExceptionHandler((failure, command, parsed) -> {
            command.getErr().println("dkron: " + failure.getMessage());
            return FAILED;
        });
        withHelp(line);
        return line;
    }

    /**
     * The subcommands that these arguments can need. To make all of them takes longer than most commands run, so only
     * those that describe the others get them, and whoever names none that exists.
     */
    private static Set<String> namedBy(String... arguments) {
        boolean one =
                arguments.length > 0 && SUBCOMMANDS.containsKey(arguments[0]) && !DESCRIBING_ALL.contains(arguments[0]);
        return one ? Set.of(arguments[0]) : SUBCOMMANDS.keySet();
    }

    private static Map<String, Class<?>> subcommands() {
        Map<String, Class<?>> commands = new LinkedHashMap<>();
        commands.put("job", JobCommand.class);
        commands.put("runs", RunsCommand.class);
        commands.put("task", TaskCommand.class);
        commands.put("status", StatusCommand.class);
        commands.put("chain", ChainCommand.class);
        commands.put("node", NodeCommand.class);
        commands.put("app", AppCommand.class);
        commands.put("suspend", SuspensionCommands.Suspend.class);
        commands.put("resume", SuspensionCommands.Resume.class);
        commands.put("apply", ApplyCommand.class);
        commands.put("validate", ValidateCommand.class);
        commands.put("render", RenderCommand.class);
        commands.put("schema", SchemaCommand.class);
        commands.put("import", ImportCommand.class);
        commands.put("calendar", CalendarCommand.class);
        commands.put("pool", PoolCommand.class);
        commands.put("queue", QueueCommand.class);
        commands.put("alerts", AlertsCommand.class);
        commands.put("notify", NotifyCommand.class);
        commands.put("report", ReportCommand.class);
        commands.put("login", LoginCommands.Login.class);
        commands.put("logout", LoginCommands.Logout.class);
        commands.put("access", AccessCommand.class);
        commands.put("user", UserCommand.class);
        commands.put("token", TokenCommand.class);
        commands.put("secret", SecretCommand.class);
        commands.put("backup", BackupCommand.class);
        commands.put("restore", RestoreCommand.class);
        commands.put("audit", AuditCommand.class);
        commands.put("version", VersionCommand.class);
        commands.put("keygen", KeygenCommand.class);
        commands.put("leave", LeaveCommand.class);
        commands.put("raft", RaftCommand.class);
        commands.put("store", StoreCommand.class);
        commands.put("check-plugin", CheckPluginCommand.class);
        commands.put("doc", DocCommand.class);
        commands.put("completion", CompletionCommand.class);
        commands.put("optimize", OptimizeCommand.class);
        commands.put("upgrade-check", UpgradeCheckCommand.class);
        commands.put("help", HelpCommand.class);
        commands.put("agent", AgentCommand.class);
        return Collections.unmodifiableMap(commands);
    }

    /** Runs the most common commands while the class-data archive is recorded. Their output is discarded. */
    static void train(String url) {
        List.of(
                        List.of("list"),
                        List.of("get", "train"),
                        List.of("get", "train", "-o", "yaml"),
                        List.of("history", "train"))
                .forEach(command -> trained(url, "job", command));
        trained(url, "apply", List.of("--dry-run", "-f", "-"));
    }

    private static void trained(String url, String group, List<String> more) {
        Surroundings here = Surroundings.here();
        InputStream job =
                new ByteArrayInputStream("name: trained\nschedule: '@manually'\n".getBytes(StandardCharsets.US_ASCII));
        CommandLine line = line(new Surroundings(Map.of(), job, here.streams(), here.clock(), here.pause()));
        line.setOut(new StandardOutput(OutputStream.nullOutputStream()));
        List<String> arguments = new ArrayList<>(List.of(group));
        arguments.addAll(more);
        arguments.addAll(List.of("--server", url));
        line.execute(arguments.toArray(String[]::new));
    }

    private static void withHelp(CommandLine line) {
        line.getSubcommands().values().forEach(DkronCommand::withHelp);
        if (line.getCommand() instanceof ApiCommand) { // the connection flags would take four lines of each synopsis
            line.getCommandSpec().usageMessage().abbreviateSynopsis(true);
        }
        if (line.getCommandSpec().findOption("--help") == null) {
            line.getCommandSpec()
                    .addOption(CommandLine.Model.OptionSpec.builder("-h", "--help")
                            .usageHelp(true)
                            .description("show this help")
                            .build());
        }
    }

    private static int wrong(ParameterException failure, String[] arguments) {
        CommandLine command = failure.getCommandLine();
        PrintWriter err = command.getErr();
        String group = command.getCommandSpec().qualifiedName();
        Optional<String> unknown = unknownCommand(failure);
        err.println("dkron: "
                + unknown.map(name -> "unknown command " + Safe.text(name) + suggestion(name, command))
                        .orElse(failure.getMessage()));
        err.println("dkron: see " + group + " --help");
        return hasUsageError(command) || unknown.isPresent() && command.getParent() == null ? USAGE_ERROR : FAILED;
    }

    private static String suggestion(String word, CommandLine group) {
        List<String> meant = CommandSuggester.suggest(word, group, line());
        return meant.isEmpty() ? "" : "; did you mean " + String.join(" or ", meant) + "?";
    }

    /** The word that stands where a subcommand should. */
    private static Optional<String> unknownCommand(ParameterException failure) {
        return failure instanceof UnmatchedArgumentException unmatched
                        && !failure.getCommandLine().getSubcommands().isEmpty()
                ? unmatched.getUnmatched().stream().findFirst().filter(word -> !word.startsWith("-"))
                : Optional.empty();
    }

    private static boolean hasUsageError(CommandLine command) {
        CommandLine each = command;
        while (each.getParent() != null && each.getParent().getParent() != null) {
            each = each.getParent();
        }
        return WITH_USAGE_ERROR.contains(each.getCommandName());
    }

    @Override
    public Integer call() {
        if (version) {
            spec.commandLine().getOut().println("Dkron " + VersionCommand.version());
            return 0;
        }
        spec.commandLine().usage(spec.commandLine().getOut());
        return 0;
    }
}
