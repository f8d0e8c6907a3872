package io.dkron.agent.run;

import io.dkron.core.execution.RunDetails;
import java.util.Arrays;
import java.util.Objects;

/**
 * A part of what a run printed so far.
 *
 * @param from offset of the first byte
 * @param size how much was printed so far in all
 * @param ended whether nothing will be added
 * @param error what went wrong with the run, in one line; empty if nothing did. Not part of the bytes
 * @param details of a run that is open
 */
public record OutputSlice(long from, byte[] bytes, long size, boolean ended, String error, RunDetails details) {
    /** A slice without an error. */
    public OutputSlice(long from, byte[] bytes, long size, boolean ended) {
        this(from, bytes, size, ended, "");
    }

    /** A slice without details. */
    public OutputSlice(long from, byte[] bytes, long size, boolean ended, String error) {
        this(from, bytes, size, ended, error, RunDetails.NONE);
    }

    public OutputSlice {
        Objects.requireNonNull(details, "details");
        Objects.requireNonNull(error, "error");
        Objects.requireNonNull(bytes, "bytes");
    }

    /** The same part, of a run that ended with this error. */
    OutputSlice endedBy(String reason) {
        return new OutputSlice(from, bytes, size, true, reason, details);
    }

    OutputSlice with(RunDetails more) {
        return new OutputSlice(from, bytes, size, ended, error, more);
    }

    /** A part of an output that is in memory as a whole. Negative offsets count from the end. */
    static OutputSlice of(byte[] whole, long from, int limit, boolean ended) {
        int start = (int) Math.min(whole.length, from < 0 ? Math.max(0, whole.length + from) : from);
        int end = start + Math.min(limit, whole.length - start);
        return new OutputSlice(start, Arrays.copyOfRange(whole, start, end), whole.length, ended);
    }
}
