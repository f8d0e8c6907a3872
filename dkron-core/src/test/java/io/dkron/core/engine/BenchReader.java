package io.dkron.core.engine;

import io.dkron.core.access.Caller;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.PendingJoin;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.history.Change;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.history.Revision;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeMarker;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.situation.ItemProgress;
import io.dkron.core.situation.JobArchive;
import io.dkron.core.situation.JobFacts;
import io.dkron.core.situation.SituationReader;
import io.dkron.core.situation.StoredWaitView;
import io.dkron.core.situation.TaskBacklog;
import io.dkron.core.situation.TaskSource;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import io.dkron.core.task.TaskNames;
import io.dkron.core.verdict.OutcomeMaintainer;
import io.dkron.core.verdict.VerdictProvider;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the store of a {@link Bench} or a simulation for the explainers, as a server's services do. Of the audit log it reads nothing. */
record BenchReader(
        Store store,
        Supplier<Layout> layouts,
        Supplier<Instant> now,
        Supplier<List<Member>> members,
        ToIntFunction<String> load,
        Supplier<EngineSettings> settings,
        ChainRunRepository chains)
        implements JobArchive, TaskSource {
    BenchReader(Bench bench, ChainRunRepository chains) {
        this(
                bench.store,
                () -> bench.layout,
                () -> bench.now,
                () -> bench.members,
                bench::load,
                () -> bench.settings,
                chains);
    }

    /** All of its nodes count as present. */
    BenchReader(SimulatedCluster cluster) {
        this(
                cluster.store,
                () -> cluster.layout,
                cluster::engineTime,
                () -> cluster.agents.stream()
                        .map(agent -> agent.member(MemberStatus.ALIVE))
                        .toList(),
                node -> 0,
                () -> cluster.settings,
                new ChainRunRepository(cluster.store, cluster.layout.keys()));
    }

    JobFacts facts(Caller caller) {
        // Decoding the jobs for each lookup would take most of a simulation's time.
        Map<JobName, Optional<Job>> found = new HashMap<>();
        Map<JobName, List<JobName>> dependents = new HashMap<>();
        return new JobFacts(
                now.get(),
                caller,
                name -> found.computeIfAbsent(name, this::find),
                name -> dependents.computeIfAbsent(
                        name,
                        any -> jobs().filter(job -> job.definition().parents().contains(name))
                                .map(Job::name)
                                .toList()),
                all(StoredKinds.SUSPENSIONS).values(),
                all(StoredKinds.CALENDARS),
                all(StoredKinds.QUARANTINE),
                this::exclusions,
                members.get().stream()
                        .filter(member -> !member.present())
                        .map(Member::name)
                        .collect(Collectors.toSet()),
                this::backfills,
                () -> true);
    }

    SituationReader situations(Caller caller) {
        return new SituationReader(facts(caller), queue(), queued(caller), this, this);
    }

    VerdictProvider verdicts() {
        return facts(Caller.SYSTEM).verdicts(this, queued(Caller.SYSTEM));
    }

    List<QueueSnapshot.Item> queued(Caller caller) {
        QueueSnapshot queue = queue();
        return queue.items(new StoredWaitView(facts(caller), queue, chains));
    }

    private QueueSnapshot queue() {
        return new QueueSnapshot(
                all(StoredKinds.QUEUED_RUNS).values(),
                jobs().flatMap(job -> executions(job.name()).stream())
                        .filter(run -> !run.state().settled())
                        .toList(),
                all(StoredKinds.ORPHANED_RUNS).values(),
                all(StoredKinds.POOLS),
                this::find);
    }

    private <T> Map<String, T> all(StoredKind<T> kind) {
        return RecordSet.read(store, layouts.get().keys(), List.of(kind)).of(kind);
    }

    private Optional<Job> find(JobName name) {
        return layouts.get().jobs(store).find(name).map(stored -> stored.value());
    }

    private Stream<Job> jobs() {
        List<Job> jobs = new ArrayList<>();
        layouts.get().jobs(store).forEach(stored -> jobs.add(stored.value()));
        return jobs.stream();
    }

    private NodeFilter filter() {
        return new NodeFilter("", all(StoredKinds.CORDONS));
    }

    private Map<String, Optional<Exclusion>> exclusions(JobDefinition job) {
        return members.get().stream().collect(Collectors.toMap(Member::name, filter().among(members.get(), job)));
    }

    BackfillHistory backfills(String uid) {
        return new BackfillHistory(
                all(StoredKinds.BACKFILLS).values().stream()
                        .filter(backfill -> backfill.jobUid().equals(uid))
                        .sorted(Comparator.comparing(Backfill::createdAt).reversed())
                        .toList(),
                id -> StoredKinds.BACKFILL_PLANS.find(store, layouts.get().keys(), id));
    }

    @Override
    public List<Execution> executions(JobName job) {
        return layouts.get().executions(store).list(job);
    }

    @Override
    public Stream<ChainRun> chainRuns(String prefix) {
        return chains.list(prefix, Integer.MAX_VALUE);
    }

    @Override
    public List<OutcomeEntry> outcomes(Job job) {
        return outcomes().of(job.state().uid());
    }

    @Override
    public OutcomeMarker marker(Instant time) {
        return outcomes().marker(time);
    }

    OutcomeRepository outcomes() {
        return new OutcomeRepository(store, layouts.get().keys());
    }

    OutcomeMaintainer maintainer(long maxBytes, Consumer<Function<Instant, Event>> engine) {
        return new OutcomeMaintainer(
                new OutcomeMaintainer.Source(
                        outcomes(),
                        () -> jobs().toList(),
                        this::find,
                        (name, wanted) -> find(name).filter(wanted).isPresent(),
                        () -> verdicts().reader()),
                maxBytes,
                engine);
    }

    @Override
    public ChainRunSteps withSteps(ChainRun run) {
        return new ChainRunSteps(
                run, chains.steps(run).collect(Collectors.toMap(ChainStep::job, ChainStep::withoutResults)));
    }

    @Override
    public Optional<ChainStep> step(ChainRun run, JobName job) {
        return chains.step(run, job);
    }

    @Override
    public Optional<JobName> observedOpener(Job join) {
        return StoredKinds.PENDING_JOINS
                .find(store, layouts.get().keys(), ChainRunIds.job(join.name()))
                .flatMap(PendingJoin::opener);
    }

    @Override
    public List<Change> changes(JobName job) {
        return new ChangeRepository(store, layouts.get().keys())
                .of(new Change.Subject(Change.Subject.JOB, job.value()));
    }

    @Override
    public Optional<Instant> restoredAt() {
        return StoredKinds.RESTORED.find(store, layouts.get().keys(), StoredKind.SINGLE);
    }

    @Override
    public int executionsKept() {
        return settings.get().executionsKept();
    }

    @Override
    public Optional<ChainRunSteps> currentChainRun(Job root) {
        return chainRuns(root).max(ChainRunSteps.CURRENT_LAST).map(this::withSteps);
    }

    @Override
    public Optional<Revision> revision(JobName job, Instant at) {
        return Revision.of(List.of(), find(job)).stream().findFirst();
    }

    @Override
    public boolean calendarChangedSince(String name, Instant at) {
        return false;
    }

    @Override
    public Optional<Suspension> suspension(Job job, Instant at) {
        return Optional.empty();
    }

    @Override
    public void unavailable(StoreException failure) {
        throw failure;
    }

    @Override
    public Optional<TaskBacklog> backlog(Job job) {
        TaskNames names = TaskNames.of(job.state().uid());
        return StoredKinds.TASK_TOTALS
                .find(store, layouts.get().keys(), names.totals())
                .map(totals -> {
                    List<Instant> due = all(StoredKinds.TASK_INDEX).entrySet().stream()
                            .filter(entry -> entry.getKey().startsWith(names.due(totals.epoch())))
                            .map(entry -> entry.getValue().time())
                            .toList();
                    return new TaskBacklog(totals, Optional.of(due), false);
                });
    }

    @Override
    public TaskSource.Nodes nodes(JobDefinition job) {
        List<Member> available = members.get().stream()
                .filter(member -> filter().check(member, job).isEmpty())
                .toList();
        if (available.isEmpty()) {
            return TaskSource.Nodes.NONE;
        }
        boolean full = available.stream()
                .allMatch(member -> member.slots() > 0 && load.applyAsInt(member.name()) >= member.slots());
        return full ? TaskSource.Nodes.FULL : TaskSource.Nodes.READY;
    }

    @Override
    public Optional<ItemProgress> items(Execution step) {
        return ItemProgress.read(store, layouts.get().keys(), step);
    }

    @Override
    public String firstLine(Execution ended) {
        return new String(ended.output().bytes(), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElse("");
    }

    @Override
    public RunDetails liveDetails(Execution running) {
        return running.details();
    }
}
