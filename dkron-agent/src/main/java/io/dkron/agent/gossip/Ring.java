package io.dkron.agent.gossip;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides who watches whom, and who passes news to whom. The members form a ring by a hash of their ids; each watches
 * its next two, servers watch all servers, and news go to the next two and those 8, 32, 128… places on. A member talks
 * to about ten others, however many there are, and news reach all of them in a few steps.
 *
 * <p>A member that has gone since the ring was formed keeps its place. If the others moved up, each failure would change
 * every member's distant neighbours, at the cost of new connections.
 */
final class Ring {
    /** With up to so many others, a member talks to all of them. */
    static final int SMALL = 6;

    private static final int NEXT = 2;
    private static final int STEP = 8;
    private static final int SERVERS_WATCHED = 8;

    private final MemberTable table;
    private final List<String> ids;

    /** The ring of the members that are present now, beginning after this one. */
    Ring(MemberTable table) {
        this.table = table;
        this.ids = table.others().stream()
                .map(member -> new Placed(distance(member), member.id()))
                .sorted(Comparator.comparing(Placed::distance, Long::compareUnsigned)
                        .thenComparing(Placed::id))
                .map(Placed::id)
                .toList();
    }

    private record Placed(long distance, String id) {}

    boolean isEmpty() {
        return ids.isEmpty();
    }

    /** The members to which this one sends heartbeats. */
    List<MemberRecord> watched() {
        Set<MemberRecord> watched = new LinkedHashSet<>(next(NEXT));
        if (table.self().peer().member().server()) {
            present()
                    .filter(e -> e.peer().member().server())
                    .limit(SERVERS_WATCHED)
                    .forEach(watched::add);
        }
        return List.copyOf(watched);
    }

    /** The members to which this one passes news on. */
    List<MemberRecord> told() {
        if (ids.size() <= SMALL) {
            return next(SMALL);
        }
        List<MemberRecord> told = new ArrayList<>(next(NEXT));
        for (int step = STEP; step <= ids.size(); step *= 4) {
            table.byId(ids.get(step - 1)).filter(MemberRecord::present).ifPresent(told::add);
        }
        return told;
    }

    /** The nearest present members. */
    List<MemberRecord> next(int count) {
        return present().limit(count).toList();
    }

    /** Those of these absent members that this one would watch if they came back; in a small ring, all. */
    List<MemberRecord> adjacent(Collection<MemberRecord> absent) {
        List<MemberRecord> next = next(NEXT);
        if (ids.size() <= SMALL || next.size() < NEXT) {
            return List.copyOf(absent);
        }
        long limit = distance(next.get(NEXT - 1));
        return absent.stream()
                .filter(member -> Long.compareUnsigned(distance(member), limit) < 0)
                .toList();
    }

    private Stream<MemberRecord> present() {
        return ids.stream().map(table::byId).flatMap(Optional::stream).filter(MemberRecord::present);
    }

    private long distance(MemberRecord member) {
        return place(member) - place(table.self());
    }

    private static long place(MemberRecord record) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < record.id().length(); i++) {
            hash = (hash ^ record.id().charAt(i)) * 0x100000001b3L;
        }
        return hash * 0x9e3779b97f4a7c15L;
    }
}
