package io.dkron.server.backup;

import io.dkron.agent.node.ClusterPorts;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.backup.BackupArchive;
import io.dkron.core.backup.BackupException;
import io.dkron.core.backup.BackupException.Reason;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestorePlan;
import io.dkron.core.backup.RestoreSummary;
import io.dkron.core.backup.StoreRestorer;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.engine.Outcome;
import io.dkron.core.secret.Secret;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import io.dkron.server.leader.StoreWriter;
import io.dkron.server.leader.Takeovers;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Restores backups on this server. All checks run beside the engine, which stops only for the writes. */
public final class LocalRestoreTarget implements RestoreTarget {
    private static final Logger LOG = System.getLogger(LocalRestoreTarget.class.getName());
    private static final int MAX_NAMES = 10;

    private final Parts parts;
    private final Semaphore running = new Semaphore(1);

    /**
     * @param directory for temporary files
     * @param jobsHeap how many bytes of memory all jobs together may take
     * @param keyIds of the keys with which this server opens secrets
     * @param mayHaveLogin false for several nodes without a cluster key, whose servers would exit once they had accounts
     * @param others the other servers that are alive
     */
    public record Parts(
            String node,
            String keyspace,
            Path directory,
            long jobsHeap,
            Store store,
            StoreWriter writer,
            Takeovers takeovers,
            Supplier<Set<String>> keyIds,
            VerifiedAccess.Source access,
            BooleanSupplier mayHaveLogin,
            Supplier<List<RestoreTarget>> others,
            InstantSource clock) {}

    public LocalRestoreTarget(Parts parts) {
        this.parts = parts;
    }

    /** An empty file for an upload; the caller closes it. */
    public UploadedBackup newUpload() {
        return new UploadedBackup(parts.directory());
    }

    /** This server and the others that are alive. */
    List<RestoreTarget> servers() {
        List<RestoreTarget> all = new ArrayList<>(List.of(this));
        all.addAll(parts.others().get());
        return all;
    }

    @Override
    public String name() {
        return parts.node();
    }

    @Override
    public Optional<Description> describe() {
        return Optional.of(
                new Description(parts.writer().eligible(), parts.keyIds().get()));
    }

    @Override
    public RestoreSummary restore(UploadedBackup file, RestoreOptions options) {
        if (!running.tryAcquire()) {
            throw new BackupException(Reason.BUSY, "another restore is in progress");
        }
        try {
            requireAccess(options);
            BackupArchive archive = new BackupArchive(file, parts.jobsHeap() / 2);
            if (archive.info().format().version() > StoreFormat.VERSION) {
                throw new BackupException(
                        Reason.NEEDS_UPGRADE,
                        "the backup is from Dkron " + archive.info().version()
                                + ", which has a later format; upgrade the servers");
            }
            RestorePlan plan =
                    new RestorePlan(archive, parts.keyspace(), parts.store().limits(), parts.jobsHeap());
            new StoreRestorer(parts.store(), plan, options, parts.clock()).check();
            RestoreSummary summary = plan.summary(parts.store(), lockedSecrets(plan.secrets(), options));
            if (!summary.accounts().added().isEmpty() && !parts.mayHaveLogin().getAsBoolean()) {
                throw new BackupException(
                        Reason.MISSING_KEY, "the backup has accounts, and " + ClusterPorts.refusalOfLogin());
            }
            if (!options.dryRun()) {
                requireAccess(options); // the checks of a large file take a while
                write(plan, options, summary);
            }
            return summary;
        } catch (IOException e) {
            throw file.failure(e);
        } catch (StoreException e) {
            throw new BackupException(Reason.UNAVAILABLE, "the store cannot be read: " + e.getMessage(), e);
        } finally {
            running.release();
        }
    }

    /** The server that received the file may have missed a revocation, and the upload takes as long as its client likes. */
    private void requireAccess(RestoreOptions options) {
        if (options.verified()
                .filter(access -> !access.holdsIn(parts.access(), parts.clock().instant()))
                .isPresent()) {
            throw new BackupException(Reason.ACCESS_REVOKED, Outcome.AccessRevoked.DETAIL);
        }
    }

    /** Any server may lead later, so all of them need the keys. */
    private List<String> lockedSecrets(List<Secret> secrets, RestoreOptions options) {
        Set<String> locked = new TreeSet<>();
        Set<String> servers = new TreeSet<>();
        for (RestoreTarget server : servers()) {
            server.describe()
                    .ifPresent(description -> secrets.stream()
                            .filter(secret -> !description.keyIds().contains(secret.key()))
                            .forEach(secret -> {
                                locked.add(secret.name());
                                servers.add(server.name());
                            }));
        }
        if (!locked.isEmpty() && !options.ignoreMissingKeys()) {
            throw new BackupException(
                    Reason.MISSING_KEY,
                    "secrets of the backup (" + names(locked) + ") are sealed with a key that these servers lack: "
                            + names(servers) + ". Add the old cluster's value of encrypt, or the lines of its"
                            + " secrets.key, to the file secrets.key in their data directories; no restart is needed."
                            + " If the key is lost, restore with --ignore-missing-keys, and set these secrets again");
        }
        return List.copyOf(locked);
    }

    private static String names(Set<String> all) {
        String first = String.join(", ", all.stream().limit(MAX_NAMES).toList());
        return all.size() > MAX_NAMES ? first + " and " + (all.size() - MAX_NAMES) + " more" : first;
    }

    private void write(RestorePlan plan, RestoreOptions options, RestoreSummary summary) {
        LOG.log(Level.INFO, "restore began, no job runs until it ends taken={0}", summary.taken());
        Takeovers takeovers = parts.takeovers();
        try {
            parts.writer()
                    .withoutEngine(
                            "a backup is being restored",
                            store -> new StoreRestorer(store, plan, options, parts.clock())
                                    .run(takeovers.claim(), takeovers::nonce))
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof BackupException failure) {
                throw failure;
            }
            if (e.getCause() instanceof StoreWriter.OvertakenException notBegun) {
                throw new BackupException(Reason.NO_LEADER, notBegun.getMessage(), e);
            }
            throw e;
        }
        LOG.log(
                Level.INFO,
                "backup restored taken={0} records=\"{1}\" unfinished={2}",
                summary.taken(),
                summary.records(),
                Long.toString(summary.unfinished()));
    }
}
