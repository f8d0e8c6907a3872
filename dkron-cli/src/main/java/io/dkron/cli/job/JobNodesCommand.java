package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job nodes}. */
@Command(name = "nodes", description = "Say for each node whether it can run a job, or why not.")
final class JobNodesCommand extends ApiCommand {
    /** The formats, named as on the command line. */
    enum Form {
        table,
        json,
        name
    }

    @Parameters(paramLabel = "<job>")
    private String name;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "<form>",
            description = "table (default), json (the API's response) or name (only the nodes that match)")
    private Form form = Form.table;

    JobNodesCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        Answer answer = api.ask(Call.post("/v1/members/match?explain&job=" + Call.encoded(name)));
        switch (form) {
            case table -> table(answer.objects());
            case json -> json(answer.body());
            case name ->
                answer.objects().stream()
                        .filter(node -> Fields.flag(node, "matches"))
                        .forEach(node -> out().println(Safe.text(Fields.text(node, "name"))));
        }
        out().flush();
        return OK;
    }

    private void table(List<Map<String, Object>> nodes) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("NODE", "LOAD", "CAN RUN IT")));
        for (Map<String, Object> node : nodes) {
            String slots = node.containsKey("slots") ? "/" + Fields.number(node, "slots") : "";
            rows.add(List.of(Safe.text(Fields.text(node, "name")), Fields.number(node, "load") + slots, verdict(node)));
        }
        TextTable.print(rows, out());
    }

    private static String verdict(Map<String, Object> node) {
        if (!Fields.flag(node, "matches")) {
            return "no: it " + Safe.text(Fields.text(node, "detail"));
        }
        return Fields.flag(node, "full") ? "yes, once it has room" : "yes";
    }
}
