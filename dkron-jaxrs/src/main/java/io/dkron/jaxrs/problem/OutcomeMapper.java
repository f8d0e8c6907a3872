package io.dkron.jaxrs.problem;

import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.engine.DescribedRefusal;
import io.dkron.core.engine.Outcome;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.json.ProblemJson;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The HTTP responses to requests that the leader refused or could not complete. Those that are no {@link DescribedRefusal} have a row here. */
public final class OutcomeMapper {
    private static final Map<Class<?>, BiFunction<Call, Outcome, Response>> RESPONSES = Map.ofEntries(
            response(
                    Outcome.Invalid.class,
                    (call, o) -> ProblemAnswers.of(call, new InvalidInputException(o.problems()))),
            response(Outcome.ParentNotFound.class, (call, o) -> parentNotFound(call, o, "parent_job")),
            response(
                    Outcome.Forbidden.class,
                    (call, o) -> ProblemAnswers.of(call, ProblemType.FORBIDDEN, forbidden(call, o))),
            response(Outcome.Unavailable.class, OutcomeMapper::unavailable),
            problem(Outcome.HasDependents.class, ProblemType.HAS_DEPENDENTS, OutcomeMapper::dependents),
            response(
                    Outcome.RevisionMismatch.class,
                    (call, o) -> ProblemAnswers.of(call, ProblemType.VERSION_MISMATCH, revision(call, o))),
            problem(
                    Outcome.KeyReused.class,
                    ProblemType.KEY_REUSE,
                    o -> "This Idempotency-Key was used for another request or another job."),
            problem(Outcome.JobNotFound.class, ProblemType.JOB_NOT_FOUND, o -> "There is no job " + o.job() + "."),
            problem(
                    Outcome.ExecutionNotFound.class,
                    ProblemType.EXECUTION_NOT_FOUND,
                    o -> "Job " + o.job() + " has no such execution."),
            problem(
                    Outcome.AccessRefused.class,
                    ProblemType.ACCESS_REFUSED,
                    o -> "Nothing was changed: " + o.reason() + "."),
            problem(Outcome.JobDisabled.class, ProblemType.JOB_DISABLED, o -> "Job " + o.job() + " is disabled."),
            problem(Outcome.NoTarget.class, ProblemType.NO_TARGET, o -> "no target nodes found to run job " + o.job()),
            problem(
                    Outcome.NotRunning.class,
                    ProblemType.NOT_RUNNING,
                    o -> "Job " + o.job() + " has no running or waiting execution to cancel."),
            problem(
                    Outcome.NotRolledBack.class,
                    ProblemType.NOT_ROLLED_BACK,
                    o -> "This server has not seen the store go back in time."
                            + " Send this to the server whose /health/ready reports it."),
            problem(Outcome.CapacityExceeded.class, ProblemType.TOO_LARGE, Outcome.CapacityExceeded::reason),
            problem(Outcome.Paused.class, ProblemType.PAUSED, o -> "New job submissions are currently paused"),
            problem(
                    Outcome.NoLeader.class,
                    ProblemType.NO_LEADER,
                    o -> "There is no leader at present. Nothing was changed."),
            problem(
                    Outcome.TooLate.class,
                    ProblemType.TOO_LATE,
                    o -> "The request was delayed and might undo a change that was made meanwhile."
                            + " Nothing was changed; send it again if you still want it."));

    private OutcomeMapper() {}

    /** The problem for an outcome that is not {@link Outcome#done}. */
    public static Response of(Call call, Outcome outcome) {
        if (outcome instanceof DescribedRefusal refusal) {
            DescribedRefusal.Description described = refusal.describe();
            return ProblemAnswers.of(call, ProblemType.named(described.problem()), described.detail());
        }
        BiFunction<Call, Outcome, Response> response = RESPONSES.get(outcome.getClass());
        if (response == null) {
            throw new IllegalStateException("no response for " + outcome.getClass());
        }
        return response.apply(call, outcome);
    }

    static Set<Class<?>> mapped() {
        return RESPONSES.keySet();
    }

    private static <O extends Outcome> Map.Entry<Class<?>, BiFunction<Call, Outcome, Response>> response(
            Class<O> outcome, BiFunction<Call, O, Response> response) {
        return Map.entry(outcome, (call, o) -> response.apply(call, outcome.cast(o)));
    }

    private static <O extends Outcome> Map.Entry<Class<?>, BiFunction<Call, Outcome, Response>> problem(
            Class<O> outcome, ProblemType type, Function<O, String> detail) {
        return response(outcome, (call, o) -> ProblemAnswers.of(call, type, detail.apply(o)));
    }

    /** The same for the refusal of a save, which may have to name a field of the job. */
    public static Response of(Call call, Outcome outcome, JobDefinition saved) {
        return outcome instanceof Outcome.ParentNotFound missing
                ? parentNotFound(call, missing, saved.fieldOf(missing.parent()))
                : of(call, outcome);
    }

    private static Response parentNotFound(Call call, Outcome.ParentNotFound refusal, String field) {
        return ProblemAnswers.of(
                call,
                ProblemType.PARENT_NOT_FOUND,
                "specified parent job not found",
                ProblemJson.Kind.FIELD,
                List.of(new Problem(field, "there is no job " + refusal.parent())));
    }

    private static String dependents(Outcome.HasDependents refusal) {
        return "Job " + refusal.job() + " has dependents: "
                + (refusal.dependents().isEmpty()
                        ? "some that you may not see. Ask an admin to delete or detach them."
                        : names(refusal.dependents()) + ". Delete them first, or all with ?cascade=true.");
    }

    private static String revision(Call call, Outcome.RevisionMismatch refusal) {
        return refusal.job()
                .map(job -> call.header(Headers.JOB_UID)
                                .orElse(job.state().uid())
                                .equals(job.state().uid())
                        ? "Job " + job.name() + " has revision " + job.state().revision() + " now."
                        : "Job " + job.name() + " was deleted and created again.")
                .orElse("There is no such job.");
    }

    private static Response unavailable(Call call, Outcome.Unavailable failure) {
        String key = Headers.key(call, failure.requestId());
        Response response = ProblemAnswers.of(
                call,
                ProblemType.STORE_UNAVAILABLE,
                "The store did not confirm the change, so it may or may not have happened. Repeat the request with"
                        + " Idempotency-Key " + key + ". " + failure.reason());
        return Response.fromResponse(response).header("Idempotency-Key", key).build();
    }

    private static String forbidden(Call call, Outcome.Forbidden refusal) {
        String needs = "This needs the role " + refusal.needed().text();
        if (call.method().equals("DELETE") && call.query().flag("cascade")) {
            // The refusal may be about a dependent that the caller may not see.
            return needs + " for the job and all its dependents, including those that you may not see.";
        }
        boolean saves = refusal.needed() == Role.EDIT
                && refusal.job().isPresent()
                && !call.method().equals("DELETE");
        return needs + refusal.job().map(job -> " for job " + job).orElse("") + "."
                + (saves ? editableJobs(call) + requiredTags(call) : "");
    }

    private static String editableJobs(Call call) {
        List<Grant> grants = call.caller().grants().stream()
                .filter(grant -> grant.role() == Role.EDIT)
                .toList();
        return grants.isEmpty() || grants.stream().anyMatch(Grant::unlimited)
                ? ""
                : grants.stream()
                        .map(Grant::scope)
                        .distinct()
                        .collect(Collectors.joining(" or ", " You may edit only jobs that match ", "."));
    }

    private static String requiredTags(Call call) {
        String tags = call.caller().grants().stream()
                .filter(grant ->
                        grant.role() == Role.EDIT && !grant.nodes().required().isNone())
                .map(grant -> grant.nodes().required().text(" and "))
                .distinct()
                .collect(Collectors.joining(", or "));
        return tags.isEmpty() ? "" : " Your role is limited to nodes: the job must have the tags " + tags + ".";
    }

    private static String names(List<JobName> jobs) {
        String shown = jobs.stream().limit(20).map(JobName::value).collect(Collectors.joining(", "));
        return jobs.size() > 20 ? shown + ", …" : shown;
    }
}
