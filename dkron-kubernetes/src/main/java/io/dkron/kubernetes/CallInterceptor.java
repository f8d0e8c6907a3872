package io.dkron.kubernetes;

import io.dkron.kubernetes.login.ClientLogin;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** What applies to every request of a client, also to those for watches and logs. Safe for many threads. */
record CallInterceptor(ClientLogin login, Runnable onRejected, RetryAfterGate throttle, Duration bodyTimeout)
        implements Interceptor {
    private static final Pattern STREAM = Pattern.compile("/pods/[^/]+/log(\\?|$)|[?&]watch=true");
    private static final Duration DEFAULT_DELAY = Duration.ofSeconds(1);

    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        login.headers().forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
        if (!login.endpoint().proxyAuthorization().isEmpty()) { // the JDK sends it to the proxy only
            builder.setHeader("Proxy-Authorization", login.endpoint().proxyAuthorization());
        }
    }

    /** The timeout of a request ends with the head of its response, so a connection that is dropped later would hang for ever. */
    @Override
    public void after(HttpRequest request, HttpResponse<?> response, AsyncBody.Consumer<List<ByteBuffer>> consumer) {
        if (response.body() instanceof AsyncBody body
                && !STREAM.matcher(request.uri().toString()).find()) {
            var unused = body.done()
                    .copy()
                    .orTimeout(bodyTimeout.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((done, failure) -> {
                        if (!body.done().isDone()) {
                            abort(body);
                        }
                    });
        }
    }

    /** Sets the cause first, because the error that follows a cancellation depends on the version of Java. */
    private static void abort(AsyncBody body) {
        body.done()
                .completeExceptionally(new ApiException(
                        ApiException.NO_RESPONSE,
                        "no response from the API server: the response was not completed in time"));
        body.cancel();
    }

    @Override
    public CompletableFuture<Boolean> afterFailure(BasicBuilder builder, HttpResponse<?> response, RequestTags tags) {
        if (response.code() == 401) {
            onRejected.run();
        } else if (response.code() == 429) {
            throttle.delay(retryAfter(response));
        }
        return CompletableFuture.completedFuture(false);
    }

    /** Seconds or a date (RFC 9110, 10.2.3). */
    private static Duration retryAfter(HttpResponse<?> response) {
        String value = response.headers().entrySet().stream()
                .filter(header -> header.getKey().equalsIgnoreCase("Retry-After"))
                .flatMap(header -> header.getValue().stream())
                .findFirst()
                .orElse("");
        try {
            return value.matches("\\d{1,18}")
                    ? Duration.ofSeconds(Long.parseLong(value))
                    : Duration.between(
                            ZonedDateTime.now(ZoneOffset.UTC),
                            ZonedDateTime.parse(value, DateTimeFormatter.RFC_1123_DATE_TIME));
        } catch (DateTimeParseException e) {
            return DEFAULT_DELAY;
        }
    }
}
