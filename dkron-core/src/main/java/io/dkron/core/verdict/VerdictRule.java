package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.outcome.OutcomeRecord;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides the verdict of one unit of a job: by what is under way for it, else by its newest run or mark, else by a decision not
 * to run it or a miss, else by its parents. If none of these tells, it is unknown. Pure.
 */
record VerdictRule(Job job, JobOutcomes.UnitRecords own, Instant now, Facts facts) {
    private static final String NOT_DUE = "schedule";

    /**
     * @param used see {@link StalenessRule#above}
     * @param above see {@link VerdictReader#above(Verdict)}
     * @param enablers the runs above that meet the job's conditions, also through jobs that were added since
     * @param decisions the last decision not to run the work of a parent's verdict
     * @param backfills for each one that has yet to start the unit, whether it starts the followers too
     * @param chains a chain run by its id, if it is kept
     * @param followersRanWithout whether a follower has done that work before it followed the job
     * @param hasLostUndoneStep whether an undone step of that day is gone, so that the job may have its work
     * @param isLeftUndoneSince whether a run above has left the job undone since a time
     * @param cutOffByJoin see {@link JoinEditRule}
     * @param isForLaterPeriod see {@link OutcomeIndex#laterPeriod}
     *
     * @param horizon see {@link OutcomeEntry.Horizon}
     * @param horizonAbove the highest of the jobs above
     * @param restored the store's last restore or accepted rollback
     */
    record Facts(
            ParentVerdicts parents,
            Function<JobName, List<Verdict>> used,
            Function<Verdict, List<Verdict>> above,
            Supplier<List<OutcomeRecord>> enablers,
            Function<Verdict, Optional<OutcomeRecord>> decisions,
            Optional<MissedFirings> miss,
            List<Boolean> backfills,
            Function<String, Optional<ChainRun>> chains,
            BooleanSupplier followersRanWithout,
            BooleanSupplier hasLostUndoneStep,
            Predicate<Instant> isLeftUndoneSince,
            BooleanSupplier cutOffByJoin,
            Predicate<OutcomeRecord> isForLaterPeriod,

            long horizon,
            long horizonAbove,
            Optional<Instant> restored) {}

    Verdict decide() {
        return underWay()
                .or(this::byLatestDecision)
                .orElseGet(() -> own.runs.isEmpty() ? withoutRun() : ofRun(own.runs.get(0)));
    }

    private Verdict verdict(VerdictState state, String reason) {
        Optional<String> chain = Stream.of(
                        own.runs.stream().limit(1).map(OutcomeRecord::chain),
                        own.openSteps.stream(),
                        own.decision().stream().map(OutcomeRecord::chain))
                .flatMap(Function.identity())
                .filter(id -> facts.chains().apply(id).isPresent())
                .findFirst();
        return new Verdict(job.name(), own.unit(), state, reason, own.runs, chain);
    }

    private Optional<Verdict> underWay() {
        for (OutcomeRecord run : own.runs) {
            if (run.state().isActive()) {
                VerdictState state = run.state() == StepState.RUNNING ? VerdictState.RUNNING : VerdictState.WAITING;
                return Optional.of(
                        run.isLost()
                                ? verdict(VerdictState.UNKNOWN, StepReason.LOST)
                                : verdict(state, run.isAlone() ? Verdict.ALONE : ""));
            }
        }
        List<Boolean> startsFollowers = Stream.concat(
                        own.queued.stream().map(run -> !run.input().alone()), facts.backfills().stream())
                .toList();
        if (!startsFollowers.isEmpty()) {
            return Optional.of(
                    verdict(VerdictState.WAITING, startsFollowers.contains(true) ? Verdict.QUEUED : Verdict.ALONE));
        }
        boolean served = ParentVerdicts.needsAny(job) && !own.runs.isEmpty();
        return !own.openSteps.isEmpty() || (facts.parents().isUnderWay() && !served && !awaitsOnlyNewParents())
                ? Optional.of(verdict(VerdictState.WAITING, StepReason.PARENTS))
                : Optional.empty();
    }

    /** The scheduled run of a parent that the job was given after it had failed does not start it again. */
    private boolean awaitsOnlyNewParents() {
        return own.runs.stream()
                .limit(1)
                .filter(run -> !run.end().countsAsSuccess())
                .anyMatch(run -> facts.parents()
                        .all()
                        .filter(parent -> parent.state().isUnderWay())
                        .allMatch(parent ->
                                run.ranWithout(parent.job()) && parent.reason().equals(NOT_DUE)));
    }

    /** A branch stays untaken whatever the conditions are today. Such decisions also count before an earlier run. */
    private Optional<Verdict> byLatestDecision() {
        Optional<OutcomeRecord> latest = own.decision()
                .filter(decision -> own.runs.stream().allMatch(run -> run.version() <= decision.version()));
        return latest.filter(decision ->
                        decision.end().isNotNeeded() && facts.parents().leavesUntaken(decision))
                .map(decision -> verdict(VerdictState.NOT_NEEDED, StepReason.WHEN))
                .or(() -> latest.filter(decision -> Verdict.FAILED_UNSTARTED.contains(
                                decision.reason().code()))
                        .flatMap(this::ofDecision));
    }

    private Verdict ofRun(OutcomeRecord run) {
        if (run.isLost() || run.state() == StepState.UNKNOWN) {
            return verdict(VerdictState.UNKNOWN, run.reason().code());
        } else if (run.end().countsAsSuccess()) {
            return ofSuccess(run);
        } else if (isNoLongerNeeded(run)) {
            return verdict(VerdictState.NOT_NEEDED, StepReason.CONDITION);
        }
        return unlessRestored(
                run, run.state() == StepState.CANCELLED ? VerdictState.CANCELLED : VerdictState.FAILED, "");
    }

    private Verdict ofSuccess(OutcomeRecord run) {
        StalenessRule.Freshness freshness = wasOutdatedByLostParent(run)
                ? StalenessRule.Freshness.STALE
                : new StalenessRule(run, facts.used(), facts.restored()).decide(runsOfNewParents(run));
        if (freshness == StalenessRule.Freshness.FRESH || isOff()) {
            String mark = run.mark().isPresent() ? StepReason.MARKED : "";
            return verdict(VerdictState.SUCCESS, run.end().isTolerated() ? StepReason.TOLERATED : mark);
        }
        return freshness == StalenessRule.Freshness.STALE
                ? verdict(VerdictState.STALE, StepReason.PARENTS)
                : verdict(VerdictState.UNKNOWN, Verdict.PARENT_EXPIRED);
    }

    /** A parent's runs are deleted with it. The record of the day still shows whether one of them has outdated this success. */
    private boolean wasOutdatedByLostParent(OutcomeRecord run) {
        return !isRestored(run)
                && run.used().stream()
                        .filter(used -> used.kind() != UsedRun.Kind.NOTHING)
                        .anyMatch(used -> facts.used().apply(used.parent()).stream()
                                .allMatch(parent -> parent.runs().isEmpty()))
                && facts.isLeftUndoneSince().test(run.stamp().at());
    }

    /**
     * The later successes of parents that the job was given after this run. A new parent without a success stands for the jobs above
     * it. A success from before the edit makes no done day undone.
     */
    private Stream<OutcomeRecord> runsOfNewParents(OutcomeRecord run) {
        Instant ended = run.stamp().at();
        List<Verdict> added = job.definition().needs().stream()
                .filter(need -> need.on().isMetBySuccess() && !ParentVerdicts.needsAny(job))
                .filter(need ->
                        run.used().stream().noneMatch(used -> used.parent().equals(need.job())))
                .flatMap(need -> facts.parents().last(need.job()).stream())
                .toList();
        return Lineage.reachable(
                        added,
                        parent -> succeeded(parent).isPresent()
                                ? List.of()
                                : facts.above().apply(parent))
                .stream()
                .flatMap(parent -> succeeded(parent).stream())
                .filter(later -> later.stamp().at().isAfter(ended)
                        && facts.isLeftUndoneSince().test(ended));
    }

    private static Optional<OutcomeRecord> succeeded(Verdict verdict) {
        return verdict.lastEnded().filter(run -> run.end().countsAsSuccess());
    }

    /** A handler has failed, and what it handled has been repaired since. */
    private boolean isNoLongerNeeded(OutcomeRecord run) {
        return own.decision()
                        .filter(later -> later.state() == StepState.NOT_REACHED && later.version() >= run.version())
                        .isPresent()
                && job.definition().hasParents()
                && facts.parents().fulfilment() == ParentVerdicts.Fulfilment.NOT_NEEDED;
    }

    /** What had not succeeded in a backup may have been repaired in the time that is lost. */
    private Verdict unlessRestored(OutcomeRecord record, VerdictState state, String reason) {
        return isRestored(record) || record.reason().code().equals(Verdict.EXPIRED)
                ? verdict(VerdictState.UNKNOWN, Verdict.EXPIRED)
                : verdict(state, reason);
    }

    private boolean isRestored(OutcomeRecord record) {
        return !record.stamp().restored().equals(facts.restored());
    }

    private Verdict withoutRun() {
        return facts.miss()
                .filter(MissedFirings::madeUp)
                .map(miss -> Nanos.of(miss.last()) > facts.horizon()
                        ? verdict(VerdictState.SUCCESS, "")
                        : verdict(VerdictState.UNKNOWN, Verdict.EXPIRED))
                .or(() -> own.decision().flatMap(this::ofDecision))
                .or(() -> facts.miss().flatMap(this::ofMiss))
                .orElseGet(() -> job.definition().hasParents() ? byParents() : bySchedule());
    }

    private Optional<Verdict> ofDecision(OutcomeRecord decision) {
        String reason = decision.reason().code();
        VerdictState skipped = reason.equals(StepReason.OUTDATED) ? VerdictState.NOT_REACHED : VerdictState.MISSED;
        return switch (decision.state()) {
            case SUCCESS -> Optional.of(verdict(VerdictState.SUCCESS, reason)); // a mark for a failure without a run
            case UNKNOWN -> Optional.of(verdict(VerdictState.UNKNOWN, reason));
            case CANCELLED -> Optional.of(unlessRestored(decision, VerdictState.CANCELLED, ""));
            case FAILED -> Optional.of(unlessRestored(decision, VerdictState.FAILED, reason));
            case SKIPPED ->
                Optional.of(
                        isOff()
                                ? verdict(VerdictState.NOT_NEEDED, StepReason.INACTIVE)
                                : unlessRestored(decision, skipped, reason));
            default -> Optional.empty();
        };
    }

    /** Such a record says itself when it was made up, unless the store has lost that. */
    private Optional<Verdict> ofMiss(MissedFirings miss) {
        String reason = miss.reason().text();
        boolean restored = facts.restored()
                .filter(at -> miss.last().isBefore(at) && !at.isAfter(now))
                .isPresent();
        return switch (miss.reason()) {
            case ROLLBACK -> Optional.of(verdict(VerdictState.UNKNOWN, reason));
            case CANCELLED -> Optional.of(verdict(VerdictState.CANCELLED, ""));
            case MISSING_KEY, CHAIN_TIMEOUT ->
                Optional.empty(); // its decision has told that, and may have been revised
            case INCOMPLETE_PERIOD ->
                byParents().isForgotten() && !restored
                        ? Optional.of(verdict(VerdictState.MISSED, reason))
                        : Optional.empty();
            default ->
                Optional.of(
                        restored
                                ? verdict(VerdictState.UNKNOWN, Verdict.EXPIRED)
                                : verdict(VerdictState.MISSED, reason));
        };
    }

    private boolean isOff() {
        return !job.definition().isActiveAt(now);
    }

    private Verdict bySchedule() {
        Instant at = own.unit().at();
        if (own.unit().hasDefaults()
                && job.state().next().filter(next -> !at.isBefore(next)).isPresent()) {
            return verdict(VerdictState.WAITING, NOT_DUE);
        } else if (facts.followersRanWithout().getAsBoolean()) {
            return verdict(VerdictState.NOT_NEEDED, StepReason.ADDED);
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
        } else if (fulfilment == ParentVerdicts.Fulfilment.MET && isDeferredWithUnneededJoin()) {
            return verdict(VerdictState.NOT_NEEDED, StepReason.CONDITION);
        }
        return switch (fulfilment) {
            case CANCELLED -> verdict(VerdictState.CANCELLED, StepReason.PARENTS);
            case BROKEN -> verdict(VerdictState.NOT_REACHED, StepReason.CONDITION);
            case NOT_NEEDED -> withoutNeededParent();
            case UNKNOWN, MET ->
                own.decision()
                        .filter(decision -> fulfilment == ParentVerdicts.Fulfilment.MET
                                || !facts.isForLaterPeriod().test(decision))
                        // Its branch may have been untaken, by a run that is forgotten.
                        .filter(any -> fulfilment == ParentVerdicts.Fulfilment.MET
                                || Nanos.instant(facts.horizonAbove())
                                        .isBefore(own.unit().at()))
                        .map(decision -> unlessRestored(
                                decision,
                                VerdictState.NOT_REACHED,
                                decision.end().isNotNeeded()
                                                && decision.reason().code().equals(StepReason.WHEN)
                                        ? StepReason.OUTDATED
                                        : decision.reason().code()))
                        .orElseGet(() -> fulfilment == ParentVerdicts.Fulfilment.MET
                                ? withoutRecord(facts.enablers().get())
                                : verdict(VerdictState.UNKNOWN, Verdict.NO_RECORD));
        };
    }

    /** A clean-up does not follow a join for an instant that the join has left to another one. */
    private boolean isDeferredWithUnneededJoin() {
        Predicate<OutcomeRecord> isDeferred = decision -> decision.state() == StepState.DEFERRED;
        return own.decision().filter(isDeferred).isPresent()
                && facts.parents()
                        .met()
                        .anyMatch(parent -> parent.state() == VerdictState.NOT_NEEDED
                                && parent.reason().equals(StepReason.CONDITION)
                                && facts.decisions()
                                        .apply(parent)
                                        .filter(isDeferred)
                                        .isPresent());
    }

    /** If a failed branch kept the job from running, removing that branch or inserting a join must not complete the day. */
    private Verdict withoutNeededParent() {
        return own.decision()
                .filter(decision -> JoinEditRule.isBlockedByFailure(decision)
                        && (wereDeadEndsBefore(decision) || facts.cutOffByJoin().getAsBoolean()))
                .map(decision -> unlessRestored(decision, VerdictState.NOT_REACHED, StepReason.CONDITION))
                .orElseGet(() -> verdict(
                        VerdictState.NOT_NEEDED,
                        facts.parents().hasUntaken() ? StepReason.WHEN : StepReason.CONDITION));
    }

    /** If nothing has happened above since the decision, only an edit can have cut the job off. */
    private boolean wereDeadEndsBefore(OutcomeRecord decision) {
        List<Verdict> deadEnds = facts.parents().deadEnds();
        Stream<OutcomeRecord> above = Stream.concat(
                deadEnds.stream().flatMap(parent -> facts.decisions().apply(parent).stream()),
                facts.parents().met().flatMap(parent -> parent.run().stream()));
        return !deadEnds.isEmpty()
                && above.noneMatch(
                        each -> each.stamp().at().isAfter(decision.stamp().at()));
    }

    /**
     * A chain run leaves a record for each follower that it has. So without one, the job did not follow these runs yet, unless
     * they ran alone or the record is gone.
     */
    private Verdict withoutRecord(List<OutcomeRecord> enablers) {
        if (enablers.isEmpty() && facts.parents().added().findAny().isEmpty()) {
            return verdict(VerdictState.UNKNOWN, Verdict.NO_RECORD);
        } else if (enablers.stream()
                .flatMap(run -> facts.chains().apply(run.chain()).stream())
                .anyMatch(chain -> chain.finishedAt().isEmpty())) {
            return verdict(VerdictState.WAITING, StepReason.PARENTS);
        }
        List<OutcomeRecord> sinceCreation = enablers.stream()
                .filter(run -> !run.stamp().at().isBefore(job.state().anchor()))
                .toList();
        if (sinceCreation.stream()
                .anyMatch(run -> run.version() <= facts.horizon()
                        || isRestored(run)
                        || (run.stamp().imported() && !run.isAlone()))) {
            return verdict(VerdictState.UNKNOWN, Verdict.NO_RECORD);
        }
        if (facts.parents().hasStale() || sinceCreation.stream().anyMatch(OutcomeRecord::isAlone)) {
            return verdict(VerdictState.NOT_REACHED, "");
        }
        return verdict(
                facts.hasLostUndoneStep().getAsBoolean() ? VerdictState.NOT_REACHED : VerdictState.NOT_NEEDED,
                StepReason.ADDED);
    }
}
