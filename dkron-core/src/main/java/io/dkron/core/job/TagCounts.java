package io.dkron.core.job;

import java.util.Map;

/** Reads the counts in a job's tags, such as the 2 of {@code web:2}. Pure. */
public final class TagCounts {
    /** The count of tags that have none. */
    public static final int ALL = Integer.MAX_VALUE;

    private TagCounts() {}

    /** The smallest count of the tags; {@link #ALL} if there is none, 0 if one is invalid. */
    public static int smallest(Map<String, String> tags) {
        int smallest = ALL;
        for (String tag : tags.values()) {
            int colon = tag.indexOf(':');
            if (colon >= 0 && tag.indexOf(':', colon + 1) < 0) { // with two colons there is no count
                smallest = Math.min(smallest, number(tag.substring(colon + 1)));
            }
        }
        return smallest;
    }

    private static int number(String text) {
        try {
            return Math.max(0, Integer.parseInt(text));
        } catch (NumberFormatException e) {
            return 0; // no members, as in Dkron, for jobs stored before counts were checked
        }
    }
}
