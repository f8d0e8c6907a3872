package io.dkron.core.situation;

import static io.dkron.core.situation.SituationState.DISABLED;
import static io.dkron.core.situation.SituationState.EXPIRED;
import static io.dkron.core.situation.SituationState.MISSED;
import static io.dkron.core.situation.SituationState.QUARANTINED;
import static io.dkron.core.situation.SituationState.RETIRED;
import static io.dkron.core.situation.SituationState.SKIPPED;
import static io.dkron.core.situation.SituationState.SUSPENDED;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.maintenance.MaintenanceWindow;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.queue.DropReason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Explains results, missed runs, and what keeps a job from starting by itself. */
record OutcomeExplainer(JobFacts facts, TimeFormatter times) {

    /** The newest run that has ended. Empty if the first one has not. */
    Optional<SituationReason> ofLastResult(Job job) {
        Optional<RecentGroup> last = JobFacts.lastResult(job);
        JobStatus status = last.map(RecentGroup::status).orElse(job.state().status()); // migrated jobs have only that
        Optional<Instant> failedSince = job.state().tasks().failedSince();
        JobStatus judged = JobHealth.judged(job.state(), status);
        if (failedSince.isPresent()) {
            return Optional.of(new SituationReason(SituationState.FAILED, "It has failed tasks.")
                    .with("since", failedSince.get())
                    .withAdvice("Retry or discard them: dkron task list " + MessageText.argument(job.name())
                            + " --state failed"));
        } else if (judged != status) {
            return Optional.of(new SituationReason(
                    SituationState.of(judged), "The last attempt of a task failed, but no task needs a decision."));
        }
        if (status == JobStatus.NONE || status == JobStatus.RUNNING) {
            return Optional.empty();
        }
        SituationReason reason = new SituationReason(
                SituationState.of(status),
                "The last run" + last.map(run -> ", " + when(job, run) + ",").orElse("") + " " + verb(status) + ".");
        SituationReason linked = last.map(run -> reason.withGroup(run.group()).with("since", run.at()))
                .orElse(reason);
        return Optional.of(
                status == JobStatus.SUCCESS || status == JobStatus.CANCELLED
                        ? linked
                        : linked.withAdvice(
                                job.definition().isHead()
                                        ? "See its steps: dkron chain grid " + MessageText.argument(job.name())
                                        : "Read its output: dkron job logs " + MessageText.argument(job.name())
                                                + last.map(run -> " " + run.group())
                                                        .orElse("")));
    }

    /**
     * A head that was added to a stored pipeline has no run of its own, although the pipeline has run. Until it has one, it shows the
     * worst last result of its steps.
     */
    Optional<SituationReason> ofStepsBeforeHead(Job head) {
        if (!head.definition().isHead() || head.state().lastNumber() > 0) {
            return Optional.empty();
        }
        return Lineage.reachable(List.of(head.name()), facts.dependents()::apply).stream()
                .filter(facts::isVisible)
                .flatMap(name -> facts.jobs().apply(name).stream())
                .filter(step -> PipelineHead.isStepOf(step.definition(), head.name()))
                .flatMap(step -> JobFacts.lastResult(step).map(run -> new StepResult(step, run)).stream())
                .max(Comparator.comparing(StepResult::isUndone)
                        .thenComparing(result -> result.run().at()))
                .map(this::ofStepResult);
    }

    private record StepResult(Job step, RecentGroup run) {
        boolean isUndone() {
            return run.status() != JobStatus.SUCCESS && !step.definition().get(JobFields.ALLOW_FAILURE);
        }
    }

    private SituationReason ofStepResult(StepResult result) {
        RecentGroup run = result.run();
        return new SituationReason(
                        result.isUndone() ? SituationState.of(run.status()) : SituationState.SUCCESS,
                        "Only its steps have run so far. The last run of "
                                + result.step().name() + ", " + when(result.step(), run) + ", " + verb(run.status())
                                + ".")
                .with("jobs", facts.visible(List.of(result.step().name())));
    }

    /** With its retries, a run can end long after it began. */
    private String when(Job job, RecentGroup run) {
        return run.took().toSeconds() < 2
                ? "at " + times.format(job, run.at())
                : "from " + times.format(job, run.at()) + " to "
                        + times.format(job, run.at().plus(run.took()));
    }

    static String verb(JobStatus status) {
        return switch (status) {
            case NONE, RUNNING -> "has not ended";
            case SUCCESS -> "succeeded";
            case FAILED -> "failed";
            case PARTIALLY_FAILED -> "failed on some nodes";
            case CANCELLED -> "was cancelled";
        };
    }

    /** What the job has missed since its last run began, or else skipped since that ended. */
    static Optional<MissedFirings> openMiss(Job job) {
        if (JobHealth.isMissed(job)) {
            return JobHealth.lastMiss(job.state());
        }
        return job.state().missed().stream()
                .filter(miss -> miss.reason().isIntended()
                        && !miss.madeUp()
                        && miss.last().isAfter(JobFacts.lastEnd(job)))
                .reduce((older, newer) -> newer);
    }

    SituationReason ofMiss(Job job, MissedFirings miss) {
        boolean intended = miss.reason().isIntended();
        String which = miss.count() == 1
                ? "the run of " + times.format(job, miss.worksFor().orElse(miss.first()))
                : miss.count() + " runs from " + times.format(job, miss.first()) + " to "
                        + times.format(job, miss.last());
        SituationReason reason = new SituationReason(
                        intended ? SKIPPED : MISSED,
                        miss.reason().text(),
                        (intended ? "Skipped " : "Missed ") + which + ": " + cause(miss.reason(), "the job")
                                + (miss.madeUp() ? ". That was made up later." : "."))
                .with("since", miss.first())
                .with("until", miss.last());
        if (miss.madeUp() || intended || !miss.isScheduled() || miss.reason() == MissedFirings.Reason.ROLLBACK) {
            return reason;
        }
        return reason.withAdvice(
                job.definition().hasParents()
                        ? "To make it up, rerun or backfill the missing parent for that time."
                        : "To make it up, with any dependent jobs: dkron job backfill "
                                + MessageText.argument(job.name()) + " --from " + miss.first() + " --to " + miss.last()
                                + " --only missed --chain");
    }

    /** @param job what to call the job, such as "it" */
    static String cause(MissedFirings.Reason reason, String job) {
        return switch (reason) {
            case DOWN -> "no server was up";
            case NO_LEADER -> "there was no leader";
            case STORE -> "the store was unavailable";
            case MISFIRE -> "it was too late by the job's misfire policy";
            case ROLLBACK -> DropReason.ROLLBACK.description();
            case FORBID -> "another run of the job was running, or took its place in the queue";
            case SUSPENDED -> job + " was suspended";
            case CORDONED -> "its nodes were cordoned";
            case QUEUE_FULL -> "the queue was full";
            case QUEUE_TIMEOUT -> DropReason.TIMED_OUT.description();
            case CANCELLED -> "it was cancelled, or the job was disabled, while it waited";
            case QUARANTINED -> job + " was quarantined";
            case NO_TARGET -> "no node or worker could run it";
            case RESULTS_TOO_LARGE -> "the results of its parents were too large";
            case RESULTS_DIFFER -> DropReason.RESULTS_DIFFER.description();
            case MISSING_KEY -> DropReason.MISSING_KEY.description();
            case CHAIN_TIMEOUT -> DropReason.CHAIN_TIMEOUT.description();
            case INCOMPLETE_PERIOD -> "its parents had not all succeeded for that period";
        };
    }

    Optional<SituationReason> ofQuarantine(Job job) {
        return facts.quarantineOf(job)
                .map(fault -> new SituationReason(
                                QUARANTINED, "Quarantined: the scheduler failed on this job, and starts no run of it.")
                        .with("since", fault.at())
                        .withAdvice("Please report this bug. To lift it: dkron job enable "
                                + MessageText.argument(job.name())));
    }

    /** Why the job starts no run by itself at present. */
    List<SituationReason> ofInactivity(Job job) {
        JobDefinition definition = job.definition();
        List<SituationReason> reasons = new ArrayList<>();
        if (WorkerTarget.isRetired(definition)) {
            reasons.add(
                    new SituationReason(RETIRED, "Retired: the newest deployment of its application lacks the method.")
                            .withAdvice("Deploy the method again, or "
                                    + (definition.takesTasks() ? "cancel its tasks and " : "")
                                    + "delete the job. If a running worker still has the method, see: dkron app list"));
        }
        if (definition.disabled()) {
            reasons.add(new SituationReason(DISABLED, "The job is disabled.")
                    .withAdvice("To enable it: dkron job enable " + MessageText.argument(job.name())));
        }
        definition.expiresAt().filter(facts.now()::isAfter).ifPresent(at -> reasons.add(ofExpiry(job, at)));
        facts.suspensionsOf(job)
                .forEach(each -> reasons.add(ofSuspension(job, each)
                        .with("suspension", each.id())
                        .withAdvice("To lift it: dkron resume "
                                + MessageText.argument(each.isAutomatic() ? job.name() : each.id()))));
        return reasons;
    }

    SituationReason ofExpiry(Job job, Instant at) {
        return new SituationReason(EXPIRED, "The job expired at " + times.format(job, at) + ".").with("since", at);
    }

    SituationReason ofSuspension(Job job, Suspension suspension) {
        MaintenanceWindow window = suspension.window();
        Optional<String> by = Optional.of(window.by()).filter(name -> !name.isEmpty());
        return new SituationReason(
                        SUSPENDED,
                        suspension.isAutomatic() ? "suspend-after" : "suspension",
                        "Suspended" + by.map(name -> " by " + name).orElse("")
                                + window.until()
                                        .map(end -> " until " + times.format(job, end))
                                        .orElse("") + ": " + window.reason()
                                + (window.reason().matches(".*[.!?]") ? "" : "."))
                .with("since", window.since())
                .withOptional("until", window.until())
                .withOptional("by", by);
    }
}
