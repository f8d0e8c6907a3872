package io.dkron.agent.gossip;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jgroups.stack.IpAddress;

/**
 * Finds members that are gone. It sends heartbeats to the watched ones on a thread of its own, has others try when one
 * does not answer, and reports the member when that did not help either. Time in which this node itself was paused, or
 * did not get a processor, does not count against the others.
 */
final class Heartbeats implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Heartbeats.class.getName());
    static final int HELPERS = 3;
    private static final int TIMEOUTS_OF_A_DOUBT = 3;

    private final GossipTiming timing;
    private final Links links;
    private final GossipRuntime runtime;
    private final Map<String, Long> heard = new ConcurrentHashMap<>();
    private final Map<String, Doubt> doubts = new ConcurrentHashMap<>();
    private final Map<String, Long> lost = new ConcurrentHashMap<>();
    private final Map<String, Map<IpAddress, Long>> askers = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread;
    private volatile List<MemberRecord> watched = List.of();
    private volatile List<MemberRecord> helpers = List.of();
    private long lastBeat;

    private record Doubt(MemberRecord member, long since) {}

    /** Sends the messages of heartbeats, and takes their verdict. */
    interface Links {
        void ping(MemberRecord target);

        void ask(MemberRecord helper, MemberRecord target);

        void answered(IpAddress asker, MemberRecord target);

        void failed(MemberRecord member, String cause);
    }

    Heartbeats(GossipTiming timing, Links links, GossipRuntime runtime) {
        this.timing = timing;
        this.links = links;
        this.runtime = runtime;
        this.thread = runtime.threads().apply("dkron-gossip-heartbeat");
        this.lastBeat = runtime.now();
    }

    void start() {
        long probe = timing.probe().toNanos();
        thread.scheduleWithFixedDelay(this::beat, runtime.random().nextLong(probe), probe, TimeUnit.NANOSECONDS);
    }

    /** The members changed. @param newHelpers are asked to try a member that does not answer */
    void watch(List<MemberRecord> newWatched, List<MemberRecord> newHelpers) {
        long now = runtime.now();
        List<MemberRecord> before = watched;
        newWatched.stream()
                .filter(e -> before.stream().noneMatch(e::sameProcess))
                .forEach(e -> heard.put(e.id(), now));
        helpers = newHelpers;
        watched = newWatched;
    }

    /** A member failed or left. If it comes back, its silence until then does not count. */
    void forget(MemberRecord member) {
        heard.remove(member.id());
        doubts.remove(member.id());
        lost.remove(member.id());
    }

    /** A sign of life of a member, of the process that is known. */
    void heard(MemberRecord member) {
        heard.put(member.id(), runtime.now());
        lost.remove(member.id());
        Map<IpAddress, Long> asked = askers.remove(member.id());
        if (asked != null) {
            asked.keySet().forEach(asker -> links.answered(asker, member));
        }
    }

    /** Somebody doubts that a member is alive: asks it now, and watches it for a while. */
    void doubt(MemberRecord member) {
        doubts.putIfAbsent(member.id(), new Doubt(member, runtime.now()));
        links.ping(member);
    }

    /** Another member wants to know whether {@code target} is alive. */
    void askFor(MemberRecord target, IpAddress asker) {
        askers.computeIfAbsent(target.id(), id -> new ConcurrentHashMap<>()).put(asker, runtime.now());
        links.ping(target);
    }

    /** Whether its last sign of life is so recent that it outweighs what others say. */
    boolean heardLately(MemberRecord member) {
        Long at = heard.get(member.id());
        return at != null && runtime.now() - at < timing.timeout().toNanos() / 2;
    }

    /** The connection to a member broke, or somebody says that it is gone: it is, if nobody listens at its address. */
    void suspect(MemberRecord member) {
        lost.put(member.id(), runtime.now());
        doubt(member);
    }

    /** Nobody listens where a member was: with its connection lost just before, that is its end. */
    void nobodyAt(MemberRecord member) {
        Long since = lost.get(member.id());
        if (since != null && runtime.now() - since < timing.timeout().toNanos()) {
            lost.remove(member.id());
            links.failed(member, "its connection closed, and nothing listens at its address");
        }
    }

    private void beat() {
        try {
            round();
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "heartbeat round failed", e); // the next one must come
        }
    }

    /** Asks and judges each member once; one thread at a time. */
    void round() {
        long now = runtime.now();
        long late = now - lastBeat - timing.probe().toNanos();
        lastBeat = now;
        if (late > 0) {
            heard.replaceAll((id, at) -> Math.min(now, at + late));
            doubts.replaceAll((id, doubt) -> new Doubt(doubt.member(), Math.min(now, doubt.since() + late)));
        }
        long remembered = timing.timeout().toNanos() * TIMEOUTS_OF_A_DOUBT;
        doubts.values().removeIf(doubt -> now - doubt.since() > remembered);
        heard.values().removeIf(at -> now - at > remembered);
        askers.values()
                .removeIf(asked -> asked.values().stream()
                        .allMatch(at -> now - at > timing.timeout().toNanos()));
        List<MemberRecord> always = watched;
        for (MemberRecord member : always) {
            check(member, now - heard.computeIfAbsent(member.id(), id -> now));
        }
        for (Doubt doubt : doubts.values()) {
            MemberRecord member = doubt.member();
            long since = doubt.since();
            if (always.stream().noneMatch(member::sameProcess)) {
                // Nobody asked it before the doubt, so its silence until then means nothing.
                check(member, Math.min(now - since, now - heard.getOrDefault(member.id(), since)));
            }
        }
    }

    private void check(MemberRecord member, long silence) {
        if (silence > timing.timeout().toNanos()) {
            Duration quiet = Duration.ofNanos(silence);
            links.failed(member, "no sign of life for %.1f s".formatted(quiet.toMillis() / 1000.0));
            return;
        }
        links.ping(member);
        if (silence > timing.timeout().toNanos() / 2) {
            helpers.stream()
                    .filter(helper -> !helper.sameProcess(member))
                    .limit(HELPERS)
                    .forEach(helper -> links.ask(helper, member));
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
