package io.dkron.core.queue;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.json.Json;
import java.util.Map;
import java.util.TreeMap;

/**
 * An attempt that was given up while its process may still run. It holds nothing, and is stopped if it turns up (protocol P45).
 *
 * @param execution as it was stored, without the input that only its process needed
 */
public record SupersededRun(Execution execution) {
    public static SupersededRun of(Execution ended) {
        RunInput input = ended.input()
                .withUpstream(new TreeMap<>())
                .withContext(ended.input()
                        .context()
                        .withTask(ended.input().context().task().map(TaskInput::withoutPayload)));
        return new SupersededRun(ended.with()
                .input(input.task()
                        .map(task -> input.withTask(task.withoutPayload()))
                        .orElse(input))
                .build());
    }

    public String name() {
        return OrphanedRun.name(execution.job(), execution.id());
    }

    public byte[] write() {
        return Json.write(new TreeMap<>(
                Map.of("id", execution.id().toString(), "execution", Json.readObject(ExecutionJson.store(execution)))));
    }

    /** Ignores unknown fields, and throws if the record is damaged. */
    public static SupersededRun read(byte[] stored) {
        Map<String, Object> in = Json.readObject(stored);
        return new SupersededRun(ExecutionJson.read(
                ExecutionId.parse(Json.text(in, "id")).orElseThrow(), Json.write(Json.object(in.get("execution")))));
    }
}
