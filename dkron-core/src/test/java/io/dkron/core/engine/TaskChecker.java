package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.json.Json;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskIndexEntry;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Checks that each acknowledged task gets one outcome, in its time and within its job's limits (protocol P41 to P43). */
final class TaskChecker implements Checker {
    private static final Duration RATE_TOLERANCE = Duration.ofMillis(20);
    private static final String ALL_KEYS = "*";

    private record Key(JobName job, String key) {}

    /** A task from its creation until it is replaced. */
    private record Work(String jobUid, long sequence) {
        static Work of(Execution attempt) {
            return new Work(attempt.key().jobUid(), input(attempt).sequence());
        }
    }

    private record Attempt(Work work, int number) {}

    /** @param due by the copy of its request that came with the earliest time */
    private record Requested(JobName job, TaskSpec spec, Instant due) {}

    private record Start(Instant at, long revision, long stepsBack) {}

    private final SimulatedCluster cluster;
    private final HistoryChecker history;
    private final UnaryOperator<JobDefinition> intended;
    private final Map<String, ObservedTasks> stored = new TreeMap<>(); // by job uid
    private final Map<String, Requested> requested = new HashMap<>(); // by payload
    private final Map<String, Work> owners = new HashMap<>(); // by payload
    private final Map<Work, String> payloads = new HashMap<>();
    private final Map<Work, String> partitions = new HashMap<>();
    private final Map<Work, Instant> askedTimes = new HashMap<>();
    private final Map<Work, Long> writtenIn = new HashMap<>(); // the number of the last such commit
    private final Map<Work, Integer> startedInEpoch = new HashMap<>();
    private final Map<Work, Execution> lastAttempts = new HashMap<>();
    private final Map<RunKey, Execution> attempts = new HashMap<>();
    private final Map<RunKey, Long> recordedIn = new HashMap<>();
    private final Map<Attempt, Long> ran = new HashMap<>(); // to the commit that recorded it
    private final Map<String, Start> lastStarts = new HashMap<>(); // by job uid
    private final Map<Key, Long> retriedIn = new HashMap<>(); // the last commit after which that was asked for
    private final Map<Key, Long> cancelledIn = new HashMap<>();
    private final Set<Key> advanced = new HashSet<>(); // asked to run now
    private final Set<Work> withSuccessor = new HashSet<>(); // before the present batch
    private final Set<Key> replaced = new HashSet<>();
    private final Set<Work> cancelled = new HashSet<>(); // and acknowledged
    private final Map<JobName, Long> runsCancelledIn = new HashMap<>();
    private final Map<JobName, Long> deletedIn = new HashMap<>();

    /** @param intended gives a stored job as its user meant it */
    TaskChecker(SimulatedCluster cluster, UnaryOperator<JobDefinition> intended) {
        this.cluster = cluster;
        this.history = cluster.history;
        this.intended = intended;
    }

    Optional<TaskTotals> totals(Job job) {
        return of(job).map(records -> records.totals);
    }

    List<Task> tasks(Job job) {
        return of(job).map(records -> List.copyOf(records.tasks.values())).orElse(List.of());
    }

    Optional<ObservedTasks> of(Job job) {
        return Optional.ofNullable(stored.get(job.state().uid()));
    }

    /** Whether the attempt's task had a successor both before and after the present batch. */
    boolean hadSuccessor(Execution attempt) {
        return withSuccessor.contains(Work.of(attempt))
                && stored.get(attempt.key().jobUid())
                        .find(input(attempt).key())
                        .flatMap(Task::successor)
                        .isPresent();
    }

    private static TaskInput input(Execution attempt) {
        return attempt.input().task().orElseThrow();
    }

    @Override
    public void handling(Event event) {
        if (event instanceof Event.CancelExecutions cancel) {
            runsCancelledIn.put(cancel.job(), cluster.store.commits());
        }
        if (!(event instanceof Event.ChangeTasks change)) {
            return;
        }
        JobName job = change.job();
        if (change.wanted() instanceof TaskRequest.Add add) {
            for (TaskSpec spec : add.tasks()) {
                Instant due = spec.at().orElse(change.now().plus(spec.delay()));
                requested.merge(
                        spec.payload().json(),
                        new Requested(job, spec, due),
                        (a, b) -> a.due().isBefore(due) ? a : b);
                if (add.replace()) {
                    replaced.add(new Key(job, spec.key()));
                }
            }
        } else if (change.wanted() instanceof TaskRequest.Retry retry) {
            retriedIn.put(new Key(job, retry.key()), cluster.store.commits());
        } else if (change.wanted() instanceof TaskRequest.Cancel cancel) {
            cancelledIn.put(new Key(job, cancel.key()), cluster.store.commits());
        } else if (change.wanted() instanceof TaskRequest.RunNow run) {
            advanced.add(new Key(job, run.key()));
        } else {
            noteBulk(job, ((TaskRequest.Bulk) change.wanted()).change());
        }
    }

    private void noteBulk(JobName job, BulkChange change) {
        (change.retries() ? retriedIn : cancelledIn).put(new Key(job, ALL_KEYS), cluster.store.commits());
    }

    /** Whether that was asked for the task, alone or in bulk, after this commit. */
    private static boolean askedSince(Map<Key, Long> asked, JobName job, String key, long commit) {
        return Math.max(asked.getOrDefault(new Key(job, key), -1L), asked.getOrDefault(new Key(job, ALL_KEYS), -1L))
                >= commit;
    }

    @Override
    public void applied(ObservedCommit commit) {
        commit.written(StoredKinds.TASK_TOTALS)
                .values()
                .forEach(totals -> stored.computeIfAbsent(totals.jobUid(), uid -> new ObservedTasks(totals)));
        for (Execution execution : commit.put()) {
            if (execution.input().task().isPresent()) {
                attempts.put(execution.key(), execution);
                recordedIn.putIfAbsent(execution.key(), commit.number());
            }
        }
        for (ObservedTasks records : stored.values()) {
            if (records.isChangedBy(commit)) {
                changed(records, commit);
            }
        }
        for (Job old : commit.before().values()) {
            if (commit.job(old.name(), old.state().uid()).isEmpty()) {
                deletedIn.put(old.name(), commit.number());
                totals(old)
                        .filter(totals -> totals.open() > 0)
                        .ifPresent(totals -> history.violation("P41 dropped with their job: " + totals));
            }
        }
    }

    private void changed(ObservedTasks records, ObservedCommit commit) {
        Map<String, Task> before = new TreeMap<>(records.tasks);
        TaskTotals totalsBefore = records.totals;
        records.apply(commit);
        before.values().stream()
                .filter(task -> task.successor().isPresent())
                .forEach(task -> withSuccessor.add(new Work(totalsBefore.jobUid(), task.sequence())));
        JobName job = records.totals.job();
        String uid = records.totals.jobUid();
        if (commit.job(job, uid).isEmpty()) {
            return; // its records are removed bit by bit
        }
        totalsBefore.bulk().ifPresent(bulk -> noteBulk(job, bulk.change()));
        history.saw(Situation.HELD_TASK, records.totals.held() > 0);
        records.checkRecords(history::violation);
        List<Task> written = records.tasks.entrySet().stream()
                .filter(task -> !task.getValue().equals(before.get(task.getKey())))
                .map(Map.Entry::getValue)
                .toList();
        written.forEach(task -> noteWork(records, task));
        commit.starts().stream()
                .filter(first ->
                        first.input().task().isPresent() && first.key().jobUid().equals(uid))
                .sorted(Comparator.comparingLong(Execution::group))
                .forEach(first -> {
                    checkStart(first, records, before, totalsBefore);
                    checkLimits(first, commit);
                    checkPartition(first, records, before, commit);
                    lastAttempts.put(Work.of(first), first);
                    startedInEpoch.put(Work.of(first), records.totals.epoch());
                });
        for (Task task : written) {
            Optional.ofNullable(before.get(records.names.task(task.key())))
                    .ifPresent(old -> checkChange(records.totals, old, task));
            writtenIn.put(new Work(uid, task.sequence()), commit.number());
        }
        before.forEach((name, old) -> {
            if (!records.tasks.containsKey(name)) { // no simulation lasts until one expires
                history.violation("P41 dropped: " + old + " of " + job);
            }
        });
    }

    /** Finds the request of its payload, which must have no other task. */
    private void noteWork(ObservedTasks records, Task task) {
        Work work = new Work(records.totals.jobUid(), task.sequence());
        partitions.put(work, task.work().partition());
        askedTimes.put(work, task.work().asked());
        Optional.ofNullable(records.payloads.get(records.names.payload(task.sequence())))
                .or(task.work()::inlinePayload)
                .map(payload -> payload.json())
                .filter(json -> !json.isEmpty())
                .ifPresent(json -> {
                    payloads.put(work, json);
                    Work other = owners.put(json, work);
                    if (other != null && !other.equals(work) && other.jobUid().equals(work.jobUid())) {
                        history.violation("P41 a repeated request made a second task: " + json + " " + task);
                    }
                    Requested asked = requested.get(json);
                    if (!asked.job().equals(records.totals.job())
                            || !(asked.spec().key().isEmpty()
                                    || asked.spec().key().equals(task.key()))
                            || !asked.spec().partition().equals(task.work().partition())
                            || !(advanced.contains(new Key(asked.job(), task.key())) || isTimedAs(asked, task))) {
                        history.violation("P41 not stored as requested: " + json + " " + task.work());
                    }
                });
    }

    /** In a partition, the time by which it is ordered must be the client's. */
    private static boolean isTimedAs(Requested asked, Task task) {
        Task.Work work = task.work();
        boolean waitsFirstTime =
                task.state() == TaskState.SCHEDULED && task.attempts().equals(Task.Attempts.NONE);
        return !work.at().isBefore(asked.due())
                && work.asked()
                        .equals(asked.spec()
                                .at()
                                .filter(any -> !work.partition().isEmpty())
                                .orElse(work.at()))
                && (!waitsFirstTime || task.time().equals(work.asked()));
    }

    private void checkChange(TaskTotals totals, Task old, Task task) {
        JobName job = totals.job();
        String what = old + " to " + task + " of " + job;
        if (old.sequence() != task.sequence()) {
            history.saw(Situation.TASK_SUCCESSOR, old.successor().isPresent());
            if (!replaced.contains(new Key(job, task.key()))) {
                history.violation("P41 replaced without a request: " + what);
            }
            return;
        }
        if (old.state() == task.state()) {
            return;
        }
        Work work = new Work(totals.jobUid(), task.sequence());
        Optional<ObservedGroup> last =
                Optional.ofNullable(lastAttempts.get(work)).map(history::group);
        boolean succeeded = last.filter(ObservedGroup::succeeded).isPresent();
        boolean justified = switch (task.state()) {
            case SUCCESS -> succeeded;
            case FAILED -> last.filter(ObservedGroup::ended).isPresent() && !succeeded;
            case CANCELLED ->
                !succeeded
                        && (askedSince(cancelledIn, job, task.key(), 0)
                                || last.filter(group -> group.executions().anyMatch(this::wasCancelledByUser))
                                        .isPresent());
            case RUNNING -> !succeeded;
            case SCHEDULED ->
                !succeeded && (old.state() != TaskState.FAILED || askedSince(retriedIn, job, task.key(), 0));
        };
        boolean retried = old.isRetriable() && askedSince(retriedIn, job, task.key(), 0);
        if (task.state() == TaskState.CANCELLED
                && !task.isRetriable()
                && !askedSince(cancelledIn, job, task.key(), 0)) {
            history.violation("P41 cancelled through its run, but cannot be retried: " + what);
        }
        if (old.state() == TaskState.SUCCESS || (old.state() == TaskState.CANCELLED && !retried)) {
            history.violation("P41 a second outcome: " + what);
        } else if (!justified && last.filter(group -> group.endUnknown).isEmpty()) {
            history.violation("P41 a wrong outcome: " + what + " after "
                    + last.map(group -> group.executions().toList()));
        }
    }

    /** An attempt that waits for its node ends at once, without a note of the request. */
    private boolean wasCancelledByUser(Execution attempt) {
        return attempt.cancelAsked()
                || (attempt.state() == ExecutionState.CANCELLED
                        && !WorkerClaim.isForWorker(attempt)
                        && runsCancelledIn.getOrDefault(attempt.job(), -1L) >= recordedIn.get(attempt.key()));
    }

    private void checkStart(Execution first, ObservedTasks records, Map<String, Task> before, TaskTotals totalsBefore) {
        TaskInput input = input(first);
        Work work = Work.of(first);
        Optional<Execution> previous = Optional.ofNullable(lastAttempts.get(work));
        Optional<Task> old = Optional.ofNullable(before.get(records.names.task(input.key())))
                .filter(task -> task.sequence() == input.sequence());
        history.saw(Situation.TASK_RETRY, input.attempt() > 1);
        // A retry by hand is due at once, even if the clock was set back since the first attempt.
        if (previous.isEmpty()
                && first.startedAt()
                        .isBefore(
                                askedTimes.getOrDefault(work, first.input().at().orElseThrow()))) {
            history.violation("P42 started before its time: " + first);
        }
        if (cancelled.contains(work)) {
            history.violation("P41 started after its cancellation: " + first);
        }
        if (previous.map(history::group)
                .filter(group -> !group.endUnknown && !group.ended())
                .isPresent()) {
            history.violation("P42 an attempt beside the one before it: " + first);
        }
        if (old.filter(totalsBefore::holds).isPresent()
                && !askedSince(retriedIn, first.job(), input.key(), writtenIn.get(work))) {
            history.violation("P43 started though held: " + first);
        }
        if (first.key().attempt() != input.attempt() || !input.payload().equals(payloads.getOrDefault(work, ""))) {
            history.violation("P41 not its attempt or payload: " + first + " has " + input + " " + input.payload());
        }
    }

    private void checkLimits(Execution first, ObservedCommit commit) {
        String uid = first.key().jobUid();
        Optional<TaskPolicy> policy =
                commit.steady(first.job(), uid).map(intended).flatMap(job -> job.get(JobFields.TASKS));
        Start start = new Start(
                first.startedAt(),
                commit.job(first.job(), uid).orElseThrow().state().revision(),
                history.stepsBack);
        if (commit.inheritsSlots(first)) {
            return; // it goes on in the place of the lost attempt
        }
        Start last = lastStarts.remove(uid);
        if (policy.isEmpty()) {
            return;
        }
        lastStarts.put(uid, start);
        long running =
                running(first, commit).stream().map(Execution::group).distinct().count();
        if (running > policy.get().parallel()) {
            history.violation("P42 more than parallel: " + running + " with " + first);
        }
        policy.get()
                .interval()
                .filter(any ->
                        last != null && last.revision() == start.revision() && last.stepsBack() == start.stepsBack())
                .filter(interval ->
                        start.at().plus(RATE_TOLERANCE).isBefore(last.at().plus(interval)))
                .ifPresent(interval -> history.violation("P42 faster than its rate: " + first + " after " + last));
    }

    /** The attempts that had started by then, and are still unsettled after the batch. */
    private static List<Execution> running(Execution first, ObservedCommit commit) {
        return commit.executions().stream()
                .filter(each -> each.input().task().isPresent() && !each.state().settled())
                .filter(each -> each.key().jobUid().equals(first.key().jobUid()) && each.group() <= first.group())
                .toList();
    }

    private void checkPartition(
            Execution first, ObservedTasks records, Map<String, Task> before, ObservedCommit commit) {
        Work work = Work.of(first);
        String partition = partitions.getOrDefault(work, "");
        if (partition.isEmpty()) {
            return;
        }
        running(first, commit).stream()
                .filter(other -> other.group() != first.group() && partition.equals(partitions.get(Work.of(other))))
                .forEach(other -> history.violation("P42 two of a partition at once: " + first + " and " + other));
        Optional<Task> own = Optional.ofNullable(
                        before.get(records.names.task(input(first).key())))
                .flatMap(TaskChecker::waiting)
                .filter(task -> task.sequence() == work.sequence() && task.epoch() == records.totals.epoch())
                .map(task -> asAdvanced(task, records.tasks.get(records.names.task(task.key()))));
        own.ifPresent(started -> before.forEach((name, earlier) -> waiting(earlier)
                .filter(other -> other.epoch() == started.epoch()
                        && other.work().partition().equals(partition)
                        && other.sequence() != started.sequence()
                        && waiting(records.tasks.get(name)).equals(Optional.of(other)))
                .ifPresent(other -> {
                    history.saw(Situation.WAIT_FOR_PARTITION);
                    history.saw(
                            Situation.TASK_PASSED_EARLIER_ARRIVAL,
                            other.sequence() < started.sequence()
                                    && started.work()
                                            .asked()
                                            .isBefore(started.work().at()));
                    if (comesFirst(work.jobUid(), other, started)) {
                        history.violation("P42 out of order in its partition: " + first + " before " + other);
                    }
                })));
    }

    /** A request to run it now can be in the batch of its start. */
    private static Task asAdvanced(Task before, Task after) {
        return after != null
                        && after.sequence() == before.sequence()
                        && after.work().at().isBefore(before.work().at())
                ? before.advancedTo(after.work().at())
                : before;
    }

    /** The task if it is scheduled, or its successor. */
    private static Optional<Task> waiting(Task task) {
        return task.successor().isPresent()
                ? Optional.of(task.asSuccessor())
                : Optional.of(task).filter(any -> task.state() == TaskState.SCHEDULED);
    }

    /** A task keeps its turn during the pause before a retry. If it is held, it comes first once it is released. */
    private boolean comesFirst(String uid, Task other, Task own) {
        if (hasTurn(uid, own) || hasTurn(uid, other)) {
            return hasTurn(uid, other);
        }
        return !own.attempts().hasBegun()
                && (other.attempts().hasBegun() || position(other).compareTo(position(own)) < 0);
    }

    private boolean hasTurn(String uid, Task task) {
        return task.attempts().count() + task.attempts().unstarted() > 0
                && startedInEpoch.getOrDefault(new Work(uid, task.sequence()), -1) == task.epoch();
    }

    private static String position(Task task) {
        return TaskNames.position(TaskIndexEntry.of(task));
    }

    @Override
    public void processStarted(RunKey key, String payload) {
        Execution attempt = attempts.get(key);
        if (attempt == null) {
            return;
        }
        TaskInput input = input(attempt);
        Work work = Work.of(attempt);
        history.saw(WorkerClaim.isForWorker(attempt) ? Situation.TASK_ON_WORKER : Situation.TASK_ON_AGENT);
        if (!payload.equals(input.payload())) {
            history.violation("P41 ran without its payload: " + attempt + " got " + payload);
        }
        // A worker that stood still after its claim may go on when the leader has given up on it.
        if (attempt.termination().reason().equals(Optional.of(Termination.Reason.OUTCOME_UNKNOWN))) {
            return;
        }
        if (cancelled.contains(work)) {
            history.violation("P41 ran after its cancellation: " + attempt);
        }
        Long earlier = ran.put(new Attempt(work, input.attempt()), recordedIn.get(key));
        if (earlier != null && !askedSince(retriedIn, attempt.job(), input.key(), earlier)) {
            history.violation("P41 an attempt ran twice: " + attempt);
        }
    }

    @Override
    public void answered(Answer answer) {
        if (!(answer.command() instanceof Event.ChangeTasks change
                && answer.outcome() instanceof Outcome.Reply reply
                && deletedIn.getOrDefault(change.job(), -1L) < answer.knownCommits())) {
            return;
        }
        Map<String, Object> body = WorkerBench.body(reply);
        Job job = history.jobs().get(change.job().value());
        if (change.wanted() instanceof TaskRequest.Add add) {
            List<Map<String, Object>> shown = WorkerBench.objects(body, "tasks");
            if (shown.size() != add.tasks().size()) {
                history.violation("P41 not one answer for each task: " + change);
            }
            shown.forEach(task -> acknowledged(job, task));
        } else if (change.wanted() instanceof TaskRequest.Cancel cancel) {
            acknowledged(job, body)
                    .filter(any -> body.get("state").equals("cancelled"))
                    .ifPresent(task -> {
                        history.saw(Situation.TASK_CANCELLED);
                        if (task.state() == TaskState.CANCELLED) {
                            cancelled.add(new Work(job.state().uid(), task.sequence()));
                        } else if (!replaced.contains(new Key(job.name(), cancel.key()))) {
                            history.violation("P41 acknowledged as cancelled: " + task + " of " + job.name());
                        }
                    });
        }
    }

    private Optional<Task> acknowledged(Job job, Map<String, Object> shown) {
        Optional<Task> task = of(job).flatMap(records -> records.find(Json.text(shown, "key")));
        if (task.isEmpty()) {
            history.violation("P41 acknowledged, but not stored: " + shown + " of " + job.name());
        }
        return task;
    }

    @Override
    public void finish() {
        stored.forEach((uid, records) -> {
            TaskTotals totals = records.totals;
            Job job = history.jobs().get(totals.job().value());
            if (job == null || !job.state().uid().equals(uid)) {
                if (!records.isEmpty()) {
                    history.violation("P41 records of a deleted job are left: " + totals);
                }
            } else if (totals.open() > totals.count(TaskState.FAILED)
                    || totals.bulk().isPresent()) {
                history.violation("P41 no outcome: " + totals + " with "
                        + job.definition().get(JobFields.TASKS));
            } else if (totals.digest().failures() > 0) {
                history.violation("P24 failed tasks were never notified: " + totals);
            }
        });
    }
}
