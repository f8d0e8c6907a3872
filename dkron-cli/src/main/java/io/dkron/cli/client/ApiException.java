package io.dkron.cli.client;

import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The API refused a request or could not be reached. The message is for users and says what to do. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final String PREFIX = "urn:dkron:problem:";

    private final String type;
    private final String detail;
    private final transient List<Problem> problems;
    private final transient Optional<Answer> answer;

    private ApiException(Optional<Answer> answer, String type, String detail, List<Problem> problems, String message) {
        super(message);
        this.answer = answer;
        this.type = type;
        this.detail = detail;
        this.problems = List.copyOf(problems);
    }

    /** The server did not answer, or not with HTTP. */
    static ApiException unreachable(Endpoint endpoint, Exception cause) {
        return withoutAnswer(cause, "no answer from " + endpoint + Silence.why(endpoint, cause));
    }

    /** The server accepted the connection for a change, and then went away or stayed silent. */
    static ApiException unconfirmed(Endpoint endpoint, Exception cause) {
        return withoutAnswer(
                cause,
                "no answer from " + endpoint
                        + " after the request was sent; it may have taken effect, in whole or in part");
    }

    private static ApiException withoutAnswer(Exception cause, String message) {
        String why = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        ApiException failure = new ApiException(Optional.empty(), "unreachable", why, List.of(), message);
        failure.initCause(cause);
        return failure;
    }

    /** An answer other than a success. */
    static ApiException refused(Endpoint endpoint, Call call, Answer answer) {
        Map<String, Object> body = body(answer);
        String type = Fields.text(body, "type");
        if (!type.startsWith(PREFIX)) {
            return new ApiException(
                    Optional.of(answer),
                    "",
                    "",
                    List.of(),
                    endpoint + " answered " + answer.status() + " to " + call.method() + " " + call.path()
                            + "; is it a Dkron server?");
        }
        String detail = Fields.text(body, "detail");
        List<Problem> problems = new ArrayList<>();
        for (Map<String, Object> error : Fields.objects(Fields.list(body, "errors"))) {
            String field = Fields.text(error, "field") + Fields.text(error, "parameter");
            problems.add(new Problem(field, Fields.text(error, "message")));
        }
        return new ApiException(
                Optional.of(answer),
                type.substring(PREFIX.length()),
                detail,
                problems,
                message(answer, detail, problems));
    }

    private static Map<String, Object> body(Answer answer) {
        try {
            return answer.object();
        } catch (InvalidInputException e) { // no JSON, perhaps a proxy's error page; the caller reports it
            return Map.of("detail", Json.NULL);
        }
    }

    private static String message(Answer answer, String detail, List<Problem> problems) {
        StringBuilder text = new StringBuilder(detail);
        if (problems.size() > 1) {
            problems.forEach(problem -> text.append(System.lineSeparator())
                    .append("  ")
                    .append(problem.field())
                    .append(": ")
                    .append(problem.message()));
        }
        if (answer.status() == 401) {
            text.append(" Run dkron login, or give a token in DKRON_TOKEN or by --token-file, or use --http-user and"
                    + " --http-password-file.");
        }
        return text.toString();
    }

    /** The HTTP status; 0 if there was no answer. */
    public int status() {
        return answer.map(Answer::status).orElse(0);
    }

    public Optional<String> header(String name) {
        return answer.flatMap(refusal -> refusal.header(name));
    }

    /** The problem type, such as {@code validation}; {@code unreachable} if there was no answer; may be empty. */
    public String type() {
        return type;
    }

    /** The server's description of the problem. */
    public String detail() {
        return detail;
    }

    /** All errors in the request; empty for other problems. */
    public List<Problem> problems() {
        return problems;
    }
}
