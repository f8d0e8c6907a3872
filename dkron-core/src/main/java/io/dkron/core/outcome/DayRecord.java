package io.dkron.core.outcome;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobName;
import io.dkron.core.text.Digests;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a run has left undone of a day (protocol P52). A step's own outcomes are deleted with its job, and a rename deletes a job. So
 * without this record, renaming the step that failed on 5 March would make that day look done.
 *
 * @param job the first job, which keeps the record
 * @param start the {@link #digestOf digest} of the step at which the run began; empty for a chain run of the first job. A day can have
 *     one record for each, so that the leader writes without reading and no run hides what another has left
 * @param undone the digests of the steps that still have work to do. If there are none, the day was done when this was written
 * @param others those of the remaining steps
 */
public record DayRecord(
        JobName job, WorkUnit unit, String start, Instant written, List<String> undone, List<String> others)
        implements OutcomeEntry {
    private static final String KEY_PREFIX = "day-";
    /** So that the record fits into every store. The steps at which the chain run broke come first. */
    private static final int MAX_STEPS = 2_000;

    public DayRecord {
        undone = List.copyOf(undone);
        others = List.copyOf(others);
    }

    /** The record of a chain run that has ended. */
    public static DayRecord of(JobName first, WorkUnit unit, String start, Instant now, Collection<ChainStep> steps) {
        if (steps.stream().allMatch(DayRecord::isDone)) {
            return new DayRecord(first, unit, start, now, List.of(), List.of());
        }
        Map<Boolean, List<String>> byDone = steps.stream()
                .sorted(Comparator.comparing(DayRecord::isDone).thenComparing(ChainStep::isUnreached))
                .limit(MAX_STEPS)
                .collect(Collectors.partitioningBy(
                        DayRecord::isDone, Collectors.mapping(step -> digestOf(step.uid()), Collectors.toList())));
        return new DayRecord(first, unit, start, now, byDone.get(false), byDone.get(true));
    }

    /** The record of a run outside a chain run, which has left the jobs with these uids undone. */
    public static DayRecord of(JobName first, WorkUnit unit, String start, Instant now, Stream<String> undone) {
        List<String> digests = undone.limit(MAX_STEPS).map(DayRecord::digestOf).toList();
        return new DayRecord(first, unit, start, now, digests, List.of());
    }

    /** Whether a chain run of the first job has completed the day since the other record was written. */
    public boolean settles(DayRecord other) {
        return undone.isEmpty() && !other.written.isAfter(written);
    }

    /** A deferred step belongs to the chain run of another parent. */
    private static boolean isDone(ChainStep step) {
        return step.status().countsAsSuccess()
                || step.status().isNotNeeded()
                || step.state() == StepState.DEFERRED
                || step.reason().code().equals(StepReason.INACTIVE);
    }

    /** A short form of a job's uid. Unlike the name, it differs if the job is deleted and created again. */
    public static String digestOf(String jobUid) {
        return Digests.hex(jobUid.getBytes(UTF_8), 4);
    }

    public static boolean isKey(String key) {
        return key.startsWith(KEY_PREFIX);
    }

    @Override
    public String key() {
        return KEY_PREFIX + Digests.hex(unit.name().getBytes(UTF_8), 12) + start;
    }
}
