package io.dkron.server;

import io.dkron.agent.node.LifeCycle;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.Job;
import io.dkron.server.cluster.ClusterPart;
import io.dkron.server.leader.StoreWriter;
import io.dkron.server.service.cluster.Readiness;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.ReadModel;
import io.dkron.server.store.StoreGuard;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides whether a server is ready: its vital threads make progress, it is a member, its store answers, there is a
 * leader, and its copy has caught up with the leader. The state of jobs never decides: a firing may wait for a worker
 * or a request, and a load balancer would keep both away from an unready server.
 */
final class ServerReadiness implements Readiness {
    /** A firing that is due for longer is delayed by something; before that, it is being handled. */
    private static final Duration IN_WORK = Duration.ofSeconds(5);

    private static final Duration MAX_COMMIT_TIME = Duration.ofSeconds(5);

    private final StoreGuard guard;
    private final StoreWriter writer;
    private final ClusterPart cluster;
    private final ReadModel model;
    private final InstantSource clock;
    private final LifeCycle life;
    private final Supplier<List<String>> stuck;
    private final Supplier<Optional<String>> behind;
    private final Supplier<Optional<String>> incomplete;
    private final Supplier<List<String>> pluginsDown;
    private final Supplier<Optional<String>> commandTrouble;
    private volatile boolean draining;

    /**
     * @param stuck vital threads that have ended or make no progress, a sentence each
     * @param behind why this server's copy may lack changes that clients were told are stored; empty if it has them all
     * @param incomplete why no server may lead on this store yet; empty unless a restore or migration is unfinished
     * @param pluginsDown plug-ins that have ended, a sentence each
     * @param commandTrouble why this node cannot start commands; it can still lead and answer requests
     */
    ServerReadiness(
            StoreGuard guard,
            StoreWriter writer,
            ClusterPart cluster,
            ReadModel model,
            InstantSource clock,
            LifeCycle life,
            Supplier<List<String>> stuck,
            Supplier<Optional<String>> behind,
            Supplier<Optional<String>> incomplete,
            Supplier<List<String>> pluginsDown,
            Supplier<Optional<String>> commandTrouble) {
        this.guard = guard;
        this.writer = writer;
        this.cluster = cluster;
        this.model = model;
        this.clock = clock;
        this.life = life;
        this.stuck = stuck;
        this.behind = behind;
        this.incomplete = incomplete;
        this.pluginsDown = pluginsDown;
        this.commandTrouble = commandTrouble;
    }

    void draining() {
        draining = true;
    }

    /** How many jobs have a firing that is overdue while this leader cannot record firings; 0 while it can. */
    long held() {
        return overdue().size();
    }

    /** 1 while the store answers, as far as calls and the election showed; else 0. */
    long storeUp() {
        return guard.trouble().isEmpty() && cluster.election().trouble().isEmpty() ? 1 : 0;
    }

    @Override
    public Optional<String> storeTrouble() {
        return guard.trouble();
    }

    @Override
    public List<String> reasons() {
        List<String> reasons = new ArrayList<>();
        if (stopping()) {
            reasons.add("the node stops");
        }
        reasons.addAll(stuck.get());
        reasons.addAll(pluginsDown.get());
        if (commitHangs()) {
            reasons.add("store: a commit has not finished for " + MAX_COMMIT_TIME.toSeconds() + " s");
        }
        reasons.addAll(reasonsToRefuseChanges());
        model.leader().flatMap(LeaderRecord::needsUpgrade).ifPresent(reasons::add);
        List<Instant> overdue = overdue();
        overdue.stream()
                .min(Instant::compareTo)
                .ifPresent(since -> reasons.add(overdue.size() + " firings are delayed, the oldest since " + since));
        return reasons;
    }

    @Override
    public List<String> reasonsToRefuseChanges() {
        List<String> reasons = new ArrayList<>();
        guard.trouble().ifPresent(why -> reasons.add("store: " + why));
        cluster.trouble().ifPresent(why -> reasons.add("cluster: " + why));
        Optional<String> tooMuch = model.tooMuch();
        tooMuch.ifPresent(reasons::add);
        incomplete
                .get()
                .or(this::leadership)
                .map(why -> "no leader: " + why)
                .or(() -> behind.get().map(why -> "copy: " + why))
                .filter(why -> !tooMuch.map(same -> "no leader: " + same).equals(Optional.of(why)))
                .ifPresent(reasons::add);
        if (!model.loaded() && tooMuch.isEmpty()) {
            reasons.add("the jobs are not read yet");
        }
        return reasons;
    }

    @Override
    public List<String> notices() {
        List<String> notices = new ArrayList<>(cluster.notices());
        commandTrouble.get().ifPresent(notices::add);
        return notices;
    }

    long commandsBlocked() {
        return commandTrouble.get().isPresent() ? 1 : 0;
    }

    /** Why there is no leader; empty if this server leads or knows the leader. */
    private Optional<String> leadership() {
        if (writer.eligible()) {
            return writer.trouble();
        }
        return cluster.election()
                .trouble()
                .or(() -> cluster.peers().leader().isPresent() ? Optional.empty() : writer.trouble());
    }

    @Override
    public boolean started() {
        return model.loaded();
    }

    @Override
    public boolean stopping() {
        return draining || life.state() == LifeCycle.State.STOPPING || life.state() == LifeCycle.State.STOPPED;
    }

    private boolean commitHangs() {
        return writer.eligible() && writer.commitExceeds(MAX_COMMIT_TIME);
    }

    private boolean stalled() {
        return !stuck.get().isEmpty()
                || commitHangs()
                || guard.trouble().isPresent()
                || writer.trouble().isPresent();
    }

    /** When the firings of a stalled leader were due, one for each job. Under a working one they wait on purpose. */
    private List<Instant> overdue() {
        if (!writer.eligible() || !stalled()) {
            return List.of();
        }
        Instant limit = clock.instant().minus(IN_WORK);
        List<Instant> overdue = new ArrayList<>();
        for (CatalogJob known : model.jobs().unordered()) {
            Job job = known.job();
            Instant next = job.state()
                    .next()
                    .filter(limit::isAfter)
                    .map(due -> due.plus(Jitter.delay(job.definition())))
                    .orElse(Instant.MAX);
            if (next.isBefore(limit)) {
                overdue.add(next);
            }
        }
        return overdue;
    }
}
