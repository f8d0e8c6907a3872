package io.dkron.core.engine;

/**
 * An {@link Outcome} that declares all that the API and other servers need of it. It is a record of strings, job names and
 * enums. The names of the record and of its components travel between servers, so they can never change.
 */
public interface DescribedRefusal {
    /**
     * @param problem the type of the API's problem, such as {@code not-found}
     * @param detail for the user
     */
    record Description(String problem, String detail) {}

    Description describe();
}
