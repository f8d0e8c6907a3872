package io.dkron.jaxrs.api.hook;

import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Outcome;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.hook.HookRequest;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.jaxrs.access.Everybody;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemAnswers;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.hook.HookReceiver;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.util.concurrent.CompletionStage;

/** The webhooks of jobs. A sender needs no login: the hook's secret is its proof. */
@Path("v1/hooks/{job}")
@ApplicationScoped
public class HooksResource {
    private static final long MAX_BODY = 1 << 20;

    @Inject
    private HookReceiver hooks;

    @Inject
    private Settings settings;

    @POST
    @Everybody
    public CompletionStage<Response> deliver(
            @Context HttpServletRequest http, @PathParam("job") String job, InputStream body) {
        Call call = Call.of(http);
        byte[] bytes = read(call, new JobName(job), body);
        return Failures.answered(
                call,
                hooks.receive(Headers.repeatable(call), new JobName(job), new HookRequest(call::header, bytes))
                        .thenApply(reply -> answer(call, reply)));
    }

    private byte[] read(Call call, JobName job, InputStream body) {
        long limit = Math.min(MAX_BODY, settings.bytes(Setting.HTTP_MAX_BODY));
        try {
            return Bodies.read(body, limit);
        } catch (ApiProblem e) {
            if (e.type() == ProblemType.TOO_LARGE) {
                hooks.tooLarge(job, call.origin().address(), limit);
            }
            throw e;
        }
    }

    private static Response answer(Call call, HookReceiver.Reply reply) {
        return switch (reply) {
            case HookReceiver.Reply.Handled handled -> {
                HookDelivery delivery = handled.delivery();
                yield switch (delivery.result()) {
                    case STARTED, QUEUED, REPEATED, IGNORED ->
                        call.answer(202, Json.write(delivery.json())).build();
                    case INVALID ->
                        ProblemAnswers.of(
                                call, ProblemType.MALFORMED, "No run was started: " + delivery.detail() + ".");
                    case SKIPPED ->
                        handled.acceptSkipped()
                                ? call.answer(202, Json.write(delivery.json())).build()
                                : ProblemAnswers.of(
                                        call,
                                        ProblemType.RUN_SKIPPED,
                                        "No run was started: " + delivery.detail() + ".");
                };
            }
            case HookReceiver.Reply.Throttled throttled ->
                Response.fromResponse(ProblemAnswers.of(
                                call,
                                ProblemType.TOO_MANY_DELIVERIES,
                                "Too many deliveries. Send this one again later."))
                        .header("Retry-After", throttled.retryAfter().toSeconds())
                        .build();
            // The usual advice to repeat with an Idempotency-Key does not apply: a delivery identifies itself.
            case HookReceiver.Reply.Failed failed ->
                failed.outcome() instanceof Outcome.Unavailable
                        ? ProblemAnswers.of(
                                call,
                                ProblemType.STORE_UNAVAILABLE,
                                "The store did not confirm the delivery. Send it again.")
                        : OutcomeMapper.of(call, failed.outcome());
            case HookReceiver.Reply.Unauthorized _ ->
                ProblemAnswers.of(
                        call,
                        ProblemType.HOOK_REFUSED,
                        "There is no such webhook, or the signature or token is wrong.");
        };
    }
}
