package io.dkron.cli.file;

/** Limits the size of all documents of a YAML text once their aliases are expanded, and that of expanded pipelines. Not thread-safe. */
public final class ExpansionBudget {
    private static final int ALLOWANCE = 32 << 20;
    private static final int GROWTH = 32;
    private static final int PER_VALUE = 32;

    private long left;

    /** @param length of the text, in characters */
    public ExpansionBudget(int length) {
        left = ALLOWANCE + (long) GROWTH * length;
    }

    /** Counts a value with that many characters, and says whether it still fits. */
    public boolean take(int characters) {
        left -= PER_VALUE + (long) characters;
        return left >= 0;
    }
}
