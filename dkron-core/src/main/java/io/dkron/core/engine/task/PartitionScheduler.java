package io.dkron.core.engine.task;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.task.RecordWindow.Listed;
import io.dkron.core.task.PartitionTurn;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskIndexEntry;
import io.dkron.core.task.TaskNames;
import java.util.Comparator;
import java.util.Optional;

/** Says whose turn it is in each partition (protocol P42). The records that a call needs must be in memory. */
record PartitionScheduler(TaskLedger ledger, RecordWindow window) {
    /**
     * Gives a partition to its first parked task, if the task that has left it was the one whose turn it was.
     *
     * @return the name of the index entry that is dealt with: a damaged parked one, or else that of the release
     */
    String handOn(JobTasks tasks, String name, TaskIndexEntry release) {
        if (turn(tasks, release)
                .filter(turn -> turn.sequence() == release.sequence())
                .isEmpty()) {
            return name;
        }
        Optional<Listed<TaskIndexEntry>> next = window.first(StoredKinds.TASK_INDEX, tasks.names.parked(release))
                .findFirst();
        if (next.isEmpty()) {
            window.delete(StoredKinds.TASK_PARTITIONS, tasks.names.partition(release));
            window.forget(StoredKinds.TASK_INDEX, tasks.names.parked(release));
        } else if (next.get().value().isEmpty()) {
            return next.get().name(); // the next look takes the one behind it
        } else {
            TaskIndexEntry first = next.get().value().get();
            ledger.unpark(tasks, first);
            window.put(StoredKinds.TASK_INDEX, tasks.names.due(first.epoch()) + TaskNames.position(first), first);
            ledger.giveTurn(tasks, first, false);
        }
        return name;
    }

    /**
     * Parks the job's first due task unless it is its turn. A task that has the turn but has not begun is behind it in the
     * index, so it was asked for later.
     *
     * @return whether it was parked. The caller removes its entry by due time
     */
    boolean parkIfBlocked(JobTasks tasks, TaskIndexEntry first) {
        if (first.partition().isEmpty()) {
            return false;
        }
        Optional<PartitionTurn> begun = turn(tasks, first).filter(PartitionTurn::begun);
        boolean blocked =
                begun.map(turn -> turn.sequence() != first.sequence()).orElseGet(() -> yieldToSuccessor(tasks, first));
        if (blocked) {
            ledger.park(tasks, first);
        }
        return blocked;
    }

    /** A successor is not in the index while its predecessor runs, which may be outside this partition. */
    private boolean yieldToSuccessor(JobTasks tasks, TaskIndexEntry first) {
        Optional<TaskIndexEntry> earlier = tasks.running.values().stream()
                .filter(task -> task.successor().isPresent() && task.epoch() == first.epoch())
                .map(Task::asSuccessor)
                .map(TaskIndexEntry::of)
                .filter(next -> next.partition().equals(first.partition())
                        && TaskNames.position(next).compareTo(TaskNames.position(first)) < 0)
                .min(Comparator.comparing(TaskNames::position));
        earlier.ifPresent(successor -> ledger.giveTurn(tasks, successor, false));
        return earlier.isPresent();
    }

    private Optional<PartitionTurn> turn(JobTasks tasks, TaskIndexEntry entry) {
        return window.get(StoredKinds.TASK_PARTITIONS, tasks.names.partition(entry));
    }
}
