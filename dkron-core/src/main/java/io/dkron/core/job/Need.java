package io.dkron.core.job;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parent of a job, and how its run must end for the job to start.
 *
 * @param when what its result must contain as well
 * @param optional it is also met if the parent was not needed
 */
public record Need(JobName job, Condition on, ValueCondition when, boolean optional) {

    public Need {
        Objects.requireNonNull(job, "job");
        Objects.requireNonNull(on, "on");
        Objects.requireNonNull(when, "when");
    }

    public Need(JobName job, Condition on) {
        this(job, on, ValueCondition.NONE, false);
    }

    /** What {@code parent_job} means. */
    public static Need successOf(JobName job) {
        return new Need(job, Outcome.SUCCESS);
    }

    /** A value of the key {@code on}. */
    public sealed interface Condition {
        /** The form in JSON. */
        String text();

        default boolean isMetBySuccess() {
            return this instanceof ExitCode exit ? exit.code() == 0 : this != Outcome.FAILURE;
        }

        /** Empty if the text is no condition. */
        static Optional<Condition> parse(String text) {
            Matcher exit = ExitCode.FORM.matcher(text);
            if (exit.matches()) {
                int code = Integer.parseInt(exit.group(1));
                return code <= ExitCode.MAX ? Optional.of(new ExitCode(code)) : Optional.empty();
            }
            return EnumLookup.find(Outcome.values(), Outcome::text, text).map(Condition.class::cast);
        }
    }

    public enum Outcome implements Condition {
        SUCCESS("success"),
        /** The run failed on at least one node. */
        FAILURE("failure"),
        /** Also if the parent was skipped or not reached, but not after a cancellation. */
        ALWAYS("always");

        private final String text;

        Outcome(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** The last attempt on at least one node exited with this code. */
    public record ExitCode(int code) implements Condition {
        private static final Pattern FORM = Pattern.compile("exit:(\\d{1,3})");
        private static final int MAX = 255;

        @Override
        public String text() {
            return "exit:" + code;
        }
    }
}
