package io.dkron.jaxrs.api.validation;

import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.chain.RoundRule;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.JoinPeriod;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says which followers a backfill with {@code chain} will not run, or not by itself. The counterpart of the engine's
 * {@code JoinCoordinator}.
 *
 *
 * @param advises whether to say that a join needs backfills of its other parents too
 */
record BackfillWarnings(PipelineGraph graph, Predicate<Job> visible, boolean advises) {
    private static final int MAX_WARNINGS = 20;

    /** @param chain the backfilled job and all below it */
    List<String> of(JobName root, Set<JobName> chain, List<Instant> instants) {
        List<Job> followers = jobs(chain)
                .filter(job -> !job.name().equals(root) && visible.test(job))
                .toList();
        List<Job> disabled = followers.stream()
                .filter(job -> job.definition().disabledOrRetired())
                .toList();
        Stream<String> passedOver = disabled.isEmpty()
                ? Stream.empty()
                : Stream.of("disabled followers will not run, nor will jobs that need their success: "
                        + names(disabled.stream()));
        Stream<String> joins = followers.stream()
                .filter(job -> !job.definition().disabledOrRetired()
                        && job.definition().get(JobFields.JOIN) == Join.ALL)
                .flatMap(job -> ofJoin(job, chain, instants).stream());
        return Stream.concat(passedOver, joins).limit(MAX_WARNINGS).toList();
    }

    private List<String> ofJoin(Job job, Set<JobName> chain, List<Instant> instants) {
        JoinPeriod period = job.definition().get(JobFields.JOIN_PERIOD);
        List<JobName> others = job.definition().parents().stream()
                .filter(parent -> !chain.contains(parent))
                .toList();
        if (period != JoinPeriod.NONE) {
            return graph.periodZone(job)
                    .map(zone -> needsOthers(
                            job, others, period.text(), instants.stream().map(at -> period.around(at, zone))))
                    .orElseGet(() ->
                            List.of(job.name() + " will not run: its parents share no time zone; set its timezone"));
        }
        if (others.isEmpty()) {
            return List.of();
        }
        return joinsInRounds(job)
                ? needsOthers(job, others, "round", instants.stream())
                : List.of(job.name() + " will not run: a backfill cannot tell which runs of " + names(jobs(others))
                        + " belong to its instants; set join_period on " + job.name());
    }

    private boolean joinsInRounds(Job job) {
        return RoundRule.of(graph, graph.roots(job.name())).isPresent();
    }

    /** @param periods the period or round of each instant */
    private List<String> needsOthers(Job job, List<JobName> others, String unit, Stream<?> periods) {
        if (others.isEmpty()) {
            return List.of();
        }
        String advice = job.name() + " runs only where " + names(jobs(others)) + " ended for the same " + unit
                + "; unless that is so, backfill "
                + names(others.stream().flatMap(parent -> graph.roots(parent).stream())) + " too, with chain";
        long count = periods.distinct().count();
        return count <= PeriodJoin.MAX_OPEN
                ? Stream.of(advice).filter(any -> advises).toList()
                : List.of(
                        advice,
                        job.name() + " keeps only " + PeriodJoin.MAX_OPEN + " open " + unit
                                + "s, but this backfill has " + count
                                + "; backfill all its parents for a shorter time before you go on");
    }

    private Stream<Job> jobs(Collection<JobName> names) {
        return names.stream().sorted().flatMap(name -> graph.jobs().apply(name).stream());
    }

    private String names(Stream<Job> jobs) {
        return jobs.map(job -> visible.test(job) ? job.name().value() : "another job")
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
