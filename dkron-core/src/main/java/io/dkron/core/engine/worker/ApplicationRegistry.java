package io.dkron.core.engine.worker;

import io.dkron.core.engine.dispatch.WorkerDispatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.worker.WorkerRunId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The applications that have workers or open runs. It notes what has to be decided; {@link WorkerCoordinator} decides it. */
public final class ApplicationRegistry implements WorkerDispatch, LeaderTask {
    private static final int MAX_UNCLAIMED = 1_000; // of one job, whose record lists them all

    private static final int SPARE_IDS = 32; // of that list, for retries
    private static final int OUTPUT_SHARE = 8; // of the memory for jobs
    private static final int MAX_LIVE_OUTPUT = 256 << 10;

    /** Applications in which a run may have found a worker. */
    final Set<Application> changed = new LinkedHashSet<>();

    final Queue<Execution> cancelled = new ArrayDeque<>();

    private final LeaderContext context;
    private final Jobs jobs;
    private final SizeLimits sizes;
    private final Map<String, Application> byName = new TreeMap<>();
    private Runnable onRoom = () -> {};
    private boolean workersKnown;
    private long second;

    private long outputBytes;

    public ApplicationRegistry(LeaderContext context, Jobs jobs, SizeLimits sizes) {
        this.context = context;
        this.jobs = jobs;
        this.sizes = sizes;
    }

    @Override
    public Optional<WaitReason> absence(WorkerTarget target) {
        if (find(target.app()).filter(app -> app.serves(target)).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(workersKnown ? WaitReason.NO_WORKER : WaitReason.WORKERS_UNKNOWN);
    }

    @Override
    public boolean takesTasks(WorkerTarget target) {
        return find(target.app()).filter(app -> app.servesTasks(target)).isPresent();
    }

    @Override
    public boolean hasRoomForTask(WorkerTarget target, List<WorkerTarget> ahead) {
        Stream<String> earlier =
                ahead.stream().filter(other -> other.app().equals(target.app())).map(WorkerTarget::method);
        return find(target.app())
                .filter(app -> app.hasRoomForTask(target, earlier))
                .isPresent();
    }

    @Override
    public void onRoom(Runnable listener) {
        onRoom = listener;
    }

    /**
     * Whether a worker has the method, and a thread that is free or is busy with an open run. One that has missed a poll or
     * ignores its offers does not count, although it stays registered.
     */
    public boolean hasUsableWorker(WorkerTarget target, boolean forTasks) {
        long maxSilence = context.settings().lostAfter().toSeconds() / 2;
        return find(target.app()).stream()
                .anyMatch(app -> app.workers().stream()
                        .anyMatch(worker -> worker.has(target.method())
                                && worker.meets(target.demand())
                                && second - worker.heard <= maxSilence
                                && worker.ignoredOffer < second - maxSilence
                                && (!forTasks || app.takesTasks(worker, target.method()))
                                && (worker.givenUp < worker.slots
                                        || !app.claimedBy(worker.id).isEmpty())));
    }

    /** Says which live worker declares the job although it is retired, and what helps. */
    public Optional<String> dispute(JobDefinition job) {
        return WorkerTarget.declaring(job).flatMap(target -> find(target.app())).flatMap(app -> app.dispute(job));
    }

    @Override
    public List<String> workspacePlaces(WorkerTarget target) {
        return find(target.app()).stream()
                .flatMap(app -> app.workers().stream())
                .filter(worker -> worker.has(target.method()) && worker.knowsPipelines)
                .flatMap(worker -> worker.workspacePlace.stream())
                .distinct()
                .toList();
    }

    @Override
    public void deleteWorkspace(String id, String place) {
        byName.values().stream()
                .flatMap(app -> app.workers().stream())
                .filter(worker -> worker.workspacePlace.equals(Optional.of(place)))
                .max(Comparator.comparingLong(worker -> worker.heard))
                .ifPresent(worker -> worker.workspacesToDelete.add(id));
    }

    /** A run may find a worker now, and a task a slot. */
    void slotsChanged(Application app) {
        changed.add(app);
        onRoom.run();
    }

    @Override
    public boolean isBusy(WorkerTarget target, JobEntry entry) {
        if (find(target.app())
                .filter(app -> app.unclaimed(entry.name()) >= MAX_UNCLAIMED)
                .isPresent()) {
            return true;
        }
        List<ExecutionId> live = entry.state().live();
        return live.size() > SPARE_IDS && !sizes.runs(live, live.subList(0, SPARE_IDS));
    }

    @Override
    public boolean advance(Instant now) {
        workersKnown = workersKnown || !now.isBefore(context.membersKnownAt());
        return false;
    }

    boolean workersKnown() {
        return workersKnown;
    }

    /**
     * The seconds in which this leader was listening. Silence is measured by these, since a leader that was stalled has not
     * read the polls that wait for it.
     */
    long second() {
        return second;
    }

    /** Returns whether an application has gone. */
    boolean countSecond() {
        second++;
        return byName.values().removeIf(Application::isEmpty);
    }

    Collection<Application> all() {
        return byName.values();
    }

    Optional<Application> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    Application open(String name) {
        return byName.computeIfAbsent(name, Application::new);
    }

    /** The execution with this id of the protocol, unless it has its final result. */
    Optional<Execution> execution(String app, String id) {
        return WorkerRunId.parse(app, id)
                .flatMap(run -> jobs.find(run.job()).flatMap(entry -> entry.find(run.execution())))
                .filter(e -> WorkerClaim.isForWorker(e) && !e.state().settled());
    }

    /** Whether a worker has claimed the execution, and is no longer registered. */
    public boolean isAbandoned(Execution execution) {
        return WorkerClaim.isForWorker(execution)
                && WorkerClaim.of(execution)
                        .filter(claim -> find(WorkerClaim.app(execution))
                                .flatMap(app -> app.worker(claim.worker()))
                                .isEmpty())
                        .isPresent();
    }

    /** The method that the execution runs; empty if its job was given to another executor or application since. */
    static Optional<String> method(JobEntry entry, Execution execution) {
        return WorkerTarget.of(entry.definition())
                .filter(target -> target.app().equals(WorkerClaim.app(execution)))
                .map(WorkerTarget::method);
    }

    @Override
    public void offer(JobEntry entry, Execution execution, Instant now) {
        // A firing may have used up its grace period already, while it waited in the admission.
        Instant due = execution.trigger() == Trigger.SCHEDULE
                        && execution.input().ticket().queuedAt().isEmpty()
                ? execution.scheduledAt().orElse(now)
                : now;
        add(entry, execution).giveUpAt = due.plus(patience(entry));
    }

    /** How long a run waits while no worker has its method. */
    Duration patience(JobEntry entry) {
        return context.maxWait(RunKind.EXECUTION, WaitReason.NO_WORKER, entry.definition());
    }

    /** Adds the run as its record shows it. */
    OpenRun add(JobEntry entry, Execution execution) {
        Application app = open(WorkerClaim.app(execution));
        OpenRun run = new OpenRun(execution, method(entry, execution).orElse(""), entry.definition());
        run.heard = second;
        app.add(run);
        WorkerClaim.of(execution).ifPresent(claim -> app.claim(run, claim.worker()));
        changed.add(app);
        return run;
    }

    @Override
    public void cancel(Execution execution) {
        cancelled.add(execution);
    }

    @Override
    public void forget(Execution execution) {
        find(WorkerClaim.app(execution))
                .ifPresent(app -> app.run(WorkerRunId.of(execution)).ifPresent(run -> {
                    outputBytes -= run.output.bytes().length;
                    app.remove(run);
                    slotsChanged(app);
                }));
    }

    @Override
    public void addOrphan(Execution execution) {
        WorkerClaim.of(execution)
                .ifPresent(
                        claim -> open(WorkerClaim.app(execution)).addOrphan(claim.worker(), WorkerRunId.of(execution)));
    }

    @Override
    public void removeOrphan(Execution execution) {
        WorkerClaim.of(execution).ifPresent(claim -> {
            Application app = open(WorkerClaim.app(execution));
            app.removeOrphan(claim.worker(), WorkerRunId.of(execution));
            slotsChanged(app);
        });
    }

    /** Keeps as much of the end of this output as the memory for all runs allows. */
    void keepOutput(OpenRun run, OutputTail output) {
        outputBytes -= run.output.bytes().length;
        long room = context.settings().jobsHeap() / OUTPUT_SHARE - outputBytes;
        run.output = output.end((int) Math.max(0, Math.min(MAX_LIVE_OUTPUT, room / 2)));
        outputBytes += run.output.bytes().length;
    }
}
