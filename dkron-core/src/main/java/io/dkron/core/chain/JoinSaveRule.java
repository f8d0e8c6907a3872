package io.dkron.core.chain;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.problem.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Refuses a join that would do something other than its author is likely to expect. A stored job may stay as it is. Pure. */
public record JoinSaveRule(PipelineGraph stored, Function<JobName, Collection<JobName>> children) {
    private static final JobState UNSAVED = JobState.created("", Instant.EPOCH);

    /** @param isVisible whether the caller may learn the name of a job */
    public List<Problem> problems(JobDefinition wanted, Predicate<JobDefinition> isVisible) {
        if (wanted.parents().stream()
                .anyMatch(parent -> stored.jobs().apply(parent).isEmpty())) {
            return List.of(); // a missing parent has an error of its own
        }
        List<Problem> problems = new ArrayList<>(ownProblems(wanted));
        String field = wanted.hasParents() ? wanted.fieldOf(wanted.parents().getFirst()) : "schedule";
        lostRounds(List.of(wanted), isVisible)
                .filter(any -> !makesCycle(wanted)) // that has an error of its own
                .ifPresent(why -> problems.add(new Problem(field, why)));
        return problems;
    }

    private boolean makesCycle(JobDefinition wanted) {
        return wanted.parents().stream().anyMatch(Lineage.reachable(List.of(wanted.name()), children)::contains);
    }

    private List<Problem> ownProblems(JobDefinition wanted) {
        if (!(wanted.isSet(JobFields.NEEDS) || wanted.isSet(JobFields.ROUND_STARTS_WITH))) {
            return List.of();
        }
        List<Problem> problems = of(new Job(wanted, UNSAVED));
        stored.jobs()
                .apply(wanted.name())
                .filter(any -> !problems.isEmpty())
                .ifPresent(old -> problems.removeAll(of(old)));
        return problems;
    }

    /** Why these jobs cannot be stored together: a join by round below them would become one of the newest runs. */
    public Optional<String> lostRounds(List<JobDefinition> wanted, Predicate<JobDefinition> isVisible) {
        List<JobName> retimed = wanted.stream()
                .filter(job -> stored.jobs()
                        .apply(job.name())
                        .filter(old -> isRetimed(old.definition(), job))
                        .isPresent())
                .map(JobDefinition::name)
                .toList();
        if (retimed.isEmpty()) {
            return Optional.empty();
        }
        Map<JobName, Job> edited = new HashMap<>();
        for (JobDefinition job : wanted) {
            JobState state = stored.jobs().apply(job.name()).map(Job::state).orElse(UNSAVED);
            edited.put(job.name(), new Job(job, state));
        }
        PipelineGraph after = new PipelineGraph(
                name -> Optional.ofNullable(edited.get(name))
                        .or(() -> stored.jobs().apply(name)),
                stored.timetables());
        return lostRounds(retimed, after, isVisible);
    }

    /** The same for any edit that gives these jobs other times, such as that of a calendar. Edited joins are not examined. */
    public Optional<String> lostRounds(
            Collection<JobName> retimed, PipelineGraph after, Predicate<JobDefinition> isVisible) {
        JoinSaveRule edited = new JoinSaveRule(after, children);
        return Lineage.reachable(retimed, children).stream()
                .flatMap(name -> stored.jobs().apply(name).stream())
                .filter(join -> after.jobs().apply(join.name()).equals(Optional.of(join)))
                .filter(join -> edited.joinsNewestRunsUnasked(join) && !joinsNewestRunsUnasked(join))
                .findFirst()
                .map(
                        join -> "would give the parents of "
                                + (isVisible.test(join.definition()) ? join.name() : "a join below it")
                                + " different intervals, so that they share no rounds; first save that join with join_period or join_newest");
    }

    private static boolean isRetimed(JobDefinition old, JobDefinition wanted) {
        return !old.schedule().equals(wanted.schedule())
                || !old.days().equals(wanted.days())
                || !old.parents().equals(wanted.parents());
    }

    private List<Problem> of(Job job) {
        List<Problem> problems = new ArrayList<>();
        JobDefinition definition = job.definition();
        if (joinsNewestRunsUnasked(job)) {
            problems.add(
                    new Problem(
                            "join_period",
                            "is required, since the parents have no schedules with equal intervals; or set join_newest to take the newest run of each, however old it is"));
        }
        definition
                .get(JobFields.ROUND_STARTS_WITH)
                .filter(wanted -> !opener(job).equals(Optional.of(wanted)))
                .ifPresent(wanted -> problems.add(new Problem(
                        "round_starts_with",
                        opener(job)
                                .map(first -> "must be a scheduled job above this one that can begin a round, such as "
                                        + first)
                                .orElse("is only for a join by round"))));
        for (Need need : definition.needs()) {
            if (need.optional() && definition.needs().size() == 1) {
                problems.add(new Problem(
                        "needs",
                        "optional has no effect on the only parent, " + need.job()
                                + "; to run after it in any case, use on: always"));
            } else if (need.optional() && !mayBeLeftOut(need.job())) {
                problems.add(new Problem(
                        "needs",
                        "optional has no effect, since no condition can leave out " + need.job()
                                + "; to go on after its failure, give it allow_failure"));
            }
        }
        return problems;
    }

    private boolean joinsNewestRunsUnasked(Job job) {
        if (job.definition().parents().size() < 2 || job.definition().get(JobFields.JOIN_NEWEST)) {
            return false;
        }
        PipelineGraph graph = with(job);
        return InstantAxis.joinsIndependentParents(graph, job)
                && graph.nearestJoinByPeriod(job).isEmpty()
                && RoundRule.of(graph, graph.roots(job.name())).isEmpty();
    }

    private Optional<JobName> opener(Job job) {
        PipelineGraph graph = with(job);
        return RoundRule.of(graph, graph.roots(job.name()))
                .filter(any -> !job.definition().isSet(JobFields.JOIN_PERIOD)
                        && InstantAxis.joinsIndependentParents(graph, job))
                .map(rounds -> rounds.opener(
                                job, job.definition().get(JobFields.ROUND_STARTS_WITH), any -> Optional.empty())
                        .name());
    }

    private PipelineGraph with(Job job) {
        return new PipelineGraph(
                name -> name.equals(job.name())
                        ? Optional.of(job)
                        : stored.jobs().apply(name),
                stored.timetables());
    }

    private boolean mayBeLeftOut(JobName parent) {
        return Lineage.reachable(
                        List.of(parent),
                        name -> stored.jobs()
                                .apply(name)
                                .map(job -> job.definition().parents())
                                .orElse(List.of()))
                .stream()
                .flatMap(name -> stored.jobs().apply(name).stream())
                .map(Job::definition)
                .anyMatch(job -> BranchRule.appliesTo(job)
                        || job.needs().stream().anyMatch(need -> need.on() != Need.Outcome.SUCCESS));
    }
}
