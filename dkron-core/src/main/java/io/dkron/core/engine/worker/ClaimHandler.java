package io.dkron.core.engine.worker;

import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.ExecutionFinisher;
import io.dkron.core.engine.dispatch.TaskGate;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.problem.Validated;
import io.dkron.core.worker.RunGrant;
import io.dkron.core.worker.WorkerCall;
import io.dkron.core.worker.WorkerReply;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Grants each run to one claim, for good (protocol P34). The answer must wait for a commit. */
final class ClaimHandler {
    private final ApplicationRegistry applications;
    private final Jobs jobs;
    private final Writes writes;
    private final ExecutionFinisher finisher;
    private final RunAdmission admission;
    private final TaskGate tasks;

    ClaimHandler(
            ApplicationRegistry applications,
            Jobs jobs,
            Writes writes,
            ExecutionFinisher finisher,
            RunAdmission admission,
            TaskGate tasks) {
        this.applications = applications;
        this.jobs = jobs;
        this.writes = writes;
        this.finisher = finisher;
        this.admission = admission;
        this.tasks = tasks;
    }

    WorkerReply.Claimed claim(String app, String worker, WorkerCall.Claim call, Instant now) {
        WorkerClaim claim = new WorkerClaim(worker, call.token());
        List<RunGrant> granted = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        for (String id : call.runs()) {
            applications
                    .find(app)
                    .flatMap(found -> found.run(id)
                            .flatMap(run -> WorkOwner.of(run.job).call(() -> grant(found, run, claim, now))))
                    .ifPresentOrElse(granted::add, () -> refused.add(id));
            writes.endStep();
        }
        return new WorkerReply.Claimed(granted, refused);
    }

    private Optional<RunGrant> grant(Application app, OpenRun run, WorkerClaim claim, Instant now) {
        Execution execution = applications.execution(app.name, run.id).orElseThrow();
        JobEntry entry = jobs.find(run.job).orElseThrow();
        Optional<WorkerClaim> earlier = WorkerClaim.of(execution);
        if (!earlier.orElse(claim).equals(claim) || run.method.isEmpty()) {
            return Optional.empty();
        }
        // A deployment may have changed the parameters since the run was requested.
        Validated<SortedMap<String, String>> params = entry.valuesFor(execution);
        if (earlier.isEmpty() && !params.problems().isEmpty()) {
            String reason = "never started: its values do not fit the job's parameters: "
                    + JobDeclarer.text(params.problems().get(0));
            finisher.end(execution, ExecutionState.FAILED, Reason.NOT_STARTED, reason, false, now);
            return Optional.empty();
        }
        if (earlier.isEmpty() && run.isTask && !tasks.admit(entry, execution, now)) {
            return Optional.empty();
        }
        if (earlier.isEmpty()) {
            Execution claimed =
                    execution.with().journal(claim.journal()).startedAt(now).build();
            entry.update(claimed);
            writes.put(claimed);
            writes.guard(entry.name());
            new RunWatch(jobs, writes).started(entry, claimed, now);
            jobs.lookAgain(entry);
            app.claim(run, claim.worker());
            app.worker(claim.worker()).ifPresent(worker -> worker.ignoredOffer = Long.MIN_VALUE);
            admission.review(entry); // a queued run may take its place
            applications.slotsChanged(app); // it may have been on offer to another worker
        }
        run.heard = applications.second();
        return Optional.of(new RunGrant(
                run.id,
                run.method,
                execution,
                entry.definition(),
                entry.timetable().zone(),
                params.match(values -> values, problems -> execution.input().params()),
                execution.input().context().timeLimit(entry.definition(), now)));
    }
}
