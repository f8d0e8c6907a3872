package io.dkron.core.verdict;

import io.dkron.core.engine.Event;
import io.dkron.core.job.Job;
import io.dkron.core.outcome.OutcomeEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Collects what the engine is to store for the importer or the cleanup. The puts come first, so a crash loses no staleness. */
final class OutcomeChanges {
    private final Map<String, OutcomeEntry> puts = new LinkedHashMap<>();
    private final List<String> deletes = new ArrayList<>();

    void put(Job job, OutcomeEntry entry) {
        puts.put(OutcomeEntry.prefixOf(job.state().uid()) + entry.key(), entry);
    }

    void delete(String name) {
        deletes.add(name);
    }

    int size() {
        return puts.size() + deletes.size();
    }

    /** Use it no further after this. */
    Function<Instant, Event> event(long term, boolean imported) {
        return now -> new Event.MaintainOutcomes(now, term, puts, deletes, imported);
    }
}
