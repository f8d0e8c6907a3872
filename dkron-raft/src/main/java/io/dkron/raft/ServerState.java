package io.dkron.raft;

import io.dkron.agent.gossip.Peer;
import io.dkron.raft.LeadershipNotifier.Role;
import io.dkron.raft.RaftGroup.Parts;
import io.dkron.raft.RaftMembership.Phase;
import io.dkron.raft.jgroups.Heartbeat;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of this server in its group: its files and its copy of the store, its connection to the group, and what
 * keeps it from taking part. Changed by the thread of {@link ServerLifecycle} and by Raft's threads; safe for many
 * threads.
 */
final class ServerState implements ReplicatedStore.Group {
    private static final Logger LOG = System.getLogger(ServerState.class.getName());

    /** What an operator should know although the server works. */
    enum Notice {
        NAME,
        OLD_COPY
    }

    private final Parts parts;
    private final LeadershipNotifier notifier;
    private final Map<Notice, String> notices = new ConcurrentSkipListMap<>();
    private volatile Optional<RaftMembershipFile> file = Optional.empty();
    private volatile Optional<StoreStateMachine> machine = Optional.empty();
    private volatile Optional<RaftMember> member = Optional.empty();
    private volatile Optional<String> waitingFor = Optional.of("the server is starting");
    private volatile Optional<String> broken = Optional.empty();
    private volatile Optional<String> damageAtStart = Optional.empty();
    /** Whether the copy can be read although this server takes no part. */
    private volatile boolean readable = true;

    private volatile Optional<Peer> successor = Optional.empty();
    private volatile boolean quiet;
    private volatile long ledSince = System.nanoTime();

    /** @param notifier tells others in this process who leads */
    ServerState(Parts parts, LeadershipNotifier notifier) {
        this.parts = Objects.requireNonNull(parts, "parts");
        this.notifier = Objects.requireNonNull(notifier, "notifier");
    }

    @Override
    public Optional<RaftMember> member() {
        return member;
    }

    void member(Optional<RaftMember> now) {
        member = now;
    }

    @Override
    public Optional<StoreStateMachine> machine() {
        return machine;
    }

    void machine(Optional<StoreStateMachine> now) {
        machine = now;
    }

    /** Index of the newest entry in this server's copy of the store. */
    long applied() {
        return machine.orElseThrow().position().index();
    }

    Optional<RaftMembershipFile> file() {
        return file;
    }

    void file(RaftMembershipFile opened) {
        file = Optional.of(opened);
    }

    RaftMembership membership() {
        return file.map(RaftMembershipFile::membership).orElseGet(() -> RaftMembership.fresh(""));
    }

    Optional<String> clusterId() {
        return file.flatMap(f -> f.membership().cluster());
    }

    Optional<String> raftId() {
        return file.map(f -> f.membership().raftId());
    }

    /** A node outside of gossip that claims to belong to a cluster that was recovered from this one. */
    Optional<Peer> successor() {
        return successor;
    }

    void successor(Peer claiming) {
        successor = Optional.of(claiming);
    }

    /** The node with that Raft id, if gossip knows it. */
    Optional<Peer> peer(String raftId) {
        return parts.peers().all().stream()
                .filter(peer ->
                        peer.attribute(Peer.RAFT_ID).filter(raftId::equals).isPresent())
                .findFirst();
    }

    @Override
    public Optional<String> broken() {
        return broken;
    }

    @Override
    public Optional<String> unreadable() {
        return readable ? Optional.empty() : broken;
    }

    /** What an operator should know about this server's data although it works. */
    List<String> notices() {
        return Stream.concat(damage().stream(), notices.values().stream()).toList();
    }

    Optional<String> damage() {
        return damageAtStart.or(() -> machine.flatMap(copy -> copy.store().damage()));
    }

    /** The store or the log is too damaged to be opened. That holds until this server {@link #takesPart}. */
    void damagedAtStart(String reason) {
        if (damage().isEmpty()) {
            LOG.log(Level.ERROR, "store damaged reason=\"{0}\"", reason);
        }
        damageAtStart = Optional.of(reason);
    }

    void notice(Notice kind, String text) {
        if (!text.equals(notices.put(kind, text))) {
            LOG.log(Level.WARNING, "{0}", text);
        }
    }

    /** Marks the data: this server is no longer a member. */
    void gone() {
        file.orElseThrow().change(membership -> membership.in(Phase.GONE));
    }

    /** Refuses commits, or accepts them again. */
    void quiet(boolean wanted) {
        quiet = wanted;
    }

    boolean isQuiet() {
        return quiet;
    }

    void leading() {
        ledSince = System.nanoTime();
    }

    /** Notes what this server waits for. @return whether the reason is new */
    boolean waits(String reason) {
        boolean news = !waitingFor.equals(Optional.of(reason));
        waitingFor = Optional.of(reason);
        return news;
    }

    /** This server takes part; it waits for nothing. */
    void takesPart() {
        damageAtStart = Optional.empty();
        waitingFor = Optional.empty();
    }

    /** Stops taking part for now; the copy can still be read. */
    void leaves(String reason) {
        LOG.log(Level.ERROR, "server left its cluster for now reason=\"{0}\"", reason);
        broken = Optional.of(reason);
        notifier.tell(new Role.Stopped(reason));
    }

    /** Updates the reason after {@link #leaves}; listeners know already that this server left. */
    void staysAway(String reason) {
        broken = Optional.of(reason);
    }

    /** Stops taking part until the next start, because of an error. */
    void stops(String reason) {
        LOG.log(Level.ERROR, "server stays out of its cluster until it is restarted reason=\"{0}\"", reason);
        staysOut(reason);
    }

    /** Stops taking part until the next start. */
    void staysOut(String reason) {
        readable = false;
        broken = Optional.of(reason);
        notifier.tell(new Role.Stopped(reason));
    }

    /** Starts again from its disk. */
    void returns() {
        waitingFor = Optional.of("the server is restarting from its disk");
        broken = Optional.empty();
        notifier.again();
    }

    @Override
    public Optional<String> refusal() {
        Optional<RaftMember> now = member;
        Optional<String> bad = broken.or(() -> now.isEmpty() ? waitingFor : Optional.empty());
        if (bad.isPresent()) {
            return bad;
        }
        if (now.isEmpty()) {
            return Optional.of("this server is not connected to its cluster");
        }
        if (!now.get().leads()) {
            return Optional.of("this server does not lead; "
                    + now.get().leader().map(id -> "the leader is " + id).orElse("no leader is known"));
        }
        return quiet ? Optional.of("leadership is being transferred to another server") : Optional.empty();
    }

    /**
     * Time since a majority last heard this server as the leader. The start of its leadership counts, since a majority
     * voted.
     */
    Duration sinceMajority() {
        Optional<RaftMember> now = member;
        if (now.isEmpty() || !now.get().ready()) {
            return Duration.ofSeconds(Long.MAX_VALUE);
        }
        Duration heard = now.get().sinceMajority();
        Duration led = Duration.ofNanos(System.nanoTime() - ledSince);
        return heard.compareTo(led) < 0 ? heard : led;
    }

    /** See {@link RaftGroup#silence}. */
    Duration silence() {
        Optional<RaftMember> now = member;
        if (now.isPresent() && now.get().leads()) {
            return sinceMajority();
        }
        return now.flatMap(m -> m.leader().flatMap(m::heard))
                .map(Heartbeat.Heard::age)
                .orElse(Duration.ofSeconds(Long.MAX_VALUE));
    }

    /** Whether this server is the only member, so that no commit can happen without it. */
    boolean isSoleMember() {
        RaftMembership known = membership();
        return known.phase() == Phase.MEMBER && known.members().keySet().equals(Set.of(known.raftId()));
    }

    /** Whether this server leads a majority, or has applied all that the leader had at its latest heartbeat. */
    boolean isInSync() {
        if (silence().compareTo(parts.settings().silence()) > 0) {
            return false;
        }
        return member.filter(now -> now.leads()
                        || now.leader()
                                .flatMap(now::heard)
                                .filter(heard -> applied() >= heard.status().applied())
                                .isPresent())
                .isPresent();
    }

    Optional<String> trouble() {
        return broken.or(() -> waitingFor).or(() -> {
            Optional<RaftMember> now = member;
            if (now.isEmpty()) {
                return Optional.of("the server is starting");
            }
            if (now.get().leader().isPresent()) {
                return now.get().isVoter() ? Optional.empty() : Optional.of("catching up with the other servers");
            }
            List<String> voters = now.get().voters();
            long present = now.get().present().stream().filter(voters::contains).count();
            int needed = voters.size() / 2 + 1;
            return Optional.of(
                    present < needed
                            ? "waiting for servers: " + present + " of " + voters.size() + " are up, " + needed
                                    + " are needed"
                            : "the servers have no leader"
                                    + (now.get().gaveUp()
                                            ? "; this one stepped down, since no majority answered it for "
                                                    + parts.settings().silence().toSeconds() + " s"
                                            : "")
                                    + objections(now.get()));
        });
    }

    private static String objections(RaftMember member) {
        return member.present().stream()
                .flatMap(id -> member.objection(id).stream())
                .map(objection -> "; " + objection)
                .collect(Collectors.joining());
    }
}
