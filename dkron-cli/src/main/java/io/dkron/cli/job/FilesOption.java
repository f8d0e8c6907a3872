package io.dkron.cli.job;

import io.dkron.cli.file.DocumentReader;
import io.dkron.cli.file.JobFiles;
import io.dkron.cli.file.JobSource;
import io.dkron.cli.pipeline.PipelineExpander;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The flags that select job files. */
final class FilesOption {
    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "<path>",
            description =
                    "a YAML or JSON file with jobs, pipelines, calendars and pools, a directory of such files, or - for standard"
                            + " input; may be repeated")
    private List<String> names;

    @Option(
            names = {"-R", "--recursive"},
            description = "include subdirectories")
    private boolean recursive;

    @Option(
            names = "--var",
            paramLabel = "<name=value>",
            description = "a value for one of the vars of a pipeline; may be repeated")
    private List<String> variables = new ArrayList<>(); // for a map, picocli would interpret quotes

    @Option(
            names = "--var-file",
            paramLabel = "<path>",
            description = "a YAML or JSON file with such values; later files and --var override earlier ones")
    private List<String> variableFiles = new ArrayList<>();

    /**
     * What the files define. The jobs include the steps of pipelines, and have their safe defaults.
     *
     * @param complete whether jobs that are in none of the files will be deleted
     * @throws io.dkron.cli.file.JobFileException with all errors in the files
     */
    JobFiles.Contents read(InputStream in, boolean complete) {
        JobFiles.Contents contents = new JobFiles(in, recursive, complete).read(names);
        Map<String, String> inputs = new LinkedHashMap<>();
        for (String file : variableFiles) {
            DocumentReader.read(file).map().forEach((name, value) -> inputs.put(name, value.text()));
        }
        for (String variable : variables) {
            String[] parts = variable.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("--var: must be written as name=value");
            }
            inputs.put(parts[0], parts[1]);
        }
        return contents.withJobs(new PipelineExpander(inputs)
                .expand(contents).stream().map(JobSource::withSafeDefaults).toList());
    }

    boolean hasDirectory() {
        return names.stream().anyMatch(name -> Files.isDirectory(Path.of(name)));
    }

    boolean usesStandardInput() {
        return names.contains(JobFiles.STANDARD_INPUT);
    }
}
