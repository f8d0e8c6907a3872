package io.dkron.jaxrs.api.validation;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobParameter;
import io.dkron.core.job.Join;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.job.ValueCondition;
import io.dkron.core.problem.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Warnings about conditions that cannot work as they were meant. Pure.
 *
 * @param jobs finds only those that the caller may read, so that a warning reveals nothing of the others
 */
record BranchWarnings(Function<JobName, Optional<JobDefinition>> jobs) {
    /** Bounds the comparison of each with each. */
    private static final int MAX_GUARDS = 2_000;

    /** @param source the job whose result is tested; empty for the parameters of the chain run */
    private record Guard(Optional<JobName> source, ValueCondition when) {
        boolean excludes(Guard other) {
            return source.equals(other.source) && when.excludes(other.when);
        }
    }

    List<Problem> of(JobDefinition job) {
        return Stream.concat(constantConditions(job), exclusiveParents(job).stream())
                .toList();
    }

    private static Stream<Problem> constantConditions(JobDefinition job) {
        List<String> inherited = inheritedNames(job);
        return job.get(JobFields.WHEN).allowed().keySet().stream()
                .filter(name -> !inherited.contains(name))
                .map(name -> new Problem(
                        "when",
                        "when." + name + " always sees the parameter's default: set inherit in params." + name
                                + " to get the first job's value"));
    }

    private Optional<Problem> exclusiveParents(JobDefinition job) {
        if (job.get(JobFields.JOIN) == Join.ANY
                || job.needs().size() < 2
                || guardsOf(job.needs()).isEmpty()) { // one walk shows that most joins have no condition above them
            return Optional.empty();
        }
        Map<Guard, Need> guarded = new LinkedHashMap<>();
        for (Need need : job.needs()) {
            guardsOf(List.of(need))
                    .forEach(guard -> guarded.merge(guard, need, (first, next) -> first.optional() ? next : first));
        }
        List<Map.Entry<Guard, Need>> entries =
                guarded.entrySet().stream().limit(MAX_GUARDS).toList();
        for (Map.Entry<Guard, Need> one : entries) {
            for (Map.Entry<Guard, Need> other : entries) {
                if (!one.getValue().optional()
                        && one.getKey().excludes(other.getKey())
                        && !one.getValue().equals(other.getValue())) {
                    return Optional.of(new Problem(
                            "needs",
                            "the parents " + one.getValue().job() + " and "
                                    + other.getValue().job()
                                    + " are on branches that exclude each other: set optional for both in needs"));
                }
            }
        }
        return Optional.empty();
    }

    /** The conditions that must all hold for these entries to be met by a run: their own, and those further up. */
    private List<Guard> guardsOf(List<Need> needs) {
        List<Guard> guards =
                new ArrayList<>(needs.stream().map(BranchWarnings::resultGuard).toList());
        Lineage.reachable(mustRun(needs), name -> mustRun(requiredNeeds(name))).forEach(name -> {
            requiredNeeds(name).forEach(above -> guards.add(resultGuard(above)));
            jobs.apply(name).ifPresent(above -> guards.add(parameterGuard(above)));
        });
        guards.removeIf(guard -> guard.when().isEmpty());
        return guards;
    }

    /** The entries without which the job does not run. */
    private List<Need> requiredNeeds(JobName name) {
        return jobs.apply(name).stream()
                .flatMap(job -> job.needs().stream()
                        .filter(need ->
                                job.needs().size() == 1 || job.get(JobFields.JOIN) == Join.ALL && !need.optional()))
                .toList();
    }

    /** A parent that was not reached meets {@code always} too. */
    private static List<JobName> mustRun(List<Need> needs) {
        return needs.stream()
                .filter(need -> need.on() != Need.Outcome.ALWAYS)
                .map(Need::job)
                .toList();
    }

    private static Guard resultGuard(Need need) {
        return new Guard(Optional.of(need.job()), need.when());
    }

    /** Only an inherited parameter has the same value in two jobs. */
    private static Guard parameterGuard(JobDefinition job) {
        SortedMap<String, ValueCondition.Values> shared =
                new TreeMap<>(job.get(JobFields.WHEN).allowed());
        shared.keySet().retainAll(inheritedNames(job));
        return new Guard(Optional.empty(), new ValueCondition(shared));
    }

    private static List<String> inheritedNames(JobDefinition job) {
        return job.get(JobFields.PARAMS).stream()
                .filter(JobParameter::inherit)
                .map(JobParameter::name)
                .toList();
    }
}
