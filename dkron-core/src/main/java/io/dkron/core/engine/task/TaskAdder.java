package io.dkron.core.engine.task;

import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskReply;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskVolume;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Carries out one request that adds tasks. Each task is a step, and a large request goes on only once its last part is stored,
 * so that it delays no firing. After a crash in between, the repeated request finds the keys that it has stored.
 */
final class TaskAdder {
    private static final int PART = 100;

    private final TaskRequestHandler handler;
    private final TaskLedger ledger;
    private final TaskRequestHandler.Call call;
    private final List<TaskSpec> specs;
    private final TaskRequest.Add request;
    private final List<TaskReply.Stored> answers = new ArrayList<>();
    private TaskVolume reserved = TaskVolume.NONE;

    /** @param specs checked, and each with its key */
    TaskAdder(
            TaskRequestHandler handler,
            TaskLedger ledger,
            TaskRequestHandler.Call call,
            List<TaskSpec> specs,
            TaskRequest.Add request) {
        this.handler = handler;
        this.ledger = ledger;
        this.call = call;
        this.specs = specs;
        this.request = request;
    }

    /**
     * All keys are read first if the request may have to be refused as a whole: near a limit, if it is late, and if a reused
     * idempotency key could make one of its tasks pass for stored.
     */
    void start(JobEntry entry, Instant now) {
        TaskVolume whole = volume(specs);
        boolean inParts = handler.refuseMore(call, entry, specs.size(), whole).isEmpty()
                && !call.isLate()
                && !(call.event().request().clientKey() && (request.replace() || request.hasTaskWithoutKey()));
        reserve(inParts ? whole : TaskVolume.NONE);
        next(inParts, now);
    }

    private static TaskVolume volume(List<TaskSpec> some) {
        return new TaskVolume(
                some.size(),
                some.stream().mapToLong(spec -> spec.payload().bytes()).sum());
    }

    private void reserve(TaskVolume wanted) {
        ledger.reserve(call.tasks(), wanted.minus(reserved));
        reserved = wanted;
    }

    private void next(boolean inParts, Instant now) {
        List<TaskSpec> part =
                specs.subList(answers.size(), inParts ? Math.min(specs.size(), answers.size() + PART) : specs.size());
        handler.withTasks(
                call.answering(this::finish), part.stream().map(TaskSpec::key).toList(), now, (entry, later) -> {
                    Optional<Outcome> refusal = handler.refuseAdding(call.tasks(), entry)
                            .or(() -> answers.isEmpty() ? refuseReuse(part) : Optional.empty())
                            .or(() -> inParts ? Optional.empty() : refusal(entry));
                    if (refusal.isPresent()) {
                        finish(refusal.get());
                        return;
                    }
                    part.forEach(this::add);
                    reserve(inParts ? reserved.minus(volume(part)) : TaskVolume.NONE);
                    if (answers.size() < specs.size()) {
                        next(inParts, later);
                    } else {
                        finish(new Outcome.Reply(new TaskReply.Added(answers)));
                    }
                });
    }

    private void finish(Outcome outcome) {
        reserve(TaskVolume.NONE);
        call.answer().accept(outcome);
    }

    private Optional<Outcome> refuseReuse(List<TaskSpec> part) {
        return part.stream()
                .flatMap(spec -> handler.task(call.tasks(), spec.key()).flatMap(call::refuseReuse).stream())
                .findFirst();
    }

    private Optional<Outcome> refusal(JobEntry entry) {
        long opened = 0;
        TaskVolume more = TaskVolume.NONE;
        for (TaskSpec spec : specs) {
            Optional<Task> known = handler.task(call.tasks(), spec.key());
            if (known.isEmpty()) {
                opened++;
                more = more.plus(new TaskVolume(1, spec.payload().bytes()));
            } else if (replaces(known.get())) {
                if (call.isLate()) {
                    return Optional.of(new Outcome.TooLate()); // it could undo a newer change (protocol P16)
                }
                TaskState state = known.get().state();
                opened += state == TaskState.SUCCESS || state == TaskState.CANCELLED ? 1 : 0;
                int freed = state == TaskState.RUNNING ? 0 : known.get().payloadBytes();
                more = more.plus(new TaskVolume(0, spec.payload().bytes() - freed));
            }
        }
        return handler.refuseMore(call, entry, opened, more);
    }

    private boolean replaces(Task known) {
        return request.replace() && !call.hasChanged(known);
    }

    private void add(TaskSpec spec) {
        JobTasks tasks = call.tasks();
        Optional<Task> known = handler.task(tasks, spec.key());
        Task task = known.filter(old -> !replaces(old)).orElseGet(() -> {
            Task.Work work = ledger.newWork(tasks, spec, call.arrivedAt());
            Task changed = call.stamp(known.map(old -> old.state() == TaskState.RUNNING
                            ? old.withSuccessor(work)
                            : old.replacedBy(work, tasks.totals.epoch()))
                    .orElseGet(() -> Task.scheduled(spec.key(), work, tasks.totals.epoch())));
            handler.store(tasks, known, changed);
            return changed;
        });
        // A server repeats a request whose answer a change of leader has lost.
        answers.add(new TaskReply.Stored(
                call.shown(known, task),
                known.map(old -> old.requests().beginsWith(call.requestId())).orElse(true)));
    }
}
