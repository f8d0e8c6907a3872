package io.dkron.server.backup;

import com.google.protobuf.ByteString;
import io.dkron.agent.rpc.proto.RestoreDescribeRequest;
import io.dkron.agent.rpc.proto.RestoreDescribeResponse;
import io.dkron.agent.rpc.proto.RestoreGrpc;
import io.dkron.agent.rpc.proto.RestorePart;
import io.dkron.agent.rpc.proto.RestoreResponse;
import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.BackupException.Reason;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestoreSummary;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Another server, reached by RPC. */
public record RemoteRestoreTarget(String name, Channel channel) implements RestoreTarget {
    private static final Logger LOG = System.getLogger(RemoteRestoreTarget.class.getName());
    private static final Duration DESCRIBE_TIMEOUT = Duration.ofSeconds(5);

    /** For the largest backup and the slowest store. Keep-alives notice a dead server much earlier. */
    private static final Duration RESTORE_TIMEOUT = Duration.ofHours(24);

    private static final int PART = 256 << 10;

    @Override
    public Optional<Description> describe() {
        try {
            RestoreDescribeResponse response = RestoreGrpc.newBlockingV2Stub(channel)
                    .withDeadlineAfter(DESCRIBE_TIMEOUT)
                    .describe(RestoreDescribeRequest.getDefaultInstance());
            return Optional.of(new Description(response.getElected(), Set.copyOf(response.getKeyIdsList())));
        } catch (StatusException e) {
            LOG.log(Level.DEBUG, "server not asked about a restore node=" + name, e);
            return Optional.empty();
        }
    }

    @Override
    public RestoreSummary restore(UploadedBackup file, RestoreOptions options) {
        BlockingClientCall<RestorePart, RestoreResponse> call = RestoreGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(RESTORE_TIMEOUT)
                .run();
        try {
            send(file, options, call);
            return RestoreMessages.result(call.read());
        } catch (StatusException e) {
            throw lost(options, e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw lost(options, "this server is shutting down", e);
        } catch (IOException e) {
            throw file.failure(e);
        } finally {
            call.cancel("ended", null);
        }
    }

    private static void send(
            UploadedBackup file, RestoreOptions options, BlockingClientCall<RestorePart, RestoreResponse> call)
            throws IOException, StatusException, InterruptedException {
        try (InputStream in = file.open()) {
            boolean open = call.write(RestorePart.newBuilder()
                    .setStart(RestoreMessages.start(options))
                    .build());
            for (byte[] part = in.readNBytes(PART); open && part.length > 0; part = in.readNBytes(PART)) {
                open = call.write(RestorePart.newBuilder()
                        .setBytes(ByteString.copyFrom(part))
                        .build());
            }
        }
        call.halfClose();
    }

    private BackupException lost(RestoreOptions options, String why, Exception cause) {
        String message = "the server " + name + " did not confirm the restore (" + why + ")";
        return options.dryRun()
                ? new BackupException(Reason.UNAVAILABLE, message, cause)
                : new BackupException(
                        Reason.INTERRUPTED,
                        message + "; run it again, since no job runs while it is unfinished",
                        cause);
    }
}
