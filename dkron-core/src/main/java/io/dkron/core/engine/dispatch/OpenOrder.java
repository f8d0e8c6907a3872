package io.dkron.core.engine.dispatch;

import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import java.time.Instant;
import java.util.Optional;

/** An order that is not known to have arrived at its node. */
final class OpenOrder {
    final Instant since;
    final Optional<String> fault; // why no node may get it
    RunOrder order;
    Optional<Instant> askingSince = Optional.empty();
    long question; // only the answer to this question or to a later one counts
    boolean sent; // by this leader, whose copies no fence keeps from arriving late
    boolean arrived; // the agent had it once
    Instant underWayUntil = Instant.MIN; // until then an unanswered copy may still arrive
    Optional<String> refusal = Optional.empty(); // why it will not be sent again

    OpenOrder(RunOrder order, Instant since, Optional<String> fault) {
        this.order = order;
        this.since = since;
        this.fault = fault;
    }

    RunKey key() {
        return order.key();
    }

    boolean asking() {
        return askingSince.isPresent();
    }
}
