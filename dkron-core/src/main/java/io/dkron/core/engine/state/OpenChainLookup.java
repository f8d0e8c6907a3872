package io.dkron.core.engine.state;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import java.util.List;
import java.util.Optional;

/** Shows the chain runs in memory to the parts that are constructed before them. */
public interface OpenChainLookup {
    Optional<ChainRun> findOpen(String id);

    /** The steps of a chain run that has not ended; empty for any other. */
    List<ChainStep> openSteps(String id);
}
