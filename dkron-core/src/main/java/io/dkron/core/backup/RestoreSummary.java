package io.dkron.core.backup;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a restore stored, or would store.
 *
 * @param cluster id of the cluster that the backup is from
 * @param records their number by the name of their kind; {@code other} for kinds of later versions
 * @param unfinished executions that were unfinished in the backup, and are stored as failed
 * @param dropped other work that does not continue
 * @param heldTasks the number of tasks that wait for a decision, by job; the empty name sums up the jobs that are not listed
 * @param lockedSecrets names of the secrets whose key a server lacks
 */
public record RestoreSummary(
        Instant taken,
        String cluster,
        Map<String, Long> records,
        long unfinished,
        List<DroppedWork> dropped,
        Map<String, Long> heldTasks,
        List<String> lockedSecrets,
        RestoredAccounts accounts) {
    public RestoreSummary {
        Objects.requireNonNull(taken, "taken");
        Objects.requireNonNull(cluster, "cluster");
        records = Collections.unmodifiableSortedMap(new TreeMap<>(records));
        dropped = List.copyOf(dropped);
        heldTasks = Collections.unmodifiableSortedMap(new TreeMap<>(heldTasks));
        lockedSecrets = List.copyOf(lockedSecrets);
    }
}
