package io.dkron.worker.test;

import io.dkron.worker.DkronTasks;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.internal.LocalTasks;
import io.dkron.worker.internal.PlannedRun;
import io.dkron.worker.internal.RetryHint;
import io.dkron.worker.internal.RunPlanner;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs jobs on the test's thread, at the instants at which a server would. Not thread-safe.
 *
 * <p>It applies schedule, time zone, start and end, {@code disabled}, retries, default and inherited parameters, and {@linkplain
 * JobDeclaration#parents parents} with their conditions. A follower whose condition names a key that its parent's result lacks gets
 * a failed attempt. Methods and the pauses between attempts take no time on the clock. Other fields, such as calendars and
 * timeouts, have no effect.
 *
 * <p>A pipeline has no attempts of its own. {@code for_each}, workspaces, {@code after_previous} and the tasks of pipelines need a
 * server: such a step gets a failed attempt, and a call that asks for one throws {@link IllegalArgumentException}.
 *
 * <p>It also runs the tasks of {@link #tasks}, and of the {@link DkronTasks} that Spring and CDI inject with {@code
 * dkron.enabled=false}. They run when the clock is advanced, if only by zero. A retry waits only for a time that its method asks for.
 */
public final class TestWorker {

    private final JobRegistry registry;
    private final TestClock clock;
    private final RunPlanner planner;
    private final LocalTasks tasks;

    /**
     * @param clock its zone stands for the server's
     * @throws IllegalArgumentException if a schedule, time zone or parent is invalid
     */
    public TestWorker(String app, JobRegistry registry, TestClock clock) {

        this.registry = registry;
        this.clock = clock;
        this.planner = new RunPlanner(app, registry.declarations(), clock, 1);
        this.tasks = new LocalTasks(planner, clock, false);
        registry.link().runLocally(tasks);
    }

    /** Schedules, cancels and finds tasks, with the registry's converter. Delays count on the test's clock. */
    public DkronTasks tasks() {
        return DkronTasks.offlineBuilder(registry).build();
    }

    /** Like {@link #advanceTo}. */
    public List<Attempt> advance(Duration time) {
        return advanceTo(clock.instant().plus(time));
    }

    /**
     * Moves the clock, and on the way runs what is due, at the end too.
     *
     * @return the attempts in their order, failed ones too: nothing that a method throws is thrown on
     */
    public List<Attempt> advanceTo(Instant end) {
        if (end.isBefore(clock.instant())) {
            throw new IllegalArgumentException("the clock shows " + clock.instant() + " and cannot go back to " + end);
        }
        List<Attempt> attempts = new ArrayList<>();
        while (nextDue().filter(due -> !due.isAfter(end)).isPresent()) {
            // A task that waited for its partition may be overdue.
            nextDue().filter(clock.instant()::isBefore).ifPresent(clock::set);
            tasks.startDue().ifPresentOrElse(start -> attempts.add(attemptTask(start)), () -> {
                PlannedRun run = planner.takeDue();
                execute(run, attempts);
                planner.ended(run);
            });
        }
        clock.set(end);
        return attempts;
    }

    private Optional<Instant> nextDue() {
        return Stream.concat(planner.nextDue().stream(), tasks.nextDue().stream())
                .min(Comparator.naturalOrder());
    }

    private Attempt attemptTask(LocalTasks.Start start) {
        Attempt attempt = attempt(start.run().declaration().name(), new RecordingRun(start.run(), start.attempt()));
        tasks.ended(start.run(), attempt.failure().map(Throwable::toString), hint(attempt), attempt.result());
        return attempt;
    }

    private static RetryHint hint(Attempt attempt) {
        return attempt.failure().map(RetryHint::of).orElse(RetryHint.NONE);
    }

    /** Like {@link #run(String, Map)}, with the defaults of the parameters. */
    public List<Attempt> run(String name) {
        return run(name, Map.of());
    }

    /**
     * Runs a job now, and those that follow it.
     *
     * @param name as it was declared
     * @throws IllegalArgumentException if the job or one of the parameters is not declared
     */
    public List<Attempt> run(String name, Map<String, String> params) {
        List<Attempt> attempts = new ArrayList<>();
        execute(planner.manual(name, params), attempts);
        return attempts;
    }

    private void execute(PlannedRun run, List<Attempt> attempts) {
        Attempt attempt;
        int number = 0;
        do {
            attempt = attempt(run.declaration().name(), new RecordingRun(run, ++number));
            if (!run.declaration().isPipeline()) {
                attempts.add(attempt);
            }
        } while (!attempt.isSuccess() && hint(attempt).allowed() && run.retriesAfter(number));
        planner.follow(run, run.end(attempt.isSuccess(), attempt.result()), new RunPlanner.FollowerListener() {
            @Override
            public void start(PlannedRun follower) {
                execute(follower, attempts);
            }

            @Override
            public void fail(PlannedRun follower, String reason) {
                attempts.add(new Attempt(
                        follower.declaration().name(),
                        new RecordingRun(follower, 1),
                        Optional.of(new IllegalStateException(reason))));
            }
        });
    }

    private Attempt attempt(String name, RecordingRun run) {
        try {
            registry.handler(name).run(run);
            return new Attempt(name, run, Optional.empty());
        } catch (Throwable failure) {
            failure.printStackTrace(run.output());
            return new Attempt(name, run, Optional.of(failure));
        }
    }
}
