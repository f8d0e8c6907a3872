package io.dkron.worker.internal;

import java.time.Instant;
import java.time.LocalDate;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the runs below one first run share without a server.
 *
 * @param root the first job's declared name
 * @param previous the scheduled instant before {@code at}; few methods ask, and it takes a search
 * @param params of the first run
 * @param ends of the steps so far, by declared name; the {@link RunPlanner} adds to it
 */
public record LocalChainRun(
        String id,
        String root,
        Instant at,
        LocalDate date,
        Supplier<Optional<Instant>> previous,
        Map<String, String> params,
        Map<String, StepEnd> ends) {
    @Override
    public String toString() {
        return "LocalChainRun[" + id + "]";
    }
}
