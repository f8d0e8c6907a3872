package io.dkron.core.engine;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.engine.state.Unreadable;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Timetable;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeJson;
import io.dkron.core.queue.SupersededRun;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Limits;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Nanos;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sees every batch that applies, whatever its sender learnt of it, and holds each against the rules. */
final class HistoryChecker {
    /** Ends a simulation at a violation. An error, so that the engine does not take it for a store's failure. */
    static final class Violation extends AssertionError {
        Violation(String what) {
            super(what);
        }
    }

    final List<String> violations = new ArrayList<>();
    final PendingRunChecker pendingRuns;
    final QueueChecker queue;
    final List<Checker> checkers = new ArrayList<>();
    final Map<Situation, Long> situations = new EnumMap<>(Situation.class);
    Predicate<String> stopsAt = violation -> false;
    boolean expectsNotices;
    long starts;
    long foreign;
    long stepsBack;

    private static final Duration ON_TIME = Duration.ofSeconds(5);

    private final Layout layout;
    private final Timetable.Factory timetables;
    private final MemoryStore store;
    private final BiPredicate<String, JobDefinition> shouldBeWaitedFor;
    private final Set<String> rescheduled = new HashSet<>(); // job and instant
    private final Predicate<String> wasThere;
    private final Map<String, Job> jobs = new TreeMap<>();
    private final Map<String, Execution> executions = new TreeMap<>();
    private final Set<String> causes = new HashSet<>();
    private final Map<String, Map<Instant, Long>> firedByUid = new HashMap<>(); // to the steps before
    private final Set<String> writtenSinceStep = new HashSet<>(); // names of jobs
    private final Set<RunKey> started = new HashSet<>();
    private final Set<RunKey> superseded = new HashSet<>(); // RepeatChecker judges which may be
    private final Set<RunKey> foundAgain = new HashSet<>(); // after a message said that they were lost
    private final Map<RunKey, Execution> running = new HashMap<>();
    private final Map<RunKey, Execution> recorded = new HashMap<>();
    private final Set<String> forbidding = new HashSet<>(); // groups recorded while the job forbade concurrent runs
    private final Set<String> limited = new HashSet<>(); // jobs that had a limit on how long they wait for lost runs
    private final Set<String> groups = new HashSet<>(); // of which an execution was recorded
    private final Map<String, String> owedRecords = new TreeMap<>(); // keys of executions that a job names, to its uid
    private final Map<String, JobDefinition> owedDependents = new TreeMap<>(); // child and cause, to what it was then
    private final Map<String, JobDefinition> unread = new HashMap<>(); // as they were before a foreign write
    final List<Consumer<Batch>> watchers = new ArrayList<>(); // for scripted tests
    private final Map<String, List<Job>> restoring = new HashMap<>(); // by request, until that is stored as done
    private final Map<String, Notice> notices = new TreeMap<>(); // that wait in the store
    private final Map<String, String> promisedTo = new HashMap<>(); // messages to the key of their notice
    private final Map<String, Integer> alertsTold = new HashMap<>(); // how often, by message
    private final Map<String, Long> alertsOpened = new HashMap<>();
    private final Map<String, Integer> alertsOfUid = new HashMap<>(); // the same, by the job's uid and the message
    private final Map<String, Long> stepsAtAlert = new HashMap<>(); // steps back until it was last told
    private final Set<String> due = new HashSet<>(); // messages of which one is to arrive
    private final Set<String> delivered = new HashSet<>(); // keys of notices that a receiver took
    private final Set<String> cancelled = new HashSet<>(); // groups of which something was, perhaps deleted since
    private final Map<String, ObservedGroup> observed = new HashMap<>();
    private final Map<String, ChainStep> steps = new HashMap<>(); // by the names of their records
    private final UnscheduledRunCounter unscheduled = new UnscheduledRunCounter();
    private RecordSet maintenance = RecordSet.empty(List.of(StoredKinds.CORDONS, StoredKinds.SUSPENSIONS));
    private List<RemainingWork> todos = List.of();
    private Optional<LeaderRecord> fence = Optional.empty();

    /**
     * @param shouldBeWaitedFor whether nodes that could run a job are there or expected back, as that leader knows
     * @param wasThere whether a node has been within reach for so long that nothing there can be lost
     */
    HistoryChecker(
            Layout layout,
            Timetable.Factory timetables,
            MemoryStore store,
            BiPredicate<String, JobDefinition> shouldBeWaitedFor,
            Predicate<String> wasThere) {
        this.shouldBeWaitedFor = shouldBeWaitedFor;
        this.wasThere = wasThere;
        this.layout = layout;
        this.timetables = timetables;
        this.store = store;
        pendingRuns = new PendingRunChecker(layout.keys(), this::violation);
        queue = new QueueChecker(this);
        checkers.addAll(List.of(queue, unscheduled));
    }

    void saw(Situation situation) {
        situations.merge(situation, 1L, Long::sum);
    }

    void saw(Situation situation, boolean occurred) {
        if (occurred) {
            saw(situation);
        }
    }

    /** Whether the job of this run has not been deleted. */
    boolean hasJobOf(Execution execution) {
        Job job = jobs.get(execution.job().value());
        return job != null && job.state().uid().equals(execution.key().jobUid());
    }

    /** Whether the store holds this execution without a final result, for a job that exists. */
    boolean isOpen(Execution execution) {
        Execution stored = executions.get(layout.keys().execution(execution.job(), execution.id()));
        return stored != null && !stored.state().settled() && hasJobOf(stored);
    }

    /** All executions without a final result, also those of deleted jobs. */
    Stream<Execution> open() {
        return Stream.concat(
                executions.values().stream().filter(run -> !run.state().settled() && hasJobOf(run)), queue.orphans());
    }

    ObservedGroup group(Execution member) {
        return observed.get(ObservedCommit.groupOf(member));
    }

    Optional<ObservedGroup> group(String jobUid, long number) {
        return Optional.ofNullable(observed.get(jobUid + ":" + number));
    }

    RecordSet maintenance() {
        return maintenance;
    }

    boolean isCordoned(String node) {
        return maintenance.of(StoredKinds.CORDONS).containsKey(node);
    }

    /** The newest leader record. */
    LeaderRecord leader() {
        return fence.orElseThrow();
    }

    /** Whether the rest of a large step is still to be written (protocol P5). */
    boolean hasRemainingWork() {
        return !todos.isEmpty();
    }

    /** Whether the leader may still decide by a definition that was overwritten since (protocol P21). */
    boolean isUnread(JobName job) {
        return unread.containsKey(job.value());
    }

    Map<String, Job> jobs() {
        return jobs;
    }

    Map<String, Execution> executions() {
        return executions;
    }

    Store observing(Store inner) {
        return new Store() {
            @Override
            public Optional<Entry> get(String key) {
                return inner.get(key);
            }

            @Override
            public Page list(String prefix, String after, int limit) {
                return inner.list(prefix, after, limit);
            }

            @Override
            public CommitResult commit(Batch batch) {
                long before = store.commits();
                CommitResult result = inner.commit(batch);
                if (store.commits() > before) {
                    applied(batch);
                }
                return result;
            }

            @Override
            public Health health() {
                return inner.health();
            }

            @Override
            public Limits limits() {
                return inner.limits();
            }
        };
    }

    boolean wasRecorded(RunKey key) {
        return recorded.containsKey(key);
    }

    boolean isSuperseded(RunKey key) {
        return superseded.stream().anyMatch(known -> known.original().equals(key.original()));
    }

    /** An agent started a process for that order. */
    void processStarted(RunKey key) {
        starts++;
        if (!started.add(key)) {
            violation("P2 started twice: " + key);
        }
        Execution execution = recorded.get(key);
        if (execution == null) {
            violation("started before it was recorded: " + key);
            return;
        }
        if (execution.state().settled()) {
            violation("P1 started though recorded as ended: " + execution);
        }
        boolean forbids = forbidding.contains(key.jobUid() + ":" + execution.group());
        running.values().stream()
                .filter(other -> other.key().jobUid().equals(key.jobUid()))
                .forEach(other -> {
                    boolean earlierAttempt = other.key().cause().equals(key.cause())
                            && other.node().equals(key.node());
                    if (earlierAttempt) {
                        violation("P12 attempt beside the one before it: " + key + " beside " + other);
                    } else if (forbids && other.group() < execution.group() && !limited.contains(key.jobUid())) {
                        violation("P12 forbid: " + key + " beside " + other);
                    } else if (other.key().cause().equals(key.cause())
                            && other.group() == execution.group()
                            && recorded.get(other.key()).replacement().isPresent()) {
                        violation("P11 runs though another took its place: " + other);
                    }
                });
        running.put(key, execution);
    }

    /** The process of that order is gone. */
    void processEnded(RunKey key) {
        running.remove(key);
    }

    private void applied(Batch batch) {
        watchers.forEach(watcher -> watcher.accept(batch));
        Map<String, Job> oldJobs = new TreeMap<>();
        Map<String, Execution> oldExecutions = new TreeMap<>();
        Set<RequestRecord.Kind> kinds = new HashSet<>();
        Set<String> done = new HashSet<>(); // ids of requests
        Set<String> changedJobs = new HashSet<>();
        Set<String> prunedAtOnce = new HashSet<>(); // jobs a result of which is not kept
        List<Execution> put = new ArrayList<>();
        Map<String, Notice> newAlerts = new TreeMap<>();
        int prefix = layout.keys().jobs().length();
        batch.writes().forEach((key, value) -> {
            if (key.equals(layout.keys().todo())) {
                todos = value.map(RemainingWorkJson.CODEC::read).orElse(List.of());
                saw(Situation.STEP_IN_PARTS, value.isPresent());
            } else if (key.equals(layout.keys().leader())) {
                checkFence(LeaderRecords.JSON.read(value.orElseThrow()));
            } else if (key.startsWith(layout.keys().notices())) {
                value.ifPresentOrElse(v -> promised(key, NoticeJson.read(v), newAlerts), () -> notices.remove(key));
            } else if (key.startsWith(layout.keys().requests()) && value.isPresent()) {
                RequestRecordJson.REQUESTS.read(value.get()).forEach(r -> {
                    kinds.add(r.kind());
                    done.add(r.id());
                });
            } else if (key.startsWith(layout.keys().jobs())) {
                String name = key.substring(prefix);
                changedJobs.add(name);
                Optional.ofNullable(jobs.get(name)).ifPresent(j -> oldJobs.put(name, j));
                if (value.isPresent()) {
                    Job job = layout.jobs().read(value.get());
                    jobs.put(name, job);
                    if (!job.definition().lostAfter().isEmpty()) {
                        limited.add(job.state().uid());
                    }
                } else {
                    jobs.remove(name);
                }
            } else if (key.startsWith("dkron/executions/")) {
                Optional.ofNullable(executions.get(key)).ifPresent(e -> oldExecutions.put(key, e));
                if (value.isPresent()) {
                    ExecutionId id = ExecutionId.parse(key.substring(key.lastIndexOf('/') + 1))
                            .orElseThrow();
                    Execution execution = layout.executions().read(id, value.get());
                    Execution before = executions.put(key, execution);
                    recorded.put(execution.key(), execution);
                    recorded.put(execution.key().original(), execution);
                    if (before != null && showsLateResult(before, execution)) {
                        saw(Situation.SUPERSEDED_RESULT);
                    } else if (before == null
                            || !before.told(execution.notifications()).equals(execution)) {
                        put.add(execution);
                    } // else it says only what became of telling others
                } else {
                    Execution gone = executions.remove(key);
                    if (gone == null || !gone.state().settled()) {
                        prunedAtOnce.add(key.substring("dkron/executions/".length(), key.lastIndexOf('/')));
                    }
                }
            }
        });
        ObservedCommit.written(StoredKinds.SUPERSEDED_RUNS, layout.keys(), batch)
                .values()
                .forEach(run -> {
                    superseded.add(run.execution().key());
                    running.remove(run.execution().key()); // the next attempt may overlap it (protocol P45)
                });
        for (Execution execution : put) {
            noteForbid(execution, oldExecutions, oldJobs);
            checkExecution(execution, oldExecutions.get(layout.keys().execution(execution.job(), execution.id())));
            if (kinds.isEmpty() && foreign == 0) { // who changes a schedule ends the waiting
                checkPatience(execution);
            }
        }
        pendingRuns.applied(batch, jobs, put, foreign > 0);
        ObservedCommit commit = observe(batch, oldJobs, put);
        steps.putAll(commit.steps());
        saw(Situation.PENDING_RUN, !commit.written(StoredKinds.PENDING_RUNS).isEmpty());
        checkers.forEach(checker -> checker.applied(commit));
        if (expectsNotices) {
            checkNotices(put, oldExecutions, prunedAtOnce);
        }
        newAlerts.forEach((key, notice) -> checkAlert(key, notice, oldJobs));
        for (String name : changedJobs) {
            Job old = oldJobs.get(name);
            Job now = jobs.get(name);
            if (old != null
                    && now != null
                    && old.state().uid().equals(now.state().uid())) {
                checkVerdicts(old, now, put, oldExecutions);
                if (!prunedAtOnce.contains(name)) {
                    checkCounters(old, now, put, oldExecutions, kinds);
                }
                checkForbid(old, now, put, oldExecutions);
                checkDependents(old, now, oldJobs, changedJobs, put);
            }
        }
        put.forEach(e -> groups.add(e.key().jobUid() + ":" + e.group()));
        excuseHeldDependents(commit);
        checkOwed(changedJobs, put);
        restoring.keySet().removeAll(done);
        unread.keySet().removeAll(changedJobs); // a leader writes only over the version that it has read
    }

    /** Only the output of a superseded attempt changes, so that it decides nothing (protocol P45). */
    private boolean showsLateResult(Execution before, Execution now) {
        return superseded.contains(now.key())
                && !before.output().equals(now.output())
                && SupersededRun.of(before.told(now.notifications())
                                .with()
                                .output(now.output())
                                .build())
                        .equals(SupersededRun.of(now));
    }

    private ObservedCommit observe(Batch batch, Map<String, Job> oldJobs, List<Execution> put) {
        RecordSet before = maintenance;
        maintenance = before.after(batch, layout.keys());
        Map<String, Execution> begun = new LinkedHashMap<>();
        put.stream()
                .filter(e -> e.attempt() == 1 || e.input().task().isPresent()) // each attempt of a task is a group
                .filter(e -> !groups.contains(ObservedCommit.groupOf(e)))
                .forEach(e -> begun.putIfAbsent(ObservedCommit.groupOf(e), e));
        begun.forEach((group, first) -> observed.put(group, new ObservedGroup(first)));
        put.forEach(e -> observed.computeIfAbsent(ObservedCommit.groupOf(e), any -> new ObservedGroup(e))
                .put(e));
        return new ObservedCommit(
                store.commits(),
                leader().beat(),
                layout.keys(),
                batch,
                oldJobs,
                jobs,
                executions.values(),
                put,
                List.copyOf(begun.values()),
                ObservedCommit.written(StoredKinds.CHAIN_STEPS, layout.keys(), batch),
                before,
                maintenance);
    }

    /** An alert is known by its job's uid, its kind and when it opened; results that come together can open several. */
    private void checkAlert(String key, Notice notice, Map<String, Job> oldJobs) {
        Notice.Subject about = notice.subject();
        String message = about.job() + " " + about.execution() + " " + notice.channel() + " " + notice.moment();
        int times = alertsTold.merge(message, 1, Integer::sum);
        promisedTo.put(message + " " + times, key);
        owe(message + " " + times);
        long opened = Stream.concat(
                        Optional.ofNullable(jobs.get(about.job().value())).stream(),
                        queue.alertedOrphans().stream()
                                .filter(deleted -> deleted.name().equals(about.job())))
                .flatMap(job -> job.state().watch().alerts().stream())
                .filter(alert ->
                        new ExecutionId(Nanos.of(alert.opened()), alert.kind().text()).equals(about.execution()))
                .count();
        // The alert of a deleted job is gone by the time that its end is told.
        long mostOpened = alertsOpened.merge(about.job() + " " + about.execution(), opened, Math::max);
        String name = about.job().value();
        String uid = Optional.ofNullable(jobs.getOrDefault(name, oldJobs.get(name)))
                .map(job -> job.state().uid())
                .orElse("");
        // After the clock was set back, another alert can open at the instant of one that the job has dropped.
        boolean stepped = !Objects.equals(stepsAtAlert.put(uid + " " + message, stepsBack), stepsBack);
        boolean toldBefore = Optional.ofNullable(oldJobs.get(name)).stream()
                .flatMap(job -> job.state().watch().alerts().stream())
                .filter(alert -> Nanos.of(alert.opened()) == about.group() && alert.told() > 0 && alert.isOpen())
                .anyMatch(alert -> alert.kind().text().equals(about.execution().node()));
        if (notice.moment() == Moment.ALERT && stepped && !toldBefore) {
            String alert = uid + " " + about.job() + " " + about.execution() + " " + notice.channel();
            alertsOfUid.keySet().removeIf(told -> told.startsWith(alert));
        }
        if (alertsOfUid.merge(uid + " " + message, 1, Integer::sum) > Math.max(1, mostOpened)) {
            violation("P24 an alert is told twice: " + notice);
        }
    }

    /** @param newAlerts gets a message about an alert, to be checked when the job is read too */
    private void promised(String key, Notice notice, Map<String, Notice> newAlerts) {
        boolean known = notices.put(key, notice) != null;
        ExecutionId id = notice.subject().execution();
        if (notice.moment() == Moment.ALERT || notice.moment() == Moment.RESOLVED) {
            if (!known) {
                newAlerts.put(key, notice);
            }
            return;
        }
        Execution about =
                executions.get(layout.keys().execution(notice.subject().job(), id));
        if (about == null) { // Dkron 1.x deletes what it likes
            if (foreign == 0) {
                violation("P24 what is told of is gone: " + notice);
            }
            return;
        }
        if (known) { // tried again; by now a job of the same name may have an execution with that id
            return;
        }
        String before = promisedTo.put(message(about, notice.channel(), notice.moment()), key);
        boolean isNews = notice.moment() == Moment.END
                && about.state().settled()
                && !about.success()
                && foundAgain.remove(about.key().original());
        if (before != null && !before.equals(key) && !isNews) {
            violation("P24 told twice: " + notice);
        }
    }

    /** By the run, not by the execution's id: where Dkron 1.x deleted the latest, the next one gets its number again. */
    private static String message(Execution about, Channel channel, Moment moment) {
        return about.key().original() + " " + channel + " " + moment;
    }

    /** What happened is to be told, and stands in the outbox from that commit on (protocol P24). */
    private void checkNotices(List<Execution> put, Map<String, Execution> oldExecutions, Set<String> prunedAtOnce) {
        for (Execution e : put) {
            String key = layout.keys().execution(e.job(), e.id());
            String job = key.substring("dkron/executions/".length(), key.lastIndexOf('/'));
            if (prunedAtOnce.contains(job) && !jobs.containsKey(job)) {
                continue; // the job was deleted with a retry of it that was recorded in the same commit
            }
            if (e.input().task().isPresent()) {
                continue; // failed tasks are notified in digests
            }
            Execution old = oldExecutions.get(key);
            if (e.state() == ExecutionState.RUNNING
                    && promisedTo.containsKey(message(e, Channel.WEBHOOK, Moment.END))
                    && old != null
                    && old.state() == ExecutionState.LOST) {
                foundAgain.add(e.key().original());
            }
            boolean wasEnded = (old != null && old.state().ended())
                    || (e.success() && foundAgain.contains(e.key().original()));
            boolean repeated = put.stream()
                    .anyMatch(r -> r.key().jobUid().equals(e.key().jobUid())
                            && r.group() == e.group()
                            && r.origin().equals(e.origin())
                            && r.attempt() == e.attempt() + 1);
            if (e.state() == ExecutionState.RUNNING && (old == null || old.state() == ExecutionState.WAITING)) {
                owe(message(e, Channel.PRE_WEBHOOK, Moment.START));
            } else if (e.state().ended()
                    && !wasEnded
                    && !repeated
                    && (e.input().backfill().isEmpty()
                            || e.state() == ExecutionState.FAILED
                            || e.state() == ExecutionState.LOST)
                    && !e.isLeftOut() // told once for the group
                    && e.replacement().isEmpty()) {
                owe(message(e, Channel.WEBHOOK, Moment.END));
            } else if (e.success() && wasEnded) {
                owe(message(e, Channel.WEBHOOK, Moment.LATE));
            }
        }
    }

    private void owe(String message) {
        due.add(message);
        if (!promisedTo.containsKey(message)) {
            violation("P24 nobody will be told: " + message);
        }
    }

    /** A receiver took a message. */
    void delivered(String key) {
        saw(Situation.NOTIFICATION);
        delivered.add(key);
    }

    /** No job waits for a time that the clock once showed (protocol P17). To be asked when clocks are right. */
    void checkNothingStandsStill(Instant now) {
        for (Job job : jobs.values()) {
            Timetable timetable = timetables.of(job.definition(), job.state().anchor());
            Instant soon = now.plus(TimeKeeper.STEP);
            Optional<Instant> latest = timetable.nextFiring(job.definition(), soon);
            boolean late = job.state().next().isPresent()
                    && latest.filter(job.state().next().get()::isAfter).isPresent();
            boolean recurs = timetable.kind() == Timetable.Kind.PERIOD || timetable.kind() == Timetable.Kind.INTERVAL;
            if (recurs && (late || job.state().anchor().isAfter(soon))) {
                violation("P17 stands still at " + now + ": " + job.name() + " " + job.state());
            }
        }
    }

    /** All that happened was told, and its executions say so. To be asked when all is quiet. */
    void checkDelivered() {
        notices.forEach((key, notice) -> violation("P24 still waits: " + notice));
        due.stream()
                .filter(m -> !delivered.contains(promisedTo.get(m)))
                .forEach(m -> violation("P24 never told: " + m));
        executions.values().forEach(e -> {
            boolean shown = e.notifications().stream()
                    .anyMatch(n -> n.channel() == Channel.WEBHOOK && n.moment() == Moment.END && n.delivered());
            if (due.contains(message(e, Channel.WEBHOOK, Moment.END)) && !shown) {
                violation("P24 told, but not shown: " + e);
            }
        });
    }

    /** A dependent that is queued or missed has followed (protocol P28, P30). */
    private void excuseHeldDependents(ObservedCommit commit) {
        commit.written(StoredKinds.QUEUED_RUNS)
                .values()
                .forEach(queued -> owedDependents.remove(
                        queued.run().job() + " " + queued.run().cause()));
        commit.updatedJobs().stream()
                .filter(job -> commit.newMisses(job) > 0)
                .forEach(job -> owedDependents.keySet().removeIf(owed -> owed.startsWith(job.name() + " ")));
    }

    /** What a decided step still owes stands in the store until it is done (protocol P5). */
    private void checkOwed(Set<String> changedJobs, List<Execution> put) {
        for (String name : changedJobs) {
            Optional.ofNullable(jobs.get(name))
                    .ifPresent(job -> job.state().live().stream()
                            .map(id -> layout.keys().execution(job.name(), id))
                            .filter(key -> !executions.containsKey(key))
                            .forEach(key -> owedRecords.put(key, job.state().uid())));
        }
        Set<String> promised = new HashSet<>();
        Set<String> following = new HashSet<>();
        for (RemainingWork todo : todos) {
            if (todo instanceof RemainingWork.Start start) {
                start.executions().forEach(e -> promised.add(layout.keys().execution(e.job(), e.id())));
            } else if (todo instanceof RemainingWork.Follow follow) {
                following.add("parent:" + follow.uid() + ":" + follow.group());
            }
        }
        owedRecords.entrySet().removeIf(owed -> {
            boolean wanted =
                    jobs.values().stream().anyMatch(j -> j.state().uid().equals(owed.getValue()));
            if (wanted && !executions.containsKey(owed.getKey()) && !promised.contains(owed.getKey())) {
                violation("P5 a target is lost: " + owed.getKey());
                return true;
            }
            return !wanted || executions.containsKey(owed.getKey());
        });
        put.forEach(e -> owedDependents.remove(e.job() + " " + e.key().cause()));
        owedDependents.entrySet().removeIf(owed -> {
            String child = owed.getKey().substring(0, owed.getKey().indexOf(' '));
            String cause = owed.getKey().substring(owed.getKey().indexOf(' ') + 1);
            boolean wanted = Optional.ofNullable(jobs.get(child))
                    .filter(j -> j.definition().equals(owed.getValue()))
                    .isPresent();
            if (wanted && !following.contains(cause)) {
                violation("P5 F26 a dependent did not follow: " + owed.getKey());
            }
            return !wanted || !following.contains(cause);
        });
    }

    /** Somebody who is no server of this cluster writes jobs, and knows no fence. */
    void foreign(Batch batch) {
        long before = store.commits();
        while (store.commits() == before) { // it repeats what the store did not take
            CommitResult unused = store.commit(batch);
        }
        foreign++;
        saw(Situation.FOREIGN_WRITE);
        List<Job> overwritten = jobs.values().stream()
                .filter(job -> batch.writes().containsKey(layout.keys().job(job.name())))
                .toList();
        overwritten.forEach(job -> unread.putIfAbsent(job.name().value(), job.definition()));
        batch.writes()
                .forEach((key, value) -> layout.keys()
                        .jobOf(key)
                        .ifPresentOrElse(
                                name -> value.ifPresentOrElse(
                                        v -> jobs.put(
                                                name.value(), layout.jobs().read(v)),
                                        () -> jobs.remove(name.value())),
                                () -> executions.remove(key)));
        overwritten.stream()
                .map(job -> job.state().uid())
                .filter(uid -> jobs.values().stream()
                        .noneMatch(job -> job.state().uid().equals(uid)))
                .forEach(this::stateErased);
    }

    /** Only its stored executions still tell what fired: with the clock set back, later instants may fire again. */
    private void stateErased(String uid) {
        Set<String> deleted = notices.values().stream() // their records stay only until a message is sent
                .filter(Notice::last)
                .map(n -> layout.keys().execution(n.subject().job(), n.subject().execution()))
                .collect(Collectors.toSet());
        List<Execution> kept = executions.values().stream()
                .filter(e -> e.key().jobUid().equals(uid))
                .filter(e -> !deleted.contains(layout.keys().execution(e.job(), e.id())))
                .toList();
        long lastGroup = kept.stream().mapToLong(Execution::group).max().orElse(0);
        Instant lastDue = kept.stream()
                .flatMap(e -> e.scheduledAt().stream())
                .max(Instant::compareTo)
                .orElse(Instant.MIN);
        firedByUid.computeIfAbsent(uid, any -> new HashMap<>()).keySet().removeIf(lastDue::isBefore);
        for (Execution run : recorded.values()) {
            if (run.key().jobUid().equals(uid) && run.group() > lastGroup) {
                groups.remove(uid + ":" + run.group());
            }
            if (run.key().jobUid().equals(uid)
                    && run.scheduledAt().filter(lastDue::isBefore).isPresent()) {
                started.remove(run.key());
                String about = run.key() + " ";
                List<String> sent = promisedTo.keySet().stream()
                        .filter(m -> m.startsWith(about) && delivered.contains(promisedTo.get(m)))
                        .toList();
                sent.forEach(promisedTo::remove);
                sent.forEach(due::remove);
            }
        }
    }

    /** What fired before a save that came into the same batch was decided by the job of before. */
    private void noteForbid(Execution e, Map<String, Execution> oldExecutions, Map<String, Job> oldJobs) {
        Job after = jobs.get(e.job().value());
        Job job = oldJobs.getOrDefault(e.job().value(), after);
        boolean first = e.attempt() == 1
                && !oldExecutions.containsKey(layout.keys().execution(e.job(), e.id()))
                && !groups.contains(e.key().jobUid() + ":" + e.group()); // not one in the place of another
        boolean bound = e.trigger() == Trigger.SCHEDULE || e.trigger() == Trigger.DEPENDENT;
        if (first
                && bound
                && !queue.isForced(e)
                && after != null
                && after.definition().concurrency() == Concurrency.FORBID
                && job.definition().concurrency() == Concurrency.FORBID) {
            forbidding.add(e.key().jobUid() + ":" + e.group());
        }
    }

    /** Each batch follows the one before it: of a term that is over none can land (protocol P4). */
    private void checkFence(LeaderRecord now) {
        fence.ifPresent(last -> {
            boolean follows = now.term() == last.term()
                    ? now.sequence() == last.sequence() + 1 && now.nonce().equals(last.nonce())
                    : now.term() == last.term() + 1;
            if (!follows) {
                violation("P4 a batch of " + now + " landed after one of " + last);
            }
            if (now.beat().isBefore(last.beat())) {
                stepsBack++;
                saw(Situation.CLOCK_SET_BACK);
                writtenSinceStep.clear();
            }
        });
        fence = Optional.of(now);
    }

    private void checkExecution(Execution now, Execution old) {
        if (old != null && old.state().settled()) {
            violation("P19 an ended execution changed: " + old + " to " + now);
        }
        if (new String(now.output().bytes(), StandardCharsets.UTF_8).contains("settled on request")) {
            running.remove(now.key()); // the operator vouches that its process is gone (protocol P12)
        }
        if (Unreadable.is(now.key())) {
            violation("P5 a record is missing: " + now);
        }
        if (now.state().settled()) {

            if (now.state() == ExecutionState.FAILED && now.output().bytes().length == 0) {
                violation("failed without a reason: " + now);
            }
        }
        if (now.state() == ExecutionState.CANCELLED || ObservedCommit.cancelledByUser(now)) {
            cancelled.add(now.key().jobUid() + ":" + now.group());
        }
        saw(Situation.LOST_RUN, now.state() == ExecutionState.LOST);
        if (now.state() == ExecutionState.LOST && !now.isReleased() && wasThere.test(now.node())) {
            violation("P12 called lost though its node was there: " + now);
        }
        saw(Situation.SUBSTITUTE, now.replacement().isPresent());
        if (old == null && now.attempt() == 1 && now.trigger() == Trigger.DEPENDENT) {
            saw(Situation.FOLLOWER);
            if (!causes.add(now.key() + "")) {
                violation("F26 a dependent ran twice for one group: " + now);
            }
        }
    }

    /** A leader handles an event. If it changes a job's times or disables it, the job's wait for nodes ends there. */
    void handling(Event event) {
        checkers.forEach(checker -> checker.handling(event));
        if (event instanceof Event.Save save) {
            saving(save.definition(), save.now());
        } else if (event instanceof Event.Restore restore) {
            restoring.put(restore.request().id(), restore.jobs());
            restore.jobs().forEach(job -> saving(job.definition(), restore.now()));
        } else if (event instanceof Event.Toggle toggle) {
            rescheduled.add(toggle.job() + " " + toggle.now());
        }
    }

    /** Whether a change of the job's times ended the wait of this firing. The job may be written a batch later. */
    boolean startedByRescheduling(Execution first) {
        return rescheduled.contains(first.job() + " " + first.startedAt());
    }

    private void saving(JobDefinition definition, Instant now) {
        Optional.ofNullable(jobs.get(definition.name().value()))
                .filter(job -> retimed(job.definition(), definition)
                        || !Jitter.delay(job.definition()).equals(Jitter.delay(definition)))
                .ifPresent(job -> rescheduled.add(definition.name() + " " + now));
    }

    /** While the nodes of a firing may come back it is not given up before it is late (protocol P18). */
    private void checkPatience(Execution now) {
        Duration late = Duration.between(now.scheduledAt().orElse(now.startedAt()), now.startedAt());
        boolean nobody = now.trigger() == Trigger.SCHEDULE
                && new String(now.output().bytes(), StandardCharsets.UTF_8).startsWith("no target nodes found");
        Optional<JobDefinition> job =
                Optional.ofNullable(jobs.get(now.job().value())).map(Job::definition);
        boolean soon = late.compareTo(ON_TIME) < 0
                && job.flatMap(j -> GoDuration.parse(j.misfire().grace()))
                        .filter(grace -> late.compareTo(grace) >= 0)
                        .isEmpty();
        String leader = fence.map(LeaderRecord::node).orElse("");
        boolean excused = startedByRescheduling(now);
        if (nobody
                && soon
                && !excused
                && job.filter(j -> shouldBeWaitedFor.test(leader, j)).isPresent()) {
            violation("P18 given up though its nodes may come back: " + now);
        }
        boolean first = now.trigger() == Trigger.SCHEDULE && now.state() == ExecutionState.RUNNING;
        saw(Situation.LATE_FIRING, first && late.compareTo(ON_TIME) > 0);
    }

    private void checkVerdicts(Job old, Job now, List<Execution> put, Map<String, Execution> oldExecutions) {
        Set<Instant> fires = new HashSet<>();
        Set<Long> fromQueue = new HashSet<>(); // by group, since instants from before a step of the clock come again
        for (Execution e : put) {
            if (e.job().equals(now.name())
                    && e.key().jobUid().equals(now.state().uid())
                    && e.trigger() == Trigger.SCHEDULE
                    && e.attempt() == 1
                    && e.id().number() == e.group() // not one that took another's place
                    && !groups.contains(e.key().jobUid() + ":" + e.group()) // not a further part of a group
                    && !oldExecutions.containsKey(layout.keys().execution(e.job(), e.id()))) {
                if (e.input().ticket().queuedAt().isEmpty()) {
                    fires.add(e.scheduledAt().orElseThrow());
                } else {
                    fromQueue.add(e.group());
                }
            }
        }
        Map<Instant, Long> all = firedByUid.computeIfAbsent(now.state().uid(), u -> new HashMap<>());
        for (Instant fire : fires) {
            saw(Situation.FIRING);
            if (Objects.equals(all.put(fire, stepsBack), stepsBack)) { // unless the clock was set back since
                violation("P18 an instant fired twice: " + now.name() + " " + fire);
            }
        }
        long missedNow = now.state().missedCount()
                - old.state().missedCount()
                + now.state().skippedCount()
                - old.state().skippedCount();
        saw(Situation.MISSED_FIRING, missedNow > 0);
        boolean moves = stepsBack > 0
                && (writtenSinceStep.add(now.name().value())
                        || now.state().anchor().isBefore(old.state().anchor())
                        || !now.state().clockReset().equals(old.state().clockReset()));
        boolean revivedInBetween = WorkerTarget.isRetired(old.definition())
                && now.state().revision() > old.state().revision() + 1;
        if (moves || revivedInBetween || retimed(old.definition(), now.definition())) {
            return; // both timetables may have had instants in this batch
        }
        if (!old.definition().hasParents()) {
            Timetable timetable = timetables.of(old.definition(), old.state().anchor());
            long due = 0;
            boolean moved = !now.state().lastDue().equals(old.state().lastDue());
            if (moved && old.state().next().isPresent()) {
                due = timetable
                        .between(
                                old.state().next().get().minusNanos(1),
                                now.state().lastDue().orElseThrow())
                        .count();
            }
            long surplus = fires.size() + fromQueue.size() + missedNow + queue.balance(now.name()) - due;
            if (surplus < 0 || surplus > Math.min(missedNow, unscheduled.notStarted(now.name()))) {
                violation("P18 " + now.name() + ": " + due + " instants were due, " + fires.size() + " fired and "
                        + missedNow + " missed; next " + old.state().next() + " last due "
                        + now.state().lastDue());
            }
            now.state()
                    .next()
                    .ifPresent(next -> now.state().lastDue().filter(l -> moved).ifPresent(last -> {
                        Timetable.Span silent = timetable.between(last, next.minusNanos(1));
                        boolean starting = now.definition()
                                .startsAt()
                                .filter(s -> s.isAfter(last))
                                .isPresent();
                        if (silent.count() > 0 && !starting) {
                            violation("P18 instants passed over in silence: " + silent + " " + now.state());
                        }
                    }));
        }
    }

    private void checkCounters(
            Job old,
            Job now,
            List<Execution> put,
            Map<String, Execution> oldExecutions,
            Set<RequestRecord.Kind> kinds) {
        if (kinds.contains(RequestRecord.Kind.DELETE_EXECUTIONS) || kinds.contains(RequestRecord.Kind.RESTORE)) {
            return;
        }
        if (old.definition().startsByItself() != now.definition().startsByItself()
                && put.stream()
                        .anyMatch(e ->
                                e.job().equals(now.name()) && e.input().task().isPresent())) {
            return; // whether such a task counts depends on the order within the batch
        }
        long good = 0;
        long bad = 0;
        for (Execution e : put) {
            if (e.job().equals(now.name())
                    && e.input().backfill().isEmpty()
                    && (e.input().task().isEmpty() || !now.definition().startsByItself())
                    && e.key().jobUid().equals(now.state().uid())) {
                Execution before = oldExecutions.get(layout.keys().execution(e.job(), e.id()));
                boolean wasLost = before != null && before.state() == ExecutionState.LOST;
                boolean failed = e.state() == ExecutionState.FAILED || e.state() == ExecutionState.LOST;
                good += e.state() == ExecutionState.SUCCESS ? 1 : 0;
                bad += failed && !wasLost && e.replacement().isEmpty() ? 1 : 0;
                bad -= wasLost && !failed && old.state().errorCount() > 0 ? 1 : 0;
            }
        }
        boolean successes = now.state().successCount() - old.state().successCount() == good || restored(old, now, good);
        if (!successes || now.state().errorCount() - old.state().errorCount() != bad) {
            violation("counters are not the results: " + now.name() + " " + good + " good, " + bad + " bad, from "
                    + old.state().successCount() + "/" + old.state().errorCount() + " to "
                    + now.state().successCount() + "/" + now.state().errorCount() + " live "
                    + old.state().live());
        }
    }

    /**
     * Whether a restore raised the successes to those of its file, before or after the results of that batch. Each job is a
     * step of its own and the request is stored last, so it may come a batch later.
     */
    private boolean restored(Job old, Job now, long good) {
        long has = now.state().successCount();
        return has > old.state().successCount() + good
                && restoring.values().stream()
                        .flatMap(List::stream)
                        .filter(file -> file.definition().equals(now.definition()))
                        .map(file -> file.state().successCount())
                        .anyMatch(offered -> has >= offered && has <= offered + good);
    }

    private void checkForbid(Job old, Job now, List<Execution> put, Map<String, Execution> oldExecutions) {
        boolean starts = put.stream()
                .anyMatch(e -> e.job().equals(now.name())
                        && e.attempt() == 1
                        && e.id().number() == e.group()
                        && !groups.contains(e.key().jobUid() + ":" + e.group())
                        && (e.trigger() == Trigger.SCHEDULE || e.trigger() == Trigger.DEPENDENT)
                        && !ObservedCommit.ranNowhere(e)
                        && !queue.isForced(e)
                        && !oldExecutions.containsKey(layout.keys().execution(e.job(), e.id())));
        if (!starts
                || old.definition().concurrency() != Concurrency.FORBID
                || now.definition().concurrency() != Concurrency.FORBID) {
            return;
        }
        queue.orphans()
                .filter(run -> run.job().equals(now.name()))
                .forEach(run -> violation("P44 forbid: started beside the deleted job's " + run));
        for (ExecutionId id : old.state().live()) {
            Execution still = executions.get(layout.keys().execution(now.name(), id));
            if (still != null && !still.state().settled()) {
                violation("forbid: started beside " + still);
            }
        }
    }

    private void checkDependents(
            Job old, Job now, Map<String, Job> oldJobs, Set<String> changedJobs, List<Execution> put) {
        Set<Long> successes = new HashSet<>();
        now.state().recent().stream()
                .filter(r -> r.status() == JobStatus.SUCCESS)
                .filter(r -> old.state().recent().stream()
                        .noneMatch(o -> o.group() == r.group() && o.status() == JobStatus.SUCCESS))
                .forEach(r -> successes.add(r.group()));
        successes.removeIf(group -> cancelled.contains(now.state().uid() + ":" + group)); // nothing follows those
        successes.removeIf(group -> group(now.state().uid(), group) // nor a task
                .flatMap(run -> run.first.input().task())
                .isPresent());
        successes.removeIf(group -> group(now.state().uid(), group)
                .filter(run -> run.first.input().alone())
                .isPresent());
        // A late success continues its chain run unless a resume has replaced it; JoinChecker judges that.
        successes.removeIf(group ->
                group(now.state().uid(), group).filter(ObservedGroup::wasLost).isPresent());
        for (long group : successes) {
            String cause = "parent:" + now.state().uid() + ":" + group;
            jobs.values().stream()
                    .filter(j -> j.definition()
                            .parent()
                            .filter(p -> p.equals(now.name()))
                            .isPresent())
                    .filter(j -> !changedJobs.contains(j.name().value())
                            || Optional.ofNullable(oldJobs.get(j.name().value()))
                                    .filter(o -> o.definition().equals(j.definition()))
                                    .isPresent())
                    .filter(j -> alwaysFollows(j.definition()))
                    .filter(j -> !wasJudgedBefore(j, now, group))
                    .filter(j -> alwaysFollows(unread.getOrDefault(j.name().value(), j.definition()))) // P21
                    .filter(j -> put.stream()
                            .noneMatch(e ->
                                    e.job().equals(j.name()) && e.key().cause().equals(cause)))
                    .forEach(j -> owedDependents.put(j.name() + " " + cause, j.definition()));
        }
    }

    /** A name is judged once in a chain run, even if its job gets another parent or is created again. */
    private boolean wasJudgedBefore(Job child, Job parent, long group) {
        return group(parent.state().uid(), group)
                .map(run -> run.first.input().chain())
                .filter(chain -> !chain.isEmpty())
                .map(chain -> steps.get(ChainRunIds.step(chain, child.name())))
                .filter(step -> step.state() != StepState.WAITING)
                .filter(step -> !step.uid().equals(child.state().uid())
                        || !step.needs().equals(child.definition().needs()))
                .isPresent();
    }

    private static boolean alwaysFollows(JobDefinition child) {
        return !child.disabledOrRetired()
                && !child.isSet(JobFields.JOIN_PERIOD)
                && child.startsAt().isEmpty()
                && child.expiresAt().isEmpty()
                && child.concurrency() != Concurrency.FORBID;
    }

    private static boolean retimed(JobDefinition a, JobDefinition b) {
        return !Objects.equals(a.schedule(), b.schedule())
                || a.disabled() != b.disabled()
                || WorkerTarget.isRetired(a) != WorkerTarget.isRetired(b)
                || !a.parent().equals(b.parent())
                || !a.startsAt().equals(b.startsAt())
                || !a.expiresAt().equals(b.expiresAt());
    }

    void violation(String what) {
        violations.add(what);
        if (stopsAt.test(what)) {
            throw new Violation(what);
        }
    }
}
