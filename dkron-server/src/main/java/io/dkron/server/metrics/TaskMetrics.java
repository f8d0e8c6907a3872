package io.dkron.server.metrics;

import static io.dkron.agent.metrics.MetricSet.Kind.GAUGE;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.situation.TaskBacklog;
import io.dkron.core.task.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The gauges of tasks, in total and for single jobs. For one scrape. */
public final class TaskMetrics {
    private final Function<Job, Optional<TaskBacklog>> source;
    private final Instant now;
    private final List<Map.Entry<JobName, TaskBacklog>> backlogs = new ArrayList<>();

    /** @param source gives nothing for a job without tasks */
    public TaskMetrics(Function<Job, Optional<TaskBacklog>> source, Instant now) {
        this.source = source;
        this.now = now;
    }

    static TaskMetrics none() {
        return new TaskMetrics(job -> Optional.empty(), Instant.EPOCH);
    }

    void add(Job job) {
        source.apply(job).ifPresent(backlog -> backlogs.add(Map.entry(job.name(), backlog)));
    }

    /** @param shown whether a job gets series of its own */
    void write(MetricSet out, Predicate<JobName> shown) {
        writeTotals(out, backlogs.stream().map(Map.Entry::getValue).toList());
        writeJobs(
                out, backlogs.stream().filter(each -> shown.test(each.getKey())).toList());
    }

    private void writeTotals(MetricSet out, List<TaskBacklog> all) {
        out.metric(GAUGE, "dkron_tasks", "Stored tasks by state.");
        for (TaskState state : TaskState.values()) {
            long count =
                    all.stream().mapToLong(each -> each.totals().count(state)).sum();
            out.sample("dkron_tasks", "state", state.text(), count);
        }
        long held = all.stream().mapToLong(each -> each.totals().held()).sum();
        out.single(GAUGE, "dkron_tasks_held", "Scheduled tasks that wait for a decision after a restore.", held);
        List<Duration> ages =
                all.stream().flatMap(each -> each.age(now).stream()).toList();
        if (ages.size() == all.size()) { // a value that is too low would end an alert
            out.single(
                    GAUGE,
                    "dkron_tasks_longest_wait_seconds",
                    "How long the oldest due task has waited.",
                    ages.stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO));
        }
    }

    private void writeJobs(MetricSet out, List<Map.Entry<JobName, TaskBacklog>> jobs) {
        String counts = "dkron_job_tasks";
        out.metric(GAUGE, counts, "The job's stored tasks by state.");
        for (Map.Entry<JobName, TaskBacklog> job : jobs) {
            for (TaskState state : TaskState.values()) {
                long count = job.getValue().totals().count(state);
                out.sample(counts, "job_name", job.getKey().value(), "state", state.text(), count);
            }
        }
        String held = "dkron_job_tasks_held";
        out.metric(GAUGE, held, "The job's scheduled tasks that wait for a decision after a restore.");
        jobs.forEach(job -> out.sample(
                held, "job_name", job.getKey().value(), job.getValue().totals().held()));
        String wait = "dkron_job_tasks_longest_wait_seconds";
        out.metric(GAUGE, wait, "How long the job's oldest due task has waited.");
        jobs.forEach(job -> job.getValue()
                .age(now)
                .ifPresent(
                        age -> out.sample(wait, Map.of("job_name", job.getKey().value()), MetricSet.seconds(age))));
    }
}
