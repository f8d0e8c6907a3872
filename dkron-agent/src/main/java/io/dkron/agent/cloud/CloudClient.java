package io.dkron.agent.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.http.EnvironmentProxies;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/** Blocking requests to a cloud, in this node's environment. Safe for many threads. */
public final class CloudClient {
    private static final int SECONDS = 10;
    private static final int REASON = 300;

    private final Map<String, String> environment;
    private final EnvironmentProxies proxies;
    private final HttpClient direct;
    private final HttpClient proxied;

    public CloudClient(Map<String, String> environment) {
        this(environment, HttpClient.newBuilder());
    }

    CloudClient(Map<String, String> environment, SSLContext tls) {
        this(environment, HttpClient.newBuilder().sslContext(tls));
    }

    private CloudClient(Map<String, String> environment, HttpClient.Builder client) {
        this.environment = Map.copyOf(environment);
        proxies = new EnvironmentProxies(environment);
        direct = client.version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
        proxied = client.proxy(proxies).build();
    }

    CloudClient securedBy(SSLContext tls) {
        return new CloudClient(environment, tls);
    }

    Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    static HttpRequest.Builder to(String url) {
        return HttpRequest.newBuilder(URI.create(url));
    }

    static HttpRequest.Builder post(String url, String form) {
        return to(url).header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form));
    }

    /** A query or form, without the empty values. */
    static String form(Map<String, String> values) {
        return new TreeMap<>(values)
                .entrySet().stream()
                        .filter(each -> !each.getValue().isEmpty())
                        .map(each -> each.getKey() + "=" + encoded(each.getValue()))
                        .collect(Collectors.joining("&"));
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    Tree get(String url, String token) throws IOException {
        return Tree.ofJson(send(token.isEmpty() ? to(url) : to(url).header("Authorization", "Bearer " + token)));
    }

    /** @throws IOException unless the answer is 200 and in time */
    String send(HttpRequest.Builder request) throws IOException {
        try {
            proxies.authorization(request.build().uri())
                    .ifPresent(login -> request.header("Proxy-Authorization", login));
        } catch (BadConfigException e) {
            throw new IOException(e.getMessage(), e);
        }
        return answer(proxied, request.build());
    }

    /** Asks the service that a cloud offers to this very machine, so never through a proxy. */
    String metadata(HttpRequest.Builder request) throws IOException {
        return answer(direct, request.build());
    }

    private static String answer(HttpClient client, HttpRequest request) throws IOException {
        String host = request.uri().getHost();
        Future<HttpResponse<String>> sent = client.sendAsync(request, HttpResponse.BodyHandlers.ofString());
        try {
            HttpResponse<String> answer = sent.get(SECONDS, TimeUnit.SECONDS);
            if (answer.statusCode() != 200) {
                String said = answer.body().replaceAll("\\s+", " ");
                throw new IOException(host + " answered " + answer.statusCode() + " "
                        + said.substring(0, Math.min(REASON, said.length())));
            }
            return answer.body();
        } catch (ExecutionException e) {
            throw new IOException(host + " cannot be reached: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(host + " did not answer within " + SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            sent.cancel(true);
        }
    }
}
