package io.dkron.raft.consensus;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Some time of a group of five servers with everything failing that can: links cut in both directions or one, messages lost,
 * disks that hang, servers that die, members that come and go, logs that are cut short. Then all is healed, and the group must
 * find together.
 */
final class Mischief {
    private static final List<String> SERVERS = List.of("a", "b", "c", "d", "e");
    private static final Duration TURN = Duration.ofMillis(150);
    private static final int TURNS = 200;

    final SimulatedGroup group;
    private final RandomGenerator random;
    /** Whether a disk may lose what it said to be stored, which the rules do not stand. */
    private final boolean forgets;

    private double loss;
    private Optional<String> slow = Optional.empty();
    private int commands;
    private Optional<String> old = Optional.empty();

    Mischief(long seed, boolean forgets) {
        this.forgets = forgets;
        random = new SplittableRandom(seed);
        group = new SimulatedGroup(random, List.of("a", "b", "c"));
        group.latency = any -> Duration.ofNanos(any.nextLong(100_000, 8_000_000));
        group.drops = (message, to) -> random.nextDouble() < loss;
        group.writing = member -> Duration.ofMillis(
                slow.filter(member.id::equals).isPresent() ? random.nextLong(100, 1500) : random.nextLong(0, 4));
    }

    /** That server is too old to lead and does not know it. The others stay a majority. */
    Mischief withOld(String id) {
        old = Optional.of(id);
        return this;
    }

    /** @throws AssertionError when a rule is broken, or the group does not find together */
    void run() {
        Settings upgraded = Settings.DEFAULT.withEligibility((id, unapplied) -> !isOld(id));
        for (String id : SERVERS) {
            group.add(id, isOld(id) ? Settings.DEFAULT : upgraded).start();
        }
        group.look();
        for (int i = 0; i < TURNS; i++) {
            work();
            if (random.nextInt(6) == 0) {
                trouble();
            }
            group.pass(Duration.ofNanos(random.nextLong(TURN.toNanos())));
        }
        rest();
        if (old.map(group::get).stream()
                .flatMap(member -> member.told.stream())
                .anyMatch(news -> news.startsWith(Effect.News.ELECTED.name()))) {
            throw new AssertionError("p26: the old server was elected");
        }
    }

    private boolean isOld(String id) {
        return old.filter(id::equals).isPresent();
    }

    private void work() {
        for (SimulatedMember member : group.all()) {
            if (member.runs() && (member.leads() || random.nextInt(20) == 0)) {
                for (int i = random.nextInt(4); i > 0; i--) {
                    member.put("x" + ++commands);
                }
            }
        }
    }

    private void trouble() {
        SimulatedMember one = group.get(SERVERS.get(random.nextInt(SERVERS.size())));
        SimulatedMember other = group.get(SERVERS.get(random.nextInt(SERVERS.size())));
        switch (random.nextInt(12)) {
            case 0 -> group.isolate(one.id);
            case 1 -> group.cut(one.id, other.id);
            case 2 ->
                SERVERS.stream().filter(id -> random.nextBoolean()).forEach(id -> {
                    group.cut(one.id, id);
                    group.cut(id, one.id);
                });
            case 3, 4 -> {
                group.heal();
                group.drops = (message, to) -> random.nextDouble() < loss;
            }
            case 5 -> loss = random.nextBoolean() ? 0 : random.nextDouble(0.3);
            case 6 -> slow = random.nextBoolean() ? Optional.empty() : Optional.of(one.id);
            case 7 -> {
                crash(one);
                if (forgets) {
                    crash(other); // two at once lose what only a majority has
                }
            }
            case 8, 9 -> group.all().stream().filter(member -> !member.runs()).forEach(SimulatedMember::start);
            case 10 -> one.compact(random.nextInt(20));
            default -> changeMembers(other.id);
        }
        if (random.nextInt(3) > 0) { // otherwise nobody notices yet
            group.look();
        }
    }

    private void crash(SimulatedMember member) {
        if (member.runs()) {
            member.crash();
            if (forgets) {
                member.disk.forget();
            }
        }
    }

    /** A leader hands over before it leaves, as servers do. */
    private void changeMembers(String id) {
        group.ready().ifPresent(leader -> {
            boolean adds = !leader.members().contains(id);
            if (leader.id.equals(id)) {
                String heir = SERVERS.get(random.nextInt(SERVERS.size()));
                leader.handle(new Event.Transfer(leader.now(), group.get(heir).node));
            } else if (adds || leader.members().size() > (old.isPresent() ? 3 : 2)) {
                leader.propose(new Payload.MemberChange(adds, id), "change " + ++commands);
            }
        });
    }

    private void rest() {
        loss = 0;
        slow = Optional.empty();
        group.heal();
        group.all().stream().filter(member -> !member.runs()).forEach(SimulatedMember::start);
        group.look();
        int before = group.history().acknowledged();
        boolean whole = group.passUntil(
                () -> {
                    group.ready().ifPresent(leader -> leader.put("x" + ++commands));
                    return group.history().acknowledged() > before && allAlike();
                },
                Duration.ofSeconds(60));
        if (!whole) {
            throw new AssertionError("a minute after all was healed the group is not whole: "
                    + group.all().stream()
                            .map(member -> member.id + " term " + member.term() + " leader " + member.leader()
                                    + " entry " + member.state() + " members " + member.members())
                            .toList());
        }
    }

    /** Whether all have what the leader has, but for what is on its way. */
    private boolean allAlike() {
        long most = group.all().stream().mapToLong(SimulatedMember::state).max().orElse(0);
        return group.all().stream().allMatch(member -> member.state() > most - 20);
    }
}
