package io.dkron.tests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;

/** Starts scripts that use the worker of {@code examples/python}. */
public final class PythonWorker {
    private PythonWorker() {}

    /**
     * @param script a name in {@code src/test/resources/workers}
     * @param log gets what it prints
     */
    public static Process start(String script, Path argument, Map<String, String> environment, Path log) {
        Path root = Distribution.root();
        ProcessBuilder builder = new ProcessBuilder(
                        "python3",
                        "-B",
                        root.resolve("dkron-tests/src/test/resources/workers/" + script)
                                .toString(),
                        argument.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        builder.environment().put("PYTHONPATH", root.resolve("examples/python").toString());
        builder.environment().put("no_proxy", "*");
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
