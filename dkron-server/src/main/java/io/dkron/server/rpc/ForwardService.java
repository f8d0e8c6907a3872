package io.dkron.server.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.dkron.agent.rpc.proto.ForwardAnswer;
import io.dkron.agent.rpc.proto.ForwardGrpc;
import io.dkron.agent.rpc.proto.ForwardIndexRequest;
import io.dkron.agent.rpc.proto.ForwardIndexResponse;
import io.dkron.agent.rpc.proto.ForwardPart;
import io.dkron.agent.rpc.proto.ForwardRequest;
import io.dkron.core.access.Origin;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.server.service.route.Deadlines;
import io.dkron.server.service.route.LeaderRoute;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Handles requests that other servers forward to this one. It only asks this node's engine, and never forwards them
 * again. Safe for many threads.
 */
public final class ForwardService extends ForwardGrpc.ForwardImplBase {
    private static final Logger LOG = System.getLogger(ForwardService.class.getName());

    private final LeaderRoute engine;
    private final LongSupplier index;
    private final Supplier<CompletionStage<OptionalLong>> confirmed;
    private final Deadlines deadlines;

    /**
     * @param engine the engine of this node; answers {@link Outcome.NoLeader} while it does not lead
     * @param index the index of this node's copy
     * @param confirmed that index, after this node confirmed that it leads; empty if it does not
     * @param deadlines by this node's engine time
     */
    public ForwardService(
            LeaderRoute engine,
            LongSupplier index,
            Supplier<CompletionStage<OptionalLong>> confirmed,
            Deadlines deadlines) {
        this.engine = Objects.requireNonNull(engine, "engine");
        this.index = Objects.requireNonNull(index, "index");
        this.confirmed = Objects.requireNonNull(confirmed, "confirmed");
        this.deadlines = Objects.requireNonNull(deadlines, "deadlines");
    }

    @Override
    public StreamObserver<ForwardPart> ask(StreamObserver<ForwardPart> answer) {
        return new Asking(answer);
    }

    @Override
    public void index(ForwardIndexRequest request, StreamObserver<ForwardIndexResponse> observer) {
        confirmed.get().thenAccept(at -> {
            observer.onNext(ForwardIndexResponse.newBuilder()
                    .setLeads(at.isPresent())
                    .setIndex(at.orElse(0))
                    .build());
            observer.onCompleted();
        });
    }

    /** An incoming request. */
    private final class Asking implements StreamObserver<ForwardPart> {
        private final StreamObserver<ForwardPart> answer;
        private final MessageParts parts = new MessageParts();
        private boolean refused;

        Asking(StreamObserver<ForwardPart> answer) {
            this.answer = answer;
        }

        @Override
        public void onNext(ForwardPart part) {
            if (refused) {
                return;
            }
            try {
                parts.add(part);
            } catch (IllegalArgumentException e) {
                refuse(Status.RESOURCE_EXHAUSTED.withDescription(e.getMessage()));
            }
        }

        @Override
        public void onCompleted() {
            if (refused) {
                return;
            }
            try {
                ForwardRequest message = ForwardRequest.parseFrom(parts.whole());
                boolean timed = message.hasLeftMillis();
                if (message.getFormat() < StoreFormat.VERSION) {
                    // Its sender may have dropped fields. This answer becomes a 503, so clients and workers try another
                    // server.
                    answered(new Outcome.NoLeader(Duration.ZERO), timed);
                    return;
                }
                Request request = TimeLeft.read(message, deadlines);
                // A server's own requests have no origin; they are no changes.
                Request recorded = request.from(Origin.of(request.caller()));
                engine.ask(recorded, RequestMessages.event(message, recorded))
                        .thenAccept(outcome -> answered(outcome, timed));
            } catch (InvalidProtocolBufferException | IllegalArgumentException | InvalidInputException e) {
                refuse(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
            }
        }

        @Override
        public void onError(Throwable gone) {
            LOG.log(Level.DEBUG, "forwarded request failed", gone); // the engine was not asked yet
        }

        private void answered(Outcome outcome, boolean timed) {
            try {
                ForwardAnswer message = AnswerMessages.of(outcome, index.getAsLong(), timed);
                MessageParts.send(message, answer);
                answer.onCompleted();
            } catch (StatusRuntimeException | IllegalStateException e) {
                LOG.log(Level.DEBUG, "answer not sent, the asking server is gone; it will ask again", e);
            } catch (RuntimeException e) {
                LOG.log(
                        Level.ERROR,
                        "answer not sent outcome=" + outcome.getClass().getSimpleName(),
                        e);
                answer.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
            }
        }

        private void refuse(Status status) {
            refused = true;
            answer.onError(status.asRuntimeException());
        }
    }
}
