package io.dkron.worker.internal;

import io.dkron.client.JsonMap;
import io.dkron.client.Task;
import io.dkron.core.time.GoDuration;
import io.dkron.worker.JobDeclaration;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Takes the server's part in the protocol for {@code dkron.mode=local}, so that slots, timeouts, interceptors and the shutdown
 * are those of a real worker. It stores nothing.
 */
public final class LocalScheduler implements WorkerApi, TaskApi {
    private static final System.Logger LOG = System.getLogger(WorkerLink.LOGGER);
    private static final Duration MAX_WAIT = Duration.ofSeconds(1); // the clock jumps when a laptop wakes up
    private static final int QUEUE_LIMIT = 100;
    private static final Set<String> SUPPORTED = Set.of(
            "schedule",
            "timezone",
            "starts_at",
            "expires_at",
            "disabled",
            "concurrency",
            "overlap",
            "timeout",
            "retries",
            "retry_delay",
            "retry_max_delay",
            "retry_backoff",
            "params",
            "when",
            "allow_failure",
            "tasks",
            "pipeline",
            "on_failure",
            "displayname",
            "description",
            "links",
            "owner");

    private final String app;
    private final List<JobDeclaration> jobs;
    private final Clock clock;
    private final RunPlanner planner;
    private final LocalTasks tasks;
    private final List<PendingRun> pending = new ArrayList<>();

    /** A run from its admission to the end of its last attempt; for a task, one attempt. */
    private static final class PendingRun {
        final PlannedRun plan;
        int attempt = 1;
        Instant offerAt = Instant.MIN;
        String token = "";
        boolean cancelled;

        PendingRun(PlannedRun plan) {
            this.plan = plan;
        }

        String id() {
            return plan.id() + "/" + attempt;
        }

        boolean isClaimed() {
            return !token.isEmpty();
        }

        boolean isTask() {
            return plan.task().isPresent();
        }

        String field(String name) {
            return plan.declaration().fields().string(name).orElse("");
        }

        Duration duration(String name) {
            return GoDuration.parse(field(name)).orElse(Duration.ZERO);
        }

        /** Empty text if runs may overlap. */
        String overlap() {
            return field("overlap").isEmpty() && field("concurrency").equals("forbid") ? "skip" : field("overlap");
        }
    }

    /** @throws IllegalArgumentException if a schedule, time zone or parent is invalid */
    public LocalScheduler(String app, List<JobDeclaration> jobs, Clock clock) {
        this.app = app;
        this.jobs = jobs;
        this.clock = clock;
        // Methods use the id as an idempotency key, so it must not repeat after a restart.
        this.planner = new RunPlanner(app, jobs, clock, TimeUnit.MILLISECONDS.toNanos(clock.millis()));
        this.tasks = new LocalTasks(planner, clock, true);
    }

    @Override
    public JsonMap register(JsonMap registration) {
        LOG.log(
                Level.WARNING,
                "dkron.mode=local: this process runs all jobs by itself, contacts no server and stores nothing."
                        + " Another instance would run them too. jobs="
                        + jobs.stream().map(JobDeclaration::name).toList());
        List<String> problems = new ArrayList<>();
        for (JobDeclaration job : jobs) {
            Set<String> ignored = new TreeSet<>(job.fields().asMap().keySet());
            ignored.removeAll(SUPPORTED);
            if (job.isPipeline()) { // here its run ends before its steps begin
                ignored.add("overlap");
            }
            if (!job.pools().isEmpty()) {
                ignored.add("pools");
            }
            job.fields().object("tasks").asMap().keySet().stream()
                    .filter(key -> !key.equals("parallel") && !key.equals("remember"))
                    .forEach(key -> ignored.add("tasks." + key));
            Optional<String> refusal = RunPlanner.refusal(job);
            refusal.ifPresent(problems::add);
            if (refusal.isEmpty() && !ignored.isEmpty()) {
                problems.add("local mode ignores " + String.join(", ", ignored) + " of job " + job.name());
            }
        }
        return JsonMap.of(Map.of("problems", problems));
    }

    @Override
    public synchronized JsonMap poll(Map<String, Object> state, boolean wait) throws InterruptedException {
        long slots = JsonMap.of(state).integer("slots").orElse(0);
        while (planner.nextDue().filter(due -> !due.isAfter(clock.instant())).isPresent()) {
            admit(new PendingRun(planner.takeDue()));
        }
        startDueTasks(slots);
        List<Map<String, String>> offers = offers(slots);
        List<String> cancel = new ArrayList<>(pending.stream()
                .filter(run -> run.cancelled)
                .map(PendingRun::id)
                .toList());
        cancel.removeAll(JsonMap.of(state).strings("cancelling"));
        if (wait && offers.isEmpty() && cancel.isEmpty()) {
            Instant now = clock.instant();
            Instant limit = now.plus(MAX_WAIT);
            Optional<Instant> nextTask = hasRoomForTask(slots) ? tasks.nextDue() : Optional.empty();
            Instant until = Collections.min(List.of(limit, planner.nextDue().orElse(limit), nextTask.orElse(limit)));
            TimeUnit.MILLISECONDS.timedWait(this, Duration.between(now, until).toMillis());
        }
        return JsonMap.of(Map.of("offers", offers, "cancel", cancel));
    }

    private void startDueTasks(long slots) {
        while (hasRoomForTask(slots)) {
            Optional<LocalTasks.Start> start = tasks.startDue();
            if (start.isEmpty()) {
                return;
            }
            PendingRun run = new PendingRun(start.get().run());
            run.attempt = start.get().attempt();
            pending.add(run);
        }
    }

    /** Runs that wait for a retry or for their job's previous run take no slot. */
    private boolean hasRoomForTask(long slots) {
        return pending.stream().filter(run -> run.isClaimed() || run.isTask()).count() < slots;
    }

    @Override
    public synchronized boolean apply(TaskChange change) {
        boolean isNew = tasks.apply(change);
        for (PendingRun run : List.copyOf(pending)) {
            if (run.isTask() && tasks.isCancelled(run.plan)) {
                run.cancelled = true;
                if (!run.isClaimed()) {
                    end(run, JsonMap.of(Map.of("state", "cancelled")));
                }
            }
        }
        notifyAll();
        return isNew;
    }

    @Override
    public synchronized boolean runNow(String name, String key, String id) {
        notifyAll();
        return tasks.runNow(name, key, id);
    }

    @Override
    public Optional<Task> find(String name, String key) {
        return tasks.find(name, key);
    }

    private void admit(PendingRun run) {
        List<PendingRun> earlier = pending.stream()
                .filter(other -> other.plan.job().equals(run.plan.job()))
                .toList();
        long waiting = earlier.stream().filter(other -> !other.isClaimed()).count();
        if (waiting >= QUEUE_LIMIT || (run.overlap().equals("skip") && !earlier.isEmpty())) {
            skip(run);
            return;
        }
        if (run.overlap().equals("queue_one")) {
            earlier.stream().skip(1).forEach(this::skip);
        } else if (run.overlap().equals("replace")) {
            earlier.forEach(other -> other.cancelled = true);
            earlier.stream().filter(other -> !other.isClaimed()).forEach(this::skip);
        }
        pending.add(run);
    }

    private void skip(PendingRun run) {
        pending.remove(run);
        LOG.log(Level.INFO, "overlapping run skipped job=" + run.plan.job() + " scheduled=" + run.plan.scheduledAt());
        if (!run.plan.parents().isEmpty()) { // a first job that is skipped begins no chain run
            planner.follow(run.plan, StepEnd.of(StepEnd.State.SKIPPED), new FollowerAdmitter());
        }
    }

    private List<Map<String, String>> offers(long slots) {
        long free = slots - pending.stream().filter(PendingRun::isClaimed).count();
        Instant now = clock.instant();
        Set<String> seen = new HashSet<>();
        List<Map<String, String>> offers = new ArrayList<>();
        for (PendingRun run : pending) {
            boolean mayStart = seen.add(run.plan.job()) || run.overlap().isEmpty();
            if (mayStart && !run.isClaimed() && !run.offerAt.isAfter(now) && offers.size() < free) {
                run.offerAt = now.plus(MAX_WAIT); // again, should the worker ignore this offer
                offers.add(
                        Map.of("id", run.id(), "method", run.plan.declaration().name()));
            }
        }
        return offers;
    }

    @Override
    public synchronized List<JsonMap> claim(String token, List<String> runs) {
        List<JsonMap> grants = new ArrayList<>();
        for (PendingRun run : pending) {
            if (runs.contains(run.id()) && (!run.isClaimed() || run.token.equals(token))) {
                run.token = token;
                grants.add(grant(run));
            }
        }
        return grants;
    }

    private JsonMap grant(PendingRun run) {
        Map<String, Object> upstream = new HashMap<>();
        Map<String, Object> states = new HashMap<>();
        run.plan.parents().forEach((parent, end) -> {
            upstream.put(app + "-" + parent, end.result());
            states.put(app + "-" + parent, end.state().text());
        });
        JsonMap grant = JsonMap.of(Map.of(
                        "id", run.id(),
                        "method", run.plan.declaration().name(),
                        "job", run.plan.job(),
                        "run_id", run.plan.id(),
                        "attempt", run.attempt,
                        "scheduled_at", run.plan.scheduledAt().toString(),
                        "scheduled_date", run.plan.scheduledDate().toString(),
                        "timeout_ms", run.duration("timeout").toMillis(),
                        "params", run.plan.params(),
                        "upstream", upstream))
                .with("parent_states", states)
                .with("chain_run", run.plan.chainRun().orElse(null))
                .with(
                        "previous_scheduled_at",
                        run.plan.chain().previous().get().map(Instant::toString).orElse(null))
                .with("last_attempt", !run.plan.retriesAfter(run.attempt));
        return run.plan
                .task()
                .map(task -> grant.with("task", Map.of("key", task.key(), "payload", task.payloadJson())))
                .orElse(grant);
    }

    @Override
    public synchronized List<String> report(List<Map<String, Object>> reports) {
        List<String> done = new ArrayList<>();
        for (Map<String, Object> fields : reports) {
            JsonMap report = JsonMap.of(fields);
            if (report.string("state").isPresent()) {
                String id = report.string("id").orElseThrow();
                pending.stream().filter(run -> run.id().equals(id)).findAny().ifPresent(run -> end(run, report));
                done.add(id);
            }
        }
        notifyAll();
        return done;
    }

    private void end(PendingRun run, JsonMap report) {
        String state = report.string("state").orElseThrow();
        LOG.log(
                Level.INFO,
                "run ended job=" + run.plan.job()
                        + run.plan.task().map(task -> " task=" + task.key()).orElse("") + " attempt=" + run.attempt
                        + " state=" + state
                        + report.string("reason")
                                .map(reason -> " reason=" + reason)
                                .orElse("")
                        + (report.isTrue("late") ? " late=true" : "")
                        + report.string("output")
                                .map(text -> "\n" + text.indent(4).stripTrailing())
                                .orElse(""));
        Map<String, String> result = new HashMap<>();
        report.object("result").asMap().forEach((key, value) -> result.put(key, value.toString()));
        RetryHint hint = RetryHint.inReport(report);
        if (run.isTask()) {
            String error = report.string("error").orElse(state);
            pending.remove(run);
            tasks.ended(run.plan, state.equals("success") ? Optional.empty() : Optional.of(error), hint, result);
            return;
        }
        Optional<Instant> retry = run.plan.retryTime(run.attempt, hint, clock.instant());
        if (state.equals("failed") && !run.cancelled && retry.isPresent()) {
            run.offerAt = retry.get();
            run.attempt++;
            run.token = "";
            return;
        }
        planner.ended(run.plan);
        pending.remove(run);
        if (!state.equals("cancelled")) { // as on a server, that ends the chain run
            planner.follow(run.plan, run.plan.end(state.equals("success"), result), new FollowerAdmitter());
        }
    }

    private final class FollowerAdmitter implements RunPlanner.FollowerListener {
        @Override
        public void start(PlannedRun run) {
            admit(new PendingRun(run));
        }

        @Override
        public void fail(PlannedRun run, String reason) {
            LOG.log(Level.WARNING, "run failed without a start job=" + run.job() + ": " + reason);
        }
    }

    @Override
    public synchronized void leave() {
        pending.clear();
    }
}
