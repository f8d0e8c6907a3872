package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.chain.ChainResumer;
import io.dkron.core.engine.chain.JoinHoldRegistry;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.job.JobName;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Resumes chain runs, and marks their steps as done. Only the jobs that the caller may run by hand start again; the others stay as they are. */
public record ChainRunRequests(
        Replies replies, Jobs jobs, ChainResumer resumer, JoinHoldRegistry holds, ChangeLog changes, Writes writes) {
    private record Resume(ChainRunRecords records, Optional<JobName> from) {}

    public void register(CommandHandlers handlers) {
        handlers.on(Event.ResumeChainRun.class, this::resume);
        handlers.on(Event.HoldJoins.class, this::holdJoins);
        handlers.on(Event.MarkChainStep.class, this::mark);
    }

    private Outcome resume(Event.ResumeChainRun event) {
        return whyUnusable(event.records())
                .or(() -> event.from().flatMap(job -> refusal(event, job)))
                .orElseGet(() -> resume(event, resumeOf(event.records(), event.from())));
    }

    private Outcome holdJoins(Event.HoldJoins event) {
        List<JobName> allowed = event.jobs().stream()
                .filter(job -> jobs.find(job)
                        .filter(entry -> event.request().caller().may(Role.RUN, entry.definition()))
                        .isPresent())
                .toList();
        if (allowed.isEmpty()) {
            holds.release(event.hold().toString());
        } else {
            holds.hold(event.hold().toString(), allowed, event.now());
        }
        return new Outcome.Done();
    }

    private Resume resumeOf(ChainRunRecords records, Optional<JobName> from) {
        return new Resume(records, from.or(() -> resumer.defaultStart(records)));
    }

    private Optional<Outcome> whyUnusable(ChainRunRecords records) {
        if (records.run().isForTask()) {
            return Optional.of(new Outcome.NotResumable(
                    "It belongs to a task. Retry that task (dkron task retry), which continues this chain run."));
        }
        if (resumer.isOutdated(records.run())) {
            return Optional.of(new Outcome.NotResumable("It is running, or was resumed just now. Wait for its end."));
        }
        return records.run().steps() == records.steps().size()
                ? Optional.empty()
                : Optional.of(new Outcome.NotResumable("Some of its records were deleted. Run its first job again."));
    }

    private Outcome mark(Event.MarkChainStep event) {
        Optional<ChainStep> step = event.records().step(event.job());
        Optional<JobEntry> entry = step.flatMap(jobs::find);
        if (entry.isEmpty()) {
            return new Outcome.JobNotFound(event.job());
        }
        return whyUnusable(event.records())
                .or(() -> whyNotMarkable(event.records(), step.get()).map(Outcome.NotResumable::new))
                .orElseGet(() -> resumer.mayBeDoneSince(event.records(), step.get())
                        ? Outcome.NotResumable.UNCONFIRMED
                        : mark(event, entry.get(), step.get()));
    }

    private Optional<String> whyNotMarkable(ChainRunRecords records, ChainStep step) {
        if (resumer.isDoneSince(records, step)) {
            return Optional.of("A later run of " + step.job() + " has succeeded for the same instant.");
        } else if (step.state() != StepState.FAILED) {
            return Optional.of("Only a failed step can be marked as done. "
                    + (step.reason().code().equals(StepReason.RAN_ELSEWHERE)
                            ? "A later run of " + step.job() + " has succeeded for the same instant."
                            : "The state of " + step.job() + " is "
                                    + step.state().text() + "."));
        }
        return resumer.isLost(records, step)
                ? Optional.of("A run at or below " + step.job()
                        + " is lost, and may still succeed. Wait for its result, or settle it.")
                : Optional.empty();
    }

    private Outcome mark(Event.MarkChainStep event, JobEntry entry, ChainStep step) {
        String caller = RunRequests.callerOf(event);
        resumer.mark(
                event.records(),
                step,
                (caller.isEmpty() ? "" : "by " + caller + " ") + "(" + event.reason() + ")",
                event.now());
        new RunWatch(jobs, writes).doneWithoutRun(entry, event.records().run(), event.now());
        changes.note(
                event,
                new Subject(Subject.RUN, entry.name().value()),
                "marked",
                "as done in chain run " + event.records().run().id() + ": " + event.reason());
        replies.done(event, Optional.of(entry.job()), OptionalLong.empty());
        return new Outcome.Done();
    }

    /** A job that was not reached lacks the results of its parents. */
    private Optional<Outcome> refusal(Event.ResumeChainRun event, JobName from) {
        Optional<JobEntry> entry =
                jobs.find(from).filter(found -> event.request().caller().may(Role.READ, found.definition()));
        Optional<ChainStep> step = entry.flatMap(found -> event.records().steps().stream()
                .filter(each -> each.uid().equals(found.state().uid()))
                .findFirst());
        if (step.isEmpty()) {
            return Optional.of(new Outcome.Invalid(List.of(new Problem("from", "is no job of this chain run"))));
        }
        if (entry.get().definition().disabled()) {
            return Optional.of(new Outcome.JobDisabled(from));
        }
        if (resumer.lacksWorkspace(event.records(), from)) {
            return Optional.of(new Outcome.NotResumable("Its workspace was deleted when it succeeded, and " + from
                    + " or a step below it needs the files. Resume it from its first job."));
        }
        return step.get().isUnreached()
                ? Optional.of(new Outcome.NotResumable(
                        "It did not reach " + from + ". Resume it from a job before that one."))
                : Optional.empty();
    }

    private Outcome resume(Event.Command event, Resume resume) {
        Caller caller = event.request().caller();
        Optional<Outcome> refused = refusal(resume, caller);
        if (refused.isPresent()) {
            return refused.get();
        }
        JobName first =
                resumer.restarts(resume.records(), resume.from(), caller).get(0).name();
        resumer.resume(resume.records(), resume.from(), caller, event.now());
        changes.note(
                event,
                new Subject(Subject.RUN, first.value()),
                "resumed",
                "chain run " + resume.records().run().id());
        replies.done(event, Optional.empty(), OptionalLong.empty());
        return new Outcome.Done();
    }

    private Optional<Outcome> refusal(Resume resume, Caller caller) {
        List<JobEntry> broken = resumer.restarts(resume.records(), resume.from(), Caller.SYSTEM);
        if (broken.isEmpty()) {
            return Optional.of(
                    new Outcome.NotResumable(
                            resumer.suspended(resume.records(), resume.from()).stream()
                                    .filter(job -> caller.may(Role.READ, job.definition()))
                                    .findFirst()
                                    .map(job -> job.name()
                                            + " is suspended, and would be skipped. Lift the suspension first.")
                                    .orElse(
                                            "None of its jobs failed, was cancelled or was skipped, except for disabled, suspended and deleted ones. To repeat a job, name it with from.")));
        }
        if (resumer.restarts(resume.records(), resume.from(), caller).isEmpty()) {
            return Optional.of(new Outcome.Forbidden(
                    Role.RUN,
                    broken.stream()
                            .filter(entry -> caller.may(Role.READ, entry.definition()))
                            .map(JobEntry::name)
                            .findFirst()));
        }
        List<ChainStep> undone = broken.stream()
                .filter(any -> resume.from().isEmpty())
                .flatMap(entry -> resume.records().step(entry.name()).stream())
                .toList();
        if (undone.stream().anyMatch(step -> resumer.isDoneSince(resume.records(), step))) {
            return Optional.of(new Outcome.NotResumable("A later run has just done some of its work. Try again."));
        }
        if (undone.stream().anyMatch(step -> resumer.mayBeDoneSince(resume.records(), step))) {
            return Optional.of(Outcome.NotResumable.UNCONFIRMED);
        }
        if (resume.from().isEmpty() && resumer.isOverwritten(resume.records().run())) {
            return Optional.of(
                    new Outcome.NotResumable(
                            "A later run may have overwritten the files that it reads. Repair that day to see where it has to start."));
        }
        return resumer.lost(resume.records(), resume.from(), caller)
                .map(
                        lost -> new Outcome.NotResumable(
                                "A run of "
                                        + (caller.may(Role.READ, lost.definition()) ? lost.name() : "another job")
                                        + " is lost, and may still succeed. Wait for its result, or settle it (dkron job settle) if you know that its process has ended."));
    }
}
