package io.dkron.agent.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Names a span. Ids follow from job, run group and execution, so all nodes and all leaders agree on them without
 * storing or sending any.
 *
 * @param step empty for the root, the whole run group
 */
public record SpanId(JobName job, long group, String step) {
    private static final int TRACE_BYTES = 16;
    private static final int SPAN_BYTES = 8;

    public static SpanId firing(JobName job, long group) {
        return new SpanId(job, group, "");
    }

    /** Another span of the same trace. */
    public SpanId step(String kind, ExecutionId execution) {
        return new SpanId(job, group, kind + " " + execution);
    }

    byte[] trace() {
        return digest(group + " " + job, TRACE_BYTES);
    }

    byte[] span() {
        return digest(step + "\n" + group + " " + job, SPAN_BYTES);
    }

    /** The value of the header {@code traceparent} of W3C Trace Context. */
    public String traceParent() {
        return "00-" + HexFormat.of().formatHex(trace()) + "-" + HexFormat.of().formatHex(span()) + "-01";
    }

    private static byte[] digest(String text, int length) {
        try {
            return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), length);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK has it
        }
    }
}
