package io.dkron.tests.support;

import java.nio.file.Path;

/** The sources of {@code dkron-python}, and a Python that has what its tests need. */
public final class PythonLibrary {
    private PythonLibrary() {}

    public static Path folder() {
        return Distribution.root().resolve("dkron-python");
    }

    /** Installs its packages at the first call on a machine. */
    public static String python() {
        return Command.run(folder().resolve("install-test-tools").toString())
                .lines()
                .toList()
                .getLast();
    }
}
