package io.dkron.core.situation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Caller;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobState;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.situation.TaskSource.Nodes;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TaskExplainerTest {
    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");

    private final JobDefinition.Builder definition = JobDefinition.named("remind")
            .schedule("@manually")
            .set(JobFields.TASKS, Optional.of(new TaskPolicy(2, "30/m", 1000, "")));
    private TaskTotals totals = TaskTotals.of(job(), Optional.empty());
    private Optional<List<Instant>> dueTimes = Optional.of(List.of(NOW.minusSeconds(180), NOW, NOW.plusSeconds(1)));
    private boolean blocked;
    private Nodes nodes = Nodes.READY;
    private Optional<String> fullPool = Optional.empty();

    private Job job() {
        return new Job(definition.build(), JobState.created("u", NOW));
    }

    private void add(TaskState state, int count) {
        Task task = Task.scheduled("k", new Task.Work(1, NOW, "", 0), totals.epoch());
        for (int i = 0; i < count; i++) {
            totals = totals.counting(task.become(state, NOW, Task.Attempts.NONE), 1);
        }
    }

    private TaskExplainer explainer() {
        JobFacts facts = new JobFacts(
                NOW,
                Caller.SYSTEM,
                name -> Optional.empty(),
                name -> List.of(),
                List.of(),
                Map.of(),
                Map.of(),
                job -> nodes == Nodes.NONE ? Map.of() : Map.of("node1", Optional.empty()),
                Set.of(),
                uid -> {
                    throw new AssertionError("backfills are not read");
                },
                () -> true);
        TaskSource source = new TaskSource() {
            @Override
            public Optional<TaskBacklog> backlog(Job job) {
                return Optional.of(new TaskBacklog(totals, dueTimes, blocked));
            }

            @Override
            public Nodes nodes(JobDefinition job) {
                return nodes;
            }
        };
        return new TaskExplainer(
                facts, new TimeFormatter(facts), source, job -> fullPool.map(pool -> Map.entry(pool, "is full")));
    }

    private String counts() {
        return explainer().summary(job()).orElseThrow().message();
    }

    private List<String> reasons() {
        return explainer().reasons(job()).stream()
                .map(reason -> reason.code() + ": " + reason.message())
                .toList();
    }

    private void assertWaits(String code, String why) {
        assertThat(reasons()).containsExactly(code + ": Due tasks are waiting, the oldest for 3 minutes: " + why + ".");
    }

    @Test
    void countsClaimNoMoreThanIsKnown() {
        assertThat(counts()).isEqualTo("No task is scheduled, running or failed.");
        add(TaskState.SCHEDULED, 4);
        totals = totals.inNextEpoch(Optional.empty());
        add(TaskState.SCHEDULED, 200);
        add(TaskState.FAILED, 3);
        add(TaskState.SUCCESS, 9);
        assertThat(counts()).isEqualTo("Tasks: 204 scheduled (2 due, 4 held), 3 failed.");

        dueTimes = Optional.of(Collections.nCopies(TaskBacklog.MAX_COUNTED, NOW));
        assertThat(counts()).contains("(at least 100 due, 4 held)");

        dueTimes = Optional.empty();
        assertThat(counts()).contains("204 scheduled (4 held)");
        assertThat(reasons())
                .singleElement()
                .asString()
                .startsWith("tasks-held:")
                .contains("4 held tasks");
    }

    /** Each step adds a cause that outweighs the ones before it. */
    @Test
    void dueTasksWaitForTheWeightiestCause() {
        assertWaits("tasks-leader", "the leader has not started them yet");
        nodes = Nodes.FULL;
        assertWaits("tasks-nodes", "its nodes are full");
        fullPool = Optional.of("db");
        assertWaits("tasks-pool", "pool db is full");
        totals = totals.withNextStart(NOW.plusSeconds(1));
        assertWaits("tasks-rate", "tasks.rate allows 30/m");
        add(TaskState.RUNNING, 2);
        assertWaits("tasks-parallel", "tasks.parallel allows 2 at once");
        blocked = true;
        assertWaits("tasks-partition", "an earlier task of the partition has not ended");
        nodes = Nodes.NONE;
        assertWaits("tasks-nodes", "no node can take the job");
        totals = totals.withBulk(Optional.of(new TaskTotals.Bulk(BulkChange.RETRY_HELD, NOW)));
        assertWaits("tasks-change", "the change retry-held is under way");
        definition.set(JobFields.TASKS, Optional.empty());
        assertWaits("tasks-inactive", "the job has lost its field tasks");
        definition.disabled(true);
        assertWaits("tasks-inactive", "the job is disabled");
    }

    @Test
    void theTasksOfAMethodWaitForWorkersAndNotForNodes() {
        definition.executor("worker").executorConfig(Map.of("app", "shop", "method", "remind"));
        nodes = Nodes.NONE;

        assertWaits("tasks-workers", "no worker of shop has taken them yet");
    }

    @Test
    void aTaskThatHasJustBecomeDueOrIsNotDueDoesNotWait() {
        dueTimes = Optional.of(List.of(NOW.minusSeconds(1)));
        assertThat(reasons()).isEmpty();

        dueTimes = Optional.of(List.of(NOW.plusSeconds(1)));
        definition.disabled(true);
        assertThat(reasons()).isEmpty();
    }
}
