package io.dkron.server.secret;

import io.dkron.core.cluster.Member;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.SecretUse;
import io.dkron.core.job.SecretValues;
import io.dkron.core.kind.RecordCache;
import io.dkron.core.secret.Secret;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** The secrets that this server has cached, with the keys that open them. Thread-safe. */
public final class SecretDirectory {
    private final RecordCache records;
    private final SealingKeys keys;
    private final SecretBox box;

    /** @param alone whether this is the only server */
    public SecretDirectory(RecordCache records, Settings settings, BooleanSupplier alone) {
        this.records = records;
        this.keys = new SealingKeys(settings, alone);
        this.box = new SecretBox(keys);
    }

    /** The ids of the keys with which this server opens secrets; none if its file of keys is invalid. */
    public Set<String> keyIds() {
        try {
            return box.keyIds();
        } catch (CannotOpenException e) {
            System.getLogger(SecretDirectory.class.getName())
                    .log(System.Logger.Level.WARNING, "keys of secrets not read: {0}", e.getMessage());
            return Set.of();
        }
    }

    /** The ids of the keys that stored secrets need, and that this server lacks. */
    Set<String> missingKeyIds() throws CannotOpenException {
        Set<String> ids = new HashSet<>(usedKeyIds());
        if (!ids.isEmpty()) {
            ids.removeAll(box.keyIds());
        }
        return ids;
    }

    Set<String> usedKeyIds() {
        return all().stream().map(Secret::key).collect(Collectors.toSet());
    }

    SealingKeys keys() {
        return keys;
    }

    SecretBox box() {
        return box;
    }

    Optional<Secret> find(String name) {
        return records.find(StoredKinds.SECRETS, name);
    }

    /** When the value of that secret was set; empty if there is none. */
    public Optional<Instant> changed(String name) {
        return find(name).map(Secret::changed);
    }

    /** The value of a secret, if this job may refer to it. */
    public String open(String name, JobDefinition job) throws CannotOpenException {
        Optional<Secret> secret = find(name).filter(found -> found.serves(job));
        if (secret.isEmpty()) {
            throw new CannotOpenException("there is no secret " + name + " for this job");
        }
        return box.open(secret.get());
    }

    /** All of them, by name. */
    List<Secret> all() {
        return List.copyOf(records.all(StoredKinds.SECRETS).values());
    }

    /**
     * As {@link #filled}, for {@code docker} and {@code kubernetes}. A plug-in of such a name gets the order as it is. An older
     * version may have saved the job without looking at its secrets, so their scopes are checked here.
     *
     * @param node that gets the order
     * @param job empty if it was deleted
     */
    public RunOrder filledForContainer(RunOrder order, Optional<Member> node, Optional<JobDefinition> job) {
        if (node.filter(member -> member.hasBuiltIn(order.executor())).isEmpty()) {
            return order;
        }
        return SecretUse.names(order.executor(), order.config()).stream()
                .flatMap(name -> find(name).stream())
                .filter(secret -> job.filter(secret::serves).isEmpty())
                .findFirst()
                .map(secret -> order.with(
                        new SecretValues(Map.of(), "the secret " + secret.name() + " is for other jobs than this one")))
                .orElseGet(() -> filled(order));
    }

    /** The order with the secrets that its run needs; where one is missing, the run fails and says why. */
    public RunOrder filled(RunOrder order) {
        Set<String> names = SecretUse.names(order.executor(), order.config());
        if (names.isEmpty()) {
            return order;
        }
        Map<String, String> values = new TreeMap<>();
        List<String> troubles = new ArrayList<>();
        for (String name : names) {
            Optional<Secret> secret = find(name);
            try {
                if (secret.isPresent()) {
                    values.put(name, box.open(secret.get()));
                } else {
                    troubles.add("there is no secret " + name);
                }
            } catch (CannotOpenException e) {
                troubles.add(e.getMessage());
            }
        }
        return order.with(
                troubles.isEmpty()
                        ? new SecretValues(values, "")
                        : new SecretValues(Map.of(), String.join("; ", troubles)));
    }
}
