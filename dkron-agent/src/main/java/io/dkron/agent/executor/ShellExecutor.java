package io.dkron.agent.executor;

import io.dkron.agent.platform.CannotRunException;
import io.dkron.agent.platform.PosixInterpreter;
import io.dkron.agent.run.CommandExecutor;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.JobScript;
import io.dkron.core.job.SecretUse;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs commands as processes that outlive the node. Each runs in a session of its own under a supervising shell, writes
 * through a pipe into its output file, and is found again after a restart of the node (protocol P13). No thread waits for a process.
 */
public final class ShellExecutor implements CommandExecutor, AutoCloseable {
    private static final Logger LOG = System.getLogger(ShellExecutor.class.getName());
    /** A run can fail in every supervisor while probes succeed and other runs end, so that it is never overdue. */
    private static final Duration MAX_START_RETRY = Duration.ofMinutes(1);

    private final Accounts accounts = new Accounts();
    private final LineEndingChecker lineEndings = new LineEndingChecker();
    private final Set<ShellRun> running = ConcurrentHashMap.newKeySet();
    private final StartMonitor monitor = new StartMonitor();
    /** A run failed to start, perhaps because a helper such as getent could not. */
    private final AtomicBoolean probeWanted = new AtomicBoolean();

    private volatile Optional<SupervisorPool> supervisors = Optional.empty();
    private volatile Optional<AutogroupAdjuster> autogroups = Optional.empty();
    private Optional<Future<?>> inspection = Optional.empty();
    private boolean closed;

    @Override
    public String name() {
        return "shell";
    }

    @Override
    public boolean outlivesNode() {
        return true;
    }

    @Override
    public boolean takesPayload(RunOrder order) {
        return true;
    }

    @Override
    public List<ConfigKey> keys() {
        return ShellCommand.KEYS;
    }

    @Override
    public Optional<String> trouble() {
        return monitor.trouble();
    }

    @Override
    public Run start(RunContext context) {
        return start(context, false);
    }

    /** @param claimed whether this node holds the run's claim, which it gives up once the files are complete */
    private Run start(RunContext context, boolean claimed) {
        RunFiles files = new RunFiles(context.directory());
        try {
            SupervisorPool shells = supervisors(context);
            ShellCommand command = JobDirectory.prepare(command(context), context);
            ShellRun run = run(context, files, command);
            SecretScript secrets = SecretScript.of(context.order());
            files.prepare(command, shells.orderScript(), secrets);
            if (claimed) {
                files.unclaim();
            }
            track(run);
            shells.submit(run);
            run.arm(Duration.ZERO);
            return run;
        } catch (CannotRunException | IOException e) {
            if (e instanceof IOException || context.order().config().containsKey("su")) {
                probeWanted.set(true);
            }
            String why = e instanceof IOException ? "shell: cannot start a process: " + e.getMessage() : e.getMessage();
            return failed(context, files, Reason.NOT_STARTED, why);
        }
    }

    private ShellRun run(RunContext context, RunFiles files, ShellCommand command) {
        String text = command.text(); // the run must not keep the command's payload in memory
        Path cwd = command.cwd();
        Optional<Path> program = command.program();
        return new ShellRun(
                context,
                files,
                text,
                context.order().timeLimit(command.timeout()),
                command.memory(),
                () -> lineEndings.check(text, cwd, program));
    }

    private static Run failed(RunContext context, RunFiles files, Reason reason, String why) {
        ShellRun run = new ShellRun(context, files, "", Optional.empty(), OptionalLong.empty(), ShellRun.NO_HINT);
        run.fail(reason, why);
        return run;
    }

    private void track(ShellRun run) {
        running.add(run);
        autogroups.ifPresent(groups -> groups.add(run));
        run.result().whenComplete((r, e) -> running.remove(run));
    }

    @Override
    public Optional<Run> adopt(RunContext context) {
        RunFiles files = new RunFiles(context.directory());
        try {
            startInspection(context); // a run that has begun is found again even if no process can be started
            if (files.readStatus().isEmpty() && files.readClaim().isEmpty()) {
                return Optional.of(unclaimed(context, files, supervisors(context)));
            }
            ShellRun run = adopted(context, files);
            run.foundAgain();
            track(run);
            Optional<RunFiles.Claim> claim = files.readClaim();
            run.watch(); // first, since a run that has ended meanwhile must not time out
            claim.ifPresent(
                    c -> run.arm(Duration.between(c.at(), Instant.now()))); // a file's time is by the wall clock
            return Optional.of(run);
        } catch (IOException e) {
            return Optional.of(
                    failed(context, files, Reason.OUTCOME_UNKNOWN, "shell: cannot be found again: " + e.getMessage()));
        }
    }

    /** No supervisor started the run. If none can do so later, and the machine was not restarted, it may start now. */
    private Run unclaimed(RunContext context, RunFiles files, SupervisorPool shells) throws IOException {
        if (shells.rebooted()) {
            return failed(context, files, Reason.OUTCOME_UNKNOWN, "outcome unknown: the machine was restarted");
        }
        if (context.clock().instant().isAfter(context.order().deadline())) {
            return files.claim()
                    ? failed(
                            context,
                            files,
                            Reason.NOT_STARTED,
                            "never started: the node was stopped until after its deadline")
                    : adopt(context).orElseThrow();
        }
        if (!files.claim()) {
            return adopt(context).orElseThrow(); // a supervisor was faster
        }
        Optional<String> missing = SecretUse.missing(
                name(), context.order().config(), context.order().secrets());
        if (missing.isPresent()) {
            return failed(context, files, Reason.NOT_STARTED, "never started: " + missing.get());
        }
        return start(context, true); // a supervisor from before the restart may still have the run in its pipe
    }

    private ShellCommand command(RunContext context) throws CannotRunException {
        return ShellCommand.of(context.order(), context.directory(), accounts, new PosixInterpreter());
    }

    private ShellRun adopted(RunContext context, RunFiles files) {
        try {
            return run(context, files, command(context));
        } catch (CannotRunException e) { // the machine changed since: the run itself goes on
            return new ShellRun(
                    context,
                    files,
                    JobScript.code(context.order().config()),
                    context.order().timeout(),
                    OptionalLong.empty(),
                    ShellRun.NO_HINT);
        }
    }

    /** What all runs of a node have in common. */
    private record Host(Path runs, ScheduledExecutorService workers, InstantSource clock, int nice) {
        static Host of(RunContext context) {
            return new Host(
                    context.directory().toAbsolutePath().getParent(),
                    context.workers(),
                    context.clock(),
                    context.nice());
        }
    }

    private synchronized void startInspection(RunContext context) {
        if (inspection.isEmpty() && !closed) {
            Host host = Host.of(context);
            autogroups = Optional.of(new AutogroupAdjuster(host.workers(), host.nice()));
            inspection =
                    Optional.of(host.workers().scheduleWithFixedDelay(() -> inspect(host), 1, 1, TimeUnit.SECONDS));
        }
    }

    private SupervisorPool supervisors(RunContext context) throws IOException {
        startInspection(context);
        return supervisors(Host.of(context));
    }

    private synchronized SupervisorPool supervisors(Host host) throws IOException {
        if (closed) {
            throw new IOException("the node stops");
        }
        if (supervisors.isEmpty()) {
            try {
                supervisors = Optional.of(new SupervisorPool(host.runs(), host.workers(), host.nice(), monitor));
            } catch (IOException e) {
                monitor.failed(String.valueOf(e.getMessage()));
                throw e;
            }
        }
        return supervisors.get();
    }

    private void probe(Host host) {
        try {
            supervisors(host).probe();
        } catch (IOException e) { // the monitor has reported it
            LOG.log(Level.DEBUG, "commands still cannot start", e);
        }
    }

    private void inspectSupervisors(SupervisorPool shells, Instant now) throws IOException {
        for (ShellRun run : shells.lost()) {
            if (run.files().readClaim().isPresent()) {
                run.watch();
            } else if (run.startFailed(now).compareTo(MAX_START_RETRY) < 0) {
                shells.submit(run); // the supervisor died before it began
            } else {
                run.giveUp();
            }
        }
        shells.overdue(now).forEach(ShellRun::giveUp);
    }

    /** Once a second, for all runs together: supervisors that died, whether commands start again, memory used. */
    private void inspect(Host host) {
        try {
            Optional<SupervisorPool> shells = supervisors;
            if (shells.isPresent()) {
                inspectSupervisors(shells.get(), host.clock().instant());
            }
            if (probeWanted.getAndSet(false) || trouble().isPresent()) {
                probe(host);
            }
            List<ShellRun> limited =
                    running.stream().filter(r -> r.memory().isPresent()).toList();
            if (limited.isEmpty()) {
                return;
            }
            ProcessTable table = ProcessTable.read();
            for (ShellRun run : limited) {
                weigh(run, table);
            }
        } catch (IOException | RuntimeException | Error e) { // the next second tries again
            LOG.log(Level.WARNING, "inspection of runs failed", e);
        }
    }

    private static void weigh(ShellRun run, ProcessTable table) throws IOException {
        Optional<ProcessTable.Entry> first = run.first();
        if (first.isPresent()) {
            long used = table.tree(first.get()).stream()
                    .mapToLong(ProcessTable::resident)
                    .sum();
            if (used > run.memory().getAsLong()) {
                run.stopForMemory(used);
            }
        }
    }

    /** Stops watching the processes; they go on. */
    @Override
    public synchronized void close() {
        closed = true;
        inspection.ifPresent(i -> i.cancel(false));
        supervisors.ifPresent(SupervisorPool::close);
        supervisors = Optional.empty();
    }
}
