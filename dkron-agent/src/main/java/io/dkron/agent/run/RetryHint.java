package io.dkron.agent.run;

import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Rfc3339;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * What a failed run has written to the file {@value RunVariables#RETRY}.
 *
 * @param warning why the file was ignored; usually empty. It never quotes the file, which may hold a secret
 */
record RetryHint(boolean never, Optional<Instant> at, String warning) {
    static final RetryHint NONE = new RetryHint(false, Optional.empty(), "");

    /** @param end of the run. A delay counts from it, so a node that reads the file after a restart gets the same time */
    static RetryHint read(Path file, Instant end) {
        try {
            return parse(RunFileReader.read(file), end);
        } catch (IOException e) {
            return ignored(e.getMessage());
        }
    }

    static RetryHint parse(byte[] file, Instant end) {
        Optional<String> text = ResultValues.decode(file).filter(any -> file.length <= ResultValues.MAX_BYTES);
        if (text.isEmpty()) {
            return ignored("it is too large, or not UTF-8 text");
        }
        // As in the result file, the last line counts if a script has appended several.
        return text.get()
                .strip()
                .lines()
                .reduce((earlier, later) -> later)
                .map(line -> parseLine(line.strip(), end))
                .orElse(NONE);
    }

    private static RetryHint parseLine(String line, Instant end) {
        if (line.equalsIgnoreCase(RunDetails.NEVER)) {
            return new RetryHint(true, Optional.empty(), "");
        }
        Optional<Instant> at = Rfc3339.parseLenient(line)
                .or(() -> GoDuration.parseOrDays(line)
                        .filter(delay -> !delay.isNegative())
                        .map(end::plus));
        return at.isPresent()
                ? new RetryHint(false, at, "")
                : ignored("it must hold never, an RFC 3339 time or a duration such as 90s");
    }

    private static RetryHint ignored(String reason) {
        return new RetryHint(false, Optional.empty(), "$" + RunVariables.RETRY + " was ignored: " + reason);
    }

    RunDetails addTo(RunDetails details) {
        return never
                ? details.with(RunDetails.RETRY, RunDetails.NEVER)
                : at.map(time -> details.with(RunDetails.RETRY_AT, Rfc3339.format(time)))
                        .orElse(details);
    }
}
