package io.dkron.agent.executor;

import io.dkron.agent.libc.Libc;
import io.dkron.agent.platform.CannotRunException;
import io.dkron.agent.platform.PosixInterpreter;
import io.dkron.agent.run.CommandExecutor;
import io.dkron.agent.run.RunnerSettings;
import io.dkron.agent.supervisor.SpawnOrder;
import io.dkron.agent.supervisor.SupervisorEvent;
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
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs commands as processes that outlive the node. Each runs in a session of its own under the node's supervisor, and
 * is found again after a restart of the node (protocol P13). No thread waits for a process.
 */
public final class ShellExecutor implements CommandExecutor, AutoCloseable {
    private static final Logger LOG = System.getLogger(ShellExecutor.class.getName());

    private final Accounts accounts = new Accounts();
    private final LineEndingChecker lineEndings = new LineEndingChecker();
    private final Set<ShellRun> running = ConcurrentHashMap.newKeySet();
    /** A run failed to start, perhaps because a helper such as getent could not. */
    private final AtomicBoolean probeWanted = new AtomicBoolean();

    private volatile Optional<Host> host = Optional.empty();

    /** What all runs of a node have in common. */
    private record Host(SupervisorManager supervisors, AutogroupAdjuster autogroups, Future<?> inspection) {}

    @Override
    public void attach(RunnerSettings settings, ScheduledExecutorService workers, InstantSource clock)
            throws IOException {
        host = Optional.of(new Host(
                new SupervisorManager(new SupervisorLauncher(settings), clock),
                new AutogroupAdjuster(workers, settings.nice()),
                workers.scheduleWithFixedDelay(this::inspect, 1, 1, TimeUnit.SECONDS)));
    }

    @Override
    public void prepare() {
        supervisors().start();
    }

    private SupervisorManager supervisors() {
        return host.orElseThrow().supervisors();
    }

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
        return host.flatMap(own -> own.supervisors().trouble());
    }

    @Override
    public Optional<User> userOf(RunOrder order) throws CannotRunException, IOException {
        String su = order.config().getOrDefault("su", "");
        if (su.isEmpty() || Libc.GETEUID.attempt() != 0) { // only root can change the user, as the start will say
            return Optional.empty();
        }
        Accounts.Account account = accounts.find(su);
        List<Integer> groups = Stream.concat(Stream.of(account.gid()), account.groups().stream())
                .map(Integer::parseUnsignedInt)
                .toList();
        return Optional.of(new User(account.name(), Integer.parseUnsignedInt(account.uid()), groups));
    }

    @Override
    public Run start(RunContext context) {
        return start(context, false);
    }

    /** @param claimed whether this node holds the run's claim, which it gives up once the files are complete */
    private Run start(RunContext context, boolean claimed) {
        RunFiles files = new RunFiles(context.directory());
        try {
            ShellCommand command = JobDirectory.prepare(command(context), context);
            Supplier<SpawnOrder> order = SpawnOrders.of(command, context.order(), files.directory());
            files.writeInput(command);
            ShellRun run = run(context, files, command);
            run.setSpawnOrder(order);
            if (claimed) {
                files.unclaim();
            }
            track(run);
            supervisors().submit(run);
            run.arm(Duration.ZERO);
            return run;
        } catch (CannotRunException | IOException e) {
            if (e instanceof IOException || context.order().config().containsKey("su")) {
                probeWanted.set(true);
            }
            String why = e instanceof IOException ? SupervisorEvent.CANNOT_START + e.getMessage() : e.getMessage();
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
        host.orElseThrow().autogroups().add(run);
        run.result().whenComplete((r, e) -> running.remove(run));
    }

    @Override
    public Optional<Run> adopt(RunContext context) {
        RunFiles files = new RunFiles(context.directory());
        try {
            if (files.readStatus().isEmpty() && files.readClaim().isEmpty()) {
                return Optional.of(unclaimed(context, files));
            }
            ShellRun run = adopted(context, files);
            run.foundAgain();
            track(run);
            Optional<RunFiles.Claim> claim = files.readClaim();
            run.watch(); // first, since a run that has ended meanwhile must not time out
            if (files.isOutputOpen()) {
                prepare(); // the run's own supervisor may have been killed
            }
            claim.ifPresent(
                    c -> run.arm(Duration.between(c.at(), Instant.now()))); // a file's time is by the wall clock
            return Optional.of(run);
        } catch (IOException e) {
            return Optional.of(
                    failed(context, files, Reason.OUTCOME_UNKNOWN, "shell: cannot be found again: " + e.getMessage()));
        }
    }

    /** No supervisor started the run. If none can do so later, and the machine was not restarted, it may start now. */
    private Run unclaimed(RunContext context, RunFiles files) throws IOException {
        if (supervisors().rebooted()) {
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

    /** Once a second, for all runs together: whether commands can start, and the memory used. */
    private void inspect() {
        try {
            if (probeWanted.getAndSet(false)) {
                supervisors().probe();
            }
            supervisors().inspect();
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
    public void close() {
        host.ifPresent(own -> {
            own.inspection().cancel(false);
            own.supervisors().close();
        });
    }
}
