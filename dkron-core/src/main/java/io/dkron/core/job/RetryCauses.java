package io.dkron.core.job;

import io.dkron.core.problem.Problems;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The causes of failure that the field {@code retry_on} can name. Stateless. */
public final class RetryCauses {
    public static final String LOST = "lost";
    /** Precedes an exit code. */
    public static final String EXIT = "exit:";

    private static final Pattern EXIT_CODE = Pattern.compile(EXIT + "([1-9]\\d{0,2})");
    private static final int MAX_EXIT_CODE = 255;
    private static final List<String> WORDS =
            List.of("exit-code", "signal", "timeout", "memory-limit", "error", "node-stopped", "not-started", LOST);

    private RetryCauses() {}

    /** Whether the job repeats an attempt that failed for these causes. A job that names no cause repeats all. */
    public static boolean cover(JobDefinition job, List<String> causes) {
        List<String> named = job.get(JobFields.RETRY_ON);
        return named.isEmpty() || causes.stream().anyMatch(named::contains);
    }

    /** Whether the job has retries for an attempt that found no node. */
    public static boolean coverMissingNode(JobDefinition job) {
        return job.retry().retries() > 0 && cover(job, List.of("not-started"));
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
}
