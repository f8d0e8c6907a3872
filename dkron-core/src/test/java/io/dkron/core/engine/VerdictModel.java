package io.dkron.core.engine;

import static io.dkron.core.verdict.VerdictState.FAILED;
import static io.dkron.core.verdict.VerdictState.MISSED;
import static io.dkron.core.verdict.VerdictState.NOT_REACHED;
import static io.dkron.core.verdict.VerdictState.STALE;
import static io.dkron.core.verdict.VerdictState.SUCCESS;
import static io.dkron.core.verdict.VerdictState.UNKNOWN;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.verdict.VerdictState;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Computes the verdicts of daily jobs from what the simulated processes did: how each ended, and whose results it was given. Of
 * the store it takes only which runs were ordered for which day.
 */
final class VerdictModel implements Checker {
    /** The key of the result in which a process names its run. */
    static final String WRITER = "WRITER";

    static final class Run {
        final String job;
        final LocalDate day;
        final long group;
        final String cause;
        final boolean isBackfill;
        Optional<Boolean> success = Optional.empty(); // empty if no process has ended
        final Map<String, String> inputs = new TreeMap<>();
        boolean forgotten;

        Run(Execution first) {
            job = first.job().value();
            day = LocalDate.ofInstant(first.worksFor(), ZoneOffset.UTC);
            group = first.group();
            cause = first.key().cause();
            isBackfill = first.input().backfill().isPresent();
        }

        boolean succeeded() {
            return success.orElse(false);
        }

        @Override
        public String toString() {
            return job + " " + cause + "@" + group / 1_000_000 % 10_000_000 + " " + success + inputs
                    + (forgotten ? " forgotten" : "");
        }
    }

    final List<Run> runs = new ArrayList<>();

    private final Map<String, List<String>> parents;
    private final BooleanSupplier wentBack;
    private final Map<RunKey, Run> byKey = new HashMap<>();

    /** @param wentBack whether a rollback was accepted, so that a later success may be forgotten */
    VerdictModel(Map<String, List<String>> parents, BooleanSupplier wentBack) {
        this.wentBack = wentBack;
        this.parents = parents;
    }

    @Override
    public void applied(ObservedCommit commit) {
        commit.starts().forEach(first -> runs.add(new Run(first)));
        commit.put()
                .forEach(execution -> runs.stream()
                        .filter(run -> run.job.equals(execution.job().value()) && run.group == execution.group())
                        .forEach(run -> byKey.put(execution.key(), run)));
    }

    @Override
    public void processEnded(RunOrder order, boolean success) {
        Run run = byKey.get(order.key());
        run.success = Optional.of(success);
        order.variables().upstream().forEach((parent, result) -> run.inputs.put(parent, result.get(WRITER)));
    }

    @Override
    public void resultForgotten(RunKey key) {
        byKey.get(key).forgotten = true;
    }

    List<Run> runsOf(LocalDate day) {
        return runs.stream().filter(run -> run.day.equals(day)).toList();
    }

    Optional<Run> last(String job, LocalDate day) {
        return runsOf(day).stream().filter(run -> run.job.equals(job)).reduce((older, newer) -> newer);
    }

    /** One state, unless nobody can know the outcome of a process, or no process ran. */
    Set<VerdictState> states(String job, LocalDate day) {
        Optional<Run> last = last(job, day);
        if (last.isEmpty()) {
            return withoutRun(job, day);
        }
        Run run = last.get();
        Set<VerdictState> states = run.succeeded() ? ofSuccess(run) : EnumSet.of(FAILED);
        if (run.forgotten || run.success.isEmpty()) {
            states.addAll(Set.of(FAILED, UNKNOWN));
        } else if (wentBack.getAsBoolean() && !states.equals(Set.of(SUCCESS))) {
            states.add(UNKNOWN);
        }
        return states;
    }

    /** Whether the job's status shows a failure; empty if nobody can know. A backfill can only clear one. */
    Optional<Boolean> isFailing(String job) {
        LocalDate newest = LocalDate.MIN;
        Optional<Boolean> failing = Optional.of(false);
        for (Run run : runs) {
            if (!run.job.equals(job) || run.day.isBefore(newest)) {
                continue;
            }
            newest = run.isBackfill ? newest : run.day;
            if (run.forgotten || run.success.isEmpty()) {
                failing = Optional.empty();
            } else if (run.succeeded() || !run.isBackfill) {
                failing = Optional.of(!run.succeeded());
            }
        }
        return failing;
    }

    /** Whether the day's {@code done_by} has been met, if late; empty if nobody can know. */
    Optional<Boolean> hasSucceeded(String job, LocalDate day) {
        List<Run> succeeded = runsOf(day).stream()
                .filter(run -> run.job.equals(job) && run.succeeded())
                .toList();
        return succeeded.isEmpty() || succeeded.stream().anyMatch(run -> !run.forgotten)
                ? Optional.of(!succeeded.isEmpty())
                : Optional.empty();
    }

    /** The jobs are younger than their days, so only a run above tells that one was due. */
    private Set<VerdictState> withoutRun(String job, LocalDate day) {
        if (parents.get(job).isEmpty()) {
            return EnumSet.of(UNKNOWN, MISSED);
        }
        boolean isCertain = !wentBack.getAsBoolean()
                && parents.get(job).stream()
                        .noneMatch(parent -> states(parent, day).contains(UNKNOWN));
        return isCertain ? EnumSet.of(NOT_REACHED) : EnumSet.of(NOT_REACHED, UNKNOWN);
    }

    private Set<VerdictState> ofSuccess(Run run) {
        boolean mayBeStale = false;
        for (String parent : parents.get(run.job)) {
            Set<VerdictState> above = states(parent, run.day);
            Optional<Run> newest = last(parent, run.day);
            // One without inputs was started by hand, and so lacks the result of each parent that has succeeded.
            boolean outdated = run.inputs.isEmpty()
                    ? above.equals(Set.of(SUCCESS))
                            || newest.filter(its -> its.group > run.group).isPresent()
                    : newest.filter(its -> !its.succeeded() || !its.cause.equals(run.inputs.get(parent)))
                            .isPresent();
            if (outdated || (above.contains(STALE) && !above.contains(SUCCESS) && !above.contains(FAILED))) {
                return EnumSet.of(STALE);
            }
            mayBeStale |= above.contains(STALE) || (run.inputs.isEmpty() && newest.isPresent() && above.size() > 1);
        }
        return mayBeStale ? EnumSet.of(SUCCESS, STALE) : EnumSet.of(SUCCESS);
    }
}
