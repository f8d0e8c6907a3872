package io.dkron.jaxrs.access;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.job.JobName;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.Authentication;
import io.dkron.server.access.Identification;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.NotLoadedException;
import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.ext.Provider;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Compares what the matched method needs with what the caller may do, before the body is read. So the route decides, not the
 * path as it was sent. Changes of jobs are checked once more by the leader, who knows the job as it is then.
 */
@Provider
@Priority(Priorities.AUTHORIZATION)
public class AccessCheck implements ContainerRequestFilter {
    @Context
    private ResourceInfo matched;

    @Inject
    private JobService jobs;

    @Inject
    private AccessService access;

    @Override
    public void filter(ContainerRequestContext request) {
        Call call = Call.current();
        Method method = matched.getResourceMethod();
        Identification found = call.identification();
        boolean reads = !call.changes() || method.isAnnotationPresent(ReadOnly.class);
        boolean needsCatchUp = !reads && !method.isAnnotationPresent(NeedsNoLeader.class);
        Authentication accounts = access.authentication();
        if (method.isAnnotationPresent(Everybody.class)) {
            if (needsCatchUp) { // a login or a webhook compares its secret with the copy
                refuseIf(accounts.awaitCatchUp(Authentication.CATCH_UP_WAIT));
            }
            return;
        } else if (found instanceof Identification.NotLoaded && method.isAnnotationPresent(OpenUntilLoaded.class)) {
            return;
        } else if (!(found instanceof Identification.Known || found instanceof Identification.Anybody)) {
            throw refusal(found);
        }
        if (reads) {
            ReadRecheckFilter.mark(request, call);
        } else if (needsCatchUp) {
            // A worker turns to another server by itself, and must do so before its runs count as lost.
            Duration patience = neededRole(method) == Role.WORK ? Duration.ZERO : Authentication.CATCH_UP_WAIT;
            refuseIf(accounts.recheckChange(found, patience));
        }
        if (found instanceof Identification.Known known) {
            checkRole(known.caller(), method, request);
        }
    }

    private static Role neededRole(Method method) {
        return Optional.ofNullable(method.getAnnotation(Needs.class))
                .map(Needs::value)
                .orElse(Role.ADMIN);
    }

    private static void refuseIf(Optional<Identification> refused) {
        if (refused.isPresent()) {
            throw refusal(refused.get());
        }
    }

    private void checkRole(Caller caller, Method method, ContainerRequestContext request) {
        Role needed = neededRole(method);
        String job = request.getUriInfo().getPathParameters().getFirst("job");
        if (method.isAnnotationPresent(OpenToOwnWorkers.class) && isOwnJob(caller, job)) {
            return;
        }
        if (!caller.may(needed)) {
            throw forbidden(caller, needed, "");
        }
        if (job != null && !job.isEmpty() && !caller.mayAlways(needed)) {
            check(caller, needed, job);
        }
    }

    /** An application must be able to tell a job that it has yet to declare from a wrong token. */
    private boolean isOwnJob(Caller caller, String job) {
        Optional<Boolean> own = jobs.find(new JobName(job))
                .map(found -> caller.worksOn(found.job().definition()));
        boolean mayDeclare = IntStream.range(1, job.length())
                .anyMatch(end -> job.charAt(end) == '-' && caller.mayWork(job.substring(0, end)));
        if (own.isEmpty() && mayDeclare && !caller.mayAlways(Role.RUN)) {
            throw ApiProblem.jobNotFound(job);
        }
        return own.orElse(false);
    }

    /** @throws ApiProblem if the caller is not known */
    static Identification.Known known(Identification found) {
        if (found instanceof Identification.Known known) {
            return known;
        }
        throw refusal(found);
    }

    /** What to throw for a caller that is not known. */
    static RuntimeException refusal(Identification found) {
        return switch (found) {
            case Identification.Later later -> tooManyAttempts(later);
            case Identification.Refused refused -> ApiProblem.of(ProblemType.NO_GRANT, sentence(refused.reason()));
            case Identification.NotLoaded unusable -> new NotLoadedException(unusable.reason());
            case Identification.NotCaughtUp behind ->
                behind.storeTrouble()
                        .map(why -> ApiProblem.of(ProblemType.STORE_UNAVAILABLE, "Nothing was changed. " + why))
                        .orElseGet(() -> ApiProblem.of(
                                ProblemType.NO_LEADER, "There is no leader at present. Nothing was changed."));
            case Identification.Unavailable away ->
                ApiProblem.of(ProblemType.COMPANY_LOGIN_AWAY, sentence(away.reason()));
            case Identification.Unknown unknown -> ApiProblem.of(ProblemType.NOT_LOGGED_IN, sentence(unknown.reason()));
            case Identification.Known _, Identification.Anybody _ ->
                ApiProblem.of(ProblemType.NOT_LOGGED_IN, sentence("this server requires a login"));
        };
    }

    /** A job that the caller may not see does not exist for it. */
    private void check(Caller caller, Role needed, String job) {
        Optional<CatalogJob> found = jobs.find(new JobName(job));
        if (found.isPresent() && !caller.may(needed, found.get().job().definition())) {
            throw caller.may(Role.READ, found.get().job().definition())
                    ? forbidden(caller, needed, " for job " + job)
                    : ApiProblem.jobNotFound(job);
        }
    }

    static ApiProblem tooManyAttempts(Identification.Later later) {
        return ApiProblem.of(
                ProblemType.TOO_MANY_ATTEMPTS,
                "Too many wrong passwords came from there, or too many are checked at once. Try again in "
                        + Math.max(1, later.pause().toSeconds() + 1) + " s.");
    }

    static ApiProblem forbidden(Caller caller, Role needed, String what) {
        return ApiProblem.of(
                ProblemType.FORBIDDEN,
                "This needs the role " + needed.text() + what + ", which " + caller.name() + " does not have.");
    }

    private static String sentence(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }
}
