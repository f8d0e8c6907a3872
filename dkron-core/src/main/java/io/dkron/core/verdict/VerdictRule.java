package io.dkron.core.verdict;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.Job;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides the verdict of one job for one instant. The newest run counts, whatever started it. Without a run, the job's own
 * records count before what follows from its parents. Pure.
 */
final class VerdictRule {
    private final Job job;
    private final Instant at;
    private final Instant now;
    private final Facts facts;
    private final List<InstantRun> runs;
    private final Optional<UnstartedStep> unstarted;

    /**
     * @param chains newest first
     * @param horizon see {@link RetentionHorizon}
     * @param restored when the store last went back in time
     * @param forgottenRerun the newest rerun of any parent whose instant is no longer known; 0 for none
     * @param backfilled what the job's backfills say of the instant, newest first
     */
    record Facts(
            JobRecords.OfInstant records,
            List<ChainRunSteps> chains,
            ParentVerdicts parents,
            Instant horizon,
            Instant failureHorizon,
            Instant restored,
            long forgottenRerun,
            Optional<MissedFirings> miss,
            List<Backfilled> backfilled) {}

    /** @param state {@code WAITING}, {@code SUCCESS} or {@code FAILED}; with {@code chain} that of the whole chain run */
    record Backfilled(Backfill backfill, VerdictState state) {}

    /** A step of the job that has no run. */
    private record UnstartedStep(ChainRunSteps chain, ChainStep step) {
        Instant time() {
            return chain.run().finishedAt().orElse(Instant.MAX);
        }
    }

    VerdictRule(Job job, Instant at, Instant now, Facts facts) {
        this.job = job;
        this.at = at;
        this.now = now;
        this.facts = facts;
        Map<Long, InstantRun> byGroup = new TreeMap<>(Comparator.reverseOrder());
        facts.records().runs().forEach(run -> byGroup.put(run.group(), run));
        List<UnstartedStep> unstartedSteps = new ArrayList<>();
        for (ChainRunSteps chain : facts.chains()) {
            chain.stepOf(job)
                    .ifPresent(step -> step.run()
                            .ifPresentOrElse(
                                    run -> byGroup.compute(
                                            run.group(),
                                            (group, executed) -> executed == null
                                                            || step.isMarked()
                                                            || isPartlyDeleted(executed, step)
                                                    ? InstantRun.of(chain.run(), step, Optional.ofNullable(executed))
                                                    : executed),
                                    () -> unstartedSteps.add(new UnstartedStep(chain, step))));
        }
        runs = List.copyOf(byGroup.values());
        // Of the chain runs of independent parents, the one that decided counts.
        unstarted = unstartedSteps.stream()
                .max(Comparator.comparing((UnstartedStep each) -> each.step().state() != StepState.DEFERRED)
                        .thenComparing(UnstartedStep::time));
    }

    /** Retention can take the cancelled execution of one node, and leave the success of another. It keeps failures longer. */
    private static boolean isPartlyDeleted(InstantRun executed, ChainStep step) {
        return executed.state() == StepState.SUCCESS && step.state() == StepState.CANCELLED;
    }

    Verdict decide() {
        return underWay().orElseGet(() -> runs.isEmpty() ? withoutRun() : ofRun(runs.get(0)));
    }

    private Verdict verdict(VerdictState state, String reason) {
        Optional<String> own = runs.stream()
                .limit(1)
                .flatMap(run -> chainOf(run).stream())
                .map(its -> its.run().id())
                .findFirst();
        return new Verdict(
                job.name(),
                at,
                state,
                reason,
                runs,
                own.or(() -> unstarted.map(its -> its.chain().run().id())));
    }

    private Optional<ChainRunSteps> chainOf(InstantRun run) {
        return facts.chains().stream()
                .filter(chain -> chain.run().id().equals(run.chain()))
                .findFirst();
    }

    private Optional<Verdict> underWay() {
        for (InstantRun run : runs) {
            if (run.state().isActive()) {
                VerdictState state = run.state() == StepState.RUNNING ? VerdictState.RUNNING : VerdictState.WAITING;
                return Optional.of(
                        run.isLost()
                                ? verdict(VerdictState.UNKNOWN, StepReason.LOST)
                                : verdict(state, run.alone() ? Verdict.ALONE : ""));
            }
        }
        List<Boolean> startsFollowers = Stream.concat(
                        facts.records().queued().stream()
                                .map(run -> !run.input().alone()),
                        facts.backfilled().stream()
                                .filter(its -> its.state() == VerdictState.WAITING)
                                .map(its -> its.backfill().request().chain()))
                .toList();
        if (!startsFollowers.isEmpty()) {
            return Optional.of(
                    verdict(VerdictState.WAITING, startsFollowers.contains(true) ? "queued" : Verdict.ALONE));
        }
        boolean awaited = facts.chains().stream()
                .filter(chain -> chain.run().finishedAt().isEmpty())
                .flatMap(chain -> chain.stepOf(job).stream())
                .anyMatch(step -> !step.state().ended());
        boolean served = facts.parents().needsAny() && !runs.isEmpty();
        return Optional.of(verdict(VerdictState.WAITING, StepReason.PARENTS))
                .filter(any -> awaited || (facts.parents().isUnderWay() && !served));
    }

    private Verdict ofRun(InstantRun run) {
        Instant started = Nanos.instant(run.group());
        if (run.isLost() || run.state() == StepState.UNKNOWN) {
            return verdict(VerdictState.UNKNOWN, run.isLost() ? StepReason.LOST : "");
        } else if (run.state() == StepState.SUCCESS && started.isBefore(facts.failureHorizon())) {
            return verdict(VerdictState.UNKNOWN, Verdict.EXPIRED);
        } else if (run.state() == StepState.SUCCESS && mayBeStale(run)) {
            return verdict(VerdictState.UNKNOWN, Verdict.PARENT_EXPIRED);
        } else if (run.state() == StepState.SUCCESS) {
            return facts.parents().outdates(run, chainOf(run)) && !isOff()
                    ? verdict(VerdictState.STALE, StepReason.PARENTS)
                    : verdict(VerdictState.SUCCESS, run.mark().isPresent() ? StepReason.MARKED : "");
        } else if (isNoLongerNeeded(started)) {
            return verdict(VerdictState.NOT_NEEDED, StepReason.CONDITION);
        } else if (wasBackfilledSince(started)) {
            return new Verdict(job.name(), at, VerdictState.SUCCESS, "", List.of(), Optional.empty());
        } else if (!run.chain().isEmpty()
                && chainOf(run).isEmpty()) { // as after a restore; its step may have been marked
            return verdict(VerdictState.UNKNOWN, Verdict.EXPIRED);
        }
        return unlessExpired(
                started, run.state() == StepState.CANCELLED ? VerdictState.CANCELLED : VerdictState.FAILED, "");
    }

    private boolean mayBeStale(InstantRun run) {
        return !facts.parents().outdates(run, chainOf(run))
                && (facts.forgottenRerun() > run.group()
                        || facts.parents().mayHaveFailedSince(chainOf(run))
                        || facts.parents()
                                .all()
                                .anyMatch(parent -> parent.reason().equals(Verdict.PARENT_EXPIRED)));
    }

    /** A handler has failed, and what it handled has been repaired since. */
    private boolean isNoLongerNeeded(Instant since) {
        return unstarted
                        .filter(its -> its.step().state() == StepState.NOT_REACHED
                                && its.time().isAfter(since))
                        .isPresent()
                && job.definition().hasParents()
                && facts.parents().fulfilment() == ParentVerdicts.Fulfilment.NOT_NEEDED;
    }

    private boolean wasBackfilledSince(Instant since) {
        return facts.backfilled().stream()
                .anyMatch(its -> its.state() == VerdictState.SUCCESS
                        && its.backfill().createdAt().isAfter(since));
    }

    private Verdict unlessExpired(Instant recorded, VerdictState state, String reason) {
        return recorded.isBefore(facts.horizon())
                ? verdict(VerdictState.UNKNOWN, Verdict.EXPIRED)
                : verdict(state, reason);
    }

    private Verdict withoutRun() {
        return ofBackfill()
                .or(() -> facts.miss().filter(MissedFirings::madeUp).map(any -> successSince(at)))
                .or(() -> unstarted.flatMap(this::ofUnstarted))
                .or(() -> facts.miss().flatMap(this::ofMiss))
                .orElseGet(() -> job.definition().hasParents() ? byParents() : bySchedule());
    }

    /** For a success whose run is no longer kept. */
    private Verdict successSince(Instant earliest) {
        return earliest.isBefore(facts.failureHorizon())
                ? verdict(VerdictState.UNKNOWN, Verdict.EXPIRED)
                : verdict(VerdictState.SUCCESS, "");
    }

    /** The failure of a chain run may be that of a follower. */
    private Optional<Verdict> ofBackfill() {
        return facts.backfilled().stream()
                .findFirst()
                .map(its -> {
                    if (its.state() == VerdictState.SUCCESS) {
                        return successSince(its.backfill().createdAt());
                    }
                    return its.backfill().request().chain() && facts.miss().isEmpty()
                            ? verdict(VerdictState.UNKNOWN, Verdict.NO_RECORD)
                            : unlessExpired(its.backfill().createdAt(), VerdictState.MISSED, "");
                })
                .filter(found -> found.state() == VerdictState.SUCCESS || unstarted.isEmpty());
    }

    private Optional<Verdict> ofUnstarted(UnstartedStep found) {
        String reason = found.step().reason().code();
        boolean outdated = reason.equals(StepReason.OUTDATED);
        return switch (found.step().state()) {
            case UNKNOWN -> Optional.of(verdict(VerdictState.UNKNOWN, reason));
            case CANCELLED -> Optional.of(unlessExpired(found.time(), VerdictState.CANCELLED, ""));
            case FAILED -> Optional.of(unlessExpired(found.time(), VerdictState.FAILED, reason));
            case SKIPPED ->
                Optional.of(
                        isOff()
                                ? verdict(VerdictState.NOT_NEEDED, StepReason.INACTIVE)
                                : unlessExpired(
                                        found.time(),
                                        outdated ? VerdictState.NOT_REACHED : VerdictState.MISSED,
                                        reason));
            default -> Optional.empty();
        };
    }

    /** Such a record says itself when it was made up, unless the store has lost that. */
    private Optional<Verdict> ofMiss(MissedFirings miss) {
        String reason = miss.reason().text();
        return switch (miss.reason()) {
            case ROLLBACK -> Optional.of(verdict(VerdictState.UNKNOWN, reason));
            case CANCELLED -> Optional.of(verdict(VerdictState.CANCELLED, ""));
            case INCOMPLETE_PERIOD ->
                Optional.of(verdict(VerdictState.MISSED, reason))
                        .filter(any -> byParents().isForgotten());
            default ->
                Optional.of(
                        miss.last().isBefore(facts.restored())
                                ? verdict(VerdictState.UNKNOWN, Verdict.EXPIRED)
                                : verdict(VerdictState.MISSED, reason));
        };
    }

    private boolean isOff() {
        return !job.definition().isActiveAt(now);
    }

    private Verdict bySchedule() {
        if (job.state().next().filter(next -> !at.isBefore(next)).isPresent()) {
            return verdict(VerdictState.WAITING, "schedule");
        }
        return isOff() && at.isAfter(job.state().lastDue().orElse(job.state().anchor()))
                ? verdict(VerdictState.NOT_NEEDED, StepReason.INACTIVE)
                : verdict(VerdictState.UNKNOWN, Verdict.NO_RECORD);
    }

    private Verdict byParents() {
        ParentVerdicts.Fulfilment fulfilment =
                job.definition().hasParents() ? facts.parents().fulfilment() : ParentVerdicts.Fulfilment.UNKNOWN;
        if (isOff() && fulfilment != ParentVerdicts.Fulfilment.UNKNOWN) {
            return verdict(VerdictState.NOT_NEEDED, StepReason.INACTIVE);
        }
        return switch (fulfilment) {
            case CANCELLED -> verdict(VerdictState.CANCELLED, StepReason.PARENTS);
            case BROKEN -> verdict(VerdictState.NOT_REACHED, StepReason.CONDITION);
            case NOT_NEEDED -> verdict(VerdictState.NOT_NEEDED, StepReason.CONDITION);
            case UNKNOWN, MET ->
                lastChance(fulfilment)
                        .map(time -> unlessExpired(
                                time,
                                VerdictState.NOT_REACHED,
                                unstarted.map(its -> its.step().reason().code()).orElse("")))
                        .orElseGet(() -> verdict(VerdictState.UNKNOWN, Verdict.NO_RECORD));
        };
    }

    /** A time at which the job is known not to have run for the instant: its step says so, or a parent did not start it. */
    private Optional<Instant> lastChance(ParentVerdicts.Fulfilment fulfilment) {
        return unstarted
                .map(UnstartedStep::time)
                .or(() -> facts.parents()
                        .all()
                        .filter(parent -> fulfilment == ParentVerdicts.Fulfilment.MET)
                        .filter(parent -> parent.chainRun().isPresent()
                                || parent.run().filter(InstantRun::alone).isPresent())
                        .flatMap(parent -> parent.run().stream())
                        .map(run -> Nanos.instant(run.group()))
                        .max(Comparator.naturalOrder()));
    }
}
