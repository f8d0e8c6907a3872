package io.dkron.core.notification;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Names the jobs that cannot run after a failure. Pure. */
public record BlockedJobFinder(
        Function<JobName, Optional<JobDefinition>> jobs, Function<JobName, List<JobName>> dependents) {
    private static final int MAX_NAMED = 5;

    /** The receivers may not know another team's jobs, so those with other owners or metadata are only counted. */
    public String describe(JobDefinition failed) {
        List<JobDefinition> blocked = Lineage.reachable(needing(failed.name()), this::needing).stream()
                .sorted()
                .flatMap(name -> jobs.apply(name).stream())
                .toList();
        List<String> words = blocked.stream()
                .filter(job -> job.owner().equals(failed.owner())
                        && job.ownerEmail().equals(failed.ownerEmail())
                        && job.metadata().equals(failed.metadata()))
                .limit(MAX_NAMED)
                .map(job -> job.name().value())
                .collect(Collectors.toCollection(ArrayList::new));
        int others = blocked.size() - words.size();
        if (others > 0) {
            words.add(others + (others == 1 ? " other job" : " other jobs"));
        }
        return String.join(", ", words);
    }

    private List<JobName> needing(JobName parent) {
        return dependents.apply(parent).stream()
                .flatMap(name -> jobs.apply(name).stream())
                .filter(job -> !job.disabledOrRetired()
                        && (job.get(JobFields.JOIN) == Join.ALL || job.needs().size() == 1)
                        && job.needs().stream()
                                .anyMatch(need -> need.job().equals(parent) && need.on() == Need.Outcome.SUCCESS))
                .map(JobDefinition::name)
                .toList();
    }
}
