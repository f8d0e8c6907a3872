package io.dkron.core.config;

import io.dkron.core.problem.Problems;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where OpenTelemetry's data go, by OTLP over gRPC. */
public record Collector(HostPort address, boolean tls) {
    private static final int PORT = 4317;

    /** Empty if {@code otel-endpoint} is not set, or wrong. */
    public static Optional<Collector> of(Settings settings) {
        Matcher form = Pattern.compile("(?i)(?:http(s)?://)?([^/@\\s]+)/?")
                .matcher(settings.string(Setting.OTEL_ENDPOINT).strip());
        return form.matches()
                ? HostPort.parse(form.group(2), PORT)
                        .filter(address -> !address.host().isEmpty())
                        .map(address -> new Collector(address, form.group(1) != null))
                : Optional.empty();
    }

    static void check(Settings settings, Problems problems, Function<Setting, String> origin) {
        problems.unless(
                settings.string(Setting.OTEL_ENDPOINT).isEmpty() || of(settings).isPresent(),
                origin.apply(Setting.OTEL_ENDPOINT),
                "must be host:port, or https://host:port, of OTLP over gRPC");
        problems.unless(
                !settings.bool(Setting.OTEL_OUTPUTS)
                        || !settings.string(Setting.OTEL_ENDPOINT).isEmpty(),
                origin.apply(Setting.OTEL_OUTPUTS),
                "needs otel-endpoint");
        problems.unless(
                settings.duration(Setting.METRICS_INTERVAL).toSeconds() >= 1,
                origin.apply(Setting.METRICS_INTERVAL),
                "must be 1s or more");
    }
}
