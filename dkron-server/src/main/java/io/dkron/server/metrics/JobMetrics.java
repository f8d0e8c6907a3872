package io.dkron.server.metrics;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.agent.metrics.MetricSet.Kind;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Metrics of single jobs. Jobs get a place as they come, until there are no more, and keep it. The last success and the
 * result come from the store; the rest is known from the first run under this leader. Safe for many threads.
 */
public final class JobMetrics {
    private final int most;
    private final Map<JobName, Runs> places = new HashMap<>();

    private record Last(Duration took, Optional<Duration> late, int exit) {}

    private record Runs(long succeeded, long failed, Optional<Last> last) {
        static final Runs NONE = new Runs(0, 0, Optional.empty());
    }

    /** @param most number of jobs */
    public JobMetrics(int most) {
        this.most = most;
    }

    private boolean hasPlace(JobName job) {
        if (places.size() < most) {
            places.putIfAbsent(job, Runs.NONE);
        }
        return places.containsKey(job);
    }

    /** @param job as the commit of this result left it; empty if it was deleted */
    synchronized void ended(Execution run, Optional<Job> job) {
        if (!hasPlace(run.job())
                || run.state() == ExecutionState.CANCELLED
                || !run.runClass().countsInMetrics()) {
            return;
        }
        Runs before = places.get(run.job());
        boolean isLast =
                job.map(its -> run.runClass().affectsHealth(its, run.group())).orElse(true);
        places.put(
                run.job(),
                new Runs(
                        before.succeeded() + (run.success() ? 1 : 0),
                        before.failed() + (run.success() ? 0 : 1),
                        isLast ? Optional.of(last(run, before.last())) : before.last()));
    }

    private static Last last(Execution run, Optional<Last> before) {
        Optional<Duration> late = run.scheduledAt()
                .filter(due -> run.attempt() == 1 && run.wave() <= 1)
                .map(due -> Duration.between(due, run.startedAt()))
                .or(() -> before.flatMap(Last::late));
        return new Last(
                Duration.between(run.startedAt(), run.finishedAt().orElseThrow()),
                late,
                run.success()
                        ? 0
                        : run.termination().exitCode().stream()
                                .filter(code -> code != 0)
                                .findFirst()
                                .orElse(-1));
    }

    synchronized void deleted(JobName job) {
        places.remove(job);
    }

    synchronized void clear() {
        places.clear();
    }

    private synchronized Map<JobName, Runs> places() {
        return new HashMap<>(places);
    }

    /** The job's runs, if it has a place or gets one now. */
    private synchronized Optional<Runs> place(JobName job) {
        return hasPlace(job) ? Optional.of(places.get(job)) : Optional.empty();
    }

    /**
     * Adds the totals of these jobs, and the metrics of those that have a place. Visits each job once, and holds no lock
     * meanwhile, since commits wait for it.
     *
     * @param deleted only their alerts count, and only in the totals: a new job may have the same name
     */
    void write(MetricSet out, Stream<Job> jobs, Stream<Job> deleted, TaskMetrics tasks) {
        Map<JobName, Runs> taken = places();
        List<Map.Entry<Job, Runs>> shown = new ArrayList<>();
        JobTotals totals = new JobTotals();
        deleted.forEach(totals::addAlerts);
        jobs.forEach(job -> {
            totals.add(job);
            tasks.add(job);
            if (taken.size() < most) {
                place(job.name()).ifPresent(runs -> taken.put(job.name(), runs));
            }
            Runs runs = taken.get(job.name());
            if (runs != null) {
                // The executions of a head all succeed at once, so its chain runs count.
                shown.add(Map.entry(
                        job,
                        job.definition().isHead()
                                ? new Runs(
                                        job.state().successCount(), job.state().errorCount(), Optional.empty())
                                : runs));
            }
        });
        out.single(
                Kind.GAUGE,
                "dkron_jobs_without_metrics",
                "Jobs beyond the setting metrics-jobs.",
                totals.jobs() - shown.size());
        totals.write(out);
        tasks.write(out, taken::containsKey);
        writeAlerts(out, shown);
        Writer each = new Writer(out, shown);
        each.add("executions_succeeded_total", "Executions that succeeded.", (job, runs) -> number(runs.succeeded()));
        each.add(
                "executions_failed_total",
                "Executions that failed or were lost.",
                (job, runs) -> number(runs.failed()));
        each.add(
                "last_success_timestamp_seconds",
                "End of the last success, since 1970.",
                (job, runs) -> job.state().lastSuccess().flatMap(time -> number(time.getEpochSecond())));
        each.add(
                "failing",
                "1 while the job is enabled, and has failed tasks or its last run group that was not cancelled has failed.",
                (job, runs) -> number(JobHealth.isFailing(job) ? 1 : 0));
        each.add(
                "missed",
                "1 while the job is enabled and has not run since it missed a run.",
                (job, runs) -> number(JobHealth.isMissed(job) ? 1 : 0));
        each.add(
                "execution_time_seconds",
                "Duration of the last execution.",
                (job, runs) -> runs.last().map(last -> MetricSet.seconds(last.took())));
        each.add(
                "lateness_seconds",
                "From the last due instant to the start of its run.",
                (job, runs) -> runs.last().flatMap(Last::late).map(MetricSet::seconds));
        each.add(
                "exit_code",
                "Of the last execution; -1 if it failed without one.",
                (job, runs) -> runs.last().flatMap(last -> number(last.exit())));
    }

    private static void writeAlerts(MetricSet out, List<Map.Entry<Job, Runs>> shown) {
        String name = "dkron_job_alert_open";
        out.metric(Kind.GAUGE, name, "1 while the alert of this expectation is open.");
        for (Map.Entry<Job, Runs> each : shown) {
            Job job = each.getKey();
            for (Alert.Kind kind : Alert.Kind.values()) {
                if (job.definition().expect().has(kind) || job.state().watch().isOpen(kind)) {
                    out.sample(
                            name,
                            "job_name",
                            job.name().value(),
                            "kind",
                            kind.text(),
                            job.state().watch().isOpen(kind) ? 1 : 0);
                }
            }
        }
    }

    private static Optional<BigDecimal> number(long value) {
        return Optional.of(BigDecimal.valueOf(value));
    }

    private record Writer(MetricSet out, List<Map.Entry<Job, Runs>> jobs) {
        void add(String measure, String help, BiFunction<Job, Runs, Optional<BigDecimal>> value) {
            String name = "dkron_job_" + measure;
            out.metric(name.endsWith("_total") ? Kind.COUNTER : Kind.GAUGE, name, help);
            jobs.forEach(job -> value.apply(job.getKey(), job.getValue())
                    .ifPresent(number -> out.sample(
                            name, Map.of("job_name", job.getKey().name().value()), number)));
        }
    }
}
