package io.dkron.agent.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The JVM's temporary folder, which the machine's housekeeping may empty or remove at any time. Stateless. */
public final class TemporaryFolder {
    private TemporaryFolder() {}

    /** Returns the folder, created again if it is missing. Call it before each use. */
    public static Path ensure() throws IOException {
        Path folder = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            return Files.isDirectory(folder) ? folder : Files.createDirectories(folder);
        } catch (IOException e) {
            throw new IOException("the temporary folder " + folder + " is missing and cannot be created: " + e, e);
        }
    }
}
