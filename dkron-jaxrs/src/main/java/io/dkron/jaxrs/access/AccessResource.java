package io.dkron.jaxrs.access;

import io.dkron.core.access.Account;
import io.dkron.core.access.Account.Kind;
import io.dkron.core.access.Grant;
import io.dkron.core.access.NodeLimit;
import io.dkron.core.access.Role;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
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
import io.dkron.server.access.Authentication;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Users and tokens. */
@Path("v1")
@ApplicationScoped
public class AccessResource {
    @Inject
    private AccessService access;

    @Inject
    private Settings settings;

    /** Makes an admin's token for somebody who can read the node's data directory. */
    @POST
    @Path("access/init")
    @Everybody
    public CompletionStage<Response> init(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Optional<String> key = call.header("Authorization")
                .filter(text -> text.regionMatches(true, 0, "Bearer ", 0, 7))
                .map(text -> text.substring(7).strip());
        if (!access.isNodeKey(key)) {
            throw ApiProblem.of(
                    ProblemType.NOT_LOGGED_IN,
                    "This needs the key in the data directory of this node: call it by \"dkron access init\" there.");
        }
        return Failures.answered(
                call, access.createAdmin(Headers.withoutLogin(call)).thenApply(made -> answer(call, made)));
    }

    /** Removes all accounts. */
    @DELETE
    @Path("access")
    @Needs(Role.ADMIN)
    public CompletionStage<Response> removeAll(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        return done(call, access.removeAll(Headers.request(call)));
    }

    @GET
    @Path("users")
    @Needs(Role.ADMIN)
    public Response users(@Context HttpServletRequest http) {
        return list(Call.of(http), Kind.USER);
    }

    /** Creates a user, or changes what is sent of one. */
    @PUT
    @Path("users/{name}")
    @Needs(Role.ADMIN)
    public CompletionStage<Response> saveUser(
            @Context HttpServletRequest http, @PathParam("name") String name, InputStream body) {
        Call call = Call.of(http);
        Problems problems = new Problems();
        JsonFields in = AccessJson.fields(body, settings, problems, "password", "grants", "nodes");
        Optional<String> password = in.has("password") ? Optional.of(in.text("password", "")) : Optional.empty();
        Optional<List<Grant>> grants = AccessJson.grants(in, problems);
        Optional<NodeLimit> nodes = AccessJson.nodes(in, problems);
        AccessJson.malformed(in, problems);
        AccessJson.checkName(name, problems);
        password.ifPresent(text -> AccessJson.checkPassword(text, problems));
        Optional<Account> before = access.find(Kind.USER, name);
        problems.unless(before.isPresent() || password.isPresent(), "password", "is missing: a new user needs one");
        problems.unless(before.isPresent() || grants.isPresent(), "grants", "is missing: a new user needs some");
        List<Grant> stored = before.map(Account::grants).orElse(List.of());
        List<Grant> wanted =
                AccessJson.limited(grants.orElse(stored), nodes.orElseGet(() -> NodeLimit.sharedBy(stored)), problems);
        AccessJson.check(problems);
        Optional<AccessService.GrantChange> changed = Optional.of(new AccessService.GrantChange(
                        wanted, grants.isPresent() && nodes.isPresent() ? List.of() : stored))
                .filter(any -> grants.isPresent() || nodes.isPresent());
        return done(
                call,
                access.saveUser(
                        () -> Headers.request(call),
                        name,
                        password,
                        changed,
                        call.caller().name(),
                        call.identification()));
    }

    @DELETE
    @Path("users/{name}")
    @Needs(Role.ADMIN)
    public CompletionStage<Response> removeUser(@Context HttpServletRequest http, @PathParam("name") String name) {
        return remove(Call.of(http), Kind.USER, name);
    }

    @GET
    @Path("tokens")
    @Needs(Role.ADMIN)
    public Response tokens(@Context HttpServletRequest http) {
        return list(Call.of(http), Kind.TOKEN);
    }

    /** Creates a token, and tells it this once. */
    @POST
    @Path("tokens")
    @Needs(Role.ADMIN)
    public CompletionStage<Response> createToken(@Context HttpServletRequest http, InputStream body) {
        Call call = Call.of(http);
        Problems problems = new Problems();
        JsonFields in = AccessJson.fields(body, settings, problems, "name", "grants", "nodes", "expires_in");
        String name = in.text("name", "");
        List<Grant> sent = AccessJson.grants(in, problems).orElse(List.of());
        NodeLimit nodes = AccessJson.nodes(in, problems).orElse(NodeLimit.NONE);
        Optional<Duration> lasts = AccessJson.lasts(in, problems);
        AccessJson.malformed(in, problems);
        AccessJson.checkName(name, problems);
        problems.unless(in.has("grants"), "grants", "is missing");
        List<Grant> grants = AccessJson.limited(sent, nodes, problems);
        AccessJson.check(problems);
        Request request = Headers.request(call);
        return Failures.answered(
                call,
                access.createToken(
                                request,
                                name,
                                grants,
                                lasts.map(Instant.now().truncatedTo(ChronoUnit.SECONDS)::plus),
                                call.caller().name())
                        .thenApply(made -> answer(call, made)));
    }

    @DELETE
    @Path("tokens/{name}")
    @Needs(Role.ADMIN)
    public CompletionStage<Response> removeToken(@Context HttpServletRequest http, @PathParam("name") String name) {
        return remove(Call.of(http), Kind.TOKEN, name);
    }

    private Response list(Call call, Kind kind) {
        return call.ok(Rendered.json(json -> {
                    json.startArray();
                    access.all(kind).forEach(account -> AccessJson.write(json, account));
                    json.endArray();
                }))
                .build();
    }

    private static Response answer(Call call, AccessService.Made made) {
        if (made.secret().isEmpty()) {
            return refusal(call, made.outcome());
        }
        Account account = made.account();
        return call.answer(201, Rendered.json(json -> {
                    json.startObject()
                            .text("name", account.name())
                            .text("token", made.secret().get());
                    AccessJson.grants(json, account.grants());
                    json.timeOrNull("expires_at", account.expires()).endObject();
                }))
                .header("Cache-Control", "no-store")
                .build();
    }

    private CompletionStage<Response> remove(Call call, Kind kind, String name) {
        if (access.find(kind, name).isEmpty() && !Authentication.isOfCompany(name)) {
            throw ApiProblem.of(ProblemType.NOT_FOUND, "There is no " + kind.text() + " " + name + ".");
        }
        return done(call, access.remove(Headers.request(call), new Account.Owner(kind, name)));
    }

    static CompletionStage<Response> done(Call call, CompletionStage<Outcome> change) {
        return Failures.answered(
                call,
                change.thenApply(
                        outcome -> outcome.done() ? Response.noContent().build() : refusal(call, outcome)));
    }

    /** The usual response to an invalid input speaks of a job. */
    private static Response refusal(Call call, Outcome outcome) {
        if (outcome instanceof Outcome.Invalid invalid
                && invalid.problems().get(0).field().isEmpty()) {
            throw ApiProblem.of(
                    ProblemType.INVALID_ACCOUNT, invalid.problems().get(0).message());
        }
        return OutcomeMapper.of(call, outcome);
    }
}
