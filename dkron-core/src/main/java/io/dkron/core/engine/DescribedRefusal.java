package io.dkron.core.engine;

import io.dkron.core.problem.Problem;
import java.util.List;

/**
 * An {@link Outcome} that declares all that the API and other servers need of it. It is a record of strings, job names and
 * enums. The names of the record and of its components travel between servers, so they can never change.
 */
public interface DescribedRefusal {
    /**
     * @param problem the type of the API's problem, such as {@code not-found}
     * @param detail for the user
     * @param fallback the closest outcome with a protobuf message, for servers that do not know this one
     */
    record Description(String problem, String detail, Outcome fallback) {
        /** Older servers report the detail as invalid input. */
        Description(String problem, String detail) {
            this(problem, detail, new Outcome.Invalid(List.of(new Problem("", detail))));
        }
    }

    Description describe();
}
