package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.NamedInput;
import io.dkron.cli.print.Safe;
import io.dkron.core.json.Json;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron task add}. */
@Command(name = "add", description = "Add a task. A known key changes nothing, so it is safe to repeat.")
final class TaskAddCommand extends TaskCommand.Subcommand {
    @Parameters(index = "1", arity = "0..1", paramLabel = "<key>", description = "default: the server chooses one")
    private Optional<String> key = Optional.empty();

    @Option(
            names = "--at",
            paramLabel = "<time>",
            description = "when it is due, such as \"tomorrow 09:00\"; default now")
    private Optional<String> at = Optional.empty();

    @Option(names = "--in", paramLabel = "<duration>", description = "instead of --at, such as 90s, 72h or 3d")
    private Optional<String> in = Optional.empty();

    @Option(names = "--payload", paramLabel = "<json>", description = "JSON, @FILE, or @- for standard input")
    private Optional<String> payload = Optional.empty();

    @Option(
            names = {"-p", "--param"},
            paramLabel = "<name=value>",
            description = "value of one of the job's parameters; can be repeated")
    private Map<String, String> params = new LinkedHashMap<>();

    @Option(names = "--partition", paramLabel = "<name>", description = "its tasks run one at a time, in order")
    private Optional<String> partition = Optional.empty();

    @Option(names = "--replace", description = "replace the task of a known key")
    private boolean replace;

    TaskAddCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    Call request() {
        if (at.isPresent() && in.isPresent()) {
            throw wrong("--at and --in cannot be combined");
        }
        Map<String, Object> task = new LinkedHashMap<>();
        key.ifPresent(text -> task.put("key", text));
        at.ifPresent(text -> task.put("at", time(text).toString()));
        in.ifPresent(text -> task.put("in", GoDuration.format(delay(text))));
        payload.ifPresent(text -> task.put("payload", readPayload(text)));
        partition.ifPresent(text -> task.put("partition", text));
        task.put("params", params);
        return Call.post(Call.job(job, replace ? "/tasks?replace" : "/tasks"), Json.write(List.of(task)));
    }

    private Instant time(String text) {
        return TimeExpression.parse(text, surroundings().clock())
                .orElseThrow(() -> wrong(TimeExpression.complaint("--at", text)));
    }

    private Duration delay(String text) {
        return TimeExpression.duration(text)
                .or(() -> GoDuration.parse(text).filter(Duration::isZero))
                .orElseThrow(() -> wrong("--in: must be a duration such as 90s, 72h or 3d, not " + Safe.text(text)));
    }

    private Object readPayload(String text) {
        try {
            return text.startsWith("@")
                    ? Json.readSent(
                            NamedInput.read(text.substring(1), surroundings().in()))
                    : Json.read(text);
        } catch (MalformedInputException e) {
            throw wrong("--payload: " + e.getMessage());
        }
    }

    @Override
    void print(Answer answer) {
        Map<String, Object> task = answer.objects().get(0);
        if (Fields.flag(task, "created")) {
            out().println("added " + summary(task));
        } else if (!replace) {
            out().println(summary(task) + "; the key is known, so nothing changed (see --replace)");
        } else {
            out().println(Fields.time(task, "successor_at")
                    .map(due -> summary(task) + "; its successor is due " + when().both(due))
                    .orElse("replaced " + summary(task)));
        }
    }
}
