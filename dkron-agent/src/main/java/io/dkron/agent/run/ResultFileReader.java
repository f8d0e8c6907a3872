package io.dkron.agent.run;

import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.SecretUse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Reads the result that a run has written to its file. Stateless. */
final class ResultFileReader {
    private ResultFileReader() {}

    /** @param order as it was accepted, with references to secrets */
    static ResultValues read(Path file, RunOrder order) {
        if (!file.toFile().exists()) { // most runs write none, and this way costs no exception
            return ResultValues.NONE;
        }
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) { // opening a pipe would block all results
            return ResultValues.dropped("it is not a regular file");
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            bytes = in.readNBytes(ResultValues.MAX_BYTES + 1);
        } catch (IOException e) {
            return ResultValues.dropped("it could not be read: " + e.getMessage());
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
