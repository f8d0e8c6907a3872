package io.dkron.server.warning;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.metrics.MetricSet;
import io.dkron.agent.node.NodeWarningChecker;
import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.warning.ResourceWarning;
import io.dkron.core.warning.WarningRules;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** The warnings of the whole cluster, from memory. Safe for many threads. */
public final class WarningService {
    private static final String METRIC = "dkron_warnings";

    private final Supplier<List<Peer>> members;
    private final Supplier<List<Account>> tokens;
    private final CalendarChecker calendars;
    private final InstantSource clock;

    public WarningService(
            Supplier<List<Peer>> members,
            Supplier<List<Account>> tokens,
            CalendarChecker calendars,
            InstantSource clock) {
        this.members = members;
        this.tokens = tokens;
        this.calendars = calendars;
        this.clock = clock;
    }

    /** Ordered by kind and subject. Those of nodes name paths, so a role for some jobs does not get them. */
    public List<ResourceWarning> visibleTo(Caller caller) {
        List<ResourceWarning> visible =
                new ArrayList<>(calendars.visibleTo(caller).toList());
        if (caller.mayAlways(Role.READ)) {
            members.get().stream()
                    .filter(peer -> peer.member().alive())
                    .flatMap(NodeWarningChecker::of)
                    .forEach(visible::add);
        }
        if (caller.mayAlways(Role.ADMIN)) {
            for (Account token : tokens.get()) {
                WarningRules.token(token, clock.instant())
                        .ifPresent(text ->
                                visible.add(new ResourceWarning(ResourceWarning.Kind.TOKEN, token.name(), text)));
            }
        }
        visible.sort(Comparator.comparing(ResourceWarning::kind).thenComparing(ResourceWarning::subject));
        return visible;
    }

    /**
     * Adds the number of warnings of each kind. A reader of all jobs gets the number for tokens too, so that Prometheus
     * needs no admin's token.
     */
    public MetricSet addMetrics(MetricSet out, Caller caller) {
        boolean readsAll = caller.mayAlways(Role.READ);
        List<ResourceWarning> counted = visibleTo(readsAll ? Caller.SYSTEM : caller);
        out.metric(MetricSet.Kind.GAUGE, METRIC, "Warnings of what runs out, in the whole cluster.");
        for (ResourceWarning.Kind kind :
                readsAll ? List.of(ResourceWarning.Kind.values()) : List.of(ResourceWarning.Kind.CALENDAR)) {
            long count =
                    counted.stream().filter(warning -> warning.kind() == kind).count();
            out.sample(METRIC, "kind", kind.text(), count);
        }
        return out;
    }
}
