package io.dkron.server;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.node.LifeCycle;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.job.Jitter;
import io.dkron.core.job.Job;
import io.dkron.server.cluster.ClusterPart;
import io.dkron.server.leader.StoreWriter;
import io.dkron.server.service.CatalogJob;
import io.dkron.server.service.ReadModel;
import io.dkron.server.service.Readiness;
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
 * leader, and its copy has caught up with the leader. If it leads itself, no due firing may be delayed.
 */
final class ServerReadiness implements Readiness {
    /** A firing that is due for longer is delayed by something; before that, it is being handled. */
    private static final Duration IN_WORK = Duration.ofSeconds(5);

    private final StoreGuard guard;
    private final StoreWriter writer;
    private final ClusterPart cluster;
    private final ReadModel model;
    private final InstantSource clock;
    private final LifeCycle life;
    private final Supplier<List<String>> stuck;
    private final Supplier<Optional<String>> behind;
    private final Supplier<Optional<String>> incomplete;
    private final String region;
    private volatile boolean draining;

    /**
     * @param stuck vital threads that have ended or make no progress, a sentence each
     * @param behind why this server's copy may lack changes that clients were told are stored; empty if it has them all
     * @param incomplete why no server may lead on this store yet; empty unless a restore or migration is unfinished
     * @param region see {@link TargetSelector}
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
            String region) {
        this.guard = guard;
        this.writer = writer;
        this.cluster = cluster;
        this.model = model;
        this.clock = clock;
        this.life = life;
        this.stuck = stuck;
        this.behind = behind;
        this.incomplete = incomplete;
        this.region = region;
    }

    void draining() {
        draining = true;
    }

    /** How many jobs have a firing that is due but delayed. */
    long held() {
        return writer.eligible() ? overdue().size() : 0;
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
        reasons.addAll(reasonsToRefuseChanges());
        model.leader().flatMap(LeaderRecord::needsUpgrade).ifPresent(reasons::add);
        List<Instant> overdue = writer.eligible() ? overdue() : List.of();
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
        return cluster.notices();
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

    /** When delayed firings were due, one for each job. Those that wait for their nodes do not count. */
    private List<Instant> overdue() {
        Instant limit = clock.instant().minus(IN_WORK);
        List<Member> members = cluster.peers().all().stream().map(Peer::outlook).toList();
        List<Instant> overdue = new ArrayList<>();
        boolean anyAway = members.stream().anyMatch(Member::away);
        for (CatalogJob known : model.jobs().unordered()) {
            Job job = known.job();
            Instant next = job.state()
                    .next()
                    .filter(limit::isAfter)
                    .map(due -> due.plus(Jitter.delay(job.definition())))
                    .orElse(Instant.MAX);
            if (next.isBefore(limit)
                    && !(anyAway && TargetSelector.allAway(job.definition().tags(), members, region))) {
                overdue.add(next);
            }
        }
        return overdue;
    }
}
