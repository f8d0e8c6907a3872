package io.dkron.tests.cluster;

import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/** A worker whose tasks append their keys to a file: {@code KeyWriter FILE SERVER...}. */
public final class KeyWriter {
    static final String JOB = "keys-write";

    private KeyWriter() {}

    public static void main(String[] args) {
        JobDeclaration job = JobDeclaration.named("write").withTasks(40).with("lost_after", "5s");
        DkronWorker.builder("keys", Arrays.copyOfRange(args, 1, args.length))
                .slots(20)
                .start(new JobRegistry()
                        .add(
                                job,
                                run -> Files.writeString(
                                        Path.of(args[0]),
                                        run.taskKey().orElseThrow() + " " + run.payloadJson() + "\n",
                                        StandardOpenOption.APPEND)));
    }
}
