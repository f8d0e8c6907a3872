package io.dkron.raft;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.rpc.proto.GroupChangeRequest;
import io.dkron.agent.rpc.proto.GroupChangeResponse;
import io.dkron.raft.RaftGroup.Parts;
import io.dkron.raft.consensus.Progress;
import io.grpc.StatusRuntimeException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Operations on the group: removes a server, transfers leadership, lets this server leave. Asks the leader if this
 * server does not lead.
 */
final class GroupOperations implements RaftOperations {
    private static final Logger LOG = System.getLogger(GroupOperations.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_FOR = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 5;
    private static final long ASK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ServerState group;
    private final Parts parts;
    private final GroupCalls calls;

    GroupOperations(ServerState group, Parts parts, GroupCalls calls) {
        this.group = Objects.requireNonNull(group, "group");
        this.parts = Objects.requireNonNull(parts, "parts");
        this.calls = Objects.requireNonNull(calls, "calls");
    }

    @Override
    public Status status() {
        Optional<RaftMember> open = group.member();
        if (open.isEmpty()) {
            return new Status(0, Optional.empty(), 0, List.of());
        }
        RaftMember member = open.get();
        List<String> voters = member.members();
        List<String> present = member.present();
        List<String> all = new ArrayList<>(voters);
        present.stream().filter(id -> !all.contains(id)).forEach(all::add);
        var addresses = member.addresses();
        RaftMembership membership = group.membership();
        List<Server> servers = all.stream()
                .sorted()
                .map(id -> new Server(
                        id,
                        group.peer(id).map(peer -> peer.member().name()).orElse(""),
                        addresses.getOrDefault(id, membership.members().getOrDefault(id, "")),
                        member.leader().filter(id::equals).isPresent()
                                ? "leader"
                                : present.contains(id) ? "follower" : "failed",
                        voters.contains(id)))
                .toList();
        return new Status(member.term(), member.leader(), member.committed(), servers);
    }

    @Override
    public CompletionStage<Answer> remove(String server) {
        return change(server, this::removeHere, GroupChange.REMOVE);
    }

    @Override
    public CompletionStage<Answer> promote(String server) {
        return change(server, this::promoteHere, GroupChange.PROMOTE);
    }

    private enum GroupChange {
        REMOVE,
        PROMOTE
    }

    private interface LocalChange {
        Answer apply(RaftMember member, String id) throws InterruptedException;
    }

    private CompletionStage<Answer> change(String server, LocalChange changeHere, GroupChange what) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Optional<RaftMember> member = group.member();
                    if (member.isEmpty()) {
                        return unavailable(group.trouble().orElse("the server is in no cluster"));
                    }
                    try {
                        return member.get().leads()
                                ? changeHere(member.get(), server, changeHere)
                                : changeOnLeader(member.get(), server, what);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        return unavailable("this server is stopping");
                    }
                },
                parts.workers());
    }

    private Answer changeHere(RaftMember member, String server, LocalChange changeHere) throws InterruptedException {
        Optional<String> id = find(member, server);
        return id.isPresent()
                ? changeHere.apply(member, id.get())
                : new Answer(Change.UNKNOWN, "id \"" + server + "\" was not found in the Raft configuration");
    }

    private Optional<String> find(RaftMember member, String server) {
        return member.members().stream()
                .filter(id -> id.equals(server) || nodeOf(id).equals(server))
                .findFirst();
    }

    /** The node's current name if gossip knows it: a server may have been renamed since it became a member. */
    private String nodeOf(String raftId) {
        return group.peer(raftId).map(peer -> peer.member().name()).orElseGet(() -> Maintenance.node(raftId));
    }

    /** Asks the leader. Retries for a while if none is known, as right after a leadership transfer. */
    private Answer changeOnLeader(RaftMember member, String server, GroupChange what) throws InterruptedException {
        long until = System.nanoTime() + RETRY_FOR.toNanos();
        Answer answer = askLeader(member, server, what);
        while (answer.change() == Change.UNAVAILABLE && until - System.nanoTime() > 0) {
            Thread.sleep(POLL_MILLIS);
            answer = askLeader(member, server, what);
        }
        return answer;
    }

    private Answer askLeader(RaftMember member, String server, GroupChange what) {
        return member.leader()
                .flatMap(group::peer)
                .map(leader -> ask(leader, server, what))
                .orElseGet(() -> unavailable("the servers have no leader"));
    }

    private Answer ask(Peer peer, String server, GroupChange what) {
        GroupChangeRequest request = GroupChangeRequest.newBuilder()
                .setCluster(group.clusterId().orElse(""))
                .setServer(server)
                .build();
        try {
            var stub = calls.blocking(peer, TIMEOUT.plusSeconds(2));
            GroupChangeResponse answer =
                    what == GroupChange.REMOVE ? stub.removeServer(request) : stub.promoteServer(request);
            return new Answer(Change.valueOf(answer.getChange()), answer.getDetail());
        } catch (StatusRuntimeException | IllegalArgumentException e) {
            return unavailable("the server " + peer.member().name() + " does not answer: " + e.getMessage());
        }
    }

    private Answer removeHere(RaftMember member, String id) throws InterruptedException {
        List<String> rest =
                member.members().stream().filter(other -> !other.equals(id)).toList();
        if (rest.isEmpty()) {
            return new Answer(Change.REFUSED, "it is the only server");
        }
        long present = rest.stream().filter(member.present()::contains).count();
        if (present < rest.size() / 2 + 1) {
            return new Answer(
                    Change.REFUSED, "only " + present + " of the " + rest.size() + " remaining servers are alive");
        }
        if (group.raftId().filter(id::equals).isPresent()) {
            if (!transferLeadership(Optional.empty(), TIMEOUT)) {
                return unavailable("leadership could not be transferred to another server first");
            }
            return changeOnLeader(member, id, GroupChange.REMOVE);
        }
        return done(member.remove(id));
    }

    private Answer promoteHere(RaftMember member, String id) throws InterruptedException {
        if (group.raftId().filter(id::equals).isPresent()) {
            return new Answer(Change.DONE, "");
        }
        Optional<String> objection = member.objection(id);
        if (objection.isPresent()) {
            return new Answer(Change.REFUSED, objection.get());
        }
        Optional<Progress> target =
                member.progress().stream().filter(p -> p.id().equals(id)).findFirst();
        if (target.isEmpty() || target.get().behind() > Maintenance.MAX_BEHIND) {
            return new Answer(
                    Change.REFUSED,
                    target.map(p -> "it is " + p.behind() + " entries behind").orElse("it is not alive"));
        }
        if (!transferLeadership(Optional.of(id), TIMEOUT)) {
            return unavailable("it did not take over in time");
        }
        return member.leader().filter(id::equals).isPresent()
                ? new Answer(Change.DONE, "")
                : unavailable("another server leads now");
    }

    private static Answer done(CompletableFuture<byte[]> change) throws InterruptedException {
        try {
            change.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return new Answer(Change.DONE, "");
        } catch (ExecutionException e) {
            return unavailable(String.valueOf(e.getCause().getMessage()));
        } catch (TimeoutException e) {
            return unavailable("no majority confirmed it in time; it may still take effect");
        }
    }

    private static Answer unavailable(String why) {
        return new Answer(Change.UNAVAILABLE, why);
    }

    /**
     * Transfers leadership: refuses new commits, waits for those in flight, then asks the most up-to-date follower, or
     * the given one, to take over (protocol P22).
     *
     * @return whether this server no longer leads
     */
    boolean transferLeadership(Optional<String> wanted, Duration within) throws InterruptedException {
        Optional<RaftMember> open = group.member();
        if (open.isEmpty() || !open.get().leads()) {
            return open.isPresent();
        }
        RaftMember member = open.get();
        Optional<String> target = wanted.or(() -> mostUpToDate(member));
        if (target.isEmpty()) {
            return false;
        }
        long begun = System.nanoTime();
        long until = begun + within.toNanos();
        group.quiet(true);
        try {
            member.barrier().get(within.toMillis(), TimeUnit.MILLISECONDS);
            boolean over = await(until, () -> behind(member, target.get()) == 0);
            over = over && ask(member, target.get(), until);
            if (over) {
                LOG.log(
                        Level.INFO,
                        "leadership transferred to={0} took={1}ms",
                        member.leader().orElse("nobody"),
                        Long.toString((System.nanoTime() - begun) / 1_000_000));
            }
            return !member.leads();
        } catch (ExecutionException | TimeoutException e) {
            LOG.log(Level.WARNING, "leadership not transferred reason=" + e.getMessage());
            return !member.leads();
        } finally {
            group.quiet(false);
        }
    }

    /** Asks every 250 ms: a server that was just added may not know yet that it votes. */
    private static boolean ask(RaftMember member, String target, long until) throws InterruptedException {
        boolean over = false;
        while (!over && until - System.nanoTime() > 0) {
            member.transferLeadership(target);
            long next = Math.min(until - System.nanoTime(), ASK_AGAIN_NANOS);
            over = await(
                    System.nanoTime() + next,
                    () -> !member.leads() && member.leader().isPresent());
        }
        return over;
    }

    private static Optional<String> mostUpToDate(RaftMember member) {
        List<String> voters = member.members();
        return member.progress().stream()
                .filter(other -> voters.contains(other.id()) && other.behind() <= Maintenance.MAX_BEHIND)
                .filter(other -> member.objection(other.id()).isEmpty())
                .min(Comparator.comparingLong(Progress::behind).thenComparingLong(Progress::silentMillis))
                .map(Progress::id);
    }

    private static long behind(RaftMember member, String id) {
        return member.progress().stream()
                .filter(other -> other.id().equals(id))
                .mapToLong(Progress::behind)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private static boolean await(long until, BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (until - System.nanoTime() <= 0) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return true;
    }

    /** Leaves for good, see {@link RaftGroup#leave}. */
    Answer leave() throws InterruptedException {
        Optional<RaftMember> open = group.member();
        String own = group.raftId().orElse("");
        if (open.isEmpty()) {
            return unavailable(group.trouble().orElse("the server is in no cluster"));
        }
        RaftMember member = open.get();
        if (!member.isVoter()) {
            group.gone();
            return new Answer(Change.DONE, "");
        }
        if (member.members().size() == 1) {
            return new Answer(Change.DONE, ""); // the only server: its data stay valid
        }
        if (member.leads() && !transferLeadership(Optional.empty(), TIMEOUT)) {
            return unavailable("leadership could not be transferred to another server");
        }
        Answer answer = changeOnLeader(member, own, GroupChange.REMOVE);
        if (answer.change() == Change.UNAVAILABLE) {
            // If only Raft's port is cut off, another server knows the leader and passes the request on.
            answer = member.members().stream()
                    .filter(id -> !id.equals(own))
                    .flatMap(id -> group.peer(id).stream())
                    .filter(peer -> peer.member().alive())
                    .findFirst()
                    .map(peer -> ask(peer, own, GroupChange.REMOVE))
                    .orElse(answer);
        }
        if (answer.change() == Change.DONE || answer.change() == Change.UNKNOWN) {
            group.gone();
            return new Answer(Change.DONE, "");
        }
        return answer;
    }
}
