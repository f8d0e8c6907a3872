package io.dkron.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Alert;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Expectations;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.situation.TaskBacklog;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskTotals;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        return lines(limit, TaskMetrics.none(), jobs);
    }

    private static List<String> lines(int limit, TaskMetrics tasks, Job... jobs) {
        MetricSet out = new MetricSet();
        new JobMetrics(limit).write(out, Stream.of(jobs), Stream.empty(), tasks);
        return out.toString().lines().toList();
    }

    /** Each job has one held and one other scheduled task. */
    private static TaskMetrics tasks(Map<String, Optional<List<Instant>>> dueTimes) {
        Task task = Task.scheduled("k", new Task.Work(1, AT, "", 0), 0);
        return new TaskMetrics(
                job -> Optional.ofNullable(dueTimes.get(job.name().value()))
                        .map(times -> new TaskBacklog(
                                TaskTotals.of(job, Optional.empty())
                                        .counting(task, 1)
                                        .inNextEpoch(Optional.empty())
                                        .counting(task.inEpoch(1), 1),
                                times,
                                false)),
                AT);
    }

    @Test
    void tasksAreCountedAlsoBeyondTheLimitOfJobs() {
        TaskMetrics tasks = tasks(
                Map.of("a", Optional.of(List.of(AT.plusSeconds(9))), "b", Optional.of(List.of(AT.minusSeconds(7)))));

        assertThat(lines(2, tasks, job("a", ran()), job("plain", ran()), job("b", ran())))
                .contains(
                        "dkron_tasks{state=\"scheduled\"} 4",
                        "dkron_tasks{state=\"failed\"} 0",
                        "dkron_tasks_held 2",
                        "dkron_tasks_longest_wait_seconds 7",
                        "dkron_job_tasks{job_name=\"a\",state=\"scheduled\"} 2",
                        "dkron_job_tasks_held{job_name=\"a\"} 1",
                        "dkron_job_tasks_longest_wait_seconds{job_name=\"a\"} 0")
                .noneMatch(line -> line.startsWith("dkron_job_tasks") && !line.contains("job_name=\"a\""));
    }

    @Test
    void aWaitThatCouldNotBeReadIsLeftOut() {
        assertThat(lines(1, tasks(Map.of("a", Optional.empty())), job("a", ran())))
                .contains("dkron_tasks_held 1")
                .noneMatch(line -> line.matches("dkron_(job_)?tasks_longest_wait.*"));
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

    @Test
    void theAlertOfADeletedJobCountsButTakesNoPlace() {
        Job gone = job("gone", ran().watch(JobWatch.NONE.broken(Alert.Kind.RUN_LOST, "has a lost run", AT)));
        MetricSet out = new MetricSet();

        new JobMetrics(1).write(out, Stream.of(job("a", ran())), Stream.of(gone), TaskMetrics.none());

        assertThat(out.toString().lines())
                .contains("dkron_alerts_open{kind=\"run_lost\"} 1", "dkron_jobs_without_metrics 0")
                .noneMatch(line -> line.contains("\"gone\""));
    }

    @Test
    void onlyARunThatDecidesTheStatusSetsTheExitCode() {
        Job job = new Job(
                JobDefinition.named("a").schedule("@daily").build(),
                ran(JobStatus.FAILED).build());
        JobMetrics metrics = new JobMetrics(1);
        metrics.ended(ended(1, ExecutionState.FAILED, RunInput.NONE), Optional.of(job));

        metrics.ended(
                ended(2, ExecutionState.SUCCESS, RunInput.NONE.withTask(new TaskInput("k", 1, 1, ""))),
                Optional.of(job));
        metrics.ended(ended(3, ExecutionState.SUCCESS, RunInput.NONE.withRerun(true)), Optional.of(job));

        MetricSet out = new MetricSet();
        metrics.write(out, Stream.of(job), Stream.empty(), TaskMetrics.none());
        assertThat(out.toString().lines())
                .contains(
                        "dkron_job_exit_code{job_name=\"a\"} -1",
                        "dkron_job_executions_succeeded_total{job_name=\"a\"} 2");
    }

    private static Execution ended(long group, ExecutionState state, RunInput input) {
        return new Execution(
                        new ExecutionId(group, "n1"),
                        new JobName("a"),
                        new RunKey("u", "request:" + group, "n1", 1),
                        group,
                        Trigger.MANUAL,
                        Optional.empty(),
                        Optional.empty(),
                        state,
                        AT,
                        Optional.of(AT),
                        "",
                        false,
                        OutputTail.EMPTY)
                .with()
                .input(input)
                .build();
    }
}
