package io.dkron.core.job;

import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.problem.Problems;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The causes of failure that the field {@code retry_on} can name. Stateless. */
public final class RetryCauses {
    private static final String LOST = "lost";
    private static final String EXIT = "exit:";
    private static final Pattern EXIT_CODE = Pattern.compile(EXIT + "([1-9]\\d{0,2})");
    private static final int MAX_EXIT_CODE = 255;
    private static final List<String> WORDS = Stream.of(
                    Reason.EXIT_CODE,
                    Reason.SIGNAL,
                    Reason.TIMEOUT,
                    Reason.MEMORY_LIMIT,
                    Reason.ERROR,
                    Reason.NODE_STOPPED,
                    Reason.NOT_STARTED,
                    Reason.OUTCOME_UNKNOWN)
            .map(RetryCauses::word)
            .toList();

    private RetryCauses() {}

    /** Whether the job repeats an attempt that failed in this way. A job that names no cause repeats all. */
    public static boolean cover(JobDefinition job, Termination failure) {
        List<String> causes = job.get(JobFields.RETRY_ON);
        // Older agents report an exit code without a reason, or nothing at all.
        Reason reason = failure.reason().orElse(failure.exitCode().isPresent() ? Reason.EXIT_CODE : Reason.ERROR);
        return causes.isEmpty()
                || causes.contains(word(reason))
                || (reason == Reason.EXIT_CODE
                        && causes.contains(EXIT + failure.exitCode().orElse(0)));
    }

    /** Whether the job asks explicitly to repeat an attempt whose outcome is unknown. */
    public static boolean namesLost(JobDefinition job) {
        return job.get(JobFields.RETRY_ON).contains(LOST);
    }

    static void check(List<String> causes, Problems problems) {
        for (int i = 0; i < causes.size(); i++) {
            problems.unless(
                    isKnown(causes.get(i)),
                    "retry_on[" + i + "]",
                    "must be exit:N with N from 1 to " + MAX_EXIT_CODE + ", or one of " + String.join(", ", WORDS));
        }
    }

    private static boolean isKnown(String cause) {
        Matcher exit = EXIT_CODE.matcher(cause);
        return exit.matches() ? Integer.parseInt(exit.group(1)) <= MAX_EXIT_CODE : WORDS.contains(cause);
    }

    private static String word(Reason reason) {
        return reason == Reason.OUTCOME_UNKNOWN ? LOST : reason.text();
    }
}
