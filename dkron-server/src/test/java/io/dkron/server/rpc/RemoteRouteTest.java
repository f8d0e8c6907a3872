package io.dkron.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.rpc.proto.ForwardGrpc;
import io.dkron.agent.rpc.proto.ForwardPart;
import io.dkron.agent.time.LeaderClock;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Receipt;
import io.dkron.core.engine.Request;
import io.dkron.server.service.model.AppliedIndex;
import io.dkron.server.service.route.LaggingAnswers;
import io.dkron.server.service.route.LeaderRoute;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nobody waits for ever: also an error of ours is an answer. */
class RemoteRouteTest {
    private static final Outcome NO_LEADER = new Outcome.NoLeader(Duration.ofSeconds(1));
    /** As the servers of earlier versions refuse a message that they do not know. */
    private static final Status UNKNOWN_COMMAND =
            Status.INVALID_ARGUMENT.withDescription("unknown kind of request; the sender may have a newer version");

    private static final Duration GIVE_UP = Duration.ofSeconds(60);

    private final ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void end() {
        later.shutdownNow();
    }

    @Test
    void anErrorAtTheFirstAttemptIsAnswered() throws Exception {
        assertThat(asked((request, event) -> {
                    throw new IllegalStateException("broken");
                }))
                .isInstanceOfSatisfying(
                        Outcome.Unavailable.class, u -> assertThat(u.reason()).contains("broken"));
    }

    @Test
    void anErrorThatAnAttemptEndsWithIsAnswered() throws Exception {
        assertThat(asked((request, event) -> CompletableFuture.failedStage(new IllegalStateException("broken"))))
                .isInstanceOf(Outcome.Unavailable.class);
    }

    @Test
    void anErrorAtALaterAttemptIsAnswered() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        assertThat(asked((request, event) -> {
                    if (attempts.getAndIncrement() == 0) {
                        return CompletableFuture.completedStage(new Outcome.NoLeader(Duration.ofSeconds(1)));
                    }
                    throw new IllegalStateException("broken");
                }))
                .isInstanceOf(Outcome.Unavailable.class);
        assertThat(attempts).hasValue(2);
    }

    @Test
    void p54ARevocationDoesNotProveThatALostAttemptChangedNothing() throws Exception {
        Outcome revoked = new Outcome.AccessRevoked();
        AtomicInteger attempts = new AtomicInteger();
        LeaderRoute engine = (request, event) -> CompletableFuture.completedStage(
                attempts.incrementAndGet() == 1 ? new Outcome.Unavailable(request.id(), "deposed") : revoked);

        assertThat(asked(engine)).isInstanceOf(Outcome.Unavailable.class);
        assertThat(attempts).hasValue(2);
        assertThat(asked(engine)).isEqualTo(revoked);
    }

    @Test
    void p16RequestsWaitTenSecondsForALeader() {
        AtomicLong nanos = new AtomicLong();
        AtomicInteger attempts = new AtomicInteger();
        RemoteRoute route = route(
                (request, event) -> {
                    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
                    attempts.incrementAndGet();
                    return CompletableFuture.completedStage(NO_LEADER);
                },
                nanos::get);
        assertThat(pause(route, 0)).succeedsWithin(GIVE_UP).isEqualTo(NO_LEADER);
        assertThat(attempts).hasValue(10);
    }

    @Test
    void p16OnlySoManyRequestsWaitAndThoseAreDoneByTheNextLeader() {
        AtomicReference<Outcome> outcome = new AtomicReference<>(NO_LEADER);
        RemoteRoute route = route((request, event) -> CompletableFuture.completedStage(outcome.get()), () -> 0);
        for (int round = 0; round < 2; round++) { // the second shows that the first has left nothing behind
            outcome.set(NO_LEADER);
            List<CompletableFuture<Outcome>> waiting = IntStream.range(0, WaitLimit.MAX_WAITING)
                    .mapToObj(i -> pause(route, i))
                    .toList();
            assertThat(pause(route, -1)).isCompletedWithValue(NO_LEADER);
            assertThat(waiting).noneMatch(CompletableFuture::isDone);

            outcome.set(new Outcome.PauseSet(true));
            assertThat(CompletableFuture.allOf(waiting.toArray(CompletableFuture<?>[]::new)))
                    .succeedsWithin(GIVE_UP);
            assertThat(waiting).allMatch(answer -> answer.join().done());
            assertThat(later.submit(() -> {})).as("the last release").succeedsWithin(GIVE_UP);
        }
    }

    /** A late request with a receipt. */
    @Test
    void aCommandThatTheLeaderDoesNotKnowNeedsAnUpgrade() throws Exception {
        assertThat(forwarded(UNKNOWN_COMMAND)).isInstanceOf(Outcome.NeedsUpgrade.class);
    }

    @Test
    void afterALostAnswerAnOlderLeadersRefusalDoesNotProveThatNothingChanged() throws Exception {
        assertThat(forwarded(Status.UNAVAILABLE, UNKNOWN_COMMAND)).isInstanceOf(Outcome.Unavailable.class);
    }

    /** The outcome if the leader ends its calls with these statuses, and the time is up with the last one. */
    private Outcome forwarded(Status... statuses) throws Exception {
        Queue<Status> left = new ConcurrentLinkedQueue<>(List.of(statuses));
        Server leader = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new ForwardGrpc.ForwardImplBase() {
                    @Override
                    public StreamObserver<ForwardPart> ask(StreamObserver<ForwardPart> answer) {
                        answer.onError(left.remove().asRuntimeException());
                        return new StreamObserver<>() {
                            @Override
                            public void onNext(ForwardPart part) {}

                            @Override
                            public void onError(Throwable error) {}

                            @Override
                            public void onCompleted() {}
                        };
                    }
                })
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        leader.getListenSockets().get(0))
                .usePlaintext()
                .build();
        try {
            Request request = Request.system("one", false);
            LongSupplier nanoTime = () -> left.isEmpty() ? RemoteRoute.PATIENCE.toNanos() : 0;
            Outcome outcome = route(
                            (r, event) -> CompletableFuture.completedStage(NO_LEADER), Optional.of(channel), nanoTime)
                    .ask(request, now -> new Event.Pause(now, request, true))
                    .toCompletableFuture()
                    .get(GIVE_UP.toSeconds(), TimeUnit.SECONDS);
            assertThat(left).isEmpty();
            return outcome;
        } finally {
            channel.shutdownNow();
            leader.shutdownNow();
        }
    }

    private static CompletableFuture<Outcome> pause(RemoteRoute route, int id) {
        Instant read = Instant.now();
        Request request = Request.system("r" + id, false, read).with(new Receipt(read, 1));
        return route.ask(request, now -> new Event.Pause(now, request, true)).toCompletableFuture();
    }

    private RemoteRoute route(LeaderRoute engine, LongSupplier nanoTime) {
        return route(engine, Optional.empty(), nanoTime);
    }

    /** @param leader empty if this server leads */
    private RemoteRoute route(LeaderRoute engine, Optional<Channel> leader, LongSupplier nanoTime) {
        return new RemoteRoute(new RemoteRoute.Parts(
                leader::isEmpty,
                engine,
                () -> leader,
                new AppliedIndex(later, later),
                new LaggingAnswers(),
                later,
                later,
                nanoTime,
                () -> Duration.ZERO,
                Optional::empty,
                new LeaderClock(InstantSource.system(), System::nanoTime),
                () -> RemoteRoute.PATIENCE));
    }

    private Outcome asked(LeaderRoute engine) throws Exception {
        Request request = Request.system("one", false);
        return route(engine, System::nanoTime)
                .ask(request, now -> new Event.Pause(now, request, true))
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
    }
}
