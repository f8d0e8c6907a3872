package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Gossip.Picture;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tells others what gossip found out: the node's readers who is in the cluster, the host who was forgotten, and the
 * next start of this node who may come back. For gossip's thread only.
 */
final class Publication {
    private final MemberTable table;
    private final MemberMemory memory;
    private final GossipHost host;
    private final ChangeListeners listeners;
    private final Consumer<Picture> readers;
    private final List<Peer> forgotten = new ArrayList<>();

    Publication(
            MemberTable table,
            MemberMemory memory,
            GossipHost host,
            ChangeListeners listeners,
            Consumer<Picture> readers) {
        this.table = table;
        this.memory = memory;
        this.host = host;
        this.listeners = listeners;
        this.readers = readers;
    }

    /** A member's record changed; {@link #publish} reports it. */
    void changed(MemberTable.Change change) {
        MemberRecord after = change.after();
        boolean missed = memory.heard(after);
        boolean wasShown =
                missed || change.before().filter(before -> !before.forgotten()).isPresent();
        if (after.forgotten() && wasShown) {
            forgotten.add(after.peer());
        }
        MemberLog.log(change);
    }

    /** @param joined whether this node met others, or has nobody to join */
    void publish(boolean joined, long now) {
        MemberRecord self = table.self();
        List<Peer> all = new ArrayList<>();
        List<MemberRecord> shown = table.shown();
        shown.forEach(member -> all.add(
                host.believes(member.peer()) ? member.peer() : member.peer().asAgent()));
        memory.missed(self.peer(), table.cluster()).forEach(member -> all.add(MemberMemory.shown(member)));
        memory.keep(self, table.cluster(), shown, now);
        readers.accept(
                new Picture(self.peer(), Gossip.byName(all), table.lead(host::believes), table.cluster(), joined));
        List.copyOf(forgotten).forEach(peer -> listeners.tell(() -> host.reaped(peer)));
        forgotten.clear();
    }
}
