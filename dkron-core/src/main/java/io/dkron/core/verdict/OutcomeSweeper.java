package io.dkron.core.verdict;

import io.dkron.core.engine.OutcomeRepository;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.outcome.DayRecord;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.store.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * One pass over all stored outcomes, a job at a time. It measures them too: if they exceed the store's limit, the next pass gives
 * each job an equal share at most, so the largest lose theirs first. Not thread-safe.
 */
final class OutcomeSweeper {
    /** Of the limit, so that the next pass is not due at once. */
    private static final double TARGET = 0.9;

    private final OutcomeMaintainer.Source source;
    private final long share;
    private final Iterator<Entry> entries;
    private final List<Long> bytesByJob = new ArrayList<>();
    private Optional<Entry> next;
    private long count;

    /** @param share the most bytes that a job may keep */
    OutcomeSweeper(OutcomeMaintainer.Source source, long share) {
        this.source = source;
        this.share = share;
        entries = source.outcomes().entries("");
        next = pull();
    }

    private Optional<Entry> pull() {
        return entries.hasNext() ? Optional.of(entries.next()) : Optional.empty();
    }

    boolean isDone() {
        return next.isEmpty();
    }

    /** How many entries it has read. */
    long count() {
        return count;
    }

    void sweepNextJob(OutcomeChanges changes) {
        OutcomeRepository outcomes = source.outcomes();
        String first = outcomes.nameOf(next.orElseThrow());
        String prefix = first.substring(0, first.indexOf('/') + 1);
        Map<String, Integer> sizes = new HashMap<>();
        Optional<JobName> name = Optional.empty();
        do {
            Entry entry = next.orElseThrow();
            sizes.put(
                    outcomes.nameOf(entry).substring(prefix.length()),
                    entry.key().length() + entry.value().length);
            name = name.or(() -> outcomes.decode(entry).map(OutcomeEntry::job));
            next = pull();
        } while (!prefix.isEmpty()
                && next.filter(entry -> outcomes.nameOf(entry).startsWith(prefix))
                        .isPresent());
        count += sizes.size();
        name.ifPresent(job -> sweep(job, prefix, sizes, changes));
    }

    private void sweep(JobName name, String prefix, Map<String, Integer> sizes, OutcomeChanges changes) {
        Predicate<Job> owns = job -> OutcomeEntry.prefixOf(job.state().uid()).equals(prefix);
        Optional<Job> job = source.job().apply(name).filter(owns);
        if (job.isEmpty()) {
            if (!source.isStored().test(name, owns)) {
                sizes.keySet().forEach(key -> changes.delete(prefix + key));
            }
            return;
        }
        long bytes = sizes.values().stream().mapToLong(Integer::longValue).sum();
        bytesByJob.add(Math.min(bytes, share));
        if (bytes > share || OutcomeRetention.isDue(job.get(), sizes.size())) {
            new OutcomeRetention(source.verdicts().get(), job.get(), sizes, changes).apply(share);
        } else if (sizes.keySet().stream().anyMatch(DayRecord::isKey)) {
            new OutcomeRetention(source.verdicts().get(), job.get(), sizes, changes).deleteDoneDays();
        }
    }

    /** The share for the next pass; empty if all that this one has seen fits. */
    OptionalLong nextShare(long maxBytes) {
        if (bytesByJob.stream().mapToLong(Long::longValue).sum() <= maxBytes) {
            return OptionalLong.empty();
        }
        Collections.sort(bytesByJob);
        long left = (long) (maxBytes * TARGET);
        int fitting = 0;
        while (bytesByJob.get(fitting) <= left / (bytesByJob.size() - fitting)) {
            left -= bytesByJob.get(fitting++);
        }
        return OptionalLong.of(left / (bytesByJob.size() - fitting));
    }
}
