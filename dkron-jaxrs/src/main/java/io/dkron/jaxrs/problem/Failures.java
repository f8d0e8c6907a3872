package io.dkron.jaxrs.problem;

import io.dkron.core.backup.BackupException;
import io.dkron.core.json.ProblemJson;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.store.StoreException;
import io.dkron.jaxrs.message.Call;
import io.dkron.server.service.memory.BusyException;
import io.dkron.server.service.model.NotLoadedException;
import jakarta.ws.rs.NotAllowedException;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Turns any failure of a request into an answer. Stateless. */
public final class Failures {
    private static final System.Logger LOG = System.getLogger(Failures.class.getName());

    private Failures() {}

    /**
     * An answer that another thread completes; a failure becomes a problem answer to this call. Resources that answer
     * asynchronously must use this: the container would look for the request on the thread that failed.
     */
    public static CompletionStage<Response> answered(Call call, CompletionStage<Response> later) {
        return later.exceptionally(failure -> of(call, failure));
    }

    /** The answer to a call that failed this way. */
    public static Response of(Call call, Throwable failure) {
        return switch (failure) {
            case ApiProblem p -> ProblemAnswers.of(call, p.type(), p.getMessage(), p.kind(), p.errors());
            case InvalidInputException e -> ProblemAnswers.of(call, e);
            case NotLoadedException _, StoreException _ ->
                ProblemAnswers.of(call, ProblemType.STORE_UNAVAILABLE, failure.getMessage());

            case BackupException e -> of(call, BackupProblems.of(e));
            case BusyException _ -> ProblemAnswers.of(call, ProblemType.BUSY, failure.getMessage());
            case WebApplicationException e -> ofContainer(call, e);
            default -> ofOther(call, failure);
        };
    }

    private static Response ofOther(Call call, Throwable failure) {
        Throwable cause = failure.getCause();
        if (cause instanceof ApiProblem
                || cause instanceof NotLoadedException
                || failure instanceof CompletionException && cause != null) { // wrapped by codec, container or stage
            return of(call, cause);
        }
        LOG.log(
                System.Logger.Level.ERROR,
                "request failed method=" + call.method() + " path=" + oneLine(call.path()),
                failure);
        return ProblemAnswers.of(call, ProblemType.INTERNAL, "An internal error occurred; see the log of this node.");
    }

    private static Response ofContainer(Call call, WebApplicationException e) {
        int status = e.getResponse().getStatus();
        if (status < 400) {
            return e.getResponse();
        }
        if (e instanceof NotFoundException || status == 406 || status == 415) {
            return ProblemAnswers.of(call, ProblemType.NOT_FOUND, "404 page not found");
        }
        if (e instanceof NotAllowedException) {
            Response answer = ProblemAnswers.of(
                    call, ProblemType.METHOD_NOT_ALLOWED, call.method() + " is not allowed on " + call.path());
            String allow = e.getResponse().getHeaderString("Allow");
            return Response.fromResponse(answer)
                    .header("Allow", allow == null ? "" : allow)
                    .build();
        }
        return ProblemAnswers.of(
                call, ProblemType.MALFORMED, "The request cannot be read.", ProblemJson.Kind.FIELD, List.of());
    }

    /** Makes the path safe to log: printable, on one line, at most 200 characters. */
    private static String oneLine(String sent) {
        String path = sent.replaceAll("[^\\x21-\\x7e]", "?");
        return path.length() <= 200 ? path : path.substring(0, 200) + "...";
    }
}
