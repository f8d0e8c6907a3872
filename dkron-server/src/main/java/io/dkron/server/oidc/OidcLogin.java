package io.dkron.server.oidc;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Login by OpenID Connect: the authorization code flow for browsers, and bearer tokens for programs. Safe for many threads.
 */
public final class OidcLogin {
    /** Requests that may wait for the provider's keys at once, so that a slow provider does not hold all threads. */
    static final int MAX_WAITING = 8;

    private static final int MAX_TOKEN_LENGTH = 32 * 1024;
    private static final Duration DEFAULT_EXTENSION = Duration.ofMinutes(5);
    private static final String OFFLINE_ACCESS = "offline_access";

    private final Provider provider;
    private final TokenVerifier verifier;
    private final UserMapper users;
    private final List<String> scopes;
    private final InstantSource clock;
    private final Duration keyTimeout;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    /** @param keyTimeout how long a request waits for the provider's keys */
    OidcLogin(
            Provider provider,
            TokenVerifier verifier,
            UserMapper users,
            List<String> scopes,
            InstantSource clock,
            Duration keyTimeout) {
        this.provider = provider;
        this.verifier = verifier;
        this.users = users;
        this.scopes = List.copyOf(scopes);
        this.clock = clock;
        this.keyTimeout = keyTimeout;
    }

    /** The outcome of a login, a refresh or a bearer token. */
    public sealed interface Result {}

    /**
     * The user is authenticated.
     *
     * @param logoutHint the ID token, if it may be shown to the browser: only one that the API refuses as a credential
     * @param refreshToken empty if the provider issues none
     */
    public record Known(OidcUser user, Optional<String> logoutHint, Optional<String> refreshToken) implements Result {
        @Override
        public String toString() {
            return "Known " + user; // no secrets in logs
        }
    }

    /** The provider accepted a refresh token, but sent no ID token (OpenID Connect Core, section 12.2). */
    public record Extended(Instant ends, String refreshToken) implements Result {
        @Override
        public String toString() {
            return "Extended until " + ends; // no secrets in logs
        }
    }

    /** The token is not valid. @param reason for a person, continues "the token " */
    public record Refused(String reason, boolean groupOverage) implements Result {
        Refused(String reason) {
            this(reason, false);
        }
    }

    /** The provider cannot answer now; a later attempt may succeed. @param reason for a person, without a full stop */
    public record Unavailable(String reason) implements Result {}

    /** The provider's name for display: its host. */
    public String name() {
        return URI.create(verifier.issuer()).getHost();
    }

    /**
     * Where a browser has to go to log in; fails if the provider does not answer.
     *
     * @param secret of the attempt, random
     * @param callback where the browser comes back to
     */
    public CompletionStage<URI> begin(String secret, URI callback) {
        Attempt attempt = new Attempt(secret);
        Map<String, String> query = new LinkedHashMap<>();
        query.put("response_type", "code");
        query.put("client_id", verifier.client());
        query.put("redirect_uri", callback.toString());
        query.putAll(scopeParameters(verifier.issuer(), scopes));
        query.put("state", attempt.state());
        query.put("nonce", attempt.nonce());
        query.put("code_challenge", attempt.challenge());
        query.put("code_challenge_method", "S256");
        return provider.endpoints().thenApply(known -> Query.with(known.login(), query));
    }

    /** Google does not know the standard scope for refresh tokens, and issues one only together with a consent. */
    static Map<String, String> scopeParameters(String issuer, List<String> scopes) {
        if (!issuer.equals(Provider.GOOGLE) || !scopes.contains(OFFLINE_ACCESS)) {
            return Map.of("scope", String.join(" ", scopes));
        }
        String others =
                scopes.stream().filter(scope -> !scope.equals(OFFLINE_ACCESS)).collect(Collectors.joining(" "));
        return Map.of("scope", others, "access_type", "offline", "prompt", "consent");
    }

    /** What the provider has to send back with the browser, so that the response belongs to this attempt. */
    public static String state(String secret) {
        return new Attempt(secret).state();
    }

    /** Completes a login: exchanges the code for tokens, and verifies the ID token. Never fails. */
    public CompletionStage<Result> finish(String secret, String code, URI callback) {
        Attempt attempt = new Attempt(secret);
        Map<String, String> form = Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "redirect_uri",
                callback.toString(),
                "code_verifier",
                attempt.verifier());
        return provider.tokens(form)
                .thenCompose(response -> text(response, "id_token")
                        .map(token ->
                                verifyIdToken(token, Optional.of(attempt.nonce()), text(response, "refresh_token")))
                        .orElseGet(() -> refused("is missing: the provider sent no ID token")))
                .exceptionally(this::failed);
    }

    /** Asks whether the user may still log in, and with which groups. Never fails. */
    public CompletionStage<Result> renew(String refreshToken) {
        return provider.tokens(Map.of("grant_type", "refresh_token", "refresh_token", refreshToken))
                .thenCompose(response -> {
                    String next = text(response, "refresh_token").orElse(refreshToken);
                    return text(response, "id_token")
                            .map(token -> verifyIdToken(token, Optional.empty(), Optional.of(next)))
                            .orElseGet(() -> extended(response, next));
                })
                .exceptionally(this::failed);
    }

    private CompletableFuture<Result> extended(Map<String, Object> response, String refreshToken) {
        if (text(response, "access_token").isEmpty()) {
            return refused("is missing: the provider sent neither an ID token nor an access token");
        }
        String seconds = String.valueOf(response.get("expires_in")); // some providers send the number as a string
        Duration lifetime =
                seconds.matches("[0-9]{1,9}") ? Duration.ofSeconds(Long.parseLong(seconds)) : DEFAULT_EXTENSION;
        return CompletableFuture.completedFuture(
                new Extended(clock.instant().plus(lifetime).plus(TokenVerifier.LEEWAY), refreshToken));
    }

    private static Optional<String> text(Map<String, Object> response, String name) {
        return response.get(name) instanceof String text && !text.isEmpty() ? Optional.of(text) : Optional.empty();
    }

    private CompletableFuture<Result> verifyIdToken(
            String token, Optional<String> nonce, Optional<String> refreshToken) {
        return verify(token, claims -> verifier.checkIdToken(claims, nonce, clock.instant()))
                .thenApply(result -> result instanceof Known known
                        ? new Known(known.user(), Optional.of(token).filter(this::isSafeInUrl), refreshToken)
                        : result);
    }

    /** Many providers leave the nonce out of a refreshed ID token. The API cannot tell that one from a program's token. */
    private boolean isSafeInUrl(String idToken) {
        return parse(idToken)
                .filter(token -> verifier.isOfDashboardLogin(token.claims()))
                .isPresent();
    }

    /** Where a browser logs out of the provider too; empty if the provider offers no logout, or does not answer. */
    public CompletionStage<Optional<URI>> logout(Optional<String> idToken, URI callback) {
        Map<String, String> query = new LinkedHashMap<>();
        query.put("client_id", verifier.client());
        query.put("post_logout_redirect_uri", callback.toString());
        idToken.filter(this::isSafeInUrl).ifPresent(token -> query.put("id_token_hint", token));
        return provider.endpoints()
                .thenApply(known -> known.logout().map(address -> Query.with(address, query)))
                .exceptionally(fault -> Optional.empty());
    }

    /** Verifies a program's bearer token. Waits for the provider only if the key is not cached, and not for long. */
    public Result check(String token) {
        return await(verify(token, claims -> verifier.checkBearerToken(claims, clock.instant())));
    }

    Result await(CompletableFuture<Result> result) {
        if (result.isDone()) {
            return result.exceptionally(this::failed).join();
        } else if (!waiting.tryAcquire()) {
            return new Unavailable("too many callers wait for the keys of " + name());
        }
        try {
            return result.get(keyTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            return failed(e.getCause());
        } catch (TimeoutException e) {
            return failed(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failed(e);
        } finally {
            waiting.release();
        }
    }

    /** A token that is parsed, but not verified. */
    private record Token(JWT jwt, JWTClaimsSet claims) {}

    private static Optional<Token> parse(String text) {
        if (text.length() > MAX_TOKEN_LENGTH) {
            return Optional.empty();
        }
        try {
            JWT jwt = JWTParser.parse(text);
            return Optional.ofNullable(jwt.getJWTClaimsSet()).map(claims -> new Token(jwt, claims));
        } catch (ParseException | RuntimeException malformed) { // Nimbus throws unchecked ones for some headers
            return Optional.empty();
        }
    }

    /** Checks the claims first, so that a token for somebody else causes no request for keys. */
    private CompletableFuture<Result> verify(String text, Function<JWTClaimsSet, Optional<String>> checkClaims) {
        Optional<Token> token = parse(text);
        if (token.isEmpty()) {
            return refused("is not complete, or not a signed JWT");
        }
        JWTClaimsSet claims = token.get().claims();
        Optional<String> reason = checkClaims.apply(claims);
        if (reason.isPresent()) {
            return refused(reason.get());
        }
        if (!(token.get().jwt() instanceof SignedJWT signed)) {
            return refused("is not signed");
        }
        return provider.keysFor(signed)
                .thenApply(keys -> TokenVerifier.isSigned(signed, keys.set())
                        ? accepted(claims)
                        : new Refused("is not signed by " + name()));
    }

    private Result accepted(JWTClaimsSet claims) {
        OidcUser user = users.user(
                claims.getClaims(), claims.getExpirationTime().toInstant().plus(TokenVerifier.LEEWAY));
        if (users.hasGroupOverage(claims.getClaims())) {
            return new Refused(
                    "of " + user.name()
                            + " names no groups, since there are too many (group overage): have the provider"
                            + " send only the groups assigned to the application, or use app roles",
                    true);
        }
        return new Known(user, Optional.empty(), Optional.empty());
    }

    private static CompletableFuture<Result> refused(String reason) {
        return CompletableFuture.completedFuture(new Refused(reason));
    }

    private Result failed(Throwable fault) {
        Throwable cause = fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
        return switch (cause) {
            case ProviderClient.RefusedException _ -> new Refused("was not issued: " + cause.getMessage());
            case ProviderClient.BusyException _ -> new Unavailable(name() + " is busy; try again later");
            case ProviderClient.UnusableException _ ->
                new Unavailable(name() + " gives no usable answer; the log of this server says more");
            case null, default -> new Unavailable(name() + " does not answer");
        };
    }
}
