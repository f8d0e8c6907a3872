package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.print.Safe;
import io.dkron.core.job.JobScript;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code dkron job create}. */
@Command(
        name = "create",
        customSynopsis = "dkron job create <job> --schedule=<schedule> [OPTIONS] -- <command>...",
        description = {
            "Create a job that runs a command. It fails if the job exists.",
            "For other fields, and to change a job, use dkron apply."
        })
final class JobCreateCommand extends ApiCommand {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "<job>")
    private String name;

    @Parameters(
            index = "1..*",
            paramLabel = "<command>",
            description = "the program and its arguments, which it gets unchanged")
    private List<String> command = new ArrayList<>();

    @Option(
            names = "--schedule",
            required = true,
            paramLabel = "<schedule>",
            description = "such as \"0 0 3 * * *\" (seconds first), \"@every 10m\" or @manually")
    private String schedule;

    @Option(names = "--timezone", paramLabel = "<zone>", description = "of the schedule, such as Europe/Berlin")
    private String timezone = "";

    @Option(names = "--owner", paramLabel = "<name>", description = "who is responsible for it")
    private String owner = "";

    @Option(
            names = "--tag",
            paramLabel = "<key=value>",
            description = "only on a node with this tag, such as role=web, or role=web:2 for two; may be repeated")
    private Map<String, String> tags = new LinkedHashMap<>();

    @Option(
            names = {"--label", "-l"},
            paramLabel = "<key=value>",
            description = "metadata; may be repeated")
    private Map<String, String> labels = new LinkedHashMap<>();

    @Option(names = "--all-nodes", description = "run on all matching nodes instead of one")
    private boolean allNodes;

    @Option(names = "--shell", description = "the command is one argument, a script as after run: in a job file")
    private boolean shell;

    JobCreateCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        checkCommand();
        Answer created;
        try {
            created = api.ask(Call.put(Call.job(name, ""), Json.write(SafeDefaults.apply(definition())))
                    .with("If-None-Match", "*"));
        } catch (ApiException e) {
            if (!e.type().equals("version-mismatch")) {
                throw e;
            }
            failed("job " + Safe.text(name) + " exists already; choose another name, or change it with dkron apply");
            return FAILED;
        }
        created.warnings().forEach(warning -> failed("warning: " + Safe.text(warning)));
        if (!shell && command.size() == 1 && command.get(0).contains(" ")) {
            failed("warning: the whole command is taken as the name of a program; a script needs --shell");
        }
        out().println("job " + Safe.text(name) + " created");
        // The job's own field takes no account of suspensions.
        JobForecast.read(api, name, 1).runs(when()).forEach(at -> out().println("next run: " + at));
        return OK;
    }

    /** Without {@code --}, an argument of the program could be taken for one of our options. */
    private void checkCommand() {
        List<String> typed = spec.root().commandLine().getParseResult().originalArgs();
        if (command.isEmpty() || !command.equals(typed.subList(typed.indexOf("--") + 1, typed.size()))) {
            throw wrong(
                    "give the job's name, then its command after --, as in: dkron job create hello --schedule \"@every 1h\" -- echo hello");
        }
        if (!shell && JobScript.hasShebang(command.get(0))) {
            throw wrong("a script that begins with #! needs --shell");
        }
        if (shell && command.size() > 1) {
            throw wrong("--shell: put the script in quotes, as one argument");
        }
    }

    private Map<String, Object> definition() {
        Map<String, Object> job = new LinkedHashMap<>();
        job.put("name", name);
        job.put("schedule", schedule);
        job.put("timezone", timezone);
        job.put("owner", owner);
        job.put("tags", tags);
        job.put(SafeDefaults.ALL_NODES, allNodes);
        job.put("metadata", labels);
        job.put("executor", "shell");
        job.put(
                "executor_config",
                shell
                        ? Map.of(JobScript.KEY, command.get(0))
                        : Map.of(
                                "command",
                                command.stream().map(JobCreateCommand::quoted).collect(Collectors.joining(" "))));
        return job;
    }

    /** The form that {@link io.dkron.core.job.CommandLine} reads back as this one word. */
    private static String quoted(String word) {
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
