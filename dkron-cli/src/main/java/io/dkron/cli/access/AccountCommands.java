package io.dkron.cli.access;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What the commands for users and those for tokens have in common. */
final class AccountCommands {
    private AccountCommands() {}

    /** A command that only has subcommands: it prints them. */
    abstract static class Group implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Override
        public final Integer call() {
            spec.commandLine().usage(spec.commandLine().getOut());
            return 0;
        }
    }

    /** The option that limits an account to nodes. */
    static final class NodesOption {
        @Option(
                names = "--nodes",
                paramLabel = "<key=value>",
                description = "the jobs that it saves must have this tag, and so run only on nodes with it;"
                        + " dkron_server=any allows a limited editor's jobs on servers; may be repeated")
        private Map<String, String> tags = new LinkedHashMap<>();

        boolean isGiven() {
            return !tags.isEmpty();
        }

        /** Adds the limit to a request, if there is one. */
        void addTo(Map<String, Object> account) {
            if (isGiven()) {
                account.put("nodes", tags);
            }
        }
    }

    /** Lists accounts. */
    abstract static class Listing extends ApiCommand {
        private final String path;
        private final BiConsumer<List<Map<String, Object>>, PrintWriter> table;

        /** @param path of the accounts in the API */
        Listing(Surroundings surroundings, String path, BiConsumer<List<Map<String, Object>>, PrintWriter> table) {
            super(surroundings);
            this.path = path;
            this.table = table;
        }

        @Override
        protected final int run(ApiClient api) {
            table.accept(api.ask(Call.get(path)).objects(), out());
            return OK;
        }
    }

    /** Removes accounts. */
    abstract static class Revoking extends ApiCommand {
        @Parameters(arity = "1..*", paramLabel = "<name>")
        private List<String> names;

        private final String path;

        private final String confirmation;

        /**
         * @param path of the accounts in the API
         * @param confirmation with {@code %s} for the name
         */
        Revoking(Surroundings surroundings, String path, String confirmation) {
            super(surroundings);
            this.path = path;
            this.confirmation = confirmation;
        }

        @Override
        protected final int run(ApiClient api) {
            for (String name : names) {
                api.ask(Call.delete(path + "/" + Call.encoded(name)));
                out().println(confirmation.formatted(Safe.text(name)));
            }
            return OK;
        }
    }
}
