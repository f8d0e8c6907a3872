package io.dkron.core.access;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.problem.Problem;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps limited editors from choosing the files, sockets and addresses that processors use on the leader.
 *
 * <p>It checks who sets a value, not the value: where a path leads depends on links, and on which server leads later.
 */
public final class ProcessorPolicy {
    /** An allow list, since any new key, and any key of a plug-in, may be a path or a command. */
    private static final Map<String, Set<String>> OPEN_KEYS = Map.of(
            "syslog", Set.of("facility", "tag", "max_lines"),
            "fluent", Set.of("tag", "ack"));

    private ProcessorPolicy() {}

    /** The settings of processors that the caller may not save. Those of the stored job may stay. */
    public static List<Problem> check(Caller caller, JobDefinition wanted, Optional<JobDefinition> stored) {
        // A caller who may not edit the job only validates it, for somebody else to save.
        if (!caller.may(Role.EDIT, wanted)
                || caller.grantsToSave(wanted).stream().anyMatch(Grant::unrestricted)) {
            return List.of();
        }
        // Compared as a whole: without its host, a stored port would be one of the server itself.
        return wanted.processors().keySet().stream()
                .filter(name ->
                        stored.isEmpty() || !restricted(stored.get(), name).equals(restricted(wanted, name)))
                .flatMap(
                        name -> restricted(wanted, name).keySet().stream().map(key -> "processors." + name + "." + key))
                .map(field -> new Problem(
                        field,
                        "this setting needs the role edit without limits, since processors run on a server;"
                                + " leave it out, or ask an admin to set it"))
                .toList();
    }

    private static Map<String, String> restricted(JobDefinition job, String processor) {
        Map<String, String> settings =
                new TreeMap<>(job.processors().getOrDefault(processor, Collections.emptySortedMap()));
        settings.remove("forward");
        settings.keySet().removeAll(OPEN_KEYS.getOrDefault(processor, Set.of()));
        settings.values().removeIf(String::isEmpty);
        return settings;
    }
}
