package io.dkron.connectors.consul;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;

/** A call without a usable answer: why, and what is certain about its effect. Used only in this package. */
final class ConsulFailure extends Exception {
    private static final long serialVersionUID = 1L;
    private static final int LONGEST_TEXT = 300;

    /** What is certain. */
    enum Kind {
        /** There was no connection, so nothing was sent; another machine may be asked. */
        NOT_SENT,
        /** Consul refused it and did nothing; other machines would answer the same. */
        REFUSED,
        /** The request was sent, but no answer came; it may take effect now or later. */
        LOST
    }

    private final Kind kind;

    private ConsulFailure(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = Objects.requireNonNull(kind);
    }

    /** For a call that ended with an exception. */
    static ConsulFailure of(String machine, Throwable cause) {
        boolean sent = !(cause instanceof ConnectException
                || cause instanceof UnknownHostException
                || cause instanceof HttpConnectTimeoutException
                || cause instanceof SSLHandshakeException);
        String why = cause instanceof TimeoutException
                ? "did not answer in time"
                : cause.getClass().getSimpleName()
                        + (cause.getMessage() == null ? "" : " (" + cause.getMessage() + ")");
        return new ConsulFailure(sent ? Kind.LOST : Kind.NOT_SENT, "consul " + machine + ": " + why, cause);
    }

    /** For an answer that the API does not specify. A server error may come after the request was forwarded. */
    static ConsulFailure of(String machine, int status, String body) {
        String said = body.strip().length() > LONGEST_TEXT ? body.strip().substring(0, LONGEST_TEXT) : body.strip();
        return new ConsulFailure(
                status >= 500 ? Kind.LOST : Kind.REFUSED,
                "consul " + machine + ": " + advice(status, said),
                new IOException("HTTP status " + status));
    }

    /** For an answer which shows that this is not Consul, or that it denies access. */
    static ConsulFailure refused(String machine, String why) {
        return new ConsulFailure(Kind.REFUSED, "consul " + machine + ": " + why, new IOException(why));
    }

    /** For an answer with status 200 or 409 that does not follow the API. */
    static ConsulFailure notUnderstood(String machine, RuntimeException cause) {
        return new ConsulFailure(
                Kind.LOST, "consul " + machine + ": its answer cannot be parsed: " + cause.getMessage(), cause);
    }

    static ConsulFailure closed(String machines) {
        return new ConsulFailure(Kind.NOT_SENT, "consul " + machines + ": the client was closed", new IOException());
    }

    static String deniedAdvice(String said) {
        return "refused the token (" + said
                + "); set backend-password, or CONSUL_HTTP_TOKEN, to one that may read, list and write all keys under"
                + " the keyspace";
    }

    private static String advice(int status, String said) {
        if (status == 401 || status == 403 || said.contains("ACL not found")) {
            return deniedAdvice(said);
        }
        if (status == 413) {
            return "the request is larger than it accepts; set its txn_max_req_len to at least 512 KiB: " + said;
        }
        return "HTTP status " + status + (said.isEmpty() ? "" : ", " + said);
    }

    /** The same failure, with the answers of other machines in its message. */
    ConsulFailure with(String message) {
        return new ConsulFailure(kind, message, getCause());
    }

    Kind kind() {
        return kind;
    }
}
