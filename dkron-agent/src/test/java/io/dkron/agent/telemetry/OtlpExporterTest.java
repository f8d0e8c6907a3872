package io.dkron.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.dkron.agent.metrics.MetricSet;
import io.dkron.agent.pem.Pem;
import io.dkron.core.config.Settings;
import io.dkron.core.job.JobName;
import io.dkron.core.store.TestCa;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.proto.collector.trace.v1.ExportTracePartialSuccess;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The exporters against collectors of the test, which decode with OTLP's own messages. */
@Tag("system")
class OtlpExporterTest {
    private static final InetSocketAddress LOCAL = new InetSocketAddress("127.0.0.1", 0);
    private static final String ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private static final SpanId ID = SpanId.firing(new JobName("nightly"), 7);
    private static final Span SPAN =
            new Span("job nightly", ID, Optional.empty(), Instant.EPOCH, Instant.EPOCH, Map.of(), "");
    private static final ExportTraceServiceResponse PARTIAL = ExportTraceServiceResponse.newBuilder()
            .setPartialSuccess(
                    ExportTracePartialSuccess.newBuilder().setRejectedSpans(1).setErrorMessage("too old"))
            .build();

    private record Request(String path, Headers headers, byte[] body) {}

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final List<Runnable> cleanups = new CopyOnWriteArrayList<>();
    private final Logger logger = Logger.getLogger(OtlpExporter.class.getPackageName());
    private volatile byte[] response = new byte[0];

    @BeforeEach
    void captureLog() {
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord line) {
                logged.add(line.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        logger.addHandler(handler);
        cleanups.add(() -> logger.removeHandler(handler));
    }

    @AfterEach
    void cleanUp() {
        cleanups.forEach(Runnable::run);
    }

    private String collector(HttpServer server) {
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(new Request(
                        exchange.getRequestURI().getPath(),
                        exchange.getRequestHeaders(),
                        exchange.getRequestBody().readAllBytes()));
                exchange.sendResponseHeaders(
                        Optional.ofNullable(statuses.poll()).orElse(200), 0);
                exchange.getResponseBody().write(response);
            }
        });
        server.start();
        cleanups.add(() -> server.stop(0));
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    private String collector() throws IOException {
        return collector(HttpServer.create(LOCAL, 0));
    }

    private static Settings settings(Map<String, String> given) {
        return Settings.from(name -> Optional.ofNullable(given.get(name.substring("dkron.".length()))))
                .orThrow();
    }

    private OtlpExporter exporter(Map<String, String> settings, Map<String, String> environment) {
        OtlpExporter exporter = OtlpConfig.of(settings(settings), environment)
                .flatMap(config -> OtlpExporter.open(config, "n1", "1"))
                .orElseThrow(() -> new AssertionError(logged));
        cleanups.add(0, exporter::close);
        return exporter;
    }

    private static void sendSpan(OtlpExporter exporter) {
        exporter.add(SPAN);
        exporter.flush();
    }

    @Test
    void theVariablesAloneConfigureHttp() throws IOException {
        OtlpExporter exporter = exporter(
                Map.of(),
                Map.of(
                        ENDPOINT,
                        collector(),
                        "OTEL_EXPORTER_OTLP_PROTOCOL",
                        "http/protobuf",
                        "OTEL_EXPORTER_OTLP_HEADERS",
                        "api-key=a%20b",
                        "OTEL_SERVICE_NAME",
                        "cron",
                        "OTEL_RESOURCE_ATTRIBUTES",
                        "team=ops"));
        sendSpan(exporter);
        exporter.send(new MetricSet().single(MetricSet.Kind.GAUGE, "dkron_x", "", 2));

        assertThat(requests).extracting(Request::path).containsExactly("/v1/traces", "/v1/metrics");
        assertThat(requests.get(0).headers().get("api-key")).containsExactly("a b");
        var spans = ExportTraceServiceRequest.parseFrom(requests.get(0).body()).getResourceSpans(0);
        assertThat(spans.getResource().getAttributesList())
                .extracting(each -> each.getKey() + "=" + each.getValue().getStringValue())
                .contains("service.name=cron", "service.instance.id=n1", "team=ops");
        assertThat(ID.traceParent())
                .contains(HexFormat.of()
                        .formatHex(
                                spans.getScopeSpans(0).getSpans(0).getSpanId().toByteArray()));
    }

    @Test
    void theSpansOfABatchShareOneScope() throws IOException {
        OtlpExporter exporter = exporter(Map.of("otel-endpoint", collector() + "/otlp"), Map.of());
        exporter.add(SPAN);
        sendSpan(exporter);

        var sent = ExportTraceServiceRequest.parseFrom(requests.get(0).body());
        assertThat(sent.getResourceSpans(0).getScopeSpans(0).getSpansCount()).isEqualTo(2);
    }

    @Test
    void settingsWinAndTheKeyOfAnotherCollectorIsNotSent() throws IOException {
        String url = collector();
        sendSpan(exporter(
                Map.of("otel-endpoint", url + "/otlp"),
                Map.of(ENDPOINT, url + "/other", "OTEL_EXPORTER_OTLP_HEADERS", "api-key=other")));
        sendSpan(exporter(
                Map.of("otel-endpoint", url + "/otlp", "otel-headers", "Api-Key: a+b=%"),
                Map.of("OTEL_EXPORTER_OTLP_TRACES_HEADERS", "api-key=other")));

        assertThat(requests).extracting(Request::path).containsOnly("/otlp/v1/traces");
        assertThat(requests)
                .extracting(request -> request.headers().getFirst("api-key"))
                .containsExactly(null, "a+b=%");
    }

    @Test
    void aBatchWaitsWhileTheCollectorIsUnavailableAndIsDroppedIfRefused() throws IOException {
        OtlpExporter exporter = exporter(
                Map.of("otel-endpoint", collector(), "otel-protocol", "http/protobuf"),
                Map.of("OTEL_JAVA_EXPORTER_OTLP_RETRY_DISABLED", "true"));
        statuses.addAll(List.of(503, 400));
        sendSpan(exporter);
        exporter.flush();
        exporter.flush();

        assertThat(requests).hasSize(2);
        assertThat(logged).singleElement().asString().contains("telemetry not sent signal=traces", "HTTP 503");
    }

    @Test
    void aPartialSuccessOverHttpIsLoggedAndNotRepeated() throws IOException {
        response = PARTIAL.toByteArray();
        OtlpExporter exporter = exporter(Map.of("otel-endpoint", collector() + "/otlp"), Map.of());
        sendSpan(exporter);
        exporter.flush();

        assertThat(requests).hasSize(1);
        assertThat(logged).singleElement().asString().contains("partly accepted rejected=1", "too old");
    }

    @Test
    void grpcIsRetriedAndItsPartialSuccessIsLogged() throws IOException {
        List<ExportTraceServiceRequest> received = new CopyOnWriteArrayList<>();
        Server server = NettyServerBuilder.forAddress(LOCAL)
                .addService(new TraceServiceGrpc.TraceServiceImplBase() {
                    @Override
                    public void export(
                            ExportTraceServiceRequest request, StreamObserver<ExportTraceServiceResponse> to) {
                        received.add(request);
                        if (received.size() == 1) {
                            to.onError(Status.UNAVAILABLE.asException());
                        } else {
                            to.onNext(PARTIAL);
                            to.onCompleted();
                        }
                    }
                })
                .build()
                .start();
        cleanups.add(server::shutdownNow);
        sendSpan(exporter(
                Map.of("otel-endpoint", "127.0.0.1:" + server.getPort()),
                Map.of("OTEL_EXPORTER_OTLP_TIMEOUT", "60000")));

        assertThat(received).hasSize(2);
        assertThat(logged).singleElement().asString().contains("partly accepted rejected=1", "too old");
    }

    @Test
    void anOwnAuthorityIsTrustedOnlyIfNamed(@TempDir Path directory) throws Exception {
        TestCa authority = new TestCa(directory, "ours");
        TestCa.Issued issued = authority.issue("collector");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {Pem.identity(issued.certificate(), issued.key())}, null, null);
        HttpsServer server = HttpsServer.create(LOCAL, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        String url = collector(server) + "/otlp";

        sendSpan(exporter(Map.of("otel-endpoint", url), Map.of()));
        assertThat(requests).isEmpty();
        sendSpan(exporter(
                Map.of(
                        "otel-endpoint",
                        url,
                        "otel-ca-file",
                        authority.certificate().toString()),
                Map.of()));
        assertThat(requests).hasSize(1);
    }

    @Test
    void anInvalidVariableIsLoggedAndTurnsTelemetryOff() throws IOException {
        Map<String, String> environment = Map.of(ENDPOINT, collector(), "OTEL_EXPORTER_OTLP_PROTOCOL", "http/json");
        try (Telemetry telemetry = Telemetry.of(settings(Map.of()), environment, "n1", "1")) {
            assertThat(telemetry.traces().on()).isFalse();
        }
        assertThat(logged).singleElement().asString().contains("telemetry is off", "http/json");
    }

    @Test
    void variablesTurnSignalsOff() {
        Settings settings = settings(Map.of("otel-endpoint", "127.0.0.1"));
        assertThat(OtlpConfig.of(settings(Map.of()), Map.of("OTEL_SERVICE_NAME", "x")))
                .isEmpty();
        assertThat(OtlpConfig.of(settings, Map.of("OTEL_SDK_DISABLED", "true"))).isEmpty();
        assertThat(OtlpConfig.of(settings, Map.of("OTEL_METRICS_EXPORTER", "none"))
                        .orElseThrow()
                        .signals())
                .containsExactly("traces");
    }

    @ParameterizedTest
    @CsvSource({
        "collector, http://collector:4317,",
        "https://collector/, https://collector:4317,",
        "[::1]:9, http://[::1]:9,",
        "http://collector:4318, http://collector:4318, http/protobuf",
        "https://collector/a/b/, https://collector:443/a/b, http/protobuf"
    })
    void theEndpointImpliesPortAndProtocol(String given, String url, String protocol) {
        OtlpConfig config = OtlpConfig.of(settings(Map.of("otel-endpoint", given)), Map.of())
                .orElseThrow();
        assertThat(config.endpoint("traces")).isEqualTo(url);
        assertThat(config.properties().get("otel.exporter.otlp.traces.protocol"))
                .isEqualTo(protocol);
    }
}
