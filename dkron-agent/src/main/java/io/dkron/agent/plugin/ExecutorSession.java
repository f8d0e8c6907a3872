package io.dkron.agent.plugin;

import io.dkron.agent.executor.call.CallRun;
import io.dkron.agent.plugin.wire.ConnInfo;
import io.dkron.agent.plugin.wire.ExecuteRequest;
import io.dkron.agent.plugin.wire.ExecuteResponse;
import io.dkron.agent.plugin.wire.ExecutorServiceGrpc;
import io.dkron.agent.plugin.wire.GRPCBrokerGrpc;
import io.dkron.agent.plugin.wire.GRPCControllerGrpc;
import io.dkron.agent.plugin.wire.GRPCStdioGrpc;
import io.dkron.agent.plugin.wire.Nothing;
import io.dkron.agent.plugin.wire.StatusHelperServiceGrpc;
import io.dkron.agent.plugin.wire.StatusUpdateResponse;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.execution.RunOrder;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The gRPC connection to an executor plug-in of any generation. Safe for many threads. */
final class ExecutorSession implements PluginSupervisor.Session {
    private static final Logger LOG = System.getLogger(ExecutorSession.class.getName());
    /** Of Dkron from 4.0.9, from 2.0, and 1.x. */
    private static final List<String> EXECUTORS =
            List.of("types.v1.ExecutorService", "types.Executor", "dkron.Executor");

    private static final List<String> STATUS = List.of("types.v1.StatusHelperService", "types.StatusHelper");
    private static final int LARGEST_ANSWER =
            (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 16);

    private final PluginProcess process;
    private final MultiThreadIoEventLoopGroup loop;
    private final ManagedChannel channel;
    private final StreamObserver<ConnInfo> offers;
    private final AtomicInteger ids = new AtomicInteger();
    private volatile int generation;

    ExecutorSession(PluginProcess process) throws IOException {
        this.process = process;
        SocketAddress address = process.address("grpc");
        loop = new MultiThreadIoEventLoopGroup(1, DaemonThreads.named("dkron-plugin-io"), NioIoHandler.newFactory());
        channel = NettyChannelBuilder.forAddress(address)
                .channelType(
                        address instanceof UnixDomainSocketAddress
                                ? NioDomainSocketChannel.class
                                : NioSocketChannel.class,
                        address.getClass())
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .eventLoopGroup(loop)
                .overrideAuthority("plugin")
                .usePlaintext()
                .idleTimeout(Long.MAX_VALUE, TimeUnit.DAYS) // a cleaner may have removed the socket to connect to
                .maxInboundMessageSize(LARGEST_ANSWER)
                .build();
        offers = GRPCBrokerGrpc.newStub(channel).withWaitForReady().startStream(optional(offer -> {}));
        GRPCStdioGrpc.newStub(channel)
                .streamStdio(
                        Nothing.getDefaultInstance(),
                        optional(printed -> process.log(printed.getData().toStringUtf8())));
    }

    /** Returns at once; the run ends with the answer. */
    void execute(CallRun run) {
        int id = ids.incrementAndGet();
        Path socket = process.sockets().resolve("status-" + id);
        StreamedOutput output = new StreamedOutput(run::print);
        Server status = listen(socket, output);
        Context.CancellableContext call = Context.ROOT.withCancellation();
        run.aborting(() -> {
            call.close();
            status.shutdownNow();
            socket.toFile().delete(); // else it goes with its folder
        });
        synchronized (offers) {
            offers.onNext(ConnInfo.newBuilder()
                    .setServiceId(id)
                    .setNetwork("unix")
                    .setAddress(socket.toString())
                    .build());
        }
        RunOrder order = run.context().order();
        ExecuteRequest request = ExecuteRequest.newBuilder()
                .setJobName(order.job().value())
                .putAllConfig(ProgramExecutor.config(order))
                .putAllVariables(order.variables().environment())
                .setStatusServer(id)
                .build();
        call.run(() -> call(generation, request, run, output));
    }

    private void call(int tried, ExecuteRequest request, CallRun run, StreamedOutput output) {
        var method = ExecutorServiceGrpc.getExecuteMethod().toBuilder()
                .setFullMethodName(EXECUTORS.get(tried) + "/Execute")
                .build();
        Consumer<ExecuteResponse> answered = answer -> {
            generation = tried;
            output.answer(answer.getOutput());
            if (answer.getError().isEmpty()) {
                run.succeed();
            } else {
                run.fail(answer.getError());
            }
        };
        ClientCalls.asyncUnaryCall(
                channel.newCall(method, CallOptions.DEFAULT), request, new Answers<>(answered, failure -> {
                    if (Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                            && tried + 1 < EXECUTORS.size()) {
                        call(tried + 1, request, run, output);
                    } else {
                        var unused = process.endedOr(failure.getMessage())
                                .thenAcceptAsync(
                                        why -> run.fail("the plug-in gave no result: " + why),
                                        run.context().workers());
                    }
                }));
    }

    private Server listen(Path socket, StreamedOutput output) {
        NettyServerBuilder server = NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                .channelType(NioServerDomainSocketChannel.class)
                .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop);
        for (String service : STATUS) {
            var method = StatusHelperServiceGrpc.getUpdateMethod().toBuilder()
                    .setFullMethodName(service + "/Update")
                    .build();
            server.addService(ServerServiceDefinition.builder(service)
                    .addMethod(method, ServerCalls.asyncUnaryCall((update, answer) -> {
                        output.part(update.getOutput());
                        answer.onNext(StatusUpdateResponse.getDefaultInstance());
                        answer.onCompleted();
                    }))
                    .build());
        }
        try {
            return server.build().start();
        } catch (IOException e) {
            throw new UncheckedIOException("no socket for the output: " + e.getMessage(), e);
        }
    }

    @Override
    public void quit() {
        GRPCControllerGrpc.newStub(channel).shutdown(Nothing.getDefaultInstance(), optional(done -> {}));
    }

    @Override
    public void close() {
        channel.shutdownNow();
        var unused = loop.shutdownGracefully();
    }

    private static <T> StreamObserver<T> optional(Consumer<T> each) {
        return new Answers<>(each, failure -> LOG.log(Level.DEBUG, "optional service of a plug-in ended", failure));
    }

    private record Answers<T>(Consumer<T> each, Consumer<Throwable> failed) implements StreamObserver<T> {
        @Override
        public void onNext(T answer) {
            each.accept(answer);
        }

        @Override
        public void onError(Throwable failure) {
            failed.accept(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
