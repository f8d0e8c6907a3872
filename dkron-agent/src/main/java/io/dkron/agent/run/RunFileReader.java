package io.dkron.agent.run;

import io.dkron.core.execution.ResultValues;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Reads a file that a run has written, and may have replaced by anything else. Stateless. */
final class RunFileReader {
    private RunFileReader() {}

    /**
     * @return at most one byte more than {@link ResultValues#MAX_BYTES}; none if there is no file
     * @throws IOException with a message for the run's owner
     */
    static byte[] read(Path file) throws IOException {
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            return new byte[0];
        }
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) { // opening a pipe would block all results
            throw new IOException("it is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return in.readNBytes(ResultValues.MAX_BYTES + 1);
        } catch (IOException e) {
            throw new IOException("it could not be read: " + e.getMessage(), e);
        }
    }
}
