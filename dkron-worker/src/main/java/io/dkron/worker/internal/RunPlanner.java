package io.dkron.worker.internal;

import io.dkron.client.JsonMap;
import io.dkron.client.TaskRequest;
import io.dkron.worker.JobDeclaration;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Decides without a server which runs are due, which follow them, and with what input. Runs nothing. Not thread-safe. */
public final class RunPlanner {
    private final String app;
    private final Clock clock;
    private final Map<String, JobDeclaration> jobs = new LinkedHashMap<>();
    private final Map<String, JobTimes> times = new HashMap<>();
    private final Map<String, Instant> due = new TreeMap<>();

    /** For each job, the results of the parents that have succeeded since it last ran. */
    private final Map<String, Map<String, Map<String, String>>> arrived = new HashMap<>();

    private long nextId;

    /**
     * @param clock its zone stands for the server's
     * @throws IllegalArgumentException if a schedule, time zone or parent is invalid
     */
    public RunPlanner(String app, List<JobDeclaration> declarations, Clock clock, long firstId) {
        this.app = app;
        this.clock = clock;
        this.nextId = firstId;
        for (JobDeclaration job : declarations) {
            jobs.put(job.name(), job);
            times.put(job.name(), new JobTimes(app + "-" + job.name(), job.fields(), clock));
            if (!job.fields().isTrue("disabled")) {
                times.get(job.name()).next(clock.instant()).ifPresent(first -> due.put(job.name(), first));
            }
        }
        jobs.values().forEach(job -> refuseCycle(job, List.of()));
    }

    private void refuseCycle(JobDeclaration job, List<String> followers) {
        if (followers.contains(job.name())) {
            throw new IllegalArgumentException("these jobs run after each other in a cycle: " + followers);
        }
        List<String> path = new ArrayList<>(followers);
        path.add(job.name());
        job.parents().forEach(parent -> refuseCycle(jobs.get(parent), path));
    }

    public Optional<Instant> nextDue() {
        return due.values().stream().min(Comparator.naturalOrder());
    }

    /** The run for {@link #nextDue}, which the clock must have reached. Further past instants of its job are skipped. */
    public PlannedRun takeDue() {
        String name = Collections.min(due.keySet(), Comparator.comparing(due::get));
        PlannedRun run = root(jobs.get(name), due.get(name), Map.of(), Optional.empty());
        JobTimes schedule = times.get(name);
        due.compute(
                name,
                (key, old) -> schedule.pauseAfterRun().isPresent()
                        ? null
                        : schedule.next(clock.instant()).orElse(null));
        return run;
    }

    /** Plans the next run of an {@code @after} schedule. Call it when a run of {@link #takeDue} has ended. */
    public void ended(PlannedRun run) {
        String name = run.declaration().name();
        times.get(name).nextAfterRun(clock.instant()).ifPresent(next -> due.put(name, next));
    }

    /** @throws IllegalArgumentException if the job or one of the parameters is not declared */
    public PlannedRun manual(String name, Map<String, String> params) {
        return root(declared(name), clock.instant(), params, Optional.empty());
    }

    /** @throws IllegalArgumentException if one of the parameters is not declared */
    PlannedRun task(JobDeclaration job, Instant at, TaskRequest request) {
        Map<String, String> params = new HashMap<>();
        request.fields().object("params").asMap().forEach((name, value) -> {
            if (value != null) {
                params.put(name, value.toString());
            }
        });
        return root(job, at, params, Optional.of(request));
    }

    JobDeclaration declared(String name) {
        JobDeclaration job = jobs.get(name);
        if (job == null) {
            throw new IllegalArgumentException("no job is named " + name + "; the jobs are " + jobs.keySet());
        }
        return job;
    }

    private PlannedRun root(JobDeclaration job, Instant at, Map<String, String> params, Optional<TaskRequest> task) {
        Map<String, String> values = values(job, params);
        return new PlannedRun(
                job,
                app + "-" + job.name(),
                String.valueOf(nextId++),
                at,
                times.get(job.name()).dateOf(at),
                values,
                Map.of(),
                Optional.empty(),
                task);
    }

    /**
     * Passes on the runs that follow the last attempt of this one.
     *
     * @param result empty unless it succeeded
     */
    public void follow(PlannedRun parent, Optional<Map<String, String>> result, Consumer<PlannedRun> start) {
        String name = parent.declaration().name();
        for (JobDeclaration job : jobs.values()) {
            if (job.parents().contains(name) && !job.fields().isTrue("disabled")) {
                Map<String, Map<String, String>> results = arrived.computeIfAbsent(job.name(), key -> new HashMap<>());
                results.compute(name, (key, old) -> result.orElse(null));
                if (results.keySet().containsAll(job.parents())) {
                    start.accept(follower(job, parent.root().orElse(parent)));
                }
            }
        }
    }

    private PlannedRun follower(JobDeclaration job, PlannedRun root) {
        Map<String, String> inherited = new HashMap<>(root.params());
        inherited
                .keySet()
                .removeIf(name -> !job.fields().object("params").object(name).isTrue("inherit"));
        LocalDate date = job.fields().string("timezone").orElse("").isBlank()
                ? root.scheduledDate()
                : times.get(job.name()).dateOf(root.scheduledAt());
        return new PlannedRun(
                job,
                app + "-" + job.name(),
                String.valueOf(nextId++),
                root.scheduledAt(),
                date,
                values(job, inherited),
                arrived.remove(job.name()),
                Optional.of(root),
                Optional.empty());
    }

    private static Map<String, String> values(JobDeclaration job, Map<String, String> given) {
        JsonMap declared = job.fields().object("params");
        if (!declared.asMap().keySet().containsAll(given.keySet())) {
            throw new IllegalArgumentException("job " + job.name() + " has the parameters "
                    + declared.asMap().keySet() + ", not " + given.keySet());
        }
        Map<String, String> values = new HashMap<>(given);
        for (String name : declared.asMap().keySet()) {
            Optional.ofNullable(declared.object(name).asMap().get("default"))
                    .ifPresent(value -> values.putIfAbsent(name, value.toString()));
        }
        return Map.copyOf(values);
    }
}
