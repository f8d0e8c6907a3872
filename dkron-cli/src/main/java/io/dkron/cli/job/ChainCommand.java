package io.dkron.cli.job;

import io.dkron.agent.yaml.YamlWriter;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code dkron chain} and its subcommands. */
@Command(
        name = "chain",
        description = "List, show, resume and repair chain runs: a job's run with all that follows from it.",
        subcommands = {
            ChainCommand.ListRuns.class,
            ChainCommand.Get.class,
            ChainItemsCommand.class,
            ChainCommand.Resume.class,
            ChainCommand.Cancel.class,
            ChainCommand.Mark.class,
            ChainGridCommand.class,
            ChainRepairCommand.class,
            DismissCommand.Days.class
        })
public final class ChainCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getOut());
        return ApiCommand.OK;
    }

    private static List<String> row(String... cells) {
        return Stream.of(cells).map(Safe::text).toList();
    }

    private static String worksFor(Map<String, Object> run, JobZoneReader zones) {
        return run.containsKey("task")
                ? "task " + Fields.text(run, "task")
                : Fields.time(run, "at")
                        .map(zones.of(Fields.text(run, "root"), run)::zoned)
                        .orElse("-");
    }

    /** {@code dkron chain list}. */
    @Command(name = "list", description = "List the chain runs that a job takes part in, newest first.")
    static final class ListRuns extends ApiCommand {
        @Parameters(arity = "0..1", paramLabel = "<job>", description = "default: all jobs")
        private String job = "";

        @Option(
                names = {"-n", "--limit"},
                paramLabel = "<number>",
                description = "maximum number (default 20)")
        private int limit = 20;

        @Mixin
        private OutputOption output;

        ListRuns(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            Answer answer = api.ask(Call.get("/v1/chain-runs?limit=" + limit + "&job=" + Call.encoded(job)));
            switch (output.form()) {
                case json -> json(answer.body());
                case yaml -> out().print(YamlWriter.write(Json.read(answer.body())));
                case name -> answer.objects().forEach(run -> out().println(Safe.text(Fields.text(run, "id"))));
                case table ->
                    table(
                            answer.objects(),
                            new JobZoneReader(api, surroundings().clock()));
            }
            out().flush();
            return OK;
        }

        private void table(List<Map<String, Object>> runs, JobZoneReader zones) {
            if (runs.isEmpty()) {
                err().println("no chain runs");
                return;
            }
            List<List<String>> rows = new ArrayList<>();
            rows.add(row("STARTED", "FOR", "ROOT", "STATE", "DURATION", "FAILED", "CHAIN RUN"));
            runs.forEach(run -> rows.add(row(
                    Fields.time(run, "started_at").map(when()::both).orElse("-"),
                    worksFor(run, zones),
                    Fields.text(run, "root"),
                    Fields.text(run, "state"),
                    ChainRunFollower.took(run).orElse("-"),
                    ChainRunFollower.jobs(run).stream()
                            .filter(each -> Fields.text(each, "state").equals("failed"))
                            .map(each -> Fields.text(each, "name"))
                            .collect(Collectors.joining(", ")),
                    Fields.text(run, "id"))));
            out().println(TextTable.of(rows));
        }
    }

    /** {@code dkron chain get}. */
    @Command(name = "get", description = "Show the state of each job in a chain run, and why it waits.")
    static final class Get extends ApiCommand {
        @Parameters(paramLabel = "<id>")
        private String id;

        @Mixin
        private OutputOption output;

        Get(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            Answer answer = api.ask(Call.get(ChainRunFollower.path(id)));
            List<Map<String, Object>> jobs = ChainRunFollower.jobs(answer.object());
            switch (output.form()) {
                case json -> json(answer.body());
                case yaml -> out().print(YamlWriter.write(Json.read(answer.body())));
                case name -> jobs.forEach(job -> out().println(Safe.text(Fields.text(job, "name"))));
                case table ->
                    table(
                            answer.object(),
                            jobs,
                            new JobZoneReader(api, surroundings().clock()));
            }
            out().flush();
            return OK;
        }

        private void table(Map<String, Object> run, List<Map<String, Object>> jobs, JobZoneReader zones) {
            out().println(Safe.text("chain run " + id + ": " + Fields.text(run, "state") + ", for "
                    + worksFor(run, zones) + ChainRunFollower.hiddenCause(run)));
            List<List<String>> rows = new ArrayList<>();
            rows.add(row("JOB", "STATE", "DURATION", "WHY"));
            jobs.forEach(job -> rows.add(row(
                    Fields.text(job, "name"),
                    ChainRunFollower.state(job) + ChainRunFollower.itemCount(job),
                    ChainRunFollower.took(job).orElse("-"),
                    Fields.text(job, "message"))));
            out().println(TextTable.of(rows));
            jobs.stream()
                    .filter(job -> job.containsKey("workspace"))
                    .forEach(job -> out().println(Safe.text("workspace of " + Fields.text(job, "name") + ": "
                            + Fields.text(job, "workspace").replaceFirst(":", " "))));
            if (run.containsKey("task") && !Set.of("running", "success").contains(Fields.text(run, "state"))) {
                out().println(Safe.text("continue with: dkron task retry " + Fields.text(run, "root") + " "
                        + Fields.text(run, "task")));
            }
        }
    }

    /** {@code dkron chain resume}. */
    @Command(
            name = "resume",
            description = {
                "Continue a chain run at what failed, with the earlier results, and wait for its end.",
                "Exits with 0 if it then succeeds, with 1 otherwise."
            })
    static final class Resume extends ApiCommand {
        @Parameters(paramLabel = "<id>")
        private String id;

        @Option(names = "--no-wait", description = "return once the resume is recorded")
        private boolean noWait;

        @Option(
                names = "--from",
                paramLabel = "<job>",
                description = "run this job and all below it again, also after a success")
        private Optional<String> from = Optional.empty();

        Resume(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            String path = ChainRunFollower.path(id) + "/resume";
            api.ask(from.isPresent() ? Call.post(path, Json.write(Map.of("from", from.get()))) : Call.post(path))
                    .warnings()
                    .forEach(warning -> err().println("warning: " + Safe.text(warning)));
            if (noWait) {
                out().println("chain run " + Safe.text(id) + " resumed");
                return OK;
            }
            String state = new ChainRunFollower(api, surroundings(), out()).follow(id, Optional.empty());
            return state.equals("success") ? OK : FAILED;
        }
    }

    /** {@code dkron chain cancel}. */
    @Command(
            name = "cancel",
            description = "Cancel the running and queued jobs of a chain run. No job below them starts.")
    static final class Cancel extends ApiCommand {
        @Parameters(paramLabel = "<id>")
        private String id;

        Cancel(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            List<String> active = ChainRunFollower.jobs(
                            api.ask(Call.get(ChainRunFollower.path(id))).object())
                    .stream()
                    .filter(job -> Set.of("running", "queued").contains(Fields.text(job, "state")))
                    .map(job -> Safe.text(Fields.text(job, "name")))
                    .toList();
            if (!active.isEmpty()
                    && surroundings().terminal().person()
                    && !agrees("Cancel " + String.join(", ", active) + "?")) {
                return FAILED;
            }
            api.ask(Call.post(ChainRunFollower.path(id) + "/cancel"));
            out().println("chain run " + Safe.text(id) + " is being cancelled");
            return OK;
        }
    }

    /** {@code dkron chain mark}. */
    @Command(
            name = "mark",
            description = {
                "Mark a failed step as done, so that the jobs which it blocked run, and wait for the chain run's end.",
                "Exits with 0 if it then succeeds, with 1 otherwise."
            })
    static final class Mark extends ApiCommand {
        @Parameters(index = "0", paramLabel = "<id>")
        private String id;

        @Parameters(index = "1", paramLabel = "<job>")
        private String job;

        @Option(
                names = "--reason",
                required = true,
                paramLabel = "<text>",
                description = "why; shown with the step, and audited")
        private String reason;

        @Option(names = "--no-wait", description = "return once the mark is recorded")
        private boolean noWait;

        Mark(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            if (surroundings().terminal().person()
                    && !agrees("Mark " + Safe.text(job) + " as done, and start " + blocked(api) + "?")) {
                return FAILED;
            }
            api.ask(Call.post(
                    ChainRunFollower.path(id) + "/steps/" + Call.encoded(job) + "/mark",
                    Json.write(Map.of("reason", reason))));
            out().println(Safe.text(job) + " marked as done");
            return noWait
                            || new ChainRunFollower(api, surroundings(), out())
                                    .follow(id, Optional.empty())
                                    .equals("success")
                    ? OK
                    : FAILED;
        }

        private String blocked(ApiClient api) {
            String names = ChainRunFollower.jobs(
                            api.ask(Call.get(ChainRunFollower.path(id))).object())
                    .stream()
                    .filter(step -> Set.of("not_reached", "deferred").contains(Fields.text(step, "state")))
                    .filter(step -> Fields.objects(Fields.list(step, "needs")).stream()
                            .anyMatch(need -> Fields.text(need, "job").equals(job)))
                    .map(step -> Safe.text(Fields.text(step, "name")))
                    .collect(Collectors.joining(", "));
            return names.isEmpty() ? "nothing" : names + " and what follows";
        }
    }
}
