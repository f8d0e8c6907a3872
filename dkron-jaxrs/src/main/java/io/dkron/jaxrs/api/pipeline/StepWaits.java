package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.QueueSnapshot.Item;
import io.dkron.core.situation.ItemProgress;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.queue.QueueService;
import io.dkron.server.situation.SituationService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What holds up the queued and running steps of some chain runs. It is derived from their runs, once for a response. */
final class StepWaits {
    private record Key(String chain, JobName job) {}

    private final Map<Key, List<String>> queued = new HashMap<>();
    private final Map<Key, List<Execution>> unsettled = new HashMap<>();
    private final SituationService situations;

    StepWaits(List<ChainRun> runs, QueueService queue, ExecutionService executions, SituationService situations) {
        this.situations = situations;
        Set<String> open = runs.stream()
                .filter(run -> run.finishedAt().isEmpty())
                .map(ChainRun::id)
                .collect(Collectors.toSet());
        if (open.isEmpty()) {
            return;
        }
        for (Item item : queue.items(run -> open.contains(run.input().chain()))) {
            PendingRun run = item.run().run();
            queued.put(new Key(run.input().chain(), run.job()), item.waitsFor());
        }
        unsettled.putAll(executions.unsettled().stream()
                .filter(each -> open.contains(each.input().chain()))
                .collect(Collectors.groupingBy(each -> new Key(each.input().chain(), each.job()))));
    }

    /** Empty unless the step runs its items. */
    Optional<ItemProgress> items(ChainStep step) {
        return step.run().flatMap(own -> situations.items(step.job(), own.group()));
    }

    /** A lost execution of a step that is still running, or of one of its items. */
    Optional<Execution> lost(ChainRun run, ChainStep step) {
        return executions(run, step)
                .filter(each -> each.state() == ExecutionState.LOST)
                .findFirst();
    }

    /** Empty if nothing is known to hold the step up. */
    Optional<String> message(ChainRun run, ChainStep step) {
        if (step.state() == StepState.QUEUED) {
            return Optional.ofNullable(queued.get(new Key(run.id(), step.job())))
                    .map(reasons -> "waits in the queue for " + String.join(", ", reasons));
        }
        if (executions(run, step)
                .anyMatch(each -> isUnclaimed(each) && each.input().item().isEmpty())) {
            return Optional.of("waits for a worker");
        }
        return lost(run, step)
                .map(lost -> "its run is lost; if you know that its process has ended, use: dkron job settle "
                        + lost.job() + " " + lost.id());
    }

    private static boolean isUnclaimed(Execution execution) {
        return execution.state() == ExecutionState.RUNNING
                && execution.journal().equals(WorkerClaim.UNCLAIMED);
    }

    private Stream<Execution> executions(ChainRun run, ChainStep step) {
        return unsettled.getOrDefault(new Key(run.id(), step.job()), List.of()).stream()
                .filter(each -> step.state() == StepState.RUNNING
                        && step.run()
                                .filter(own -> own.group()
                                        == each.input()
                                                .item()
                                                .map(TaskInput::sequence)
                                                .orElse(each.group()))
                                .isPresent());
    }
}
