package io.dkron.worker.internal;

import io.dkron.client.JsonMap;
import io.dkron.client.TaskRequest;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobNeed;
import io.dkron.worker.internal.StepEnd.State;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Decides without a server which runs are due, which follow them, and with what input. Runs nothing. Not thread-safe. */
public final class RunPlanner {
    /** Gets what follows from the end of a run. */
    public interface FollowerListener {
        void start(PlannedRun run);

        /** The run fails without a start. Its own followers come next. */
        void fail(PlannedRun run, String reason);
    }

    private final String app;
    private final Clock clock;
    private final Map<String, JobDeclaration> jobs = new LinkedHashMap<>();
    private final Map<String, JobTimes> times = new HashMap<>();
    private final Map<String, Instant> due = new TreeMap<>();

    /** For each job, its direct and indirect parents. */
    private final Map<String, Set<String>> ancestors = new HashMap<>();

    /** For each job, the newest ends of its parents since it last ran. They stand in for parents outside a chain run. */
    private final Map<String, Map<String, StepEnd>> arrived = new HashMap<>();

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
        jobs.values().forEach(job -> ancestorsOf(job.name(), List.of()));
    }

    private Set<String> ancestorsOf(String name, List<String> followers) {
        if (followers.contains(name)) {
            throw new IllegalArgumentException("these jobs run after each other in a cycle: " + followers);
        }
        if (!ancestors.containsKey(name)) {
            List<String> path = new ArrayList<>(followers);
            path.add(name);
            Set<String> all = new HashSet<>(parentsOf(jobs.get(name)));
            parentsOf(jobs.get(name)).forEach(parent -> all.addAll(ancestorsOf(parent, path)));
            ancestors.put(name, all);
        }
        return ancestors.get(name);
    }

    private static List<String> parentsOf(JobDeclaration job) {
        return FollowerRule.needsOf(job).stream().map(JobNeed::job).toList();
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

    /** @throws IllegalArgumentException if the job or one of the parameters is not declared, or the job needs a server */
    public PlannedRun manual(String name, Map<String, String> params) {
        refusal(declared(name)).ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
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
        String name = job.name();
        String id = String.valueOf(nextId++);
        boolean hasFollowers = task.isEmpty() && ancestors.values().stream().anyMatch(above -> above.contains(name));
        LocalChainRun chain = new LocalChainRun(
                hasFollowers ? id : "",
                name,
                at,
                times.get(name).dateOf(at),
                () -> task.isEmpty() ? times.get(name).previous(at) : Optional.empty(),
                values(job, params),
                new HashMap<>());
        return new PlannedRun(job, app + "-" + name, id, chain.date(), chain.params(), Map.of(), chain, task);
    }

    /** Passes on what follows the last attempt of this run. */
    public void follow(PlannedRun parent, StepEnd end, FollowerListener listener) {
        follow(parent.chain(), parent.declaration().name(), end, listener);
    }

    private void follow(LocalChainRun chain, String parent, StepEnd end, FollowerListener listener) {
        chain.ends().put(parent, end);
        // All are collected first: a listener may run a follower at once, whose end can complete a join below.
        Map<JobDeclaration, Map<String, StepEnd>> ready = new LinkedHashMap<>();
        for (JobDeclaration job : jobs.values()) {
            if (parentsOf(job).contains(parent)) {
                arrived.computeIfAbsent(job.name(), key -> new HashMap<>()).put(parent, end);
                endsFor(job, chain).ifPresent(ends -> ready.put(job, ends));
            }
        }
        ready.forEach((job, ends) -> judge(job, chain, ends, listener)
                .ifPresent(state -> follow(chain, job.name(), StepEnd.of(state), listener)));
    }

    /** Empty until all parents have ended. */
    private Optional<Map<String, StepEnd>> endsFor(JobDeclaration job, LocalChainRun chain) {
        Map<String, StepEnd> ends = new HashMap<>();
        for (String parent : parentsOf(job)) {
            boolean takesPart =
                    parent.equals(chain.root()) || ancestors.get(parent).contains(chain.root());
            StepEnd end = (takesPart ? chain.ends() : arrived.get(job.name())).get(parent);
            if (end == null) {
                return Optional.empty();
            }
            ends.put(parent, end);
        }
        if (job.fields().isTrue("on_failure")) {
            chain.ends().forEach((step, end) -> {
                if (end.state() == State.FAILED && step.startsWith(job.parentPrefix())) {
                    ends.put(step, end);
                }
            });
        }
        return Optional.of(ends);
    }

    /** @return the state of the step; empty if it starts */
    private Optional<State> judge(
            JobDeclaration job, LocalChainRun chain, Map<String, StepEnd> ends, FollowerListener listener) {
        FollowerRule rule = new FollowerRule(job, ends);
        Optional<State> blocked = rule.blocked()
                .or(() -> job.fields().isTrue("disabled") ? Optional.of(State.SKIPPED) : Optional.empty());
        if (blocked.isPresent()) {
            return blocked;
        }
        arrived.remove(job.name());
        PlannedRun run = follower(job, chain, ends);
        Optional<String> missingKey = rule.missingKey();
        if (missingKey.isPresent()) {
            listener.fail(run, missingKey.get());
            return Optional.of(State.FAILED);
        }
        if (!rule.isNeeded(run.params())) {
            return Optional.of(State.NOT_NEEDED);
        }
        Optional<String> refusal = refusal(job).or(() -> refusal(jobs.get(chain.root())));
        if (refusal.isPresent()) {
            listener.fail(run, refusal.get());
            return Optional.of(State.FAILED);
        }
        listener.start(run);
        return Optional.empty();
    }

    /** Why the job cannot run here; usually empty. */
    static Optional<String> refusal(JobDeclaration job) {
        return Stream.of("for_each", "workspace", "after_previous")
                .filter(job.fields().asMap()::containsKey)
                .findFirst()
                .map(field -> "job " + job.name() + " has " + field
                        + ", which needs a server: local mode and TestWorker do not run it");
    }

    private PlannedRun follower(JobDeclaration job, LocalChainRun chain, Map<String, StepEnd> parents) {
        Map<String, String> inherited = new HashMap<>(chain.params());
        inherited
                .keySet()
                .removeIf(name -> !job.fields().object("params").object(name).isTrue("inherit"));
        LocalDate date = job.fields().string("timezone").orElse("").isBlank()
                ? chain.date()
                : times.get(job.name()).dateOf(chain.at());
        return new PlannedRun(
                job,
                app + "-" + job.name(),
                String.valueOf(nextId++),
                date,
                values(job, inherited),
                parents,
                chain,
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
