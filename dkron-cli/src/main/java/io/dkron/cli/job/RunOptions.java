package io.dkron.cli.job;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options that say what a run works for. The server checks their values. */
final class RunOptions {
    @Option(
            names = {"-p", "--param"},
            paramLabel = "<name=value>",
            description = "value of one of the job's parameters; can be repeated")
    private List<String> params = new ArrayList<>();

    @Option(
            names = "--at",
            paramLabel = "<time>",
            description = "instant that the run works for, such as 2026-01-02T03:00:00Z; it still starts now")
    private Optional<String> at = Optional.empty();

    @Option(names = "--alone", description = "start none of the jobs that follow this one")
    private boolean alone;

    boolean alone() {
        return alone;
    }

    /**
     * The fields of the request's body.
     *
     * @param wrong makes a usage error
     */
    Map<String, Object> body(Function<String, ? extends RuntimeException> wrong) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (String param : params) {
            String[] parts = param.split("=", 2);
            if (parts.length < 2 || parts[0].isEmpty()) {
                throw wrong.apply("--param: must be NAME=VALUE, not \"" + param + "\"");
            }
            if (values.put(parts[0], parts[1]) != null) {
                throw wrong.apply("--param: " + parts[0] + " is given twice");
            }
        }
        Map<String, Object> body = new LinkedHashMap<>();
        if (!values.isEmpty()) {
            body.put("params", values);
        }
        at.ifPresent(time -> body.put("at", time));
        if (alone) {
            body.put("alone", true);
        }
        return body;
    }
}
