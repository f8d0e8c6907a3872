package io.dkron.connectors.dynamodb;

import io.dkron.core.store.StoreException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.services.dynamodb.model.CancellationReason;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

/** Explains failures of DynamoDB to operators: the cause and what to do. Never contains a secret. */
final class Failures {
    private static final String CONFLICT = "TransactionConflict";

    private static final Set<String> THROTTLED = Set.of(
            "ThrottlingException",
            "ThrottlingError",
            "Throttling",
            "ProvisionedThroughputExceededException",
            "ProvisionedThroughputExceeded",
            "RequestLimitExceeded",
            "LimitExceededException");

    private static final String CREDENTIALS =
            "the credentials are wrong; check backend-username and backend-password, or AWS's credential chain";

    private static final Map<String, String> WORDS = Map.ofEntries(
            Map.entry("UnrecognizedClientException", CREDENTIALS),
            Map.entry("InvalidSignatureException", CREDENTIALS),
            Map.entry("IncompleteSignatureException", CREDENTIALS),
            Map.entry("MissingAuthenticationTokenException", CREDENTIALS),
            Map.entry("InvalidClientTokenId", CREDENTIALS),
            Map.entry("ExpiredTokenException", "the credentials have expired; renew them"),
            Map.entry(
                    "AccessDeniedException",
                    "the credentials do not permit this; grant the actions that docs/5-operations/stores/dynamodb.md lists"),
            Map.entry("ResourceNotFoundException", "the table is gone; restart this server, which creates it"),
            Map.entry("ThrottlingException", "throttled until the timeout; use on-demand capacity, or provision more"),
            Map.entry(
                    "ProvisionedThroughputExceededException",
                    "throttled until the timeout; use on-demand capacity, or provision more"),
            Map.entry("RequestLimitExceeded", "throttled until the timeout; ask AWS for a higher account limit"));

    private final String store;

    /** @param store table and endpoint, as messages name them */
    Failures(String store) {
        this.store = store;
    }

    StoreException exception(String what, Throwable failure) {
        return new StoreException(store + ": " + what + ": " + reason(failure), failure);
    }

    StoreException refusal(String what) {
        return new StoreException(store + ": " + what);
    }

    String text(Throwable failure) {
        return store + ": " + reason(failure);
    }

    String text(String reason) {
        return store + ": " + reason;
    }

    private String reason(Throwable failure) {
        if (isClosed(failure)) {
            return "closed";
        }
        if (failure instanceof ApiCallTimeoutException) {
            // The SDK repeats a failing handshake until the timeout, and then reports only the timeout.
            return "no answer in time"
                    + (store.contains("https://")
                            ? "; check that it uses TLS (backend-tls) and has a trusted certificate (trusted-ca-file)"
                            : "");
        }
        if (failure instanceof AwsServiceException service) {
            String said = Optional.ofNullable(service.awsErrorDetails())
                    .map(AwsErrorDetails::errorMessage)
                    .orElseGet(() -> "HTTP status " + service.statusCode());
            return Optional.ofNullable(WORDS.get(code(service)))
                    .map(words -> words + " (" + said + ")")
                    .orElseGet(() -> code(service) + " " + said);
        }
        String message = Optional.ofNullable(failure.getMessage())
                .orElseGet(() -> failure.getClass().getSimpleName());
        if (message.contains("Unable to load credentials") || message.contains("load credentials from")) {
            return "no credentials; set backend-username to the access key's id and backend-password to its secret, or"
                    + " provide them to AWS's credential chain (AWS_ACCESS_KEY_ID, a profile, the machine's role)";
        }
        return message.lines().findFirst().orElse("");
    }

    /** Whether the failure means that the client was closed. */
    static boolean isClosed(Throwable failure) {
        return failure instanceof IllegalStateException || failure instanceof RejectedExecutionException;
    }

    static String code(SdkServiceException failure) {
        return failure instanceof AwsServiceException service
                ? Optional.ofNullable(service.awsErrorDetails())
                        .map(AwsErrorDetails::errorCode)
                        .orElse("")
                : "";
    }

    static boolean isThrottled(SdkServiceException failure) {
        return failure.isThrottlingException() || isThrottled(code(failure));
    }

    static boolean isThrottled(String code) {
        return THROTTLED.contains(code);
    }

    /** Why a transaction was cancelled, for each item that caused it. */
    static List<String> codes(TransactionCanceledException failure) {
        return failure.cancellationReasons().stream()
                .map(CancellationReason::code)
                .filter(code -> code != null && !code.equals("None"))
                .toList();
    }

    /** Whether a transaction was cancelled by a conflict or by throttling, so that it may succeed the next time. */
    static boolean isPassing(TransactionCanceledException failure) {
        List<String> codes = codes(failure);
        return !codes.isEmpty() && codes.stream().allMatch(code -> code.equals(CONFLICT) || isThrottled(code));
    }

    /** Whether the request was certainly never sent: there was no connection, or no credentials to sign it. */
    static boolean neverSent(Throwable failure) {
        return isNetwork(failure)
                || Stream.iterate(failure, t -> t != null, Throwable::getCause)
                        .anyMatch(t -> String.valueOf(t.getMessage()).contains("credentials"));
    }

    /** Whether no connection could be made. */
    static boolean isNetwork(Throwable failure) {
        return Stream.iterate(failure, t -> t != null, Throwable::getCause)
                .anyMatch(t -> t instanceof ConnectException
                        || t instanceof UnknownHostException
                        || t instanceof NoRouteToHostException
                        || t instanceof SSLHandshakeException);
    }
}
