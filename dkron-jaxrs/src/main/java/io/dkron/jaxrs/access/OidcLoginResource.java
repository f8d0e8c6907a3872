package io.dkron.jaxrs.access;

import io.dkron.core.access.Account;
import io.dkron.core.access.Role;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.access.AccessService;
import io.dkron.server.access.Authentication;
import io.dkron.server.access.Identification;
import io.dkron.server.oidc.LogText;
import io.dkron.server.oidc.OidcLogin;
import io.dkron.server.oidc.ProviderError;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Logging in to the dashboard at the company. Browsers come here by links, so each fault leads back to the dashboard, which says
 * what happened.
 */
@Path("v1/login/oidc")
@ApplicationScoped
public class OidcLoginResource {
    private static final System.Logger LOG = System.getLogger(OidcLoginResource.class.getName());
    private static final String HOME = "/ui/";

    /** Why nobody was logged in; the dashboard has a text for each. */
    private enum Fault {
        AWAY,
        CANCELLED,
        STALE,
        REFUSED,
        ROLE,
        OVERAGE,
        STORE
    }

    @Inject
    private AccessService access;

    @Inject
    private LoginRecorder logins;

    /** Sends the browser to the company's login. */
    @GET
    @Everybody
    public CompletionStage<Response> begin(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        OidcLogin company = company();
        String page = page(call.query().value("page").orElse(HOME));
        String secret = access.newSecret();
        CookieScope scope = CookieScope.of(http);
        return company.begin(secret, here(http)).handle((address, fault) -> {
            if (fault != null) {
                return back(call, page, Optional.of(Fault.AWAY)).build();
            }
            ResponseBuilder answer = to(address.toString());
            OidcCookies.begin(answer, new OidcCookies.Begun(secret, page), scope);
            return answer.build();
        });
    }

    /** The browser comes back from there, after a login or a logout. */
    @GET
    @Path("callback")
    @Everybody
    public CompletionStage<Response> callback(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        OidcLogin company = company();
        CookieScope scope = CookieScope.of(http);
        Optional<String> state = call.query().value("state");
        Optional<String> code = call.query().value("code");
        Optional<ProviderError> error = call.query()
                .value("error")
                .map(name -> new ProviderError(
                        name, call.query().value("error_description").orElse("")));
        error.ifPresent(found -> LOG.log(Level.WARNING, "company login refused by the provider: {0}", found));
        if (state.isEmpty()) {
            return CompletableFuture.completedStage(
                    back(call, HOME, error.map(OidcLoginResource::fault)).build());
        }
        Optional<OidcCookies.Begun> begun = OidcCookies.begun(http, state.get());
        String page = page(begun.map(OidcCookies.Begun::page).orElse(HOME));
        if (begun.isEmpty() || code.isEmpty() || error.isPresent()) {
            if (begun.isPresent() && error.isEmpty()) {
                LOG.log(Level.WARNING, "company login refused: the provider sent neither a code nor an error");
            }
            Fault fault = begun.isEmpty()
                    ? Fault.STALE
                    : error.map(OidcLoginResource::fault).orElse(Fault.REFUSED);
            ResponseBuilder answer = back(call, page, Optional.of(fault));
            OidcCookies.end(answer, state.get(), scope);
            return CompletableFuture.completedStage(answer.build());
        }
        return Failures.answered(
                call,
                company.finish(begun.get().secret(), code.get(), here(http))
                        .thenCompose(result -> open(call, result).thenApply(opened -> audited(call, result, opened)))
                        .thenApply(opened -> {
                            ResponseBuilder answer = back(call, page, opened.fault());
                            OidcCookies.end(answer, state.get(), scope);
                            opened.addTo(answer, scope);
                            return answer.build();
                        }));
    }

    private Opened audited(Call call, OidcLogin.Result result, Opened opened) {
        if (opened.fault().isEmpty() && result instanceof OidcLogin.Known known) {
            logins.succeeded(call, Authentication.known(known.user()).caller().name(), "oidc");
        } else if (opened.fault()
                .filter(fault -> fault != Fault.AWAY && fault != Fault.STORE)
                .isPresent()) {
            logins.failed(call, "oidc");
        }
        return opened;
    }

    private static Fault fault(ProviderError error) {
        if (error.isTemporary()) {
            return Fault.AWAY;
        }
        return error.isAccessDenied() ? Fault.CANCELLED : Fault.REFUSED;
    }

    /** Goes on with a session, if the company still knows the person, and with the groups of now. */
    @POST
    @Path("renew")
    @Everybody
    public CompletionStage<Response> renew(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        OidcLogin company = company();
        String renewal = OidcCookies.renewal(http)
                .orElseThrow(() -> ApiProblem.of(ProblemType.NOT_LOGGED_IN, "There is no login to renew."));
        CookieScope scope = CookieScope.of(http);
        return Failures.answered(
                call,
                company.renew(renewal).thenCompose(result -> open(call, result)).thenApply(opened -> {
                    if (opened.fault()
                            .filter(fault -> fault == Fault.AWAY || fault == Fault.STORE)
                            .isPresent()) {
                        throw ApiProblem.of(
                                ProblemType.COMPANY_LOGIN_AWAY, "The login cannot be renewed now; try again.");
                    } else if (opened.fault().isPresent()) {
                        throw ApiProblem.of(
                                ProblemType.NOT_LOGGED_IN, company.name() + " did not renew the login; log in again.");
                    }
                    ResponseBuilder answer = call.ok(Rendered.json(json -> json.startObject()
                            .number("renew_in", renewIn(opened.ends(), Instant.now()))
                            .endObject()));
                    opened.addTo(answer, scope);
                    return answer.header("Cache-Control", "no-store").build();
                }));
    }

    /** After how many seconds a session that ends then should be renewed: early enough for a second try. */
    static long renewIn(Instant ends, Instant now) {
        return Math.max(1, Duration.between(now, ends).toSeconds() * 6 / 10);
    }

    /**
     * The outcome of a login or a refresh.
     *
     * @param secret of the new session; empty after a fault, and if the current session was extended
     */
    private record Opened(
            Optional<Fault> fault,
            Optional<String> secret,
            Instant ends,
            Optional<String> refreshToken,
            Optional<String> logoutHint) {
        static Opened not(Fault fault) {
            return new Opened(Optional.of(fault), Optional.empty(), Instant.EPOCH, Optional.empty(), Optional.empty());
        }

        void addTo(ResponseBuilder answer, CookieScope scope) {
            secret.ifPresent(
                    token -> answer.header("Set-Cookie", SessionCookie.set(token, AccessService.SESSION, scope)));
            OidcCookies.keep(answer, refreshToken, logoutHint, scope);
        }

        @Override
        public String toString() {
            return "Opened " + fault; // no secrets in logs
        }
    }

    private CompletionStage<Opened> open(Call call, OidcLogin.Result result) {
        return switch (result) {
            case OidcLogin.Known known -> openSession(call, known);
            case OidcLogin.Extended extended -> extendSession(call, extended);
            case OidcLogin.Refused refused -> {
                LOG.log(Level.WARNING, "company login refused: the token {0}", refused.reason());
                yield CompletableFuture.completedStage(
                        Opened.not(refused.groupOverage() ? Fault.OVERAGE : Fault.REFUSED));
            }
            case OidcLogin.Unavailable _ -> CompletableFuture.completedStage(Opened.not(Fault.AWAY));
        };
    }

    /** Without an ID token only the current session tells who the user is, so one that has ended cannot be renewed. */
    private CompletionStage<Opened> extendSession(Call call, OidcLogin.Extended extended) {
        Optional<Account> session = call.identification() instanceof Identification.Known known
                        && known.shown().kind() == Account.Kind.SESSION
                        && Authentication.isOfCompany(known.caller().name())
                ? access.find(Account.Kind.SESSION, known.shown().name())
                : Optional.empty();
        if (session.isEmpty()) {
            return CompletableFuture.completedStage(Opened.not(Fault.STALE));
        }
        Instant latest = session.get().created().plus(AccessService.SESSION); // so that changed groups take effect
        Instant ends = extended.ends().isBefore(latest) ? extended.ends() : latest;
        return access.extendSession(Headers.own(call), session.get(), ends)
                .thenApply(outcome -> outcome.done()
                        ? new Opened(
                                Optional.empty(),
                                Optional.empty(),
                                ends,
                                Optional.of(extended.refreshToken()),
                                Optional.empty())
                        : Opened.not(Fault.STORE));
    }

    private CompletionStage<Opened> openSession(Call call, OidcLogin.Known known) {
        Identification.Known caller = Authentication.known(known.user());
        if (!caller.caller().may(Role.READ)) {
            LOG.log(
                    Level.WARNING,
                    "company login without a role name={0} groups={1}: {2}",
                    known.user().name(),
                    LogText.of(known.user().groups()),
                    known.user().groups().isEmpty()
                            ? "the ID token names none, see oidc-groups-claim"
                            : "none of them is in oidc-grants");
            return CompletableFuture.completedStage(Opened.not(Fault.ROLE));
        }
        return access.openSession(Headers.own(call), caller)
                .thenApply(made -> made.secret()
                        .map(secret -> new Opened(
                                Optional.empty(),
                                Optional.of(secret),
                                made.account().expires().orElseThrow(),
                                // An empty value replaces the token of whoever logged in before.
                                Optional.of(known.refreshToken().orElse("")),
                                known.logoutHint()))
                        .orElseGet(() -> Opened.not(Fault.STORE)));
    }

    private OidcLogin company() {
        return access.authentication()
                .company()
                .orElseThrow(() -> ApiProblem.of(ProblemType.NOT_FOUND, "This server has no company login."));
    }

    /** Where the company's login sends browsers back to; it has to know this address. */
    static URI here(HttpServletRequest http) {
        String host = String.valueOf(http.getHeader("Host"));
        if (!host.matches("[A-Za-z0-9.:\\[\\]_-]+")) {
            throw ApiProblem.header("Host", "must be the name of this server");
        }
        CookieScope scope = CookieScope.of(http);
        return URI.create((scope.secure() ? "https://" : "http://")
                + host
                + scope.prefix().link("/v1/login/oidc/callback"));
    }

    /** Only pages of this dashboard: after the login a link must not lead elsewhere, not even on this host. */
    private static String page(String wanted) {
        boolean below = wanted.matches("/ui/[\\x21\\x23-\\x5b\\x5d-\\x7e]{0,1000}")
                && !wanted.matches("(?i)[^?#]*/(\\.|%2e){2}([/?#].*)?");
        return below ? wanted : HOME;
    }

    /** @param page without the path prefix */
    private static ResponseBuilder back(Call call, String page, Optional<Fault> fault) {
        String address = call.prefix().link(page);
        return to(fault.map(why ->
                        address.replaceFirst("#.*", "") + "#login=" + why.name().toLowerCase(Locale.ROOT))
                .orElse(address));
    }

    private static ResponseBuilder to(String address) {
        return Response.status(303).header("Location", address).header("Cache-Control", "no-store");
    }
}
