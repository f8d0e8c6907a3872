package io.dkron.server.backup;

import io.dkron.agent.rpc.proto.RestoreDone;
import io.dkron.agent.rpc.proto.RestoreDropped;
import io.dkron.agent.rpc.proto.RestoreFailure;
import io.dkron.agent.rpc.proto.RestoreResponse;
import io.dkron.agent.rpc.proto.RestoreStart;
import io.dkron.core.access.Origin;
import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.BackupException.Reason;
import io.dkron.core.backup.DroppedWork;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestoreSummary;
import io.dkron.core.backup.RestoredAccounts;
import io.dkron.server.rpc.VerifiedAccessMessages;
import java.time.Instant;
import java.util.Arrays;

/** Converts options and results of a restore to and from their RPC messages. Pure. */
final class RestoreMessages {
    private RestoreMessages() {}

    static RestoreStart start(RestoreOptions options) {
        RestoreStart.Builder start = RestoreStart.newBuilder()
                .setReplace(options.replace())
                .setIgnoreMissingKeys(options.ignoreMissingKeys())
                .setDryRun(options.dryRun())
                .setSuspended(options.suspended())
                .setCaller(options.origin().caller())
                .setLogin(options.origin().login())
                .setAddress(options.origin().address())
                .setClient(options.origin().client());
        options.verified().map(VerifiedAccessMessages::of).ifPresent(start::setVerified);
        return start.build();
    }

    static RestoreOptions options(RestoreStart start) {
        return new RestoreOptions(
                start.getReplace(),
                start.getIgnoreMissingKeys(),
                start.getDryRun(),
                start.getSuspended(),
                new Origin(start.getCaller(), start.getLogin(), start.getAddress(), start.getClient()),
                VerifiedAccessMessages.read(start.getVerified()));
    }

    static RestoreResponse done(RestoreSummary summary) {
        return RestoreResponse.newBuilder()
                .setDone(RestoreDone.newBuilder()
                        .setTaken(summary.taken().toString())
                        .setCluster(summary.cluster())
                        .putAllRecords(summary.records())
                        .setUnfinished(summary.unfinished())
                        .addAllDropped(summary.dropped().stream()
                                .map(RestoreMessages::dropped)
                                .toList())
                        .putAllHeldTasks(summary.heldTasks())
                        .addAllLockedSecrets(summary.lockedSecrets())
                        .addAllAddedAccounts(summary.accounts().added())
                        .addAllKeptAccounts(summary.accounts().kept())
                        .addAllRevokedAccounts(summary.accounts().revoked()))
                .build();
    }

    private static RestoreDropped dropped(DroppedWork work) {
        return RestoreDropped.newBuilder()
                .setSource(work.source())
                .setKind(work.kind())
                .setJob(work.job())
                .setCount(work.count())
                .build();
    }

    static RestoreResponse failed(BackupException failure) {
        return RestoreResponse.newBuilder()
                .setFailure(RestoreFailure.newBuilder()
                        .setReason(failure.reason().name())
                        .setMessage(failure.getMessage()))
                .build();
    }

    /** @throws BackupException if the response is a failure */
    static RestoreSummary result(RestoreResponse response) {
        if (!response.hasDone()) {
            Reason reason = Arrays.stream(Reason.values())
                    .filter(known -> known.name().equals(response.getFailure().getReason()))
                    .findFirst()
                    .orElse(Reason.INTERRUPTED); // of a later version, so nothing can be promised
            throw new BackupException(reason, response.getFailure().getMessage());
        }
        RestoreDone done = response.getDone();
        return new RestoreSummary(
                Instant.parse(done.getTaken()),
                done.getCluster(),
                done.getRecordsMap(),
                done.getUnfinished(),
                done.getDroppedList().stream()
                        .map(work -> new DroppedWork(work.getSource(), work.getKind(), work.getJob(), work.getCount()))
                        .toList(),
                done.getHeldTasksMap(),
                done.getLockedSecretsList(),
                new RestoredAccounts(
                        done.getAddedAccountsList(), done.getKeptAccountsList(), done.getRevokedAccountsList()));
    }
}
