package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.When;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job explain}. */
@Command(
        name = "explain",
        description = "Say what a job is doing, what holds it back, when it runs next, and what you can do.")
final class JobExplainCommand extends ApiCommand {
    enum Form {
        text,
        json
    }

    @Parameters(paramLabel = "<job>")
    private String name;

    @Option(
            names = "--at",
            paramLabel = "<time>",
            description = "say what became of this instant, in the job's zone: " + TimeExpression.EXAMPLES)
    private Optional<String> at = Optional.empty();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "<form>",
            description = "text (default) or json")
    private Form form = Form.text;

    JobExplainCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        Answer present = api.ask(Call.get(Call.job(name, "/explain")));
        String zone = Fields.text(present.object(), "timezone");
        Clock clock = surroundings().clock().withZone(ZoneId.of(zone.isEmpty() ? "UTC" : zone));
        Answer answer = at.map(typed -> ofInstant(api, typed, clock)).orElse(present);
        if (form == Form.json) {
            json(answer.body());
        } else {
            print(answer.object(), new When(clock));
        }
        out().flush();
        return OK;
    }

    private Answer ofInstant(ApiClient api, String typed, Clock clock) {
        Instant instant =
                TimeExpression.parse(typed, clock).orElseThrow(() -> wrong(TimeExpression.complaint("--at", typed)));
        return api.ask(Call.get(Call.job(name, "/explain?at=" + Call.encoded(instant.toString()))));
    }

    private void print(Map<String, Object> situation, When inJobZone) {
        List<String> lines = new ArrayList<>();
        Fields.time(situation, "at").ifPresent(instant -> lines.add(name + " at " + inJobZone.both(instant) + ":"));
        for (Map<String, Object> reason : Fields.objects(Fields.list(situation, "reasons"))) {
            lines.add(Fields.text(reason, "message"));
            lines.add("  " + Fields.text(reason, "advice"));
        }
        lines.add(JobText.tasks(situation));
        lines.add(Fields.text(situation, "next_message"));
        new JobText(inJobZone)
                .lastRun(situation)
                .filter(run -> !Fields.text(Fields.object(situation, "last_run"), "status")
                        .equals("running")) // a reason tells of that
                .ifPresent(run -> lines.add("Last run: " + run + "."));
        lines.stream().filter(line -> !line.isBlank()).map(Safe::text).forEach(out()::println);
    }
}
