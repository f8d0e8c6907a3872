package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallTls;
import io.dkron.agent.executor.call.Secrets;
import io.dkron.core.job.CallTimeout;
import io.dkron.core.job.ExpectedCodes;
import io.dkron.core.job.HeaderLines;
import io.dkron.core.job.HeaderLines.Header;
import io.dkron.core.json.Json;
import io.dkron.core.text.Re2;
import io.dkron.core.text.StepBudget;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * An http job's configuration, checked.
 *
 * @param headers as sent, with what follows from the address
 * @param timeout zero for no limit
 * @param finalCodes unexpected statuses that are not retried
 * @param followsAllRedirects also those that lose the request; see {@link HttpStep#lossByRedirect}
 * @param expression what must be found in the response
 * @param remarks what the output begins with
 */
record HttpJob(
        URI url,
        String method,
        byte[] body,
        List<Header> headers,
        Duration timeout,
        ExpectedCodes codes,
        ExpectedCodes finalCodes,
        boolean followsAllRedirects,
        Optional<Re2> expression,
        CallTls tls,
        String remarks) {
    private static final int MAX_EXPRESSION_ITEMS = 100_000;
    private static final long MAX_COMPILE_STEPS = 10_000_000;

    /** @param jobTimeout the job's own {@code timeout} */
    static HttpJob of(SortedMap<String, String> config, Optional<Duration> jobTimeout) throws BadConfigException {
        String url = required(config, "url");
        String method = method(required(config, "method"));
        URI address = Urls.parse(url);
        byte[] body = config.getOrDefault("body", "").getBytes(StandardCharsets.UTF_8);
        List<Header> headers = completed(headers(config.getOrDefault("headers", "")), address, body.length);
        StringBuilder remarks = new StringBuilder();
        if (!config.getOrDefault("debug", "").isEmpty()) {
            remarks.append("Config: ").append(shown(config)).append('\n');
        }
        Duration timeout = CallTimeout.parse(
                        config.getOrDefault("timeout", ""),
                        jobTimeout,
                        why -> remarks.append("Warning: timeout ").append(why).append("; it is ignored\n"))
                .orElse(jobTimeout.orElse(CallTimeout.DEFAULT));
        return new HttpJob(
                Urls.withoutUser(address),
                method,
                body,
                headers,
                timeout,
                codes(config, "expectCode"),
                codes(config, "finalCode"),
                followsAllRedirects(config.getOrDefault("redirects", "")),
                expression(config.getOrDefault("expectBody", "")),
                CallTls.of(config),
                remarks.toString());
    }

    /** The given headers, checked, with the defaults and what follows from the URL. @param length of the body */
    static List<Header> completed(List<Header> given, URI address, int length) throws BadConfigException {
        List<Header> headers = new ArrayList<>(given);
        if (!has(headers, "Authorization")) {
            Urls.basicCredentials(address).ifPresent(value -> headers.add(new Header("Authorization", value)));
        }
        if (!has(headers, "User-Agent")) {
            headers.add(new Header("User-Agent", "dkron"));
        }
        if (!has(headers, "Connection")) {
            // A connection kept for the next run may die just as that run sends its POST, which cannot be repeated.
            headers.add(new Header("Connection", "close"));
        }
        return framed(headers, length);
    }

    private static String required(Map<String, String> config, String key) throws BadConfigException {
        String value = config.getOrDefault(key, "");
        if (value.isEmpty()) {
            throw new BadConfigException(key + " is empty");
        }
        return value;
    }

    private static List<Header> headers(String text) throws BadConfigException {
        StringBuilder fault = new StringBuilder();
        Optional<List<Header>> headers = HeaderLines.parse(text, fault::append);
        if (headers.isEmpty()) {
            throw new BadConfigException("Error: parsing headers failed: " + fault);
        }
        return headers.get();
    }

    private static String method(String text) throws BadConfigException {
        if (!text.matches("[!#$%&'*+.^_`|~0-9A-Za-z-]+") || text.equalsIgnoreCase("CONNECT")) {
            throw new BadConfigException("method \"" + text + "\" cannot be sent: use GET, POST or the like");
        }
        return text;
    }

    static boolean has(List<Header> headers, String name) {
        return headers.stream().anyMatch(h -> h.name().equalsIgnoreCase(name));
    }

    /** Removes the headers that tell the length of the body: the client sets them itself. */
    private static List<Header> framed(List<Header> headers, int length) throws BadConfigException {
        List<Header> sent = new ArrayList<>();
        for (Header header : headers) {
            if (header.value().chars().anyMatch(c -> c > 0xff)) {
                throw new BadConfigException("header " + header.name() + " cannot be sent: its value is not Latin-1");
            }
            switch (header.name().toLowerCase(Locale.ROOT)) {
                case "content-length" -> {
                    if (!header.value().equals(Integer.toString(length))) {
                        throw new BadConfigException("header Content-Length says " + header.value()
                                + ", but the body has " + length + " bytes; leave it out, it is sent anyway");
                    }
                }
                case "transfer-encoding", "upgrade", "expect" ->
                    throw new BadConfigException("header " + header.name()
                            + " cannot be set: it is about the connection, which is the node's own; leave it out");
                default -> sent.add(header);
            }
        }
        return List.copyOf(sent);
    }

    private static ExpectedCodes codes(Map<String, String> config, String key) throws BadConfigException {
        StringBuilder fault = new StringBuilder();
        Optional<ExpectedCodes> codes = ExpectedCodes.parse(config.getOrDefault(key, ""), fault::append);
        if (codes.isEmpty()) {
            throw new BadConfigException(key + " " + fault);
        }
        return codes.get();
    }

    private static boolean followsAllRedirects(String text) throws BadConfigException {
        return switch (text) {
            case "", "all" -> true;
            case "safe" -> false;
            default -> throw new BadConfigException("redirects must be safe or all, not \"" + text + "\"");
        };
    }

    private static Optional<Re2> expression(String text) throws BadConfigException {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        StringBuilder fault = new StringBuilder();
        return Optional.of(Re2.compile(text, MAX_EXPRESSION_ITEMS, new StepBudget(MAX_COMPILE_STEPS), fault::append)
                .orElseThrow(() -> new BadConfigException("expectBody " + fault)));
    }

    /** The configuration as JSON, without secrets; a body may hold any, so its size stands for it. */
    private static String shown(SortedMap<String, String> config) {
        Map<String, Object> shown = new LinkedHashMap<>();
        config.forEach((key, value) -> shown.put(
                key,
                switch (key) {
                    case "url" -> Secrets.url(value);
                    case "signingSecret", "previousSigningSecret" -> Secrets.MASK;
                    case "body" -> value.getBytes(StandardCharsets.UTF_8).length + " bytes";
                    case "headers" -> {
                        Consumer<String> ignored = fault -> {}; // a run that has one fails before this
                        yield HeaderLines.parse(value, ignored).orElse(List.of()).stream()
                                .map(h -> h.name() + ": " + Secrets.header(h.name(), h.value()))
                                .toList();
                    }
                    default -> value;
                }));
        return new String(Json.write(shown), StandardCharsets.UTF_8);
    }

    boolean isFinal(int status) {
        return !finalCodes.items().isEmpty() && finalCodes.accept(status);
    }

    HttpJob withHeaders(List<Header> others) {
        return new HttpJob(
                url,
                method,
                body,
                List.copyOf(others),
                timeout,
                codes,
                finalCodes,
                followsAllRedirects,
                expression,
                tls,
                remarks);
    }

    /** Method and address, fit for messages. */
    String text() {
        return method + " " + Secrets.url(url.toString());
    }

    @Override
    public String toString() {
        return "HttpJob[" + method + "]";
    }
}
