package io.dkron.client;

import java.util.Map;

/** A request was refused, or no server answered it. In the second case a change may have been made. */
public final class DkronException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final String TYPE_PREFIX = "urn:dkron:problem:";

    private final int status;
    private final String problem;

    DkronException(String message, Throwable cause) {
        super(message, cause);
        this.status = 0;
        this.problem = "{}";
    }

    private DkronException(String message, int status, JsonMap problem) {
        super(message);
        this.status = status;
        this.problem = problem.toString();
    }

    static DkronException refused(String request, int status, String body) {
        JsonMap problem = problemIn(body);
        StringBuilder message = new StringBuilder(request + " was answered " + status);
        problem.string("detail")
                .or(() -> problem.string("title"))
                .ifPresent(detail -> message.append(": ").append(detail));
        for (JsonMap error : problem.objects("errors")) {
            message.append("\n  ")
                    .append(error.string("field").orElse(""))
                    .append(": ")
                    .append(error.string("message").orElse(""));
        }
        return new DkronException(message.toString(), status, problem);
    }

    private static JsonMap problemIn(String body) {
        try {
            return JsonMap.parse(body);
        } catch (IllegalArgumentException notJson) { // a proxy's error page; the status says enough
            return JsonMap.of(Map.of());
        }
    }

    /** The HTTP status; 0 without a usable response. */
    public int status() {
        return status;
    }

    /** The type of the API's error, such as {@code version-mismatch}; empty text if no server named one. */
    public String type() {
        return problem()
                .string("type")
                .filter(type -> type.startsWith(TYPE_PREFIX))
                .map(type -> type.substring(TYPE_PREFIX.length()))
                .orElse("");
    }

    /** The response's body as in RFC 9457; its {@code errors} name the wrong fields. Empty if there was none. */
    public JsonMap problem() {
        return JsonMap.parse(problem);
    }

    /** Whether the same request may succeed in a moment, or at another server. */
    public boolean isTransient() {
        if (status == 0) {
            return !(getCause() instanceof InterruptedException);
        }
        String type = type();
        return status >= 502 && status <= 504 && !type.equals("paused") && !type.equals("restore-interrupted");
    }
}
