package io.dkron.cli.job;

import io.dkron.agent.yaml.YamlWriter;
import io.dkron.cli.apply.Definition;
import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobParents;
import io.dkron.cli.print.Safe;
import io.dkron.core.job.JobScript;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dkron job get}. */
@Command(
        name = "get",
        description = {"Show a job.", "-o yaml prints it in the format that dkron apply reads."})
final class JobGetCommand extends ApiCommand {
    private static final int FIRINGS = 3;

    @Parameters(paramLabel = "<job>")
    private String name;

    @Mixin
    private OutputOption output;

    JobGetCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        Answer answer = api.ask(Call.get(Call.job(name, "")));
        switch (output.form()) {
            case json -> json(answer.body());
            case yaml ->
                out().print(YamlWriter.write(Definition.of(answer.object()).exported()));
            case name -> out().println(Fields.text(answer.object(), "name"));
            case table -> page(answer.object(), JobForecast.read(api, name, FIRINGS));
        }
        out().flush();
        return OK;
    }

    private void page(Map<String, Object> job, JobForecast forecast) {
        Map<String, Object> situation = forecast.situation();
        Map<String, String> lines = new LinkedHashMap<>();
        JobText text = new JobText(when());
        lines.put("Name", Fields.text(job, "name"));
        lines.put("Display name", Fields.text(job, "displayname"));
        lines.put("Description", Fields.text(job, "description"));
        lines.put("Links", links(job));
        lines.put("Owner", (Fields.text(job, "owner") + " " + Fields.text(job, "owner_email")).strip());
        lines.put("Schedule", schedule(job, forecast.schedule()));
        lines.put("Next", next(job, forecast, text));
        Fields.time(situation, "next_retry").ifPresent(at -> lines.put("Next retry", when().both(at)));
        lines.put("Follows", JobParents.describe(job));
        lines.put("Followed by", String.join(", ", Fields.strings(job, "dependent_jobs")));
        lines.put("Status", text.status(job, situation) + "  " + text.recent(job));
        lines.put("Situation", messages(situation));
        text.lastRun(situation).ifPresent(run -> lines.put("Last run", run));
        lines.put(
                "Runs",
                Fields.number(job, "success_count") + " succeeded, " + Fields.number(job, "error_count") + " failed");
        Fields.time(job, "last_success").ifPresent(at -> lines.put("Last success", when().both(at)));
        Fields.time(job, "last_error").ifPresent(at -> lines.put("Last failure", when().both(at)));
        lines.put("Runs on", text.targets(job));
        lines.put("Metadata", JobText.pairs(Fields.texts(job, "metadata"), ""));
        lines.put("Executor", Fields.text(job, "executor"));
        Fields.texts(job, "executor_config")
                .forEach((key, value) ->
                        lines.put("  " + Safe.text(key), key.equals(JobScript.KEY) ? value : Safe.text(value)));
        lines.put("Parameters", parameters(job));
        policies(job, lines);
        int width = lines.keySet().stream().mapToInt(String::length).max().orElse(0) + 2;
        lines.forEach((key, value) -> {
            if (!value.isBlank()) {
                out().println(key + " ".repeat(width - key.length()) + shown(value.strip(), width));
            }
        });
    }

    /** Further lines are indented, so that a user's text cannot look like another field. */
    private static String shown(String value, int indent) {
        return value.lines().map(Safe::text).collect(Collectors.joining(System.lineSeparator() + " ".repeat(indent)));
    }

    private static String messages(Map<String, Object> situation) {
        return Stream.concat(
                        Fields.objects(Fields.list(situation, "reasons")).stream()
                                .map(reason -> Fields.text(reason, "message")),
                        Stream.of(JobText.tasks(situation)).filter(text -> !text.isEmpty()))
                .map(Safe::text)
                .collect(Collectors.joining("\n"));
    }

    private static String links(Map<String, Object> job) {
        return Fields.objects(Fields.list(job, "links")).stream()
                .map(link -> Fields.text(link, "title") + ": " + Fields.text(link, "url"))
                .collect(Collectors.joining("\n"));
    }

    /** A line for each, such as {@code limit: integer, default 100, max 1000}. */
    private static String parameters(Map<String, Object> job) {
        Map<String, Object> declared = Fields.object(job, "params");
        return declared.keySet().stream()
                .map(name -> Fields.texts(declared, name).entrySet().stream()
                        .map(key -> key.getKey().equals("type")
                                ? key.getValue()
                                : key.getKey() + " " + Safe.text(key.getValue().isEmpty() ? "\"\"" : key.getValue()))
                        .collect(Collectors.joining(", ", name + ": ", "")))
                .collect(Collectors.joining("\n"));
    }

    /** Adds the other fields that are not at their default, under their names in the API. */
    private static void policies(Map<String, Object> job, Map<String, String> lines) {
        Map<String, Object> said = Definition.of(job).brief();
        List.of("name", "displayname", "owner", "owner_email", "schedule", "timezone", "parent_job", "disabled")
                .forEach(said::remove);
        List.of("tags", "metadata", "executor", "executor_config", "description", "links", "needs", "join", "params")
                .forEach(said::remove);
        said.forEach((field, value) -> lines.put(field, plain(value)));
    }

    /** A list of words on one line, anything nested as in a job's file. */
    private static String plain(Object value) {
        if (value instanceof List<?> list && list.stream().noneMatch(Map.class::isInstance)) {
            return list.stream().map(String::valueOf).collect(Collectors.joining(", "));
        }
        return value instanceof Map || value instanceof List ? YamlWriter.write(value) : String.valueOf(value);
    }

    private static String schedule(Map<String, Object> job, Map<String, Object> schedule) {
        String written = Fields.text(job, "schedule");
        String words = Fields.text(schedule, "description");
        String zone = Fields.text(schedule, "timezone");
        if (written.isEmpty()) {
            return "";
        }
        return written + (words.isEmpty() || words.equals(written) ? "" : "  (" + words + ")") + "  " + zone;
    }

    private String next(Map<String, Object> job, JobForecast forecast, JobText text) {
        List<String> runs = forecast.runs(when());
        return runs.isEmpty()
                ? forecast.nextMessage().orElseGet(() -> text.next(job, forecast.situation()))
                : String.join(", ", runs);
    }
}
