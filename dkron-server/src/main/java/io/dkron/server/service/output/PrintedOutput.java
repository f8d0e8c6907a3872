package io.dkron.server.service.output;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.server.live.OutputChunk;
import io.dkron.server.live.OutputExtent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The output of an execution, as far as it exists at one moment, on its node or in the store. If the execution failed,
 * it begins with the reason, in one line. Positions count from the first byte that still exists. Safe for many threads;
 * methods may read a file or ask another node.
 */
public final class PrintedOutput {
    /** Reads a part of existing output: at least one byte, at most {@code limit}. */
    @FunctionalInterface
    private interface Source {
        byte[] read(long position, int limit) throws IOException;
    }

    private final int reason;
    private final long cut;
    private final long length;
    private final Source source;

    private PrintedOutput(int reason, long cut, long length, Source source) {
        this.reason = reason;
        this.cut = cut;
        this.length = length;
        this.source = source;
    }

    /** The stored output. */
    public static PrintedOutput stored(Execution execution) {
        byte[] bytes = execution.output().bytes();
        boolean hasReason = execution.state().ended() && execution.state() != ExecutionState.SUCCESS;
        return stored(execution.output(), hasReason ? firstLine(bytes) : 0);
    }

    /** The stored output of a successful execution. */
    public static PrintedOutput stored(OutputTail output) {
        return stored(output, 0);
    }

    private static PrintedOutput stored(OutputTail output, int reason) {
        byte[] bytes = output.bytes();
        return new PrintedOutput(
                reason,
                output.size() - bytes.length,
                bytes.length,
                (position, limit) ->
                        Arrays.copyOfRange(bytes, (int) position, (int) Math.min(bytes.length, position + limit)));
    }

    /** The output that the node has. */
    public static PrintedOutput onNode(Execution execution, OutputExtent extent, NodeOutputs nodes) {
        boolean failed = execution.state().ended() && !extent.error().isEmpty();
        byte[] line = failed ? (extent.error() + "\n").getBytes(StandardCharsets.UTF_8) : new byte[0];
        long there = line.length + extent.size() - extent.from();
        return new PrintedOutput(line.length, extent.from(), there, (position, limit) -> {
            if (position < line.length) {
                return Arrays.copyOfRange(line, (int) position, (int) Math.min(line.length, position + limit));
            }
            long offset = extent.from() + position - line.length;
            OutputChunk chunk = nodes.read(execution, offset, limit)
                    .orElseThrow(() -> new IOException("node " + execution.node()
                            + " does not answer, or no longer has the output of " + execution.id()));
            if (chunk.offset() != offset || chunk.bytes().length == 0) {
                throw new IOException("output of " + execution.id() + " was truncated while it was read");
            }
            return chunk.bytes();
        });
    }

    private static int firstLine(byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '\n') {
                return i + 1;
            }
        }
        return bytes.length;
    }

    /** How many bytes at the start are the reason of a failure, which is not the process's own output. */
    public int reason() {
        return reason;
    }

    /** How many bytes at the start no longer exist. */
    public long cut() {
        return cut;
    }

    /** How many bytes there are. */
    public long length() {
        return length;
    }

    /**
     * Reads a part.
     *
     * @return at least one byte, unless the position is the end or beyond, or {@code limit} is 0
     * @throws IOException if the output was deleted meanwhile, or its node does not answer
     */
    public byte[] read(long position, int limit) throws IOException {
        int bounded = (int) Math.min(limit, length - position);
        return bounded <= 0 ? new byte[0] : source.read(position, bounded);
    }
}
