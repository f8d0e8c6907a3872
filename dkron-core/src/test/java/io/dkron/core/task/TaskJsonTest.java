package io.dkron.core.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TaskJsonTest {
    @Test
    void timesHaveNoTrailingZerosLikeAllOthersOfTheApi() {
        Job job = JobJson.read("{\"name\":\"remind\",\"schedule\":\"@manually\"}".getBytes(UTF_8));
        Instant at = Instant.parse("2030-01-01T00:00:00.182623590Z");
        Task task = Task.scheduled("a", new Task.Work(1, at, "", 0), 0);

        assertThat(TaskJson.shown(task, TaskTotals.of(job, Optional.empty())))
                .containsEntry("at", "2030-01-01T00:00:00.18262359Z")
                .containsEntry("due_at", "2030-01-01T00:00:00.18262359Z");
    }
}
