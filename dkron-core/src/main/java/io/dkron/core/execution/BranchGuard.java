package io.dkron.core.execution;

import io.dkron.core.job.JobName;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The undone steps that a rerun must not leave out while its branches are chosen by the same values as before (protocol P52).
 *
 * @param steps by job name, the digests of the values for which the step was needed, separated by spaces. The digest of a key
 *     alone stands for all its values
 */
public record BranchGuard(SortedMap<String, String> steps) {
    public static final BranchGuard NONE = new BranchGuard(Collections.emptySortedMap());

    public static final String FIELD = "guard";

    /** It is stored with a chain run and with executions, which must fit into one record of every store. */
    private static final int MAX_LENGTH = 16 << 10;

    public BranchGuard {
        steps = SortedMaps.copyOf(steps);
    }

    /** @param needed in the order of their importance; those beyond the size limit are not guarded */
    public static BranchGuard of(Map<JobName, Set<String>> needed) {
        SortedMap<String, String> steps = new TreeMap<>();
        int length = 0;
        for (Map.Entry<JobName, Set<String>> step : needed.entrySet()) {
            String digests = String.join(" ", new TreeSet<>(step.getValue()));
            int size = step.getKey().value().length() + digests.length();
            if (length + size <= MAX_LENGTH) {
                steps.put(step.getKey().value(), digests);
                length += size;
            }
        }
        return new BranchGuard(steps);
    }

    /** The digests of the values for which the job was needed; empty if it is not guarded. */
    public Optional<Set<String>> valuesOf(JobName job) {
        return Optional.ofNullable(steps.get(job.value()))
                .map(digests -> Arrays.stream(digests.split(" ")).collect(Collectors.toSet()));
    }

    /** Writes its field into an open object, unless it is empty. */
    public void write(JsonOut json) {
        if (!steps.isEmpty()) {
            json.name(FIELD).map(steps);
        }
    }

    public static BranchGuard read(JsonFields in) {
        return new BranchGuard(in.texts(FIELD));
    }

    @Override
    public String toString() {
        return "BranchGuard" + steps.keySet();
    }
}
