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
import io.dkron.core.limit.LimitUsage;
import io.dkron.core.limit.SharedLimit;
import io.dkron.core.problem.Problem;
import io.dkron.core.worker.Deployment;
import io.dkron.core.worker.DeploymentHistory;
import io.dkron.core.worker.WorkerRequest;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides which deployment of an application rules: the newest that has a live worker. */
final class DeploymentHandler {
    private static final SharedLimit MAX_APPLICATIONS = new SharedLimit("applications", 1_000, SharedLimit.Unit.COUNT);

    private final LeaderContext context;
    private final Writes writes;
    private final ChangeLog changes;
    private final JobDeclarer declarer;
    private final SortedMap<String, DeploymentHistory> histories = new TreeMap<>();
    private final Set<String> inherited = new HashSet<>(); // an earlier leader chose their ruling deployment

    DeploymentHandler(LeaderContext context, Writes writes, ChangeLog changes, JobDeclarer declarer) {
        this.context = context;
        this.writes = writes;
        this.changes = changes;
        this.declarer = declarer;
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

    /** Returns whether the worker's deployment rules. */
    boolean registered(Application app, Worker worker, Instant now) {
        DeploymentHistory history = history(app.name);
        int rank = history.rank(worker.deployment.digest());
        if (rank < 0 || rank >= history.rank(history.ruling())) {
            rule(app, worker, now);
        } else {
            rollBackIfDue(app, now);
        }
        return history(app.name).ruling().equals(worker.deployment.digest());
    }

    /** Lets an older deployment rule if the ruling one has no worker left. */
    void rollBackIfDue(Application app, Instant now) {
        DeploymentHistory history = history(app.name);
        boolean mayBeUnheard = inherited.contains(app.name)
                && now.isBefore(context.electedAt().plus(context.settings().lostAfter()));
        if (!mayBeUnheard && app.deployment(history.ruling()).isEmpty()) {
            app.representatives().stream()
                    .max(Comparator.comparingInt(worker -> history.rank(worker.deployment.digest())))
                    .ifPresent(worker -> rule(app, worker, now));
        }
    }

    /** Tries again to apply what could not be applied. */
    void retry(Application app, Instant now) {
        String ruling = history(app.name).ruling();
        app.representatives().stream()
                .filter(worker ->
                        !app.problems.isEmpty() && worker.deployment.digest().equals(ruling))
                .forEach(worker -> rule(app, worker, now));
    }

    private void rule(Application app, Worker worker, Instant now) {
        Event.Command cause = new Event.Work(
                now, worker.registration, WorkerRequest.parse(WorkerRequest.Kind.DESCRIBE, app.name, "", Map.of()));
        DeploymentHistory before = history(app.name);
        Deployment deployment = worker.deployment;
        if (!before.ruling().equals(deployment.digest())) {
            int rank = before.rank(deployment.digest());
            String action = rank >= 0 && rank < before.rank(before.ruling()) ? "rolled back" : "deployed";
            histories.put(app.name, before.ruledBy(deployment));
            inherited.remove(app.name);
            writes.put(StoredKinds.APPLICATIONS, app.name, history(app.name));
            changes.note(cause, new Subject("application", app.name), action, deployment.version());
            writes.info("application " + action + " app=" + app.name + " worker=" + worker.id);
            writes.endStep();
        }
        List<String> problems =
                declarer.apply(app.name, deployment, worker.registration.caller(), changes.of(cause), now);
        if (!problems.isEmpty() && !problems.equals(app.problems)) {
            writes.warn("declarations not applied, see dkron app list app=" + app.name + " jobs=" + problems.size());
        }
        app.problems = List.copyOf(problems);
    }
}
