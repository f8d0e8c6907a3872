package io.dkron.core.verdict;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.InstantAxis;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads each record of a request once, and sorts those of a job by the instant that they stand for. */
final class RecordIndex {
    private final VerdictSource source;
    private final Map<String, String> params;
    private final Map<JobName, List<Execution>> executions = new HashMap<>();
    private final Map<JobName, List<ChainRun>> chainRuns = new HashMap<>();
    private final Map<String, ChainRunSteps> steps = new HashMap<>();
    private final Map<JobName, JobRecords> byJob = new HashMap<>();
    private final Map<JobName, Long> forgottenReruns = new HashMap<>();
    private final List<InstantMapper> mappers = new ArrayList<>();
    private Optional<Instant> restored = Optional.empty();

    /** @param params values in place of the defaults; runs with others are different work */
    RecordIndex(VerdictSource source, Map<String, String> params) {
        this.source = source;
        this.params = params;
    }

    /** When the store last went back in time. A time in the future is that of a clock which was ahead. */
    Optional<Instant> restored() {
        if (restored.isEmpty()) {
            restored = Optional.of(source.archive().restoredAt().orElse(Instant.MIN));
        }
        return restored.filter(at -> !at.isAfter(source.now()));
    }

    JobRecords of(Job job) {
        return byJob.computeIfAbsent(job.name(), any -> index(job));
    }

    private JobRecords index(Job job) {
        JobRecords records = new JobRecords(
                mapperOf(job),
                RetentionHorizon.of(job, executions(job), restored(), source),
                RetentionHorizon.ofFailures(job, executions(job), source));
        List<Job> lineage = source.withAncestors(List.of(job.name()));
        WorkFilter filter =
                new WorkFilter(source.graph(), params, records.mapper().isScheduled() ? Map.of() : ownParams(lineage));
        Set<String> otherWork = new HashSet<>();
        for (ChainRun chain : chainRunsOf(job, lineage)) {
            ChainRun.Origin origin = chain.origin();
            Job root = source.graph().jobs().apply(chain.root()).orElse(job);
            if (filter.accepts(root, origin.at(), origin.trigger(), origin.params())) {
                records.add(records.place(origin.at(), origin.trigger(), chain.isForChosenInstant()), chain);
            } else {
                otherWork.add(chain.id());
            }
        }
        for (List<Execution> group : groups(job)) {
            Execution first = Collections.min(group, Comparator.comparing(Execution::id));
            if (!otherWork.contains(first.input().chain())) {
                place(job, records, filter, first.worksFor(), first.trigger(), first.input())
                        .ifPresent(at -> records.add(at, InstantRun.of(group)));
            }
        }
        for (PendingRun run : source.queued()) {
            if (run.jobUid().equals(job.state().uid())
                    && !otherWork.contains(run.input().chain())) {
                place(job, records, filter, run.worksFor(), run.trigger(), run.input())
                        .ifPresent(at -> records.add(at, run));
            }
        }
        ZoneId zone = source.graph().timetables().apply(job).zone();
        for (Backfill backfill : source.backfills().apply(job).earlier()) {
            if (source.graph().hasParams(job, backfill.params(), params)) {
                records.add(new JobRecords.Covering(
                        backfill,
                        backfill.request().start(zone),
                        backfill.request().end(zone)));
            }
        }
        return records;
    }

    /**
     * Those that began at or above the job, and others that it has run in: the resume of a single branch starts at the common
     * first job.
     */
    private List<ChainRun> chainRunsOf(Job job, List<Job> lineage) {
        List<ChainRun> chains = new ArrayList<>();
        lineage.forEach(root -> chains.addAll(chainRuns(root)));
        Set<String> others = executions(job).stream()
                .map(each -> each.input().chain())
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toCollection(HashSet::new));
        chains.forEach(chain -> others.remove(chain.id()));
        if (!others.isEmpty()) {
            lineage.stream()
                    .filter(root -> !root.definition().hasParents())
                    .flatMap(root -> source.withDescendants(root.name()).stream())
                    .filter(root -> hasRunInChainOf(job, root))
                    .flatMap(root -> chainRuns(root).stream())
                    .filter(chain -> others.remove(chain.id()))
                    .forEachOrdered(chains::add);
        }
        return chains;
    }

    private boolean hasRunInChainOf(Job job, Job root) {
        String prefix = ChainRunIds.prefixOf(root.state().uid());
        return executions(job).stream().anyMatch(each -> each.input().chain().startsWith(prefix));
    }

    private Collection<List<Execution>> groups(Job job) {
        NavigableMap<Long, List<Execution>> groups = executions(job).stream()
                .filter(each -> each.runClass().servesSchedule())
                .collect(Collectors.groupingBy(Execution::group, TreeMap::new, Collectors.toList()));
        return groups.values().stream()
                .filter(group ->
                        !RetentionHorizon.mayBeCut(job, groups, group.get(0).group(), source)
                                || InstantRun.of(group).state() != StepState.SUCCESS)
                .toList();
    }

    /** Empty for other work. Its chain run knows best how a run came about. */
    private static Optional<Instant> place(
            Job job, JobRecords records, WorkFilter filter, Instant worksFor, Trigger trigger, RunInput input) {
        return records.instantOfChain(input.chain())
                .or(() -> filter.accepts(job, worksFor, trigger, input.params())
                        ? Optional.of(records.place(
                                worksFor, trigger, !input.runClass().isFresh()))
                        : Optional.empty());
    }

    /**
     * Without a schedule, each plain run makes an instant of its own, whose work is what that run was asked for. So does the
     * first run for a chosen instant, if there are no defaults to go by.
     */
    private Map<Instant, Map<String, String>> ownParams(List<Job> lineage) {
        return lineage.stream()
                .filter(root -> params.isEmpty())
                .flatMap(root -> chainRuns(root).stream()
                        .filter(chain -> !chain.isForChosenInstant()
                                || source.graph()
                                        .lacksDefault(root, chain.origin().params())))
                .sorted(Comparator.comparing(chain -> chain.isForChosenInstant() ? chain.startedAt() : Instant.MIN))
                .collect(Collectors.toMap(ChainRun::at, chain -> chain.origin().params(), (first, next) -> first));
    }

    /** @param byInstant the values that are wanted for some instants in place of {@code params} */
    private record WorkFilter(
            PipelineGraph graph, Map<String, String> params, Map<Instant, Map<String, String>> byInstant) {
        /** A scheduled run had the defaults of its time. */
        boolean accepts(Job job, Instant at, Trigger trigger, Map<String, String> values) {
            return (trigger == Trigger.SCHEDULE && params.isEmpty())
                    || graph.hasParams(job, values, byInstant.getOrDefault(at, params));
        }
    }

    private InstantMapper mapperOf(Job job) {
        InstantAxis axis = InstantAxis.of(source.graph(), job, source.archive()::observedOpener);
        return mappers.stream()
                .filter(known -> known.axis().isLike(axis))
                .findFirst()
                .orElseGet(() -> {
                    InstantMapper mapper = new InstantMapper(axis);
                    mappers.add(mapper);
                    return mapper;
                });
    }

    /** Of all its kept runs, whatever they worked for; 0 if there is none. */
    long newestGroup(Job job) {
        return executions(job).stream().mapToLong(Execution::group).max().orElse(0);
    }

    private List<Execution> executions(Job job) {
        return executions.computeIfAbsent(job.name(), source.archive()::executions);
    }

    /** A follower begins a chain run only if it is started by itself, which spares two reads of the store for most. */
    private List<ChainRun> chainRuns(Job root) {
        return chainRuns.computeIfAbsent(root.name(), name -> {
            boolean leads = root.definition().hasParents()
                    ? hasRunInChainOf(root, root)
                    : !source.dependents().apply(name).isEmpty();
            return leads ? source.archive().chainRuns(root).toList() : List.of();
        });
    }

    /** Up to this group, the job may have had a run without its followers whose executions are gone; 0 if it has had none. */
    long forgottenRerun(Job job) {
        return forgottenReruns.computeIfAbsent(job.name(), name -> {
            Set<Long> kept = executions(job).stream().map(Execution::group).collect(Collectors.toSet());
            long alone = job.state().lastAlone();
            Instant horizon =
                    alone == 0 ? Instant.MIN : RetentionHorizon.of(job, executions(job), Optional.empty(), source);
            long earlier = horizon.isAfter(Instant.EPOCH) ? Math.min(alone, Nanos.of(horizon)) : 0;
            // Older leaders note only the last reruns.
            return job.state().reruns().stream()
                    .mapToLong(RecentGroup::group)
                    .filter(group -> !kept.contains(group))
                    .reduce(kept.contains(alone) ? earlier : alone, Math::max);
        });
    }

    ChainRunSteps withSteps(ChainRun run) {
        return steps.computeIfAbsent(run.id(), id -> source.archive().withSteps(run));
    }
}
