package io.dkron.core.worker;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.util.Optional;

/** Names an execution in the worker protocol, as {@code <job>/<number>}. */
public record WorkerRunId(JobName job, ExecutionId execution) {

    public static String of(Execution execution) {
        return execution.job() + "/" + execution.id().number();
    }

    /** Empty if the text is no such id. The result can only name an execution of this application. */
    public static Optional<WorkerRunId> parse(String app, String text) {
        int slash = text.lastIndexOf('/');
        String node = WorkerClaim.node(app);
        return slash < 1
                ? Optional.empty()
                : ExecutionId.parse(text.substring(slash + 1) + "-" + node)
                        .filter(id -> id.node().equals(node))
                        .map(id -> new WorkerRunId(new JobName(text.substring(0, slash)), id));
    }
}
