package io.dkron.cli.job;

import io.dkron.agent.yaml.YamlWriter;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobSource;
import io.dkron.cli.pipeline.OfflineChecker;
import io.dkron.cli.print.Safe;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code dkron render}. */
@Command(
        name = "render",
        description = {
            "Print the jobs in files as YAML, with pipelines expanded. Needs no server.",
            "Exits with 0 on success, 1 if a file is invalid, 2 if the command line is wrong."
        })
public final class RenderCommand implements Callable<Integer> {
    private final Surroundings surroundings;

    @Spec
    private CommandSpec spec;

    @Mixin
    private FilesOption files;

    RenderCommand(Surroundings surroundings) {
        this.surroundings = surroundings;
    }

    @Override
    public Integer call() {
        try {
            List<JobSource> jobs = files.read(surroundings.in(), false).jobs();
            // The expansion has checked the steps.
            OfflineChecker.check(
                    jobs.stream().filter(job -> job.pipeline().isEmpty()).toList());
            PrintWriter out = spec.commandLine().getOut();
            jobs.forEach(job -> out.print("---\n" + YamlWriter.write(job.fields())));
            out.flush();
            return ApiCommand.OK;
        } catch (JobFileException e) {
            e.faults().forEach(fault -> spec.commandLine().getErr().println("dkron: " + Safe.text(fault.toString())));
            return ApiCommand.FAILED;
        }
    }
}
