package io.dkron.core.text;

import io.dkron.core.problem.Problem;
import java.util.List;

/** Describes the keys or parameters of a request that are refused because they are not known. */
public final class UnknownNames {
    private static final int MAX_REPORTED = 5;

    private UnknownNames() {}

    /**
     * A problem for each of the first few unknown names. It suggests the nearest known name, or else lists all of them.
     *
     * @param owner what has the known names, such as "a backfill"
     */
    public static List<Problem> problems(List<String> unknown, List<String> known, String owner) {
        return unknown.stream()
                .limit(MAX_REPORTED)
                .map(name -> new Problem(
                        name,
                        NearestName.of(name, known)
                                .map(nearest -> "is unknown; did you mean " + nearest + "?")
                                .orElse("is unknown; " + owner + " has " + String.join(", ", known))))
                .toList();
    }
}
