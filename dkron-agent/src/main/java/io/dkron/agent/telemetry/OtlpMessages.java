package io.dkron.agent.telemetry;

import static io.opentelemetry.sdk.metrics.data.AggregationTemporality.CUMULATIVE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.execution.Execution;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.logs.Severity;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.logs.data.LogRecordData;
import io.opentelemetry.sdk.metrics.data.DoublePointData;
import io.opentelemetry.sdk.metrics.data.GaugeData;
import io.opentelemetry.sdk.metrics.data.HistogramData;
import io.opentelemetry.sdk.metrics.data.HistogramPointData;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.metrics.data.SumData;
import io.opentelemetry.sdk.metrics.internal.data.ImmutableMetricData;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Puts spans, outputs and metrics of one node into OpenTelemetry's data model. No tracer is used, since the ids of spans
 * are derived and their times are known only afterwards. Immutable.
 */
final class OtlpMessages {
    private static final int LONGEST_OUTPUT = 64 << 10;
    /** Bytes of ids, times and attributes of a span or log record, roughly. */
    private static final int OVERHEAD = 250;

    private static final InstrumentationScopeInfo SCOPE = InstrumentationScopeInfo.create("dkron");

    private final Resource node;
    private final long started = nanos(Instant.now());

    /** @param configured attributes that add to the node's own, or replace them */
    OtlpMessages(String name, String version, Resource configured) {
        node = Resource.create(attributes(
                        Map.of("service.name", "dkron", "service.instance.id", name, "service.version", version)))
                .merge(configured);
    }

    SpanData span(Span span) {
        return new FinishedSpan(node, span);
    }

    LogRecordData output(Execution ended) {
        return new OutputRecord(
                node,
                Span.runId(ended.job(), ended.group(), ended.id()),
                nanos(ended.finishedAt().orElseThrow()),
                ended.success() ? Severity.INFO : Severity.ERROR,
                new String(ended.output().end(LONGEST_OUTPUT).bytes(), UTF_8),
                attributes(Map.of(
                        "dkron.job",
                        ended.job().value(),
                        "dkron.execution",
                        ended.id().toString(),
                        "dkron.node",
                        ended.node())));
    }

    static int size(SpanData span) {
        return OVERHEAD
                + span.getName().length()
                + span.getStatus().getDescription().length();
    }

    static int size(LogRecordData output) {
        return OVERHEAD + output.getBodyValue().asString().length();
    }

    List<MetricData> metrics(MetricSet metrics, Instant now) {
        return metrics.all().stream()
                .filter(metric -> !metric.samples().isEmpty())
                .map(metric -> metric(metric, nanos(now)))
                .toList();
    }

    private MetricData metric(MetricSet.Metric metric, long now) {
        String name = metric.name();
        String help = metric.help();
        return switch (metric.kind()) {
            case GAUGE ->
                ImmutableMetricData.createDoubleGauge(
                        node, SCOPE, name, help, "", GaugeData.createDoubleGaugeData(numbers(metric, now)));
            case COUNTER ->
                ImmutableMetricData.createDoubleSum(
                        node,
                        SCOPE,
                        name,
                        help,
                        "",
                        SumData.createDoubleSumData(true, CUMULATIVE, numbers(metric, now)));
            case HISTOGRAM ->
                ImmutableMetricData.createDoubleHistogram(
                        node, SCOPE, name, help, "", HistogramData.create(CUMULATIVE, List.of(histogram(metric, now))));
        };
    }

    private List<DoublePointData> numbers(MetricSet.Metric metric, long now) {
        return metric.samples().stream()
                .map(sample -> DoublePointData.create(
                        started,
                        now,
                        attributes(sample.labels()),
                        sample.value().doubleValue(),
                        List.of()))
                .toList();
    }

    private HistogramPointData histogram(MetricSet.Metric metric, long now) {
        double sum = 0;
        long counted = 0;
        List<Double> bounds = new ArrayList<>();
        List<Long> counts = new ArrayList<>();
        for (MetricSet.Sample sample : metric.samples()) {
            String bound = sample.labels().get("le");
            if (sample.name().endsWith("_sum")) {
                sum = sample.value().doubleValue();
            } else if (bound != null) {
                counts.add(sample.value().longValue() - counted);
                counted = sample.value().longValue();
                if (!bound.equals("+Inf")) {
                    bounds.add(Double.parseDouble(bound));
                }
            }
        }
        return HistogramPointData.create(started, now, Attributes.empty(), sum, false, 0, false, 0, bounds, counts);
    }

    private static Attributes attributes(Map<String, String> all) {
        AttributesBuilder builder = Attributes.builder();
        all.forEach(builder::put);
        return builder.build();
    }

    private static SpanContext context(SpanId id) {
        HexFormat hex = HexFormat.of();
        return SpanContext.create(
                hex.formatHex(id.trace()), hex.formatHex(id.span()), TraceFlags.getSampled(), TraceState.getDefault());
    }

    private static long nanos(Instant time) {
        return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
    }

    @SuppressWarnings("deprecation") // the interface still requires the old form of the scope
    private record FinishedSpan(Resource node, Span span) implements SpanData {
        @Override
        public String getName() {
            return span.name();
        }

        @Override
        public SpanKind getKind() {
            return SpanKind.INTERNAL;
        }

        @Override
        public SpanContext getSpanContext() {
            return context(span.id());
        }

        @Override
        public SpanContext getParentSpanContext() {
            return span.parent().map(OtlpMessages::context).orElse(SpanContext.getInvalid());
        }

        @Override
        public StatusData getStatus() {
            return span.error().isEmpty() ? StatusData.unset() : StatusData.create(StatusCode.ERROR, span.error());
        }

        @Override
        public long getStartEpochNanos() {
            return nanos(span.start());
        }

        @Override
        public long getEndEpochNanos() {
            return Math.max(nanos(span.start()), nanos(span.end()));
        }

        @Override
        public Attributes getAttributes() {
            return attributes(span.attributes()).toBuilder()
                    .put("dkron.job", span.id().job().value())
                    .build();
        }

        @Override
        public int getTotalAttributeCount() {
            return getAttributes().size();
        }

        @Override
        public List<EventData> getEvents() {
            return List.of();
        }

        @Override
        public int getTotalRecordedEvents() {
            return 0;
        }

        @Override
        public List<LinkData> getLinks() {
            return List.of();
        }

        @Override
        public int getTotalRecordedLinks() {
            return 0;
        }

        @Override
        public boolean hasEnded() {
            return true;
        }

        /** Always the same instance: the exporter groups spans by its identity. */
        @Override
        public InstrumentationScopeInfo getInstrumentationScopeInfo() {
            return SCOPE;
        }

        @Override
        public io.opentelemetry.sdk.common.InstrumentationLibraryInfo getInstrumentationLibraryInfo() {
            return io.opentelemetry.sdk.common.InstrumentationLibraryInfo.create(SCOPE.getName(), null);
        }

        @Override
        public Resource getResource() {
            return node;
        }
    }

    @SuppressWarnings("deprecation") // the interface still requires the old form of the body
    private record OutputRecord(
            Resource node, SpanId run, long nanos, Severity severity, String text, Attributes labels)
            implements LogRecordData {
        @Override
        public Resource getResource() {
            return node;
        }

        @Override
        public InstrumentationScopeInfo getInstrumentationScopeInfo() {
            return SCOPE;
        }

        @Override
        public long getTimestampEpochNanos() {
            return nanos;
        }

        @Override
        public long getObservedTimestampEpochNanos() {
            return nanos;
        }

        @Override
        public SpanContext getSpanContext() {
            return context(run);
        }

        @Override
        public Severity getSeverity() {
            return severity;
        }

        @Override
        public String getSeverityText() {
            return severity.name();
        }

        @Override
        public io.opentelemetry.sdk.logs.data.Body getBody() {
            return io.opentelemetry.sdk.logs.data.Body.string(text);
        }

        @Override
        public Attributes getAttributes() {
            return labels;
        }

        @Override
        public int getTotalAttributeCount() {
            return labels.size();
        }

        @Override
        public String toString() {
            return "OutputRecord[" + run + "]";
        }
    }
}
