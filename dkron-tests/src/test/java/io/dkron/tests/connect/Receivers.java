package io.dkron.tests.connect;

import com.sun.net.httpserver.HttpServer;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.opentelemetry.proto.collector.logs.v1.LogsServiceGrpc;
import io.opentelemetry.proto.collector.metrics.v1.MetricsServiceGrpc;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.resource.v1.Resource;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A collector of OTLP and a webhook, which keep what they get. */
final class Receivers implements AutoCloseable {
    /** With the node that sent each. */
    final Map<Span, String> spans = new ConcurrentHashMap<>();

    final List<LogRecord> logs = new CopyOnWriteArrayList<>();
    /** Node and name. */
    final Set<String> metrics = ConcurrentHashMap.newKeySet();

    final List<String> traceParents = new CopyOnWriteArrayList<>();
    private final Server collector;
    private final HttpServer webhook = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

    Receivers() throws IOException {
        collector = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(taking(
                        TraceServiceGrpc.getExportMethod(),
                        sent -> sent.getResourceSpansList()
                                .forEach(of -> of.getScopeSpans(0)
                                        .getSpansList()
                                        .forEach(span -> spans.put(span, node(of.getResource()))))))
                .addService(taking(
                        LogsServiceGrpc.getExportMethod(),
                        sent -> logs.addAll(
                                sent.getResourceLogs(0).getScopeLogs(0).getLogRecordsList())))
                .addService(taking(
                        MetricsServiceGrpc.getExportMethod(),
                        sent -> sent.getResourceMetricsList()
                                .forEach(of -> of.getScopeMetrics(0)
                                        .getMetricsList()
                                        .forEach(metric ->
                                                metrics.add(node(of.getResource()) + " " + metric.getName())))))
                .build()
                .start();
        webhook.createContext("/", exchange -> {
            try (exchange) {
                traceParents.add(exchange.getRequestHeaders().getFirst("traceparent"));
                exchange.sendResponseHeaders(200, -1);
            }
        });
        webhook.start();
    }

    private static <Q, A> ServerServiceDefinition taking(MethodDescriptor<Q, A> method, Consumer<Q> each) {
        return ServerServiceDefinition.builder(method.getServiceName())
                .addMethod(method, ServerCalls.asyncUnaryCall((request, answer) -> {
                    each.accept(request);
                    answer.onNext(method.parseResponse(InputStream.nullInputStream()));
                    answer.onCompleted();
                }))
                .build();
    }

    private static String node(Resource sender) {
        return sender.getAttributesList().stream()
                .filter(each -> each.getKey().equals("service.instance.id"))
                .findFirst()
                .orElseThrow()
                .getValue()
                .getStringValue();
    }

    String collector() {
        return "127.0.0.1:" + collector.getPort();
    }

    String webhook() {
        return "http://127.0.0.1:" + webhook.getAddress().getPort() + "/";
    }

    @Override
    public void close() {
        collector.shutdownNow();
        webhook.stop(0);
    }
}
