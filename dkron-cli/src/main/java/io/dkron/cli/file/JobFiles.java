package io.dkron.cli.file;

import io.dkron.core.problem.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads jobs, calendars, pools and pipelines from files and directories. */
public final class JobFiles {
    /** The name of standard input. */
    public static final String STANDARD_INPUT = "-";

    /** What the files define. */
    public record Contents(
            List<JobSource> jobs,
            List<CalendarSource> calendars,
            List<PoolSource> pools,
            List<PipelineSource> pipelines) {
        public Contents withJobs(List<JobSource> others) {
            return new Contents(List.copyOf(others), calendars, pools, pipelines);
        }
    }

    private final InputStream in;
    private final boolean recursive;
    private final boolean complete;

    /**
     * @param in standard input
     * @param recursive whether to read subdirectories
     * @param complete whether jobs that are in none of the files will be deleted. Then each file of a directory must
     *     contain a job: otherwise a file that a full disk or a failed command left empty would delete its jobs
     */
    public JobFiles(InputStream in, boolean recursive, boolean complete) {
        this.in = in;
        this.recursive = recursive;
        this.complete = complete;
    }

    /**
     * Reads all jobs and calendars, in the order of the names; files of a directory are sorted by name.
     *
     * @param names files, directories, or {@code -}
     * @throws JobFileException with all files that cannot be read or contain no job, and all invalid or duplicate jobs
     */
    public Contents read(List<String> names) {
        Contents found = new Contents(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        List<Fault> faults = new ArrayList<>();
        for (String name : names) {
            for (String file : files(name, faults)) {
                text(file, name, faults, found);
            }
        }
        List<PipelineSource> pipelines = found.pipelines().stream()
                .filter(source -> PipelineSource.isPipeline(source.document()))
                .toList();
        if (pipelines.isEmpty() && faults.isEmpty()) {
            found.pipelines()
                    .forEach(steps -> faults.add(new Fault(
                            steps.document().place(),
                            "",
                            "",
                            "has kind: steps, so it cannot be applied by itself; name a pipeline that uses it")));
        }
        duplicateJobs(found.jobs(), faults);
        duplicateCalendars(found.calendars(), faults);
        duplicatePools(found.pools(), faults);
        if (complete && faults.isEmpty() && found.jobs().isEmpty() && pipelines.isEmpty()) {
            faults.add(fault(names.get(0), "contains no job, so --prune would delete all"));
        }
        if (!faults.isEmpty()) {
            throw new JobFileException(faults);
        }
        return new Contents(
                List.copyOf(found.jobs()), List.copyOf(found.calendars()), List.copyOf(found.pools()), pipelines);
    }

    /** @param named the file itself, or the directory in which it was found */
    private void text(String file, String named, List<Fault> faults, Contents found) {
        boolean holdsJobs = complete || file.equals(named);
        try {
            JobText.Read read = readText(file);
            found.jobs().addAll(read.jobs());
            found.calendars().addAll(read.calendars());
            found.pools().addAll(read.pools());
            read.documents()
                    .forEach(document -> found.pipelines().add(new PipelineSource(document, tree(file, named))));
            faults.addAll(read.faults());
            if (holdsJobs
                    && read.jobs().isEmpty()
                    && read.calendars().isEmpty()
                    && read.pools().isEmpty()
                    && read.documents().isEmpty()
                    && read.faults().isEmpty()) {
                faults.add(fault(file, "contains no job"));
            }
        } catch (NoSuchFileException e) {
            faults.add(fault(file, "there is no such file"));
        } catch (IOException e) {
            faults.add(fault(file, "cannot be read: " + e.getMessage()));
        }
    }

    private JobText.Read readText(String file) throws IOException {
        if (file.equals(STANDARD_INPUT)) {
            return JobText.read(file, in);
        }
        try (InputStream content = Files.newInputStream(Path.of(file))) {
            return JobText.read(file, content);
        }
    }

    private static Optional<Path> tree(String file, String named) {
        if (file.equals(STANDARD_INPUT)) {
            return Optional.empty();
        }
        return Optional.of(file.equals(named) ? Path.of(file).toAbsolutePath().getParent() : Path.of(named));
    }

    private List<String> files(String name, List<Fault> faults) {
        Path path = Path.of(name);
        if (name.equals(STANDARD_INPUT) || !Files.isDirectory(path)) {
            return List.of(name);
        }
        try (Stream<Path> below = Files.walk(path, recursive ? Integer.MAX_VALUE : 1)) {
            List<String> files = below.filter(each -> isJobFile(path, each))
                    .sorted(Comparator.comparing(each -> path.relativize(each).toString()))
                    .map(Path::toString)
                    .toList();
            if (files.isEmpty()) {
                faults.add(fault(
                        name,
                        "contains no .yaml, .yml or .json file" + (recursive ? "" : "; -R includes subdirectories")));
            }
            return files;
        } catch (IOException e) {
            faults.add(fault(name, "cannot be read: " + e.getMessage()));
            return List.of();
        }
    }

    /** Hidden files and directories belong to editors and version control. */
    private static boolean isJobFile(Path folder, Path file) {
        for (Path part : folder.relativize(file)) {
            if (part.toString().startsWith(".")) {
                return false;
            }
        }
        String name = file.toString().toLowerCase(Locale.ROOT);
        boolean ending = name.endsWith(".yaml") || name.endsWith(".yml") || name.endsWith(".json");
        return ending && Files.isRegularFile(file);
    }

    /** Adds an error for each job that has the name of an earlier one. */
    public static void duplicateJobs(List<JobSource> jobs, List<Fault> faults) {
        Map<String, JobSource> first = new LinkedHashMap<>();
        for (JobSource job : jobs) {
            JobSource before = first.putIfAbsent(job.name(), job);
            if (before != null && !job.name().isEmpty()) {
                faults.add(new Fault(job.place(), job.name(), "name", "is the same as in " + before.place()));
            }
        }
    }

    private static void duplicateCalendars(List<CalendarSource> calendars, List<Fault> faults) {
        Map<String, Place> first = new LinkedHashMap<>();
        for (CalendarSource calendar : calendars) {
            Place before = first.putIfAbsent(calendar.name(), calendar.place());
            if (before != null) {
                faults.add(calendar.fault(new Problem("name", "is the same as in " + before)));
            }
        }
    }

    private static void duplicatePools(List<PoolSource> pools, List<Fault> faults) {
        Map<String, Place> first = new LinkedHashMap<>();
        for (PoolSource each : pools) {
            Place before = first.putIfAbsent(each.pool().name(), each.place());
            if (before != null) {
                faults.add(each.fault("has the same name as in " + before));
            }
        }
    }

    private static Fault fault(String file, String message) {
        return new Fault(new Place(file, 0, 0, 0), "", "", message);
    }
}
