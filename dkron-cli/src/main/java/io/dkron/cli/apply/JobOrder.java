package io.dkron.cli.apply;

import io.dkron.cli.file.JobFileException;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Orders jobs so that parents come before their dependents. Parents are taken from the files, or for other jobs from
 * the server. In this order no save needs a missing parent or creates a temporary cycle. For one use.
 */
final class JobOrder {
    private final Map<String, Checked> files = new LinkedHashMap<>();
    private final Function<String, List<String>> stored;

    /** @param stored returns the parents of a stored job that is in none of the files */
    JobOrder(List<Checked> jobs, Function<String, List<String>> stored) {
        jobs.forEach(job -> files.put(job.source().name(), job));
        this.stored = stored;
    }

    /**
     * The jobs in the order in which to save them.
     *
     * @throws JobFileException if the parents form a cycle
     */
    List<Checked> ordered() {
        List<Checked> jobs = List.copyOf(files.values());
        Lineage lineage = new Lineage(
                jobs.stream()
                        .map(job -> new Lineage.Member(
                                new JobName(job.source().name()),
                                names(job.source().parents())))
                        .toList(),
                name -> names(stored.apply(name.value())));
        Map<JobName, Lineage.Cycle> cycles = lineage.cycles();
        for (Checked job : jobs) {
            Lineage.Cycle cycle = cycles.get(new JobName(job.source().name()));
            if (cycle != null) {
                throw new JobFileException(List.of(job.source()
                        .parentFault(
                                cycle.parent().value(),
                                "the parents form a cycle: " + cycle.text().replace(" -> ", ", "))));
            }
        }
        return IntStream.of(lineage.parentsFirst()).mapToObj(jobs::get).toList();
    }

    private static List<JobName> names(List<String> names) {
        return names.stream().map(JobName::new).toList();
    }
}
