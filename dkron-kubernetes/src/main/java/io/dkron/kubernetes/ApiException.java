package io.dkron.kubernetes;

import io.dkron.kubernetes.login.LoginException;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusDetails;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A call to the API server has failed. The message is for the execution's error. */
final class ApiException extends Exception {
    static final int NO_RESPONSE = 0;
    static final int BAD_SETTINGS = -1;
    private static final int LOGIN_UNAVAILABLE = -2;
    private static final long serialVersionUID = 1;

    private final int status;
    private final Duration retryAfter;

    ApiException(int status, String message) {
        this(status, message, Duration.ZERO);
    }

    private ApiException(int status, String message, Duration retryAfter) {
        super(message);
        this.status = status;
        this.retryAfter = retryAfter;
    }

    static ApiException of(Throwable failure) {
        Throwable root = failure;
        for (Throwable cause : Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(10)
                .toList()) {
            if (cause instanceof ApiException known) {
                return known;
            }
            if (cause instanceof LoginException login) {
                return new ApiException(login.isTemporary() ? LOGIN_UNAVAILABLE : BAD_SETTINGS, login.getMessage());
            }
            if (cause instanceof KubernetesClientException refusal && refusal.getCode() > 0) {
                return refused(refusal.getCode(), Optional.ofNullable(refusal.getStatus()));
            }
            root = root instanceof ConnectException ? root : cause;
        }
        return new ApiException(NO_RESPONSE, "no response from the API server: " + describe(root));
    }

    private static ApiException refused(int code, Optional<Status> status) {
        if (code == 401) {
            return new ApiException(401, "the API server has refused the node's login; check its token or certificate");
        }
        return new ApiException(
                code,
                status.map(Status::getMessage).orElse("HTTP status " + code),
                Duration.ofSeconds(
                        code == 429
                                ? status.map(Status::getDetails)
                                        .map(StatusDetails::getRetryAfterSeconds)
                                        .orElse(0)
                                : 0));
    }

    private static String describe(Throwable root) {
        return Objects.requireNonNullElse(
                root.getMessage(),
                root instanceof ConnectException
                        ? "cannot connect"
                        : root.getClass().getSimpleName());
    }

    /** The delay that the body of a 429 suggests; otherwise zero. */
    Duration retryAfter() {
        return retryAfter;
    }

    boolean isUnauthorized() {
        return status == 401;
    }

    boolean isUnanswered() {
        return status == NO_RESPONSE;
    }

    boolean isNotFound() {
        return status == 404;
    }

    boolean isConflict() {
        return status == 409;
    }

    /** Whether the same call may succeed later without anybody's help. */
    boolean isTemporary() {
        return isUnanswered()
                || isConflict()
                || status == LOGIN_UNAVAILABLE
                || status == 429
                || status >= 500
                || getMessage().contains("exceeded quota");
    }
}
