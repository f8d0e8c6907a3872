package io.dkron.server;

import io.dkron.core.store.Store;
import io.dkron.server.leader.Election;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Where there is no other server: the only one is elected at once and for good. */
public final class SoleElection implements Election {
    private final Store store;
    private volatile boolean stopped;

    public SoleElection(Store store) {
        this.store = Objects.requireNonNull(store, "store");
    }

    @Override
    public Store store() {
        return store;
    }

    @Override
    public void start(Candidate candidate) {
        candidate.elected("starting");
    }

    @Override
    public boolean confirm() {
        return true;
    }

    @Override
    public Optional<String> trouble() {
        return Optional.empty();
    }

    @Override
    public boolean handOver(Duration atMost) {
        if (stopped) { // as a real one, whose gossip is closed by then
            throw new IllegalStateException("the election is stopped");
        }
        return false;
    }

    @Override
    public void stop() {
        stopped = true;
    }
}
