package io.dkron.agent.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.execution.Execution;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.SeverityNumber;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.resource.v1.Resource;
import io.opentelemetry.proto.trace.v1.Status;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Puts spans, outputs and metrics of one node into the messages of OTLP. Immutable. */
final class OtlpMessages {
    private static final int LONGEST_OUTPUT = 64 << 10;
    private static final AggregationTemporality SINCE_START = AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE;

    private final Resource node;
    private final long started = nanos(Instant.now());

    OtlpMessages(String name, String version) {
        node = Resource.newBuilder()
                .addAllAttributes(attributes(
                        Map.of("service.name", "dkron", "service.instance.id", name, "service.version", version)))
                .build();
    }

    static io.opentelemetry.proto.trace.v1.Span span(Span span) {
        var out = io.opentelemetry.proto.trace.v1.Span.newBuilder()
                .setName(span.name())
                .setKind(io.opentelemetry.proto.trace.v1.Span.SpanKind.SPAN_KIND_INTERNAL)
                .setTraceId(ByteString.copyFrom(span.id().trace()))
                .setSpanId(ByteString.copyFrom(span.id().span()))
                .setStartTimeUnixNano(nanos(span.start()))
                .setEndTimeUnixNano(Math.max(nanos(span.start()), nanos(span.end())))
                .addAllAttributes(attributes(Map.of("dkron.job", span.id().job().value())))
                .addAllAttributes(attributes(span.attributes()));
        span.parent().ifPresent(parent -> out.setParentSpanId(ByteString.copyFrom(parent.span())));
        if (!span.error().isEmpty()) {
            out.getStatusBuilder().setCode(Status.StatusCode.STATUS_CODE_ERROR).setMessage(span.error());
        }
        return out.build();
    }

    static LogRecord output(Execution ended) {
        SpanId run = Span.runId(ended.job(), ended.group(), ended.id());
        return LogRecord.newBuilder()
                .setTimeUnixNano(nanos(ended.finishedAt().orElseThrow()))
                .setTraceId(ByteString.copyFrom(run.trace()))
                .setSpanId(ByteString.copyFrom(run.span()))
                .setSeverityNumber(
                        ended.success() ? SeverityNumber.SEVERITY_NUMBER_INFO : SeverityNumber.SEVERITY_NUMBER_ERROR)
                .setBody(text(new String(ended.output().end(LONGEST_OUTPUT).bytes(), UTF_8)))
                .addAllAttributes(attributes(Map.of(
                        "dkron.job",
                        ended.job().value(),
                        "dkron.execution",
                        ended.id().toString(),
                        "dkron.node",
                        ended.node())))
                .build();
    }

    ExportTraceServiceRequest traces(List<io.opentelemetry.proto.trace.v1.Span> spans) {
        var request = ExportTraceServiceRequest.newBuilder();
        request.addResourceSpansBuilder()
                .setResource(node)
                .addScopeSpansBuilder()
                .addAllSpans(spans);
        return request.build();
    }

    ExportLogsServiceRequest logs(List<LogRecord> records) {
        var request = ExportLogsServiceRequest.newBuilder();
        request.addResourceLogsBuilder().setResource(node).addScopeLogsBuilder().addAllLogRecords(records);
        return request.build();
    }

    ExportMetricsServiceRequest metrics(MetricSet metrics, Instant now) {
        var request = ExportMetricsServiceRequest.newBuilder();
        var scope = request.addResourceMetricsBuilder().setResource(node).addScopeMetricsBuilder();
        metrics.all().stream()
                .filter(metric -> !metric.samples().isEmpty())
                .forEach(metric -> scope.addMetrics(metric(metric, nanos(now))));
        return request.build();
    }

    private Metric metric(MetricSet.Metric metric, long now) {
        Metric.Builder out = Metric.newBuilder().setName(metric.name()).setDescription(metric.help());
        switch (metric.kind()) {
            case GAUGE -> out.getGaugeBuilder().addAllDataPoints(numbers(metric, now));
            case COUNTER ->
                out.getSumBuilder()
                        .setIsMonotonic(true)
                        .setAggregationTemporality(SINCE_START)
                        .addAllDataPoints(numbers(metric, now));
            case HISTOGRAM ->
                out.getHistogramBuilder().setAggregationTemporality(SINCE_START).addDataPoints(histogram(metric, now));
        }
        return out.build();
    }

    private List<NumberDataPoint> numbers(MetricSet.Metric metric, long now) {
        return metric.samples().stream()
                .map(sample -> NumberDataPoint.newBuilder()
                        .setStartTimeUnixNano(started)
                        .setTimeUnixNano(now)
                        .setAsDouble(sample.value().doubleValue())
                        .addAllAttributes(attributes(sample.labels()))
                        .build())
                .toList();
    }

    private HistogramDataPoint histogram(MetricSet.Metric metric, long now) {
        var out = HistogramDataPoint.newBuilder().setStartTimeUnixNano(started).setTimeUnixNano(now);
        for (MetricSet.Sample sample : metric.samples()) {
            if (sample.name().endsWith("_sum")) {
                out.setSum(sample.value().doubleValue());
            } else if (sample.labels().containsKey("le")) {
                out.addBucketCounts(sample.value().longValue() - out.getCount())
                        .setCount(sample.value().longValue());
                Optional.of(sample.labels().get("le"))
                        .filter(bound -> !bound.equals("+Inf"))
                        .ifPresent(bound -> out.addExplicitBounds(Double.parseDouble(bound)));
            }
        }
        return out.build();
    }

    private static List<KeyValue> attributes(Map<String, String> all) {
        return all.entrySet().stream()
                .map(each -> KeyValue.newBuilder()
                        .setKey(each.getKey())
                        .setValue(text(each.getValue()))
                        .build())
                .toList();
    }

    private static AnyValue text(String text) {
        return AnyValue.newBuilder().setStringValue(text).build();
    }

    private static long nanos(Instant time) {
        return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
    }
}
