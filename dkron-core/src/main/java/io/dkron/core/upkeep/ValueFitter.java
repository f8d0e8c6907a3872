package io.dkron.core.upkeep;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.history.ChangeRecords;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.store.BatchPacker;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Limits;
import io.dkron.core.store.StoreException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Fits records of another store into the limits of this one, in the way that the engine would have stored them: an
 * execution keeps only the end of its output, and the record of a change loses the former definition. Pure.
 */
public final class ValueFitter {
    private final Layout layout;
    private final int max;

    public ValueFitter(Layout layout, Limits limits) {
        this.layout = layout;
        this.max = Math.min(limits.value(), limits.bytes() - 2 * BatchPacker.RESERVED_BYTES);
    }

    /**
     * The value to store under this key; the same array if it fits.
     *
     * @throws StoreException if it is too large, and cannot be cut
     */
    public byte[] fit(String key, byte[] value) {
        byte[] fitted = value.length <= max ? value : cut(key, value);
        if (fitted.length > max) {
            throw new StoreException(
                    key + ": the value has " + fitted.length + " bytes, but the target allows only " + max);
        }
        return fitted;
    }

    private byte[] cut(String key, byte[] value) {
        if (key.startsWith(layout.keys().executions())) {
            return ExecutionId.parse(key.substring(key.lastIndexOf('/') + 1))
                    .map(id -> withShorterOutput(layout.executions().read(id, value), value.length - max))
                    .orElse(value);
        }
        return ChangeRecords.place(layout.keys(), key)
                .map(place -> ChangeRecords.read(place, new Entry(key, value, 1)))
                .map(change -> ChangeRecords.write(change, Optional.empty()))
                .orElse(value);
    }

    private byte[] withShorterOutput(Execution execution, int excess) {
        byte[] output = execution.output().bytes();
        int kept = Math.max(0, output.length - excess); // enough, since base64 is longer than the bytes
        byte[] tail = Arrays.copyOfRange(output, output.length - kept, output.length);
        return layout.executions()
                .write(execution
                        .with()
                        .output(new OutputTail(tail, execution.output().size()))
                        .build());
    }
}
