package io.dkron.tests.workers;

import io.dkron.tests.support.LoginServer;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.JobRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(LoginServer.ONE_AT_A_TIME)
class JavaWorkerIT extends WorkerCases {
    JavaWorkerIT() {
        super("java-cases");
    }

    @Override
    Process launch(Map<String, String> environment, Path gate, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Methods.class.getName(),
                        gate.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** The application. */
    public static final class Methods {
        private Methods() {}

        public static void main(String[] arguments) throws InterruptedException {
            Path gate = Path.of(arguments[0]);
            String echo = System.getenv("DKRON_APP") + "-echo";
            Map<String, ?> params = Map.of("text", Map.of("type", "string", "default", "none"));
            JobDeclaration flaky = JobDeclaration.named("flaky")
                    .withSchedule(System.getenv().getOrDefault("SCHEDULE", "@manually"))
                    .withRetries(1)
                    .with("retry_delay", "0s");
            JobRegistry jobs = new JobRegistry()
                    .add(JobDeclaration.named("echo").with("params", params), Methods::echo)
                    .add(
                            JobDeclaration.named("follower").with("parent_job", echo),
                            run -> run.output().print(run.parentResult("echo").get("text")))
                    .add(flaky, Methods::flaky)
                    .addTask(
                            "task",
                            String[].class,
                            (words, run) -> run.result("seen", run.taskKey().orElseThrow() + " " + words[1]))
                    .add(JobDeclaration.named("gated"), run -> awaitGate(gate))
                    .add(JobDeclaration.named("slow").withTimeout(Duration.ofSeconds(1)), run -> awaitGate(gate));
            DkronWorker.fromEnvironment().start(jobs).closeOnExit();
            Thread.currentThread().join();
        }

        private static void echo(JobRun run) {
            run.result("text", run.params().get("text"));
            run.output().print("ü " + run.params().get("text") + " " + run.scheduledAt() + "\n");
        }

        private static void flaky(JobRun run) {
            if (run.attempt() == 1) {
                throw new IllegalStateException("first attempt");
            }
        }

        private static void awaitGate(Path gate) throws InterruptedException {
            while (!Files.exists(gate)) {
                Thread.sleep(50);
            }
        }
    }
}
