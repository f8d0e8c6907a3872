package io.dkron.core.engine.request;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.task.TaskCoordinator;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.problem.Problem;
import java.time.Instant;
import java.util.List;

/** Takes a command that may be carried out to its handler. */
public record CommandRouter(
        Replies replies,
        AccessRequests accessRequests,
        RecordRequests recordRequests,
        SuspensionRequests suspensionRequests,
        JobRequests jobRequests,
        ChainRunRequests chainRunRequests,
        RunRequests runRequests,
        CancelRequests cancelRequests,
        QueueRequests queueRequests,
        HookRequests hookRequests,
        BackfillRequests backfillRequests,
        TaskCoordinator tasks) {
    /** A new command needs a branch here. */
    void route(Event.Command asked, Instant now) {
        if (asked instanceof Event.ChangeAccess change) {
            replies.answer(asked, accessRequests.change(change));
        } else if (asked instanceof Event.ChangeRecord change) {
            replies.answer(asked, recordRequests.change(change, now));
        } else if (asked instanceof Event.CheckRecord check) {
            replies.answer(asked, recordRequests.check(check.change()));
        } else if (asked instanceof Event.AcknowledgeAlert seen) {
            replies.answer(asked, runRequests.acknowledge(seen));
        } else if (asked instanceof Event.Suspend suspend) {
            replies.answer(asked, suspensionRequests.suspend(suspend, now));
        } else if (asked instanceof Event.Resume resume) {
            replies.answer(asked, suspensionRequests.resume(resume, now));
        } else if (asked instanceof Event.Note note) {
            replies.answer(asked, jobRequests.note(note));
        } else if (asked instanceof Event.Save save) {
            List<Problem> missing = missing(save.definition(), asked);
            replies.answer(asked, missing.isEmpty() ? jobRequests.save(save) : new Outcome.Invalid(missing));
        } else if (asked instanceof Event.Delete delete) {
            jobRequests.delete(delete);
        } else if (asked instanceof Event.CheckDeletion check) {
            replies.answer(asked, jobRequests.checkDeletion(check));
        } else if (asked instanceof Event.Toggle toggle) {
            replies.answer(asked, jobRequests.toggle(toggle));
        } else if (asked instanceof Event.Run run) {
            replies.answer(asked, runRequests.run(run));
        } else if (asked instanceof Event.CancelQueued cancel) {
            replies.answer(asked, queueRequests.cancel(cancel));
        } else if (asked instanceof Event.StartQueued start) {
            replies.answer(asked, queueRequests.start(start));
        } else if (asked instanceof Event.DeleteExecutions delete) {
            runRequests.deleteExecutions(delete);
        } else if (asked instanceof Event.Restore restore) {
            replies.answer(asked, jobRequests.restore(restore, job -> missing(job, asked)));
        } else if (asked instanceof Event.ResumeChainRun resume) {
            replies.answer(asked, chainRunRequests.resume(resume));
        } else if (asked instanceof Event.DeliverHook delivery) {
            replies.answer(asked, hookRequests.deliver(delivery));
        } else if (asked instanceof Event.StartBackfill start) {
            replies.answer(asked, backfillRequests.start(start));
        } else if (asked instanceof Event.StopBackfill stop) {
            replies.answer(asked, backfillRequests.stop(stop));
        } else if (asked instanceof Event.ChangeTasks change) {
            tasks.handle(change, outcome -> replies.answer(asked, outcome), now);
        } else if (asked instanceof Event.Pause pause) {
            replies.answer(asked, jobRequests.pause(pause));
        } else if (asked instanceof Event.CancelExecutions cancel) {
            replies.answer(asked, cancelRequests.cancel(cancel));
        } else if (asked instanceof Event.SettleRuns settle) {
            replies.answer(asked, cancelRequests.settle(settle));
        } else {
            throw new IllegalArgumentException("no handler for " + asked.getClass());
        }
    }

    /** What the job refers to, but cannot have. */
    private List<Problem> missing(JobDefinition job, Event.Command asked) {
        return recordRequests.problems(job, asked.request().caller());
    }
}
