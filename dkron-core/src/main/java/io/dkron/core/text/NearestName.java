package io.dkron.core.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Suggests the intended name for a mistyped one. */
public final class NearestName {
    private static final int MAX_LENGTH = 64; // the comparison of a very long name takes seconds

    private NearestName() {}

    /**
     * The known name with the smallest edit distance, if that is at most a third of its length. Ignores case, and
     * treats hyphens and underscores as equal.
     */
    public static Optional<String> of(String name, Collection<String> known) {
        return within(MAX_LENGTH, name, known);
    }

    /** As {@link #of}, with no more than this number of edits. */
    public static Optional<String> within(int maxEdits, String name, Collection<String> known) {
        if (name.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        String plain = plain(name);
        return known.stream()
                .min(Comparator.comparingInt((String each) -> distance(plain, plain(each)))
                        .thenComparing(each -> each))
                .filter(each -> distance(plain, plain(each)) <= Math.min(maxEdits, Math.max(1, each.length() / 3)));
    }

    private static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The optimal string alignment distance: as Levenshtein's, but swapping two neighbours is one edit. */
    private static int distance(String a, String b) {
        int[] beforeLast = {};
        int[] last = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            last[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] row = new int[b.length() + 1];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int change = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
                row[j] = Math.min(last[j - 1] + change, 1 + Math.min(last[j], row[j - 1]));
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    row[j] = Math.min(row[j], beforeLast[j - 2] + 1);
                }
            }
            beforeLast = last;
            last = row;
        }
        return last[b.length()];
    }
}
