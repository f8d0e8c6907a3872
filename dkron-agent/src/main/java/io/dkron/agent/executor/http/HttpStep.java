package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.HeaderLines.Header;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One request of a run: the first, or one that an answer led to.
 *
 * @param redirects how many led here
 */
record HttpStep(URI url, String method, byte[] body, List<Header> headers, int redirects) {
    /** How many redirects are followed. */
    static final int MOST = 10;

    private static final Set<String> FOR_ONE_HOST =
            Set.of("authorization", "cookie", "cookie2", "www-authenticate", "proxy-authorization");
    private static final Set<String> OF_THE_BODY = Set.of("content-type", "content-encoding", "content-language");

    /** Has the headers that describe the run too, except for those that the job sets itself. */
    static HttpStep first(HttpJob job, RunContext run) {
        List<Header> headers = new ArrayList<>(job.headers());
        Map<String, String> ours = new LinkedHashMap<>(run.order().variables().headers());
        run.traceParent().ifPresent(span -> ours.put("traceparent", span));
        ours.forEach((name, value) -> {
            if (job.headers().stream().noneMatch(header -> header.name().equalsIgnoreCase(name))) {
                headers.add(new Header(name, value));
            }
        });
        return new HttpStep(job.url(), job.method(), job.body(), List.copyOf(headers), 0);
    }

    Optional<String> header(String name) {
        return headers.stream()
                .filter(header -> header.name().equalsIgnoreCase(name))
                .map(Header::value)
                .findFirst();
    }

    /**
     * What follows from an answer; empty if it is the run's.
     *
     * @param location the answer's header
     * @throws BadConfigException if it leads nowhere, or in a circle
     */
    Optional<HttpStep> after(int status, String location) throws BadConfigException {
        boolean again = status == 307 || status == 308;
        boolean other = status >= 301 && status <= 303;
        if (!again && !other || location.isBlank()) {
            return Optional.empty();
        }
        if (redirects == MOST) {
            throw new BadConfigException("stopped after " + MOST + " redirects");
        }
        URI target = Urls.withoutUser(Urls.resolve(url, location.strip()));
        boolean same = again || method.equals("GET") || method.equals("HEAD");
        Stream<Header> kept = headers.stream();
        if (!same) {
            kept = kept.filter(h -> !is(h, OF_THE_BODY));
        }
        boolean sameHost = Urls.host(url).equals(Urls.host(target));
        if (!sameHost || url.getScheme().equals("https") && target.getScheme().equals("http")) {
            kept = kept.filter(h -> !is(h, FOR_ONE_HOST));
        }
        if (!sameHost || Urls.portOrDefault(url) != Urls.portOrDefault(target)) {
            kept = kept.filter(h -> !h.name().equalsIgnoreCase("Host"));
        }
        return Optional.of(
                new HttpStep(target, same ? method : "GET", same ? body : new byte[0], kept.toList(), redirects + 1));
    }

    /**
     * What following the redirect to {@code next} would do to this request; empty if it arrives whole. The success of a GET, such as
     * that of a login page, would hide that the request was never processed.
     */
    Optional<String> lossByRedirect(int status, HttpStep next) {
        if (next.body.length < body.length) {
            return Optional.of("drop the request's body");
        }
        boolean moved = status == 301 || status == 302; // 303 says that the request was processed
        return moved && !method.equals(next.method)
                ? Optional.of("turn the " + method + " into a GET")
                : Optional.empty();
    }

    private static boolean is(Header header, Set<String> names) {
        return names.contains(header.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public String toString() {
        return "HttpStep[" + method + ", " + redirects + " redirects]";
    }
}
