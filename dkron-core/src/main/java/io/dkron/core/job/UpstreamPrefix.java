package io.dkron.core.job;

/** What the environment variables with a parent's result begin with. */
public final class UpstreamPrefix {
    public static final String COMMON = "DKRON_FROM_";

    /** Of the variable with a parent's state. No result can become one, since theirs have another prefix. */
    public static final String STATE = "DKRON_PARENT_";

    private UpstreamPrefix() {}

    /** {@code DKRON_FROM_LOAD_RATES_} for {@code load-rates}. Characters that a shell's variable cannot have become {@code _}. */
    public static String of(String job) {
        StringBuilder prefix = new StringBuilder(COMMON);
        job.codePoints()
                .forEach(c ->
                        prefix.append(c < 128 && Character.isLetterOrDigit(c) ? (char) Character.toUpperCase(c) : '_'));
        return prefix.append('_').toString();
    }
}
