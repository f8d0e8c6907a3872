package io.dkron.cli.job;

import io.dkron.cli.print.Safe;
import io.dkron.cli.print.When;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Waits until a queued run has left the queue. */
record QueuedRunFollower(
        String job, Runs runs, Surroundings surroundings, Consumer<String> note, Consumer<String> failed) {
    /** The group that the run starts as; empty if it does not, which has been reported then. */
    Optional<String> awaitStart(String id, Optional<Duration> longest) {
        Instant from = surroundings.clock().instant();
        Runs.Queued run = runs.queued(id);
        run.waitsFor().ifPresent(what -> note.accept(Safe.text(job + " queued, id " + id + "; waits for " + what)));
        for (Duration pause = PollInterval.FIRST; run.waitsFor().isPresent(); pause = PollInterval.after(pause)) {
            Duration waited = Duration.between(from, surroundings.clock().instant());
            if (longest.filter(most -> waited.compareTo(most) >= 0).isPresent()) {
                failed.accept(Safe.text(
                        job + " still waits after " + When.took(waited) + "; it stays in the queue as " + id));
                return Optional.empty();
            }
            surroundings.pause().sleep(pause);
            run = runs.queued(id);
        }
        if (run.dropped().isPresent()) {
            failed.accept(
                    job + " was dropped from the queue: " + run.dropped().get().description());
            return Optional.empty();
        }
        Optional<String> group = run.group().or(() -> runs.groupOf(id));
        if (group.isEmpty()) {
            failed.accept(
                    runs.newest().isEmpty()
                            ? "job " + job + " was deleted before this run was seen to start"
                            : job + " left the queue, and has no execution; see its missed runs");
        }
        return group;
    }
}
