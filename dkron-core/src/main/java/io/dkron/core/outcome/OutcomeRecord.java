package io.dkron.core.outcome;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.GroupResult;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.text.Digests;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What became of one run, mark or decision of a job. Each run has a key of its own, so the leader writes without reading, and
 * readers take the highest version of a unit (protocol P51).
 *
 * @param version the run's group number, which grows whatever the clock does. A decision has the job's last number
 * @param end as followers see it. It is {@link ParentEnd#oversized} if its result is not kept here
 * @param chain the id of its chain run; empty text for none
 */
public record OutcomeRecord(
        JobName job,
        Kind kind,
        WorkUnit unit,
        long version,
        ParentEnd end,
        StepReason reason,
        String chain,
        Optional<Run> run,
        Stamp stamp)
        implements OutcomeEntry {
    /** Of a result, and of the parameters. Larger ones expire with their execution or step. */
    private static final int MAX_VALUES = 1 << 10;

    /** The names are stored. Of two records with one version, the later kind counts. */
    public enum Kind {
        /** An older version's backfill has counted the instant, and its run is gone. */
        BACKFILLED,
        RUN,
        /** A person has marked a failed run as done. */
        MARK,
        /** The last decision not to run the job. */
        SKIP,
        /** The job was left to the chain run of another parent. It has its own key, so that it replaces no decision. */
        WAIT
    }

    /**
     * @param execution the one that shows the outcome
     * @param alone it starts no followers
     * @param params empty if they are not kept here
     */
    public record Run(
            ChainStep.Run times,
            Optional<ExecutionId> execution,
            boolean alone,
            Optional<SortedMap<String, String>> params,
            List<UsedRun> used,
            Optional<String> backfill) {
        public Run withTimes(ChainStep.Run value) {
            return new Run(value, execution, alone, params, used, backfill);
        }

        public Run withUsed(List<UsedRun> value) {
            return new Run(times, execution, alone, params, value, backfill);
        }

        @Override
        public String toString() {
            return "Run[" + times + ", " + used + "]";
        }
    }

    /**
     * @param restored the store's last restore or accepted rollback when the record was written
     * @param imported it was converted from the records of an older version
     */
    public record Stamp(Instant at, Optional<Instant> restored, boolean imported) {}

    /** @param group all executions of a run, which need not have ended */
    public static OutcomeRecord ofRun(Collection<Execution> group, WorkUnit unit, Stamp stamp) {
        GroupResult result = new GroupResult(group);
        Execution first = Collections.min(group, Comparator.comparing(Execution::id));
        Collection<Execution> last = result.lastAttempts();
        Execution decisive =
                last.stream().min(Comparator.comparing(Execution::success)).orElse(first);
        StepState state = stateOf(result, group);
        Optional<Instant> finished = group.stream()
                .flatMap(each -> each.finishedAt().stream())
                .max(Comparator.naturalOrder())
                .filter(any -> state.ended());
        boolean lost = last.stream()
                .anyMatch(each -> each.state() == ExecutionState.LOST
                        || each.termination().isAnyOf(Termination.Reason.OUTCOME_UNKNOWN));
        RunInput input = first.input();
        Run run = new Run(
                new ChainStep.Run(first.group(), first.startedAt(), finished),
                Optional.of(decisive.id()),
                input.alone(),
                Optional.of(input.params()),
                input.used(),
                input.backfill());
        return new OutcomeRecord(
                first.job(),
                Kind.RUN,
                unit,
                first.group(),
                ParentEnd.of(state, CompositeRun.is(first) ? group : last), // a cancelled step keeps its items
                lost
                        ? StepReason.of(StepReason.LOST)
                        : decisive.details().isWorkspaceGone()
                                ? StepReason.of(StepReason.WORKSPACE_GONE)
                                : StepReason.NONE,
                input.chain(),
                Optional.of(run),
                stamp);
    }

    private static StepState stateOf(GroupResult result, Collection<Execution> group) {
        return switch (result.status()) {
            case SUCCESS -> StepState.SUCCESS;
            case CANCELLED -> StepState.CANCELLED;
            case FAILED, PARTIALLY_FAILED, NONE -> StepState.FAILED;
            case RUNNING ->
                group.stream().allMatch(each -> each.state() == ExecutionState.WAITING)
                        ? StepState.QUEUED
                        : StepState.RUNNING;
        };
    }

    /** The record of a step that has ended, for a mark or if its executions are gone. */
    public static OutcomeRecord ofStep(ChainRun chain, ChainStep step, WorkUnit unit, long version, Stamp stamp) {
        Kind unstarted = step.state() == StepState.DEFERRED ? Kind.WAIT : Kind.SKIP;
        Optional<SortedMap<String, String>> params =
                step.job().equals(chain.root()) ? Optional.of(chain.origin().params()) : Optional.empty();
        return new OutcomeRecord(
                step.job(),
                step.run().isEmpty() ? unstarted : step.isMarked() ? Kind.MARK : Kind.RUN,
                unit,
                version,
                step.status(),
                storable(step),
                chain.id(),
                step.run().map(times -> new Run(times, Optional.empty(), false, params, List.of(), chain.backfill())),
                stamp);
    }

    /** A value that {@code when} saw expires with its step. The parent stays, since its next run outdates the decision. */
    private static StepReason storable(ChainStep step) {
        StepReason reason = step.reason();
        return new StepReason(
                reason.code(),
                reason.code().equals(StepReason.WHEN) ? reason.parents() : List.of(),
                step.isMarked() ? reason.note() : "");
    }

    /** A record without a run or a chain run. */
    public static OutcomeRecord of(JobName job, Kind kind, WorkUnit unit, long version, StepState state, Stamp stamp) {
        return new OutcomeRecord(
                job, kind, unit, version, ParentEnd.of(state), StepReason.NONE, "", Optional.empty(), stamp);
    }

    @Override
    public String key() {
        String own = run.isPresent()
                ? HexFormat.of().toHexDigits(version)
                : Digests.hex(unit.name().getBytes(StandardCharsets.UTF_8), 12);
        return kind.name().toLowerCase(Locale.ROOT) + "-" + own;
    }

    public StepState state() {
        return end.state();
    }

    /** Whether it is a decision not to run, which counts only while the unit has no run. */
    public boolean isUnstarted() {
        return kind == Kind.SKIP || kind == Kind.WAIT;
    }

    /** The number of its run. A mark has that of the run that it is about. */
    public long group() {
        return run.map(own -> own.times().group()).orElse(version);
    }

    /** Whether it may still run, or may have succeeded. */
    public boolean isLost() {
        return reason.code().equals(StepReason.LOST);
    }

    public boolean isAlone() {
        return run.filter(Run::alone).isPresent();
    }

    public List<UsedRun> used() {
        return run.map(Run::used).orElse(List.of());
    }

    /** Whether the job followed other parents in this run, and not this one. */
    public boolean ranWithout(JobName parent) {
        return !used().isEmpty()
                && used().stream().noneMatch(used -> used.parent().equals(parent));
    }

    /** Who has marked the failure as done, and why. */
    public Optional<String> mark() {
        return kind == Kind.MARK ? Optional.of(reason.note()) : Optional.empty();
    }

    /** Without the values that are too large to keep. */
    public OutcomeRecord storable() {
        return with(
                fits(end.result()) ? end : end.withoutResult(),
                run.map(own -> new Run(
                        own.times(),
                        own.execution(),
                        own.alone(),
                        own.params().filter(OutcomeRecord::fits),
                        own.used(),
                        own.backfill())));
    }

    private static boolean fits(Map<String, String> values) {
        return values.isEmpty() || Json.write(values).length <= MAX_VALUES;
    }

    public OutcomeRecord with(ParentEnd otherEnd, Optional<Run> otherRun) {
        return new OutcomeRecord(job, kind, unit, version, otherEnd, reason, chain, otherRun, stamp);
    }

    public OutcomeRecord withUsed(List<UsedRun> used) {
        return with(end, run.map(own -> own.withUsed(used)));
    }

    /** In this state, for this reason. The note of a mark stays. */
    public OutcomeRecord become(StepState state, String code) {
        return new OutcomeRecord(
                job,
                kind,
                unit,
                version,
                state == state() ? end : ParentEnd.of(state),
                new StepReason(code, List.of(), reason.note()),
                chain,
                run,
                stamp);
    }
}
