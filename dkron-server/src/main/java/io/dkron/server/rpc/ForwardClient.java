package io.dkron.server.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.dkron.agent.rpc.SendTracker;
import io.dkron.agent.rpc.proto.ForwardAnswer;
import io.dkron.agent.rpc.proto.ForwardGrpc;
import io.dkron.agent.rpc.proto.ForwardIndexRequest;
import io.dkron.agent.rpc.proto.ForwardIndexResponse;
import io.dkron.agent.rpc.proto.ForwardPart;
import io.dkron.agent.rpc.proto.ForwardRequest;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.UnknownCommandException;
import io.dkron.core.problem.InvalidInputException;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Sends requests to the leader. Calls return at once and complete within their time limit. Safe for many threads. */
final class ForwardClient {
    /** How an attempt ended. */
    sealed interface Tried {
        /** @param index the index of the leader's copy, which includes the change */
        record Answered(Outcome outcome, long index) implements Tried {}

        /** Nothing was done: the server was not reached, or does not lead. */
        record NotDone(String reason) implements Tried {}

        /** Nothing was done: the leader is of an older version that does not know the command. */
        record Unsupported() implements Tried {}

        /** The answer was lost: the request may be done or not. */
        record Lost(String reason) implements Tried {}
    }

    private final ScheduledExecutorService later;

    ForwardClient(ScheduledExecutorService later) {
        this.later = Objects.requireNonNull(later, "later");
    }

    /**
     * Sends a request.
     *
     * @param answered time limit for the answer
     * @param sent time limit for the connection
     */
    CompletionStage<Tried> ask(Channel channel, ForwardRequest request, Duration answered, Duration sent) {
        SendTracker sending = new SendTracker();
        CompletableFuture<Tried> tried = new CompletableFuture<>();
        StreamObserver<ForwardPart> parts = ForwardGrpc.newStub(channel)
                .withDeadlineAfter(answered.toMillis(), TimeUnit.MILLISECONDS)
                .withInterceptors(sending)
                .ask(new Answer(tried, sending));
        try {
            Future<?> limit = later.schedule(
                    () -> cancelUnlessSent(parts, sending, tried), sent.toMillis(), TimeUnit.MILLISECONDS);
            tried.whenComplete((ended, error) -> limit.cancel(false));
            MessageParts.send(request.toBuilder().setFormat(StoreFormat.VERSION).build(), parts);
            parts.onCompleted();
        } catch (IllegalStateException | RejectedExecutionException e) { // the call has failed, or the node stops
            tried.complete(failed(sending, e.toString()));
        }
        return tried;
    }

    /** Asks for the index of the leader's copy; empty if the server does not answer or does not lead. */
    CompletionStage<OptionalLong> index(Channel channel, Duration within) {
        CompletableFuture<OptionalLong> index = new CompletableFuture<>();
        ForwardGrpc.newStub(channel)
                .withDeadlineAfter(within.toMillis(), TimeUnit.MILLISECONDS)
                .index(ForwardIndexRequest.getDefaultInstance(), new StreamObserver<ForwardIndexResponse>() {
                    @Override
                    public void onNext(ForwardIndexResponse response) {
                        index.complete(
                                response.getLeads() ? OptionalLong.of(response.getIndex()) : OptionalLong.empty());
                    }

                    @Override
                    public void onError(Throwable error) {
                        index.complete(OptionalLong.empty());
                    }

                    @Override
                    public void onCompleted() {
                        index.complete(OptionalLong.empty());
                    }
                });
        return index;
    }

    private static void cancelUnlessSent(
            StreamObserver<ForwardPart> parts, SendTracker sending, CompletableFuture<Tried> tried) {
        if (!tried.isDone() && !sending.begun()) {
            ((ClientCallStreamObserver<ForwardPart>) parts).cancel("no connection", null);
        }
    }

    private static Tried failed(SendTracker sending, String reason) {
        return sending.begun() ? new Tried.Lost(reason) : new Tried.NotDone(reason);
    }

    /** Receives the answer. */
    private static final class Answer implements StreamObserver<ForwardPart> {
        private final CompletableFuture<Tried> tried;
        private final SendTracker sending;
        private final MessageParts parts = new MessageParts();

        Answer(CompletableFuture<Tried> tried, SendTracker sending) {
            this.tried = tried;
            this.sending = sending;
        }

        @Override
        public void onNext(ForwardPart part) {
            parts.add(part); // an exception ends the call with an error
        }

        @Override
        public void onError(Throwable error) {
            String reason = String.valueOf(error.getMessage());
            Status status = Status.fromThrowable(error);
            if (status.getCode() == Status.Code.INVALID_ARGUMENT
                    && UnknownCommandException.MESSAGE.equals(status.getDescription())) {
                tried.complete(new Tried.Unsupported());
                return;
            }
            // Refused before it reached the leader's services, so nothing was done.
            boolean refused = status.getCode() == Status.Code.UNAUTHENTICATED;
            tried.complete(refused ? new Tried.NotDone(reason) : failed(sending, reason));
        }

        @Override
        public void onCompleted() {
            tried.complete(read());
        }

        private Tried read() {
            try {
                ForwardAnswer answer = ForwardAnswer.parseFrom(parts.whole());
                Optional<Outcome> outcome = AnswerMessages.outcome(answer);
                return outcome.isPresent()
                        ? new Tried.Answered(outcome.get(), answer.getIndex())
                        : new Tried.NotDone("the server that was asked does not lead");
            } catch (InvalidProtocolBufferException | IllegalArgumentException | InvalidInputException e) {
                return new Tried.Lost("the leader's answer cannot be read: " + e.getMessage());
            }
        }
    }
}
