package io.dkron.agent.executor;

import io.dkron.agent.platform.PosixInterpreter;
import io.dkron.agent.process.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts supervising shells, each in a session of its own. Safe for many threads. */
final class SupervisorLauncher {
    private static final Logger LOG = System.getLogger(SupervisorLauncher.class.getName());

    private final SupervisorDirectory directory;
    private final OrderScript orderScript = OrderScript.ofThisMachine();
    private final String script;
    private final List<String> shell;
    private final InheritedEnvironment environment = InheritedEnvironment.ofThisProcess();

    SupervisorLauncher(SupervisorDirectory directory, int nice) throws IOException {
        this.directory = directory;
        this.shell = shell(nice);
        try (InputStream in = SupervisorLauncher.class.getResourceAsStream("supervisor.sh")) {
            this.script = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Runs inherit the priority of their supervisor, so it costs them no further program. */
    private static List<String> shell(int nice) {
        Optional<Path> program = PosixInterpreter.find("nice");
        if (nice > 0 && program.isEmpty()) {
            LOG.log(Level.WARNING, "job-nice is not applied: nice not found in $PATH; install coreutils");
        }
        return nice > 0 && program.isPresent()
                ? List.of(program.get().toString(), "-n", Integer.toString(nice), "/bin/sh")
                : List.of("/bin/sh");
    }

    /** Writes what the shells execute. */
    OrderScript orderScript() {
        return orderScript;
    }

    /** Makes the pipe to a shell that {@link #start} will start. */
    Supervisor prepare(int number) throws IOException {
        Path orders = directory.orders(number);
        SystemPrograms.mkfifo(orders, "600");
        return new Supervisor(number, orders);
    }

    /** Returns once the shell is started; it says hello by an event when it is ready. */
    void start(Supervisor supervisor) throws IOException {
        List<String> words = new ArrayList<>(List.of(orderScript.setsid().toString(), "-f"));
        words.addAll(shell);
        words.addAll(List.of(
                "-c",
                script,
                "dkron-supervisor",
                directory.orders(supervisor.number()).toString(),
                directory.events().toString(),
                Integer.toString(supervisor.number()),
                environment.files()));
        ProcessBuilder command = Programs.command(words.toArray(String[]::new));
        environment.apply(command.environment());
        SystemPrograms.run(command);
    }
}
