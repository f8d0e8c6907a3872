package io.dkron.cli.days;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.core.job.Alert;
import io.dkron.core.json.Json;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code dkron alerts ack}. */
@Command(name = "ack", description = "Acknowledge the open alerts of a job.")
public final class AcknowledgeCommand extends ApiCommand {
    private static final String KINDS =
            "start_within, done_by, longest, unusual, suspend_after, quarantine, tasks_held, tasks_late, run_lost or work_stalled";

    @Spec
    private CommandSpec command;

    @Parameters(index = "0", paramLabel = "<job>")
    private String job;

    @Parameters(index = "1", arity = "0..1", paramLabel = "<kind>", description = "only this alert: " + KINDS)
    private Optional<String> kind = Optional.empty();

    @Option(names = "--note", paramLabel = "<text>", description = "a note for the others, up to 200 characters")
    private String note = "";

    @Option(
            names = "--for",
            paramLabel = "<duration>",
            description = "how long the acknowledgement lasts, such as 2h (default: until the alert closes)")
    private Optional<String> duration = Optional.empty();

    public AcknowledgeCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        if (!command.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
            throw wrong("flags must follow ack"); // else a --server before it would be ignored
        }
        if (kind.isPresent() && Alert.Kind.named(kind.get()).isEmpty()) {
            throw wrong("<kind>: must be " + KINDS + ", not " + Safe.text(kind.get()));
        }
        Optional<Instant> until = duration.map(this::end);
        List<String> kinds = kind.map(List::of).orElseGet(() -> openKinds(api));
        if (kinds.isEmpty()) {
            failed("job " + Safe.text(job) + " has no open alert to acknowledge");
            return FAILED;
        }
        Map<String, Object> body = new LinkedHashMap<>(Map.of("note", note));
        until.ifPresent(time -> body.put("until", time.toString()));
        for (String each : kinds) {
            String path = "/v1/alerts/" + Call.encoded(job) + "/" + Call.encoded(each) + "/acknowledge";
            api.ask(Call.post(path, Json.write(body)));
            out().println(Safe.text("acknowledged alert " + each + " of " + job + " until "
                    + until.map(when()::zoned).orElse("it closes")));
            out().flush();
        }
        return OK;
    }

    private Instant end(String text) {
        Duration lasts = GoDuration.parse(text)
                .filter(parsed -> parsed.toSeconds() > 0)
                .orElseThrow(() -> wrong("--for: must be a duration such as 30m or 2h, not " + Safe.text(text)));
        return surroundings().clock().instant().plus(lasts).truncatedTo(ChronoUnit.MILLIS);
    }

    private List<String> openKinds(ApiClient api) {
        return api.ask(Call.get("/v1/alerts?open&job=" + Call.encoded(job))).objects().stream()
                .filter(alert -> !Fields.flag(alert, "job_deleted"))
                .map(alert -> Fields.text(alert, "kind"))
                .toList();
    }
}
