package io.dkron.core.worker;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.Termination;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

/** The checked content of a {@link WorkerRequest}. {@code docs/4-applications/workers.md} describes those that workers send. */
public sealed interface WorkerCall {

    /**
     * @param tasks whether it hands payloads to its methods; an older worker would run a task without its payload
     * @param pipelines its library knows items, and the tasks of pipelines
     * @param volume its {@code workspace-volume}; empty if it has none
     */
    record Register(Deployment deployment, String host, boolean tasks, boolean pipelines, String volume)
            implements WorkerCall {}

    /** @param slots how many runs the worker takes at a time, including those that it holds */
    record Poll(int slots, Duration maxWait, Set<String> running, Set<String> cancelling) implements WorkerCall {}

    record Claim(String token, List<String> runs) implements WorkerCall {
        @Override
        public String toString() {
            return "Claim[" + runs + "]";
        }
    }

    record Report(List<RunUpdate> updates, Optional<Refill> refill) implements WorkerCall {}

    /**
     * The part of a report that claims up to this many waiting runs.
     *
     * @param token from the response to the previous report; empty in the first one
     */
    record Refill(String token, int runs) {
        @Override
        public String toString() {
            return "Refill[" + runs + "]";
        }
    }

    record Leave() implements WorkerCall {}

    /** A server asks for the state of the request's application, or of all if it names none. */
    record Describe() implements WorkerCall {}

    /**
     * A server asks for the output of a running method.
     *
     * @param from an offset; if negative, the last {@code limit} bytes are wanted
     */
    record ReadOutput(String run, long from, int limit) implements WorkerCall {}

    /**
     * What a worker says about one run.
     *
     * @param output a part of the output; its size is the offset of its end
     */
    record RunUpdate(
            String id,
            ExecutionState state,
            OutputTail output,
            OptionalDouble progress,
            Optional<String> message,
            String error,
            Termination termination,
            Optional<Duration> duration,
            ResultValues result,
            RunDetails details) {
        @Override
        public String toString() {
            return "RunUpdate[" + id + " " + state + "]";
        }
    }
}
