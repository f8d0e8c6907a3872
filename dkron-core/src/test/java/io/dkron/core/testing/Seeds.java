package io.dkron.core.testing;

/**
 * The seed of tests that draw random cases. The usual run always takes the same one, so that only a change can make it
 * fail; a run at full length takes a new one. {@code -Ddkron.tests.seed=N} chooses it in both.
 */
public final class Seeds {
    private static final long USUAL = 1;
    private static final long SEED =
            Long.getLong("dkron.tests.seed", Boolean.getBoolean("dkron.tests.long") ? System.nanoTime() : USUAL);

    private Seeds() {}

    /** The seed of this run. It is printed, so that the report of a failed test says how to repeat it. */
    public static long get() {
        System.out.println("seed: -Ddkron.tests.seed=" + SEED);
        return SEED;
    }
}
