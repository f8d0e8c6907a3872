package io.dkron.core.chain;

import io.dkron.core.job.FormerSchedule;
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
import java.util.List;
import java.util.Optional;

/** Refuses a join that would do something other than its author is likely to expect. A stored job may stay as it is. Pure. */
public record JoinSaveRule(PipelineGraph stored) {
    public List<Problem> problems(JobDefinition wanted) {
        // A missing parent has an error of its own.
        if (!(wanted.isSet(JobFields.NEEDS) || wanted.isSet(JobFields.ROUND_STARTS_WITH))
                || wanted.parents().stream()
                        .anyMatch(parent -> stored.jobs().apply(parent).isEmpty())) {
            return List.of();
        }
        List<Problem> problems = of(new Job(wanted, JobState.created("", Instant.EPOCH)));
        stored.jobs()
                .apply(wanted.name())
                .filter(any -> !problems.isEmpty())
                .ifPresent(old -> problems.removeAll(of(old)));
        return problems;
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

    /**
     * Whether an edit of a schedule above has taken the job's rounds away. That edit is not refused, since the other parents or the
     * job itself may be edited next.
     */
    public boolean hasLostRounds(Job job) {
        List<Job> roots = stored.roots(job.name());
        return joinsNewestRunsUnasked(job)
                && roots.stream()
                        .flatMap(root -> root.state().formerSchedules().stream())
                        .map(FormerSchedule::until)
                        .filter(edit -> !edit.isBefore(job.state().anchor()))
                        .flatMap(edit -> stored.asOf(roots, edit).stream())
                        .anyMatch(then ->
                                RoundRule.of(then, then.roots(job.name())).isPresent());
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
