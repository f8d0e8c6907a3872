package io.dkron.kubernetes;

import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.job.SecretValues;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Rfc3339;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The only file that Kubernetes returns from a container. It is both {@code $DKRON_RESULT} and {@code $DKRON_RETRY}.
 *
 * @param limit the bytes to which the kubelet cuts it, without saying so
 */
record TerminationMessage(String text, int limit) {
    private static final int CONTAINER_LIMIT = 4 << 10;
    private static final int POD_LIMIT = 12 << 10;

    /** The kubelet sends this in place of bytes that are not UTF-8. */
    private static final char REPLACEMENT = '\uFFFD';

    static TerminationMessage of(PodState state) {
        PodSpec pod = state.pod().getSpec();
        int containers = pod.getContainers().size()
                + pod.getInitContainers().size()
                + pod.getEphemeralContainers().size();
        return new TerminationMessage(
                state.exit().map(ContainerStateTerminated::getMessage).orElse(""),
                Math.min(CONTAINER_LIMIT, POD_LIMIT / containers));
    }

    /** @param secrets empty if they are no longer known */
    ResultValues result(Optional<SecretValues> secrets) {
        if (mayBeCut()) {
            return ResultValues.invalid("in this pod it must be shorter than " + limit + " bytes");
        }
        String result = text.substring(0, text.length() - retry().length());
        if (result.isBlank()) {
            return ResultValues.NONE;
        }
        if (result.indexOf(REPLACEMENT) >= 0) {
            long line =
                    result.substring(0, result.indexOf(REPLACEMENT) + 1).lines().count();
            return ResultValues.invalid("line " + line + " is not UTF-8: save the text as UTF-8");
        }
        return secrets.map(known -> ResultValues.parse(result.getBytes(StandardCharsets.UTF_8), known))
                .orElseGet(() ->
                        ResultValues.invalid("it cannot be checked for secrets, since the run's Secret was deleted"));
    }

    /** The last line if that is {@code never}, a duration or a time; else empty. Any other line belongs to the result. */
    String retry() {
        String last = text.substring(text.stripTrailing().lastIndexOf('\n') + 1);
        String line = last.strip();
        boolean isHint = line.equalsIgnoreCase(RunDetails.NEVER)
                || Rfc3339.parseLenient(line).isPresent()
                || GoDuration.parseOrDays(line).isPresent();
        return isHint && !mayBeCut() ? last : "";
    }

    private boolean mayBeCut() {
        return text.getBytes(StandardCharsets.UTF_8).length >= limit;
    }

    @Override
    public String toString() {
        return "TerminationMessage[" + text.length() + " characters]";
    }
}
