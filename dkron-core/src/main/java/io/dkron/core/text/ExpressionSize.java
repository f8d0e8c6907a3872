package io.dkron.core.text;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Estimates the size of a compiled RE2 expression, and the work to compile it. RE2/J writes out every counted repetition
 * and has no limit of its own, so {@code ((a{1000}){1000}){1000}} would fill the heap. The syntax is not checked, but a
 * valid expression must be split exactly as RE2/J splits it: what is mistaken for part of a class is not counted.
 */
final class ExpressionSize {
    /** With a leading zero, a count is ordinary text. */
    private static final Pattern REPETITION =
            Pattern.compile("(?:[*+?]|\\{(0|[1-9]\\d{0,3})(?:,(0|[1-9]\\d{0,3})?)?\\})\\??");

    /** Matches nothing, so a repetition behind it applies to the item before. */
    private static final Pattern EMPTY = Pattern.compile("\\(\\?[imsU-]*+\\)|\\\\Q\\\\E");

    private static final Pattern GROUP = Pattern.compile("\\(\\??");
    private static final Pattern QUOTATION = Pattern.compile("(?s)\\\\Q.*?(?:\\\\E|\\z)");
    private static final Pattern CLASS = Pattern.compile("\\[\\^?");
    private static final Pattern ASCII_CLASS = Pattern.compile("\\[:\\^?[a-z]{1,8}:\\]|\\\\[dswDSW]");
    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP](?:\\{\\^?\\w++\\}|\\w)");
    private static final Pattern RANGE_DASH = Pattern.compile("-(?=[^\\]])");
    private static final Pattern HEX_ESCAPE = Pattern.compile("\\\\x\\{0*(\\p{XDigit}{1,6})\\}");
    private static final Pattern SHORT_ESCAPE = Pattern.compile("\\\\(?:x\\p{XDigit}{2}|[0-7]{1,3})");
    private static final Pattern IGNORE_CASE = Pattern.compile("\\(\\?[msU]*+i");

    private static final int ITEM_STEPS = 20;

    /** Each one copies and sorts a table of up to 5 KB. */
    private static final int UNICODE_CLASS_STEPS = 10_000;

    /** With {@code (?i)}, RE2/J looks up the other cases of each character in a range, up to {@link #LAST_FOLDED}. */
    private static final int FOLD_STEPS = 2;

    private static final int LAST_FOLDED = 0x1044F;

    private final String expression;
    private final Matcher token;
    private final boolean ignoresCase;
    private final Deque<Long> groupStarts = new ArrayDeque<>();
    private int at;
    private long items;
    private long classSteps;

    /** Stops counting above {@code maxItems}. */
    ExpressionSize(String expression, int maxItems) {
        this.expression = expression;
        token = IGNORE_CASE.matcher(expression);
        ignoresCase = token.find();
        long lastItem = 0;
        boolean repeated = false;
        while (at < expression.length() && items <= maxItems) {
            if (take(REPETITION)) {
                // One repetition is part of its item. Further ones, as in a*(?i)+, count as items.
                long writtenOut = (lastItem + (repeated ? 1 : 0)) * Math.max(1, Math.max(count(1), count(2)));
                items += writtenOut - lastItem;
                lastItem = writtenOut;
                repeated = true;
            } else if (!take(EMPTY)) {
                lastItem = readItem();
                repeated = false;
            }
        }
    }

    /** With the repetitions written out. An item becomes at most four states. */
    long items() {
        return items;
    }

    /** In the unit of {@link StepBudget}. */
    long compileSteps() {
        return items * ITEM_STEPS + classSteps;
    }

    private int count(int group) {
        String digits = token.group(group);
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    /** Returns the size of what a repetition behind the item would repeat. */
    private long readItem() {
        items++;
        if (take(GROUP)) {
            groupStarts.push(items - 1);
        } else if (expression.charAt(at) == ')' && !groupStarts.isEmpty()) {
            at++;
            return items - groupStarts.pop();
        } else if (take(QUOTATION)) {
            items += token.group().length() - 1;
        } else if (take(CLASS)) {
            readClass();
        } else if (take(UNICODE_CLASS)) {
            classSteps += UNICODE_CLASS_STEPS;
        } else {
            readCharacter();
        }
        return 1;
    }

    private void readClass() {
        int first = at;
        while (at < expression.length() && (at == first || expression.charAt(at) != ']')) {
            if (take(UNICODE_CLASS)) {
                classSteps += UNICODE_CLASS_STEPS;
            } else if (!take(ASCII_CLASS)) {
                int low = readCharacter();
                int high = take(RANGE_DASH) ? readCharacter() : low;
                if (ignoresCase) {
                    classSteps += FOLD_STEPS * Math.max(0L, Math.min(high, LAST_FOLDED) - low);
                }
            }
        }
        at++;
    }

    /** Returns the code point. Escapes of those below 512 are not decoded, since they cannot make a range wide. */
    private int readCharacter() {
        if (take(HEX_ESCAPE)) {
            return Integer.parseInt(token.group(1), 16);
        }
        if (take(SHORT_ESCAPE)) {
            return 0;
        }
        if (expression.charAt(at) == '\\' && at + 1 < expression.length()) {
            at++;
        }
        int character = expression.codePointAt(at);
        at += Character.charCount(character);
        return character;
    }

    private boolean take(Pattern wanted) {
        boolean found = token.usePattern(wanted).region(at, expression.length()).lookingAt();
        if (found) {
            at = token.end();
        }
        return found;
    }
}
