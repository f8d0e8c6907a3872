package io.dkron.jaxrs.access;

import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.config.Settings;
import io.dkron.core.job.SecretUse;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import io.dkron.core.secret.Secret;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.secret.CannotOpenException;
import io.dkron.server.secret.SecretService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Secrets of jobs. No answer holds a value. */
@Path("v1/secrets")
@ApplicationScoped
public class SecretResource {
    private static final int LONGEST = 16 << 10;
    private static final int MAX_CALLERS = 100;
    private static final Pattern PREFIXED_CALLER = Pattern.compile("(token|oidc|cert):\\P{Cc}{1,256}");

    @Inject
    private SecretService secrets;

    @Inject
    private Settings settings;

    @GET
    @Needs(Role.ADMIN)
    public Response list(@Context HttpServletRequest http) {
        return Call.of(http)
                .ok(Rendered.json(json -> {
                    json.startArray();
                    secrets.all().forEach(listed -> write(json, listed));
                    json.endArray();
                }))
                .build();
    }

    private static void write(JsonOut json, SecretService.Listed listed) {
        Secret secret = listed.secret();
        json.startObject().text("name", secret.name());
        texts(json, "jobs", secret.jobs());
        texts(json, "callers", secret.callers());
        texts(json, "used_by", listed.usedBy());
        json.time("changed_at", secret.changed())
                .text("changed_by", secret.changedBy())
                .text("trouble", listed.trouble())
                .endObject();
    }

    private static void texts(JsonOut json, String name, List<String> texts) {
        json.name(name).startArray();
        texts.forEach(json::text);
        json.endArray();
    }

    /** Creates a secret, or changes what is sent of one. */
    @PUT
    @Path("{name}")
    @Needs(Role.ADMIN)
    public CompletionStage<Response> set(
            @Context HttpServletRequest http, @PathParam("name") String name, InputStream body) {
        Call call = Call.of(http);
        Problems problems = new Problems();
        JsonFields in = AccessJson.fields(body, settings, problems, "value", "jobs", "callers");
        Optional<String> value = in.has("value") ? Optional.of(in.text("value", "")) : Optional.empty();
        Optional<List<String>> jobs = texts(in, "jobs");
        Optional<List<String>> callers = texts(in, "callers");
        AccessJson.malformed(in, problems);
        problems.unless(
                SecretUse.isName(name),
                "name",
                "must be 1 to 128 letters, digits or . _ -, beginning with a letter or digit");
        problems.unless(value.isPresent() || secrets.exists(name), "value", "is missing: a new secret needs one");
        value.ifPresent(text -> check(text, problems));
        jobs.ifPresent(scopes -> scopes.forEach(scope -> problems.unless(
                Grant.parse("read:" + scope).isPresent(),
                "jobs",
                "must be names of jobs such as billing-*, or metadata such as team=billing, not \"" + scope + "\"")));
        callers.ifPresent(names -> checkCallers(names, problems));
        AccessJson.check(problems);
        try {
            return AccessResource.done(call, secrets.set(Headers.request(call), name, value, jobs, callers));
        } catch (CannotOpenException e) {
            throw ApiProblem.of(ProblemType.ACCESS_REFUSED, "Nothing was changed: " + e.getMessage() + ".");
        }
    }

    private static Optional<List<String>> texts(JsonFields in, String field) {
        return in.has(field)
                ? Optional.of(in.list(field).stream().map(String::valueOf).toList())
                : Optional.empty();
    }

    private static void checkCallers(List<String> names, Problems problems) {
        if (names.size() > MAX_CALLERS) {
            problems.add("callers", "must be at most " + MAX_CALLERS);
            return;
        }
        names.forEach(name -> problems.unless(
                AccessJson.isName(name) || PREFIXED_CALLER.matcher(name).matches(),
                "callers",
                "must be names such as anna, token:deploy, oidc:anna or cert:deploy, not \"" + name + "\""));
    }

    private static void check(String value, Problems problems) {
        problems.unless(!value.isEmpty(), "value", "must not be empty");
        problems.unless(value.indexOf('\0') < 0, "value", "must not contain NUL, which no variable can hold");
        problems.unless(
                value.getBytes(StandardCharsets.UTF_8).length <= LONGEST,
                "value",
                "must have at most " + LONGEST + " bytes");
    }

    @DELETE
    @Path("{name}")
    @Needs(Role.ADMIN)
    public CompletionStage<Response> delete(@Context HttpServletRequest http, @PathParam("name") String name) {
        Call call = Call.of(http);
        if (!secrets.exists(name)) {
            throw ApiProblem.of(ProblemType.NOT_FOUND, "There is no secret " + name + ".");
        }
        return AccessResource.done(call, secrets.delete(Headers.request(call), name));
    }
}
