package io.dkron.tests.cluster;

import io.dkron.worker.DkronTask;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.JobRun;
import io.dkron.worker.OnLost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;

/** A worker whose tasks do what the scripts of {@code HeldWork} do: {@code HoldingWorker FOLDER SERVER...}. */
public final class HoldingWorker {
    private final Path folder;

    private HoldingWorker(Path folder) {
        this.folder = folder;
    }

    public static void main(String[] args) {
        DkronWorker.builder("app", Arrays.copyOfRange(args, 1, args.length))
                .shutdownTimeout(Duration.ofSeconds(2))
                .start(new JobRegistry().addAnnotated(new HoldingWorker(Path.of(args[0]))))
                .closeOnExit();
    }

    @DkronTask(name = "retry", onLost = OnLost.RETRY)
    void atLeastOnce(JobRun run) throws IOException, InterruptedException {
        work(run);
    }

    @DkronTask(name = "wait")
    void atMostOnce(JobRun run) throws IOException, InterruptedException {
        work(run);
    }

    private void work(JobRun run) throws IOException, InterruptedException {
        boolean held = Files.exists(folder.resolve("hold"));
        append(run, "started");
        if (held) {
            Thread.sleep(Duration.ofMinutes(15).toMillis());
        }
        append(run, "done");
    }

    private void append(JobRun run, String event) throws IOException {
        Files.writeString(
                folder.resolve(run.job()),
                run.taskKey().orElseThrow() + " " + event + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
