package io.dkron.jaxrs.problem;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.job.JobName;
import io.dkron.core.json.ProblemJson;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.stream.Collectors;

/** Answers to requests that the leader refused or could not complete. Stateless. */
public final class OutcomeMapper {
    private OutcomeMapper() {}

    /** The problem for an outcome that is not {@link Outcome#done}. */
    public static Response of(Call call, Outcome outcome) {
        if (outcome instanceof Outcome.Invalid o) {
            return ProblemAnswers.of(call, new InvalidInputException(o.problems()));
        }
        if (outcome instanceof Outcome.ParentNotFound o) {
            return ProblemAnswers.of(
                    call,
                    ProblemType.PARENT_NOT_FOUND,
                    "specified parent job not found",
                    ProblemJson.Kind.FIELD,
                    List.of(new io.dkron.core.problem.Problem("parent_job", "there is no job " + o.parent())));
        }
        if (outcome instanceof Outcome.HasDependents o) {
            return problem(
                    call,
                    ProblemType.HAS_DEPENDENTS,
                    "Job " + o.job() + " has dependents: "
                            + (o.dependents().isEmpty()
                                    ? "some that you may not see. Ask an admin to delete or detach them."
                                    : names(o.dependents()) + ". Delete them first, or all with ?cascade=true."));
        }
        if (outcome instanceof Outcome.RevisionMismatch o) {
            return problem(
                    call,
                    ProblemType.VERSION_MISMATCH,
                    o.job()
                            .map(j -> "Job " + j.name() + " has revision "
                                    + j.state().revision() + " now.")
                            .orElse("There is no such job."));
        }
        if (outcome instanceof Outcome.KeyReused) {
            return problem(
                    call, ProblemType.KEY_REUSE, "This Idempotency-Key was used for another request or another job.");
        }
        return other(call, outcome);
    }

    private static Response other(Call call, Outcome outcome) {
        if (outcome instanceof Outcome.JobNotFound o) {
            return problem(call, ProblemType.JOB_NOT_FOUND, "There is no job " + o.job() + ".");
        }
        if (outcome instanceof Outcome.ExecutionNotFound o) {
            return problem(call, ProblemType.EXECUTION_NOT_FOUND, "Job " + o.job() + " has no such execution.");
        }
        if (outcome instanceof Outcome.Forbidden o) {
            return problem(call, ProblemType.FORBIDDEN, forbidden(call, o));
        }
        if (outcome instanceof Outcome.AccessRefused o) {
            return problem(call, ProblemType.ACCESS_REFUSED, "Nothing was changed: " + o.reason() + ".");
        }
        if (outcome instanceof Outcome.JobDisabled o) {
            return problem(call, ProblemType.JOB_DISABLED, "Job " + o.job() + " is disabled.");
        }
        if (outcome instanceof Outcome.NoTarget o) {
            return problem(call, ProblemType.NO_TARGET, "no target nodes found to run job " + o.job());
        }
        if (outcome instanceof Outcome.NotRunning o) {
            return problem(
                    call,
                    ProblemType.NOT_RUNNING,
                    "Job " + o.job() + " has no running or waiting execution to cancel.");
        }
        if (outcome instanceof Outcome.NotRolledBack) {
            return problem(
                    call,
                    ProblemType.NOT_ROLLED_BACK,
                    "This server has not seen the store go back in time. Send this to the server whose /health/ready"
                            + " reports it.");
        }
        if (outcome instanceof Outcome.CapacityExceeded o) {
            return problem(call, ProblemType.TOO_LARGE, o.reason());
        }
        if (outcome instanceof Outcome.NeedsUpgrade o) {
            return problem(call, ProblemType.NEEDS_UPGRADE, o.reason());
        }
        if (outcome instanceof Outcome.Paused) {
            return problem(call, ProblemType.PAUSED, "New job submissions are currently paused");
        }
        if (outcome instanceof Outcome.NoLeader) {
            return problem(call, ProblemType.NO_LEADER, "There is no leader at present. Nothing was changed.");
        }
        if (outcome instanceof Outcome.TooLate) {
            return problem(
                    call,
                    ProblemType.TOO_LATE,
                    "The request was delayed and might undo a change that was made meanwhile. Nothing was changed; send it again if you still want it.");
        }
        if (outcome instanceof Outcome.Unavailable o) {
            Response answer = problem(
                    call,
                    ProblemType.STORE_UNAVAILABLE,
                    "The store did not confirm the change, so it may or may not have happened. Repeat the request with"
                            + " Idempotency-Key " + Headers.key(call, o.requestId()) + ". " + o.reason());
            return Response.fromResponse(answer)
                    .header("Idempotency-Key", Headers.key(call, o.requestId()))
                    .build();
        }
        throw new IllegalStateException("no answer to " + outcome);
    }

    private static String forbidden(Call call, Outcome.Forbidden refusal) {
        String needs = "This needs the role " + refusal.needed().text();
        if (call.method().equals("DELETE") && call.query().flag("cascade")) {
            // An older leader names a dependent even if the caller may not see it.
            return needs + " for the job and all its dependents, including those that you may not see.";
        }
        boolean saves = refusal.needed() == Role.EDIT
                && refusal.job().isPresent()
                && !call.method().equals("DELETE");
        return needs + refusal.job().map(job -> " for job " + job).orElse("") + "." + (saves ? requiredTags(call) : "");
    }

    private static String requiredTags(Call call) {
        String tags = call.caller().grants().stream()
                .filter(grant -> grant.role() == Role.EDIT && !grant.nodes().isNone())
                .map(grant -> grant.nodes().text(" and "))
                .distinct()
                .collect(Collectors.joining(", or "));
        return tags.isEmpty() ? "" : " Your role is limited to nodes: the job must have the tags " + tags + ".";
    }

    private static Response problem(Call call, ProblemType type, String detail) {
        return ProblemAnswers.of(call, type, detail);
    }

    private static String names(List<JobName> jobs) {
        String shown = jobs.stream().limit(20).map(JobName::value).collect(Collectors.joining(", "));
        return jobs.size() > 20 ? shown + ", …" : shown;
    }
}
