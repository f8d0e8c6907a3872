package io.dkron.agent.run;

import io.dkron.agent.supervisor.RunFile;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.SecretUse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Reads the result that a run has written to its file. Stateless. */
final class ResultFileReader {
    /** The forms in which a supervisor may not recognise a secret: UTF-16, UTF-32, and JSON's optional escapes. */
    private static final Pattern UNCHECKED = Pattern.compile("\\x00|\\\\[u/]");

    private ResultFileReader() {}

    /** @param order as it was accepted, with references to secrets */
    static ResultValues read(Path file, RunOrder order) {
        try {
            byte[] bytes = RunFileReader.read(file);
            if (bytes.length == 0) {
                return ResultValues.NONE;
            }
            boolean lacksSecrets = SecretUse.missing(order.executor(), order.config(), order.secrets())
                    .isPresent();
            if (lacksSecrets && bytes.length <= ResultValues.MAX_BYTES && !isFreeOfSecrets(file, bytes)) {
                return ResultValues.invalid(
                        "it may contain a secret, which the node cannot rule out after its restart");
            }
            return ResultValues.parse(bytes, order.secrets());
        } catch (IOException e) {
            return ResultValues.invalid(e.getMessage());
        }
    }

    /**
     * A restarted node has forgotten the run's secrets, but the supervisor still had them at its end. A copy that
     * is missing, incomplete or older than the file differs from it too.
     */
    private static boolean isFreeOfSecrets(Path file, byte[] bytes) throws IOException {
        return Arrays.equals(bytes, RunFileReader.read(RunFile.MASKED_RESULT.in(file.getParent())))
                && !UNCHECKED
                        .matcher(new String(bytes, StandardCharsets.ISO_8859_1))
                        .find();
    }
}
