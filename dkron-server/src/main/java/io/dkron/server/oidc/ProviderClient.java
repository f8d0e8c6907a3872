package io.dkron.server.oidc;

import io.dkron.agent.executor.http.ClientProperties;
import io.dkron.agent.executor.http.EnvironmentProxies;
import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLContext;

/** Asks the provider. Each answer is JSON, and has to be there in time. Safe for many threads. */
final class ProviderClient {
    private static final Logger LOG = System.getLogger(ProviderClient.class.getName());

    static {
        ClientProperties.set(); // the first client of the process decides for all, those of jobs too
    }

    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int MAX_BODY = 1 << 20;
    private static final Executor THREADS =
            task -> Thread.ofVirtual().name("dkron-oidc").start(task);

    private final HttpClient client;
    private final EnvironmentProxies proxies;

    /** @param trust empty for the JDK's authorities */
    ProviderClient(Optional<SSLContext> trust, EnvironmentProxies proxies) {
        this.proxies = proxies;
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER) // the issuer's own address vouches for what it says
                .connectTimeout(LIMIT)
                .proxy(proxies);
        trust.ifPresent(builder::sslContext);
        client = builder.build();
    }

    /** The provider says no, by an error of OAuth. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        RefusedException(String message) {
            super(message);
        }
    }

    /** The provider asks for a later attempt. */
    static final class BusyException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        BusyException(String message) {
            super(message);
        }
    }

    /** The provider's answer is of no use. */
    static final class UnusableException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnusableException(String message) {
            super(message);
        }
    }

    /** @param reader of the answer; what it throws counts as a failure too */
    <T> CompletableFuture<T> get(URI address, Function<Map<String, Object>, T> reader) {
        return send(HttpRequest.newBuilder(address), reader);
    }

    /** Fails with one of the exceptions above, or with another one if there is no answer. Logs each failure. */
    <T> CompletableFuture<T> send(HttpRequest.Builder request, Function<Map<String, Object>, T> reader) {
        return CompletableFuture.supplyAsync(() -> call(request, reader), THREADS);
    }

    private <T> T call(HttpRequest.Builder request, Function<Map<String, Object>, T> reader) {
        URI address = request.copy().build().uri();
        try {
            request.header("Accept", "application/json").header("User-Agent", "Dkron");
            proxies.authorization(address).ifPresent(value -> request.setHeader("Proxy-Authorization", value));
            var sent = client.sendAsync(request.build(), BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_BODY));
            try { // a request's own timeout would not cover the body
                return reader.apply(object(sent.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS)));
            } finally {
                sent.cancel(true);
            }
        } catch (RefusedException | BusyException | UnusableException e) {
            throw logged(address, e, e.getMessage());
        } catch (Exception e) { // nobody interrupts this thread
            throw logged(address, e, e instanceof ExecutionException ? e.getCause() : e);
        }
    }

    private static CompletionException logged(URI address, Exception fault, Object reason) {
        LOG.log(Level.WARNING, "company login failed address={0}: {1}", address, LogText.of(reason));
        return new CompletionException(fault);
    }

    private static Map<String, Object> object(HttpResponse<byte[]> response) {
        int status = response.statusCode();
        Optional<Map<String, Object>> body = json(response.body());
        Optional<ProviderError> error = body.filter(fields -> fields.containsKey("error"))
                .map(fields -> new ProviderError(
                        String.valueOf(fields.get("error")),
                        String.valueOf(fields.getOrDefault("error_description", ""))));
        String summary = "HTTP " + status + error.map(found -> " " + found).orElse("");
        if (status == 429
                || status == 408
                || error.filter(ProviderError::isTemporary).isPresent()) {
            throw new BusyException(summary); // whatever the body says, it is no verdict on the user
        } else if (error.isPresent() && status < 500) {
            throw new RefusedException(summary);
        } else if (status != 200) {
            throw new UnusableException(summary);
        }
        return body.orElseThrow(() -> new UnusableException(summary + " without a JSON object"));
    }

    private static Optional<Map<String, Object>> json(byte[] body) {
        try {
            return Optional.of(Json.readObject(body));
        } catch (InvalidInputException notJson) {
            return Optional.empty();
        }
    }
}
