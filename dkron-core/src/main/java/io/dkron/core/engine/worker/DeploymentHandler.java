package io.dkron.core.engine.worker;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.limit.LimitUsage;
import io.dkron.core.limit.SharedLimit;
import io.dkron.core.problem.Problem;
import io.dkron.core.worker.Deployment;
import io.dkron.core.worker.DeploymentHistory;
import io.dkron.core.worker.WorkerRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides which deployment of an application rules: the newest that has a live worker. Live deployments that state the
 * same version, such as the profiles of one build, add the methods that no newer one has.
 */
final class DeploymentHandler {
    private static final SharedLimit MAX_APPLICATIONS = new SharedLimit("applications", 1_000, SharedLimit.Unit.COUNT);

    private final LeaderContext context;
    private final Writes writes;
    private final ChangeLog changes;
    private final JobDeclarer declarer;
    private final RetirementDelay retirements;
    private final SortedMap<String, DeploymentHistory> histories = new TreeMap<>();
    private final Set<String> inherited = new HashSet<>(); // an earlier leader chose their ruling version

    DeploymentHandler(
            LeaderContext context,
            Writes writes,
            ChangeLog changes,
            JobDeclarer declarer,
            RetirementDelay retirements) {
        this.context = context;
        this.writes = writes;
        this.changes = changes;
        this.declarer = declarer;
        this.retirements = retirements;
    }

    /** Takes the stored applications, and deletes those that have no job left. */
    void recover(Map<String, DeploymentHistory> stored) {
        stored.forEach((app, history) -> {
            if (declarer.jobsOf(app).isEmpty()) {
                writes.delete(StoredKinds.APPLICATIONS, app);
                writes.endStep();
            } else {
                histories.put(app, history);
                inherited.add(app);
            }
        });
    }

    /** Forgets the applications that have neither workers nor jobs, and the declarations of deleted jobs. */
    void forgetUnused(Predicate<String> isLive) {
        for (String app : List.copyOf(histories.keySet())) {
            if (!isLive.test(app)) {
                declarer.dropOrphans(app);
                if (declarer.jobsOf(app).isEmpty()) {
                    histories.remove(app);
                    inherited.remove(app);
                    writes.delete(StoredKinds.APPLICATIONS, app);
                    writes.endStep();
                }
            }
        }
    }

    Set<String> names() {
        return histories.keySet();
    }

    DeploymentHistory history(String app) {
        return histories.getOrDefault(app, DeploymentHistory.NONE);
    }

    /** For shared limits, the applications of a limited caller count together, since it can invent further ones. */
    static String holder(String app, Caller caller) {
        return caller.mayWork(app) && !caller.mayAlways(Role.WORK) ? caller.name() : "application " + app;
    }

    /** A known deployment is never refused: its workers are running, and only register with a new leader. */
    Optional<Outcome> refuse(String app, Deployment deployment, Caller caller) {
        if (history(app).rank(deployment.digest()) >= 0) {
            return Optional.empty();
        }
        Optional<String> full = MAX_APPLICATIONS.refusal(
                LimitUsage.count(
                        histories.keySet(),
                        known -> caller.mayWork(known) ? caller.name() : holder(known, caller),
                        any -> 1),
                caller.name(),
                1,
                caller);
        if (full.isPresent() && !histories.containsKey(app)) {
            return full.map(Outcome.CapacityExceeded::new);
        }
        List<Problem> problems = deployment.jobs().stream()
                .flatMap(job -> Stream.concat(declarer.conflicts(job).stream(), foreignNames(app, job))
                        .map(problem -> new Problem("jobs", "job " + job.name() + ": " + JobDeclarer.text(problem))))
                .toList();
        return problems.isEmpty() ? Optional.empty() : Optional.of(new Outcome.Invalid(problems));
    }

    /** The names that {@code billing} newly declares within those of {@code billing-eu}. */
    private Stream<Problem> foreignNames(String app, JobDefinition declared) {
        Optional<JobDefinition> stored = declarer.owned(declared);
        Set<String> usedPools =
                stored.map(job -> job.get(JobFields.POOLS).keySet()).orElse(Set.of());
        return Stream.concat(
                foreign(app, "name", declared.name().value()).filter(any -> stored.isEmpty()),
                declared.get(JobFields.POOLS).keySet().stream()
                        .filter(pool -> !usedPools.contains(pool))
                        .flatMap(pool -> foreign(app, "pools." + pool, pool + "-")));
    }

    private Stream<Problem> foreign(String app, String field, String name) {
        return IntStream.range(app.length() + 1, name.length())
                .filter(end -> name.charAt(end) == '-')
                .mapToObj(end -> name.substring(0, end))
                .filter(histories::containsKey)
                .map(owner -> new Problem(field, "is among the names of the application " + owner));
    }

    /** Returns whether the worker's declarations apply. */
    boolean registered(Application app, Worker worker, Instant now) {
        app.taskMethods = declarer.taskMethods(app.name);
        DeploymentHistory history = history(app.name);
        int rank = history.rank(worker.deployment.digest());
        if (rank < 0 || rank >= history.rank(history.ruling())) {
            rule(app, worker, now);
        } else {
            if (history.applies(worker.deployment)) {
                apply(app, worker, now);
            }
            review(app, now);
        }
        return history(app.name).applies(worker.deployment);
    }

    /** Why declarations of this deployment do not apply, for the log of its worker. */
    List<String> problems(Application app, Deployment deployment) {
        return history(app.name).applies(deployment)
                ? app.problems
                : app.disputes(deployment.jobs().stream().flatMap(job -> declarer.owned(job).stream()))
                        .toList();
    }

    /** The deployment has lost its last worker. */
    void ended(Application app, Deployment deployment) {
        app.outdated |= history(app.name).applies(deployment)
                || !Collections.disjoint(app.profileMethods, deployment.methods());
    }

    /** Follows workers that are gone: rolls back, and retires jobs. Call it each second, and when one has left. */
    void review(Application app, Instant now) {
        if (app.workers().isEmpty()) {
            app.retireAfter.clear();
            return;
        }
        if (mayBeUnheard(app, now)) {
            return;
        }
        if (app.outdated || app.deployment(history(app.name).ruling()).isEmpty()) {
            rule(app, newestFirst(app).findFirst().orElseThrow(), now);
        } else if (!app.retireAfter.isEmpty()) {
            retireExpired(app, rulingWorkers(app).get(0), now);
        }
    }

    /** Tries again to apply what could not be applied. */
    void retry(Application app, Instant now) {
        if (!app.problems.isEmpty()) {
            rulingWorkers(app).stream().findFirst().ifPresent(worker -> apply(app, worker, now));
        }
    }

    /** Whether workers of an earlier leader may still be looking for this one. */
    private boolean mayBeUnheard(Application app, Instant now) {
        return inherited.contains(app.name)
                && now.isBefore(context.electedAt().plus(context.settings().lostAfter()));
    }

    private Stream<Worker> newestFirst(Application app) {
        DeploymentHistory history = history(app.name);
        return app.representatives().stream()
                .sorted(Comparator.comparingInt(worker -> -history.rank(worker.deployment.digest())));
    }

    /** One worker of each live deployment that applies, the newest first. */
    private List<Worker> rulingWorkers(Application app) {
        return newestFirst(app)
                .filter(worker -> history(app.name).applies(worker.deployment))
                .toList();
    }

    private void rule(Application app, Worker worker, Instant now) {
        DeploymentHistory before = history(app.name);
        Deployment deployment = worker.deployment;
        boolean replaces = !before.applies(deployment);
        if (replaces) {
            inherited.remove(app.name);
        }
        if (!before.ruling().equals(deployment.digest())) {
            int rank = before.rank(deployment.digest());
            String action = rank >= 0 && rank < before.rank(before.ruling()) ? "rolled back" : "deployed";
            histories.put(app.name, before.ruledBy(deployment, now));
            writes.put(StoredKinds.APPLICATIONS, app.name, history(app.name));
            changes.note(cause(app, worker, now), new Subject("application", app.name), action, deployment.version());
            writes.info("application " + action + " app=" + app.name + " worker=" + worker.id);
            writes.endStep();
        }
        apply(app, worker, now);
        if (replaces || deployment.version().isEmpty()) {
            for (JobName job : undeclared(app, deployment.version().isEmpty() ? Set.of() : app.profileMethods)) {
                writes.info("job retired, its method was removed job=" + job);
                declarer.retire(job, changes.of(cause(app, worker, now)), now);
            }
        }
    }

    /**
     * Applies the newest live declaration of each method, and starts the delay for jobs that have none. A deployment
     * contains the parents of its jobs, so in this order parents come first, and there is no cycle.
     *
     * @param trigger stands for its own deployment in the audit log
     */
    private void apply(Application app, Worker trigger, Instant now) {
        declarer.dropOrphans(app.name);
        app.outdated = false;
        Set<JobName> seen = new HashSet<>();
        List<String> problems = new ArrayList<>();
        for (Worker ruling : rulingWorkers(app)) {
            String digest = ruling.deployment.digest();
            Worker worker = digest.equals(trigger.deployment.digest()) ? trigger : ruling;
            List<JobDefinition> changed = new ArrayList<>(worker.deployment.jobs());
            changed.removeIf(job -> !seen.add(job.name()) || declarer.isApplied(app.name, job));
            if (mayBeUnheard(app, now) && !digest.equals(history(app.name).ruling())) {
                app.outdated |= changed.removeIf(declarer::isActive); // a newer deployment may have written them
            }
            problems.addAll(declarer.apply(
                    app.name,
                    changed,
                    dueSince(app, now),
                    worker.registration.caller(),
                    changes.of(cause(app, worker, now)),
                    now));
        }
        if (!problems.isEmpty() && !problems.equals(app.problems)) {
            writes.warn("declarations not applied, see dkron app list app=" + app.name + " jobs=" + problems.size());
        }
        app.problems = List.copyOf(problems);
        app.taskMethods = declarer.taskMethods(app.name);
        noteProfileMethods(app);
        retireExpired(app, trigger, now);
    }

    /** From when the ruling version's jobs should have run. What was due before a restore may have (protocol P14). */
    private Instant dueSince(Application app, Instant now) {
        Instant since = history(app.name).since().orElse(now);
        return context.restoredAt().filter(since::isBefore).orElse(since);
    }

    private void noteProfileMethods(Application app) {
        List<Worker> ruling = rulingWorkers(app);
        ruling.stream()
                .flatMap(worker -> worker.deployment.methods().stream())
                .filter(method -> !ruling.stream().allMatch(worker -> worker.has(method)))
                .forEach(app.profileMethods::add);
    }

    private void retireExpired(Application app, Worker worker, Instant now) {
        // A profile keeps its jobs while it still runs an older version.
        Set<String> served = new HashSet<>();
        app.representatives().forEach(live -> served.addAll(live.deployment.methods()));
        served.retainAll(app.profileMethods);
        for (JobName job : retirements.expired(app, undeclared(app, served), now)) {
            writes.warn("job retired, the workers that declared it are gone job=" + job);
            declarer.retire(job, changes.of(cause(app, worker, now)), now);
        }
    }

    private List<JobName> undeclared(Application app, Set<String> kept) {
        Set<String> methods = new HashSet<>(kept);
        rulingWorkers(app).forEach(worker -> methods.addAll(worker.deployment.methods()));
        return declarer.undeclared(app.name, methods);
    }

    private static Event.Command cause(Application app, Worker worker, Instant now) {
        return new Event.Work(
                now, worker.registration, WorkerRequest.parse(WorkerRequest.Kind.DESCRIBE, app.name, "", Map.of()));
    }
}
