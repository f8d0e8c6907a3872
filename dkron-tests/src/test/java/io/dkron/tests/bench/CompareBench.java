package io.dkron.tests.bench;

import io.dkron.tests.bench.CompareOptions.Group;
import io.dkron.tests.bench.CompareOptions.Subject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures servers with Dkron's API, one after the other, and prints a {@link ComparisonTable}. Each command starts a
 * server in a new directory, which is kept only if the measurement fails. See {@link CompareOptions} for the arguments.
 *
 * <p>The groups of rows share starts and waits. The first start serves the idle load, the first requests and the
 * command. The start after a kill serves the first cold load, and the last cold start serves the warm round. Every start
 * is followed by a wait until the server is quiet.
 *
 * <p>The <i>floor</i> is Liberty with a trivial EAR, which shows how much of a cost is the application server's. It has
 * only the rows of starts and idle load.
 */
public final class CompareBench {
    private static final Duration QUIET_MINUTE = Duration.ofMinutes(1);
    private static final Duration IDLE = Duration.ofSeconds(20);
    /** Linux adds a thread's time to the clock of its process when it stops running, which may be after the response. */
    private static final Duration AFTER_RESPONSE = Duration.ofMillis(20);

    private static final int LISTED_JOBS = 20;
    private static final int LISTINGS = 5;

    private final Subject subject;
    private final Set<Group> groups;
    private final boolean restartEach;
    private final ComparisonTable table;
    private final Path directory;
    private final ComparedServer server;
    /** Whether the server has had a load since its start, and so is no longer cold. */
    private boolean loaded;

    private CompareBench(Subject subject, Set<Group> groups, boolean restartEach, ComparisonTable table)
            throws IOException {
        this.subject = subject;
        this.groups = groups;
        this.restartEach = restartEach;
        this.table = table;
        this.directory = Files.createTempDirectory("dkron-bench");
        this.server = new ComparedServer(subject.url(), subject.command(), directory);
    }

    /** See the class. */
    public static void main(String[] args) throws IOException, InterruptedException {
        CompareOptions options;
        try {
            options = CompareOptions.parse(args);
        } catch (IllegalArgumentException e) {
            System.err.println("compare: " + e.getMessage() + "\n" + CompareOptions.USAGE);
            System.exit(2);
            return;
        }
        ComparisonTable table = new ComparisonTable(options.names());
        Set<Group> floorGroups = EnumSet.of(Group.START, Group.IDLE);
        floorGroups.retainAll(options.groups());
        Path floorDirectory = Files.createTempDirectory("dkron-floor");
        try {
            Optional<Subject> floor = Optional.empty();
            if (options.floor().isPresent() && !floorGroups.isEmpty()) {
                floor = Optional.of(buildFloor(options.floor().get(), floorDirectory.resolve("dkron")));
            }
            for (int round = 0; round < options.rounds(); round++) {
                for (Subject subject : options.subjects()) {
                    new CompareBench(subject, options.groups(), options.restartEach(), table).measure();
                }
                if (floor.isPresent()) {
                    new CompareBench(floor.get(), floorGroups, false, table).measure();
                }
            }
        } finally {
            table.print(); // also after a failure, for what was measured before it
            delete(floorDirectory);
        }
    }

    private static Subject buildFloor(URI url, Path home) throws IOException, InterruptedException {
        Process build = new ProcessBuilder(
                        System.getProperty("dkron.floor.build"),
                        System.getProperty("dkron.home"),
                        home.toString(),
                        url.toString())
                .inheritIO()
                .start();
        if (!build.waitFor(5, TimeUnit.MINUTES) || build.exitValue() != 0) {
            build.descendants().forEach(ProcessHandle::destroyForcibly);
            build.destroyForcibly();
            throw new IllegalStateException("the floor was not built; see the messages above");
        }
        return new Subject(CompareOptions.FLOOR, url, "'" + home + "/bin/dkron' agent --server");
    }

    private void measure() throws IOException, InterruptedException {
        try {
            Instant before = Instant.now();
            Instant leading = measuredStart("start on a new data directory");
            System.err.printf(
                    "%s: the first start took %d s%n",
                    subject.name(), Duration.between(before, Instant.now()).toSeconds());
            ifChosen(Group.IDLE, () -> idle(leading));
            ifChosen(Group.FIRST, this::firstRequests);
            ifChosen(Group.COMMAND, this::listCommand);
            ifChosen(Group.START, this::restarts);
            ifChosen(Group.COLD, this::coldRound);
            ifChosen(Group.WARM, this::warmRound);
        } finally {
            server.stop();
        }
        delete(directory);
    }

    private void ifChosen(Group group, ComparedLoads.Row rows) throws IOException, InterruptedException {
        if (groups.contains(group)) {
            Instant before = Instant.now();
            rows.measure();
            System.err.printf(
                    "%s: group %s took %d s%n",
                    subject.name(),
                    group,
                    Duration.between(before, Instant.now()).toSeconds());
        }
    }

    private void note(String row, double value) {
        table.add(subject.name(), row, value);
    }

    /** Starts the server and waits until it is quiet. Returns when it began to lead. */
    private Instant measuredStart(String kind) throws IOException {
        double seconds = server.start();
        double processorSeconds = server.processorSeconds();
        Instant leading = Instant.now();
        server.awaitQuiet();
        loaded = false;
        if (groups.contains(Group.START)) {
            note(kind + ": until it leads, s", seconds);
            note(kind + ": processor time until it leads, s", processorSeconds);
            note(kind + ": processor time until it is quiet, s", server.processorSeconds());
            note(kind + ": PSS when it is quiet, MB", server.pss());
        }
        return leading;
    }

    private void restarts() throws IOException, InterruptedException {
        server.stop();
        measuredStart("start after a stop");
        server.kill();
        measuredStart("start after a kill");
    }

    private void idle(Instant leading) {
        Clock.sleepUntil(leading.plus(QUIET_MINUTE));
        note("idle after a quiet minute, % of a core", server.shareOfACore(IDLE) * 100);
        note("PSS after a quiet minute, MB", server.pss());
    }

    private void firstRequests() throws IOException {
        int saves = 300;
        int reads = 1_500;
        loaded = true;
        try (Wire wire = new Wire(subject.url())) {
            double start = settledProcessorSeconds();
            saveJobs(wire, "first-", 1);
            double afterFirst = settledProcessorSeconds();
            saveJobs(wire, "next-", saves);
            double afterSaves = settledProcessorSeconds();
            for (int n = 0; n < reads; n++) {
                send(wire, "GET", "/v1/jobs/first-0", "");
            }
            double afterReads = settledProcessorSeconds();
            note("processor time of the first save, ms", (afterFirst - start) * 1e3);
            note("processor time of each of the next 300 saves, ms", (afterSaves - afterFirst) * 1e3 / saves);
            note("processor time of each of the next 1,500 reads, ms", (afterReads - afterSaves) * 1e3 / reads);
            deleteJobs(wire, "first-", 1);
            deleteJobs(wire, "next-", saves);
        }
    }

    private double settledProcessorSeconds() {
        Clock.sleepUntil(Instant.now().plus(AFTER_RESPONSE));
        return server.processorSeconds();
    }

    /** The program is what precedes the word {@code agent} in the server's command. */
    private void listCommand() throws IOException, InterruptedException {
        int agent = subject.command().indexOf(" agent");
        String list = subject.command().substring(0, Math.max(0, agent)) + " job list";
        Path output = directory.resolve("list");
        if (agent < 0 || run(list + " --help", output) != 0) {
            System.err.println(subject.name() + ": has no command job list");
            return;
        }
        loaded = true;
        try (Wire wire = new Wire(subject.url())) {
            saveJobs(wire, "listed-", LISTED_JOBS);
        }
        List<Double> clock = new ArrayList<>();
        List<Double> processor = new ArrayList<>();
        for (int i = 0; i < LISTINGS; i++) {
            double processorBefore = ProcessorTime.ofEndedChildren(ProcessHandle.current());
            long before = System.nanoTime();
            int status = run(list + " --server=" + subject.url(), output);
            clock.add((System.nanoTime() - before) / 1e6);
            processor.add((ProcessorTime.ofEndedChildren(ProcessHandle.current()) - processorBefore) * 1e3);
            if (status != 0 || !Files.readString(output).contains("listed-" + (LISTED_JOBS - 1))) {
                throw new IllegalStateException(list + " did not list the jobs, see " + output);
            }
        }
        note("job list with 20 jobs, ms", new Samples(clock).median());
        note("job list with 20 jobs: processor time of the command, ms", new Samples(processor).median());
        try (Wire wire = new Wire(subject.url())) {
            deleteJobs(wire, "listed-", LISTED_JOBS);
        }
    }

    /** Returns the command's exit status. */
    private int run(String command, Path output) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-c", "exec " + command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (!process.waitFor(1, TimeUnit.MINUTES)) {
            process.destroyForcibly();
            throw new IllegalStateException(command + " did not end within a minute, see " + output);
        }
        return process.exitValue();
    }

    private void coldRound() throws IOException, InterruptedException {
        ComparedLoads loads = loads("cold: ");
        for (List<ComparedLoads.Row> kind : loads.byKind()) {
            for (int i = 0; i < kind.size(); i++) {
                if (loaded && (i == 0 || restartEach)) {
                    server.stop();
                    server.start();
                    server.awaitQuiet();
                }
                loaded = true;
                kind.get(i).measure();
            }
        }
        if (groups.contains(Group.WARM)) {
            loads.deleteJobs();
        }
    }

    private void warmRound() throws IOException, InterruptedException {
        ComparedLoads loads = loads("warm: ");
        loads.warmUp();
        for (List<ComparedLoads.Row> kind : loads.byKind()) {
            for (ComparedLoads.Row row : kind) {
                row.measure();
            }
        }
        note("warm: PSS after the round, MB", server.pss());
    }

    private ComparedLoads loads(String prefix) {
        return new ComparedLoads(subject.url(), directory, (row, value) -> note(prefix + row, value));
    }

    private void saveJobs(Wire wire, String prefix, int count) throws IOException {
        for (int n = 0; n < count; n++) {
            send(wire, "POST", "/v1/jobs", Bench.job(prefix + n, "@every 10h"));
        }
    }

    private void deleteJobs(Wire wire, String prefix, int count) throws IOException {
        for (int n = 0; n < count; n++) {
            send(wire, "DELETE", "/v1/jobs/" + prefix + n, "");
        }
    }

    /** @throws IllegalStateException if the request fails, since errors may be cheap */
    private void send(Wire wire, String method, String path, String body) throws IOException {
        int status = wire.send(method, path, body).status();
        if (status / 100 != 2) {
            throw new IllegalStateException(method + " " + subject.url() + path + " returned " + status);
        }
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
