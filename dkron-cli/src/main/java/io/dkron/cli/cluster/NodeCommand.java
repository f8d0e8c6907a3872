package io.dkron.cli.cluster;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import io.dkron.core.cluster.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code dkron node} and its subcommands. */
@Command(
        name = "node",
        description = "List, cordon and remove the servers and agents of the cluster.",
        subcommands = {
            NodeCommand.ListCommand.class,
            CordonCommands.Cordon.class,
            CordonCommands.Uncordon.class,
            NodeCommand.RemoveCommand.class
        })
public final class NodeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getOut());
        return 0;
    }

    /** {@code dkron node list}. */
    @Command(name = "list", description = "List the nodes with their roles, states and tags.")
    public static final class ListCommand extends ApiCommand {
        /** Tags that a node sets itself, and that have a column or say nothing about where jobs run. */
        private static final Set<String> OMITTED_TAGS =
                Set.of("server", "version", "rpc_addr", "port", "expect", "bootstrap");

        /** The formats, named as on the command line. */
        enum Form {
            table,
            json,
            name
        }

        @Option(
                names = {"-o", "--output"},
                paramLabel = "<form>",
                description = "table (default), json (the API's response) or name (only names)")
        private Form form = Form.table;

        public ListCommand(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            switch (form) {
                case table -> table(api);
                case json -> json(api.ask(Call.get("/v1/members")).body());
                case name -> NodeRow.all(api).forEach(node -> out().println(Safe.text(node.name())));
            }
            return OK;
        }

        private void table(ApiClient api) {
            // Unlike /v1/leader, the overview also responds while no leader is elected.
            String leader =
                    Fields.text(Fields.object(api.ask(Call.get("/v1/overview")).object(), "cluster"), "leader");
            List<List<String>> rows =
                    new ArrayList<>(List.of(List.of("NAME", "ROLE", "STATUS", "ADDRESS", "VERSION", "TAGS")));
            for (NodeRow node : NodeRow.all(api)) {
                String role = node.name().equals(leader) ? "leader" : node.server() ? "server" : "agent";
                String status = node.status() + (node.cordoned() ? ",cordoned" : "");
                String version = node.tags().getOrDefault("version", "-");
                rows.add(Stream.of(node.name(), role, status, node.address(), version, tags(node))
                        .map(Safe::text)
                        .toList());
            }
            TextTable.print(rows, out());
        }

        private static String tags(NodeRow node) {
            return node.tags().entrySet().stream()
                    .filter(tag -> !OMITTED_TAGS.contains(tag.getKey())
                            && (!tag.getKey().startsWith("dkron_")
                                    || tag.getKey().equals(Member.OS_TAG)))
                    .map(tag -> tag.getKey() + "=" + tag.getValue())
                    .sorted()
                    .collect(Collectors.joining(" "));
        }
    }

    /** {@code dkron node remove}. */
    @Command(
            name = "remove",
            description = "Remove a dead node for good. Its unfinished executions end with an unknown outcome.")
    public static final class RemoveCommand extends ApiCommand {
        @Parameters(paramLabel = "<node>")
        private String node;

        public RemoveCommand(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            if (node.isEmpty()) {
                throw wrong("<node>: must not be empty");
            }
            String name = Safe.text(node);
            try {
                api.ask(Call.delete("/v1/members/" + Call.encoded(node)));
            } catch (ApiException e) {
                switch (e.type()) {
                    case "member-alive" ->
                        failed("node " + name + " has not failed; to remove it, run dkron leave there");
                    case "not-found" -> failed("there is no node " + name + "; see dkron node list");
                    default -> throw e;
                }
                return FAILED;
            }
            out().println(name + " removed");
            return OK;
        }
    }
}
