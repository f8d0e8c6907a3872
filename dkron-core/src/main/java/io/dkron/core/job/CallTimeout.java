package io.dkron.core.job;

import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The {@code timeout} of the executors that call another program: seconds, or a duration. Stateless. */
public final class CallTimeout {
    /** The limit of a run whose job states none, here or in its own {@code timeout}. */
    public static final Duration DEFAULT = Duration.ofSeconds(30);

    private static final Pattern SECONDS = Pattern.compile("\\+?\\d+");
    private static final long MOST = GoDuration.MAX.toSeconds();
    private static final int LONG_DIGITS = 18; // always fit into a long

    private CallTimeout() {}

    /**
     * The executor's limit; zero for none. Empty if the text is invalid, after one call of {@code complain} with the reason.
     *
     * @param ofJob the job's own timeout, which takes the place of {@link #DEFAULT}
     */
    public static Optional<Duration> parse(String text, Optional<Duration> ofJob, Consumer<String> complain) {
        if (text.isEmpty()) {
            return Optional.of(ofJob.orElse(DEFAULT));
        }
        if (!SECONDS.matcher(text).matches()) {
            Optional<Duration> duration =
                    GoDuration.parse(GoDuration.daysAsHours(text)).filter(time -> !time.isNegative());
            if (duration.isEmpty()) {
                complain.accept("must be seconds or a duration such as 10m, 0 for no limit, not \"" + text + "\"");
            }
            return duration;
        }
        String digits = text.replaceFirst("^\\+?0*(?=\\d)", "");
        boolean fits = digits.length() <= LONG_DIGITS;
        return Optional.of(Duration.ofSeconds(fits ? Math.min(Long.parseLong(digits), MOST) : MOST));
    }
}
