package io.dkron.server.metrics;

import static io.dkron.agent.metrics.MetricSet.Kind.GAUGE;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobWatch;
import java.util.EnumMap;
import java.util.Map;

/** Counts over all jobs, so that an alert rule does not depend on {@code metrics-jobs}. Not thread-safe. */
final class JobTotals {
    private final Map<Alert.Kind, Long> openAlerts = new EnumMap<>(Alert.Kind.class);
    private long jobs;
    private long failing;
    private long missed;

    void add(Job job) {
        jobs++;
        failing += JobHealth.isFailing(job) ? 1 : 0;
        missed += JobHealth.isMissed(job) ? 1 : 0;
        addAlerts(job);
    }

    void addAlerts(Job job) {
        JobWatch watch = job.state().watch();
        if (!watch.alerts().isEmpty()) {
            for (Alert.Kind kind : Alert.Kind.values()) {
                openAlerts.merge(kind, watch.isOpen(kind) ? 1L : 0L, Long::sum);
            }
        }
    }

    long jobs() {
        return jobs;
    }

    void write(MetricSet out) {
        out.single(
                GAUGE,
                "dkron_jobs_failing",
                "Enabled jobs that have failed tasks, or whose last result is a failure.",
                failing);
        out.single(GAUGE, "dkron_jobs_missed", "Enabled jobs that have not run since they missed a run.", missed);
        out.metric(GAUGE, "dkron_alerts_open", "Open alerts, acknowledged ones too.");
        for (Alert.Kind kind : Alert.Kind.values()) {
            out.sample("dkron_alerts_open", "kind", kind.text(), openAlerts.getOrDefault(kind, 0L));
        }
    }
}
