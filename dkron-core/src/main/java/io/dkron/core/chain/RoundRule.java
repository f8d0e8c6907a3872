package io.dkron.core.chain;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Pairs the runs of roots whose schedules have equal intervals. A round lasts from one instant of its <em>opener</em> to the next.
 * Schedules are examined from when they were saved, so that the answers do not change with time. Pure.
 */
public record RoundRule(PipelineGraph graph, List<Job> roots, Duration interval) {
    private static final int SAMPLED_GAPS = 7;
    private static final int SHORTEST_MONTH = 28;

    /** Empty unless there are several roots, with equal intervals. */
    public static Optional<RoundRule> of(PipelineGraph graph, List<Job> roots) {
        return roots.size() < 2
                ? Optional.empty()
                : intervalOf(graph, roots.get(0))
                        .filter(first -> roots.stream()
                                .skip(1)
                                .allMatch(root -> intervalOf(graph, root).equals(Optional.of(first))))
                        .map(first -> new RoundRule(graph, roots, first));
    }

    /** The median gap, so that weekends and clock changes do not count. Empty if the job has no recurring schedule. */
    private static Optional<Duration> intervalOf(PipelineGraph graph, Job root) {
        List<Instant> instants = Stream.iterate(
                        graph.next(root, root.state().anchor()),
                        Optional::isPresent,
                        at -> graph.next(root, at.orElseThrow()))
                .limit(SAMPLED_GAPS + 1)
                .map(Optional::orElseThrow)
                .toList();
        Duration month = JoinPeriod.MONTH.length();
        return IntStream.range(1, instants.size())
                .mapToObj(i -> Duration.between(instants.get(i - 1), instants.get(i)))
                .sorted()
                .skip(Math.max(0, instants.size() - 2) / 2)
                .findFirst()
                .map(gap -> gap.plusHours(1).toDays() < SHORTEST_MONTH
                        ? gap
                        : month.multipliedBy(gap.plus(month.dividedBy(2)).dividedBy(month)));
    }

    /** The root that a join's rounds are to begin with: the one that it states, or else the one that 1.0.0 has stored for it. */
    public static Optional<JobName> chosenOpener(Job join, Function<Job, Optional<JobName>> stored) {
        return join.definition().get(JobFields.ROUND_STARTS_WITH).or(() -> stored.apply(join));
    }

    /**
     * The root that opens each round. For 02:00 and 03:00 the schedules leave no choice. For 23:00 and 01:00, or 02:00 and 18:00, it
     * is the chosen one, or else the one after the longest gap.
     */
    public Job opener(Optional<JobName> chosen) {
        return openerOfOneDay()
                .or(() -> roots.stream()
                        .filter(root -> chosen.equals(Optional.of(root.name())))
                        .findFirst())
                .orElseGet(() -> Collections.min(
                        roots, Comparator.comparing(this::shortestRoundFrom).thenComparing(Job::name)));
    }

    Optional<Job> openerOfOneDay() {
        Instant saved = savedAt();
        return roots.stream()
                .filter(root -> graph.next(root, saved)
                        .filter(first -> othersFollowSoon(root, first))
                        .isPresent())
                .findFirst();
    }

    /** Of several rounds, so that a weekend does not count. */
    private Duration shortestRoundFrom(Job opener) {
        return Stream.iterate(
                        graph.next(opener, savedAt()), Optional::isPresent, at -> graph.next(opener, at.orElseThrow()))
                .limit(SAMPLED_GAPS)
                .map(Optional::orElseThrow)
                .flatMap(first -> roots.stream()
                        .flatMap(root -> graph.next(root, first.minusNanos(1)).stream())
                        .max(Comparator.naturalOrder())
                        .map(last -> Duration.between(first, last))
                        .stream())
                .min(Comparator.naturalOrder())
                .orElse(interval);
    }

    /**
     * The opener for a job that may have joins of fewer roots above it. Its own round is moved back until it begins within none of theirs.
     *
     * @param stored see {@link #chosenOpener}
     */
    public Job opener(Job job, Optional<JobName> chosen, Function<Job, Optional<JobName>> stored) {
        Job opener = opener(chosen);
        if (roots.size() < 3 || openerOfOneDay().isPresent()) {
            return opener;
        }
        List<InnerRound> inner = graph.joinsAbove(job).stream()
                .flatMap(join -> innerRound(join, chosenOpener(join, stored)).stream())
                .toList();
        Job moved = opener;
        // The loop is bounded, since the inner rounds together can cover the whole interval.
        for (int i = 0; i < inner.size(); i++) {
            Job candidate = moved;
            Optional<InnerRound> split = inner.stream()
                    .filter(round -> beginsWithin(candidate, round))
                    .findFirst();
            if (split.isEmpty()) {
                break;
            }
            moved = split.get().opener();
        }
        return moved;
    }

    private record InnerRound(List<Job> roots, Job opener) {}

    private Optional<InnerRound> innerRound(Job join, Optional<JobName> chosen) {
        List<Job> own = graph.roots(join.name());
        return own.size() > 1 && own.size() < roots.size()
                ? Optional.of(new InnerRound(own, new RoundRule(graph, own, interval).opener(chosen)))
                : Optional.empty();
    }

    /** Whether, from an instant of the candidate on, a root of that round is due before its opener. */
    private boolean beginsWithin(Job candidate, InnerRound round) {
        return graph.next(candidate, savedAt())
                .map(at -> at.minusNanos(1))
                .filter(at -> round.roots().stream()
                        .flatMap(root -> graph.next(root, at).stream())
                        .anyMatch(end(round.opener(), at)::isAfter))
                .isPresent();
    }

    /** A day can have 23 hours. */
    boolean isDailyOrRarer() {
        return interval.toHours() >= 23;
    }

    Instant savedAt() {
        return roots.stream()
                .map(root -> root.state().anchor())
                .max(Instant::compareTo)
                .orElseThrow();
    }

    /** Within half an interval, and on the same day, or in the same part of it for a shorter interval. */
    private boolean othersFollowSoon(Job opener, Instant first) {
        int second = first.atZone(graph.timetables().apply(opener).zone())
                .toLocalTime()
                .toSecondOfDay();
        long part = Math.max(
                1, Math.min(interval.toSeconds(), JoinPeriod.DAY.length().toSeconds()));
        Instant limit = first.plusSeconds(Math.min(interval.toSeconds() / 2 + 1, part - second % part));
        return roots.stream()
                .allMatch(root -> graph.next(root, first.minusNanos(1))
                        .filter(limit::isAfter)
                        .isPresent());
    }

    /** The end of the round that contains the instant. */
    public Instant end(Job opener, Instant at) {
        return graph.next(opener, at).orElse(Instant.MAX).truncatedTo(ChronoUnit.SECONDS);
    }
}
