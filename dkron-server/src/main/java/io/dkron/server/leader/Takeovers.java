package io.dkron.server.leader;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.Progress;
import io.dkron.core.engine.Claim;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import io.dkron.server.service.model.ReadModel;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Takes the leadership in the store. Runs on the store writer's thread. */
public final class Takeovers implements StoreWriter.Taking {
    private static final Logger LOG = System.getLogger(Takeovers.class.getName());

    private final Store store;
    private final Layout layout;
    private final String node;
    private final InstantSource clock;
    private final Consumer<LeaderRecord> beforeMigration;
    private final RateLimitedLog successes = new RateLimitedLog(System::nanoTime);
    private final Election election;
    private final Supplier<Optional<String>> cluster;
    private volatile boolean othersLed;
    private volatile Optional<LeaderRecord> lead = Optional.empty();
    private final Supplier<Optional<Fence>> agent;
    private final ReadModel jobs;
    private volatile Progress seen = Progress.NONE;
    private volatile boolean accepted;
    private volatile Optional<String> refused = Optional.empty();
    private boolean led;

    /**
     * @param election says from which leader this node may take over
     * @param cluster id of the cluster that the servers agreed on; empty if only the store knows it
     * @param jobs the jobs in memory; a server that lacks the memory for them does not lead
     * @param agent the highest fence that this node's agent has seen
     * @param beforeMigration see {@link MigrationGate}
     */
    public Takeovers(
            Store store,
            Election election,
            Layout layout,
            String node,
            Supplier<Optional<String>> cluster,
            Supplier<Optional<Fence>> agent,
            ReadModel jobs,
            InstantSource clock,
            Consumer<LeaderRecord> beforeMigration) {
        this.store = store;
        this.election = election;
        this.layout = layout;
        this.node = node;
        this.cluster = cluster;
        this.agent = agent;
        this.jobs = jobs;
        this.clock = clock;
        this.beforeMigration = beforeMigration;
    }

    /** Another node led, or none could, while this node ran. This is recorded as the reason if firings were missed. */
    public void othersLed() {
        othersLed = true;
    }

    /**
     * The engine wants another takeover. Remembers what the engine knows of the store, for this one and all later ones
     * (protocol P14).
     */
    public void reload(Effect.Reload effect) {
        seen = seen.max(effect.seen());
        accepted = accepted || effect.accepted();
    }

    /** Why this node does not lead, if the store went back in time; otherwise empty. */
    @Override
    public Optional<String> refused() {
        return refused;
    }

    /** The leader record of this node's newest leadership; empty before the first. */
    public Optional<LeaderRecord> lead() {
        return lead;
    }

    /** This node's claim to the next term. Call it on the store writer's thread. */
    public Claim claim() {
        return Claim.of(node, gap())
                .in(cluster.get())
                .after(election::follows)
                .seen(agent.get().map(Progress::of).orElse(Progress.NONE))
                .seen(lead.map(Progress::of).orElse(Progress.NONE))
                .seen(seen)
                .knowing(jobs::known);
    }

    /** See {@link Election#nonce}. */
    public String nonce() {
        return election.nonce();
    }

    @Override
    public Function<Instant, Event> take() {
        jobs.tooMuch().ifPresent(why -> {
            throw new StoreException(why);
        });
        Claim claim = claim();
        Takeover.Result result = TakeoverAttempt.run(
                store, layout, accepted ? claim.accept() : claim, election::nonce, clock.instant(), beforeMigration);
        return switch (result) {
            case Takeover.Result.Taken taken -> {
                led = true;
                accepted = false;
                refused = Optional.empty();
                othersLed = false;
                Takeover takeover = taken.takeover();
                lead = Optional.of(takeover.record());
                successes.write(
                        "takeover",
                        omitted -> LOG.log(
                                Level.INFO,
                                "leadership taken node={0} term={1} jobs={2} unfinished={3} zone={4}",
                                node,
                                Long.toString(takeover.record().term()),
                                Integer.toString(takeover.jobs().size()),
                                Integer.toString(takeover.executions().size()),
                                ZoneId.systemDefault()));
                yield now -> new Event.Elected(now, takeover);
            }
            case Takeover.Result.RolledBack back -> {
                refused = Optional.of(back.reason());
                yield now -> new Event.RolledBack(now, back);
            }
            case Takeover.Result.Contended contended ->
                throw new StoreWriter.OvertakenException("another node took the leadership at the same time"
                        + contended.by().map(by -> ": " + by.node()).orElse(""));
            case Takeover.Result.Failed(String reason) -> throw new StoreException(reason);
        };
    }

    /**
     * Why firings were missed before this takeover. If no other node led meanwhile, this server was down before its
     * first leadership; later, the store had failed.
     */
    private MissedFirings.Reason gap() {
        if (othersLed) {
            return MissedFirings.Reason.NO_LEADER;
        }
        return led ? MissedFirings.Reason.STORE : MissedFirings.Reason.DOWN;
    }
}
