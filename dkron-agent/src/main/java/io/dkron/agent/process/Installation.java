package io.dkron.agent.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The distribution that this process was started from. Stateless. */
public final class Installation {
    private Installation() {}

    /** Empty on a stock Open Liberty. */
    public static Optional<Path> home() {
        return Optional.ofNullable(System.getProperty("dkron.home")).map(Path::of);
    }

    /** The commit that it was built from, or {@code unknown}. */
    public static String commit() {
        try {
            String commit = home().isEmpty()
                    ? ""
                    : Files.readString(home().get().resolve("COMMIT")).strip();
            return commit.isEmpty() ? "unknown" : commit;
        } catch (IOException e) {
            return "unknown";
        }
    }
}
