package io.dkron.core.chain;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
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

    /**
     * The root that opens each round. For 02:00 and 03:00 the schedules say so. For 23:00 and 01:00, or 02:00 and 18:00, either
     * order can be meant, so the one counts in which they first joined.
     */
    public Optional<Job> opener(Optional<JobName> observed) {
        Instant saved = savedAt();
        return roots.stream()
                .filter(root -> graph.next(root, saved)
                        .filter(first -> othersFollowSoon(root, first))
                        .isPresent())
                .findFirst()
                .or(() -> roots.stream()
                        .filter(root -> observed.equals(Optional.of(root.name())))
                        .findFirst());
    }

    /**
     * The opener for a job that may have joins of fewer roots above it. Its first join has seen only the last instants of their
     * rounds, so its own round is moved back until it begins within none of theirs.
     *
     * @param observedAbove the root that came first when the parents of such a join first joined
     */
    public Optional<Job> opener(Job job, Optional<JobName> observed, Function<Job, Optional<JobName>> observedAbove) {
        Optional<Job> opener = opener(observed);
        if (roots.size() < 3 || opener.isEmpty() || opener(Optional.empty()).isPresent()) {
            return opener;
        }
        List<InnerRound> inner = graph.joinsAbove(job).stream()
                .flatMap(join -> innerRound(join, observedAbove.apply(join)).stream())
                .toList();
        Job moved = opener.get();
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
        return Optional.of(moved);
    }

    private record InnerRound(List<Job> roots, Job opener) {}

    private Optional<InnerRound> innerRound(Job join, Optional<JobName> observed) {
        List<Job> own = graph.roots(join.name());
        return own.size() > 1 && own.size() < roots.size()
                ? new RoundRule(graph, own, interval).opener(observed).map(opener -> new InnerRound(own, opener))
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

    /** The root of the earliest of these instants, if they are scheduled ones of a single round. */
    public Optional<JobName> observe(List<Instant> instants) {
        Instant first = Collections.min(instants);
        return graph.dueAt(roots, first)
                .filter(root -> instants.stream()
                        .allMatch(at -> graph.dueAt(roots, at).isPresent()
                                && end(root, at).equals(end(root, first))))
                .map(Job::name);
    }

    /** The end of the round that contains the instant. */
    public Instant end(Job opener, Instant at) {
        return graph.next(opener, at).orElse(Instant.MAX).truncatedTo(ChronoUnit.SECONDS);
    }
}
