package io.dkron.cli.cluster;

import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.When;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Rfc3339;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The flags that give a cordon or a suspension its reason and its end. */
public final class MaintenanceOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "--reason", paramLabel = "<text>", description = "shown to everybody (default: maintenance)")
    private String reason = "maintenance";

    @Option(names = "--for", paramLabel = "<duration>", description = "end after this time, such as 2h")
    private Optional<String> duration = Optional.empty();

    @Option(
            names = "--until",
            paramLabel = "<time>",
            description = "end at this time, such as 2040-01-02T06:00:00+01:00")
    private Optional<String> until = Optional.empty();

    /** The fields of the request; the caller may add more. */
    Map<String, Object> body(Instant now) {
        if (duration.isPresent() && until.isPresent()) {
            throw wrong("use either --for or --until");
        }
        Map<String, Object> body = new LinkedHashMap<>(Map.of("reason", reason));
        duration.map(text -> now.plus(duration("--for", text)).truncatedTo(ChronoUnit.SECONDS))
                .or(() -> until.map(this::time))
                .ifPresent(end -> body.put("until", end.toString()));
        return body;
    }

    Duration duration(String flag, String text) {
        return GoDuration.parse(text)
                .filter(parsed -> parsed.toSeconds() > 0)
                .orElseThrow(() -> wrong(flag + ": must be a duration such as 30m or 2h, not " + Safe.text(text)));
    }

    private Instant time(String text) {
        return Rfc3339.parse(text)
                .orElseThrow(() ->
                        wrong("--until: must be a time such as 2040-01-02T06:00:00+01:00, not " + Safe.text(text)));
    }

    private ParameterException wrong(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    /** The end of a cordon or suspension of the API, to follow "until". */
    static String end(Map<String, Object> record, When when, String otherwise) {
        return Fields.time(record, "until").map(when::zoned).orElse(otherwise);
    }
}
