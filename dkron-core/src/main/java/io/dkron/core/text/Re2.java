package io.dkron.core.text;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * A user's regular expression, compiled and matched in bounded time and memory. RE2/J has no limits of its own, so all
 * use of it goes through this class. Not thread-safe.
 */
public final class Re2 {
    /** RE2/J's parser takes quadratic time. */
    private static final int MAX_LENGTH = 100_000;

    /** Of groups times states: each active state holds 8 bytes for each capturing group. */
    private static final long MAX_CAPTURES = 2_000_000;

    static {
        Re2Internals.repairCaseFolding();
    }

    /** The result of matching a text. */
    public enum Result {
        MATCH,
        NO_MATCH,
        /** The budget or the stack ran out first. */
        TOO_COMPLEX
    }

    private final Pattern pattern;

    private Re2(Pattern pattern) {
        this.pattern = pattern;
    }

    /**
     * @param maxItems of the expression with its repetitions written out
     * @return empty after one call of {@code complain} with the reason, which follows the name of the expression
     */
    public static Optional<Re2> compile(String expression, int maxItems, StepBudget budget, Consumer<String> complain) {
        if (expression.length() > MAX_LENGTH) {
            return refuse(complain, "is too large: it exceeds " + MAX_LENGTH + " characters");
        }
        ExpressionSize size = new ExpressionSize(expression, maxItems);
        if (size.items() > maxItems) {
            return refuse(complain, "is too large: with its repetitions written out it exceeds " + maxItems + " items");
        }
        if (!budget.spend(size.compileSteps())) {
            return refuse(
                    complain,
                    "exceeds the work allowed for a job's patterns: use fewer repetitions,"
                            + " classes such as \\pL, or wide ranges with (?i)");
        }
        try {
            Pattern pattern = Pattern.compile(expression);
            return (long) pattern.groupCount() * pattern.programSize() > MAX_CAPTURES
                    ? refuse(complain, "has too many capturing groups for its size: write (?:x) instead of (x)")
                    : Optional.of(new Re2(pattern));
        } catch (PatternSyntaxException e) {
            return refuse(complain, "is not an RE2 expression: " + e.getMessage());
        } catch (StackOverflowError e) { // its compiler calls itself for each parenthesis
            return refuse(complain, "is not an RE2 expression: it is nested too deeply");
        }
    }

    /** Matches the whole text. */
    public Result match(String text, StepBudget budget) {
        return run(Matcher::matches, text, budget);
    }

    /** Searches for a match anywhere in the text. */
    public Result find(String text, StepBudget budget) {
        return run(Matcher::find, text, budget);
    }

    private Result run(Predicate<Matcher> search, String text, StepBudget budget) {
        try {
            MeteredText metered = new MeteredText(text, Re2Internals.activeStates(pattern), budget);
            return search.test(pattern.matcher(metered)) ? Result.MATCH : Result.NO_MATCH;
        } catch (OutOfStepsException | StackOverflowError e) { // the matcher calls itself for each optional item
            return Result.TOO_COMPLEX;
        }
    }

    private static Optional<Re2> refuse(Consumer<String> complain, String reason) {
        complain.accept(reason);
        return Optional.empty();
    }

    /**
     * Charges the active states whenever the matcher reads a character, which it does three times for each. A limit on
     * the size of the expression times that of the text would refuse cheap matches, as of <code>(.{0,1000}\n)*</code>.
     */
    private record MeteredText(String text, IntSupplier activeStates, StepBudget budget) implements CharSequence {
        @Override
        public char charAt(int index) {
            if (!budget.spend(1L + activeStates.getAsInt())) {
                throw new OutOfStepsException();
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private static final class OutOfStepsException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
