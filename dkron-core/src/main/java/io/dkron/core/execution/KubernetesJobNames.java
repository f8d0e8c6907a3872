package io.dkron.core.execution;

import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.text.Digests;
import java.util.List;
import java.util.Locale;

/** Derives the name of a run's Job in Kubernetes. All releases must derive the same one (protocol P49). */
public final class KubernetesJobNames {
    private KubernetesJobNames() {}

    /** The same for all owners of the run. */
    public static String runId(RunKey key) {
        RunKey first = key.original();
        return Digests.hex(
                Json.write(List.of(first.jobUid(), first.cause(), first.node(), Integer.toString(first.attempt()))),
                10);
    }

    /** At most 57 characters, so that the names of its pods contain all of it. The job's name is in it only for people. */
    public static String of(JobName job, RunKey key) {
        return "dkron-" + dnsLabel(job, 30) + "-" + runId(key);
    }

    /** The job's name as far as a DNS label can hold it. */
    public static String dnsLabel(JobName job, int maxLength) {
        String plain = job.value().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        String cut = plain.substring(0, Math.min(plain.length(), maxLength)).replaceAll("^-|-$", "");
        return cut.isEmpty() ? "job" : cut;
    }
}
