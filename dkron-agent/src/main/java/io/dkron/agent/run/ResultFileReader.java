package io.dkron.agent.run;

import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.SecretUse;
import java.io.IOException;
import java.nio.file.Path;

/** Reads the result that a run has written to its file. Stateless. */
final class ResultFileReader {
    private ResultFileReader() {}

    /** @param order as it was accepted, with references to secrets */
    static ResultValues read(Path file, RunOrder order) {
        byte[] bytes;
        try {
            bytes = RunFileReader.read(file);
        } catch (IOException e) {
            return ResultValues.dropped(e.getMessage());
        }
        if (bytes.length == 0) {
            return ResultValues.NONE;
        }
        if (SecretUse.missing(order.executor(), order.config(), order.secrets()).isPresent()) {
            return ResultValues.dropped("the node was restarted, and no longer has the secrets that it must mask");
        }
        return ResultValues.parse(bytes, order.secrets());
    }
}
