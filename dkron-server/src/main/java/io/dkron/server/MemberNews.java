package io.dkron.server;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.Event;
import io.dkron.server.cluster.ClusterEvents;
import io.dkron.server.cluster.Membership;
import io.dkron.server.leader.EngineLoop;
import io.dkron.server.live.LiveHub;
import io.dkron.server.metrics.MemberChange;
import io.dkron.server.metrics.ServerMetrics;
import java.util.List;

/** Passes changes of the members on to the engine, the metrics and watchers. Run by one thread at a time. */
final class MemberNews implements Runnable {
    private final Membership membership;
    private final EngineLoop loop;
    private final ServerMetrics metrics;
    private final ClusterEvents events;
    private List<Member> last = List.of();

    MemberNews(Membership membership, EngineLoop loop, ServerMetrics metrics, LiveHub live) {
        this.membership = membership;
        this.loop = loop;
        this.metrics = metrics;
        this.events = new ClusterEvents(membership, live);
    }

    @Override
    public void run() {
        List<Member> members = membership.members();
        MemberChange.between(last, members).forEach(metrics::memberChanged);
        last = members;
        List<Member> outlook = membership.outlook();
        loop.tell(now -> new Event.Members(now, outlook));
        events.run();
    }
}
