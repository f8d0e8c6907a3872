package io.dkron.core.outcome;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobName;
import io.dkron.core.text.Digests;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps of a day whose last chain run left work undone (protocol P52). A step's own outcomes are deleted with its job, and a
 * rename deletes a job. So without this record, renaming the step that failed on 5 March would make that day look done.
 *
 * @param job the first job of the chain run
 * @param undone the {@link #digestOf digests} of the steps that still have work to do
 * @param others those of the remaining steps
 * @param afterRunAlone a step has run again without its followers, and they are the undone ones. A day can have one record of each kind
 */
public record DayRecord(JobName job, WorkUnit unit, List<String> undone, List<String> others, boolean afterRunAlone)
        implements OutcomeEntry {
    private static final String KEY_PREFIX = "day-";
    /** So that the record fits into every store. The steps at which the chain run broke come first. */
    private static final int MAX_STEPS = 2_000;

    public DayRecord {
        undone = List.copyOf(undone);
        others = List.copyOf(others);
    }

    /** The record of a chain run that has ended; empty if it has left nothing undone. */
    public static Optional<DayRecord> of(ChainRun run, WorkUnit unit, Collection<ChainStep> steps) {
        if (steps.stream().allMatch(DayRecord::isDone)) {
            return Optional.empty();
        }
        Map<Boolean, List<String>> byDone = steps.stream()
                .sorted(Comparator.comparing(DayRecord::isDone).thenComparing(ChainStep::isUnreached))
                .limit(MAX_STEPS)
                .collect(Collectors.partitioningBy(
                        DayRecord::isDone, Collectors.mapping(step -> digestOf(step.uid()), Collectors.toList())));
        return Optional.of(new DayRecord(run.root(), unit, byDone.get(false), byDone.get(true), false));
    }

    /** @param followers the uids of the jobs below the step that has run alone */
    public static DayRecord ofRunAlone(JobName first, WorkUnit unit, Stream<String> followers) {
        return new DayRecord(
                first, unit, followers.limit(MAX_STEPS).map(DayRecord::digestOf).toList(), List.of(), true);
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

    /** Each chain run of a day replaces or deletes the same key, so the leader writes without reading. */
    public static String keyOf(WorkUnit unit, boolean afterRunAlone) {
        return KEY_PREFIX + Digests.hex(unit.name().getBytes(UTF_8), 12) + (afterRunAlone ? "-alone" : "");
    }

    public static boolean isKey(String key) {
        return key.startsWith(KEY_PREFIX);
    }

    @Override
    public String key() {
        return keyOf(unit, afterRunAlone);
    }
}
