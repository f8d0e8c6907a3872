package io.dkron.tests.upgrade;

import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A Java worker of the application {@code shop} and a Python worker of {@code mill}, on the libraries of the previous release. */
final class ReleasedWorkers implements AutoCloseable {
    /** The task appends its argument to the file {@code ground}. */
    private static final String MILL = """
            import dkron

            app = dkron.App("mill")


            @app.task()
            def grind(label: str) -> None:
                with open("ground", "a") as file:
                    print(label, file=file)
            """;

    private final List<Process> processes = new ArrayList<>();
    private final Path folder;
    private final String java;
    private final String python;
    private final Path pythonLibrary;
    private final String servers;

    ReleasedWorkers(Path folder, List<String> servers) throws IOException, InterruptedException {
        this.folder = folder;
        this.servers = String.join(",", servers);
        java = ReleasedBuild.libraries(folder) + "/*";
        pythonLibrary = ReleasedBuild.pythonLibrary(folder);
        python = Command.run(Distribution.root()
                        .resolve("dkron-python/install-test-tools")
                        .toString())
                .lines()
                .toList()
                .getLast();
        Files.writeString(folder.resolve("mill.py"), MILL);
    }

    void start() throws IOException {
        Path source = Distribution.root().resolve("dkron-tests/src/test/resources/workers/ShopWorker.java");
        start(
                "shop",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                java,
                source.toString());
        start("mill", python, "-B", "-m", "dkron", "worker", "mill:app");
    }

    /** Adds a task with the released library, which chooses among the servers. */
    Process addPythonTask(String label) throws IOException {
        return start("sender", python, "-B", "-c", "import mill; mill.grind.delay('" + label + "')");
    }

    private Process start(String app, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(app + ".log").toFile()));
        builder.environment()
                .putAll(Map.of("DKRON_SERVERS", servers, "DKRON_APP", app, "PYTHONPATH", pythonLibrary.toString()));
        processes.add(builder.start());
        return processes.getLast();
    }

    @Override
    public void close() {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
