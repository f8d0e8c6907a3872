package io.dkron.core.situation;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/** Combines a value over a job and its ancestors. Each job is visited once, so a list of a deep pipeline takes linear time. */
final class AncestorFold<T> {
    private final JobFacts facts;
    private final Function<JobName, List<JobName>> parents;
    private final Function<Job, Optional<T>> own;
    private final BinaryOperator<T> choice;
    private final Map<JobName, Optional<T>> known = new HashMap<>();

    AncestorFold(
            JobFacts facts,
            Function<JobName, List<JobName>> parents,
            Function<Job, Optional<T>> own,
            BinaryOperator<T> choice) {
        this.facts = facts;
        this.parents = parents;
        this.own = own;
        this.choice = choice;
    }

    /** Over its ancestors alone. */
    Optional<T> above(JobName job) {
        return parents.apply(job).stream()
                .flatMap(parent -> including(parent).stream())
                .reduce(choice);
    }

    Optional<T> including(JobName job) {
        for (JobName name :
                Lineage.reachable(List.of(job), each -> known.containsKey(each) ? List.of() : parents.apply(each))) {
            if (!known.containsKey(name)) {
                Stream<T> inherited = parents.apply(name).stream()
                        .flatMap(parent -> known.getOrDefault(parent, Optional.empty()).stream());
                known.put(
                        name,
                        Stream.concat(facts.jobs().apply(name).flatMap(own).stream(), inherited)
                                .reduce(choice));
            }
        }
        return known.get(job);
    }
}
