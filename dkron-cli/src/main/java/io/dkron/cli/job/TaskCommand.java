package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import io.dkron.core.json.Json;
import io.dkron.core.task.BulkChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron task} and its subcommands. */
@Command(
        name = "task",
        description = "Add, list, run, cancel and retry tasks: single runs of a job, each with a key and a payload.",
        subcommands = {
            TaskAddCommand.class,
            TaskCommand.Show.class,
            TaskCommand.Get.class,
            TaskRunCommand.class,
            TaskCommand.Cancel.class,
            TaskCommand.Retry.class,
            DismissCommand.Tasks.class,
            TaskDeleteEndedCommand.class
        })
public final class TaskCommand {
    /** A subcommand: it sends one request about the tasks of a job, and prints the answer. */
    abstract static class Subcommand extends ApiCommand {
        enum Form {
            table,
            json
        }

        @Parameters(index = "0", paramLabel = "<job>")
        String job;

        @Option(
                names = {"-o", "--output"},
                paramLabel = "<form>",
                description = "table (default) or json (the API's answer)")
        private Form form = Form.table;

        Subcommand(Surroundings surroundings) {
            super(surroundings);
        }

        abstract Call request();

        abstract void print(Answer answer);

        /** What to ask a person before the request is sent; empty for no question. */
        Optional<String> question() {
            return Optional.empty();
        }

        @Override
        protected final int run(ApiClient api) {
            Call call = request();
            Optional<String> question = question();
            if (question.isPresent() && surroundings().terminal().person() && !agrees(question.get())) {
                err().println("nothing was changed");
                return FAILED;
            }
            Answer answer = api.ask(call);
            answer.warnings().forEach(warning -> err().println("warning: " + Safe.text(warning)));
            if (form == Form.json) {
                json(answer.body());
            } else {
                print(answer);
            }
            return OK;
        }

        String path(String key) {
            if (key.isEmpty()) { // the path would be that of the list
                throw wrong("<key>: must not be empty");
            }
            return Call.job(job, "/tasks/" + Call.encoded(key));
        }

        /** Such as {@code task order-17: scheduled, due 2026-11-29 03:00:00 CET (in 3h)}. */
        String summary(Map<String, Object> task) {
            return Safe.text("task " + Fields.text(task, "key") + ": " + state(task))
                    + Fields.time(task, "due_at")
                            .filter(any -> state(task).equals("scheduled"))
                            .map(due -> ", due " + when().both(due))
                            .orElse("");
        }

        static String state(Map<String, Object> task) {
            return Stream.of("held", "lost")
                    .filter(flag -> Fields.flag(task, flag))
                    .findFirst()
                    .orElseGet(() -> Fields.text(task, "state"));
        }
    }

    /** {@code dkron task list}. */
    @Command(name = "list", description = "Count a job's tasks, and list those of one state.")
    static final class Show extends Subcommand {
        @Option(
                names = "--state",
                paramLabel = "<state>",
                description = "scheduled (default; with the held ones), running, success, failed or cancelled")
        private String state = "scheduled";

        @Option(names = "-n", paramLabel = "<count>", description = "the number of rows, up to 1000; default 50")
        private int limit = 50;

        Show(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        Call request() {
            return Call.get(Call.job(job, "/tasks?state=" + Call.encoded(state) + "&limit=" + limit));
        }

        @Override
        void print(Answer answer) {
            Map<String, Object> page = answer.object();
            Map<String, Object> counts = Fields.object(page, "counts");
            out().println(Safe.text(counts.keySet().stream()
                    .map(name -> Fields.number(counts, name) + " " + name)
                    .collect(Collectors.joining(", "))));
            if (page.containsKey("under_way")) {
                out().println("under way: " + Safe.text(Fields.text(page, "under_way")));
            }
            List<List<String>> rows =
                    new ArrayList<>(List.of(List.of("KEY", "STATE", "TIME", "ATTEMPTS", "PARTITION", "ERROR")));
            Fields.objects(Fields.list(page, "tasks")).forEach(task -> rows.add(row(task)));
            TextTable.print(rows, out());
            if (page.containsKey("cursor")) {
                err().println("there may be more; -n lists up to 1000");
            }
        }

        private List<String> row(Map<String, Object> task) {
            return Stream.of(
                            Fields.text(task, "key"),
                            state(task),
                            Fields.time(task, "finished_at")
                                    .or(() -> Fields.time(task, "due_at"))
                                    .map(when()::zoned)
                                    .orElse(""),
                            Fields.number(task, "attempts"),
                            Fields.text(task, "partition"),
                            Fields.text(task, "error").lines().findFirst().orElse(""))
                    .map(cell -> cell.isEmpty() ? "-" : Safe.text(cell))
                    .toList();
        }
    }

    /** {@code dkron task get}. */
    @Command(name = "get", description = "Show a task with its payload and its last attempt.")
    static final class Get extends Subcommand {
        @Parameters(index = "1", paramLabel = "<key>")
        private String key;

        Get(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        Call request() {
            return Call.get(path(key));
        }

        @Override
        void print(Answer answer) {
            Map<String, Object> task = answer.object();
            List<List<String>> rows = new ArrayList<>();
            task.forEach((name, value) -> {
                String text = value instanceof String plain && !name.equals("payload")
                        ? plain
                        : new String(Json.write(value), StandardCharsets.UTF_8);
                if (name.equals("at") || name.endsWith("_at")) {
                    text = Fields.time(task, name).map(when()::both).orElse(text);
                }
                List<String> lines = name.equals("error") ? lines(text) : List.of(text);
                for (int i = 0; i < lines.size(); i++) {
                    rows.add(List.of(i == 0 ? Safe.text(name) : "", Safe.text(lines.get(i))));
                }
            });
            TextTable.print(rows, out());
        }

        /** Without colours and tabs, which would be printed as escapes. */
        private static List<String> lines(String output) {
            return output.replaceAll("\\e\\[[0-9;]*m", "")
                    .replace("\t", "    ")
                    .stripTrailing()
                    .lines()
                    .toList();
        }
    }

    /** Changes one task, or all of a kind. */
    abstract static class Change extends Subcommand {
        private final String verb;
        private final String kinds;

        @Parameters(index = "1", arity = "0..1", paramLabel = "<key>")
        private Optional<String> key = Optional.empty();

        @Option(
                names = "--all",
                paramLabel = "<kind>",
                description = "instead of a key: all tasks that are held or failed; for cancel also scheduled")
        private Optional<String> all = Optional.empty();

        @Option(
                names = {"-y", "--yes"},
                description = "do not ask")
        private boolean yes;

        Change(Surroundings surroundings, String verb, String kinds) {
            super(surroundings);
            this.verb = verb;
            this.kinds = kinds;
        }

        abstract Call requestForOne(String path);

        /** The question before all tasks of this kind are changed; empty if that does no harm. */
        abstract Optional<String> questionForAll(String kind);

        @Override
        Optional<String> question() {
            return all.filter(any -> !yes).flatMap(this::questionForAll).map(Safe::text);
        }

        @Override
        Call request() {
            if (key.isPresent() == all.isPresent()) {
                throw wrong("give either <key> or --all " + kinds);
            } else if (key.isPresent()) {
                return requestForOne(path(key.get()));
            }
            BulkChange change = BulkChange.named(verb + "-" + all.get())
                    .orElseThrow(() -> wrong("--all: must be " + kinds + ", not " + Safe.text(all.get())));
            return Call.post(Call.job(job, "/task-changes"), Json.write(Map.of("change", change.text())));
        }

        @Override
        void print(Answer answer) {
            Map<String, Object> body = answer.object();
            if (all.isPresent()) {
                out().println(all.get() + " tasks to " + verb + ": " + Fields.number(body, "count"));
            } else if (Fields.flag(body, "created")) {
                out().println(summary(body) + "; there was no such task, and for 24 hours none with this key will run");
            } else {
                boolean stopping = state(body).equals("running") && Fields.flag(body, "cancel_requested");
                out().println(summary(body) + (stopping ? "; it was asked to stop, but may still succeed" : ""));
            }
        }
    }

    /** {@code dkron task cancel}. */
    @Command(
            name = "cancel",
            description = "Cancel a task, or discard a failed one. With --all, asks first on a terminal.")
    static final class Cancel extends Change {
        Cancel(Surroundings surroundings) {
            super(surroundings, "cancel", "scheduled, held or failed");
        }

        @Override
        Call requestForOne(String path) {
            return Call.delete(path);
        }

        @Override
        Optional<String> questionForAll(String kind) {
            return Optional.of("Cancel all " + kind + " tasks of " + job + " and delete their payloads?");
        }
    }

    /** {@code dkron task retry}. */
    @Command(
            name = "retry",
            description =
                    "Schedule a failed, held or retriable cancelled task again. With --all held, asks first on a terminal.")
    static final class Retry extends Change {
        Retry(Surroundings surroundings) {
            super(surroundings, "retry", "held or failed");
        }

        @Override
        Call requestForOne(String path) {
            return Call.post(path + "/retry");
        }

        @Override
        Optional<String> questionForAll(String kind) {
            return Optional.of("Run all held tasks of " + job + ", although they may have run already?")
                    .filter(any -> kind.equals("held"));
        }
    }
}
