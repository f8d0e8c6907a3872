package io.dkron.core.verdict;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.MissedFirings;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Derives verdicts from the records that are kept anyway, so they cost nothing until somebody asks. For one request. Methods
 * throw {@link io.dkron.core.store.StoreException}.
 */
public final class VerdictReader {
    /** Of a parent in one period; its last ones are looked at. */
    private static final int MAX_PARENT_INSTANTS = 1_000;

    private static final int MAX_DEPTH = 100; // bounds the recursion

    private final VerdictSource source;
    private final Map<String, String> params;
    private final RecordIndex index;
    private final Map<JobName, Map<Instant, Verdict>> known = new HashMap<>();
    private int depth;

    /** @param params values in place of the first jobs' defaults; runs with others are different work */
    VerdictReader(VerdictSource source, Map<String, String> params) {
        this.source = source;
        this.params = params;
        index = new RecordIndex(source, params);
    }

    /** When the store last went back in time. */
    public Optional<Instant> restoredAt() {
        return source.archive().restoredAt();
    }

    VerdictSource source() {
        return source;
    }

    /** The job's instants in this time, both ends included: the scheduled ones, and others that a caller has run it for. */
    public List<Instant> instants(Job job, Instant from, Instant to, int limit) {
        return index.of(job).between(from, to, limit).stream().limit(limit).toList();
    }

    /** The present time, or the job's instant for it if that is later: the last one of a period or round that has begun. */
    public Instant latest(Job job) {
        JobRecords records = index.of(job);
        Instant current = records.mapper().instantOf(source.now());
        return current.isAfter(source.now()) && records.recorded().contains(current) ? current : source.now();
    }

    /** The first of the job's last so many instants up to that time, but none from before its first record. */
    public Instant startOfLast(Job job, int count, Instant to) {
        JobRecords records = index.of(job);
        List<Instant> next =
                records.mapper().axis().instants(to).limit(count + 1L).toList();
        Duration span = next.size() < 2 ? Duration.ZERO : Duration.between(next.get(0), next.get(next.size() - 1));
        NavigableSet<Instant> last = new TreeSet<>(records.recorded().headSet(to, true));
        Instant known = last.isEmpty() || !records.backfills().isEmpty() ? Instant.MIN : last.first();
        last.addAll(records.between(to.minus(span.multipliedBy(2)), to, 4 * count));
        Instant first = last.descendingSet().stream()
                .limit(count)
                .reduce((later, earlier) -> earlier)
                .orElse(to);
        Instant missed = job.state().missed().stream()
                .map(MissedFirings::first)
                .min(Comparator.naturalOrder())
                .orElse(known);
        return Collections.max(List.of(
                first, Collections.min(List.of(known, missed, job.state().anchor()))));
    }

    /** The verdict of the instant that a run for this time would stand for. */
    public Verdict of(Job job, Instant time) {
        return ofInstant(job, index.of(job).mapper().instantOf(time));
    }

    /** The verdict of the instant that this chain run stands for; empty if it has other parameters, or does not concern the job. */
    public Optional<Verdict> of(Job job, ChainRun chain) {
        return index.of(job).instantOfChain(chain.id()).map(at -> ofInstant(job, at));
    }

    /** The verdict of the instant that this run group stands for; empty if it has other parameters, or is a task's. */
    public Optional<Verdict> ofGroup(Job job, long group) {
        return index.of(job).instantOfGroup(group).map(at -> ofInstant(job, at));
    }

    /** Whether the chain run's root has begun another one for the same instant since. */
    public boolean hasSuccessor(Job root, ChainRun chain) {
        JobRecords records = index.of(root);
        return records.instantOfChain(chain.id()).stream()
                .flatMap(at -> records.find(at).chains().stream())
                .anyMatch(other ->
                        other.root().equals(chain.root()) && other.startedAt().isAfter(chain.startedAt()));
    }

    /**
     * Whether nothing is left to start for that time: the job has succeeded or is under way.
     *
     * @param chain the same must hold for all jobs below it that are needed
     */
    public boolean isCovered(Job job, Instant time, boolean chain) {
        VerdictState own = of(job, time).state();
        return own.isUnderWay()
                || (own == VerdictState.SUCCESS
                        && (!chain || below(job, time).allMatch(state -> state.isDone() || state.isUnderWay())));
    }

    /** Whether the job has succeeded for that time, and with {@code chain} all jobs below it that are needed. */
    public boolean isDone(Job job, Instant time, boolean chain) {
        return of(job, time).state() == VerdictState.SUCCESS
                && (!chain || below(job, time).allMatch(VerdictState::isDone));
    }

    private Stream<VerdictState> below(Job job, Instant time) {
        return source.withDescendants(job.name()).stream()
                .map(each -> of(each, time).state());
    }

    /** The zone of the job's days. */
    public ZoneId zoneOf(Job job) {
        JobName root = index.of(job).mapper().axis().roots().stream()
                .map(Job::name)
                .findFirst()
                .orElse(job.name());
        return source.graph().dateZone(job, root);
    }

    /** @param at one of the job's {@link #instants} */
    public Verdict ofInstant(Job job, Instant at) {
        Map<Instant, Verdict> own = known.computeIfAbsent(job.name(), name -> new HashMap<>());
        if (!own.containsKey(at)) {
            JobRecords records = index.of(job);
            VerdictRule.Facts facts = new VerdictRule.Facts(
                    records.find(at),
                    chainsOf(job, at),
                    parentsOf(job, at),
                    records.horizon(),
                    records.failureHorizon(),
                    index.restored().orElse(Instant.MIN),
                    source.parentsOf(job).stream()
                            .mapToLong(index::forgottenRerun)
                            .max()
                            .orElse(0),
                    missOf(job, at),
                    backfillsOf(job, at));
            own.put(at, new VerdictRule(job, at, source.now(), facts).decide());
        }
        return own.get(at);
    }

    /** Newest first. */
    List<ChainRunSteps> chainsOf(Job job, Instant at) {
        return index.of(job).find(at).chains().stream()
                .sorted(Comparator.comparing(ChainRun::startedAt).reversed())
                .map(index::withSteps)
                .toList();
    }

    /** Whether the verdict's run is the job's last one, and no other is queued. */
    boolean isLastRun(Job job, Verdict verdict) {
        return verdict.run()
                        .filter(run -> run.group() >= index.newestGroup(job))
                        .isPresent()
                && source.queued().stream().noneMatch(run -> run.job().equals(job.name()));
    }

    boolean isScheduled(Job job, Instant at) {
        return index.of(job).mapper().isDue(at);
    }

    ParentVerdicts parentsOf(Job job, Instant at) {
        Map<JobName, List<Verdict>> byParent = new HashMap<>();
        depth++;
        try {
            for (Job parent : source.parentsOf(job)) {
                List<Instant> instants = instantsOf(parent, job, at);
                if (depth > MAX_DEPTH
                        || (instants.isEmpty() && !index.of(parent).mapper().isScheduled() && isPeriodic(job))) {
                    byParent.put(parent.name(), List.of(knownOrUnknown(parent, at)));
                } else {
                    byParent.put(
                            parent.name(),
                            instants.stream().map(its -> ofInstant(parent, its)).toList());
                }
            }
        } finally {
            depth--;
        }
        return new ParentVerdicts(job, byParent);
    }

    /** The last of an ancestor's verdicts that belong to this instant of the job. */
    Optional<Verdict> lastOfAncestor(Job ancestor, Job job, Instant at) {
        return instantsOf(ancestor, job, at).stream()
                .reduce((earlier, later) -> later)
                .map(its -> ofInstant(ancestor, its));
    }

    private boolean isPeriodic(Job job) {
        return index.of(job).mapper().axis().periodic().isPresent();
    }

    private Verdict knownOrUnknown(Job job, Instant at) {
        return known.getOrDefault(job.name(), Map.of())
                .getOrDefault(
                        at,
                        new Verdict(
                                job.name(), at, VerdictState.UNKNOWN, Verdict.NO_RECORD, List.of(), Optional.empty()));
    }

    /** The parent's instants that belong to this one of the job. */
    private List<Instant> instantsOf(Job parent, Job job, Instant at) {
        InstantMapper own = index.of(job).mapper();
        JobRecords above = index.of(parent);
        if (above.mapper().equals(own)) {
            return List.of(at);
        }
        JoinPeriod.Range range = own.axis().rangeOf(at);
        Instant last = range.until().minusNanos(1);
        SortedSet<Instant> instants = above.between(range.from(), last, MAX_PARENT_INSTANTS + 1);
        if (instants.size() > MAX_PARENT_INSTANTS) { // older ones count only if they have records
            instants = new TreeSet<>(above.recorded().subSet(range.from(), range.until()));
            instants.addAll(above.between(at, last, 1));
        }
        return instants.stream().filter(its -> own.instantOf(its).equals(at)).toList();
    }

    /** One that names the instant counts before a range, since queued runs are dropped out of order. */
    private Optional<MissedFirings> missOf(Job job, Instant at) {
        if (job.state().missed().isEmpty() || !source.graph().hasParams(job, params, Map.of())) {
            return Optional.empty();
        }
        InstantMapper mapper = index.of(job).mapper();
        boolean follows = job.definition().hasParents();
        List<MissedFirings> misses = job.state().missed().stream()
                .filter(miss -> follows
                        ? miss.worksFor().isPresent() || miss.reason() == MissedFirings.Reason.INCOMPLETE_PERIOD
                        : miss.isScheduled() && miss.worksFor().isEmpty())
                .toList();
        return misses.stream()
                .filter(miss -> Stream.of(
                                miss.worksFor().orElse(miss.first()),
                                miss.worksFor().orElse(miss.last()))
                        .map(mapper::instantOf)
                        .anyMatch(at::equals))
                .reduce((older, newer) -> newer)
                .or(() -> misses.stream()
                        .filter(miss -> miss.first().isBefore(at) && miss.last().isAfter(at) && mapper.isDue(at))
                        .findFirst());
    }

    private List<VerdictRule.Backfilled> backfillsOf(Job job, Instant at) {
        return index.of(job).backfills().stream()
                .filter(its -> !at.isBefore(its.from()) && !at.isAfter(its.to()))
                .flatMap(
                        its -> stateIn(its.backfill(), job, at)
                                .map(state -> new VerdictRule.Backfilled(its.backfill(), state))
                                .stream())
                .toList();
    }

    /** Empty if the instant is under way, since it then has records of its own. */
    private Optional<VerdictState> stateIn(Backfill backfill, Job job, Instant at) {
        Backfill.Cursor cursor = backfill.cursor();
        Optional<BackfillPlan> plan = source.backfills().apply(job).plans().apply(backfill.id());
        int position = plan.map(its -> its.indexOf(at)).orElse(-1);
        if (position < 0 || cursor.open().contains(at)) {
            return Optional.empty();
        } else if (position >= backfill.passed(plan.orElseThrow().size())) {
            return Optional.of(VerdictState.WAITING)
                    .filter(any -> cursor.stopped().isEmpty());
        }
        return Optional.of(cursor.failed().contains(at) ? VerdictState.FAILED : VerdictState.SUCCESS);
    }
}
