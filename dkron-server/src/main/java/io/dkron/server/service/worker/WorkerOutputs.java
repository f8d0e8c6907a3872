package io.dkron.server.service.worker;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.json.Json;
import io.dkron.server.live.OutputChunk;
import io.dkron.server.live.OutputExtent;
import io.dkron.server.service.output.NodeOutputs;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The output on nodes, and that of running methods, which the leader has. Safe for many threads. */
public record WorkerOutputs(NodeOutputs nodes, Supplier<WorkerService> workers) implements NodeOutputs {
    private static final int AT_ONCE = 64;

    /** @param first the offset of the first byte that the leader has */
    private record Slice(long first, long size, OutputChunk chunk) {
        OutputTail tail() {
            return new OutputTail(chunk.bytes(), size);
        }
    }

    @Override
    public Optional<OutputTail> tail(Execution execution, int limit) {
        return WorkerClaim.isForWorker(execution)
                ? ask(execution, -1, limit).join().map(Slice::tail)
                : nodes.tail(execution, limit);
    }

    @Override
    public Optional<OutputChunk> read(Execution execution, long offset, int limit) {
        return WorkerClaim.isForWorker(execution)
                ? ask(execution, offset, limit).join().map(Slice::chunk)
                : nodes.read(execution, offset, limit);
    }

    @Override
    public Optional<OutputExtent> extent(Execution execution) {
        return WorkerClaim.isForWorker(execution)
                ? ask(execution, 0, 0)
                        .join()
                        // Without any output, the stored reason of a lost run says more.
                        .filter(slice -> slice.size() > 0 || !execution.state().ended())
                        .map(slice -> new OutputExtent(slice.first(), slice.size(), "", true))
                : nodes.extent(execution);
    }

    @Override
    public Map<Execution, OutputTail> tails(List<Execution> executions, int limit) {
        Map<Execution, OutputTail> tails = new LinkedHashMap<>(nodes.tails(
                executions.stream().filter(e -> !WorkerClaim.isForWorker(e)).toList(), limit));
        List<Execution> methods =
                executions.stream().filter(WorkerClaim::isForWorker).toList();
        for (int from = 0; from < methods.size(); from += AT_ONCE) {
            Map<Execution, CompletableFuture<Optional<Slice>>> asked = new LinkedHashMap<>();
            methods.subList(from, Math.min(methods.size(), from + AT_ONCE))
                    .forEach(execution -> asked.put(execution, ask(execution, -1, limit)));
            asked.forEach((execution, slice) -> slice.join().ifPresent(found -> tails.put(execution, found.tail())));
        }
        return tails;
    }

    @Override
    public boolean reachable(String node) {
        return node.startsWith(WorkerClaim.node("")) || nodes.reachable(node);
    }

    /** Completes soon, and never exceptionally. */
    private CompletableFuture<Optional<Slice>> ask(Execution execution, long from, int limit) {
        if (execution.state().settled()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return workers.get().readRun(execution, from, limit).thenApply(WorkerOutputs::slice);
    }

    private static Optional<Slice> slice(Map<String, Object> in) {
        if (in.isEmpty()) {
            return Optional.empty();
        }
        byte[] bytes = Base64.getDecoder().decode(Json.text(in, "bytes"));
        return Optional.of(
                new Slice(number(in, "first"), number(in, "size"), new OutputChunk(number(in, "from"), bytes)));
    }

    private static long number(Map<String, Object> object, String name) {
        return Long.parseLong(object.get(name).toString());
    }

    @Override
    public RunDetails details(Execution execution) {
        return nodes.details(execution);
    }
}
