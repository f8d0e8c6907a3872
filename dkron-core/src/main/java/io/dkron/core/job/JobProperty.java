package io.dkron.core.job;

import java.util.Comparator;
import java.util.Optional;

/** A field of a job in the API: one that the user defines, or one that the server computes. */
public sealed interface JobProperty permits JobField, ComputedField {
    /** The name in JSON. */
    String jsonName();

    ValueSchema schema();

    /** One or two sentences of plain text for users. */
    String help();

    /** Whether a response may contain {@code null} for it. */
    boolean isNullable();

    /** The ascending order of jobs by this field, with absent values first; empty for maps and lists. */
    Optional<Comparator<Job>> order();
}
