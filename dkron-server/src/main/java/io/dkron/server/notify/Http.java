package io.dkron.server.notify;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.http.BlockingHttpClient;
import io.dkron.agent.executor.http.BlockingHttpClient.Request;
import io.dkron.agent.executor.http.BlockingHttpClient.Response;
import io.dkron.agent.executor.http.EnvironmentProxies;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.job.HeaderLines.Header;
import io.dkron.core.notification.DeliveryFailure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/**
 * Sends the requests of notifications by the client of http jobs. The time limit includes the response's body. A
 * redirect is a failure, since following it would carry the headers elsewhere. Safe for many threads.
 */
final class Http implements AutoCloseable {
    private final BlockingHttpClient client;
    private final EnvironmentProxies proxies;
    private final Duration limit;

    Http(EnvironmentProxies proxies, OutboundTls tls, Duration limit) {
        this.client = new BlockingHttpClient(proxies, tls);
        this.proxies = proxies;
        this.limit = limit;
    }

    /** @throws NotDeliveredException unless the response is 2xx and in time */
    Receipt get(URI address, List<Header> headers, Redactor redactor)
            throws NotDeliveredException, InterruptedException {
        return send(new Request("GET", address.toString(), withUserAgent(headers), new byte[0]), redactor);
    }

    /** @throws NotDeliveredException unless the response is 2xx and in time */
    Receipt post(URI address, List<Header> headers, byte[] body, Redactor redactor)
            throws NotDeliveredException, InterruptedException {
        return send(new Request("POST", address.toString(), withUserAgent(headers), body), redactor);
    }

    private static List<Header> withUserAgent(List<Header> headers) {
        List<Header> all = new ArrayList<>(headers);
        if (headers.stream().noneMatch(header -> header.name().equalsIgnoreCase("User-Agent"))) {
            all.add(new Header("User-Agent", "Dkron"));
        }
        return all;
    }

    private Receipt send(Request request, Redactor redactor) throws NotDeliveredException, InterruptedException {
        try {
            Response response = client.send(request, limit);
            String text = ResponseText.of(response, redactor);
            if (response.status() < 200 || response.status() > 299) {
                throw new NotDeliveredException(
                        text, HttpFailures.of(request.url(), response.status(), response.retryAfter(), Instant.now()));
            }
            return new Receipt(text, "");
        } catch (TimeoutException e) {
            throw new NotDeliveredException(
                    "no answer within " + limit.toMillis() / 1000.0 + "s", DeliveryFailure.UNAVAILABLE, e);
        } catch (BadConfigException e) { // without the cause, whose message may show the URL's path
            throw new NotDeliveredException(redactor.apply(String.valueOf(e.getMessage())));
        } catch (IOException e) {
            throw new NotDeliveredException(
                    reason(e, URI.create(request.url()), redactor), DeliveryFailure.UNAVAILABLE, e);
        }
    }

    private String reason(IOException fault, URI address, Redactor redactor) {
        String authority = address.getRawAuthority();
        String place = authority.substring(authority.lastIndexOf('@') + 1)
                + (proxies.cover(address) ? " through the proxy of this node" : "");
        String detail =
                fault.getMessage() == null ? fault.getClass().getSimpleName() : redactor.apply(fault.getMessage());
        return switch (fault) {
            case UnknownHostException _ -> "no such host: " + place;
            case ConnectException _ -> "connection to " + place + " refused";
            case SSLException _ -> {
                boolean unknownAuthority = detail.contains("PKIX path building failed");
                yield "TLS with " + place + " failed: "
                        + (unknownAuthority
                                ? "the certificate is not trusted; put its authority into outbound-ca-file"
                                : detail);
            }
            default -> "connection to " + place + " broke: " + detail;
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
