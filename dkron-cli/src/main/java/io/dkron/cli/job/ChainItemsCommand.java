package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import io.dkron.core.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron chain items}. */
@Command(name = "items", description = "List the items of a step with for_each, and what became of each.")
final class ChainItemsCommand extends ApiCommand {
    private static final int MAX_VALUE = 60;

    @Parameters(index = "0", paramLabel = "<id>", description = "of the chain run")
    private String id;

    @Parameters(index = "1", paramLabel = "<job>")
    private String job;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "<form>",
            description = "table (default) or json, which has the whole values")
    private ChainGridCommand.Form form = ChainGridCommand.Form.table;

    ChainItemsCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        Answer step = api.ask(Call.get(ChainRunFollower.path(id) + "/steps/" + Call.encoded(job)));
        if (!step.object().containsKey("items")) {
            failed(job + " has no items in this chain run" + cause(api));
            return FAILED;
        }
        List<?> items = Fields.list(step.object(), "items");
        if (form == ChainGridCommand.Form.json) {
            json(Json.write(items));
        } else {
            List<List<String>> rows = new ArrayList<>(List.of(List.of("ITEM", "VALUE", "STATE", "EXECUTION", "ERROR")));
            Fields.objects(items).forEach(item -> rows.add(row(item)));
            out().println(TextTable.of(rows));
        }
        out().flush();
        return OK;
    }

    private String cause(ApiClient api) {
        return ChainRunFollower.jobs(
                        api.ask(Call.get(ChainRunFollower.path(id))).object())
                .stream()
                .filter(step -> Fields.text(step, "name").equals(job) && step.containsKey("message"))
                .map(step -> ": " + Safe.text(Fields.text(step, "message")))
                .findFirst()
                .orElse("; see: dkron chain get " + id);
    }

    private static List<String> row(Map<String, Object> item) {
        String value = Fields.text(item, "value").replaceFirst("(?s)^(.{" + MAX_VALUE + "}).+", "$1...");
        return Stream.of(
                        Fields.number(item, "index"),
                        value,
                        Fields.text(item, "state"),
                        Fields.text(item, "execution"),
                        Fields.text(item, "error"))
                .map(cell -> cell.isEmpty() ? "-" : Safe.text(cell))
                .toList();
    }
}
