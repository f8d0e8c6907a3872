package io.dkron.cli.job;

import io.dkron.cli.file.JobFiles;
import java.io.InputStream;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags that select job files. */
final class FilesOption {
    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "<path>",
            description =
                    "a YAML or JSON file with jobs, calendars and pools, a directory of such files, or - for standard"
                            + " input; may be repeated")
    private List<String> names;

    @Option(
            names = {"-R", "--recursive"},
            description = "include subdirectories")
    private boolean recursive;

    /**
     * @param complete whether jobs that are in none of the files will be deleted
     * @throws io.dkron.cli.file.JobFileException with all errors in the files
     */
    JobFiles.Contents read(InputStream in, boolean complete) {
        return new JobFiles(in, recursive, complete).read(names);
    }

    boolean usesStandardInput() {
        return names.contains(JobFiles.STANDARD_INPUT);
    }
}
