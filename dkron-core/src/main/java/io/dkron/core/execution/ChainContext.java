package io.dkron.core.execution;

import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Where a run stands in its schedule and its chain run. It is fixed when the run is accepted.
 *
 * @param previous the scheduled instant before its own
 * @param parents the state of each direct parent, by name; empty if no parent started the run
 * @param deadline when its {@code chain_timeout} passes
 */
public record ChainContext(Optional<Instant> previous, SortedMap<String, String> parents, Optional<Instant> deadline) {
    public static final ChainContext NONE =
            new ChainContext(Optional.empty(), Collections.emptySortedMap(), Optional.empty());

    public ChainContext {
        parents = RunInput.copyOf(parents);
    }

    public ChainContext withPrevious(Optional<Instant> value) {
        return new ChainContext(value, parents, deadline);
    }

    public ChainContext withParents(SortedMap<String, String> value) {
        return new ChainContext(previous, value, deadline);
    }

    public ChainContext withDeadline(Optional<Instant> value) {
        return new ChainContext(previous, parents, value);
    }

    public boolean hasExpired(Instant now) {
        return deadline.isPresent() && !now.isBefore(deadline.get());
    }

    @Override
    public String toString() {
        return "ChainContext[previous=" + previous + ", deadline=" + deadline + "]";
    }

    /** Writes its fields into an open object. */
    void write(JsonOut json) {
        previous.ifPresent(at -> json.time("previous", at));
        if (!parents.isEmpty()) {
            json.name("parents").map(parents);
        }
        deadline.ifPresent(at -> json.time("deadline", at));
    }

    static ChainContext read(JsonFields in) {
        return new ChainContext(in.time("previous"), in.texts("parents"), in.time("deadline"));
    }
}
