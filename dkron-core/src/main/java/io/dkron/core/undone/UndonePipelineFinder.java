package io.dkron.core.undone;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.job.UndoneWorkDismissal;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the pipelines that have undone days. Each server has one. Thread-safe; methods throw what the {@link Source} throws.
 *
 * <p>Verdicts cost reads of the store, and dashboards ask every few seconds. So it looks only at pipelines in which a job's
 * state shows recent trouble or a backfill, and caches what it has read until one of their jobs changes. A request reads for a limited time,
 * and the next one goes on from there. The cache holds whole pipelines and is the same for all callers; visibility and
 * dismissals are applied afterwards. A restart only empties it.
 */
public final class UndonePipelineFinder {
    /** How long undone days are listed. Those of a pipeline with a head stay until somebody deals with them. */
    static final Duration WINDOW = Duration.ofDays(30);

    private static final int MAX_PIPELINES = 2_000;
    private static final Duration TIME_BUDGET = Duration.ofSeconds(1);
    /** A verdict can change while its job does not, as when a step is skipped. */
    private static final Duration REFRESH_AFTER = Duration.ofMinutes(1);

    private static final Duration EVICT_AFTER = Duration.ofMinutes(10);
    /** Refreshes pause for this multiple of the time that the last reads took, so they use a tenth of a thread at most. */
    private static final int PAUSE_FACTOR = 9;

    /** @param reader see {@link UndoneDayReader#read} */
    public record Source(
            Function<JobName, Optional<Job>> jobs,
            Function<JobName, List<JobName>> dependents,
            Supplier<Collection<Backfill>> backfills,
            Function<List<Job>, Map<JobName, UndoneDays>> reader) {}

    /**
     * A pipeline as one caller sees it: a hidden job connects nothing.
     *
     * @param jobs each after its parents
     * @param undone of some of these jobs, in the same order
     */
    public record Entry(List<Job> jobs, Map<Job, UndoneDays> undone) {
        public SortedSet<LocalDate> days() {
            return undone.values().stream()
                    .flatMap(each -> each.days().keySet().stream())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /**
     * @param entries those with a backfill first, then by their most recent trouble
     * @param complete false if a limit left some pipelines unchecked
     */
    public record Result(List<Entry> entries, boolean complete) {}

    private record Reading(int fingerprint, Instant at, Map<JobName, UndoneDays> undone) {}

    private final Source source;
    private final InstantSource clock;
    private final Map<JobName, Reading> byFirstJob = new ConcurrentHashMap<>();
    private volatile Instant pausedUntil = Instant.MIN;

    public UndonePipelineFinder(Source source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
    }

    /**
     * @param all hidden jobs too, since their failures keep visible ones from running
     * @param dismissals by the name of the job
     */
    public Result find(Stream<Job> all, Predicate<Job> visible, Map<String, UndoneWorkDismissal> dismissals) {
        Instant now = clock.instant();
        byFirstJob.values().removeIf(reading -> isOlderThan(EVICT_AFTER, reading, now));
        List<List<Job>> candidates = candidates(all, visible, now);
        List<List<Job>> checked = candidates.subList(0, Math.min(MAX_PIPELINES, candidates.size()));
        refresh(checked);
        boolean complete = checked.size() == candidates.size();
        List<Entry> entries = new ArrayList<>();
        for (List<Job> pipeline : checked) {
            Optional<Reading> reading = cached(pipeline);
            complete &= reading.isPresent();
            Map<JobName, UndoneDays> shown =
                    new LinkedHashMap<>(reading.map(Reading::undone).orElse(Map.of()));
            shown.entrySet()
                    .removeIf(job -> job.getValue().alreadyListed()
                            || dismissals
                                    .getOrDefault(job.getKey().value(), UndoneWorkDismissal.none(job.getKey()))
                                    .covers(job.getValue().days()));
            Stream<Job> affected = pipeline.stream().filter(job -> shown.containsKey(job.name()));
            pipelinesOf(affected.filter(visible), visible).forEach(part -> entries.add(entry(part, shown)));
        }
        return new Result(entries, complete);
    }

    /** The pipeline of a visible job, without the cache and whatever was dismissed. */
    public Entry read(Job job, Predicate<Job> visible) {
        List<Job> whole = pipelineOf(job, any -> true);
        return entry(pipelineOf(job, visible), whole.isEmpty() ? Map.of() : readAndCache(whole));
    }

    private List<List<Job>> candidates(Stream<Job> all, Predicate<Job> visible, Instant now) {
        Instant since = now.minus(WINDOW);
        Stream<Job> backfilled = source.backfills().get().stream() // a success in one can make followers stale
                .filter(backfill -> backfill.createdAt().isAfter(since))
                .flatMap(backfill -> source.jobs().apply(backfill.job()).stream());
        Stream<Job> troubled = all.flatMap(job -> lastTrouble(job)
                        .filter(time -> since.isBefore(time)
                                || job.definition().metadata().containsKey(PipelineHead.KEY))
                        .stream()
                        .map(time -> Map.entry(job, time)))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey);
        return pipelinesOf(Stream.concat(backfilled, troubled), any -> true)
                .filter(pipeline -> pipeline.size() > 1 || isScheduled(pipeline.get(0)))
                .filter(pipeline -> pipeline.stream().anyMatch(visible))
                .limit(MAX_PIPELINES + 1)
                .toList();
    }

    private static boolean isScheduled(Job job) {
        return job.state().lastDue().isPresent() || job.state().next().isPresent();
    }

    /** When the job last failed, missed a run, or ran for an older instant or without its followers. */
    private static Optional<Instant> lastTrouble(Job job) {
        JobState state = job.state();
        if (state.errorCount() == 0
                && state.lastAlone() == 0
                && state.lastUndone().isEmpty()
                && state.missed().isEmpty()
                && state.reruns().isEmpty()) {
            return Optional.empty(); // most jobs, so no streams for them
        }
        return Stream.of(
                        state.lastError().stream(), // it lacks lost runs, and those that a newer run has overtaken
                        state.recent().stream()
                                .filter(group -> state.errorCount() > 0 && group.status() != JobStatus.SUCCESS)
                                .map(RecentGroup::at),
                        state.lastUndone().stream(),
                        state.reruns().stream().map(RecentGroup::at),
                        JobHealth.misses(state).map(miss -> JobHealth.missedAt(job, miss)),
                        Stream.of(Nanos.instant(state.lastAlone())))
                .flatMap(Function.identity())
                .max(Comparator.naturalOrder());
    }

    /** Reads the pipelines that are not cached, and then the outdated ones, oldest first. */
    private void refresh(List<List<Job>> pipelines) {
        Instant start = clock.instant();
        boolean paused = start.isBefore(pausedUntil);
        List<Map.Entry<List<Job>, Instant>> due = new ArrayList<>();
        for (List<Job> pipeline : pipelines) {
            Optional<Reading> reading = cached(pipeline);
            if (reading.isEmpty()) {
                due.add(Map.entry(pipeline, Instant.MIN));
            } else if (!paused
                    && (reading.get().fingerprint() != fingerprint(pipeline)
                            || isOlderThan(REFRESH_AFTER, reading.get(), start))) {
                due.add(Map.entry(pipeline, reading.get().at()));
            }
        }
        due.sort(Map.Entry.comparingByValue());
        for (int i = 0; i < due.size() && clock.instant().isBefore(start.plus(TIME_BUDGET)); i++) {
            readAndCache(due.get(i).getKey());
            Instant end = clock.instant();
            pausedUntil = end.plus(Duration.between(start, end).multipliedBy(PAUSE_FACTOR));
        }
    }

    private Map<JobName, UndoneDays> readAndCache(List<Job> pipeline) {
        Reading reading = new Reading(
                fingerprint(pipeline), clock.instant(), source.reader().apply(pipeline));
        byFirstJob.put(pipeline.get(0).name(), reading);
        return reading.undone();
    }

    private Optional<Reading> cached(List<Job> pipeline) {
        return Optional.ofNullable(byFirstJob.get(pipeline.get(0).name()));
    }

    private static boolean isOlderThan(Duration age, Reading reading, Instant now) {
        return Duration.between(reading.at(), now).abs().compareTo(age) > 0;
    }

    private static int fingerprint(List<Job> pipeline) {
        return pipeline.stream()
                .map(Job::state)
                .map(state -> Objects.hash(
                        state.uid(),
                        state.revision(),
                        state.lastNumber(),
                        state.live(),
                        state.errorCount(),
                        state.missed()))
                .toList()
                .hashCode();
    }

    private static Entry entry(List<Job> pipeline, Map<JobName, UndoneDays> undone) {
        Map<Job, UndoneDays> ordered = new LinkedHashMap<>();
        pipeline.stream()
                .filter(job -> undone.containsKey(job.name()))
                .forEach(job -> ordered.put(job, undone.get(job.name())));
        return new Entry(pipeline, ordered);
    }

    /** Each pipeline once, and only when the stream gets to it. */
    private Stream<List<Job>> pipelinesOf(Stream<Job> jobs, Predicate<Job> included) {
        Set<JobName> seen = new HashSet<>();
        return jobs.mapMulti((job, downstream) -> {
            List<Job> pipeline = seen.contains(job.name()) ? List.of() : pipelineOf(job, included);
            if (!pipeline.isEmpty()) {
                pipeline.forEach(member -> seen.add(member.name()));
                downstream.accept(pipeline);
            }
        });
    }

    /** Each job after its parents, in the same order from any of them. Empty if the job was deleted meanwhile. */
    private List<Job> pipelineOf(Job job, Predicate<Job> included) {
        Set<JobName> members = new TreeSet<>(Lineage.reachable(
                List.of(job.name()),
                name -> Stream.concat(parents(name).stream(), source.dependents().apply(name).stream())
                        .filter(other ->
                                source.jobs().apply(other).filter(included).isPresent())
                        .toList()));
        return Lineage.reachable(
                        members,
                        name -> parents(name).stream().filter(members::contains).toList())
                .stream()
                .flatMap(name -> source.jobs().apply(name).stream())
                .toList();
    }

    private List<JobName> parents(JobName name) {
        return source.jobs().apply(name).map(job -> job.definition().parents()).orElse(List.of());
    }
}
