package io.dkron.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RecentGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobMetricsTest {
    private static final Instant AT = Instant.parse("2026-03-01T10:00:00Z");

    private static JobState.Builder ran(JobStatus... results) {
        JobState.Builder state = JobState.created("u", AT).with();
        for (int i = 0; i < results.length; i++) {
            state.addRecent(new RecentGroup(i + 1L, AT.plusSeconds(i), results[i], Duration.ZERO), 20);
        }
        return state;
    }

    private static Job job(String name, JobState.Builder state) {
        return new Job(
                JobDefinition.named(name)
                        .expect(new Expectations("5m", "", "1h", 0))
                        .build(),
                state.build());
    }

    private static List<String> lines(int limit, Job... jobs) {
        MetricSet out = new MetricSet();
        new JobMetrics(limit).write(out, Stream.of(jobs));
        return out.toString().lines().toList();
    }

    @Test
    void aCancelledRunChangesNothingAboutFailing() {
        assertThat(lines(
                        2,
                        job("a", ran(JobStatus.FAILED, JobStatus.CANCELLED)),
                        job("b", ran(JobStatus.SUCCESS, JobStatus.CANCELLED))))
                .contains(
                        "dkron_job_failing{job_name=\"a\"} 1",
                        "dkron_job_failing{job_name=\"b\"} 0",
                        "dkron_jobs_failing 1");
    }

    @Test
    void alertsAndMissesAreCountedAlsoBeyondTheLimitOfJobs() {
        JobState.Builder troubled = ran(JobStatus.SUCCESS)
                .watch(JobWatch.NONE.broken(Alert.Kind.LONGEST, "has run for more than 1h", AT))
                .missedCount(1)
                .missed(List.of(
                        new MissedFirings(MissedFirings.Reason.DOWN, 1, AT.plusSeconds(60), AT.plusSeconds(60))));
        assertThat(lines(1, job("a", troubled), job("b", troubled)))
                .contains(
                        "dkron_job_alert_open{job_name=\"a\",kind=\"longest\"} 1",
                        "dkron_job_alert_open{job_name=\"a\",kind=\"start_within\"} 0",
                        "dkron_job_missed{job_name=\"a\"} 1",
                        "dkron_alerts_open{kind=\"longest\"} 2",
                        "dkron_alerts_open{kind=\"unusual\"} 0",
                        "dkron_jobs_missed 2")
                .noneMatch(line -> line.contains("job_name=\"b\""));
    }
}
