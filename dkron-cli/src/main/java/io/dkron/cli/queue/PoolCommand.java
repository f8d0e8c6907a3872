package io.dkron.cli.queue;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import io.dkron.core.queue.Pool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron pool} and its subcommands. */
@Command(
        name = "pool",
        description = "Set, list and delete pools, which limit how many runs use something at once.",
        subcommands = {PoolCommand.Put.class, PoolCommand.Show.class, PoolCommand.Delete.class})
public final class PoolCommand {
    private static final String PATH = "/v1/pools";

    /** {@code dkron pool set}. */
    @Command(name = "set", description = "Create or replace a pool. Shrinking it ends no run.")
    public static final class Put extends ApiCommand {
        @Parameters(paramLabel = "<name>")
        private String name;

        @Option(names = "--slots", required = true, paramLabel = "<count>", description = "how many slots it has")
        private int slots;

        @Option(
                names = "--jobs",
                paramLabel = "<scope>",
                description = "jobs that may use it, such as 'billing-*' or team=billing; may be repeated. '*' for all."
                        + " Without it, a pool keeps its scopes")
        private List<String> scopes = new ArrayList<>();

        public Put(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            List<String> jobs = scopes.isEmpty() ? storedScopes(api) : scopes.contains("*") ? List.of() : scopes;
            api.ask(Call.put(PATH + "/" + Call.encoded(name), new Pool(name, slots, jobs).write()))
                    .warnings()
                    .forEach(warning -> err().println("warning: " + Safe.text(warning)));
            out().println("pool " + Safe.text(name) + " saved");
            return OK;
        }

        private List<String> storedScopes(ApiClient api) {
            return api.ask(Call.get(PATH)).objects().stream()
                    .filter(pool -> Fields.text(pool, "name").equals(name))
                    .flatMap(pool -> Fields.strings(pool, "jobs").stream())
                    .toList();
        }
    }

    /** {@code dkron pool list}. */
    @Command(name = "list", description = "List the pools and their use.")
    public static final class Show extends ApiCommand {
        public Show(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            List<List<String>> rows =
                    new ArrayList<>(List.of(List.of("NAME", "SLOTS", "USED", "WAITING", "FOR JOBS", "RUNNING")));
            for (Map<String, Object> pool : api.ask(Call.get(PATH)).objects()) {
                rows.add(Stream.of(
                                Fields.text(pool, "name"),
                                Fields.number(pool, "slots"),
                                Fields.number(pool, "used"),
                                Fields.number(pool, "waiting"),
                                String.join(", ", Fields.strings(pool, "jobs")),
                                Fields.objects(Fields.list(pool, "running")).stream()
                                        .map(group -> Fields.text(group, "job"))
                                        .distinct()
                                        .collect(Collectors.joining(", ")))
                        .map(cell -> cell.isEmpty() ? "-" : Safe.text(cell))
                        .toList());
            }
            TextTable.print(rows, out());
            return OK;
        }
    }

    /** {@code dkron pool delete}. */
    @Command(name = "delete", description = "Delete a pool that no job or run uses.")
    public static final class Delete extends ApiCommand {
        @Parameters(paramLabel = "<name>")
        private String name;

        public Delete(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            api.ask(Call.delete(PATH + "/" + Call.encoded(name)));
            out().println("pool " + Safe.text(name) + " deleted");
            return OK;
        }
    }
}
