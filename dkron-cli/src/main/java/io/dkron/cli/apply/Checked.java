package io.dkron.cli.apply;

import io.dkron.cli.file.JobSource;
import java.util.List;

/**
 * A job that the server accepts.
 *
 * @param definition as the server would store it
 * @param schedule the next firings as JSON, from the API's {@code validate}
 * @param zone the time zone of its schedule, which may be that of the server
 * @param warnings the server's warnings about the job
 */
public record Checked(JobSource source, Definition definition, String schedule, String zone, List<String> warnings) {
    public Checked {
        warnings = List.copyOf(warnings);
    }
}
