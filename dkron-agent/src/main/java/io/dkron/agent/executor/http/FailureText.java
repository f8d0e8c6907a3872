package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.Secrets;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;

/** Says why there was no response, in words for the job's owner. Stateless. */
final class FailureText {
    private static final int DEEPEST = 20;

    private FailureText() {}

    static boolean isShutdown(Throwable cause) {
        return find(cause, RejectedExecutionException.class).isPresent();
    }

    static String text(HttpStep step, Throwable cause) {
        String where = step.method() + " " + Secrets.url(step.url().toString()) + ": ";
        if (find(cause, UnknownHostException.class).isPresent()) {
            return where + "the name of the host, or of the proxy, cannot be resolved";
        }

        if (cause instanceof ConnectException) {
            // The client puts the addresses before the system's reason.
            return where + "cannot connect: " + root(cause).replaceFirst("^Connect to .* failed: ", "");
        }
        Optional<SSLException> tls = find(cause, SSLException.class);
        if (tls.isPresent()) {
            return where + "TLS: " + root(tls.get());
        }
        return where + root(cause);
    }

    private static <T extends Throwable> Optional<T> find(Throwable error, Class<T> kind) {
        Throwable each = error;
        for (int depth = 0; each != null && depth < DEEPEST; depth++) {
            if (kind.isInstance(each)) {
                return Optional.of(kind.cast(each));
            }
            each = each.getCause();
        }
        return Optional.empty();
    }

    private static String root(Throwable error) {
        String text = error.getMessage();
        return text == null || text.isBlank() ? error.getClass().getSimpleName() : text;
    }
}
