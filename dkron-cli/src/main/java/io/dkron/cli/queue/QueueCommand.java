package io.dkron.cli.queue;

import io.dkron.cli.client.Answer;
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
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron queue} and its subcommands. */
@Command(
        name = "queue",
        description = "List, cancel and start the runs that wait.",
        subcommands = {QueueCommand.Show.class, QueueCommand.Cancel.class, QueueCommand.Start.class})
public final class QueueCommand {
    private static final String PATH = "/v1/queue";

    /** {@code dkron queue list}. */
    @Command(name = "list", description = "List the waiting runs in their order, and what each waits for.")
    public static final class Show extends ApiCommand {
        @Option(names = "--job", paramLabel = "<job>", description = "only runs of this job")
        private String job = "";

        @Option(names = "--pool", paramLabel = "<pool>", description = "only runs that need this pool")
        private String pool = "";

        public Show(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            Answer answer = api.ask(Call.get(PATH + "?job=" + Call.encoded(job) + "&pool=" + Call.encoded(pool)));
            List<Map<String, Object>> runs = answer.objects();
            List<List<String>> rows =
                    new ArrayList<>(List.of(List.of("#", "ID", "JOB", "TRIGGER", "PRIORITY", "QUEUED", "WAITS FOR")));
            runs.forEach(run -> rows.add(Stream.of(
                            Fields.number(run, "position"),
                            Fields.text(run, "id"),
                            Fields.text(run, "job"),
                            Fields.text(run, "trigger"),
                            Fields.number(run, "effective_priority"),
                            Fields.time(run, "queued_at").map(when()::relative).orElse("-"),
                            waitsFor(run))
                    .map(Safe::text)
                    .toList()));
            TextTable.print(rows, out());
            out().flush();
            runs.stream()
                    .filter(run -> run.containsKey("repair_command"))
                    .map(run ->
                            Fields.text(run, "previous_day") + " is not done: " + Fields.text(run, "repair_command"))
                    .distinct()
                    .forEach(advice -> err().println(Safe.text(advice)));
            answer.header("X-Total-Count")
                    .filter(total -> !total.equals(Integer.toString(runs.size())))
                    .ifPresent(
                            total -> err().println("these are the first " + runs.size() + " of " + Safe.text(total)));
            answer.header("Dkron-Hidden-Count")
                    .filter(hidden -> !hidden.equals("0"))
                    .ifPresent(hidden -> err().println("runs of jobs that you may not see: " + Safe.text(hidden)));
            return OK;
        }

        private static String waitsFor(Map<String, Object> run) {
            String reasons = String.join(", ", Fields.strings(run, "waits_for"));
            return run.containsKey("previous_day")
                    ? reasons.replace("previous-day", "previous-day:" + Fields.text(run, "previous_day"))
                    : reasons;
        }
    }

    /** {@code dkron queue cancel}. */
    @Command(name = "cancel", description = "Take a run out of the queue.")
    public static final class Cancel extends ApiCommand {
        @Parameters(paramLabel = "<id>")
        private String id;

        public Cancel(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            api.ask(Call.delete(PATH + "/" + Call.encoded(id)));
            out().println("queued run " + Safe.text(id) + " cancelled");
            return OK;
        }
    }

    /** {@code dkron queue start}. */
    @Command(name = "start", description = "Start a waiting run now, beyond overlap, pools and the slots of nodes.")
    public static final class Start extends ApiCommand {
        @Parameters(paramLabel = "<id>")
        private String id;

        public Start(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            Map<String, Object> started =
                    api.ask(Call.post(PATH + "/" + Call.encoded(id) + "/start")).object();
            out().println(Safe.text(
                    Fields.text(started, "job") + " started, group " + Fields.number(started, "group")));
            return OK;
        }
    }
}
