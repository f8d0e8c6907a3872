package io.dkron.cli.cluster;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code dkron app} and its subcommands. */
@Command(
        name = "app",
        description = "List the applications that declare jobs in their code.",
        subcommands = AppCommand.ListCommand.class)
public final class AppCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getOut());
        return 0;
    }

    /** {@code dkron app list}. */
    @Command(name = "list", description = "List the applications with their workers, jobs and runs.")
    public static final class ListCommand extends ApiCommand {
        private static final Call APPS = Call.get("/v1/apps");

        @Option(
                names = {"-o", "--output"},
                paramLabel = "<form>",
                description = "table (default), json (the API's response) or name (only names)")
        private NodeCommand.ListCommand.Form form = NodeCommand.ListCommand.Form.table;

        public ListCommand(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            switch (form) {
                case table -> table(api.ask(APPS).objects());
                case json -> json(api.ask(APPS).body());
                case name -> api.ask(APPS).objects().forEach(app -> out().println(Safe.text(Fields.text(app, "name"))));
            }
            return OK;
        }

        private void table(List<Map<String, Object>> apps) {
            List<List<String>> rows =
                    new ArrayList<>(List.of(List.of("NAME", "VERSION", "WORKERS", "JOBS", "RUNNING", "WAITING")));
            for (Map<String, Object> app : apps) {
                rows.add(Stream.of(
                                Fields.text(app, "name"),
                                version(app),
                                workers(Fields.objects(Fields.list(app, "workers"))),
                                jobs(Fields.objects(Fields.list(app, "jobs"))),
                                Integer.toString(Fields.list(app, "runs").size()),
                                Fields.number(app, "waiting"))
                        .map(Safe::text)
                        .toList());
            }
            TextTable.print(rows, out());
            for (Map<String, Object> app : apps) {
                Fields.strings(app, "problems")
                        .forEach(problem ->
                                err().println(Safe.text("warning: " + Fields.text(app, "name") + ": " + problem)));
            }
        }

        private static String version(Map<String, Object> object) {
            String version = Fields.text(object, "version");
            return version.isEmpty() ? "-" : version;
        }

        /** Their number, and those of other deployments than the ruling one by version. */
        private static String workers(List<Map<String, Object>> workers) {
            String others = workers.stream()
                    .filter(worker -> !Fields.flag(worker, "ruling"))
                    .collect(Collectors.groupingBy(ListCommand::version, TreeMap::new, Collectors.counting()))
                    .entrySet()
                    .stream()
                    .map(group -> group.getValue() + " of version " + group.getKey())
                    .collect(Collectors.joining(", "));
            return workers.size() + (others.isEmpty() ? "" : " (" + others + ")");
        }

        private static String jobs(List<Map<String, Object>> jobs) {
            long retired =
                    jobs.stream().filter(job -> Fields.flag(job, "retired")).count();
            return jobs.size() + (retired == 0 ? "" : " (" + retired + " retired)");
        }
    }
}
