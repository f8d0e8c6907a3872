package io.dkron.jaxrs.problem;

import io.dkron.core.json.ProblemJson;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Objects;

/** Thrown by a resource to refuse a request; {@link ProblemMappers} turns it into the answer. */
public final class ApiProblem extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ProblemType type;
    private final transient ProblemJson.Kind kind;
    private final transient List<Problem> errors;

    private ApiProblem(ProblemType type, String detail, ProblemJson.Kind kind, List<Problem> errors) {
        super(detail, null, false, false); // no stack trace: this is an answer, not a bug
        this.type = Objects.requireNonNull(type, "type");
        this.kind = kind;
        this.errors = List.copyOf(errors);
    }

    public static ApiProblem of(ProblemType type, String detail) {
        return new ApiProblem(type, detail, ProblemJson.Kind.FIELD, List.of());
    }

    /** Some query parameters are invalid. */
    public static ApiProblem parameters(List<Problem> errors) {
        Problem first = errors.get(0);
        return new ApiProblem(
                ProblemType.MALFORMED,
                sentence("Parameter " + first.field() + " " + first.message()),
                ProblemJson.Kind.PARAMETER,
                errors);
    }

    /** A user or a token cannot be stored like that. */
    public static ApiProblem account(List<Problem> errors) {
        return fields(ProblemType.INVALID_ACCOUNT, errors);
    }

    /** Fields of a body that is no job are invalid. */
    public static ApiProblem fields(ProblemType type, List<Problem> errors) {
        Problem first = errors.get(0);
        return new ApiProblem(type, sentence(first.field() + " " + first.message()), ProblemJson.Kind.FIELD, errors);
    }

    private static String sentence(String text) {
        return text.strip() + (text.endsWith("?") ? "" : ".");
    }

    /** A header is invalid. */
    public static ApiProblem header(String name, String message) {
        return of(ProblemType.MALFORMED, "Header " + name + " " + message + ".");
    }

    public static ApiProblem jobNotFound(String name) {
        return of(ProblemType.JOB_NOT_FOUND, "There is no job " + name + ".");
    }

    public static ApiProblem executionNotFound(String job, String id) {
        return of(ProblemType.EXECUTION_NOT_FOUND, "Job " + job + " has no execution " + id + ".");
    }

    public ProblemType type() {
        return type;
    }

    public ProblemJson.Kind kind() {
        return kind;
    }

    public List<Problem> errors() {
        return errors;
    }
}
