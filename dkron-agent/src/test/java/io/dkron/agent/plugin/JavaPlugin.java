package io.dkron.agent.plugin;

import com.google.protobuf.ByteString;
import io.dkron.agent.plugin.wire.ConnInfo;
import io.dkron.agent.plugin.wire.ExecuteRequest;
import io.dkron.agent.plugin.wire.ExecuteResponse;
import io.dkron.agent.plugin.wire.ExecutorServiceGrpc;
import io.dkron.agent.plugin.wire.GRPCBrokerGrpc;
import io.dkron.agent.plugin.wire.StatusHelperServiceGrpc;
import io.dkron.agent.plugin.wire.StatusUpdateRequest;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Does what the plug-in in {@code src/test/go} does. As a processor it repeats a conversation recorded with that one. */
final class JavaPlugin extends GRPCBrokerGrpc.GRPCBrokerImplBase {
    private final Map<Integer, CompletableFuture<String>> offers = new ConcurrentHashMap<>();

    public static void main(String[] arguments) throws Exception {
        switch (arguments[0]) {
            case "dkron-executor-v4" ->
                new JavaPlugin().serve("types.v1.ExecutorService", "types.v1.StatusHelperService");
            case "dkron-executor-v2" -> new JavaPlugin().serve("types.Executor", "types.StatusHelper");
            case "dkron-executor-v1" -> new JavaPlugin().serve("dkron.Executor", "");
            default -> replay();
        }
    }

    private static void replay() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            System.out.println("1|1|tcp|127.0.0.1:" + server.getLocalPort());
            Socket node = server.accept();
            for (String line : Files.readAllLines(Path.of("src/test/go/processor.conversation"))) {
                byte[] bytes = HexFormat.of().parseHex(line.substring(line.indexOf(' ') + 1));
                if (line.startsWith("plugin")) {
                    node.getOutputStream().write(bytes);
                } else if (!Arrays.equals(bytes, node.getInputStream().readNBytes(bytes.length))) {
                    throw new IOException("expected " + line);
                }
            }
        }
    }

    private void serve(String service, String status) throws Exception {
        var method = ExecutorServiceGrpc.getExecuteMethod().toBuilder()
                .setFullMethodName(service + "/Execute")
                .build();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(this)
                .addService(ServerServiceDefinition.builder(service)
                        .addMethod(
                                method,
                                ServerCalls.asyncUnaryCall((request, answer) -> execute(status, request, answer)))
                        .build())
                .build()
                .start();
        System.out.println("1|1|tcp|127.0.0.1:" + server.getPort() + "|grpc|");
        server.awaitTermination();
    }

    private void execute(String status, ExecuteRequest request, StreamObserver<ExecuteResponse> answer) {
        String first = ProcessHandle.current().pid() + "\n";
        if (request.containsConfig("wait")) {
            Context.current().addListener(call -> new File(request.getConfigOrThrow("wait")).mkdir(), Runnable::run);
        }
        if (!status.isEmpty()) {
            ManagedChannel node = Grpc.newChannelBuilder(
                            "unix://" + offer(request.getStatusServer()).join(), InsecureChannelCredentials.create())
                    .overrideAuthority("node")
                    .build();
            var update = StatusHelperServiceGrpc.getUpdateMethod().toBuilder()
                    .setFullMethodName(status + "/Update")
                    .build();
            ClientCalls.blockingUnaryCall(
                    node,
                    update,
                    CallOptions.DEFAULT,
                    StatusUpdateRequest.newBuilder()
                            .setOutput(ByteString.copyFromUtf8(first))
                            .build());
            node.shutdown();
        }
        if (!request.containsConfig("wait")) {
            answer.onNext(ExecuteResponse.newBuilder()
                    .setError(request.getConfigOrDefault("fail", ""))
                    .setOutput(ByteString.copyFromUtf8(
                            first + request.getJobName() + " " + request.getConfigOrDefault("say", "")))
                    .build());
            answer.onCompleted();
        }
    }

    private CompletableFuture<String> offer(int id) {
        return offers.computeIfAbsent(id, any -> new CompletableFuture<>());
    }

    @Override
    public StreamObserver<ConnInfo> startStream(StreamObserver<ConnInfo> answers) {
        return new StreamObserver<>() {
            @Override
            public void onNext(ConnInfo offer) {
                offer(offer.getServiceId()).complete(offer.getAddress());
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        };
    }
}
