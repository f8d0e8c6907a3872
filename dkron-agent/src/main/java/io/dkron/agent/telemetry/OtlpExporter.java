package io.dkron.agent.telemetry;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.config.Collector;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.execution.Execution;
import io.dkron.core.notification.HttpHeader;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.opentelemetry.proto.collector.logs.v1.LogsServiceGrpc;
import io.opentelemetry.proto.collector.metrics.v1.MetricsServiceGrpc;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import io.opentelemetry.proto.logs.v1.LogRecord;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Sends to a collector. Spans and outputs wait while it is away, each kind in a 128th of the heap. Safe for many threads. */
final class OtlpExporter implements Traces {
    private static final Logger LOG = System.getLogger(OtlpExporter.class.getName());
    private static final long ROOM = Runtime.getRuntime().maxMemory() / 128;
    private static final int SECONDS = 5;
    private static final Set<Status.Code> PASSING =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.ABORTED, Status.Code.CANCELLED);

    private final OtlpMessages messages;
    private final ManagedChannel channel;
    private final boolean withOutputs;
    private final Backlog<io.opentelemetry.proto.trace.v1.Span> spans = new Backlog<>(ROOM);
    private final Backlog<LogRecord> outputs = new Backlog<>(ROOM);
    private final RateLimitedLog rarely = new RateLimitedLog(System::nanoTime);
    private long dropped;

    OtlpExporter(Collector to, Settings settings, OtlpMessages messages) {
        this.messages = messages;
        withOutputs = settings.bool(Setting.OTEL_OUTPUTS);
        Metadata headers = new Metadata();
        settings.list(Setting.OTEL_HEADERS).stream()
                .flatMap(text -> HttpHeader.parse(text).stream())
                .forEach(header ->
                        headers.put(Metadata.Key.of(header.name(), Metadata.ASCII_STRING_MARSHALLER), header.value()));
        ManagedChannelBuilder<?> builder = NettyChannelBuilder.forAddress(
                        to.address().host(), to.address().port())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
        channel = (to.tls() ? builder : builder.usePlaintext()).build();
    }

    @Override
    public void add(Span span) {
        spans.add(OtlpMessages.span(span));
    }

    @Override
    public void output(Execution ended) {
        if (withOutputs && ended.output().size() > 0) {
            outputs.add(OtlpMessages.output(ended));
        }
    }

    synchronized void flush() {
        spans.send(batch -> settled(
                "traces",
                () -> TraceServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
                        .export(messages.traces(batch))));
        outputs.send(batch -> settled(
                "logs",
                () -> LogsServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
                        .export(messages.logs(batch))));
        dropped += spans.takeDropped() + outputs.takeDropped();
        if (dropped > 0 && rarely.allows("dropped")) {
            LOG.log(Level.WARNING, "spans or outputs dropped, too many wait count=" + dropped);
            dropped = 0;
        }
    }

    void send(MetricSet metrics) {
        channel.resetConnectBackoff(); // which grows to minutes
        settled(
                "metrics",
                () -> MetricsServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
                        .export(messages.metrics(metrics, Instant.now())));
    }

    /** @return false if another try may help */
    private boolean settled(String signal, Runnable call) {
        try {
            call.run();
            return true;
        } catch (StatusRuntimeException e) {
            if (rarely.allows(signal)) {
                // Many receivers take only traces.
                boolean unwanted = signal.equals("metrics") && e.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
                String reason = e.getMessage()
                        + (e.getCause() == null ? "" : ": " + e.getCause().getMessage());
                LOG.log(
                        unwanted ? Level.DEBUG : Level.WARNING,
                        "telemetry not sent signal={0} address={1} reason={2}",
                        signal,
                        channel.authority(),
                        VisibleText.quoted(reason));
            }
            return !PASSING.contains(e.getStatus().getCode());
        }
    }

    void close() {
        flush();
        channel.shutdownNow();
    }
}
