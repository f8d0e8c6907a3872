package io.dkron.jaxrs.access;

import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.config.Settings;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.Credentials;
import io.dkron.server.access.Identification;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.net.URI;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Who the caller is; logging in to the dashboard and out of it; the caller's own password. */
@Path("v1")
@ApplicationScoped
public class AccountResource {
    @Inject
    private AccessService access;

    @Inject
    private LoginRecorder logins;

    @Inject
    private Settings settings;

    @GET
    @Path("account")
    @Needs(Role.READ)
    public Response account(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        return call.ok(shown(call.identification(), renewed(call)))
                .header("Cache-Control", "no-store")
                .build();
    }

    /** When the session of somebody from the company's login ends; empty for others. */
    private Optional<Instant> renewed(Call call) {
        return call.identification() instanceof Identification.Known known
                        && known.shown().kind() == Account.Kind.SESSION
                ? access.find(Account.Kind.SESSION, known.shown().name())
                        .filter(session -> !session.grants().isEmpty())
                        .flatMap(Account::expires)
                : Optional.empty();
    }

    private static byte[] shown(Identification identification, Optional<Instant> renewed) {
        boolean known = identification instanceof Identification.Known;
        Caller caller = identification instanceof Identification.Known k ? k.caller() : Caller.ANONYMOUS;
        return Rendered.json(json -> {
            json.startObject().text("name", caller.name()).bool("required", known);
            AccessJson.grants(json, caller.grants());
            renewed.ifPresent(ends -> json.number("renew_in", OidcLoginResource.renewIn(ends, Instant.now())));
            json.endObject();
        });
    }

    /** Opens a session for a name with its password, or for a token. */
    @POST
    @Path("login")
    @Everybody
    public CompletionStage<Response> login(@Context HttpServletRequest http, InputStream body) {
        Call call = Call.of(http);
        Problems problems = new Problems();
        JsonFields in = AccessJson.fields(body, settings, problems, "name", "password", "token");
        String token = in.text("token", "");
        Credentials credentials = token.isEmpty()
                ? new Credentials.Password(in.text("name", ""), in.text("password", ""))
                : new Credentials.Token(token, false);
        AccessJson.malformed(problems);
        Identification found =
                access.authentication().identify(credentials, call.origin().address());
        logins.check(call, credentials, found);
        if (found instanceof Identification.Anybody) {
            return CompletableFuture.completedStage(
                    call.ok(shown(found, Optional.empty())).build());
        }
        Identification.Known known = AccessCheck.known(found);
        if (!known.caller().may(Role.READ)) {
            throw AccessCheck.forbidden(known.caller(), Role.READ, "");
        }
        CookieScope scope = CookieScope.of(http);
        return Failures.answered(
                call,
                access.openSession(Headers.withoutLogin(call), known)
                        .thenApply(made -> made.secret()
                                .map(secret -> begun(call, known, secret, scope))
                                .orElseGet(() -> OutcomeMapper.of(call, made.outcome()))));
    }

    private Response begun(Call call, Identification.Known known, String secret, CookieScope scope) {
        logins.succeeded(call, known.caller().name(), known.login());
        Response.ResponseBuilder answer = call.ok(shown(known, Optional.empty()))
                .header("Set-Cookie", SessionCookie.set(secret, AccessService.SESSION, scope))
                .header("Cache-Control", "no-store");
        forgetCompany(answer, scope);
        return answer.build();
    }

    /** Else the browser would come back as somebody from the company's login. */
    private void forgetCompany(Response.ResponseBuilder answer, CookieScope scope) {
        access.authentication().company().ifPresent(company -> OidcCookies.forget(answer, scope));
    }

    /** Ends the session that the request shows. */
    @POST
    @Path("logout")
    @Everybody
    @NeedsNoLeader
    public CompletionStage<Response> logout(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        CookieScope scope = CookieScope.of(http);
        if (call.identification() instanceof Identification.NotLoaded undecided) {
            throw AccessCheck.refusal(undecided); // the session may be valid, and would stay so
        }
        if (!(call.identification() instanceof Identification.Known known)
                || known.shown().kind() != Account.Kind.SESSION) {
            return CompletableFuture.completedStage(ended(call, scope, Optional.empty()));
        }
        CompletionStage<Optional<URI>> elsewhere = access.authentication()
                .company()
                .filter(company -> renewed(call).isPresent())
                .map(company -> company.logout(OidcCookies.idToken(http), OidcLoginResource.here(http)))
                .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
        return Failures.answered(
                call,
                access.remove(Headers.withoutLogin(call), known.shown())
                        .thenCombine(
                                elsewhere,
                                (outcome, address) -> outcome.done()
                                        ? ended(call, scope, address)
                                        : OutcomeMapper.of(call, outcome)));
    }

    /** @param elsewhere where the browser has to log out too */
    private Response ended(Call call, CookieScope scope, Optional<URI> elsewhere) {
        Response.ResponseBuilder answer = elsewhere
                .map(address -> call.ok(Rendered.json(json ->
                        json.startObject().text("location", address.toString()).endObject())))
                .orElseGet(Response::noContent)
                .header("Set-Cookie", SessionCookie.clear(scope));
        forgetCompany(answer, scope);
        return answer.build();
    }

    /** Changes the caller's own password. */
    @PUT
    @Path("account/password")
    @Needs(Role.READ)
    public CompletionStage<Response> password(@Context HttpServletRequest http, InputStream body) {
        Call call = Call.of(http);
        Problems problems = new Problems();
        JsonFields in = AccessJson.fields(body, settings, problems, "old", "new");
        String old = in.text("old", "");
        String wanted = in.text("new", "");
        AccessJson.malformed(problems);
        String name = call.caller().name();
        if (access.find(Account.Kind.USER, name).isEmpty()) {
            throw ApiProblem.of(ProblemType.ACCESS_REFUSED, "Only users that are stored have a password to change.");
        }
        Credentials.Password shown = new Credentials.Password(name, old);
        Identification found =
                access.authentication().checkPassword(shown, call.origin().address());
        logins.check(call, shown, found);
        if (found instanceof Identification.Later later) {
            throw AccessCheck.tooManyAttempts(later);
        } else if (!(found instanceof Identification.Known)) {
            throw ApiProblem.of(ProblemType.ACCESS_REFUSED, "The old password is wrong.");
        }
        AccessJson.checkPassword(wanted, problems);
        AccessJson.check(problems);
        return Failures.answered(
                call,
                access.saveUser(
                                () -> Headers.request(call).by(Caller.SYSTEM),
                                name,
                                Optional.of(wanted),
                                Optional.empty(),
                                name,
                                call.identification())
                        .thenApply(outcome ->
                                outcome.done() ? Response.noContent().build() : OutcomeMapper.of(call, outcome)));
    }
}
