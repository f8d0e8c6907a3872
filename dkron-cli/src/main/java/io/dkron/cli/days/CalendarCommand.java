package io.dkron.cli.days;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.NamedInput;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code dkron calendar} and its subcommands. */
@Command(
        name = "calendar",
        description = "Set, show and delete calendars, which say on what days jobs run.",
        subcommands = {
            CalendarCommand.Put.class,
            CalendarCommand.Get.class,
            CalendarCommand.Show.class,
            CalendarCommand.Delete.class
        })
public final class CalendarCommand {
    private static final String PATH = "/v1/calendars";

    /** {@code dkron calendar set}. */
    @Command(name = "set", description = "Create or replace a calendar.")
    public static final class Put extends ApiCommand {
        @Parameters(index = "0", paramLabel = "<name>")
        private String name;

        @Parameters(index = "1", paramLabel = "<file>", description = "JSON or iCalendar; - for standard input")
        private String file;

        public Put(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            Answer answer = api.ask(Call.put(
                    PATH + "/" + Call.encoded(name),
                    NamedInput.read(file, surroundings().in())));
            answer.headers().entrySet().stream()
                    .filter(header -> header.getKey().equalsIgnoreCase("Warning"))
                    .flatMap(header -> header.getValue().stream())
                    .forEach(warning ->
                            err().println("warning: " + Safe.text(warning.replaceFirst("^[^\"]*\"(.*)\"$", "$1"))));
            return OK;
        }
    }

    /** {@code dkron calendar get}. */
    @Command(name = "get", description = "Print a calendar as JSON, which set reads.")
    public static final class Get extends ApiCommand {
        @Parameters(paramLabel = "<name>")
        private String name;

        public Get(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            json(api.ask(Call.get(PATH + "/" + Call.encoded(name) + "?pretty")).body());
            return OK;
        }
    }

    /** {@code dkron calendar list}. */
    @Command(name = "list", description = "List the calendars and the jobs that use them.")
    public static final class Show extends ApiCommand {
        public Show(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            List<List<String>> rows =
                    new ArrayList<>(List.of(List.of("NAME", "DAYS", "RANGES", "WEEKDAYS", "USED BY")));
            api.ask(Call.get(PATH))
                    .objects()
                    .forEach(each -> rows.add(Stream.of(
                                    Fields.text(each, "name"),
                                    "" + Fields.list(each, "days").size(),
                                    "" + Fields.list(each, "ranges").size(),
                                    String.join(",", Fields.strings(each, "weekdays")),
                                    String.join(", ", Fields.strings(each, "used_by")))
                            .map(cell -> cell.isEmpty() ? "-" : Safe.text(cell))
                            .toList()));
            TextTable.print(rows, out());
            return OK;
        }
    }

    /** {@code dkron calendar delete}. */
    @Command(name = "delete", description = "Delete a calendar that no job uses.")
    public static final class Delete extends ApiCommand {
        @Parameters(paramLabel = "<name>")
        private String name;

        public Delete(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            api.ask(Call.delete(PATH + "/" + Call.encoded(name)));
            return OK;
        }
    }
}
