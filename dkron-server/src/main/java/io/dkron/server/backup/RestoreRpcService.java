package io.dkron.server.backup;

import io.dkron.agent.rpc.proto.RestoreDescribeRequest;
import io.dkron.agent.rpc.proto.RestoreDescribeResponse;
import io.dkron.agent.rpc.proto.RestoreGrpc;
import io.dkron.agent.rpc.proto.RestorePart;
import io.dkron.agent.rpc.proto.RestoreResponse;
import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.RestoreOptions;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/** Restores the backups that other servers received. Safe for many threads. */
public final class RestoreRpcService extends RestoreGrpc.RestoreImplBase {
    private static final Logger LOG = System.getLogger(RestoreRpcService.class.getName());

    private final LocalRestoreTarget local;
    private final ThreadFactory threads;

    /** @param threads a restore takes too long for the threads that serve RPC */
    public RestoreRpcService(LocalRestoreTarget local, ThreadFactory threads) {
        this.local = local;
        this.threads = threads;
    }

    @Override
    public void describe(RestoreDescribeRequest request, StreamObserver<RestoreDescribeResponse> observer) {
        RestoreTarget.Description description = local.describe().orElseThrow();
        observer.onNext(RestoreDescribeResponse.newBuilder()
                .setElected(description.elected())
                .addAllKeyIds(description.keyIds())
                .build());
        observer.onCompleted();
    }

    @Override
    public StreamObserver<RestorePart> run(StreamObserver<RestoreResponse> observer) {
        // With a handler, responding to a caller that is gone throws nothing. A restore that has begun goes on.
        ((ServerCallStreamObserver<RestoreResponse>) observer)
                .setOnCancelHandler(() -> LOG.log(Level.DEBUG, "the sender of a backup is gone"));
        return new Upload(observer);
    }

    /** One incoming backup; gRPC makes one call at a time. */
    private final class Upload implements StreamObserver<RestorePart> {
        private final StreamObserver<RestoreResponse> observer;
        private Optional<RestoreOptions> options = Optional.empty();
        private Optional<UploadedBackup> file = Optional.empty();
        private Optional<BackupException> failure = Optional.empty();

        Upload(StreamObserver<RestoreResponse> observer) {
            this.observer = observer;
        }

        @Override
        public void onNext(RestorePart part) {
            try {
                if (part.hasStart() && options.isEmpty()) {
                    options = Optional.of(RestoreMessages.options(part.getStart()));
                    file = Optional.of(local.newUpload());
                } else {
                    file.ifPresent(open -> open.append(part.getBytes().asReadOnlyByteBuffer()));
                }
            } catch (BackupException e) {
                failure = Optional.of(e);
                discard();
            }
        }

        @Override
        public void onError(Throwable cause) {
            LOG.log(Level.DEBUG, "upload of a backup ended early", cause);
            discard();
        }

        private void discard() {
            file.ifPresent(UploadedBackup::close);
            file = Optional.empty();
        }

        @Override
        public void onCompleted() {
            if (failure.isPresent()) {
                respond(RestoreMessages.failed(failure.get()));
            } else if (file.isEmpty()) {
                observer.onError(Status.INVALID_ARGUMENT
                        .withDescription("the options are missing")
                        .asRuntimeException());
            } else {
                UploadedBackup complete = file.get();
                file = Optional.empty(); // the thread closes it
                Thread thread = threads.newThread(() -> restore(complete, options.orElseThrow()));
                thread.setName("dkron-restore");
                thread.start();
            }
        }

        private void restore(UploadedBackup complete, RestoreOptions how) {
            try (complete) {
                respond(RestoreMessages.done(local.restore(complete, how)));
            } catch (BackupException e) {
                respond(RestoreMessages.failed(e));
            } catch (RuntimeException e) {
                LOG.log(Level.ERROR, "restore failed", e);
                observer.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
            }
        }

        private void respond(RestoreResponse response) {
            observer.onNext(response);
            observer.onCompleted();
        }
    }
}
