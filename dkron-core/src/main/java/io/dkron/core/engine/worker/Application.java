package io.dkron.core.engine.worker;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.worker.Deployment;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The live workers and the open runs of one application. */
final class Application {
    final String name;

    /** The workers with an open poll, the longest waiting first. */
    final Set<Worker> polling = new LinkedHashSet<>();

    /** The runs that are neither claimed nor on offer, in the queue's order. */
    final Set<OpenRun> waiting = new TreeSet<>(Comparator.comparing(run -> run.rank));

    /** Why declarations of the ruling deployments could not be applied. */
    List<String> problems = List.of();

    /** Whether the jobs may differ from what the live ruling deployments declare. */
    boolean outdated;

    /** The jobs that no ruling worker declares, with the {@link ApplicationRegistry#second} until which they stay. */
    final Map<JobName, Long> retireAfter = new HashMap<>();

    /** The methods that only some profiles of a version had. A new version that lacks one may still bring its profile. */
    final Set<String> profileMethods = new HashSet<>();

    /** The methods whose applied declarations have {@code tasks}. */
    Set<String> taskMethods = Set.of();

    private final Map<String, Worker> workers = new LinkedHashMap<>();
    private final Map<String, Set<Worker>> byDeployment = new LinkedHashMap<>();
    private final Map<String, OpenRun> runs = new LinkedHashMap<>();
    private final Map<String, Set<OpenRun>> byWorker = new HashMap<>(); // a claim outlives its worker's registration
    private final Map<String, Set<String>> orphanedByWorker = new HashMap<>(); // ids of runs whose jobs are deleted
    private final Map<JobName, Integer> unclaimed = new HashMap<>();

    Application(String name) {
        this.name = name;
    }

    boolean isEmpty() {
        return workers.isEmpty() && runs.isEmpty() && orphanedByWorker.isEmpty();
    }

    Collection<Worker> workers() {
        return workers.values();
    }

    Optional<Worker> worker(String id) {
        return Optional.ofNullable(workers.get(id));
    }

    /** One worker of each live deployment. */
    List<Worker> representatives() {
        return byDeployment.values().stream()
                .map(group -> group.iterator().next())
                .toList();
    }

    /** The copy of these declarations that live workers share. */
    Optional<Deployment> deployment(String digest) {
        return Optional.ofNullable(byDeployment.get(digest))
                .map(group -> group.iterator().next().deployment);
    }

    /** Says which live worker declares a job that is retired, as happens when two programs use one application name. */
    Optional<String> dispute(JobDefinition job) {
        return WorkerTarget.declaring(job)
                .filter(any -> WorkerTarget.isRetired(job))
                .flatMap(target -> representatives().stream()
                        .filter(worker -> worker.has(target.method()))
                        .findFirst())
                .map(worker -> "is retired, but worker " + worker.id + " ("
                        + (worker.deployment.version().isEmpty()
                                ? "no version"
                                : "version " + worker.deployment.version())
                        + ") still declares it. Stop that worker if it is outdated. If the newer deployment of " + name
                        + " is another program, give the newer one its own application name.");
    }

    Stream<String> disputes(Stream<JobDefinition> jobs) {
        return jobs.flatMap(job -> dispute(job).map(text -> "job " + job.name() + " " + text).stream());
    }

    boolean servesTasks(WorkerTarget target) {
        return workers.values().stream()
                .anyMatch(worker -> takesTasks(worker, target.method()) && worker.meets(target.demand()));
    }

    /** Once a method is declared for tasks, an older one of that name would ignore their payloads. */
    boolean takesTasks(Worker worker, String method) {
        return worker.takesTasks
                && worker.has(method)
                && (worker.deployment.taskMethods().contains(method) || !taskMethods.contains(method));
    }

    boolean canRun(Worker worker, OpenRun run) {
        return (run.isTask ? takesTasks(worker, run.method) : worker.has(run.method))
                && (worker.knowsPipelines || !run.needsPipelines)
                && (run.workspacePlace.isEmpty() || run.workspacePlace.equals(worker.workspacePlace));
    }

    boolean serves(OpenRun run) {
        return run.needsPipelines
                ? workers.values().stream().anyMatch(worker -> canRun(worker, run))
                : serves(run.method);
    }

    boolean serves(WorkerTarget target) {
        return target.demand() == WorkerTarget.Demand.NONE
                ? serves(target.method())
                : workers.values().stream()
                        .anyMatch(worker -> worker.has(target.method()) && worker.meets(target.demand()));
    }

    boolean serves(String method) {
        return byDeployment.values().stream()
                .anyMatch(group -> group.iterator().next().has(method));
    }

    void add(Worker worker) {
        workers.put(worker.id, worker);
        byDeployment
                .computeIfAbsent(worker.deployment.digest(), digest -> new LinkedHashSet<>())
                .add(worker);
    }

    void remove(Worker worker) {
        workers.remove(worker.id);
        removeFrom(byDeployment, worker.deployment.digest(), worker);
    }

    Collection<OpenRun> runs() {
        return runs.values();
    }

    Optional<OpenRun> run(String id) {
        return Optional.ofNullable(runs.get(id));
    }

    Set<OpenRun> claimedBy(String worker) {
        return byWorker.getOrDefault(worker, Set.of());
    }

    int unclaimed(JobName job) {
        return unclaimed.getOrDefault(job, 0);
    }

    int freeSlots(Worker worker) {
        return worker.slots
                - worker.offered
                - claimedBy(worker.id).size()
                - orphanedByWorker.getOrDefault(worker.id, Set.of()).size();
    }

    /** The workers that could begin a task of this method now. */
    List<Worker> readyFor(String method) {
        return workers.values().stream()
                .filter(worker -> takesTasks(worker, method) && !worker.missedOffer && freeSlots(worker) > 0)
                .toList();
    }

    /** @param ahead the methods of tasks that come first, beside the waiting runs */
    boolean hasRoomForTask(WorkerTarget target, Stream<String> ahead) {
        List<Worker> ready = readyFor(target.method()).stream()
                .filter(worker -> worker.meets(target.demand()))
                .toList();
        long slots = ready.stream().mapToLong(this::freeSlots).sum();
        List<String> first = ahead.toList();
        if (first.size() + waiting.size() < slots) { // spares each start a pass over all that wait
            return true;
        }
        Map<String, Boolean> competes = new HashMap<>();
        return Stream.concat(first.stream(), waiting.stream().map(run -> run.method))
                        .filter(other -> competes.computeIfAbsent(
                                other, any -> ready.stream().anyMatch(worker -> worker.has(other))))
                        .limit(slots)
                        .count()
                < slots;
    }

    void addOrphan(String worker, String run) {
        orphanedByWorker.computeIfAbsent(worker, any -> new HashSet<>()).add(run);
    }

    void clearOrphans(String worker) {
        orphanedByWorker.remove(worker);
    }

    void removeOrphan(String worker, String run) {
        orphanedByWorker.computeIfPresent(worker, (any, own) -> {
            own.remove(run);
            return own.isEmpty() ? null : own;
        });
    }

    void add(OpenRun run) {
        if (runs.put(run.id, run) != null) {
            throw new IllegalStateException("run " + run.id + " is open already");
        }
        waiting.add(run);
        unclaimed.merge(run.job, 1, Integer::sum);
    }

    void claim(OpenRun run, String worker) {
        stopOffering(run);
        run.claimedBy = Optional.of(worker);
        byWorker.computeIfAbsent(worker, id -> new LinkedHashSet<>()).add(run);
    }

    void remove(OpenRun run) {
        runs.remove(run.id);
        run.claimedBy.ifPresentOrElse(worker -> removeFrom(byWorker, worker, run), () -> stopOffering(run));
    }

    private void stopOffering(OpenRun run) {
        run.withdrawOffer();
        waiting.remove(run);
        unclaimed.computeIfPresent(run.job, (job, count) -> count == 1 ? null : count - 1);
    }

    private static <T> void removeFrom(Map<String, Set<T>> groups, String key, T member) {
        groups.computeIfPresent(key, (same, group) -> {
            group.remove(member);
            return group.isEmpty() ? null : group;
        });
    }
}
