package io.dkron.core.engine.chain;

import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.JobName;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Adds the ends of a job's parents in one chain run to those that are kept from others. */
record EndCollector(PendingJoins pending, PeriodRegistry periods, InputResolver inputs) {
    /** Also takes over the ends of the period that were kept before the job joined in this way. */
    PeriodJoin add(JoinArrival arrival, PeriodJoin before, BiPredicate<JobName, ParentEnd> belongs) {
        Map<JobName, ParentEnd> left = new TreeMap<>(pending.of(arrival.job()));
        Map<JobName, ParentEnd> ends = new TreeMap<>();
        Stream.concat(periods.overlapping(before), Stream.of(left, arrival.joined()))
                .flatMap(each -> each.entrySet().stream())
                .filter(end -> belongs.test(end.getKey(), end.getValue()))
                .forEach(end -> ends.put(end.getKey(), end.getValue()));
        left.entrySet()
                .removeIf(end -> belongs.test(end.getKey(), end.getValue())
                        || end.getValue()
                                .at()
                                .filter(before.range().from()::isAfter)
                                .isPresent());
        pending.set(arrival.job(), left);
        ends.putAll(before.ends());
        return withOwn(arrival.job(), before.withEnds(ends), arrival.own());
    }

    /** The record with the ends of one chain run, except for those that a later run has overtaken. */
    PeriodJoin withOwn(JobEntry job, PeriodJoin before, Map<JobName, ParentEnd> own) {
        Map<JobName, ParentEnd> kept = before.ends();
        Map<JobName, ParentEnd> newer = new TreeMap<>(own);
        newer.entrySet()
                .removeIf(
                        end -> kept.containsKey(end.getKey()) && end.getValue().isOvertakenBy(kept.get(end.getKey())));
        return before.withEnds(merged(job, kept, newer));
    }

    Map<JobName, ParentEnd> merged(JobEntry job, Map<JobName, ParentEnd> earlier, Map<JobName, ParentEnd> later) {
        Map<JobName, ParentEnd> ends = new TreeMap<>(earlier);
        ends.putAll(later);
        ends.keySet().retainAll(job.definition().parents());
        return inputs.storable(ends);
    }
}
