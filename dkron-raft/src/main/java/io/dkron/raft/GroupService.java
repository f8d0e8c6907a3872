package io.dkron.raft;

import io.dkron.agent.rpc.proto.GroupAboutRequest;
import io.dkron.agent.rpc.proto.GroupAboutResponse;
import io.dkron.agent.rpc.proto.GroupAdmitRequest;
import io.dkron.agent.rpc.proto.GroupAdmitResponse;
import io.dkron.agent.rpc.proto.GroupChangeRequest;
import io.dkron.agent.rpc.proto.GroupChangeResponse;
import io.dkron.agent.rpc.proto.GroupFetchPart;
import io.dkron.agent.rpc.proto.GroupFetchRequest;
import io.dkron.agent.rpc.proto.GroupFoundRequest;
import io.dkron.agent.rpc.proto.GroupFoundResponse;
import io.dkron.agent.rpc.proto.GroupGrpc;
import io.dkron.core.store.StoreException;
import io.dkron.raft.RaftOperations.Answer;
import io.dkron.raft.Snapshots.Snapshot;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The gRPC service through which servers of the group call each other. */
final class GroupService extends GroupGrpc.GroupImplBase {
    private static final Logger LOG = System.getLogger(GroupService.class.getName());

    /** Handles the requests. */
    interface Host {
        /**
         * The server's status; empty while it starts.
         *
         * @param asking Raft id of the caller
         */
        Optional<GroupAboutResponse> about(String asking);

        GroupFoundResponse found(GroupFoundRequest request);

        GroupAdmitResponse admit(GroupAdmitRequest request);

        CompletionStage<Answer> remove(String server);

        CompletionStage<Answer> promote(String server);

        /** @throws IOException if this server cannot send a snapshot now */
        Snapshot snapshot(String cluster) throws IOException;
    }

    private final Host host;

    GroupService(Host host) {
        this.host = Objects.requireNonNull(host, "host");
    }

    @Override
    public void about(GroupAboutRequest request, StreamObserver<GroupAboutResponse> observer) {
        Optional<GroupAboutResponse> about = host.about(request.getRaftId());
        if (about.isEmpty()) {
            observer.onError(Status.UNAVAILABLE
                    .withDescription("the server is still starting")
                    .asRuntimeException());
            return;
        }
        answer(observer, about::get);
    }

    @Override
    public void found(GroupFoundRequest request, StreamObserver<GroupFoundResponse> observer) {
        answer(observer, () -> host.found(request));
    }

    @Override
    public void admit(GroupAdmitRequest request, StreamObserver<GroupAdmitResponse> observer) {
        answer(observer, () -> host.admit(request));
    }

    @Override
    public void removeServer(GroupChangeRequest request, StreamObserver<GroupChangeResponse> observer) {
        change(observer, host.remove(request.getServer()));
    }

    @Override
    public void promoteServer(GroupChangeRequest request, StreamObserver<GroupChangeResponse> observer) {
        change(observer, host.promote(request.getServer()));
    }

    @Override
    public void fetch(GroupFetchRequest request, StreamObserver<GroupFetchPart> observer) {
        ServerCallStreamObserver<GroupFetchPart> out = (ServerCallStreamObserver<GroupFetchPart>) observer;
        try {
            SnapshotSender sender = new SnapshotSender(host.snapshot(request.getCluster()), out, request.getRaftId());
            out.setOnReadyHandler(sender::go);
            out.setOnCancelHandler(sender::gone);
            sender.go();
        } catch (IOException | StoreException e) {
            LOG.log(Level.INFO, "snapshot not sent to={0} reason={1}", request.getRaftId(), e.getMessage());
            out.onNext(GroupFetchPart.newBuilder()
                    .setRefusal(String.valueOf(e.getMessage()))
                    .build());
            out.onCompleted();
        }
    }

    private static void change(StreamObserver<GroupChangeResponse> observer, CompletionStage<Answer> change) {
        change.whenComplete((answer, failure) -> {
            if (failure != null) {
                observer.onError(
                        Status.INTERNAL.withDescription(failure.toString()).asRuntimeException());
                return;
            }
            observer.onNext(GroupChangeResponse.newBuilder()
                    .setChange(answer.change().name())
                    .setDetail(answer.detail())
                    .build());
            observer.onCompleted();
        });
    }

    private static <T> void answer(StreamObserver<T> observer, Supplier<T> answer) {
        T message;
        try {
            message = answer.get();
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "request of another server failed", e);
            observer.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
            return;
        }
        observer.onNext(message);
        observer.onCompleted();
    }
}
