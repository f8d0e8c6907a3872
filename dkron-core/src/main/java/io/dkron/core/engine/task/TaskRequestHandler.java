package io.dkron.core.engine.task;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Outcome.TasksRefused.Why;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskPayload;
import io.dkron.core.task.TaskReply;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskRequestLog;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import io.dkron.core.task.TaskVolume;
import io.dkron.core.text.Digests;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Answers requests about tasks, once the records that they concern are in memory. */
final class TaskRequestHandler {
    private final TaskLedger ledger;
    private final RecordWindow window;
    private final Writes writes;
    private final ExecutionCanceller canceller;
    private final TaskAgenda sweeper;
    private final int maxPayload;
    private final TaskLimitPolicy limits;

    /**
     * A request in progress.
     *
     * @param signature of the change; computed once, since it may cover a thousand tasks
     */
    record Call(Event.ChangeTasks event, String signature, JobTasks tasks, boolean isLate, Consumer<Outcome> answer) {
        String requestId() {
            return event.request().id();
        }

        Instant arrivedAt() {
            return event.now();
        }

        boolean hasChanged(Task task) {
            return task.requests().contains(requestId());
        }

        /** The task with this request among those that changed it. */
        Task stamp(Task task) {
            return task.changedBy(requestId(), signature);
        }

        Optional<Outcome> refuseReuse(Task known) {
            return known.requests().conflictsWith(requestId(), signature)
                    ? Optional.of(new Outcome.TaskKeyReused(known.key()))
                    : Optional.empty();
        }

        /** @param before the task as the request found it */
        TaskReply.Shown shown(Optional<Task> before, Task after) {
            return new TaskReply.Shown(
                    after,
                    tasks.totals,
                    event.request().clientKey()
                            && before.filter(this::hasChanged).isPresent());
        }

        Call answering(Consumer<Outcome> other) {
            return new Call(event, signature, tasks, isLate, other);
        }
    }

    TaskRequestHandler(
            TaskLedger ledger,
            RecordWindow window,
            Writes writes,
            ExecutionCanceller canceller,
            TaskAgenda sweeper,
            int maxPayload,
            TaskVolume storeLimit) {
        this.ledger = ledger;
        this.window = window;
        this.writes = writes;
        this.canceller = canceller;
        this.sweeper = sweeper;
        this.maxPayload = maxPayload;
        this.limits = new TaskLimitPolicy(ledger, storeLimit);
    }

    void handle(Event.ChangeTasks event, JobEntry job, Consumer<Outcome> answer, Instant now) {
        if (!job.definition().takesTasks() && ledger.find(job).isEmpty()) {
            answer.accept(takesNone(job));
            return;
        }
        TaskRequest wanted = event.wanted();
        Call call = new Call(
                event, wanted.signature(), ledger.of(job), event.request().isLate(now), answer);
        switch (wanted) {
            case TaskRequest.Add add -> {
                Problems problems = new Problems();
                List<TaskSpec> specs = checked(call, job, add.tasks(), problems);
                if (problems.isEmpty()) {
                    new TaskAdder(this, ledger, call, specs, add).start(job, now);
                } else {
                    answer.accept(new Outcome.Invalid(problems.list()));
                }
            }
            case TaskRequest.Cancel cancel ->
                change(call, cancel.key(), now, (entry, later) -> cancel(call, entry, cancel, later));
            case TaskRequest.Retry retry ->
                change(call, retry.key(), now, (entry, later) -> retry(call, entry, retry.key(), later));
            case TaskRequest.RunNow run ->
                change(call, run.key(), now, (entry, later) -> runNow(call, run.key(), later));
            case TaskRequest.Bulk(BulkChange change) ->
                answer.accept(
                        startBulk(event.request(), call.signature(), call.tasks(), change, Optional.empty(), now));
        }
    }

    Outcome handle(Event.ChangeFailedTasks event, JobEntry job, Instant now) {
        Optional<JobTasks> tasks =
                ledger.find(job).filter(found -> event.shown().isOf(found.totals));
        if (tasks.isEmpty()) {
            return conflict("These failures are not from the present tasks of job " + job.name()
                    + ", which may have been replaced or restored. List its tasks again.");
        }
        BulkChange change = event.retry() ? BulkChange.RETRY_FAILED : BulkChange.CANCEL_FAILED;
        String signature = new TaskRequest.Bulk(change).signature()
                + Digests.hex(event.shown().text().getBytes(StandardCharsets.UTF_8), 4);
        return startBulk(event.request(), signature, tasks.get(), change, Optional.of(event.shown()), now);
    }

    /** Makes a change of one task, unless this request has made it already. */
    private void change(Call call, String key, Instant now, BiFunction<JobEntry, Instant, Outcome> change) {
        withTasks(
                call,
                List.of(key),
                now,
                (entry, later) -> call.answer()
                        .accept(task(call.tasks(), key)
                                .filter(call::hasChanged)
                                .map(known -> call.refuseReuse(known)
                                        .orElseGet(() -> new Outcome.Reply(call.shown(Optional.of(known), known))))
                                .orElseGet(() -> change.apply(entry, later))));
    }

    /** A key that the client left out follows from the request's id, so that a repeated request finds its tasks. */
    private List<TaskSpec> checked(Call call, JobEntry job, List<TaskSpec> wanted, Problems problems) {
        List<TaskSpec> specs = new ArrayList<>();
        Set<String> keys = new HashSet<>();
        Map<Map<String, String>, Validated<SortedMap<String, String>>> resolved =
                new HashMap<>(); // patterns are costly
        for (TaskSpec spec : wanted) {
            String prefix = wanted.size() == 1 ? "" : "[" + specs.size() + "].";
            String key = spec.key().isEmpty()
                    ? Digests.hex((call.requestId() + "/" + specs.size()).getBytes(StandardCharsets.UTF_8), 16)
                    : spec.key();
            int bytes = spec.payload().json().getBytes(StandardCharsets.UTF_8).length;
            problems.unless(keys.add(key), prefix + "key", "occurs twice in this request")
                    .unless(
                            bytes <= maxPayload,
                            prefix + "payload",
                            TaskSpec.tooLarge(bytes, maxPayload) + " on this store")
                    .unless(
                            !spec.dueAt(call.arrivedAt())
                                    .isAfter(call.arrivedAt().plus(TaskSpec.MAX_DELAY)),
                            prefix + (spec.at().isPresent() ? "at" : "in"),
                            "must be within " + TaskSpec.MAX_DELAY.toDays() + " days");
            Validated<SortedMap<String, String>> params = resolved.computeIfAbsent(
                    spec.payload().params(), given -> ParameterValues.resolve(job.definition(), given));
            params.problems().forEach(problem -> problems.add(prefix + problem.field(), problem.message()));
            specs.add(params.problems().isEmpty() ? spec.withKey(key).withParams(params.orThrow()) : spec);
        }
        return specs;
    }

    /** Goes on with the job once the records of these keys are in memory, or answers the request. */
    void withTasks(Call call, List<String> keys, Instant now, BiConsumer<JobEntry, Instant> action) {
        JobTasks tasks = call.tasks();
        RecordWindow.Query query = window.query();
        keys.forEach(key -> query.record(StoredKinds.TASKS, tasks.names.task(key)));
        RecordWindow.Listener listener = (failure, later) -> {
            Optional<JobEntry> entry = ledger.jobOf(tasks);
            if (failure.isPresent()) {
                call.answer()
                        .accept(new Outcome.Unavailable(
                                call.requestId(), "the store cannot be read: " + failure.get()));
            } else if (entry.isEmpty()) {
                call.answer().accept(new Outcome.JobNotFound(tasks.totals.job()));
            } else {
                tasks.owner().run(() -> action.accept(entry.get(), later));
            }
        };
        if (keys.size() == 1 && query.isKnown()) {
            listener.loaded(Optional.empty(), now);
        } else {
            window.load(query, listener);
        }
    }

    Optional<Task> task(JobTasks tasks, String key) {
        return window.get(StoredKinds.TASKS, tasks.names.task(key));
    }

    void store(JobTasks tasks, Optional<Task> before, Task after) {
        ledger.change(tasks, before, after);
        writes.endStep();
    }

    private Outcome reply(JobTasks tasks, Task task) {
        return new Outcome.Reply(new TaskReply.Shown(task, tasks.totals, false));
    }

    private static Outcome takesNone(JobEntry job) {
        if (job.definition().isSet(JobFields.FOR_EACH)) {
            return conflict(
                    "Job " + job.name() + " takes no tasks, since it has for_each: its items come from its parent.");
        }
        return conflict("Job " + job.name() + " takes no tasks. Give it the field tasks, such as {\"parallel\": 10}.");
    }

    private static Outcome conflict(String reason) {
        return new Outcome.TasksRefused(Why.CONFLICT, reason);
    }

    /** A task that is added while all scheduled ones are cancelled would be cancelled too. */
    Optional<Outcome> refuseAdding(JobTasks tasks, JobEntry entry) {
        if (!entry.definition().takesTasks()) {
            return Optional.of(takesNone(entry));
        }
        return Optional.of(busy(BulkChange.CANCEL_SCHEDULED))
                .filter(any -> tasks.totals.isUnderWay(BulkChange.CANCEL_SCHEDULED));
    }

    private static Outcome busy(BulkChange change) {
        return conflict("A change of many tasks (" + change.text() + ") is under way. Try again when it is done.");
    }

    /** See {@link TaskLimitPolicy#refusal}. */
    Optional<Outcome> refuseMore(Call call, JobEntry entry, long opened, TaskVolume more) {
        return limits.refusal(call.event().request().caller(), call.tasks(), entry, opened, more);
    }

    private Outcome cancel(Call call, JobEntry entry, TaskRequest.Cancel wanted, Instant now) {
        JobTasks tasks = call.tasks();
        String key = wanted.key();
        Optional<Task> known = task(tasks, key);
        if (wanted.ifState().isPresent() && !wanted.ifState().equals(known.map(Task::state))) {
            return conflict("The task's state is not " + wanted.ifState().get().text() + ", so nothing was done.");
        }
        if (known.isEmpty()) { // the task may still be on its way
            return refuseMore(call, entry, 0, new TaskVolume(1, 0)).orElseGet(() -> {
                TaskSpec none = new TaskSpec(key, Optional.empty(), Duration.ZERO, "", TaskPayload.NONE);
                Task.Work work = ledger.newWork(tasks, none, now);
                Task tombstone = call.stamp(TaskLedger.cancelled(Task.scheduled(key, work, tasks.totals.epoch()), now));
                store(tasks, known, tombstone);
                return new Outcome.Reply(new TaskReply.Stored(call.shown(known, tombstone), true));
            });
        }
        Task task = known.get();
        if (task.state() == TaskState.CANCELLED && !task.isRetriable()) {
            return reply(tasks, task);
        } else if (task.state() == TaskState.SUCCESS) {
            return conflict("The task has succeeded already.");
        } else if (call.isLate()) {
            return new Outcome.TooLate(); // it could undo a newer change (protocol P16)
        } else if (task.state() == TaskState.RUNNING) {
            stop(call, entry, task, now);
        } else {
            store(tasks, known, call.stamp(TaskLedger.cancelled(task, now)));
        }
        return reply(tasks, task(tasks, key).orElseThrow());
    }

    private void stop(Call call, JobEntry entry, Task task, Instant now) {
        Task.Attempts last = task.attempts().withCancelRequested();
        ledger.change(call.tasks(), Optional.of(task), call.stamp(task.become(TaskState.RUNNING, task.time(), last)));
        entry.unsettled().stream()
                .filter(run -> !run.cancelAsked() && isAttemptOf(run.input(), task))
                .forEach(run -> canceller.cancel(
                        entry, run, call.event().request().caller().name(), now));
    }

    static boolean isAttemptOf(RunInput input, Task task) {
        return input.task()
                .filter(its -> its.sequence() == task.sequence() && its.key().equals(task.key()))
                .isPresent();
    }

    private Outcome retry(Call call, JobEntry entry, String key, Instant now) {
        JobTasks tasks = call.tasks();
        Optional<Task> known = task(tasks, key);
        if (known.isEmpty()) {
            return notFound(tasks);
        }
        Task task = known.get();
        if (!task.isRetriable() && !tasks.totals.holds(task)) {
            return conflict("The task is neither failed nor held; its state is "
                    + task.state().text() + ".");
        } else if (tasks.totals.isUnderWay(BulkChange.CANCEL_SCHEDULED)) {
            return busy(BulkChange.CANCEL_SCHEDULED);
        } else if (call.isLate()) {
            return new Outcome.TooLate();
        }
        if (task.state() == TaskState.CANCELLED) { // unlike a failed one, it does not count as open
            Optional<Outcome> refusal =
                    refuseAdding(tasks, entry).or(() -> refuseMore(call, entry, 1, TaskVolume.NONE));
            if (refusal.isPresent()) {
                return refusal.get();
            }
        }
        Task again = call.stamp(TaskLedger.retried(task, tasks.totals, now));
        store(tasks, known, again);
        return reply(tasks, again);
    }

    private Outcome runNow(Call call, String key, Instant now) {
        JobTasks tasks = call.tasks();
        Optional<Task> known = task(tasks, key);
        if (known.isEmpty()) {
            return notFound(tasks);
        }
        Task task = known.get();
        if (task.state() != TaskState.SCHEDULED) {
            return conflict(
                    "The task is not scheduled; its state is " + task.state().text() + ".");
        } else if (tasks.totals.holds(task)) {
            return conflict("The task is held, since it may have run before a restore or rollback. Retry it first.");
        } else if (!task.time().isAfter(now)) {
            return reply(tasks, task);
        } else if (call.isLate()) {
            return new Outcome.TooLate();
        }
        Task due = call.stamp(task.advancedTo(now));
        store(tasks, known, due);
        return reply(tasks, due);
    }

    private static Outcome notFound(JobTasks tasks) {
        return new Outcome.TasksRefused(Why.NOT_FOUND, "Job " + tasks.totals.job() + " has no such task.");
    }

    private Outcome startBulk(
            Request request,
            String signature,
            JobTasks tasks,
            BulkChange change,
            Optional<ShownFailures> shown,
            Instant now) {
        TaskRequestLog earlier = tasks.totals.bulkRequests();
        long all = change.onlyHeld()
                ? tasks.totals.held()
                : change.states().stream().mapToLong(tasks.totals::count).sum();
        long count = shown.map(failures -> Math.min(failures.count(), all)).orElse(all);
        Optional<TaskTotals.Bulk> other = tasks.totals.bulk().filter(bulk -> bulk.change() != change);
        if (earlier.conflictsWith(request.id(), signature)) {
            return new Outcome.TaskKeyReused("");
        } else if (earlier.contains(request.id())) {
            return new Outcome.Reply(
                    new TaskReply.Counted(tasks.totals.isUnderWay(change) ? count : 0, request.clientKey()));
        } else if (other.isPresent()) {
            return busy(other.get().change());
        } else if (request.isLate(now)) {
            return new Outcome.TooLate();
        }
        ledger.put(tasks, tasks.totals.withBulkRequests(earlier.with(request.id(), signature)));
        if (count > 0) {
            ledger.put(
                    tasks,
                    tasks.totals.withBulk(
                            Optional.of(new TaskTotals.Bulk(change, bound(tasks.totals, change, shown, now)))));
            sweeper.by(tasks, now);
        }
        return new Outcome.Reply(new TaskReply.Counted(count, false));
    }

    /** See {@link TaskTotals.Bulk#at}. A change that is under way was promised, so it is never narrowed. */
    private static Instant bound(TaskTotals totals, BulkChange change, Optional<ShownFailures> shown, Instant now) {
        if (!change.states().contains(TaskState.FAILED)) {
            return now;
        }
        Instant all = totals.nextFailureAt(now);
        Instant wanted = shown.map(ShownFailures::before).filter(all::isAfter).orElse(all);
        return totals.bulk().map(TaskTotals.Bulk::at).filter(wanted::isBefore).orElse(wanted);
    }
}
