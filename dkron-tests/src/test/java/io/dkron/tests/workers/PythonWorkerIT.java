package io.dkron.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.tests.support.LoginServer;
import io.dkron.tests.support.PythonWorker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(LoginServer.ONE_AT_A_TIME)
class PythonWorkerIT extends WorkerCases {
    PythonWorkerIT() {
        super("py-cases");
    }

    @Override
    Process launch(Map<String, String> environment, Path gate, Path log) {
        return PythonWorker.start("cases.py", gate, environment, log);
    }

    @Test
    void aMethodChoosesItsRetryAndRefusesTheNext() {
        WorkerClient admin = WorkerClient.admin();
        String task = "/v1/jobs/py-cases-choosy/tasks/k";

        admin.expect(201, "PUT", task, "{}");

        await("the task's failure")
                .atMost(Duration.ofSeconds(60))
                .until(() -> admin.get(task).path("state").asText().equals("failed"));
        assertThat(admin.get(task).path("attempts").asInt()).isEqualTo(2);
        admin.expect(200, "DELETE", task, ""); // a job with a failed task cannot be deleted
    }
}
