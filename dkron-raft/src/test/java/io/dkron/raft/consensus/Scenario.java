package io.dkron.raft.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** A group whose elections begin when the test says so, and whose messages take a millisecond. */
final class Scenario {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    /** Longer than others may take to answer, shorter than a leader may be silent. */
    private static final Duration ROUND = Duration.ofMillis(1300);

    final SimulatedGroup group;

    /** @param founders the members that begin the group */
    Scenario(String... founders) {
        group = new SimulatedGroup(new SplittableRandom(1), List.of(founders));
        group.stopsAreWrong = false;
    }

    /** Three members that know of each other. */
    static Scenario ofThree() {
        Scenario scenario = new Scenario("a", "b", "c");
        scenario.start("a", "b", "c");
        return scenario;
    }

    /** Entries that a server has before it starts. */
    SimulatedMember had(String id, long term, String... commands) {
        return write(
                id,
                Arrays.stream(commands)
                        .map(command -> new Entry(term, new Payload.Command(command.getBytes(UTF_8))))
                        .toList());
    }

    /** A change of members that a server has before it starts. */
    SimulatedMember hadAdded(String id, long term, String member) {
        return write(id, List.of(new Entry(term, new Payload.MemberChange(true, member))));
    }

    /** A change of members that a server has before it starts. */
    SimulatedMember hadRemoved(String id, long term, String member) {
        return write(id, List.of(new Entry(term, new Payload.MemberChange(false, member))));
    }

    private SimulatedMember write(String id, List<Entry> entries) {
        SimulatedMember member = server(id);
        member.disk.write(new Effect.PersistEntries(0, OptionalLong.empty(), entries), 0);
        return member;
    }

    private SimulatedMember server(String id) {
        return Optional.ofNullable(group.get(id))
                .orElseGet(() -> group.add(id, Settings.DEFAULT.withPolls(false).withPatience(Duration.ZERO)));
    }

    /** Gives these members a rule for leaders. The others keep none, like servers of an older version. */
    void obey(LeaderEligibility rule, String... ids) {
        for (String id : ids) {
            SimulatedMember member = server(id);
            member.settings = member.settings.withEligibility(rule);
            member.machine.ifPresent(machine -> machine.settings(member.settings));
        }
    }

    /** Starts these servers; they see each other, in this order, and nobody else. */
    void start(String... ids) {
        for (String id : ids) {
            server(id).start();
        }
        view(ids);
    }

    /** From now on these see each other, in this order, and nobody else. */
    void view(String... ids) {
        List<Node> nodes = Arrays.stream(ids).map(id -> group.get(id).node).toList();
        for (String id : ids) {
            SimulatedMember member = group.get(id);
            member.handle(new Event.Reachable(member.now(), nodes));
        }
        pass();
    }

    SimulatedMember get(String id) {
        return group.get(id);
    }

    /** Makes it the leader of that term for those. */
    void elect(String leader, long term, String... others) {
        for (String other : others) {
            name(other, leader, term);
        }
        name(leader, leader, term);
        pass();
    }

    /** Tells a member who leads. */
    void name(String member, String leader, long term) {
        SimulatedMember told = get(member);
        told.handle(new Event.LeaderNamed(told.now(), Optional.of(get(leader).node), term));
    }

    /** Has a member take nobody for the leader. */
    void forgetLeader(String member) {
        SimulatedMember told = get(member);
        told.handle(new Event.LeaderNamed(told.now(), Optional.empty(), 0));
    }

    /**
     * Has a member look whether a leader must be elected, and poll if so.
     *
     * @return whether somebody stood
     */
    boolean round(String id) {
        SimulatedMember member = get(id);
        long before = terms();
        polls(member, true);
        member.handle(new Event.Wake(member.now()));
        boolean stood = group.passUntil(() -> terms() > before, ROUND);
        polls(member, false);
        pass();
        return stood;
    }

    /**
     * Asks a member to stand.
     *
     * @param although whether there may be a leader, who hands over
     * @return whether it leads now
     */
    boolean campaign(String id, boolean although) {
        SimulatedMember member = get(id);
        Message stand = new Message.Campaign(Message.Campaign.Kind.STAND, 0, 0, 0, 0, although);
        member.handle(new Event.Received(member.now(), member.node, stand));
        boolean won = group.passUntil(member::leads, ROUND);
        pass();
        return won;
    }

    private static void polls(SimulatedMember member, boolean whether) {
        member.settings = member.settings.withPolls(whether);
        member.machine.orElseThrow().settings(member.settings);
    }

    private long terms() {
        return group.all().stream().mapToLong(SimulatedMember::term).sum();
    }

    /** Lets what is under way arrive. */
    void pass() {
        group.pass(Duration.ofMillis(40));
    }

    /** Lets time pass until that holds; false when it does not within ten seconds. */
    boolean becomes(BooleanSupplier reached) {
        return group.passUntil(reached, LIMIT);
    }
}
