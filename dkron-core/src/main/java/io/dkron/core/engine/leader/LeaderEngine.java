package io.dkron.core.engine.leader;

import io.dkron.core.cluster.Progress;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Engine;
import io.dkron.core.engine.EngineSettings;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.WorkFailedException;
import io.dkron.core.engine.firing.ClockRules;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Quarantine;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.Timetable;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.store.Layout;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The engine: begins and ends leaderships, and answers the requests that are open when one ends. */
public final class LeaderEngine implements Engine {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final Duration AGAIN_WITHIN = Duration.ofSeconds(5); // clients wait at least as long

    private final EngineSettings settings;
    private final Layout layout;
    private final Timetable.Factory timetables;
    private final RandomGenerator random;
    private final Supplier<String> uids;
    private final Members members;
    private final Map<String, List<Event.Command>> open = new LinkedHashMap<>(); // requests without an answer, by id
    private List<Event.Command> again = List.of(); // requests that the next leadership decides again
    private final Rollback rollback = new Rollback();
    private final FaultTracker faults = new FaultTracker();
    private Quarantine quarantine = new Quarantine(List.of(), owner -> {});
    private Optional<Leadership> leadership = Optional.empty();
    private Optional<Instant> wake = Optional.empty();
    private Instant latest = Instant.MIN; // the newest time of a leadership that this node has not lost since
    private Optional<MissedFirings.Reason> openGap = Optional.empty(); // for the next takeover
    private long sequence;
    private long tickets;
    private int outbox;

    /**
     * An engine that leads nothing yet.
     *
     * @param random chooses targets and spreads retries
     * @param uids random texts, never the same twice
     */
    public LeaderEngine(
            EngineSettings settings,
            Layout layout,
            Timetable.Factory timetables,
            RandomGenerator random,
            Supplier<String> uids) {
        this.settings = settings;
        this.layout = layout;
        this.timetables = timetables;
        this.random = random;
        this.uids = uids;
        this.members = new Members();
    }

    @Override
    public List<Effect> step(Event event) {
        try {
            List<Effect> effects = decide(event);
            if (event instanceof Event.Elected || event instanceof Event.Deposed) {
                openGap = Optional.empty();
            }
            return effects;
        } catch (WorkFailedException e) {
            boolean contained = e.owner()
                    .map(owner ->
                            faults.failed(owner, versionOf(owner.job(), event), e.getCause(), quarantine, event.now()))
                    .orElse(true);
            // A takeover that failed hands on its gap, or the next one would not know of a rollback (protocol P14).
            openGap = Optional.of(
                    event instanceof Event.Elected elected
                            ? claimedGap(elected.takeover())
                            : MissedFirings.Reason.MISFIRE);
            leadership = Optional.empty(); // the step may have changed half of its state
            wake = Optional.empty();
            open.clear();
            again = List.of();
            throw contained ? e : new IllegalStateException("the quarantine does not contain this failure", e);
        }
    }

    private MissedFirings.Reason claimedGap(Takeover takeover) {
        return openGap.filter(any -> takeover.claimedGap() == MissedFirings.Reason.STORE)
                .orElse(takeover.claimedGap());
    }

    private String versionOf(JobName job, Event failed) {
        return failed instanceof Event.Elected elected
                ? FaultTracker.versions(elected.takeover()).getOrDefault(job, "")
                : leadership.flatMap(now -> now.versionOf(job)).orElse("");
    }

    private List<Effect> decide(Event event) {
        List<Effect> effects = new ArrayList<>();
        switch (event) {
            case Event.Elected elected -> elected(elected, effects);
            case Event.Deposed deposed -> {
                lose("this node no longer leads: " + deposed.reason(), effects);
                effects.addAll(rollback.givenUp(deposed.reason()));
            }
            case Event.RolledBack back -> {
                lose(back.what().reason(), effects);
                effects.addAll(rollback.givenUp("the store went back in time again"));
                effects.add(rollback.found(back));
            }
            case Event.AcceptRollback accept -> {
                effects.add(rollback.accept(accept));
                return effects;
            }
            case Event.CommitLost lost when leadership.isPresent() -> lost(lost, effects);
            case Event.Members now -> {
                Set<String> changed = members.replace(now.members());
                leadership.ifPresent(l -> l.membersChanged(changed, event.now()));
            }
            default -> {}
        }
        if (leadership.isPresent() && ClockRules.isStep(Duration.between(event.now(), latest))) {
            setBack(effects);
        }
        if (leadership.isPresent()) {
            latest = later(latest, event.now());
            led(leadership.get(), event, effects);
        } else if (event instanceof Event.Command asked) {
            effects.add(new Effect.Answer(asked.request().id(), new Outcome.NoLeader(RETRY_AFTER)));
        }
        return effects;
    }

    /** How many executions run on the node, or may still run there; 0 unless this engine leads. */
    public int load(String node) {
        return leadership.map(now -> now.load(node)).orElse(0);
    }

    /** What holds each queued run back, by its id. The simulation compares it with what readers derive from the store. */
    public Map<String, Set<WaitReason>> waitReasons() {
        return leadership.map(Leadership::waitReasons).orElse(Map.of());
    }

    /** All timers in memory are by the old time. A takeover builds them anew from the store (protocol P17). */
    private void setBack(List<Effect> effects) {
        String reason = "the clock was set back";
        Progress seen = leadership.orElseThrow().progress();
        end(reason, effects);
        effects.add(new Effect.Reload(reason, seen, false));
    }

    private static Instant later(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }

    private void led(Leadership now, Event event, List<Effect> effects) {
        switch (event) {
            case Event.Committed done -> {
                effects.addAll(now.committed(done));
                Optional<Effect.Reload> unproven = reload(effects);
                if (unproven.isPresent()) { // the store lost a term, or frozen runs need a takeover: do nothing more
                    answered(effects);
                    lose(unproven.get().reason(), effects);
                    openGap = unproven.filter(Effect.Reload::atOnce).map(any -> MissedFirings.Reason.MISFIRE);
                    return;
                }
            }
            case Event.Started started -> now.started(started).ifPresent(effects::add);
            case Event.Command asked -> ask(now, asked, event.now());
            default -> now.handle(event);
        }
        now.elapse(event.now());
        List<Effect> flushed = now.flush(sequence + 1, event.now());
        if (flushed.stream().anyMatch(e -> e instanceof Effect.Commit)) {
            sequence++;
        }
        effects.addAll(flushed);
        showOutbox(now.outboxSize(), effects);
        answered(effects);
        if (event instanceof Event.Tick) {
            wake = Optional.empty(); // this tick answers the wish, even if it came too early
        }
        wake(now, effects);
    }

    private static Optional<Effect.Reload> reload(List<Effect> effects) {
        return effects.stream()
                .filter(e -> e instanceof Effect.Reload)
                .map(e -> (Effect.Reload) e)
                .findFirst();
    }

    private void ask(Leadership now, Event.Command asked, Instant at) {
        open.computeIfAbsent(asked.request().id(), id -> new ArrayList<>()).add(asked);
        try {
            now.ask(asked, at);
        } catch (RuntimeException | StackOverflowError e) {
            throw WorkFailedException.of(Optional.empty(), e);
        }
    }

    /** The batch is not stored, or its outcome is unknown: drops the state in memory, and reads the store again. */
    private void lost(Event.CommitLost event, List<Effect> effects) {
        Optional<JobName> foreign = event.refused().flatMap(layout.keys()::jobOf);
        if (foreign.isPresent()) { // certainly not stored, and this node still leads (protocol P21)
            again = open.values().stream().flatMap(List::stream).toList();
            open.clear();
            effects.add(new Effect.Log(
                    System.Logger.Level.WARNING,
                    "foreign write job=" + foreign.get()
                            + ", the job is read again, and open requests are decided again"));
        }
        Progress seen = leadership.orElseThrow().progress();
        end(event.reason(), effects);
        effects.add(new Effect.Reload(event.reason(), seen, false));
    }

    /** Decides the requests again that failed because another writer changed a job. */
    private void askAgain(Leadership begun, Instant now, List<Effect> effects) {
        List<Event.Command> kept = again;
        again = List.of();
        for (Event.Command asked : kept) {
            if (Duration.between(asked.now(), now).abs().compareTo(AGAIN_WITHIN) > 0) {
                effects.add(unavailable(asked, "the store took too long"));
            } else {
                ask(begun, asked, now);
            }
        }
    }

    private static Effect unavailable(Event.Command asked, String reason) {
        String id = asked.request().id();
        return new Effect.Answer(id, new Outcome.Unavailable(id, reason));
    }

    private void elected(Event.Elected event, List<Effect> effects) {
        end("the leadership began anew", effects);
        Takeover takeover = event.takeover();
        LeaderContext context = new LeaderContext(
                settings,
                layout,
                random,
                takeover.record().fence(),
                event.now(),
                takeover.gap() == MissedFirings.Reason.ROLLBACK ? takeover.gap() : claimedGap(takeover),
                claimedGap(takeover) == MissedFirings.Reason.ROLLBACK,
                takeover.restoredAt());
        quarantine = faults.quarantine(takeover, event.now());
        Leadership begun = new Leadership(context, takeover, quarantine, members, timetables, uids, () -> ++tickets);
        leadership = Optional.of(begun);
        effects.add(begun.publishAll());
        effects.addAll(rollback.over(begun.progress()));
        Duration back =
                Duration.between(event.now(), later(latest, takeover.record().beat()));
        latest = event.now();
        begun.recover(
                takeover, new ClockRules(back, event.now(), takeover.record().term()));
        askAgain(begun, event.now(), effects);
    }

    /** This node no longer leads. Nobody knows whether the open requests are done (protocol P16). */
    private void lose(String reason, List<Effect> effects) {
        end(reason, effects);
        latest = Instant.MIN;
        again.forEach(asked -> effects.add(unavailable(asked, reason)));
        again = List.of();
    }

    private void showOutbox(int size, List<Effect> effects) {
        if (size != outbox) {
            outbox = size;
            effects.add(new Effect.OutboxSize(size));
        }
    }

    private void end(String reason, List<Effect> effects) {
        leadership = Optional.empty();
        wake = Optional.empty();
        open.values().forEach(all -> all.forEach(asked -> effects.add(unavailable(asked, reason))));
        open.clear();
        showOutbox(0, effects); // as far as this node knows
    }

    private void answered(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Answer answer) {
                open.computeIfPresent(answer.requestId(), (id, all) -> {
                    all.remove(0);
                    return all.isEmpty() ? null : all;
                });
            }
        }
    }

    private void wake(Leadership now, List<Effect> effects) {
        Optional<Instant> at = now.wakeAt();
        if (at.isPresent() && !at.equals(wake)) {
            effects.add(new Effect.WakeAt(at.get()));
        }
        wake = at;
    }
}
