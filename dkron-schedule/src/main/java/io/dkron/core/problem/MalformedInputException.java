package io.dkron.core.problem;

import java.util.List;

/** An input cannot be parsed: it is not JSON, or values have a wrong type. Other values may break rules as well. */
public final class MalformedInputException extends InvalidInputException {
    private static final long serialVersionUID = 1L;

    public MalformedInputException(List<Problem> problems) {
        super(problems);
    }

    /** A problem of the whole input, not of a field. */
    public static MalformedInputException whole(String message) {
        return new MalformedInputException(List.of(new Problem("", message)));
    }
}
